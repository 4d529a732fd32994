"""Functions that make and change JSON."""

from __future__ import annotations

from typing import Any

from themis_server.sql.engine.postgres.values.casts import as_text, coerce, printed
from themis_server.sql.engine.postgres.values.errors import Refused, excerpt, require
from themis_server.sql.engine.postgres.values.json_text import dump, kind_of, load, parts
from themis_server.sql.engine.postgres.values.literals import read
from themis_server.sql.engine.postgres.values.runtime import add_macros, fill
from themis_server.sql.engine.postgres.values.signatures import Call, form, function
from themis_server.sql.engine.postgres.values.types import (
    DIGITS,
    MOMENTS,
    RECORD,
    TEXT,
    UNKNOWN,
    VECTORS,
    Expr,
    fields,
    quote,
)

add_macros(r"""
pg_json_string(t) = CASE WHEN regexp_matches(t, '[\x0b\x0e-\x1f]') THEN pg_jsonb_in(to_json(t)::VARCHAR)
    ELSE to_json(t)::VARCHAR END
pg_json_time(t) = '"' || regexp_replace(regexp_replace(t, ' (\d)', 'T\1'), '(T.*:\d\d[.\d]*[+-]\d\d)( BC)?$',
    '\1:00\2') || '"'
pg_json_key(t) = CASE WHEN t IS NULL THEN error('[22023] the key of a JSON object is null')
    WHEN starts_with(t, '"') THEN t ELSE '"' || t || '"' END
""")


def as_json(expr: Expr) -> str:
    """Return the SQL of an expression's text as json."""
    name = expr.type.name
    if expr.type == RECORD:
        members = [f"{quote(dump(key) + ':')} || {_or_null(one)}" for key, one in fields(expr)]
        return _enclosed("{", members, ",", "}")
    if element := expr.type.element or VECTORS.get(name):
        items = f"list_transform({expr.sql}, lambda item: {_or_null(Expr('item', element))})"
        return f"pg_enclosed('[', {items}, ',', ']')"
    if name in ("float4", "float8"):
        return fill("""CASE WHEN regexp_matches({0}, '[IN]') THEN '"' || {0} || '"' ELSE {0} END""", as_text(expr))
    if name in MOMENTS:
        return f"pg_json_time({as_text(expr)})"
    if name in (*DIGITS, "numeric", "bool", "json", "jsonb"):
        return as_text(expr)
    return fill("pg_json_string({0})", printed(expr))


def _or_null(expr: Expr) -> str:
    return f"coalesce({as_json(expr)}, 'null')"


def _enclosed(opening: str, texts: list[str], separator: str, closing: str) -> str:
    return f"('{opening}' || concat_ws('{separator}', {', '.join(texts) or 'NULL'}) || '{closing}')"


def _key(key: Expr) -> str:
    if key.type.element or key.type.name in ("json", "jsonb", "record"):
        raise Refused("the key of a JSON object must be a scalar, not an array, a row or JSON", "22023")
    return as_json(key)


def _member(key: Expr, value: Expr) -> str:
    name = quote(dump(key.value)) if key.type in (TEXT, UNKNOWN) and isinstance(key.value, str) else None
    return f"{name or fill('pg_json_key({0})', _key(key))} || ' : ' || {_or_null(value)}"


def _as_named(how: Call, sql: str) -> str:
    """Return json as the type that a function is named for."""
    return f"pg_jsonb_in({sql})" if "jsonb" in how.name else sql


@form("to_J(any) J", "array_to_json(T[]) json", "row_to_json(record) json")
def _to_json(how: Call, value: Expr) -> str:
    if value.type == UNKNOWN:
        raise Refused("could not determine the type of the argument: cast it", "42804")
    return _as_named(how, as_json(value))


@form("J_build_array() J", "J_build_array(any...) J")
def _build_array(how: Call, *items: Expr) -> str:
    return _as_named(how, _enclosed("[", [_or_null(one) for one in items], ", ", "]"))


@form("J_build_object() J", "J_build_object(any...) J")
def _build_object(how: Call, *args: Expr) -> str:
    if len(args) % 2:
        raise Refused(f"{how.name} needs keys and values in turn, but has {len(args)} arguments", "22023")
    return _as_named(how, _enclosed("{", list(map(_member, args[::2], args[1::2])), ", ", "}"))


@form("J_agg(any) aggregate J")
def _array_aggregate(how: Call, value: Expr) -> str:
    if value.type == RECORD:
        require(not how.distinct, f"{how.name} of distinct rows", "make them distinct in a subquery")
        return _as_named(how, f"pg_enclosed('[', {how.aggregate('list', as_json(value))}, ', ' || chr(10) || ' ', ']')")
    value = coerce(value, TEXT) if value.type == UNKNOWN else value
    items = f"list_transform({how.aggregate('list', value.sql)}, lambda item: {_or_null(Expr('item', value.type))})"
    if value.type.element:  # PostgreSQL starts a line for each array but the first
        lines = "CASE WHEN n > 1 AND j <> 'null' THEN chr(10) || ' ' || j ELSE j END"
        items = f"list_transform({items}, lambda j, n: {lines})"
    return _as_named(how, f"pg_enclosed('[', {items}, ', ', ']')")


@form("J_object_agg(any, any) aggregate J")
def _object_aggregate(how: Call, key: Expr, value: Expr) -> str:
    require(not how.distinct, f"{how.name} with DISTINCT", "make the rows distinct in a subquery")
    pairs = how.aggregate("list", f"[{_key(key)}, {_or_null(value)}]")
    members = f"list_transform({pairs}, lambda pair: pg_json_key(pair[1]) || ' : ' || pair[2])"
    return _as_named(how, f"pg_enclosed('{{ ', {members}, ', ', ' }}')")


@function("|| jsonb_concat(jsonb, jsonb) jsonb")
def _merged(left: str, right: str) -> str:
    values = [load(left), load(right)]
    if all(isinstance(one, dict) for one in values):
        return dump(values[0] | values[1])
    return dump([item for one in values for item in (one if isinstance(one, list) else [one])])


def _container(text: str) -> Any:
    if not isinstance(value := load(text), dict | list):
        raise Refused(f"cannot change a part of the scalar {excerpt(text)}", "22023")
    return value


@function("- jsonb_delete(jsonb, text) jsonb", "-(jsonb, text[]) jsonb")
def _without_keys(text: str, keys: str | list[str | None]) -> str:
    value, gone = _container(text), [keys] if isinstance(keys, str) else keys
    if isinstance(value, dict):
        return dump({key: one for key, one in value.items() if key not in gone})
    return dump([one for one in value if one is None or one not in gone])


@function("- jsonb_delete(jsonb, int4) jsonb")
def _without_element(text: str, at: int) -> str:
    if isinstance(value := _container(text), dict):
        raise Refused("cannot delete from an object by an integer index", "22023")
    return dump([one for index, one in enumerate(value) if at not in (index, index - len(value))])


def _place(root: Any, path: list[str | None]) -> tuple[Any, Any]:
    """Return the array or object that a path ends in, and the index or key in it; or nothing twice."""
    parent: Any = None
    key: Any = None
    value = root
    for number, step in enumerate(path, 1):
        if step is None:
            raise Refused(f"path element at position {number} is null", "22004")
        if not isinstance(value, dict | list):
            return None, None
        parent, key = value, int(read(step, "int4")) if isinstance(value, list) else step
        if not _holds(parent, key):
            return (parent, key) if number == len(path) else (None, None)
        value = parent[key]
    return parent, key


def _holds(parent: Any, key: Any) -> bool:
    return key in parent if isinstance(parent, dict) else parent is not None and -len(parent) <= key < len(parent)


@function("#- jsonb_delete_path(jsonb, text[]) jsonb")
def _without_path(text: str, path: list[str | None]) -> str:
    root = _container(text)
    parent, key = _place(root, path if root else [])
    if _holds(parent, key):
        del parent[key]
    return dump(root)


@function("jsonb_set(jsonb, text[], jsonb) jsonb", "jsonb_set(jsonb, text[], jsonb, bool) jsonb")
def _with_value(text: str, path: list[str | None], new: str, creates: bool = True) -> str:
    root = _container(text)
    parent, key = _place(root, path if root or creates else [])
    if _holds(parent, key) or (creates and isinstance(parent, dict)):
        parent[key] = load(new)
    elif creates and parent is not None:
        parent.insert(key, load(new))
    return dump(root)


@function("jsonb_insert(jsonb, text[], jsonb) jsonb", "jsonb_insert(jsonb, text[], jsonb, bool) jsonb")
def _with_inserted(text: str, path: list[str | None], new: str, is_after: bool = False) -> str:
    parent, key = _place(root := _container(text), path)
    if isinstance(parent, list):
        parent.insert(key % len(parent) + is_after if _holds(parent, key) else key, load(new))
    elif _holds(parent, key):
        raise Refused("cannot replace an existing key: use jsonb_set", "22023")
    elif parent is not None:
        parent[key] = load(new)
    return dump(root)


@function("jsonb_strip_nulls(jsonb) jsonb")
def _strip_nulls(text: str) -> str:
    def stripped(value: Any) -> Any:
        if isinstance(value, dict):
            return {key: stripped(one) for key, one in value.items() if one is not None}
        return [stripped(one) for one in value] if isinstance(value, list) else value

    return dump(stripped(load(text)))


@function("json_strip_nulls(json) json")
def _compact_without_nulls(text: str) -> str:
    if (kind := kind_of(text)) not in ("array", "object"):
        return dump(load(text)) if kind == "string" else text.strip()
    items = [_compact_without_nulls(one) for one in parts(text)]
    if kind == "array":
        return f"[{','.join(items)}]"
    members = [f"{key}:{one}" for key, one in zip(items[::2], items[1::2], strict=True) if one != "null"]
    return "{" + ",".join(members) + "}"


@function("jsonb_pretty(jsonb) text")
def _pretty(text: str) -> str:
    def lines(value: Any, indent: str) -> str:
        if not isinstance(value, dict | list):
            return dump(value)
        inner, is_object = f"{indent}    ", isinstance(value, dict)
        items = [f"{dump(one)}: {lines(value[one], inner)}" if is_object else lines(one, inner) for one in value]
        opening, closing = "{}" if is_object else "[]"
        return opening + ",".join([inner + one for one in items]) + indent + closing

    return lines(load(text), "\n")


@function("json_object(text[]) json", "json_object(text[], text[]) json")
def _json_object(keys: list[str | None], values: list[str | None] | None = None) -> str:
    keys, values = (keys[::2], keys[1::2]) if values is None else (keys, values)
    if len(keys) != len(values):
        raise Refused("a JSON object needs as many keys as values", "2202E")
    if None in keys:
        raise Refused("the key of a JSON object is null", "22004")
    return "{" + ", ".join([f"{dump(key)} : {dump(value)}" for key, value in zip(keys, values, strict=True)]) + "}"


@function("jsonb_object(text[]) jsonb", "jsonb_object(text[], text[]) jsonb")
def _jsonb_object(keys: list[str | None], values: list[str | None] | None = None) -> str:
    return dump(load(_json_object(keys, values)))
