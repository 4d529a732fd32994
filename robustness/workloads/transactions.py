"""A workload client that runs transactions through the SDK, and records each with the outcome that it learned."""

from __future__ import annotations

import random
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from typing import Any, Final, TypeAlias

from robustness.history import NEVER, Step, Transaction, now
from robustness.workloads.callers import CallResult, result_of
from robustness.workloads.loads import WorkloadContext
from themis import AsyncThemisClient
from themis.errors import ThemisError

_SENDS_MAX: Final = 3

Method: TypeAlias = Callable[["TransactionClient", list[Step]], Awaitable[None]]
"""Runs one transaction. It lists each write before sending it, and each read when it has the result."""


@dataclass(frozen=True)
class TransactionClient:
    """One client: one number in the history, one transaction at a time."""

    number: int
    db: AsyncThemisClient
    keyless: AsyncThemisClient
    """Sends no idempotency keys, as over plain HTTP. Nodes execute such a query differently."""
    rng: random.Random
    record: Callable[[Transaction], None]

    async def repeat(self, methods: Mapping[str, Method], shared: WorkloadContext) -> None:
        """Run methods drawn at random until told to stop."""
        while not shared.stop.is_set():
            await self.run(*self.rng.choice(list(methods.items())))
            await shared.rest(self.rng)

    async def run(self, name: str, method: Method) -> None:
        """Run one transaction and record it."""
        steps: list[Step] = []
        result, invoked = CallResult("ok"), now()
        try:
            await method(self, steps)
        except ThemisError as error:
            result = result_of(error)
        completed = NEVER if result.outcome == "unknown" else now()
        self.record(Transaction(self.number, name, invoked, completed, result.outcome, tuple(steps), result.code))

    def draw_connection(self) -> AsyncThemisClient:
        """Return `db` or `keyless`, for a query that writes."""
        return self.rng.choice((self.db, self.keyless))

    async def write_by_query(self, text: str, params: Mapping[str, Any]) -> list[Any]:
        """Run an AQL statement. A third have a key of the caller's, and are resent after an unknown outcome."""
        if self.rng.randrange(3):
            return await self.draw_connection().query(text, params)
        db = self.db.with_options(query_idempotency_key=f"chaos-{self.rng.getrandbits(96):024x}")
        send_errors: list[ThemisError] = []
        for _ in range(_SENDS_MAX):
            try:
                return await db.query(text, params)
            except ThemisError as error:
                if not send_errors and result_of(error).outcome == "refused":
                    raise
                send_errors.append(error)
        raise send_errors[0]
