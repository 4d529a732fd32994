"""A workload derived from TPC-C, colocated and hashed, beside PostgreSQL at SERIALIZABLE. One server each."""

from __future__ import annotations

import contextlib
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import Final

from benchmarks import rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Grid, Threshold, number, paired_ratio
from benchmarks.load.transfers import Tally, series_of
from benchmarks.peers import postgres
from benchmarks.peers.peer import PeerMissingError
from benchmarks.tpcc import data
from benchmarks.tpcc.postgres import PostgresSystem
from benchmarks.tpcc.themisdb import ThemisSystem
from benchmarks.tpcc.transactions import MIX, Form
from themis import ThemisError

THROUGHPUT: Final = "TPC-C transactions, {placement}, relative to PostgreSQL at SERIALIZABLE"
_SCRIPTS: Final = "TPC-C transactions in one request, {placement}, relative to PostgreSQL's stored procedures"
SCALE: Final = data.Scale(warehouses=4, customers=300, items=10_000)
QUICK_SCALE: Final = data.Scale(warehouses=4, customers=30, items=1000)
CLIENTS: Final = 8
_UNIT: Final = "× throughput per CPU-s"
_TARGETS: Final = {"colocated": Threshold(0.25)}


def run(bench: Bench) -> list[Figure]:
    """Measure each system and form; raises `ServerError` if a transaction fails or a condition is violated."""
    scale = QUICK_SCALE if bench.effort == rounds.QUICK else SCALE
    with contextlib.ExitStack() as stack:
        try:
            peer = stack.enter_context(postgres.started(bench.scratch))
        except PeerMissingError as error:
            return [Figure(THROUGHPUT.format(placement="colocated"), None, _UNIT, note=str(error).splitlines()[0])]
        node = stack.enter_context(servers.themis(bench.scratch / "node"))
        endpoint = f"http://{servers.HOST}:{node.port}"
        ours = [ThemisSystem(endpoint, [node.pid], placement, scale, CLIENTS) for placement in ("colocated", "hashed")]
        try:
            theirs, *taken = _measure(bench, scale, [PostgresSystem(peer, bench.scratch, scale, CLIENTS), *ours])
        except ThemisError as error:
            raise servers.ServerError(f"a request failed: {error}") from error
    return [
        _figure(system, form, tallies[form], theirs[form])
        for form in Form
        for system, tallies in zip(ours, taken, strict=True)
    ]


def _measure(
    bench: Bench, scale: data.Scale, systems: Sequence[PostgresSystem | ThemisSystem]
) -> list[dict[Form, list[Tally]]]:
    tables = data.generate(scale)
    for system in systems:
        bench.say(f"{system.name}: storing {sum(map(len, tables.values())):,} rows")
        system.load(tables)
    bench.say(f"{CLIENTS} clients on {scale.warehouses} warehouses, each system in turn")
    # A round must be long enough to hold the rare transactions.
    effort = replace(bench.effort, round_s=2 * bench.effort.round_s)
    taken = iter(rounds.alternate(effort, [partial(system.measure, form) for system in systems for form in Form]))
    for system in systems:
        if violations := system.violations():
            raise servers.ServerError(f"{system.name} is inconsistent: {'; '.join(violations)}")
    return [{form: next(taken) for form in Form} for _ in systems]


def _figure(system: ThemisSystem, form: Form, tallies: Sequence[Tally], baseline: Sequence[Tally]) -> Figure:
    ours = series_of(f"ThemisDB, {system.name}", "transaction", tallies)
    theirs = series_of("PostgreSQL", "transaction", baseline)
    rows = [
        (profile.name, f"{count:,}", number(system.attempts[form, profile] / count - 1))
        for profile in MIX
        if (count := system.completions[form, profile])
    ]
    if form is Form.ONE_REQUEST:  # the client does not see the server's retries
        name, grid, ours, theirs = _SCRIPTS, None, ours[:-1], theirs[:-1]
    else:
        name, grid = THROUGHPUT, Grid((system.name, "transactions", "retries/transaction"), tuple(rows))
    return Figure(
        name.format(placement=system.name),
        paired_ratio(ours[0].rounds, theirs[0].rounds),
        _UNIT,
        _TARGETS.get(system.name),
        tuple(one for pair in zip(ours, theirs, strict=True) for one in pair),
        "the consistency conditions hold in both",
        grid,
    )
