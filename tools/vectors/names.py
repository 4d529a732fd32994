"""Test vectors for keys: which strings are valid entity names, and the UUID of each."""

from __future__ import annotations

import json
import unicodedata
from collections.abc import Iterator
from hashlib import sha1
from string import hexdigits
from typing import Final

from tools.vectors.samples import sample_uuids
from tools.vectors.vector import Suite, Vector, expect, refuse

__all__ = ["NAMESPACE", "RefusedError", "read_key", "suite"]

NAMESPACE: Final = "e58623f6-ef55-5617-8b3c-41fc1b746e35"
_NIL: Final = "00000000-0000-0000-0000-000000000000"
_BYTES_MAX: Final = 254
_UUID: Final = "550e8400-e29b-41d4-a716-446655440000"
_GROUPS: Final = (8, 4, 4, 4, 12)


class RefusedError(Exception):
    """The text is no key."""


def read_key(text: str) -> tuple[str, str | None]:
    """The reference: the uuid that a text stands for, and the name if it is one; raises `RefusedError`."""
    text = unicodedata.normalize("NFC", text)
    groups = text.split("-")
    if tuple(map(len, groups)) == _GROUPS and set("".join(groups)) <= set(hexdigits):
        if text == _NIL:
            raise RefusedError("the nil uuid")
        return text.lower(), None
    if not 1 <= len(text.encode()) <= _BYTES_MAX:
        raise RefusedError("its length")
    if text in (".", "..") or any(char == "/" or unicodedata.category(char) == "Cc" for char in text):
        raise RefusedError("its characters")
    if 34 <= len(text) <= 38 and set(text) <= {*hexdigits, "-"}:
        raise RefusedError("a uuid with a typing error")
    return _uuid5(json.dumps([text], ensure_ascii=False)), text


def _uuid5(text: str) -> str:
    """UUID v5 (RFC 9562, section 5.5) in the namespace of names."""
    raw = bytearray(sha1(bytes.fromhex(NAMESPACE.replace("-", "")) + text.encode()).digest()[:16])
    raw[6] = raw[6] & 0x0F | 0x50
    raw[8] = raw[8] & 0x3F | 0x80
    digits = raw.hex()
    return f"{digits[:8]}-{digits[8:12]}-{digits[12:16]}-{digits[16:20]}-{digits[20:]}"


def suite() -> Suite:
    """The vectors of name.json."""
    return Suite(
        rule="name",
        description=(
            "A key is a uuid (36 characters, in any case, not nil) or a name. A name is first normalised to NFC; it is "
            "then text of 1 to 254 bytes in UTF-8, without / and control characters (category Cc), "
            "not . or .. and not 34 to 38 hex digits and hyphens, which are a uuid with a typing error. "
            "It stands for a uuid: version 5 "
            f"(SHA-1) in the namespace {NAMESPACE}, of the JSON array that has the name as its one string, in UTF-8, "
            'without blanks, with nothing escaped but " and \\ (by a backslash).'
        ),
        operations={"key": "{text} -> {uuid: in lower case, name: in NFC, null if it is a uuid}, or refused {}"},
        vectors=(*(_accepted(*case) for case in _valid()), *(_refused(*case) for case in _invalid())),
    )


def _accepted(name: str, text: str) -> Vector:
    uuid, known_as = read_key(text)
    return expect(name, "key", {"text": text}, {"uuid": uuid, "name": known_as})


def _refused(name: str, text: str) -> Vector:
    try:
        read_key(text)
    except RefusedError:
        return refuse(name, "key", {"text": text}, {})
    raise AssertionError(f"{name}: the reference accepts {text!r}")


def _valid() -> Iterator[tuple[str, str]]:
    for text in ("alice", "Alice", "EWR", "sku-17", "a", "42", "0", "null", "alice@example.com", "2013-01-01T05:00Z"):
        yield f"the name {text}", text
    yield from _valid_characters()
    yield from _valid_forms()
    yield "254 letters", "n" * 254
    yield "254 bytes in 127 characters", "\u00fc" * 127
    yield "254 bytes in 86 characters", "\u20ac" * 84 + "ab"
    yield "254 bytes in 65 characters (128 units of UTF-16)", "\U0001f600" * 63 + "ab"
    yield "33 hex digits", "a" * 33
    yield "39 hex digits", "a" * 39
    yield "32 hex digits: a uuid without hyphens is a name", _UUID.replace("-", "")
    yield "36 characters, one of them no hex digit", _UUID.replace("e", "g", 1)
    yield "a uuid", _UUID
    yield "a uuid in upper case", _UUID.upper()
    yield "a uuid in mixed case", "550E8400-e29B-41d4-A716-446655440000"
    yield "the max uuid", "ffffffff-ffff-ffff-ffff-ffffffffffff"
    yield "one above the nil uuid", "00000000-0000-0000-0000-000000000001"
    for index, uuid in enumerate(sample_uuids(3)):
        yield f"sample uuid {index}", uuid


def _valid_characters() -> Iterator[tuple[str, str]]:
    yield "a blank", " "
    yield "a blank inside", "New York"
    yield "blanks at both ends", " a "
    yield "a dot before", ".profile"
    yield "three dots", "..."
    yield "a hyphen", "-"
    # What JSON escapes, and what some encoders escape although JSON does not ask for it.
    yield "a double quote", 'a"b'
    yield "a backslash", "a\\b"
    yield "a backslash and a quote", '\\"'
    yield "a single quote", "O'Hara"
    yield "angle brackets", "<b>"
    yield "an ampersand", "a&b"
    yield "an equals sign", "a=b"
    yield "a line separator", "a\u2028b"
    yield "a paragraph separator", "a\u2029b"
    # What URLs escape.
    yield "a percent sign", "100%25"
    yield "a question mark, a number sign and a plus", "a?b#c+d"
    yield "a colon", "a:b"


def _valid_forms() -> Iterator[tuple[str, str]]:
    yield "an umlaut", "M\u00fcnchen"
    yield "a ligature, which form C keeps", "\ufb01ne"
    yield "Greek", "\u0391\u03b8\u03ae\u03bd\u03b1"
    yield "Hebrew", "\u05e9\u05dc\u05d5\u05dd"
    yield "Chinese", "\u5317\u4eac"
    yield "Korean syllables", "\uc11c\uc6b8"
    yield "an emoji", "\U0001f600"
    yield "an emoji of several, joined", "\U0001f469\u200d\U0001f680"
    yield "a letter that has no composed form with its mark", "q\u0307"
    yield "two marks in their order", "q\u0323\u0307"
    yield "a mark without a letter", "\u0301a"
    yield "a composition that form C excludes, taken apart", "\u0915\u093c"
    yield "a soft hyphen", "a\u00adb"
    yield "a letter and its mark that have a composed form", "Mu\u0308nchen"
    yield "two marks out of order", "q\u0307\u0323"
    yield "the sign for angstrom, which is a letter in form C", "\u212b"
    yield "Korean letters that make a syllable", "\u1109\u1165"
    yield "a composition that form C excludes", "\u0958"
    yield "254 bytes once composed", "u\u0308" * 127


def _invalid() -> Iterator[tuple[str, str]]:
    yield "no characters", ""
    yield "a slash", "a/b"
    yield "only a slash", "/"
    yield "one dot", "."
    yield "two dots", ".."
    for code in (0x00, 0x09, 0x0A, 0x0D, 0x1F, 0x7F, 0x80, 0x85, 0x9F):
        yield f"the control character U+{code:04X}", f"a{chr(code)}b"
    yield "a line feed at the end", "alice\n"
    yield "255 letters", "n" * 255
    yield "255 bytes in 128 characters", "\u00fc" * 127 + "a"
    yield "256 bytes in 64 characters", "\U0001f600" * 64
    yield "a thousand letters", "n" * 1000
    yield "the nil uuid", _NIL
    yield "34 hex digits", "a" * 34
    yield "38 hex digits", "a" * 38
    yield "36 hyphens", "-" * 36
    yield "a uuid without its last digit", _UUID[:-1]
    yield "a uuid with a digit too many", f"{_UUID}0"
    yield "a uuid with a hyphen too few", _UUID.replace("-", "", 1)
    yield "a uuid with a hyphen displaced", "550e840-0e29b-41d4-a716-446655440000"
    yield "a uuid in upper case without its last digit", _UUID.upper()[:-1]
