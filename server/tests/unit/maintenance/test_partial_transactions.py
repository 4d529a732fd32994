"""Wherever the logs of three shards end, a transaction is listed exactly if only some of its writes take effect."""

from __future__ import annotations

from itertools import product

from server.tests.memory_engine import MemoryEngine
from server.tests.unit.statemachine.harness import NOW_MS, MachineHarness, put
from server.tests.unit.statemachine.transactions.test_transactions import tx, write_set
from themis_server.maintenance.partial_transactions import ShardEnd, find, is_exhaustive
from themis_server.statemachine import rules, version
from themis_server.statemachine.commands.command import (
    ActivateRules,
    Command,
    Commit,
    Entry,
    ExpireTransactions,
    Prepare,
    PreparePiece,
    Push,
    Resolve,
    StepResult,
)
from themis_server.statemachine.data import DataMachine
from themis_server.storage import keys

HOME, OTHERS = 1, (2, 3)
ID = tx(NOW_MS * 1000)


class Shard(MachineHarness):
    def __init__(self, group: int, commands: list[Command]) -> None:
        engine = MemoryEngine()
        super().__init__(engine, DataMachine(group, engine))
        self.group, self.log = group, list[Entry]()
        for command in (ActivateRules(rules.NEWEST), *commands):
            self.run(command)

    def run(self, command: Command) -> object:
        self.log.append(Entry(version.from_unix_ms(self.now_ms), (command,)))
        (result,) = self.entry(command)
        self.now_ms += 1
        return result

    def end(self, *, compacted: int = 0, complete_ms: int = NOW_MS) -> ShardEnd:
        return ShardEnd(self.engine, self.machine.state.last_version, complete_ms, self.log[compacted:])

    @property
    def has_write(self) -> bool:
        return self.engine.get(keys.entity_prefix(self.group, 1) + self.group.to_bytes(16)) is not None


def logs() -> dict[int, list[Command]]:
    """Return the commands of a transaction that writes one entity in each shard."""
    prepares = {group: Prepare(ID, 1, HOME, ID, 1000, write_set(put(group))) for group in OTHERS}
    intents = [Shard(group, []).run(prepare).intents[0] for group, prepare in prepares.items()]
    return {
        HOME: [Commit(ID, ID, write_set(put(HOME)), tuple(intents))],
        **{group: [prepares[group], Resolve(ID, (intent,))] for group, intent in intents},
    }


def recover(shards: dict[int, Shard]) -> None:
    decision = shards[HOME].run(Push(ID, abort=True))
    assert isinstance(decision, StepResult)
    for group in OTHERS:
        shards[group].run(Resolve(ID, tuple(intent for owner, intent in decision.intents if owner == group)))


def test_every_cut_is_listed_exactly_if_it_leaves_some_of_the_writes() -> None:
    whole, partial = logs(), 0
    for lengths in product(*(range(len(log) + 1) for log in whole.values())):
        shards = {group: Shard(group, log[:n]) for (group, log), n in zip(whole.items(), lengths, strict=True)}
        ends = {group: shard.end() for group, shard in shards.items()}
        found = find(ends)
        assert is_exhaustive(ends.values())

        recover(shards)

        kept = {group for group, shard in shards.items() if shard.has_write}
        expected = [kept] if 0 < len(kept) < len(shards) else []
        assert [{int.from_bytes(key.uuid) for key in one.kept} for one in found] == expected, lengths
        assert all(one.missing and kept.isdisjoint(one.missing) for one in found)
        partial += len(found)
    assert partial == 10


def test_a_large_transaction_is_listed_if_a_shard_lacks_its_last_step() -> None:
    steps = [PreparePiece(ID, step, HOME, ID, 1000, write_set(put(step)), seals=step == 3) for step in (2, 3)]
    commit = Commit(ID, ID, write_set(put(HOME)), Shard(2, []).run(steps[0]).intents)
    for count in (1, 2):
        shards = {HOME: Shard(HOME, [commit]), 2: Shard(2, steps[:count]), 3: Shard(3, [])}
        found = find({group: shard.end() for group, shard in shards.items()})

        recover(shards)

        assert ([one.missing for one in found], shards[2].has_write) == (([(2,)], False) if count == 1 else ([], True))


def test_a_transaction_whose_record_was_deleted_is_whole() -> None:
    whole = logs()
    whole[HOME] += [ExpireTransactions(0), ExpireTransactions(0), ExpireTransactions(NOW_MS * 1000)]
    shards = {group: Shard(group, log) for group, log in whole.items()}
    assert shards[HOME].engine.get(keys.transaction_record(HOME, ID)) is None
    assert find({group: shard.end() for group, shard in shards.items()}) == []


def test_a_compacted_log_is_admitted_if_it_may_hide_a_partial_transaction() -> None:
    home, other = Shard(HOME, []), Shard(2, logs()[2])
    (found,) = find({HOME: home.end(), 2: other.end(compacted=2)})
    assert (found.missing, found.kept) == ((), ())
    assert not is_exhaustive([home.end(), other.end(compacted=3)])
    later_ms = NOW_MS + 100
    assert is_exhaustive([home.end(complete_ms=later_ms), other.end(compacted=3, complete_ms=later_ms)])
