"""Secondary index definitions, and the key ranges that a lookup scans.

    field       `origin`, `address.city`, `tags[*]`, `parts[*].number`; `[*]` indexes each element of an array
    expression  a field in AQL, marked by a dot, with which no path can begin: `.LOWER(email)`
    entry       the order-preserving encoding of each field's value; the document's uuid follows it in the key
    value       empty, or for a covering index (`stored`) a projection of the document, as a stored entity of version 0
    geo index   one field with a shape, or a latitude and a longitude; its entries are cells (`indexes.geo.cells`)

Entries can be lossy (see `indexes.secondary.key_encoding`), so callers recheck the documents that they find.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from enum import IntEnum
from functools import lru_cache
from itertools import chain, product
from math import prod
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.indexes.geo import cells
from themis_server.indexes.secondary.key_encoding import (
    encode_sortable,
    is_exact_scalar,
    is_scalar_encoding,
    ordering_prefix,
)
from themis_server.storage.keys import after_prefix
from themis_server.storage.references import EDGE_ENDPOINTS
from themis_server.storage.time_keys import has_time, is_time, key_bounds, time_key

ENTRIES_MAX: Final = 1000
"""A document with more entries in one index gets only `OVERFLOW_ENTRY`, which every lookup reads."""
OVERFLOW_ENTRY: Final = b"\x00"
FIELDS_MAX: Final = 16
FIELD_BYTES_MAX: Final = 1024
KEY: Final = "_key"
_SYSTEM: Final = (KEY, "_id", "_rev")

SPANS_MAX: Final = 1000
_STAR: Final = "[*]"
_EXPRESSION_MARK: Final = "."


class InvalidField(ValueError):
    """A field path or an expression cannot be indexed; the message gives the reason."""


class Field(NamedTuple):
    """A parsed field path: attribute names, optionally followed by `[*]` and a path inside each array element."""

    names: tuple[str, ...]
    each: bool = False
    inside: tuple[str, ...] = ()
    expression: str = ""
    """If set, the field is the value of this AQL, and `names` is not a path."""


class Index(msgspec.Struct, array_like=True, frozen=True, cache_hash=True):
    """An index definition, shared by shards and queries. Its number is never reused within the collection."""

    number: int
    fields: tuple[str, ...]
    sparse: bool = False
    """Whether documents with a null or missing field are omitted."""
    name: str = ""
    is_geo: bool = False
    """Whether it is a geospatial index."""
    stored: tuple[str, ...] = ()
    """Attributes stored with each entry, so that a query that needs no others reads no documents."""
    where: str = ""
    """The predicate of a partial index, in AQL. Other documents have no entries."""
    inputs: tuple[str, ...] = ()
    """The top-level attributes that its expressions and its predicate read."""
    is_legacy: bool = True
    """Whether it has the format of release 0.7, in which numbers are doubles, times are text, and expressions have
    the results of that release. An index never changes its format: see `metadata.ddl.indexes`."""
    checks_days: bool = False
    """Whether its date functions give null for a day such as 31 February. Set only if it calls any."""

    def encode(self, value: Any) -> bytes:
        """Return a value as its entries have it."""
        return encode_sortable(value, self.is_legacy)

    @property
    def is_computed(self) -> bool:
        """Whether it has expressions, a predicate or `_key`, all of which need `rules.COMPUTED_INDEXES`."""
        return bool(self.inputs) or KEY in self.fields

    @property
    def labels(self) -> list[str]:
        """Its fields as users write them."""
        return list(map(field_label, self.fields))

    @property
    def attributes(self) -> tuple[str, ...]:
        """The top-level attributes that its entries and their values depend on."""
        names = [field.names[0] for field in map(parse_field, self.fields) if not field.expression]
        return tuple(dict.fromkeys([*names, *self.inputs, *self.stored]))

    @property
    def is_plain(self) -> bool:
        """Whether it indexes only unmodified top-level attributes and stores no values."""
        are_names = all(
            [parse_field(field) == Field((field,)) and field not in EDGE_ENDPOINTS for field in self.fields]
        )
        return are_names and not (self.is_geo or self.stored or self.is_computed)

    def covers(self, attributes: Iterable[str]) -> bool:
        """Whether it is a covering index for these attributes."""
        return bool(self.stored) and set(attributes) <= set(self.attributes)


def expression_field(expression: str) -> str:
    """Return an expression as a member of `Index.fields`."""
    return _EXPRESSION_MARK + expression


def field_label(field: str) -> str:
    """Return a member of `Index.fields` as users write it."""
    return field.removeprefix(_EXPRESSION_MARK)


@lru_cache(4096)
def parse_field(text: str) -> Field:
    """Parse a member of `Index.fields`."""
    if text.startswith(_EXPRESSION_MARK):
        return Field((text,), expression=field_label(text))
    return Field((KEY,)) if text == KEY else parse_path(text)


def parse_path(text: str) -> Field:
    """Parse the path of a stored attribute; raises `InvalidField`."""
    if len(text.encode("utf-8", "replace")) > FIELD_BYTES_MAX:
        raise InvalidField(f"an index field path must not exceed {FIELD_BYTES_MAX} bytes")
    before, star, after = text.partition(_STAR)
    names = tuple(before.split("."))
    inside = tuple(after.removeprefix(".").split(".")) if after else ()
    if not all(names) or not all(inside) or _STAR in after or (after and not after.startswith(".")):
        raise InvalidField(f"invalid index field {text!r}: expected a name, a.path or an.array[*].name")
    if names[0] in _SYSTEM:
        raise InvalidField(f"{names[0]} cannot be indexed: lookups by key need no index")
    return Field(names, bool(star), inside)


def value_of(document: dict[str, Any], field: str) -> Any:
    """Return a document's value at a field path without `[*]`."""
    return value_at(document, parse_field(field).names)


def value_at(value: Any, names: Sequence[str]) -> Any:
    """Return the value at an attribute path, or None."""
    for name in names:
        if value.__class__ is not dict:
            return None
        value = value.get(name)
    return value


class Span(NamedTuple):
    """The entry range [start, end) within an index."""

    start: bytes
    end: bytes


OVERFLOW_SPAN: Final = Span(OVERFLOW_ENTRY, b"\x01")


IndexRanges = Sequence[tuple[int, Sequence[Span]]]
"""Spans of several indexes, each given by its number."""


class EntrySpan(Span):
    """A span that holds exactly one entry, `start`. The entity cache can answer these."""

    __slots__ = ()


class Ties(IntEnum):
    """What an ordered scan reads of the documents that agree in the sorted fields. If a value is lossy: `WHOLE`."""

    WHOLE = 0
    """All in one batch, since further sort keys or a grouping need them together."""
    SPLIT = 1
    """All, lazily in scan order."""
    FIRST = 2
    """Only the first in scan order. Here and in `ANY`, arrays and objects count as lossy."""
    ANY = 3
    """Only one."""

    @property
    def skips(self) -> bool:
        """Whether one document stands for its tie, as in a skip scan."""
        return self >= Ties.FIRST


class ScanOrder(NamedTuple):
    """How an ordered scan merges its spans."""

    fixed_bytes: tuple[int, ...]
    """For each span, the length of the values before the sorted fields, which all its entries share."""
    descending: tuple[bool, ...]
    """The direction of each sorted field. Without any, all entries are one tie."""
    wanted: int
    """How many documents will probably be needed; 0: all, in one batch."""
    ties: Ties = Ties.WHOLE
    surplus_max: int | None = None
    """If set, the scan gives up where a batch needs about so many more entries than are wanted."""
    examined_max: int | None = None
    """If set, nodes that filter report back after about so many documents."""
    read_ahead_bytes: int = 0
    """If everything will be read, the memory for documents that are not yet due."""
    is_streamed: bool = False
    """Whether the rows of a batch are final before the next is read."""
    offset: int = 0
    """Up to so many entries are left out at the start; fewer if the shards are on several nodes."""


class IndexCondition(msgspec.Struct, frozen=True):
    """An index lookup: equality on the leading fields, and optional bounds on the next."""

    equal: Sequence[Sequence[Any]]
    """The allowed values of each leading field."""
    low: Any = None
    high: Any = None
    has_low: bool = False
    has_high: bool = False
    is_open: tuple[bool, bool] = (False, False)
    """Whether the low and the high bound themselves are excluded."""


def spans(index: Index, condition: IndexCondition) -> list[Span] | None:
    """Return ranges that hold a superset of the matching documents; None if the index cannot serve the lookup."""
    equal, fields = condition.equal, index.fields
    if len(fields) == len(equal) == 1 and len(equal[0]) == 1 and _STAR not in fields[0]:
        (value,) = equal[0]
        if value.__class__ in (str, int) and not (index.is_legacy and is_time(value)):
            entry = encode_sortable(value, index.is_legacy)
            return [EntrySpan(entry, after_prefix(entry))]
    if not all(equal):
        return []
    if prod(map(len, condition.equal)) > SPANS_MAX or (index.sparse and _matches_nulls(index, condition)):
        return None
    found = [OVERFLOW_SPAN] if _STAR in " ".join(fields) else []
    return found + (_legacy_spans(index, condition) if index.is_legacy else _bounded(index, condition))


def _legacy_spans(index: Index, condition: IndexCondition) -> list[Span]:
    """A legacy index orders times by their text, so a lookup reads the days around each, whatever field follows."""
    for at, values in enumerate(condition.equal):
        if any(map(has_time, values)):
            ranges = [IndexCondition(condition.equal[:at], one, one, True, True) for one in values]
            return _disjoint([span for one in ranges for span in _legacy_spans(index, one)])
    ends = [condition.low, condition.high]
    for at, end in enumerate(ends):
        if end.__class__ is str:
            ends[at] = key_bounds(time_key(end))[at]
        elif has_time(end):
            ends[at] = None if at else []
    if ends == [condition.low, condition.high]:
        return _bounded(index, condition)
    has_high = condition.has_high and (ends[1] is not None or condition.high is None)
    is_open = condition.is_open[0] and ends[0] == condition.low, condition.is_open[1] and ends[1] == condition.high
    return _bounded(index, IndexCondition(condition.equal, ends[0], ends[1], condition.has_low, has_high, is_open))


def _disjoint(overlapping: Iterable[Span]) -> list[Span]:
    found: list[Span] = []
    for span in sorted(overlapping):
        if found and span.start <= found[-1].end:
            found[-1] = Span(found[-1].start, max(found[-1].end, span.end))
        else:
            found.append(span)
    return found


def exact_spans(index: Index, condition: IndexCondition) -> list[Span] | None:
    """Return disjoint ranges with exactly the matching entries, apart from `OVERFLOW_SPAN`; None if there are none."""
    values = chain(*condition.equal, (condition.low, condition.high))
    if prod(map(len, condition.equal)) > SPANS_MAX or not all(
        [is_exact_scalar(one, index.is_legacy) for one in values]
    ):
        return None
    return None if index.sparse and _matches_nulls(index, condition) else _bounded(index, condition)


def _bounded(index: Index, condition: IndexCondition) -> list[Span]:
    """A bound with a lossy encoding is always included."""
    low = _encode_bound(index, condition.low) if condition.has_low else b""
    high = _encode_bound(index, condition.high) if condition.has_high else b""
    if condition.is_open[0] and is_exact_scalar(condition.low, index.is_legacy):
        low = after_prefix(low)
    ends_before = condition.is_open[1] and is_exact_scalar(condition.high, index.is_legacy)
    found = []
    for prefix in _prefixes(index, condition):
        last = prefix + high
        found.append(Span(prefix + low, last if ends_before else after_prefix(last) if last else b"\xff"))
    return found


def _encode_bound(index: Index, value: Any) -> bytes:
    encoded = index.encode(value)
    return encoded if is_scalar_encoding(encoded) else ordering_prefix(encoded)


def _prefixes(index: Index, condition: IndexCondition) -> set[bytes]:
    return set(map(b"".join, product(*[map(index.encode, values) for values in condition.equal])))


def equality_spans(index: Index, value: str | int) -> list[Span] | None:
    """Return `spans` for equality on the first field."""
    return spans(index, IndexCondition([[value]]))


def geo_spans(boxes: Iterable[cells.Box]) -> list[Span]:
    """Return ranges of a geo index that hold a superset of the documents intersecting `boxes`."""
    return [Span(*bounds) for bounds in cells.covering_ranges(boxes)]


def _matches_nulls(index: Index, condition: IndexCondition) -> bool:
    """Whether the lookup can match documents that a sparse index omits."""
    has_range = condition.has_low or condition.has_high
    starts_at_null = has_range and condition.low is None and not condition.is_open[0]
    if len(condition.equal) + has_range < len(index.fields) or starts_at_null:
        return True
    return any(value is None for values in condition.equal for value in values)
