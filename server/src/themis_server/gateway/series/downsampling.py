"""What points come to by windows of time, kept as the points of another collection.

What is written of a window replaces what was there. So only whole windows are read, and only such aggregates are kept
as need nothing from outside of theirs.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.series.appending import Appending
from themis_server.gateway.series.asking import Asked, Asking
from themis_server.models.timeseries.aggregates import GROWTH
from themis_server.models.timeseries.points import Series
from themis_server.models.timeseries.steps import BadWindows, every_from, window_start
from themis_server.models.timeseries.times import TIME_MAX, TIME_MIN

_POINTS: Final = 20_000
"""About so many are appended at once: nothing else is served while they are sorted into their shards."""


async def downsample(asking: Asking, appending: Appending, asked: Asked, into: str) -> int:
    """Append the answer to a question to another collection; return how many points. Raises `ThemisServerError`."""
    if into == asked.collection:
        raise ThemisServerError(ErrorCode.INVALID_BODY, "windows are kept in another collection", pointer="/into")
    if grown := [name for name in asked.aggregates if name in GROWTH]:
        detail = f"{grown[0]} depends on the window before: keep last, and ask that for its {grown[0]}"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/aggregates")
    try:
        every = every_from(asked.every or "", asked.zone)
        start = TIME_MIN if asked.start == TIME_MIN else max(window_start(every, asked.start), TIME_MIN)
        end = TIME_MAX if asked.end == TIME_MAX else max(window_start(every, asked.end), TIME_MIN)
    except BadWindows as error:
        raise ThemisServerError(ErrorCode.INVALID_BODY, str(error), pointer="/every") from None
    if start == end:
        return 0
    found, _ = await asking.ask(replace(asked, start=start, end=end))
    return sum([await appending.append(asked.namespace, into, some) for some in _portions(found)])


def _portions(found: Iterable[Series]) -> Iterator[list[Series]]:
    some, count = list[Series](), 0
    for series in found:
        # The document of a series may have been given anything; tags are texts.
        document: Mapping[str, object] = series.tags
        tags = {name: value for name, value in document.items() if isinstance(value, str)}
        some.append(Series(tags, series.points))
        count += len(series.points.times)
        if count >= _POINTS:
            yield some
            some, count = [], 0
    if some:
        yield some
