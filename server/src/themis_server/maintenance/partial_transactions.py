"""Finds the transactions of which a standby has only some parts, because its shards end at different moments. Pure.

    the home shard has       another shard has      the transaction is
    the commit record        its intent             completed after the restart, like that of a failed coordinator
    no record                its intent, or not     aborted likewise
    the commit record        not yet its Prepare    partial: the record names a version that the shard has not reached
    no record                applied its writes     partial: the shard's log has a Resolve that nothing has decided

The missing writes are nowhere, and the kept ones have replaced what was there, so a partial one can only be listed.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Container, Iterable, Mapping, Sequence
from typing import Final, NamedTuple

import msgspec

from themis_server.statemachine import version
from themis_server.statemachine.commands.command import Commit, Entry, Prepare, Resolve, WriteOp, started_us
from themis_server.statemachine.state import intents
from themis_server.statemachine.transactions.participant import load_horizon
from themis_server.storage import keys
from themis_server.storage.engine import Reader

_RECORD_KEPT_MS: Final = 30_000
"""A commit record stays at least this long (see `gateway.transactions.recovery`)."""
LOOKBACK_MS: Final = 2 * _RECORD_KEPT_MS
"""A transaction that commits has started at most this long before."""


class ShardEnd(NamedTuple):
    """A shard as of the end of its log."""

    state: Reader
    last_version: int
    complete_ms: int
    """It has every write that was acknowledged before this time."""
    entries: Sequence[Entry]
    """The end of its log: what is not compacted, back to `LOOKBACK_MS` before the earliest `complete_ms`."""


class WrittenKey(NamedTuple):
    """An entity that a transaction wrote."""

    collection: int
    uuid: bytes
    name: str


class PartialTransaction(msgspec.Struct, frozen=True):
    """A committed transaction whose writes in the `missing` shards are lost; the logs may lack some `kept` keys."""

    started_ms: int
    missing: tuple[int, ...]
    kept: tuple[WrittenKey, ...]


def find(shards: Mapping[int, ShardEnd], deleted: Container[int] = ()) -> list[PartialTransaction]:
    """Return the partial transactions, oldest first. `deleted` are the shards that no longer exist."""
    logs = _Logs(shards)
    missing: dict[bytes, set[int]] = defaultdict(set)
    committed: dict[bytes, set[int]] = defaultdict(set)
    for home, shard in shards.items():
        for transaction, record in intents.load_records(shard.state, home):
            if record.committed:
                committed[transaction].add(home)
            for group, intent in record.intents if record.committed else ():
                has_intent = group in deleted or (group in shards and _is_prepared(shards[group], group, intent))
                (committed if has_intent else missing)[transaction].add(group)
    complete_ms = min((shard.complete_ms for shard in shards.values()), default=0)
    for transaction, (groups, resolved_ms) in logs.resolved.items():
        if transaction in committed:
            continue
        decider = logs.homes.get(transaction)
        if decider is None:  # its Prepare is compacted
            is_partial = resolved_ms > complete_ms
        elif decider in shards:  # behind the horizon it could not have committed later, so the record was deleted
            is_partial = started_us(transaction) > load_horizon(shards[decider].state, decider).expired_us
        else:
            is_partial = decider not in deleted
        if is_partial:
            committed[transaction], missing[transaction] = groups, set() if decider is None else {decider}
    return [
        PartialTransaction(started_us(one) // 1000, tuple(sorted(groups)), logs.written(one, committed[one] - groups))
        for one, groups in sorted(missing.items())
    ]


def _is_prepared(shard: ShardEnd, group: int, intent: int) -> bool:
    """Whether a shard has, or has had, the whole intent of a version. A large one is whole once it is sealed."""
    stored = shard.state.get(keys.intent(group, intent))
    large = None if stored is None else intents.decode_intent(stored).large
    return intent <= shard.last_version and (large is None or large.is_sealed)


def is_exhaustive(shards: Iterable[ShardEnd]) -> bool:
    """Return whether `find` sees every partial transaction: no shard has discarded what came after another's end."""
    known = list(shards)
    complete_ms = min((shard.complete_ms for shard in known), default=0)
    for shard in known:
        last_ms = version.to_unix_ms(shard.last_version)
        log_begins_ms = min(version.to_unix_ms(shard.entries[0].proposed), last_ms) if shard.entries else last_ms
        if len(known) > 1 and (log_begins_ms > complete_ms or last_ms > complete_ms + _RECORD_KEPT_MS):
            return False
    return True


class _Logs:
    """What the logs tell about each transaction."""

    def __init__(self, shards: Mapping[int, ShardEnd]) -> None:
        self.homes: dict[bytes, int] = {}
        self.resolved: dict[bytes, tuple[set[int], int]] = {}
        """The shards that have applied its intents, and the latest time at which one did."""
        self._steps: dict[tuple[bytes, int], list[Prepare | Commit]] = defaultdict(list)
        for group, shard in shards.items():
            for entry in shard.entries:
                for command in entry.commands:
                    if isinstance(command, Prepare | Commit) and command.transaction:
                        self._steps[command.transaction, group].append(command)
                        self.homes[command.transaction] = command.home if isinstance(command, Prepare) else group
                    elif isinstance(command, Resolve) and command.committed:
                        groups, at_ms = self.resolved.get(command.transaction, (set(), 0))
                        at_ms = max(at_ms, version.to_unix_ms(entry.proposed))
                        self.resolved[command.transaction] = {*groups, group}, at_ms

    def written(self, transaction: bytes, groups: Iterable[int]) -> tuple[WrittenKey, ...]:
        """Return what a transaction wrote in some shards."""
        steps = [step for group in sorted(groups) for step in self._steps.get((transaction, group), ())]
        writes = [write for step in steps for write in step.write_set.writes if write.op != WriteOp.CHECK]
        return tuple(dict.fromkeys(WrittenKey(write.collection, write.uuid, write.name) for write in writes))
