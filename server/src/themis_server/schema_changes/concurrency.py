"""Works on many collections at once, because a small one mostly waits for round trips and commits."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from typing import Final, TypeVar

T = TypeVar("T")
R = TypeVar("R")

_PARALLEL_MAX: Final = 8
"""Each may hold a page of every shard."""


async def map_concurrently(work: Callable[[T], Awaitable[R]], items: Sequence[T]) -> list[R]:
    """Return the results in order. The first error ends all work, and is raised as it is."""
    pending, results = iter(enumerate(items)), dict[int, R]()

    async def run() -> None:
        for at, item in pending:
            results[at] = await work(item)

    try:
        async with asyncio.TaskGroup() as tasks:
            for _ in items[:_PARALLEL_MAX]:
                tasks.create_task(run())
    except ExceptionGroup as errors:
        raise errors.exceptions[0] from None
    return [results[at] for at in range(len(items))]
