"""Rows that other places have made next to their data."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain
from typing import Any

import msgspec

from themis_server.query.errors import Number
from themis_server.query.execution.profiling import Profiler
from themis_server.query.run import Run

Rows = Callable[[bytes], Iterable[tuple[Any, ...]]]


def row_decoder(kinds: Sequence[str]) -> Rows:
    """Return what reads a JSON array of rows; values that are only shown stay text."""
    # A row without values would be no tuple to msgspec.
    columns = tuple([msgspec.Raw if kind == "text" else Any for kind in kinds])
    if not columns:
        return msgspec.json.Decoder(list[list[Any]]).decode  # type: ignore[return-value]
    return msgspec.json.Decoder(list[tuple[columns]]).decode  # type: ignore[valid-type]


def gathered(run: Run, decode: Rows, measures: Profiler | None) -> Iterable[tuple[Any, ...]]:
    """Return the rows of all places as they come."""
    return chain.from_iterable(_parts(run, decode, measures))


def _parts(run: Run, decode: Rows, measures: Profiler | None) -> Iterator[Iterable[tuple[Any, ...]]]:
    for part in run.store.gather():
        if measures is not None:
            measures.parts[part.source] = part.steps
        run.stats.documents_scanned += part.documents_scanned
        for number, detail in part.warnings:
            run.warn(Number(number), detail)
        yield decode(part.rows)
