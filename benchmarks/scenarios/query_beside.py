"""GETs at a fixed rate, alone and while scans of all flights run without pause."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator
from typing import NamedTuple

from benchmarks import rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import flights, mixed, requests
from benchmarks.load.paced import Plan, Stream, WeightedTarget
from benchmarks.load.questions import GROUP
from benchmarks.load.rows import fill
from benchmarks.peers.themisdb import ThemisDb
from benchmarks.scenarios.cluster_mixed import checked
from tools.demo.entities import PLANES

RATIO_BAR = Threshold(2, at_least=False)
P99_BAR = Threshold(5, at_least=False)
_RATE_PER_S = 1_000.0
_WARM_UP_S = 0.5


class Round(NamedTuple):
    """One round of GETs."""

    p50_ms: float
    p99_ms: float
    held_up_ms: float
    scans: int


def run(bench: Bench) -> list[Figure]:
    """Send GETs in rounds; in every other one a client scans all flights again and again."""
    tables = flights.write(bench.scratch, bench.flights)
    gets = (requests.get(f"/entity/{flights.urn(PLANES, uuid)}") for uuid, _ in tables[0])
    file = requests.write_file(bench.scratch / "get.requests", gets)
    with servers.themis(bench.scratch / "node") as node:
        bench.say(f"storing {bench.flights:,} flights")
        fill(node.port, tables)
        stream = Stream("read", 1, [WeightedTarget(servers.HOST, node.port, str(file))])

        def gotten(duration_s: float, seed: int) -> Round:
            account = checked(mixed.run(Plan(_RATE_PER_S, duration_s, seed, [stream], _WARM_UP_S)))
            return Round(account.latency_ms(0.5), account.latency_ms(0.99), account.held_up_ms, 0)

        def beside(duration_s: float, seed: int) -> Round:
            with _scans(ThemisDb(node.pid, node.port)) as done:
                round_ = gotten(duration_s, seed)
            return round_._replace(scans=len(done))

        bench.say(f"{_RATE_PER_S:,.0f} GETs/s, alone and beside scans in turn")
        alone, besides = rounds.alternate(bench.effort, [gotten, beside])
    if not all(round_.scans for round_ in besides):
        raise servers.ServerError("there was a round without a scan")
    calm, busy = _p99("alone", alone), _p99("beside scans", besides)
    held_up_ms = max(round_.held_up_ms for round_ in (*alone, *besides))
    note = f"{sum(round_.scans for round_ in besides)} scans; the load itself was up to {held_up_ms:.1f} ms late (p99)"
    medians = tuple(
        Series(f"GET {name}, p50", "ms", tuple(round_.p50_ms for round_ in taken))
        for name, taken in (("alone", alone), ("beside scans", besides))
    )
    return [
        Figure(
            "p99 of GETs beside scans, of GETs alone",
            paired_ratio(busy.rounds, calm.rounds),
            "ratio",
            RATIO_BAR,
            (busy, calm, *medians),
            note,
        ),
        Figure("p99 of GETs beside scans", busy.median, "ms", P99_BAR, (busy,)),
    ]


def _p99(name: str, taken: list[Round]) -> Series:
    return Series(f"GET {name}, p99", "ms", tuple(round_.p99_ms for round_ in taken))


@contextlib.contextmanager
def _scans(database: ThemisDb) -> Iterator[list[None]]:
    """Scan all flights again and again in the background; yields a list that grows with each scan."""
    over, done, failed = threading.Event(), list[None](), list[Exception]()

    def scan() -> None:
        try:
            while not over.is_set():
                database.ask(GROUP)
                done.append(None)
        except Exception as error:
            failed.append(error)

    thread = threading.Thread(target=scan)
    thread.start()
    try:
        yield done
    finally:
        over.set()
        thread.join()
    if failed:
        raise failed[0]
