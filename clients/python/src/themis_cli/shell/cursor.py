"""The shell's cursor over a running query: lookahead for paging, Ctrl-C handling and an idle timeout."""

from __future__ import annotations

import secrets
import threading
import time
from collections import deque
from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager, suppress
from itertools import islice
from typing import Any, Final, Self

from themis import QueryStats, QueryWarning, Rows, ThemisClient, ThemisError
from themis_cli.shell.statements import changes_data, is_sql

__all__ = [
    "WAIT_S",
    "CursorExpired",
    "QueryCursor",
    "QueryInterrupted",
    "interruptible",
    "new_query_id",
    "stop_on_interrupt",
]

WAIT_S: Final = 86_400
"""Effectively no client timeout: the server enforces its own limits, and the user can press Ctrl-C."""
_STOP_S: Final = 5
_IDLE_TIMEOUT_S: Final = 600


class QueryInterrupted(Exception):
    """The user pressed Ctrl-C. The message says whether the query was stopped."""


class CursorExpired(Exception):
    """The cursor was closed because it was idle for too long."""


@contextmanager
def interruptible(client: ThemisClient) -> Generator[ThemisClient, None, None]:
    """Yield a client for one query. Ctrl-C stops the query on the server and raises QueryInterrupted."""
    query_id = new_query_id()
    with stop_on_interrupt(client, query_id):
        yield client.with_options(query_id=query_id, timeout=WAIT_S)


def new_query_id() -> str:
    """Return an ID by which a query can be stopped."""
    return f"shell-{secrets.token_hex(6)}"


@contextmanager
def stop_on_interrupt(client: ThemisClient, query_id: str, stopped: str = "Stopped.") -> Generator[None, None, None]:
    """Turn Ctrl-C into a stop of the query on the server, and raise QueryInterrupted."""
    try:
        yield
    except KeyboardInterrupt:
        try:
            client.stop_query(query_id, timeout=_STOP_S)
        except (ThemisError, KeyboardInterrupt) as error:
            reason = str(error) or "interrupted"
            raise QueryInterrupted(
                f"The query may still be running; use .stop {query_id} to stop it. ({reason})"
            ) from None
        raise QueryInterrupted(stopped) from None


class QueryCursor:
    """A streaming query result with lookahead. As a context manager, it closes the query on exit.

    With `fetch_all`, which runs a statement of a transaction, the whole result is fetched at once.

    Attributes:
        consumed: The number of rows consumed.
        waited_s: The total time spent waiting for rows.
    """

    def __init__(
        self,
        client: ThemisClient,
        text: str,
        params: dict[str, Any],
        *,
        batch_size: int = 1000,
        fetch_all: Callable[[str, dict[str, Any]], Rows] | None = None,
    ) -> None:
        self.consumed = 0
        self._client = client
        self._query_id = new_query_id()
        self._batch_size = batch_size
        self._stopped_message = (
            "Stopped. Writes made so far are kept." if fetch_all is None and changes_data(text) else "Stopped."
        )
        query_client = client.with_options(query_id=self._query_id, timeout=WAIT_S, batch_size=batch_size)
        started = time.monotonic()
        stream = query_client.sql_stream if is_sql(text) else query_client.stream
        self._rows = stream(text, params) if fetch_all is None else fetch_all(text, params)
        self.waited_s = time.monotonic() - started
        self._unread = iter(self._rows)
        self._buffer: deque[Any] = deque()
        self._timer: threading.Timer | None = None
        self._is_expired = False

    def peek(self, count: int) -> list[Any]:
        """Return up to `count` next rows without consuming them; empty at the end.

        Raises:
            QueryInterrupted: The user pressed Ctrl-C.
            CursorExpired: The idle timeout has passed.
            ThemisError: As for `ThemisClient.stream`.
        """
        self._cancel_idle_timer()
        started = time.monotonic()
        try:
            with stop_on_interrupt(self._client, self._query_id, self._stopped_message):
                self._buffer.extend(islice(self._unread, max(count - len(self._buffer), 0)))
        finally:
            self.waited_s += time.monotonic() - started
        return list(islice(self._buffer, count))

    def consume(self, count: int) -> None:
        """Consume rows that were peeked at."""
        for _ in range(count):
            self._buffer.popleft()
        self.consumed += count

    def __iter__(self) -> Iterator[Any]:
        """Yield all remaining rows."""
        while rows := self.peek(self._batch_size):
            self.consume(len(rows))
            yield from rows

    @property
    def warnings(self) -> list[QueryWarning]:
        """The query's warnings so far."""
        return self._rows.warnings

    @property
    def stats(self) -> QueryStats | None:
        """The query's statistics so far."""
        return self._rows.stats

    # Idle timeout and closing

    def start_idle_timer(self) -> None:
        """Start the timer that closes the cursor unless more rows are requested."""
        self._timer = threading.Timer(_IDLE_TIMEOUT_S, self._expire)
        self._timer.daemon = True
        self._timer.start()

    def _cancel_idle_timer(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
            self._timer.join()
        if self._is_expired:
            raise CursorExpired(f"The cursor expired after {_IDLE_TIMEOUT_S // 60} idle minutes: run the query again.")

    def _expire(self) -> None:
        self._is_expired = True
        self.close()

    def close(self) -> None:
        """Close the query on the server."""
        if self._timer is not None:
            self._timer.cancel()
        # If the request fails, the server expires the cursor by itself.
        with suppress(ThemisError):
            if not isinstance(self._rows, Rows):
                self._rows.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
