"""LIKE, SIMILAR TO and regular expressions. DuckDB matches constant patterns, and Python all others."""

from __future__ import annotations

import itertools
import re
from typing import Final

from themis_server.sql.engine.postgres.values.errors import Refused, excerpt, require
from themis_server.sql.engine.postgres.values.literals import literal
from themis_server.sql.engine.postgres.values.regexes import regex
from themis_server.sql.engine.postgres.values.runtime import fill, helper
from themis_server.sql.engine.postgres.values.signatures import Call, form, function
from themis_server.sql.engine.postgres.values.types import TEXT, Expr, quote

_BACKSLASH: Final = literal("\\", TEXT)
_NO_FLAGS: Final = literal("", TEXT)
_SIMILAR: Final = {"%": ".*", "_": ".", "(": "(?:", "\\": r"\\", ".": r"\.", "^": r"\^", "$": r"\$"}


@form("~~ !~~ ~~* !~~*(text, text) bool")
def _like(how: Call, text: Expr, pattern: Expr) -> str:
    word = f"{'NOT ' if '!' in how.name else ''}{'ILIKE' if '*' in how.name else 'LIKE'}"
    is_plain = isinstance(pattern.value, str) and "\\" not in pattern.value  # which DuckDB can optimize
    return f"{text.sql} {word} {pattern.sql}" + ("" if is_plain else " ESCAPE '\\'")


@form("like_escape similar_to_escape(text, text) text", "similar_to_escape(text) text")
def _with_escape(how: Call, pattern: Expr, escape: Expr = _BACKSLASH) -> str | Expr:
    if isinstance(pattern.value, str) and isinstance(escape.value, str):
        translate = _like_escape if how.name == "like_escape" else _similar_to_escape
        return literal(translate(pattern.value, escape.value), TEXT)
    return f"pg_{how.name}({pattern.sql}, {escape.sql})"


def _escape_pattern(escape: str) -> str:
    if len(escape) > 1:
        raise Refused(f"the escape string {excerpt(escape)} must be empty or one character", "22025")
    return f"(?s){re.escape(escape) or '(?!)'}(.?)"


@helper("VARCHAR", "VARCHAR", "VARCHAR")
def _like_escape(pattern: str, escape: str) -> str:
    return re.sub(
        rf"{_escape_pattern(escape)}|\\", lambda found: "\\" + ("\\" if found[1] is None else found[1]), pattern
    )


@helper("VARCHAR", "VARCHAR", "VARCHAR")
def _similar_to_escape(pattern: str, escape: str) -> str:
    def translate(found: re.Match[str]) -> str:
        if found[1] is not None:
            require(found[1] != '"', "a marker in SIMILAR TO", "use a regular expression")
            return found[1] and f"\\{found[1]}"
        if found[0][0] != "[":
            return _SIMILAR.get(found[0], found[0])
        is_plain = re.fullmatch(r"\[\^?(\[:\w+:\]|[^][\\^])+\]", found[0]) and (not escape or escape not in found[0])
        require(is_plain, f"the set {excerpt(found[0])} in SIMILAR TO", "use a regular expression")
        return found[0]

    return "^(?:" + re.sub(rf"{_escape_pattern(escape)}|\[(?:\[:\w+:\]|[^]])*+\]?|.", translate, pattern) + ")$"


@form("~ !~ ~* !~* regexp_like(text, text) bool", "regexp_like(text, text, text) bool")
def _has_match(how: Call, text: Expr, pattern: Expr, flags: Expr = _NO_FLAGS) -> str:
    flags = literal("i", TEXT) if "*" in how.name else flags
    negation = "NOT " if "!" in how.name else ""
    if isinstance(pattern.value, str) and isinstance(flags.value, str):
        return f"{negation}regexp_matches({text.sql}, {quote(regex(pattern.value, flags.value).re2)})"
    found = "CASE WHEN {0} IS NOT NULL THEN regexp_matches({0}, pg_re2({1}, {2})) END"
    return negation + fill(found, text.sql, pattern.sql, flags.sql)


@helper("VARCHAR", "VARCHAR", "VARCHAR")
def _re2(pattern: str, flags: str) -> str:
    return regex(pattern, flags).re2


@form("substring(text, text) text")
def _substring(_: Call, text: Expr, pattern: Expr) -> str:
    if not isinstance(pattern.value, str) or not (parsed := regex(pattern.value)).is_plain:
        return f"pg_first_group({text.sql}, {pattern.sql})"
    found = f"regexp_extract({{0}}, {{1}}, {min(parsed.groups, 1)})"
    return fill(f"CASE WHEN regexp_matches({{0}}, {{1}}) THEN {found} END", text.sql, quote(parsed.re2))


@helper("VARCHAR", "VARCHAR", "VARCHAR")
def _first_group(text: str, pattern: str) -> str | None:
    groups = _match(text, pattern)
    return groups[0] if groups else None


@form("regexp_replace(text, text, text) text", "regexp_replace(text, text, text, text) text")
def _replace_call(_: Call, text: Expr, pattern: Expr, new: Expr, flags: Expr = _NO_FLAGS) -> str:
    if all(isinstance(one.value, str) for one in (pattern, new, flags)):
        parsed, is_global = regex(pattern.value, flags.value.replace("g", "")), "g" in flags.value
        is_simple = re.fullmatch(rf"([^\\]|\\[{'123456789'[: parsed.groups]}\\])*", new.value)
        if parsed.is_plain and is_simple and not (is_global and parsed.can_be_empty):
            return f"regexp_replace({text.sql}, {quote(parsed.re2)}, {new.sql}, '{'g' if is_global else ''}')"
    return f"pg_replace_first({text.sql}, {pattern.sql}, {new.sql}, {flags.sql})"


@helper("VARCHAR", "VARCHAR", "VARCHAR", "VARCHAR", "VARCHAR")
def _replace_first(text: str, pattern: str, new: str, flags: str) -> str:
    return _replace(text, pattern, new, 1, 0 if "g" in flags else 1, flags)


@function(
    "regexp_replace(text, text, text, int4) text",
    "regexp_replace(text, text, text, int4, int4) text",
    "regexp_replace(text, text, text, int4, int4, text) text",
)
def _replace(text: str, pattern: str, new: str, start: int, number: int = 1, flags: str = "") -> str:
    _check(start=start - 1, n=number)
    parsed, parts, at = regex(pattern, flags.replace("g", "")), [], 0
    matches = parsed.matches(text, start - 1, with_groups=re.search(r"\\[1-9]", new) is not None)
    for found in itertools.islice(matches, number - 1, number) if number else matches:
        groups = {str(index): one or "" for index, one in enumerate(found.groups(), 1)} | {"&": found[0], "\\": "\\"}
        pieces = re.split(r"\\([1-9&\\])", new)
        pieces[1::2] = [groups.get(one, "") for one in pieces[1::2]]
        parts += [text[at : found.start()], *pieces]
        at = found.end()
    return "".join(parts) + text[at:]


def _check(**offsets: int) -> None:
    for name, offset in offsets.items():
        if offset < 0:
            raise Refused(f'invalid value for parameter "{name}"', "22023")


@function("regexp_match(text, text) text[]", "regexp_match(text, text, text) text[]")
def _match(text: str, pattern: str, flags: str = "") -> list[str | None] | None:
    found = next(regex(pattern, flags).matches(text, with_groups=True), None)
    return None if found is None else [*found.groups()] or [found[0]]


@function("regexp_matches(text, text) setof text[]", "regexp_matches(text, text, text) setof text[]")
def _matches(text: str, pattern: str, flags: str = "") -> list[list[str | None]]:
    matches = regex(pattern, flags.replace("g", "")).matches(text, with_groups=True)
    return [[*found.groups()] or [found[0]] for found in itertools.islice(matches, None if "g" in flags else 1)]


@function(
    "regexp_split_to_array(text, text) text[]",
    "regexp_split_to_array(text, text, text) text[]",
    "regexp_split_to_table(text, text) setof text",
    "regexp_split_to_table(text, text, text) setof text",
)
def _split_at(text: str, pattern: str, flags: str = "") -> list[str]:
    parts, at = [], 0
    for found in regex(pattern, flags).matches(text):
        if found.start() < len(text) and found.end() > at:  # an empty match splits only between characters
            parts.append(text[at : found.start()])
            at = found.end()
    return [*parts, text[at:]]


@function(
    "regexp_count(text, text) int4", "regexp_count(text, text, int4) int4", "regexp_count(text, text, int4, text) int4"
)
def _count(text: str, pattern: str, start: int = 1, flags: str = "") -> int:
    _check(start=start - 1)
    return sum(1 for _ in regex(pattern, flags).matches(text, start - 1))


def _span(text: str, pattern: str, start: int, number: int, flags: str, group: int) -> tuple[int, int]:
    """Return where a group of the match with some number is, or -1 twice."""
    _check(start=start - 1, n=number - 1, subexpr=group)
    parsed = regex(pattern, flags)
    found = next(itertools.islice(parsed.matches(text, start - 1, with_groups=group > 0), number - 1, None), None)
    return found.span(min(group, parsed.groups)) if found and group <= max(parsed.groups, 1) else (-1, -1)


def _optional(name: str, *arguments: str, result: str) -> list[str]:
    """Return the signatures that have a text, a pattern, and the first of some more arguments."""
    return [
        f"{name}({', '.join(('text', 'text', *arguments[:count]))}) {result}" for count in range(len(arguments) + 1)
    ]


@function(*_optional("regexp_substr", "int4", "int4", "text", "int4", result="text"))
def _substr(text: str, pattern: str, start: int = 1, number: int = 1, flags: str = "", group: int = 0) -> str | None:
    first, end = _span(text, pattern, start, number, flags, group)
    return None if first < 0 else text[first:end]


@function(*_optional("regexp_instr", "int4", "int4", "int4", "text", "int4", result="int4"))
def _instr(
    text: str, pattern: str, start: int = 1, number: int = 1, end: int = 0, flags: str = "", group: int = 0
) -> int:
    _check(endoption=min(end, 1 - end))
    return _span(text, pattern, start, number, flags, group)[end] + 1
