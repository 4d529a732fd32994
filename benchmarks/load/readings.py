"""Generated readings of hosts, one every ten seconds for thirty days."""

from __future__ import annotations

import http.client
from collections.abc import Iterator, Sequence
from typing import Any, Final

import msgspec
import numpy as np
import numpy.typing as npt

from benchmarks import servers

BEGIN_MS: Final = 1_767_225_600_000
STEP_MS: Final = 10_000
DAYS: Final = 30
PER_DAY: Final = 8640
PER_HOST: Final = DAYS * PER_DAY
DAY_MS: Final = PER_DAY * STEP_MS
END_MS: Final = BEGIN_MS + DAYS * DAY_MS
CENTERS: Final = 5
_PER_REQUEST: Final = 10 * PER_DAY

Values = npt.NDArray[np.float64]


def tags(host: int) -> dict[str, str]:
    """Return the tags of a host, whose names sort like their numbers."""
    return {"host": f"host-{host:04}", "dc": f"dc-{host % CENTERS}"}


def usage(host: int) -> Values:
    """Return a host's readings: a level of its own, a daily wave and noise, with one decimal."""
    random = np.random.default_rng(host)
    wave = 15 * np.sin(np.arange(PER_HOST) * (2 * np.pi / PER_DAY))
    values: Values = (random.uniform(30, 60) + wave + random.normal(0, 3, PER_HOST)).round(1)
    return values


def pieces(host: int, field: str, values: Values) -> Iterator[dict[str, Any]]:
    """Split a series that ends at `END_MS` into pieces that each fit a request."""
    times = np.arange(END_MS - len(values) * STEP_MS, END_MS, STEP_MS)
    for start in range(0, len(values), _PER_REQUEST):
        part = slice(start, start + _PER_REQUEST)
        yield {"tags": tags(host), "time": times[part].tolist(), "values": {field: values[part].tolist()}}


def append(port: int, namespace: str, collection: str, series: Sequence[dict[str, Any]]) -> None:
    """Store series in one request, which costs the client less than the SDK does; raises `ServerError`."""
    body = msgspec.json.encode({"namespace": namespace, "collection": collection, "series": series})
    status, answer = servers.ask(port, "POST", "/timeseries/append", body)
    if status != http.client.OK:
        raise servers.ServerError(f"an append returned {status}: {answer[:300]!r}")
