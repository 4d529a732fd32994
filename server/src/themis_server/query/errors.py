"""Query errors and warnings: their numbers, exception classes and source positions.

An error ends the query. A warning is returned with the result, and the offending expression evaluates to null.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable
from enum import IntEnum
from typing import Any, Final, NamedTuple, Protocol, TypeVar

import msgspec

T = TypeVar("T")


_EXISTS: Final = " already exists"


class Number(IntEnum):
    """Error and warning numbers. They match AQL's public error table, so existing AQL clients understand them."""

    NOT_IMPLEMENTED = 9
    BAD_PARAMETER = 10
    LOCKED = 28
    RESOURCE_LIMIT = 32
    CONFLICT = 1200
    DOCUMENT_NOT_FOUND = 1202
    COLLECTION_NOT_FOUND = 1203
    DOCUMENT_ID_BAD = 1205
    UNIQUE_CONSTRAINT_VIOLATED = 1210
    DOCUMENT_TOO_LARGE = 1216
    COLLECTION_TYPE_INVALID = 1218
    KEY_BAD = 1221
    KEY_MISSING = 1226
    DOCUMENT_TYPE_INVALID = 1227
    KILLED = 1500
    PARSE = 1501
    EMPTY = 1502
    NUMBER_OUT_OF_RANGE = 1504
    VARIABLE_NAME_INVALID = 1510
    VARIABLE_REDECLARED = 1511
    VARIABLE_NAME_UNKNOWN = 1512
    TOO_MUCH_NESTING = 1524
    INVALID_OPTIONS_ATTRIBUTE = 1539
    FUNCTION_NAME_UNKNOWN = 1540
    FUNCTION_ARGUMENT_NUMBER_MISMATCH = 1541
    FUNCTION_ARGUMENT_TYPE_MISMATCH = 1542
    INVALID_REGEX = 1543
    BIND_PARAMETER_MISSING = 1551
    BIND_PARAMETER_UNDECLARED = 1552
    BIND_PARAMETER_TYPE = 1553
    VECTOR_SEARCH_NOT_APPLIED = 1554
    INVALID_ARITHMETIC_VALUE = 1561
    DIVISION_BY_ZERO = 1562
    ARRAY_EXPECTED = 1563
    OBJECT_EXPECTED = 1564
    COLLECTION_USED_IN_EXPRESSION = 1568
    FAIL_CALLED = 1569
    INVALID_DATE_VALUE = 1572
    INVALID_AGGREGATE_EXPRESSION = 1574
    COMPILE_TIME_OPTIONS = 1575
    FORCED_INDEX_HINT_UNUSABLE = 1577
    ACCESS_AFTER_MODIFICATION = 1579
    FUNCTION_NOT_FOUND = 1582
    ASSERTION_FAILED = 1593
    WARNING_RAISED = 1594
    WINDOW_AFTER_MODIFICATION = 1595
    CURSOR_NOT_FOUND = 1600
    NOT_IN_SCHEMA = 1620
    GRAPH_NOT_FOUND = 1924
    GRAPH_VERTEX_COLLECTION_NOT_FOUND = 1926
    GRAPH_EDGE_COLLECTION_NOT_FOUND = 1930
    NEGATIVE_WEIGHT = 1948


class Refusal(msgspec.Struct, frozen=True, array_like=True):
    """The violation of a constraint, as an error of spec/errors.yaml."""

    code: str
    detail: str
    fields: dict[str, Any]


class WarningSink(Protocol):
    """The part of a `Run` that functions over plain values need in order to warn."""

    fails_on_warning: bool
    checks_encodings: bool

    def warn(self, number: Number, detail: str) -> Any:
        """Record a warning. Returns None, the value of the offending expression."""
        ...

    def shared(self, key: Hashable, make: Callable[[], T]) -> T:
        """Return a value that is made once in each execution."""
        ...


class QueryError(Exception):
    """The query is invalid or failed.

    `at` is the character offset in the query text, or None if the error has no position.
    """

    def __init__(self, number: Number, detail: str, at: int | None = None) -> None:
        super().__init__(detail)
        self.number = number
        self.detail = detail
        self.at = at


def duplicate_key(collection: str, key: str) -> QueryError:
    """Return the error of an INSERT whose key is taken."""
    return QueryError(Number.UNIQUE_CONSTRAINT_VIOLATED, f"{collection}/{key}{_EXISTS}")


def key_of_duplicate(detail: str) -> str:
    """Return the key in the detail of a `duplicate_key`, which is all that a journal keeps of it."""
    return detail.partition("/")[2].removesuffix(_EXISTS)


class UnsupportedError(QueryError):
    """The query uses an AQL feature that is not implemented; the detail names it."""

    def __init__(self, detail: str, at: int | None = None) -> None:
        super().__init__(Number.NOT_IMPLEMENTED, detail, at)


class MisorderedError(QueryError):
    """A result depends on the order of values in different encodings. `ignoreErrors` does not apply."""


class RefusedWriteError(QueryError):
    """A write violates a unique index or a foreign key. Clients get the error of the `refusal`."""

    def __init__(self, refusal: Refusal) -> None:
        super().__init__(Number.CONFLICT, refusal.detail)
        self.refusal = refusal


class ReplayedError(QueryError):
    """The recorded error of an earlier request with the same idempotency key, and its number of writes."""

    def __init__(
        self, number: Number, detail: str, at: int | None, written: int, refusal: Refusal | None = None
    ) -> None:
        super().__init__(number, detail, at)
        self.refusal = refusal
        self.written = written


class TextPosition(NamedTuple):
    """A line and column, both counted from 1."""

    line: int
    column: int


def text_position(text: str, at: int) -> TextPosition:
    """Return the line and the column of an offset."""
    before = text[:at]
    return TextPosition(before.count("\n") + 1, at - (before.rfind("\n") + 1) + 1)
