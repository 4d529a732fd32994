"""The run-time checks of an inline query's values; `query.planner.inline_checks` decides where they go."""

from __future__ import annotations

from typing import Any, Final, TypeVar

from msgspec import Raw

from themis_server.query.run import Run
from themis_server.query.values.arrays import span, span_size
from themis_server.storage.exact_json import ExactFloat, LongDecimal

T = TypeVar("T")

_MEMBER_SIZE: Final = 8
_SPAN_MAX: Final = 10_000


class NeedsWorker(Exception):
    """The query exceeds the inline budget, or uses an operation that only workers have."""


def check_value_size(value: T, size_max: int) -> T:
    """Return a value; raises `NeedsWorker` if it is larger as text, where a shared part counts each time."""
    kind = type(value)
    if kind is not int and kind is not float and (kind is not str or len(value) > size_max):  # type: ignore[arg-type]
        _room_after((value,), size_max)
    return value


def _room_after(members: Any, room: int) -> int:
    room -= _MEMBER_SIZE * len(members)
    for member in members if room >= 0 else ():
        kind = type(member)
        if kind is str or kind is Raw:
            room -= len(member)
        elif kind is list:
            room = _room_after(member, room)
        elif kind is dict:
            room = _room_after(member.values(), room - sum(map(len, member)))
        elif kind is ExactFloat or kind is LongDecimal:
            room -= len(member.text)
    if room < 0:
        raise NeedsWorker
    return room


def short_span_array(run: Run, low: Any, high: Any) -> list[int]:
    """`low..high` as an array; raises `NeedsWorker` if it is long."""
    if span_size(low, high) > _SPAN_MAX:
        raise NeedsWorker
    return list(span(low, high))
