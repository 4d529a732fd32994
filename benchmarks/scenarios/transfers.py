"""Serializable bank transfers beside PostgreSQL, at low and high contention. One server each, every commit synced."""

from __future__ import annotations

import contextlib
import random
from collections.abc import Callable, Sequence

from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, paired_ratio
from benchmarks.load import documents
from benchmarks.load.transfers import BALANCE, Bank, Tally
from benchmarks.peers import postgres
from benchmarks.peers.peer import PeerMissingError

_ACCOUNTS = (10_000, 10)
_CLIENTS = postgres.CONNECTIONS
_UNIT = "ratio per CPU-s"
_NOTE = (
    f"{_CLIENTS} clients that read two accounts, write both, and retry conflicts; "
    "the Python SDK against pgbench with prepared statements, so rates per s include the client"
)
# Rows are updated in the order of their ids: a deadlock would cost PostgreSQL a second.
_SCRIPT = """\
\\set one random(0, {accounts} - 1)
\\set other (:one + random(1, {accounts} - 1)) % {accounts}
\\set a least(:one, :other)
\\set b greatest(:one, :other)
\\set amount random(1, 100) * case when :one < :other then 1 else -1 end
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT (SELECT (doc->'balance')::int FROM {table} WHERE id = :a) AS balance_a,
       (SELECT (doc->'balance')::int FROM {table} WHERE id = :b) AS balance_b \\gset
UPDATE {table} SET doc = jsonb_build_object('balance', :balance_a::int - :amount::int) WHERE id = :a;
UPDATE {table} SET doc = jsonb_build_object('balance', :balance_b::int + :amount::int) WHERE id = :b;
COMMIT;
"""


def run(bench: Bench) -> list[Figure]:
    """Measure both in turn, and check afterwards that each has kept the sum of its accounts."""
    with contextlib.ExitStack() as stack:
        try:
            peer = stack.enter_context(postgres.started(bench.scratch))
        except PeerMissingError as error:
            return [Figure(_name(count), None, _UNIT, note=str(error).splitlines()[0]) for count in _ACCOUNTS]
        _require(peer, "current_setting('fsync')::bool AND current_setting('synchronous_commit') = 'on'")
        node = stack.enter_context(servers.themis(bench.scratch / "node"))
        return [_compare(bench, node, peer, count) for count in _ACCOUNTS]


def _compare(bench: Bench, node: servers.RunningServer, peer: postgres.Server, accounts: int) -> Figure:
    keys, table = documents.uuids(accounts), f"accounts_{accounts}"

    def draw_pair(chance: random.Random) -> Sequence[str]:
        return chance.sample(keys, 2)

    bank = Bank([f"http://{servers.HOST}:{node.port}"], table, keys, draw_pair)
    bank.open()
    peer.execute(
        f"CREATE TABLE {table} (id int PRIMARY KEY, doc jsonb NOT NULL)",
        f"INSERT INTO {table} SELECT i, jsonb_build_object('balance', {BALANCE}) "
        f"FROM generate_series(0, {accounts - 1}) i",
        f"VACUUM ANALYZE {table}",
    )
    bench.say(f"transfers among {accounts:,} accounts, ThemisDB and PostgreSQL in turn")
    script = _SCRIPT.format(table=table, accounts=accounts)
    taken = rounds.alternate(
        bench.effort, [bank.contender(bank.transfer, _CLIENTS, [node.pid]), _pgbench(peer, script)]
    )
    bank.check_total()
    _require(peer, f"(SELECT sum((doc->'balance')::int) FROM {table}) = {BALANCE * accounts}")
    ours = _series(f"ThemisDB, {accounts:,} accounts", taken[0])
    theirs = _series(f"PostgreSQL, {accounts:,} accounts", taken[1])
    series = tuple(one for pair in zip(ours, theirs, strict=True) for one in pair)
    return Figure(_name(accounts), paired_ratio(ours[0].rounds, theirs[0].rounds), _UNIT, None, series, _NOTE)


def _pgbench(peer: postgres.Server, script: str) -> Callable[[float, int], Tally]:
    def measure(duration_s: float, number: int) -> Tally:
        before_s = process.cpu_s(peer.pid)
        output = peer.pgbench(script, duration_s, number, "--max-tries=0")
        # A conflict after the end of the round is not retried, and pgbench counts it as a failure.
        commits = postgres.parse_transactions(output, failures_max=_CLIENTS)
        latency_ms = _CLIENTS * duration_s / commits * 1000
        return Tally(
            commits, postgres.parse_retries(output), duration_s, latency_ms, process.cpu_s(peer.pid) - before_s
        )

    return measure


def _require(peer: postgres.Server, condition: str) -> None:
    try:
        peer.execute(f"DO $$ BEGIN ASSERT {condition}; END $$")
    except PeerMissingError as error:
        raise servers.ServerError(f"in PostgreSQL this does not hold: {condition}") from error


def _series(name: str, tallies: Sequence[Tally]) -> list[Series]:
    return [
        Series(name, "transfers/CPU-s", tuple(tally.commits / tally.cpu_s for tally in tallies)),
        Series(name, "transfers/s", tuple(tally.commits / tally.duration_s for tally in tallies)),
        Series(f"{name}, mean", "ms", tuple(tally.latency_ms for tally in tallies)),
        Series(name, "retries/transfer", tuple(tally.retries / tally.commits for tally in tallies)),
    ]


def _name(accounts: int) -> str:
    return f"transfers among {accounts:,} accounts, of PostgreSQL at SERIALIZABLE"
