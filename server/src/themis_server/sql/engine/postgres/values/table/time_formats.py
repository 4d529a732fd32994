"""`to_char`, `to_date` and `to_timestamp` with pictures of dates and times."""

from __future__ import annotations

import calendar
import re
from functools import lru_cache
from typing import Final

from themis_server.sql.engine.postgres.values import time_text
from themis_server.sql.engine.postgres.values.errors import UNSUPPORTED, Refused, excerpt, require, unsupported
from themis_server.sql.engine.postgres.values.runtime import add_macros, fill, helper
from themis_server.sql.engine.postgres.values.signatures import Call, add_signatures, form
from themis_server.sql.engine.postgres.values.time_text import DAY, HOUR, MINUTE, SECOND
from themis_server.sql.engine.postgres.values.types import Expr, constant, quote

add_macros("""
pg_padded(number, width) = printf('%0*d', width + (number < 0)::INTEGER, number)
pg_suffix(number) = CASE WHEN abs(number) % 100 // 10 = 1 OR abs(number) % 10 NOT BETWEEN 1 AND 3 THEN 'th'
    ELSE ['st', 'nd', 'rd'][abs(number) % 10] END
""")

add_signatures("""
to_date(text, text) date = pg_parsed({0}, {1}, 'date')
to_timestamp(text, text) timestamptz = invoke(lambda t: pg_instant(t), pg_parsed({0}, {1}, 'timestamptz'))
""")

_YEAR: Final = "abs(pg_era_year(year({0})))"
_ISO_YEAR: Final = "abs(pg_era_year(isoyear({0})))"
_CLOCK_NUMBERS: Final = {
    "HH24": ("hour({0})", 2),
    "HH12": ("(hour({0}) + 11) % 12 + 1", 2),
    "HH": ("(hour({0}) + 11) % 12 + 1", 2),
    "MI": ("minute({0})", 2),
    "SSSSS": ("hour({0}) * 3600 + minute({0}) * 60 + second({0})", 0),
    "SSSS": ("hour({0}) * 3600 + minute({0}) * 60 + second({0})", 0),
    "SS": ("second({0})", 2),
}
_FRACTIONS: Final = {"MS": 3, "US": 6} | {f"FF{digits}": digits for digits in range(1, 7)}
_NUMBERS: Final = _CLOCK_NUMBERS | {
    "YYYY": (_YEAR, 4),
    "YYY": (f"{_YEAR} % 1000", 3),
    "YY": (f"{_YEAR} % 100", 2),
    "Y": (f"{_YEAR} % 10", 1),
    "IYYY": (_ISO_YEAR, 4),
    "IYY": (f"{_ISO_YEAR} % 1000", 3),
    "IY": (f"{_ISO_YEAR} % 100", 2),
    "I": (f"{_ISO_YEAR} % 10", 1),
    "CC": ("pg_ordinal(year({0}), 100)", 2),
    "Q": ("quarter({0})", 1),
    "MM": ("month({0})", 2),
    "WW": ("(dayofyear({0}) + 6) // 7", 2),
    "IW": ("week({0})", 2),
    "W": ("(day({0}) + 6) // 7", 1),
    "DDD": ("dayofyear({0})", 3),
    "IDDD": ("week({0}) * 7 - 7 + isodow({0})", 3),
    "DD": ("day({0})", 2),
    "D": ("dayofweek({0}) + 1", 1),
    "ID": ("isodow({0})", 1),
    "J": ("{0}::DATE - DATE '1970-01-01' + 2440588", 1),
}
"""The value of each numeric field of a local time, and its width."""
_INTERVAL_NUMBERS: Final = {key: _NUMBERS[key] for key in ("HH24", "MI", "SSSSS", "SSSS", "SS", "MM")} | {
    "YYYY": ("year({0})", 4),
    "DD": ("day({0})", 2),
}
_ROMAN: Final = "['I', 'II', 'III', 'IV', 'V', 'VI', 'VII', 'VIII', 'IX', 'X', 'XI', 'XII']"
_WORDS: Final = {
    "MONTH": ("monthname({0})", 9),
    "MON": ("left(monthname({0}), 3)", 0),
    "DAY": ("dayname({0})", 9),
    "DY": ("left(dayname({0}), 3)", 0),
    "RM": (f"{_ROMAN}[month({{0}})]", 4),
    **dict.fromkeys(("AM", "PM"), ("CASE WHEN hour({0}) % 24 < 12 THEN 'AM' ELSE 'PM' END", 0)),
    **dict.fromkeys(("A.M.", "P.M."), ("CASE WHEN hour({0}) % 24 < 12 THEN 'A.M.' ELSE 'P.M.' END", 0)),
    **dict.fromkeys(("AD", "BC"), ("CASE WHEN year({0}) > 0 THEN 'AD' ELSE 'BC' END", 0)),
    **dict.fromkeys(("A.D.", "B.C."), ("CASE WHEN year({0}) > 0 THEN 'A.D.' ELSE 'B.C.' END", 0)),
}
_ZONES: Final = {
    "TZH": "left(pg_offset_text({1}), 3)",
    "TZM": f"printf('%02d', abs({{1}}) // {MINUTE} % 60)",
    "OF": f"CASE WHEN {{1}} < 0 THEN '-' ELSE '+' END || substr(pg_offset_text({{1}} // {MINUTE} * {MINUTE}), 2)",
}
_KEYS: Final = (*_NUMBERS, *_FRACTIONS, *_WORDS, *_ZONES, "Y,YYY", "TZ", "FX")
_SPELLINGS: Final = sorted([*_KEYS, *map(str.lower, _KEYS), "Month", "Mon", "Day", "Dy"], key=len, reverse=True)
_PART: Final = re.compile(
    rf'(FM|fm|TM|tm)?(?:({"|".join(map(re.escape, _SPELLINGS))})(TH|th|SP)?|"((?:\\.|[^"])*)"?|\\(")|(.)|\Z)', re.S
)
_MONTHS: Final = [name.lower() for name in calendar.month_name[1:]]
_DAYS: Final = [name.lower() for name in calendar.day_name]
_READ_WORDS: Final = {
    "MONTH": _MONTHS,
    "MON": [one[:3] for one in _MONTHS],
    "DAY": _DAYS,
    "DY": [one[:3] for one in _DAYS],
    "AM": ["am", "pm"],
    "PM": ["am", "pm"],
}
_READ_NUMBERS: Final = {"YYYY": 4, "DDD": 3, "MS": 3, "US": 6} | dict.fromkeys(
    ("YY", "MM", "DD", "HH24", "HH12", "HH", "MI", "SS", "TZH", "TZM"), 2
)
_SAME_FIELDS: Final = {"MONTH": "MM", "MON": "MM", "PM": "AM", "HH": "HH12", "DY": "DAY"}


def _text_of(part: re.Match[str]) -> str:
    return re.sub(r"(?s)\\(.)", r"\1", part[4] or "") + (part[5] or part[6] or "")


@form("to_char(M, text) text", "to_char(interval, text) text")
def _to_char(_: Call, value: Expr, picture: Expr) -> str:
    if not constant(picture):
        return "NULL::VARCHAR"
    kind, pieces = value.type.name, []
    arguments: list[str] = []
    for part in _PART.finditer(constant(picture)):
        if part[2]:
            pieces.append(_field(part[2], (part[1] or "").upper(), part[3] or "", kind))
        elif text := _text_of(part):  # an argument, since it may look like a slot
            pieces.append(f"{{{len(arguments) + 2}}}")
            arguments.append(quote(text))
    is_shown = "{0} IS NOT NULL" if kind == "interval" else "isfinite({0})"
    template = f"CASE WHEN {is_shown} THEN concat({', '.join(pieces) or 'NULL'}) END"
    if kind != "timestamptz":
        return fill(template, value.sql, "0", *arguments)
    instant = f"{{{len(arguments) + 2}}}"
    if "{1}" not in template:
        return fill(template, f"{value.sql}::TIMESTAMP", "0", *arguments)
    template = template.replace("{0}", f"{instant}::TIMESTAMP").replace("{1}", f"pg_offset({instant})")
    return fill(template, "", "", *arguments, value.sql)


def _field(spelling: str, prefix: str, suffix: str, kind: str) -> str:
    key, numbers = spelling.upper(), _INTERVAL_NUMBERS if kind == "interval" else _NUMBERS
    if key in numbers or key in _FRACTIONS:
        digits = _FRACTIONS.get(key, 0)
        number, width = numbers.get(key) or (f"microsecond({{0}}) % {SECOND} // {10 ** (6 - digits)}", digits)
        text = f"pg_padded({number}, {0 if prefix == 'FM' and not digits else width})"
        if kind == "interval" and key in (*_FRACTIONS, "DD"):  # here, a sign counts as a digit
            text = f"printf('%0{1 if prefix == 'FM' and not digits else width}d', {number})"
        ordinal = {"th": f" || pg_suffix({number})", "TH": f" || upper(pg_suffix({number}))"}
        return text + ordinal.get(suffix, "")
    if key in _WORDS and kind != "interval":
        word, width = _WORDS[key]
        word = f"upper({word})" if spelling.isupper() else f"lower({word})" if spelling.islower() else word
        return f"rpad({word}, {width}, ' ')" if width and prefix != "FM" and (not prefix or key == "RM") else word
    is_plain = kind != "interval" and not prefix and not suffix
    return require(
        (is_plain and _ZONES.get(key)) or "", f"{spelling} in the format of {kind}", "use other fields, such as OF"
    )


@lru_cache(maxsize=64)
def _reader(picture: str) -> tuple[re.Pattern[str], list[str]]:
    """Return a pattern for the texts that follow a picture closely, and the field of each of its groups."""
    parts = [part for part in _PART.finditer(picture) if part[0]]
    keys = [(part[2] or "").upper() for part in parts]
    patterns = [
        _pattern(part, key, following) for part, key, following in zip(parts, keys, [*keys[1:], ""], strict=False)
    ]
    whole = "".join([rf"(?:{one}|\Z)" for one in patterns])  # a text may end early
    return re.compile(rf" *{whole}(?![0-9]).*", re.S), [key for key in keys if key]


def _pattern(part: re.Match[str], key: str, following: str) -> str:
    if not key:
        require(not re.search(r"\d", part[0]), f"reading {excerpt(part[0])}", "leave the digits out of the format")
        return " ++" if part[0] == " " else "[-/.,:;]" if part[0] in "-/.,:;" else re.escape(_text_of(part))
    require(not part[3] and (key in _READ_WORDS or key in _READ_NUMBERS), f"reading {part[0]}", "use ISO 8601")
    if key in _READ_WORDS:
        return f"((?i:{'|'.join(_READ_WORDS[key])}))"
    is_adjacent, width = following in _READ_NUMBERS and following != "TZH", _READ_NUMBERS[key]
    require(not (is_adjacent and part[1]), f"reading {part[0]} before another number", "leave out FM")
    return f"({'[+-]' if key == 'TZH' else ''}[0-9]{{{width if is_adjacent else 1},{width}}}+)"


@helper("VARCHAR", "VARCHAR", "VARCHAR", "VARCHAR")
def _parsed(text: str, picture: str, kind: str) -> str:
    pattern, keys = _reader(picture)
    names = [_SAME_FIELDS.get(key, key) for key in keys]
    is_clear = len(set(names)) == len(names) and not any(
        {*pair} <= {*names} for pair in (("YY", "YYYY"), ("DDD", "MM"), ("DDD", "DD"), ("HH24", "HH12"), ("HH24", "AM"))
    )
    require(is_clear, f"the format {excerpt(picture)}", "name each field once")
    if not (found := pattern.fullmatch(text)):
        sqlstate = UNSUPPORTED if re.search("[0-9]", text) else "22007"  # PostgreSQL reads loosely
        raise Refused(f"{excerpt(text)} does not follow the format {excerpt(picture)}: correct one of them", sqlstate)
    given = [(key, name, one) for key, name, one in zip(keys, names, found.groups(), strict=True) if one]
    texts = {name: one for _, name, one in given}
    fields = {
        name: _READ_WORDS[key].index(one.lower()) + (name == "MM") if key in _READ_WORDS else int(one)
        for key, name, one in given
    }
    days, clock = _date_of(fields), _clock_of(fields, texts)
    if kind == "date":
        return time_text.date_text(days)
    offset = (abs(fields.get("TZH", 0)) * HOUR + fields.get("TZM", 0) * MINUTE) * (
        -1 if "-" in texts.get("TZH", "") else 1
    )
    more, clock = divmod(clock - offset, DAY)
    return (
        f"{time_text.date_text(days + more)} {time_text.clock_text(clock)}{'+00' if {'TZH', 'TZM'} & {*fields} else ''}"
    )


def _date_of(fields: dict[str, int]) -> int:
    year = fields.get("YYYY", 0)
    if "YY" in fields:
        year = fields["YY"] + (2000 if fields["YY"] < 70 else 1900)
    if not year or not fields.get("DDD", 1):
        raise unsupported("a date without a year", "add YYYY to the format, or cast to time")
    days = time_text.days_of(year, fields.get("MM") or 1, fields.get("DD") or 1) + fields.get("DDD", 1) - 1
    if days >= time_text.days_of(year + 1, 1, 1):
        raise Refused(f"the year {year} has no day {fields['DDD']}", "22008")
    return days


def _clock_of(fields: dict[str, int], texts: dict[str, str]) -> int:
    hour = fields.get("HH24", 0)
    if "HH12" in fields or "AM" in fields:
        if not 1 <= fields.get("HH12", 0) <= 12:
            raise Refused(f"hour {fields.get('HH12', 0)} is invalid for the 12-hour clock: use HH24", "22007")
        hour = fields["HH12"] % 12 + 12 * fields.get("AM", 0)
    fraction = sum([int(texts.get(key, "").ljust(6, "0")) for key in ("MS", "US")])
    limits = {"HH24": 24, "MI": 60, "SS": 60, "TZH": 16, "TZM": 60}
    if fraction >= SECOND or any(abs(fields.get(key, 0)) >= limit for key, limit in limits.items()):
        raise Refused(f"date/time field value out of range: {excerpt(' '.join(texts.values()))}", "22008")
    return hour * HOUR + fields.get("MI", 0) * MINUTE + fields.get("SS", 0) * SECOND + fraction
