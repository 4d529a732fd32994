"""A shard's decision to ingest a sorted run, and its bookkeeping. The caller writes the rows: see `RunNeeded`.

After a crash, or in a snapshot, some of the rows may be there before their entry is applied. So this never reads them.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial
from typing import Final

import msgspec

from themis_server.indexes.secondary import layouts
from themis_server.statemachine import rules
from themis_server.statemachine.commands.ingestion import (
    CancelIngest,
    IngestCommand,
    IngestResult,
    NewEntities,
    OpenIngest,
    Ticket,
)
from themis_server.statemachine.commands.moves import Phase
from themis_server.statemachine.contents import events
from themis_server.statemachine.moves.participant import MoveParticipant, ShardParts
from themis_server.statemachine.state.intents import Intent
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader

_decode: Final = msgspec.msgpack.Decoder(Ticket).decode


class RunNeeded(Exception):
    """An entry was not applied. Ingest the rows of the ticket durably, call `confirm`, and apply the entry again."""

    def __init__(self, ticket: Ticket, confirm: Callable[[], None]) -> None:
        super().__init__(ticket.file_name)
        self.ticket = ticket
        self.confirm = confirm


def load_ticket(reader: Reader, shard: int) -> Ticket | None:
    """Return the open ticket of a shard."""
    stored = reader.get(keys.ingest_ticket(shard))
    return None if stored is None else _decode(stored)


class IngestParticipant:
    """Applies the ingestion commands of one shard."""

    def __init__(
        self,
        shard: int,
        reader: Reader,
        parts: ShardParts,
        moves: MoveParticipant,
        intents: Callable[[], Iterable[Intent]],
    ) -> None:
        self._shard = shard
        self._parts = parts
        self._moves = moves
        self._intents = intents
        self._confirmed: Ticket | None = None
        self.ticket = load_ticket(reader, shard)

    def ingest(self, ticket: Ticket, proposed: int, overlay: Overlay) -> IngestResult:
        """Apply the `IngestRun` of the open ticket; raises `RunNeeded` before it changes anything."""
        is_admitted = self._admits(ticket, overlay)
        if is_admitted:
            if self._confirmed is not ticket:
                raise RunNeeded(ticket, partial(self._confirm, ticket))
            self._account(ticket, proposed, overlay)
        self._close(overlay)
        return self._result(ticket if is_admitted else None)

    def apply(self, command: IngestCommand, proposed: int, overlay: Overlay) -> IngestResult:
        """Apply any other command. An `IngestRun` that gets here is late or a duplicate."""
        if isinstance(command, OpenIngest) and self._parts.state.rules >= rules.SORTED_RUNS:
            return self._result(self._open(command, proposed, overlay))
        ticket = self.ticket
        if isinstance(command, CancelIngest) and ticket is not None and ticket.number == command.ticket:
            self._close(overlay)
            return self._result(ticket)
        return self._result(None)

    def _confirm(self, ticket: Ticket) -> None:
        self._confirmed = ticket

    def _result(self, ticket: Ticket | None) -> IngestResult:
        return IngestResult(ticket, self._parts.state.last_version)

    def _open(self, request: OpenIngest, proposed: int, overlay: Overlay) -> Ticket | None:
        shard, state = self._shard, self._parts.state
        layout = overlay.get(keys.indexes(shard, request.collection))
        statistics = overlay.get(keys.count(shard, request.collection))
        ticket = Ticket(shard, max(proposed, state.last_version + 1), request, layout, statistics)
        if not self._admits(ticket, overlay):
            return None
        state.last_version = ticket.number + (request.run.rows if request.is_new else 0)
        self.ticket = ticket
        overlay.put(keys.ingest_ticket(shard), msgspec.msgpack.encode(ticket))
        return ticket

    def _close(self, overlay: Overlay) -> None:
        self.ticket = None
        overlay.delete(keys.ingest_ticket(self._shard))

    def _admits(self, ticket: Ticket, overlay: Overlay) -> bool:
        collection = ticket.request.collection
        if collection in self._parts.dropped or overlay.get(keys.indexes(self._shard, collection)) != ticket.layout:
            return False
        if not all([built.is_complete for built in layouts.decode(ticket.layout).built]):
            return False
        if not isinstance(ticket.request.purpose, NewEntities):
            return self._moves.admits_run(ticket.request.purpose, ticket.layout)
        return self._admits_entities(ticket, ticket.request.purpose, overlay)

    def _admits_entities(self, ticket: Ticket, entities: NewEntities, overlay: Overlay) -> bool:
        collection, schemas = ticket.request.collection, self._parts.schemas
        return (
            # The leader checks that the keys are absent once it has the ticket, which holds until the next write.
            overlay.get(keys.count(self._shard, collection)) == ticket.statistics
            and self._moves.record.phase == Phase.IDLE  # a move would not log the rows
            and self._parts.owned.current.epoch == entities.ranges_since
            and schemas.fences.get(collection, 0) <= entities.catalog_revision
            and schemas.revisions.get(collection, 0) <= entities.schema
            and not any([collection in intent.collections for intent in self._intents()])
        )

    def _account(self, ticket: Ticket, proposed: int, overlay: Overlay) -> None:
        request = ticket.request
        if not isinstance(request.purpose, NewEntities):
            self._moves.account_run(request.purpose, request.collection, overlay)
            return
        version = self._parts.entities.next_version(proposed)
        self._parts.statistics.add(request.collection, request.run.rows, request.purpose.size_bytes, version, overlay)
        self._parts.history.skip(request.collection, version, overlay)
        overlay.put(keys.event(self._shard, version), events.encode_ingest(events.IngestEvent(request.collection)))
