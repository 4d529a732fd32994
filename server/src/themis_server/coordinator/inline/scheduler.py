"""Schedules the evaluations of inline queries in batches, one per iteration of the event loop.

    iteration 1    all ready requests are parsed, and submit their evaluations
    iteration 2    those run back to back, under one timer
    iteration 3    all responses are encoded and written

Each stage's code stays in the processor's caches, which the whole path of a request overflows. A batch is bounded, so
that peers and other requests are served between batches, and namespaces take turns in it. The first evaluation of an
iteration may run at once, so that a lone client does not wait.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Callable
from contextvars import Context, copy_context
from time import monotonic
from typing import Final

from themis_server.coordinator.inline.time_slice import SliceExpired, TimeSlice

BATCH_S: Final = 0.005
"""After this time a batch starts no further step."""

Step = Callable[[], None]


class InlineScheduler:
    """A round-robin run queue. Event loop only."""

    def __init__(self, time_slice: TimeSlice) -> None:
        self._time_slice = time_slice
        self._loop = asyncio.get_running_loop()
        self._queues: dict[str, deque[tuple[Step, Context, asyncio.Future[None]]]] = {}
        """In the order of their next turns."""
        self._is_scheduled = False

    def open_batch(self) -> bool:
        """Schedule a batch unless there is one. Return whether the caller is the first, and so need not wait for it."""
        if self._is_scheduled:
            return False
        self._is_scheduled = True
        self._loop.call_soon(self._run_batch)
        return True

    def submit(self, namespace: str, step: Step) -> asyncio.Future[None]:
        """Run a step in a later batch and in the current context, unless the future is canceled first."""
        if (queue := self._queues.get(namespace)) is None:
            self.open_batch()
            queue = self._queues[namespace] = deque()
        queue.append((step, copy_context(), done := self._loop.create_future()))
        return done

    def _run_batch(self, backlog_since_s: float = 0.0) -> None:
        if not (queues := self._queues):
            self._is_scheduled = False
            return
        now_s = monotonic()
        # With a backlog, queries get at least as much time as all other work.
        end_s = now_s + max(BATCH_S, backlog_since_s and now_s - backlog_since_s)
        with self._time_slice:
            while queues and now_s < end_s:
                queue = queues.pop(namespace := next(iter(queues)))
                step, context, done = queue.popleft()
                if queue:
                    queues[namespace] = queue
                if not done.cancelled():
                    try:
                        done.set_result(context.run(step))
                    except (Exception, SliceExpired) as error:
                        done.set_exception(error)
                now_s = monotonic()
        self._is_scheduled = bool(queues)
        if queues:
            self._loop.call_soon(self._run_batch, now_s)
