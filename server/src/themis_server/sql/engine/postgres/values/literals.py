"""Reads text as PostgreSQL's input functions do: constants when a statement is compiled, other text when it runs."""

from __future__ import annotations

import math
import re
from decimal import Decimal
from typing import Final

from themis_server.sql.engine.decimals import WIDTH_MAX
from themis_server.sql.engine.postgres.values import time_text
from themis_server.sql.engine.postgres.values.errors import Refused, excerpt, require, unsupported
from themis_server.sql.engine.postgres.values.json_text import json_in, jsonb_in
from themis_server.sql.engine.postgres.values.runtime import add_macros, helper
from themis_server.sql.engine.postgres.values.types import DIGITS, MOMENTS, Expr, Type, numeric, quote, typed

CASTS: Final[dict[tuple[str, str], str]] = {}
"""The template of each cast, by the names of both types. Those from text read the constants of added types."""

_SPACE: Final = " \t\n\r\v\f"
_NUMBER: Final = re.compile(r"[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d{1,6})?", re.A)
_NOT_FINITE: Final = re.compile(r"(?i)nan|[+-]?inf(inity)?")
_BITS: Final = {"int2": 15, "int4": 31, "int8": 63}
_FLOAT4_RANGE: Final = (7.1e-46, 3.4028235677973366e38)
_UUID: Final = re.compile(r"(?i)(\{)?([0-9a-f]{4}-?){7}[0-9a-f]{4}(?(1)\})")
_ELEMENT: Final = re.compile(r'\s*(?:"((?:[^"\\]|\\.)*+)"\s*|((?:[^,{}"\\]|\\.)++))(?:,(?!\Z)|\Z)', re.S | re.A)
_READ: Final = (*DIGITS, "float4", "float8", "bool", "uuid", "time", *MOMENTS)
"""The types that `read` spells for DuckDB."""

add_macros("""
pg_instant(t) = CASE WHEN contains(t, '@') THEN timezone(split_part(t, '@', 2), split_part(t, '@', 1)::TIMESTAMP)
    WHEN contains(t, '+') THEN t::TIMESTAMPTZ ELSE t::TIMESTAMP::TIMESTAMPTZ END
""")


def literal(text: str, kind: Type) -> Expr:
    """Return a constant of a type. A numeric gets the narrowest type that holds it."""
    name = kind.name
    if "\0" in text:
        raise Refused('invalid byte sequence for encoding "UTF8": 0x00', "22021")
    if element := kind.element:
        return _array(text, element)
    if name in ("text", "unknown", "json", "jsonb"):
        text = jsonb_in(text) if name == "jsonb" else json_in(text) if name == "json" else text
        return Expr(quote(text), kind, text)
    if name == "numeric":
        plain = read(text, name)
        whole, _, fraction = plain.lstrip("-0").partition(".")
        return typed(quote(plain), numeric(len(whole), len(fraction)))._replace(value=plain)
    if name == "interval":
        months, days, micros = interval_in(text)
        return typed(f"'{months} months {days} days {micros} us'", kind)._replace(value=(months, days, micros))
    if name == "bytea":
        return Expr(f"unhex('{bytea_in(text).hex()}')", kind)
    if name not in _READ:
        template = require(CASTS.get(("text", name)), f"a constant of the type {name}")
        return typed(template.replace("{0}", quote(text)), kind)
    spelled = read(text, name)
    local, _, zone = spelled.partition("@")
    if name == "timestamptz" and "+" not in local:
        return typed(f"timezone('{zone}', '{local}'::TIMESTAMP)" if zone else f"'{local}'::TIMESTAMP", kind)
    return typed(quote(spelled), kind)._replace(value=spelled if name in DIGITS else None)


def _array(text: str, element: Type) -> Expr:
    items = [None if one is None else literal(one, element) for one in array_in(text)]
    if element.name == "numeric" and (kinds := [one.type for one in items if one]):
        element = numeric(max([one.digits for one in kinds]), max([one.scale for one in kinds]))
        items = [one and typed(one.sql, element) for one in items]
    return typed(f"[{', '.join([one.sql if one else 'NULL' for one in items])}]", element.array)


@helper("VARCHAR", "VARCHAR", "VARCHAR")
def read(text: str, name: str) -> str:
    """Return a value as DuckDB spells it. An instant in a named zone is `LOCAL@ZONE`."""
    bare = text.strip(_SPACE)
    if name in MOMENTS:
        return _moment(bare, name)
    if name == "time":
        return time_text.clock_text(time_text.read_time(bare))
    if name in DIGITS and (found := re.fullmatch(r"([+-]?)0*([0-9]+)", bare)):
        if len(found[2]) > DIGITS[name] or not -(2 ** _BITS[name]) <= int(found[1] + found[2]) < 2 ** _BITS[name]:
            raise Refused(f"value {excerpt(text)} is out of range for type {name}", "22003")
        return str(int(found[1] + found[2]))
    if name in ("numeric", "float4", "float8") and (_NUMBER.fullmatch(bare) or _NOT_FINITE.fullmatch(bare)):
        return _numeric(Decimal(bare)) if name == "numeric" else _float(bare, name)
    if name == "bool" and (word := bare.lower()) not in ("", "o"):
        for value, words in (("true", ("true", "yes", "on", "1")), ("false", ("false", "no", "off", "0"))):
            if any(one.startswith(word) for one in words):
                return value
    if name == "uuid" and _UUID.fullmatch(text):
        return re.sub("[{}-]", "", text)
    raise Refused(f"invalid input syntax for type {name}: {excerpt(text)}", "22P02")


def _numeric(number: Decimal) -> str:
    require(number.is_finite(), f"the numeric {number}", "use double precision")
    if abs(number.adjusted()) <= WIDTH_MAX:
        plain = f"{number if number else number.copy_abs():f}"
        if len(plain.lstrip("-0").replace(".", "")) <= WIDTH_MAX:
            return plain
    raise unsupported(f"a numeric with over {WIDTH_MAX} digits", "round it, or use double precision")


def _float(text: str, name: str) -> str:
    smallest, beyond = _FLOAT4_RANGE if name == "float4" else (math.ulp(0), math.inf)
    if _NUMBER.fullmatch(text) and Decimal(text) and not smallest <= abs(float(text)) < beyond:
        raise Refused(f"{excerpt(text)} is out of range for type {name}", "22003")
    return text.removeprefix("+")


def _moment(text: str, name: str) -> str:
    if text.lower() in ("infinity", "-infinity"):
        return text.lower()
    days, clock, zone = time_text.read_moment(text, name)
    require(name == "timestamptz" or not isinstance(zone, str), f"a named zone in a {name}", "leave it out")
    if name == "date":
        return time_text.date_text(days)
    suffix = "" if name == "timestamp" or zone is None else f"@{zone}" if isinstance(zone, str) else "+00"
    more, clock = divmod(clock - zone if suffix and isinstance(zone, int) else clock, time_text.DAY)
    return f"{time_text.date_text(days + more)} {time_text.clock_text(clock)}{suffix}"


@helper("VARCHAR", "BIGINT[]")
def interval_in(text: str) -> list[int]:
    """Return the months, days and microseconds of an interval."""
    return time_text.read_interval(text.strip(_SPACE))


@helper("VARCHAR", "BLOB")
def bytea_in(text: str) -> bytes:
    """Return bytes that are written in hexadecimal or with octal escapes."""
    if text.startswith("\\x"):
        try:
            return bytes.fromhex(text[2:])
        except ValueError:
            raise Refused(f"invalid hexadecimal data: {excerpt(text)}", "22023") from None
    return unescaped(text)


def unescaped(text: str) -> bytes:
    """Return bytes that are written with octal escapes."""
    if not re.fullmatch(r"(?:[^\\]|\\\\|\\[0-3][0-7][0-7])*+", text):
        raise Refused(f"invalid input syntax for type bytea: {excerpt(text)}", "22P02")
    return re.sub(rb"\\(?:\\|(...))", lambda found: bytes([int(found[1], 8)]) if found[1] else b"\\", text.encode())


@helper("VARCHAR", "VARCHAR[]")
def array_in(text: str) -> list[str | None]:
    """Return the texts of an array's elements."""
    bare = text.strip(_SPACE)
    require(
        not re.match(r"\[\s*[+-]?\d+(:[+-]?\d+)?\]\s*[=\[]|\{\s*\{", bare),
        "an array with bounds or several dimensions",
        "use jsonb",
    )
    malformed = Refused(f"malformed array literal: {excerpt(text)}", "22P02")
    if bare[:1] + bare[-1:] != "{}":
        raise malformed
    inner, at = bare[1:-1].lstrip(_SPACE), 0
    items: list[str | None] = []
    while at < len(inner):
        if not (found := _ELEMENT.match(inner, at)) or not (found[2] or "-").strip(_SPACE):
            raise malformed
        at, item = found.end(), found[1] if found[2] is None else found[2].rstrip(_SPACE)
        require(found[2] is None or not item.endswith("\\"), "an escape at the end of an element", "quote it")
        items.append(None if found[2] and item.upper() == "NULL" else re.sub(r"(?s)\\(.)", r"\1", item))
    return items
