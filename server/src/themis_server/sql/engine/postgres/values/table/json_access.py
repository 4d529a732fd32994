"""Operators and functions that read and compare JSON."""

from __future__ import annotations

import re
from typing import Any, NamedTuple

from themis_server.sql.engine.postgres.values.errors import Refused
from themis_server.sql.engine.postgres.values.json_text import kind_of, load, parts, storable
from themis_server.sql.engine.postgres.values.runtime import fill, helper
from themis_server.sql.engine.postgres.values.signatures import Call, add_signatures, form, function
from themis_server.sql.engine.postgres.values.types import JSONB, RECORD, TEXT, Expr, joined, quote

add_signatures("""
->(J, int4) J = pg_J_element({0}, {1})
->>(J, int4) text = pg_json_text(pg_J_element({0}, {1}))
#>(J, text[]) J = pg_json_path({0}, {1})
#>>(J, text[]) text = pg_json_text(pg_json_path({0}, {1}))
J_typeof(J) text = pg_json_kind({0})
J_array_length(J) int4 = len(pg_json_elements({0}))
J_array_elements(J) setof J = pg_json_elements({0})
J_array_elements_text(J) setof text = list_transform(pg_json_elements({0}), lambda j: pg_json_text(j))
J_object_keys(J) setof text = pg_json_keys({0})
=(jsonb, jsonb) bool = pg_json_equal({0}, {1})
<>(jsonb, jsonb) bool = NOT pg_json_equal({0}, {1})
@> jsonb_contains(jsonb, jsonb) bool = pg_json_contains({0}, {1})
<@ jsonb_contained(jsonb, jsonb) bool = pg_json_contains({1}, {0})

-- DuckDB's own.
json_type(J) text = json_type({0})
""")


class _Stored(NamedTuple):
    """A member of a column, in which DuckDB can find keys before Python makes jsonb of what it finds."""

    column: str
    keys: tuple[str, ...]


def stored_jsonb(column: str) -> Expr:
    """Return one of DuckDB's JSON columns as jsonb."""
    return Expr(f"pg_jsonb_in(CAST({column} AS VARCHAR))", JSONB, _Stored(column, ()))


@form("->(J, text) J", "->>(J, text) text")
def _member_call(how: Call, parent: Expr, key: Expr) -> str | Expr:
    if parent.type != JSONB or not isinstance(key.value, str) or not re.fullmatch(r"[\w -]+", key.value):
        member = f"pg_json_member({parent.sql}, {key.sql})"
        return member if how.name == "->" else f"pg_json_text({member})"
    column, keys = parent.value if isinstance(parent.value, _Stored) else (parent.sql, ())
    keys = (*keys, key.value)
    member = f"pg_jsonb_in(pg_json_members({{0}}::VARCHAR, [{', '.join(map(quote, keys))}]))"
    if how.name == "->":
        return Expr(fill(member, column), JSONB, _Stored(column, keys))
    path = "$" + "".join([f'."{one}"' for one in keys])
    needs_python = f"json_type({{0}}, '{path}') IN ('DOUBLE', 'ARRAY', 'OBJECT')"
    return fill(
        f"CASE WHEN {needs_python} THEN pg_json_text({member}) ELSE json_extract_string({{0}}, '{path}') END", column
    )


@form("J_extract_path(J, text...) J", "J_extract_path_text(J, text...) text")
def _extract_path(how: Call, value: Expr, *steps: Expr) -> str:
    found = f"pg_json_path({value.sql}, [{joined(steps)}])"
    return f"pg_json_text({found})" if how.name.endswith("text") else found


@form("J_each J_each_text(J) setof record")
def _each(how: Call, value: Expr) -> Expr:
    values, kind = f"pg_json_values({value.sql})", value.type
    if how.name.endswith("text"):
        values, kind = f"list_transform({values}, lambda j: pg_json_text(j))", TEXT
    key = Expr(f"unnest(pg_json_keys({value.sql}))", TEXT)
    return Expr("", RECORD, [("key", key), ("value", Expr(f"unnest({values})", kind))])


def _parts_of(text: str, kind: str) -> list[str]:
    if kind_of(text) != kind:
        raise Refused(f"the function needs a JSON {kind}, but the value has the type {kind_of(text)}", "22023")
    return parts(text)


@helper("VARCHAR", "VARCHAR")
def _json_kind(text: str) -> str:
    return kind_of(text)


@helper("VARCHAR", "VARCHAR")
def _json_text(text: str) -> str | None:
    kind = kind_of(text)
    return storable(load(text)) if kind == "string" else None if kind == "null" else text.strip()


@helper("VARCHAR", "VARCHAR[]")
def _json_elements(text: str) -> list[str]:
    return _parts_of(text, "array")


@helper("VARCHAR", "VARCHAR[]")
def _json_keys(text: str) -> list[str]:
    return [storable(load(one)) for one in _parts_of(text, "object")[::2]]


@helper("VARCHAR", "VARCHAR[]")
def _json_values(text: str) -> list[str]:
    return _parts_of(text, "object")[1::2]


@helper("VARCHAR", "VARCHAR", "VARCHAR")
def _json_member(text: str, key: str) -> str | None:
    found = parts(text) if kind_of(text) == "object" else []
    return {load(name): value for name, value in zip(found[::2], found[1::2], strict=True)}.get(key)


@helper("VARCHAR", "VARCHAR[]", "VARCHAR")
def _json_members(text: str | None, keys: list[str]) -> str | None:
    for key in keys:
        text = text and _json_member(text, key)
    return text


@helper("VARCHAR", "INTEGER", "VARCHAR")
def _json_element(text: str, at: int) -> str | None:
    found = parts(text) if kind_of(text) == "array" else []
    return found[at] if -len(found) <= at < len(found) else None


@helper("VARCHAR", "INTEGER", "VARCHAR")
def _jsonb_element(text: str, at: int) -> str | None:
    return _json_element(text if kind_of(text) in ("array", "object") else f"[{text}]", at)


@helper("VARCHAR", "VARCHAR[]", "VARCHAR")
def _json_path(text: str, steps: list[str | None]) -> str | None:
    found: str | None = text.strip()
    for step in steps:
        if found is None or step is None:
            return None
        is_index = kind_of(found) == "array" and re.fullmatch(r"\s*[+-]?\d{1,18}", step, re.A)
        found = _json_element(found, int(step)) if is_index else _json_member(found, step)
    return found


@helper("VARCHAR", "VARCHAR", "BOOLEAN")
def _json_equal(left: str, right: str) -> bool:
    return left == right or _is_same(load(left), load(right))


def _is_same(left: Any, right: Any) -> bool:
    if type(left) is not type(right) or left != right:  # to Python, true is 1
        return False
    if isinstance(left, dict):
        return all(_is_same(left[key], right[key]) for key in left)
    return not isinstance(left, list) or all(map(_is_same, left, right))


@helper("VARCHAR", "VARCHAR", "BOOLEAN")
def _json_contains(whole: str, part: str) -> bool:
    is_element = kind_of(whole) == "array" and kind_of(part) not in ("array", "object")
    return _contains(load(whole), [load(part)] if is_element else load(part))


def _contains(whole: Any, part: Any) -> bool:
    if type(whole) is not type(part):
        return False
    if isinstance(part, dict):
        return all(key in whole and _contains(whole[key], part[key]) for key in part)
    if isinstance(part, list):
        return all(any(_contains(one, wanted) for one in whole) for wanted in part)
    return bool(whole == part)


def _names(text: str) -> set[str]:
    value = load(text)
    return {one for one in (value if isinstance(value, dict | list) else [value]) if isinstance(one, str)}


@function("? jsonb_exists(jsonb, text) bool")
def _has_key(text: str, key: str) -> bool:
    return key in _names(text)


@function("?| jsonb_exists_any(jsonb, text[]) bool")
def _has_any_key(text: str, keys: list[str | None]) -> bool:
    return not _names(text).isdisjoint(keys)


@function("?& jsonb_exists_all(jsonb, text[]) bool")
def _has_all_keys(text: str, keys: list[str | None]) -> bool:
    return _names(text) >= set(keys) - {None}
