"""When `run_transaction` runs its function again: after a backoff at first, then with a reservation of its data."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from themis._core.core import Core
from themis._core.flow import Flow, Sleep
from themis._core.options import check_timeout
from themis._generated.models import TransactionHandle
from themis._transactions.attempt import Attempt
from themis._transactions.buffer import CascadeTiming
from themis._transactions.heartbeat import ReservationHeartbeat
from themis._transactions.requests import reserve
from themis.errors import ApiError, ConfigurationError, TransactionConflict
from themis.retry import RetryPolicy

__all__ = ["RerunPolicy"]

# The cap is low because a client that sleeps long keeps losing to those that have just begun.
_BACKOFF: Final = RetryPolicy(backoff_base_s=0.01, backoff_max_s=0.5)
_CONFLICTS_BEFORE_RESERVING: Final = 2
_SLOW_S: Final = 1.0
"""A slower function reserves after its first conflict, because another would cost it too much of `max_elapsed`."""


class RerunPolicy:
    """Creates the attempts of one `run_transaction`. Raises ConfigurationError."""

    def __init__(
        self,
        core: Core,
        max_attempts: int | None,
        max_elapsed_s: float | None,
        *,
        read_only: bool,
        cascades: CascadeTiming,
    ) -> None:
        if max_attempts is not None and not max_attempts >= 1:
            raise ConfigurationError(f"max_attempts must be at least 1, not {max_attempts!r}")
        allowed_s = core.options.timeout_s if max_elapsed_s is None else check_timeout(max_elapsed_s, "max_elapsed")
        self._core = core
        self._read_only = read_only
        self._cascades: CascadeTiming = cascades
        self._attempts_max = max_attempts
        self._deadline = min(core.clock() + allowed_s, core.deadline)
        self._attempts = 0
        self._conflicts = 0
        self._duration_s = 0.0
        self._renewal_gap_s = 0.0
        self._reservation = TransactionHandle()
        self.heartbeat = ReservationHeartbeat(core, self._reservation)
        """That of the next or the running attempt."""

    def next_attempt(self) -> Attempt:
        """Return a new attempt, which its caller must release."""
        self._attempts += 1
        return Attempt(
            self._core,
            read_only=self._read_only,
            cascades=self._cascades,
            is_managed=True,
            token=self._reservation.token,
        )

    def should_rerun(self, attempt: Attempt, error: Exception) -> Flow[bool]:
        """Wait for the next turn and return True, or return False if `error` stands. Raises the conflict at a limit."""
        cause = yield from attempt.cause_for_rerun(error)
        if cause is None:
            return False
        yield from attempt.release()
        if self._reservation.token is None:  # otherwise the function may have waited for its own reservation
            self._duration_s = max(self._duration_s, attempt.duration_s)
        self._conflicts += isinstance(cause, TransactionConflict)
        wait_s = _BACKOFF.wait_s(self._attempts, None, self._core.uniform)
        self._check_limits(cause, wait_s)
        if self._conflicts >= (1 if self._duration_s >= _SLOW_S else _CONFLICTS_BEFORE_RESERVING):
            self._renewal_gap_s = max(self._renewal_gap_s, self.heartbeat.gap_s)
            retry = attempt.footprint(self._conflicts, round(self._duration_s * 1000))
            retry = replace(retry, renewal_gap_ms=round(self._renewal_gap_s * 1000))
            self._reservation = yield from reserve(self._core, retry, self._deadline - self._core.clock())
            self.heartbeat = ReservationHeartbeat(self._core, self._reservation)
        if self._reservation.token is None:
            self._check_limits(cause, wait_s)
            yield Sleep(wait_s)
        return True

    def _check_limits(self, cause: ApiError, wait_s: float) -> None:
        is_last = self._attempts_max is not None and self._attempts >= self._attempts_max
        if is_last or self._core.clock() + wait_s >= self._deadline:
            limit = "max_attempts" if is_last else "max_elapsed"
            cause.add_note(f"run_transaction gave up after attempt {self._attempts}; raise {limit} to try longer.")
            raise cause
