"""A closed-loop load generator that records when each request ended, for goodput over time and exact quantiles."""

from __future__ import annotations

import asyncio
import re
import time
from collections.abc import Iterator, Sequence
from contextlib import closing
from typing import Final, NamedTuple

from benchmarks import servers

_LENGTH: Final = re.compile(rb"\r\nContent-Length: (\d+)")


class Sample(NamedTuple):
    """One response. Its time counts from the start of the load."""

    ended_s: float
    latency_s: float
    status: int


async def send(ports: Sequence[int], connections: int, requests: Iterator[bytes]) -> list[Sample]:
    """Send all requests, over connections that are spread among some local ports; raises `OSError` or `EOFError`."""
    samples, began_s = list[Sample](), time.monotonic()

    async def client(port: int) -> None:
        reader, writer = await asyncio.open_connection(servers.HOST, port)
        with closing(writer):
            for request in requests:
                sent_s = time.monotonic()
                writer.write(request)
                head = await reader.readuntil(b"\r\n\r\n")
                await reader.readexactly(int(length[1]) if (length := _LENGTH.search(head)) else 0)
                now_s = time.monotonic()
                samples.append(Sample(now_s - began_s, now_s - sent_s, int(head[9:12])))

    await asyncio.gather(*[client(ports[at % len(ports)]) for at in range(connections)])
    return samples
