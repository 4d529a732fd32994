"""GET of a small document by 16 connections, against other databases that hold the same documents."""

from __future__ import annotations

import contextlib

from benchmarks import rounds, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import documents, requests
from benchmarks.load.preload import fill
from benchmarks.load.wrk import Load
from benchmarks.peers.etcd import Etcd
from benchmarks.peers.peer import Contender, Peer, PeerContext, PeerMissingError
from benchmarks.peers.postgres import Postgres
from tools.cluster.process import ExitedError

READS = "GET 200 B, 16 connections, relative to {peer}"
_PEERS: tuple[tuple[Peer, Threshold | None], ...] = (
    (Etcd(), Threshold(3)),
    (Postgres(), None),
)
_CONNECTIONS = 16
_REQUESTED_KEYS = 10_000
_UNIT = "× throughput per CPU-s"


def run(bench: Bench) -> list[Figure]:
    """Measure ThemisDB and every available peer in alternating rounds."""
    keys = documents.uuids(bench.stored)
    asked = [requests.get(requests.entity_path(key)) for key in keys[:: max(1, len(keys) // _REQUESTED_KEYS)]]
    load = Load(requests.write_file(bench.scratch / "get.requests", asked), _CONNECTIONS)
    setting = PeerContext(bench.programs, bench.scratch, bench.stored)
    missing: dict[str, str] = {}
    with contextlib.ExitStack() as stack:
        node = stack.enter_context(servers.themis(bench.scratch / "node"))
        fill(node.port, keys)
        contenders: dict[str, Contender] = {
            "ThemisDB": lambda duration_s, number: rounds.sample(node, load, duration_s, number).requests_per_cpu_s
        }
        for peer, _ in _PEERS:
            bench.say(f"starting and loading {peer.name}")
            try:
                contenders[peer.name] = stack.enter_context(peer.running(setting))
            except (PeerMissingError, servers.ServerError, ExitedError, TimeoutError) as error:
                missing[peer.name] = str(error).splitlines()[0]
                bench.say(f"not measured: {error}")
        bench.say(f"GET, {', '.join(contenders)} in turn")
        measured = dict(zip(contenders, rounds.alternate(bench.effort, list(contenders.values())), strict=True))
    ours = measured["ThemisDB"]
    return [
        Figure(READS.format(peer=peer.name), None, _UNIT, target, note=missing[peer.name])
        if peer.name in missing
        else Figure(
            READS.format(peer=peer.name),
            paired_ratio(ours, measured[peer.name]),
            _UNIT,
            target,
            (_series("ThemisDB", ours), _series(peer.name, measured[peer.name])),
        )
        for peer, target in _PEERS
    ]


def _series(name: str, rates: list[float]) -> Series:
    return Series(name, "requests/CPU-s", tuple(rates))
