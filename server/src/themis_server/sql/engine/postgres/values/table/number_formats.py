"""`to_char` and `to_number` with pictures of numbers."""

from __future__ import annotations

import decimal
import math
import re
from decimal import Decimal
from typing import Final

from themis_server.sql.engine.decimals import WIDE
from themis_server.sql.engine.postgres.values.errors import Refused, excerpt, require
from themis_server.sql.engine.postgres.values.signatures import function

_TEXT: Final = r'(?:[ $%€£:/()#*]|"[^"\\]*")*'
_PICTURE: Final = re.compile(
    rf"(?P<before>{_TEXT})(?P<fills>FM)?(?P<prefix>{_TEXT})(?P<lead>S|SG|MI)?(?P<whole>(?:[90](?:[,G]*+[90])*+)?)"
    rf"(?:(?P<point>[.D])(?P<fraction>[90]*))?(?P<trail>S|SG|MI|PR)?(?P<suffix>{_TEXT})",
    re.I,
)
_SIGNS: Final = {"S": "+-", "SG": "+-", "MI": " -", "PR": " >"}
"""What a mark shows for a positive and for a negative number."""


def _parts(picture: str) -> dict[str, str]:
    found = _PICTURE.fullmatch(picture)
    is_plain = found and (found["whole"] or found["fraction"]) and not (found["lead"] and found["trail"])
    parts = require(
        found if is_plain else None, f"the format {excerpt(picture)}", "write it like FM999,990.00"
    ).groupdict("")
    texts = ("before", "prefix", "suffix")
    return {name: one.replace('"', "") if name in texts else one.upper() for name, one in parts.items()}


@function("to_char(numeric, text) text", "to_char(int4, text) text", "to_char(int8, text) text")
def _number_text(number: Decimal | int, picture: str) -> str:
    parts = _parts(picture)
    rounded = Decimal(number).quantize(Decimal(1).scaleb(-len(parts["fraction"])), decimal.ROUND_HALF_UP, WIDE)
    return _laid_out(f"{rounded.copy_abs():f}", rounded < 0, parts)


@function("to_char(float8, text) text")
def _float8_text(number: float, picture: str, digits_max: int = 15) -> str:
    require(math.isfinite(number), f"to_char of {number}", "cast it to text")
    parts = _parts(picture)
    parts["fraction"] = parts["fraction"][: max(digits_max - len(f"{abs(number):.0f}"), 0)]
    require(parts["fraction"] or not parts["point"], "a format with more digits than a float has", "cast to numeric")
    text = f"{number:.{len(parts['fraction'])}f}"
    return _laid_out(text.lstrip("-"), text[0] == "-", parts)


@function("to_char(float4, text) text")
def _float4_text(number: float, picture: str) -> str:
    return _float8_text(number, picture, 6)


def _laid_out(digits: str, is_negative: bool, parts: dict[str, str]) -> str:
    whole, _, fraction = digits.partition(".")
    slots, fills, lead, trail = re.sub("[,G]", "", parts["whole"]), parts["fills"], parts["lead"], parts["trail"]
    require(parts["fraction"] or not parts["point"], "a format that ends with its point", "leave out the point")
    require(slots, "a format that starts with its point", "put a 9 or a 0 first")
    if len(whole) > len(slots):
        whole, fraction = "#" * len(slots), "#" * len(fraction)
    elif fills:
        fraction = fraction.rstrip("0").ljust(len(parts["fraction"].rstrip("9")), "0")
    if whole == "0" and fraction:
        whole = ""
    remaining, shown = list(whole.zfill(len(slots.lstrip("9")))), ""
    for mark in reversed(parts["whole"]):
        if remaining:
            shown = ("," if mark in ",G" else remaining.pop()) + shown
    padding = "" if fills else " " * (len(parts["whole"]) - len(shown))
    sign = _SIGNS.get(lead or trail, " -")[is_negative].strip(" " if fills else "")
    number = shown + (f".{fraction}" if parts["point"] else "")
    if trail:
        number = padding + (sign.replace(">", "<") if trail == "PR" else "") + number + sign
    else:
        number = sign + padding + number if lead in ("SG", "MI") else padding + sign + number
    return parts["before"] + parts["prefix"] + number + parts["suffix"]


@function("to_number(text, text) numeric")
def _to_number(text: str, picture: str) -> Decimal:
    """Read a number that fits its picture. PostgreSQL reads any other in surprising ways."""
    parts = _parts(picture)
    prefix, suffix = re.escape(parts["before"] + parts["prefix"]), re.escape(parts["suffix"])
    found = re.fullmatch(rf"{prefix}(-?)([0-9][0-9,]*)(?:\.([0-9]+))?(?:{suffix})?", text)
    if not re.search("[0-9]", text) and text:
        raise Refused(f"invalid input syntax for type numeric: {excerpt(text)}", "22P02")
    sign, whole, fraction = found.groups("") if found else ("", "", "")
    marks, shape = re.sub("[90]", "9", parts["whole"]).replace("G", ","), re.sub("[0-9]", "9", whole)
    fits = shape == marks or ("," not in shape and len(shape) <= marks.count("9"))
    is_plain = whole and fits and len(fraction) <= len(parts["fraction"]) and not (parts["lead"] or parts["trail"])
    is_plain = is_plain and (shape == marks or not suffix)
    require(is_plain, f"reading {excerpt(text)} in the format {excerpt(picture)}", "remove its marks, and cast it")
    return Decimal(f"{sign}{whole.replace(',', '')}.{fraction}")
