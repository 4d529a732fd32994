"""Read stamps: what a read of one shard has certainly seen there, and what that implies for other shards.

`shard.consistency.fractures` compares the stamps of a statement.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from itertools import islice

import msgspec

from themis_server.statemachine.commands.command import started_us
from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.state.commit_vectors import ALL_COLLECTIONS, CommitVectors, encode_vector
from themis_server.statemachine.state.intents import StoredIntent, load_intents, load_record
from themis_server.statemachine.state.machine import load_state
from themis_server.statemachine.transactions.committed_intents import RowReader
from themis_server.statemachine.transactions.participant import load_horizon
from themis_server.storage import keys
from themis_server.storage.engine import Reader
from themis_server.storage.pages import PagedReader


class ReadStamp(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """Describes one read of a shard. Sent to other nodes: fields are only ever appended."""

    group: int
    epoch: int
    """Of the shard's ranges."""
    floor: int
    """The read shows every transaction whose version in this shard is below this, if any other read shows it."""
    vectors: list[bytes]
    """Encoded version vectors. Together they have the versions of every transaction that the read may show."""
    writes: list[tuple[int, int]]
    """The collections that were read, each with a version after which the read shows no write to it."""


def live_stamp(group: int, epoch: int, floor: int, known: CommitVectors, collections: Iterable[int]) -> ReadStamp:
    """Return the stamp of a read of a replica, once it is done. The `floor` must be from before it."""
    vectors, writes = [], []
    for collection in collections:
        if vector := known.encoded.get(collection):
            vectors.append(vector)
        writes.append((collection, known.last_write(collection)))
    return ReadStamp(group, epoch, floor, vectors, writes)


def view_stamps(
    view: PagedReader, epochs: Mapping[int, int], intent_floors: Mapping[int, int], collections: Collection[int] | None
) -> list[ReadStamp]:
    """Return the stamps of a point-in-time view that is read `with_committed` intents.

    Args:
        view: the stored rows, without those intents.
        epochs: the shards that are read, each with the epoch of its ranges.
        intent_floors: as for `with_committed`.
        collections: those that are read; None for any.
    """
    reader, wanted = RowReader(view), [ALL_COLLECTIONS] if collections is None else list(collections)
    versions = {group: load_state(reader, group).last_version for group in epochs}
    rows = [key(group, one) for group in epochs for key in (keys.commit_vector, keys.count) for one in wanted]
    stored, stamps = iter(view.multi_get(rows)), []
    for group, epoch in epochs.items():
        vectors, floor = list(filter(None, islice(stored, len(wanted)))), versions[group] + 1
        writes = [(one, collection_stats.decode(next(stored)).version) for one in wanted]
        oldest = intent_floors.get(group, floor)
        for version, intent in load_intents(reader, group, oldest) if oldest < floor else ():
            if _changes(intent, collections):
                is_decided, required = _outcome(reader, versions, intent, (group, version))
                floor = floor if is_decided else min(floor, version)
                vectors += [encode_vector(required)] if required else []
        stamps.append(ReadStamp(group, epoch, floor, vectors, [] if collections is None else writes))
    return stamps


def _changes(intent: StoredIntent, collections: Collection[int] | None) -> bool:
    if intent.is_announcement:
        return False
    return any(collections is None or write.collection in collections for write, _ in intent.changes)


def _outcome(
    reader: Reader, versions: Mapping[int, int], intent: StoredIntent, place: tuple[int, int]
) -> tuple[bool, list[tuple[int, int]]]:
    """Return whether the view's home shard accounts for an open intent; and, if it is shown, what that requires.

    If that shard has no record yet, its own floor excludes the transaction.
    """
    record, home = load_record(reader, intent.home, intent.transaction), intent.home
    is_shown = record is not None and record.committed and place in record.intents
    if home not in versions:  # no read guard has vouched for that shard's rows
        return False, [place] if is_shown else []
    if record is None:
        return started_us(intent.transaction) > load_horizon(reader, home).expired_us, []
    return True, [*record.intents, (home, versions[home])] if is_shown else []
