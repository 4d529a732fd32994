"""One execution of a query: what functions and operations are given of the world."""

from __future__ import annotations

from collections.abc import Callable, Hashable
from random import Random
from typing import Any, Final, TypeVar

import msgspec

from themis_server.query.errors import Number, QueryError
from themis_server.query.store import Store

T = TypeVar("T")

WARNINGS_MAX: Final = 10
"""So many warnings go with an answer unless the query asks for another number; more are only counted."""


class Stats(msgspec.Struct, array_like=True):
    """What a query has done so far."""

    writes_executed: int = 0
    writes_ignored: int = 0
    documents_scanned: int = 0
    documents_looked_up: int = 0
    full_count: int | None = None


class Run:
    """The store, the time, the randomness and the warnings of one execution."""

    __slots__ = (
        "_shared",
        "fails_on_warning",
        "is_replay",
        "key_random",
        "now_ms",
        "random",
        "stats",
        "store",
        "warning_count",
        "warnings",
        "warnings_max",
    )

    def __init__(
        self,
        store: Store,
        *,
        now_ms: int,
        random: Random,
        fails_on_warning: bool = False,
        warnings_max: int = WARNINGS_MAX,
    ) -> None:
        """Begin.

        Args:
            store: where collections are read and written.
            now_ms: Unix time in milliseconds: one moment for the whole query.
            random: the source of randomness.
            fails_on_warning: whether the first warning ends the query.
            warnings_max: how many warnings are kept.
        """
        self.store = store
        self.now_ms = now_ms
        self.random = random
        self.key_random = random
        """For generated keys. It goes on where a query is evaluated again, while `random` begins anew."""
        self.is_replay = False
        """Whether the answer is that of an earlier request with the same idempotency key."""
        self.fails_on_warning = fails_on_warning
        self.warnings_max = warnings_max
        self.stats = Stats()
        self.warnings: list[tuple[Number, str]] = []
        self.warning_count = 0
        """How many warnings there were."""
        self._shared: dict[Hashable, Any] = {}

    def shared(self, key: Hashable, make: Callable[[], T]) -> T:
        """Return what several operations of this execution use together; it is made for the first that asks."""
        if key not in self._shared:
            self._shared[key] = make()
        found: T = self._shared[key]
        return found

    def clear_shared(self) -> None:
        """Forget what operations use together: the data has changed that it was made of."""
        self._shared.clear()

    def warn(self, number: Number, detail: str) -> Any:
        """Note a warning; returns None, which is what the value in question becomes.

        Raises:
            QueryError: this query is to fail on warnings.
        """
        if self.fails_on_warning:
            raise QueryError(number, detail)
        self.warning_count += 1
        if len(self.warnings) < self.warnings_max:
            self.warnings.append((number, detail))
        return None
