"""Takes reservations for a request that the server repeats after conflicts, so that it cannot starve."""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.transactions.attempts import LEASE_MAX_MS, LEASE_MS
from themis_server.gateway.transactions.read_set import ReadSet
from themis_server.gateway.transactions.reservations import WHOLE_COLLECTIONS_AFTER, LeaseTerms, Reservations
from themis_server.gateway.transactions.tokens import ReservationToken

_LEASE_MS_PER_S: Final = 4000
"""A reservation lasts four times as long as the previous evaluation took."""


class Contender:
    """The reservations of one request, one at a time. All have the age of the first. Event loop only."""

    reservation = b""
    """The id of the current one, which the commit must carry; empty if there is none."""
    _token: ReservationToken | None = None
    _written: frozenset[bytes] = frozenset()

    def __init__(self, reservations: Reservations) -> None:
        self._reservations = reservations

    async def reserve(
        self, context: RequestContext, reads: ReadSet, written: Collection[bytes], conflicts: int, evaluation_s: float
    ) -> None:
        """Wait for a turn with what the last attempt used. If none can be had, the request goes on without."""
        self.release()
        if conflicts and not self._written.issubset(written):
            # It has moved on from the documents that it had reserved, as from one head of a queue to the next.
            conflicts = WHOLE_COLLECTIONS_AFTER
        self._written = frozenset(written)
        terms = LeaseTerms(min(LEASE_MS + int(evaluation_s * _LEASE_MS_PER_S), LEASE_MAX_MS))
        if (
            token := await self._reservations.reserve(context, reads, written, conflicts, terms, self._token)
        ) is not None:
            self._token, self.reservation = token, token.id

    def release(self) -> None:
        """Start to release the current reservation, if there is one."""
        if self.reservation and self._token is not None:
            self.reservation = b""
            self._reservations.release(self._token)
