"""Functions of text and of bytes."""

from __future__ import annotations

import base64
import binascii
import hashlib
import re
from functools import lru_cache
from typing import Final

import pgparse

from themis_server.sql.engine.postgres.values.casts import as_text, printed
from themis_server.sql.engine.postgres.values.errors import Refused, excerpt, require
from themis_server.sql.engine.postgres.values.literals import read, unescaped
from themis_server.sql.engine.postgres.values.runtime import add_macros, helper
from themis_server.sql.engine.postgres.values.signatures import Call, add_signatures, form, function
from themis_server.sql.engine.postgres.values.types import Expr, quote

_SPECIFIER: Final = re.compile(r"%(?:([0-9]{1,9})\$)?(-*)(?:([0-9]{1,9})|(\*)(?:([0-9]{1,9})\$)?)?(.?)", re.S)
_IDENTIFIER: Final = re.compile(r'\s*(?:([A-Za-z_\x80-\U0010ffff][\w$\x80-\U0010ffff]*)|"((?:[^"]|"")++)")\s*', re.A)
_LATER_KEYWORDS: Final = re.compile(r"json(_\w+)?|merge_action|system_user")
"""The parser's, but not those of PostgreSQL 15."""
_LENGTH_MAX: Final = 2**28
"""PostgreSQL pads no text to more characters."""

add_macros(f"""
pg_split(a, b) = CASE WHEN a = '' THEN [] WHEN b = '' AND a IS NOT NULL THEN [a]
    ELSE string_split(a, coalesce(b, '')) END
pg_size(n) = CASE WHEN n >= {_LENGTH_MAX} THEN error('[54000] requested length too large') ELSE n END
pg_from(t, start) = substr(t, CASE WHEN start < 1 THEN 1 ELSE start END)
pg_overlay(a, b, start, size) = CASE WHEN a || b || start || size IS NULL THEN NULL
    WHEN start < 1 THEN error('[22011] negative substring length not allowed')
    ELSE left(a, start - 1) || b || pg_from(a, start + size) END
""")

add_signatures(r"""
length char_length character_length(text) int4 = length({0})
octet_length(text) int4 = strlen({0})
bit_length(text) int4 = 8 * strlen({0})
lower upper md5 ltrim rtrim(text) text = {f}({0})
ltrim rtrim(text, text) text = {f}({0}, {1})
btrim(text) text = trim({0})
btrim(text, text) text = trim({0}, {1})
reverse(text) text = pg_enclosed('', list_reverse(string_split({0}, '')), '', '')
left(text, int4) text = left({0}, {1})
right(text, int4) text = right({0}, CASE {1} WHEN -2147483648 THEN 2147483647 ELSE {1} END)
repeat(text, int4) text = CASE WHEN pg_size(strlen({0}) * {1} // 4) IS NOT NULL THEN repeat({0}, {1}) END
lpad rpad(text, int4) text = {f}({0}, pg_size({1}), ' ')
lpad rpad(text, int4, text) text = CASE WHEN {2} = '' THEN left({0}, pg_size({1}) * ({1} > 0)::INTEGER)
    ELSE {f}({0}, pg_size({1}), {2}) END
replace translate(text, text, text) text = {f}({0}, {1}, {2})
ascii(text) int4 = ascii({0})
chr(int4) text = CASE WHEN {0} < 0 THEN error('[22023] character number must be positive')
    WHEN {0} = 0 OR {0} > 1114111 OR {0} BETWEEN 55296 AND 57343
    THEN error('[54000] no character has the number ' || {0})
    ELSE chr({0}) END
strpos position(text, text) int4 = strpos({0}, {1})
starts_with ^@(text, text) bool = starts_with({0}, {1})
|| textcat(text, text) text = {0} || {1}
substr substring(text, int4) text = pg_from({0}, {1})
substr substring(text, int4, int4) text = CASE WHEN {0} IS NULL OR {1} IS NULL THEN NULL
    WHEN {2} < 0 THEN error('[22011] negative substring length not allowed')
    WHEN {1} < 1 THEN left({0}, ({2}::BIGINT + {1} - 1) * ({2}::BIGINT + {1} > 0)::INTEGER)
    ELSE substr({0}, {1}, {2}) END
substring(text, text, text) text = refuse
overlay(text, text, int4) text = pg_overlay({0}, {1}, {2}, length({1})::INTEGER)
overlay(text, text, int4, int4) text = pg_overlay({0}, {1}, {2}, {3})
split_part(text, text, int4) text = CASE WHEN {0} IS NULL OR {1} IS NULL OR {2} IS NULL THEN NULL
    WHEN {2} = 0 THEN error('[22023] field position must not be zero') ELSE coalesce(pg_split({0}, {1})[{2}], '') END
string_to_array(text, text) text[] = pg_split({0}, {1})
string_to_array(text, text, text) text[] = list_transform(pg_split({0}, {1}), lambda s: nullif(s, {2}))
string_to_table(text, text) setof text = pg_split({0}, {1})
string_to_table(text, text, text) setof text = list_transform(pg_split({0}, {1}), lambda s: nullif(s, {2}))
to_hex(int4) text = lower(hex({0}::BIGINT & 4294967295))
to_hex(int8) text = lower(hex({0}))
gen_random_uuid() uuid = uuid()

length octet_length(bytea) int4 = octet_length({0})
bit_length(bytea) int4 = 8 * octet_length({0})
||(bytea, bytea) bytea = {0} || {1}
md5(bytea) text = md5({0})
sha256(bytea) bytea = unhex(sha256({0}))
""")


@form("||(text, scalar) text", "||(scalar, text) text")
def _concatenate(_: Call, left: Expr, right: Expr) -> str:
    return f"{as_text(left)} || {as_text(right)}"


@form("concat(any...) text", "concat_ws(text, any...) text")
def _concat(how: Call, *args: Expr) -> str:
    return f"{how.name}({', '.join(map(printed, args))})"


@form("quote_literal quote_nullable(text) text", "quote_literal quote_nullable(any) text")
def _quoted(how: Call, value: Expr) -> str:
    sql = f"pg_quote_literal({as_text(value)})"
    return sql if how.name == "quote_literal" else f"coalesce({sql}, 'NULL')"


@helper("VARCHAR", "VARCHAR")
def _quote_literal(text: str) -> str:
    return ("E" if "\\" in text else "") + quote(text.replace("\\", "\\\\"))


@function("quote_ident(text) text")
def quote_ident(name: str) -> str:
    """Return a name, in quotes if it needs them."""
    if re.fullmatch("[a-z_][a-z0-9_]*", name) and not _is_reserved(name[:64]):
        return name
    return '"' + name.replace('"', '""') + '"'


@lru_cache(maxsize=1024)
def _is_reserved(word: str) -> bool:
    try:
        pgparse.parse(f"SELECT f({word} => 1) FROM t AS {word}")  # only an unreserved word can stand in both places
    except pgparse.PGQueryError:
        return not _LATER_KEYWORDS.fullmatch(word)
    return False


@form("format(text) text", "format(text, any...) text")
def _format_call(_: Call, template: Expr, *args: Expr) -> str:
    values = [printed(one) for one in args]
    parts = template.value.split("%s") if isinstance(template.value, str) else []
    if len(parts) == len(values) + 1 and "%" not in "".join(parts):  # the usual case needs no Python
        pairs = [f"{quote(part)}, {value}, " for part, value in zip(parts, values, strict=False)]
        return f"concat({''.join(pairs)}{quote(parts[-1])})"
    return f"pg_format({template.sql}, [{', '.join(values)}]::VARCHAR[])"


@helper("VARCHAR", "VARCHAR[]", "VARCHAR")
def _format(template: str, values: list[str | None]) -> str:
    last = 0

    def take(position: str | None) -> str | None:
        nonlocal last
        last = int(position) if position else last + 1
        if not 0 < last <= len(values):
            raise Refused(f"format() has no argument {last}", "22023")
        return values[last - 1]

    def replace(found: re.Match[str]) -> str:
        position, is_left, digits, star, star_position, kind = found.groups()
        if found[0] == "%%":
            return "%"
        if kind not in ("s", "I", "L"):
            raise Refused(f"unrecognized format() specifier {excerpt(found[0])}: use %s, %I, %L or %%", "22023")
        given = take(star_position) if star else digits
        width = 0 if given is None else int(read(given, "int4"))
        require(abs(width) < _LENGTH_MAX, f"a width of {width}", f"keep it under {_LENGTH_MAX}")
        if (value := take(position)) is None and kind == "I":
            raise Refused("null values cannot be formatted as an SQL identifier", "22004")
        if value is None:
            text = "NULL" if kind == "L" else ""
        else:
            text = value if kind == "s" else quote_ident(value) if kind == "I" else _quote_literal(value)
        return text.ljust(abs(width)) if is_left or width < 0 else text.rjust(width)

    return _SPECIFIER.sub(replace, template)


@function("initcap(text) text")
def _initcap(text: str) -> str:
    return re.sub(r"[^\W_]+", lambda word: word[0][0].upper() + word[0][1:].lower(), text)


@function("parse_ident(text) text[]", "parse_ident(text, bool) text[]")
def parse_ident(text: str, is_strict: bool = True) -> list[str]:
    """Return the parts of a qualified name."""
    names, at = [], 0
    while found := _IDENTIFIER.match(text, at):
        names.append(found[1].encode().lower().decode() if found[1] else found[2].replace('""', '"'))
        at = found.end() + 1
        if text[found.end() : at] != ".":
            if at > len(text) or not is_strict:
                return names
            break
    raise Refused(f"string is not a valid identifier: {excerpt(text)}", "22023")


@function("encode(bytea, text) text")
def _encode(data: bytes, encoding: str) -> str:
    match encoding.lower():
        case "hex":
            return data.hex()
        case "base64":
            text = base64.encodebytes(data).decode()
            return text if len(data) % 57 == 0 else text[:-1]  # only a full line ends
        case "escape":
            return re.sub(rb"[\0\x80-\xff]", lambda one: b"\\%03o" % one[0][0], data.replace(b"\\", b"\\\\")).decode()
    raise Refused(f"unrecognized encoding: {excerpt(encoding)}", "22023")


@function("decode(text, text) bytea")
def _decode(text: str, encoding: str) -> bytes:
    try:
        match encoding.lower():
            case "hex":
                return bytes.fromhex(text)
            case "base64":
                return binascii.a2b_base64(re.sub("[ \t\r\n]", "", text), strict_mode=True)
            case "escape":
                return unescaped(text)
    except ValueError:
        raise Refused(f"invalid {encoding} data: {excerpt(text)}", "22023") from None
    raise Refused(f"unrecognized encoding: {excerpt(encoding)}", "22023")


@function("convert_to(text, text) bytea")
def _convert_to(text: str, encoding: str) -> bytes:
    require(encoding.upper() in ("UTF8", "UTF-8"), f"the encoding {excerpt(encoding)}", "use UTF8")
    return text.encode()


@function("convert_from(bytea, text) text")
def _convert_from(data: bytes, encoding: str) -> str:
    if _convert_to(text := data.decode(errors="replace"), encoding) != data or "\0" in text:
        raise Refused('invalid byte sequence for encoding "UTF8"', "22021")
    return text


@function("sha224(bytea) bytea")
def _sha224(data: bytes) -> bytes:
    return hashlib.sha224(data).digest()


@function("sha384(bytea) bytea")
def _sha384(data: bytes) -> bytes:
    return hashlib.sha384(data).digest()


@function("sha512(bytea) bytea")
def _sha512(data: bytes) -> bytes:
    return hashlib.sha512(data).digest()


@function("substr substring(bytea, int4) bytea", "substr substring(bytea, int4, int4) bytea")
def _some_bytes(data: bytes, start: int, count: int = 2**32) -> bytes:
    if count < 0:
        raise Refused("negative substring length not allowed", "22011")
    return data[max(start - 1, 0) : max(start + count - 1, 0)]


@function("get_byte(bytea, int4) int4")
def _get_byte(data: bytes, at: int) -> int:
    if not 0 <= at < len(data):
        raise Refused(f"index {at} out of valid range, 0..{len(data) - 1}", "2202E")
    return data[at]
