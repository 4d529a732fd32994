"""The tasks that a replica's worker runs for the ingestion of a sorted run."""

from __future__ import annotations

from themis_server.indexes.secondary import layouts
from themis_server.statemachine.ingest_commands import Ticket
from themis_server.storage import keys, values
from themis_server.storage.runs.sorting import ExternalSort
from themis_server.storage.runs.workspace import Workspace


def build_load(ticket: Ticket, workspace: Workspace) -> None:
    """Write a run and its index entries as a sealed bulk load; raises `CorruptRun` or `DiskFull`.

    It does not read the state, so a replica that lags behind builds the same rows.
    """
    request, shard, version = ticket.request, ticket.shard.to_bytes(2), ticket.number
    indexes = None
    if layouts.decode(ticket.layout).built:
        # It imports the query language, which takes a worker as long as 10,000 rows do.
        from themis_server.statemachine.indexes import IndexMaintainer

        indexes = IndexMaintainer.of_layout(ticket.shard, request.collection, ticket.layout)
    entity_prefix = keys.entity_prefix(ticket.shard, request.collection)
    load = workspace.bulk_load(ticket.file_name)
    try:
        with ExternalSort(workspace.runs) as entries:
            for batch in workspace.runs.read(ticket.file_name, request.run):
                rows = [(key[:1] + shard + key[1:], value) for key, value in batch]
                if request.is_new:
                    rows = values.with_versions(rows, version)
                    version += len(rows)
                load.add(rows)
                if indexes is not None:
                    entities = [(key, value) for key, value in rows if value and key.startswith(entity_prefix)]
                    entries.add(indexes.entries_of(request.collection, entities))
            for batch in entries.sorted():
                load.add(batch)
        load.seal()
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
