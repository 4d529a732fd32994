"""The tasks that a replica's worker runs for the ingestion of a sorted run."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property
from typing import TYPE_CHECKING

from themis_server.indexes.secondary import layouts
from themis_server.indexes.secondary.entries import Index
from themis_server.statemachine.commands.ingestion import Ticket
from themis_server.statemachine.commands.moves import PurgeRun
from themis_server.storage import attributes, keys, values
from themis_server.storage.errors import CorruptRun
from themis_server.storage.pages import Pair, Row
from themis_server.storage.runs.pages import size_of
from themis_server.storage.runs.sorting import ExternalSort
from themis_server.storage.runs.workspace import Workspace

if TYPE_CHECKING:
    from themis_server.statemachine.contents.indexes import IndexMaintainer


class _RunIndexes:
    """Derives the index entries of a run, without the query language if its indexes and values are plain.

    Importing that takes a new worker as long as 50,000 rows do.
    """

    def __init__(self, ticket: Ticket, indexes: Sequence[Index]) -> None:
        self._ticket = ticket
        self._write_plain = None
        if all([index.is_plain for index in indexes]):
            shard, collection = ticket.shard, ticket.request.collection
            specs = [(keys.index_prefix(shard, collection, i.number), i.fields, i.sparse, i.is_legacy) for i in indexes]
            self._write_plain = attributes.entry_writer(specs).write

    def entries_of(self, entities: Sequence[Pair]) -> list[Row]:
        rows: dict[bytes, bytes | None] = {}
        if (write := self._write_plain) is not None:
            entities = [pair for pair in entities if not write(pair[0][-keys.UUID_BYTES :], None, pair[1], rows)]
        if entities:
            rows.update(self._maintainer.entries_of(self._ticket.request.collection, entities))
        return list(rows.items())

    @cached_property
    def _maintainer(self) -> IndexMaintainer:
        from themis_server.statemachine.contents.indexes import IndexMaintainer

        return IndexMaintainer.of_layout(self._ticket.shard, self._ticket.request.collection, self._ticket.layout)


def build_load(ticket: Ticket, workspace: Workspace) -> None:
    """Write a run and its index entries as a finished bulk load; raises `CorruptRun` or `DiskFull`.

    It does not read the state, so a replica that lags behind builds the same rows. The digest vouches for the rows that
    are read. Nobody reads the load back, so its writer must account for all of them, and for all of their entries.
    """
    request, shard, version = ticket.request, ticket.shard.to_bytes(2), ticket.number
    built = () if isinstance(request.purpose, PurgeRun) else layouts.decode(ticket.layout).built
    indexes = _RunIndexes(ticket, [one.index for one in built]) if built else None
    entity_prefix = keys.entity_prefix(ticket.shard, request.collection)
    load, due_bytes = workspace.bulk_load(ticket.file_name), 0
    try:
        with ExternalSort(workspace.runs) as entries:
            for batch in workspace.runs.read(ticket.file_name, request.run):
                rows = [(key[:1] + shard + key[1:], value) for key, value in batch]
                if request.is_new:
                    rows = values.with_versions(rows, version)
                    version += len(rows)
                due_bytes += size_of(rows)
                load.add(rows)
                if indexes is not None:
                    entities = [(key, value) for key, value in rows if value and key.startswith(entity_prefix)]
                    derived = indexes.entries_of(entities)
                    due_bytes += size_of(derived)
                    entries.add(derived)
            for batch in entries.sorted():
                load.add(batch)
        if load.size_bytes != due_bytes:
            raise CorruptRun(f"the load of run {ticket.file_name} has {load.size_bytes} bytes instead of {due_bytes}")
        load.finish()
    except Exception:
        load.discard()
        raise


def overlaps_state(ticket: Ticket, workspace: Workspace) -> bool:
    """Whether the shard has any key of a run; raises `CorruptRun`."""
    state, shard = workspace.state(), ticket.shard.to_bytes(2)
    for batch in workspace.runs.read(ticket.file_name, ticket.request.run):
        # One seek rules out a page whose range is empty, as in the first load of an index.
        first, last = [key[:1] + shard + key[1:] for key, _ in (batch[0], batch[-1])]
        is_occupied = any(state.scan_keys(first, last + b"\0", first=1))
        if is_occupied and any(state.multi_get([key[:1] + shard + key[1:] for key, _ in batch])):
            return True
    return False
