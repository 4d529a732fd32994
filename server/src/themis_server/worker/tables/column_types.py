"""The SQL type of a column: the declared or else the narrowest one that holds every value exactly.

Each value has a *class*, a number made of its kind and, for a number, its digits. A type follows from a set of classes.
The class of a value within a list or struct also says in which part of the declared type it is.
"""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Collection
from decimal import MAX_EMAX, MAX_PREC, MIN_EMIN, Context, Decimal, InvalidOperation
from functools import lru_cache
from itertools import accumulate
from typing import Any, Final, TypeAlias

import msgspec
import numpy as np
import numpy.typing as npt
import pyarrow as pa
import pyarrow.compute as pc

from themis_server.schema.table_types import (
    ANY,
    DECIMAL_DIGITS,
    IN_MICROSECONDS,
    IN_NANOSECONDS,
    JSON,
    NULLS,
    NUMBER,
    SHORT_DECIMAL_DIGITS,
    TIMESTAMPTZ,
    TIMESTAMPTZ_NS,
    VARCHAR,
    parts_of,
    with_parts,
)

Array: TypeAlias = Any
"""An Arrow array. Its stubs do not describe the compute functions well enough."""
Integers: TypeAlias = npt.NDArray[np.integer[Any]]

INFINITY: Final = b"Infinity"
"""With or without a sign, the text of a point's value that JSON lacks."""
DESCRIBED: Final = 12
"""The class of an array or object that has the form of its declared type."""
DOUBLES: Final = "DOUBLE[]"
"""Stored as text: it is mostly a vector, which few statements read."""
SHORT_SCALE_MAX: Final = 6
"""Longer fractions are rarely amounts, and mostly the digits of a double."""

_NULL, _BOOLEAN, _NESTED, _TEXT, _DATE, _INSTANT, _LOCAL, _TIME, _INTEGER, _HUGE, _FRACTION, _INFINITE = range(12)
_KIND_MASK: Final = 0xF
_INEXACT: Final = 0x10
"""A double would round it."""
_FINE, _FAR = 0x10, 0x20
"""A time is finer than a microsecond, or outside the years that nanoseconds reach."""
_NEAR_YEARS: Final[Any] = "1678", "2262"
_DIGITS_AT, _SCALE_AT, _PART_AT = 5, 11, 17
"""The bits for the digits before and after the point, without the zeros at either end, and for the part of a type."""
_COUNT_MASK: Final = 0x3F
_BIGINT_DIGITS: Final = 18
_DOUBLE_DIGITS: Final = 15
_EXACT_INTEGERS: Final = 1 << 53
_BIGINT_LIMIT: Final = 1 << 63
_DECIMAL: Final = re.compile(r"DECIMAL\((\d+),(\d+)\)")
_LOSSLESS: Final = Context(MAX_PREC, Emin=MIN_EMIN, Emax=MAX_EMAX)

_NUMBERS: Final = {_INTEGER, _HUGE, _FRACTION}
_KINDS_OF: Final = {
    "BOOLEAN": {_BOOLEAN},
    "DATE": {_DATE},
    TIMESTAMPTZ: {_INSTANT, _LOCAL, _DATE},
    "TIMESTAMP": {_LOCAL, _DATE},
    NULLS: set(),
    "TIME": {_TIME},
    VARCHAR: {_TEXT, _DATE, _INSTANT, _LOCAL, _TIME},
}
"""As in AQL, a date is its midnight, and next to instants a time without a zone is in UTC."""
_STORED_AS: Final[dict[str, pa.DataType]] = {
    "BOOLEAN": pa.bool_(),
    "BIGINT": pa.int64(),
    "DOUBLE": pa.float64(),
    "DATE": pa.date32(),
    TIMESTAMPTZ: pa.timestamp("us", "UTC"),
    "TIMESTAMP": pa.timestamp("us"),
    TIMESTAMPTZ_NS: pa.timestamp("ns", "UTC"),
    "TIMESTAMP_NS": pa.timestamp("ns"),
}
_DAY: Final = r"(?:[1-9]\d{3}|0[1-9]\d\d|00[1-9]\d|000[1-9])-\d\d-\d\d"
_HOUR: Final = r"(?:[01]\d|2[0-3])"
_MOMENT: Final = rf"{_DAY}[T ]{_HOUR}:[0-5]\d(?::[0-5]\d(?:\.\d+)?)?"
_TIME_PATTERNS: Final = {
    _DATE: f"^{_DAY}$",
    _INSTANT: rf"^{_MOMENT}(?:Z|[+-]{_HOUR}(?::?[0-5]\d)?)$",
    _LOCAL: f"^(?:{_MOMENT}|{_DAY}T{_HOUR})$",
    _TIME: rf"^{_HOUR}:[0-5]\d:[0-5]\d(?:\.\d{{1,6}}0{{0,3}})?$",
}
_TIME_LENGTHS: Final = 10, 50
"""The least and the most of such a text, with its quotes."""
_KIND_BY_FIRST_BYTE: Final = np.full(256, _FRACTION, np.int32)
_KIND_BY_FIRST_BYTE[list(b'ntf[{"')] = _NULL, _BOOLEAN, _BOOLEAN, _NESTED, _NESTED, _TEXT
_strings: Final = msgspec.json.Decoder(list[str | None]).decode


def type_of(classes: Collection[int], declared: str = ANY) -> str:
    """Return the type of a column with values of some classes."""
    if parts := parts_of(declared):
        own, inner = _by_part(classes, declared)
        types = [type_of(found, kind) for found, (_, kind) in zip(inner, parts, strict=True)]
        has_form = all([kind != JSON for kind, (_, asked) in zip(types, parts, strict=True) if parts_of(asked)])
        return with_parts(declared, types) if has_form and _kinds(own) <= {DESCRIBED} else JSON
    kinds, scale = _kinds(classes), max([one >> _SCALE_AT for one in classes], default=0)
    decimal = f"DECIMAL({DECIMAL_DIGITS},{scale})"
    # With a decimal at least, 2.0 stays a fraction.
    short = f"DECIMAL({SHORT_DECIMAL_DIGITS},{min(max(scale, int(_FRACTION in kinds)), SHORT_SCALE_MAX)})"
    candidates = {ANY: [], NUMBER: [short, "DOUBLE"], "DECIMAL": [decimal]}.get(declared, [declared])
    if kinds <= {_INTEGER, _HUGE}:
        candidates += [NULLS, "BIGINT", decimal]
    else:
        candidates += ["BOOLEAN", "DATE", "TIMESTAMP", TIMESTAMPTZ, VARCHAR, short, "DOUBLE", decimal]
    found = next((one for one in candidates if holds(one, classes)), JSON)
    finer = IN_NANOSECONDS.get(found)
    return finer if finer and any([one & _FINE for one in classes]) and holds(finer, classes) else found


def holds(sql_type: str, classes: Collection[int]) -> bool:
    """Whether a type can hold values of some classes exactly. Times may be finer, since they must not become text."""
    if parts := parts_of(sql_type):
        own, inner = _by_part(classes, sql_type)
        return _kinds(own) <= {DESCRIBED} and all(map(holds, [kind for _, kind in parts], inner))
    kinds = _kinds(classes)
    if sql_type in IN_MICROSECONDS:
        return holds(IN_MICROSECONDS[sql_type], classes) and not any([one & _FAR for one in classes])
    if sql_type in _KINDS_OF:
        return kinds <= _KINDS_OF[sql_type]
    if sql_type == "DOUBLE":
        return kinds <= {*_NUMBERS, _INFINITE} and not any([one & _INEXACT for one in classes])
    if sql_type == "BIGINT":
        return _have_digits([one for one in classes if one & _KIND_MASK != _INTEGER], _BIGINT_DIGITS, 0)
    if found := _DECIMAL.fullmatch(sql_type):
        return _have_digits(classes, int(found[1]) - int(found[2]), int(found[2]))
    return sql_type == JSON


def has_values(classes: Collection[int]) -> bool:
    """Whether any is not that of null."""
    return bool(_kinds(classes))


def stored_as(sql_type: str) -> Any:
    """Return the Arrow type in a file. A view casts the types that are stored as text."""
    if sql_type != DOUBLES and (parts := parts_of(sql_type)):
        fields = [(name, stored_as(kind)) for name, kind in parts]
        return pa.list_(fields[0][1]) if sql_type.endswith("[]") else pa.struct(fields)
    if found := _DECIMAL.fullmatch(sql_type):
        return pa.decimal128(int(found[1]), int(found[2]))
    return _STORED_AS.get(sql_type, pa.string())


def shifts_of(sql_type: str) -> list[int]:
    """Return what is added to the class of a value in each part of a list or struct."""
    return _bounds(sql_type)[:-1]


@lru_cache(4096)
def _bounds(sql_type: str) -> list[int]:
    """The parts of a type are numbered in preorder."""
    return list(accumulate([_bounds(kind)[-1] for _, kind in parts_of(sql_type)], initial=1 << _PART_AT))


def _by_part(classes: Collection[int], sql_type: str) -> tuple[list[int], list[list[int]]]:
    """Return the classes of the lists or structs themselves, and those within each of their parts."""
    bounds = _bounds(sql_type)
    found: list[list[int]] = [[] for _ in range(len(bounds) + 1)]
    for one in classes:
        at = bisect_right(bounds, one)
        found[at].append(one - bounds[at - 1] if at else one)
    return found[0], found[1:-1]


def _kinds(classes: Collection[int]) -> set[int]:
    return {one & _KIND_MASK for one in classes} - {_NULL}


def _have_digits(classes: Collection[int], digits: int, scale: int) -> bool:
    return _kinds(classes) <= _NUMBERS and all(
        [(one >> _DIGITS_AT & _COUNT_MASK) <= digits and one >> _SCALE_AT <= scale for one in classes]
    )


class Values:
    """Some JSON texts. Each distinct one is classified and converted once."""

    def __init__(self, texts: Array) -> None:
        encoded = texts.dictionary_encode()
        self._texts, self._codes = encoded.dictionary, encoded.indices
        self._classes = _classify(self._texts)
        self.classes: list[int] = np.flatnonzero(np.bincount(self._classes)).tolist()

    def each_class(self) -> Integers:
        """Return the class of each value."""
        found: Integers = self._classes[self._codes.to_numpy()]
        return found

    def positions_of(self, value_class: int) -> Integers:
        """Return where the values of a class are."""
        return np.flatnonzero((self._classes == value_class)[self._codes.to_numpy()])

    def convert(self, sql_type: str) -> Array:
        """Return them in a type that `holds` them."""
        texts = self._texts
        if _NULL in self.classes:
            texts = pc.if_else(pa.array(self._classes == _NULL), None, texts)
        return _converted(texts, sql_type, _kinds(self.classes)).take(self._codes)


def _buffers(texts: Array) -> tuple[Integers, Integers]:
    """Return the offsets and the bytes of an array that is no slice."""
    _, offsets, data = texts.buffers()
    bounds = np.frombuffer(offsets, np.int32, len(texts) + 1)
    return bounds, np.frombuffer(data, np.uint8, bounds[-1])


def _mask(flags: Array) -> npt.NDArray[np.bool_]:
    found: npt.NDArray[np.bool_] = flags.to_numpy(zero_copy_only=False)
    return found


def _classify(texts: Array) -> Integers:
    offsets, data = _buffers(texts)
    starts, lengths = offsets[:-1], np.diff(offsets)
    classes: Integers = _KIND_BY_FIRST_BYTE[data[starts]]
    if len(numbers := np.flatnonzero(classes == _FRACTION)):
        classes[numbers] = _classify_numbers(texts.take(numbers))
    times = np.flatnonzero((classes == _TEXT) & (lengths >= _TIME_LENGTHS[0]) & (lengths <= _TIME_LENGTHS[1]))
    times = times[(data[starts[times] + 5] == ord("-")) | (data[starts[times] + 3] == ord(":"))]
    for kind, pattern in _TIME_PATTERNS.items():
        if len(times):
            strings = _unquoted(texts.take(times))
            matches = _mask(pc.match_substring_regex(strings, pattern))
            classes[times[matches]] = _classify_times(strings.filter(matches), kind)
            times = times[~matches]
    return classes


def _classify_times(strings: Array, kind: int) -> Integers:
    """They have the pattern of their kind, which February 30 has too."""
    if kind == _TIME or not len(strings):
        return np.full(len(strings), kind)
    days = pc.utf8_slice_codeunits(strings, 0, 10)
    read = pc.strptime(days, "%Y-%m-%d", "s", error_is_null=True)  # it carries surplus days over to the next month
    is_day = _mask(pc.equal(read.cast(pa.date32()).cast(pa.string()), days).fill_null(False))
    is_far = _mask(pc.less(days, _NEAR_YEARS[0])) | _mask(pc.greater(days, _NEAR_YEARS[1]))
    is_fine = kind != _DATE and _mask(pc.match_substring_regex(strings, r"\.\d{6}0{0,2}[1-9]"))
    return np.where(is_day, kind | _FAR * is_far | _FINE * is_fine, _TEXT)


def _classify_numbers(texts: Array) -> Integers:
    offsets, data = _buffers(texts)
    starts, lengths = offsets[:-1], np.diff(offsets)
    is_negative = data[starts] == ord("-")
    found: Array = pc.find_substring(texts, ".")
    points = found.to_numpy()
    has_point = points >= 0
    digits = np.where(has_point, points, lengths) - is_negative - (data[starts + is_negative] == ord("0"))
    scales = np.where(has_point, np.diff(_buffers(pc.ascii_rtrim(texts, "0"))[0]) - points - 1, 0)
    classes: Integers = np.where(has_point, _FRACTION, _INTEGER) | digits << _DIGITS_AT | scales << _SCALE_AT
    is_unusual = lengths > DECIMAL_DIGITS
    is_unusual[np.searchsorted(offsets, np.flatnonzero(data > ord("9")), "right") - 1] = True  # it has a letter
    if len(long := np.flatnonzero((digits + scales > _DOUBLE_DIGITS) & ~is_unusual)):
        some = texts.take(long)
        doubles = some.cast(pa.float64())
        sizes, is_integer = np.abs(doubles.to_numpy()), ~has_point[long]
        is_large = is_integer & (sizes > _EXACT_INTEGERS) & (sizes < float(_BIGINT_LIMIT))
        classes[long[is_large]] |= _INEXACT
        is_as_printed = _mask(pc.equal(doubles.cast(pa.string()), some))
        is_unusual[long] = np.where(is_integer, (sizes >= _EXACT_INTEGERS) & ~is_large, ~is_as_printed)
    if len(unusual := np.flatnonzero(is_unusual)):
        classes[unusual] = list(map(_class_of_number, texts.take(unusual).to_pylist()))
    return classes


def _class_of_number(text: str) -> int:
    try:
        number = _LOSSLESS.normalize(Decimal(text))
    except InvalidOperation:  # its exponent has more digits than any type
        return _FRACTION | _INEXACT | _COUNT_MASK << _SCALE_AT
    if number.is_infinite():
        return _INFINITE
    kind = (
        _FRACTION if not text.lstrip("-").isdigit() else _INTEGER if -_BIGINT_LIMIT <= number < _BIGINT_LIMIT else _HUGE
    )
    digits = min(max(number.adjusted() + 1, 0), _COUNT_MASK) if number else 0
    scale = min(max(-int(number.as_tuple().exponent), 0), _COUNT_MASK)
    is_exact = Decimal(repr(float(text))) == number
    return kind | (0 if is_exact else _INEXACT) | digits << _DIGITS_AT | scale << _SCALE_AT


def _unquoted(texts: Array) -> Array:
    return pc.binary_slice(texts.view(pa.binary()), 1, -1).view(pa.string())


def _converted(texts: Array, sql_type: str, kinds: set[int]) -> Array:
    target = stored_as(sql_type)
    if sql_type == JSON:
        return pc.replace_substring_regex(texts, "^-?Infinity$", r'"\0"') if _INFINITE in kinds else texts
    if sql_type in (VARCHAR, "TIME", NULLS):
        if not (_buffers(texts)[1] == ord("\\")).any():
            return _unquoted(texts)
        return pa.array(_strings(f"[{','.join(texts.fill_null('null').to_pylist())}]"), target)
    if pa.types.is_temporal(target):
        digits = 9 if sql_type in IN_MICROSECONDS else 6
        times = pc.replace_substring_regex(_unquoted(texts), rf"(\.\d{{{digits}}})\d+", r"\1")
        lacks_zones = sql_type in (TIMESTAMPTZ, TIMESTAMPTZ_NS) and kinds != {_INSTANT}
        return (_in_utc(times) if lacks_zones else times).cast(target)
    if sql_type == "BIGINT" and _FRACTION in kinds:
        return _decimals(texts, pa.decimal128(DECIMAL_DIGITS, 0)).cast(target)
    return _decimals(texts, target) if pa.types.is_decimal(target) else texts.cast(target)


def _in_utc(times: Array) -> Array:
    """Give a zone to the dates and times that lack one."""
    times = pc.replace_substring_regex(times, _TIME_PATTERNS[_DATE], r"\0T00:00")
    return pc.replace_substring_regex(times, _TIME_PATTERNS[_LOCAL], r"\0Z")


def _decimals(texts: Array, target: pa.DataType) -> Array:
    if pc.any(pc.match_substring_regex(texts, f"[eE]|.{{{DECIMAL_DIGITS}}}")).as_py():  # Arrow could overflow
        return pa.array([text and _LOSSLESS.normalize(Decimal(text)) for text in texts.to_pylist()], target)
    return texts.cast(target)
