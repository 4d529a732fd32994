"""What the loss of the primary site costs with a standby 30 ms away: seconds of writes, and the time until writable."""

from __future__ import annotations

import statistics
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Final, NamedTuple
from uuid import uuid4

from benchmarks import clusters, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, Threshold
from benchmarks.sites import add_site
from robustness.proxy.control import LinkProxy
from robustness.proxy.rules import Rule
from robustness.undo import Undo
from themis import ThemisClient, ThemisError
from tools import tree
from tools.cluster import process
from tools.cluster.process import kill
from tools.cluster.state import NodeState

LOST: Final = "standby: writes lost with the primary site"
WRITABLE: Final = "standby: writable after the promotion command"
_LINK: Final = Rule(delay_ms=30)
_PROXY_OFFSET: Final = 3
_WRITERS: Final = 4
_LOAD_S: Final = 5.0
_BATCH: Final = 500


class _Round(NamedTuple):
    lost: int
    lost_s: float
    writable_s: float


def run(bench: Bench) -> list[Figure]:
    """Cut off three primary nodes under load, kill them, and promote three standby nodes."""
    rounds = []
    for number in range(bench.effort.rounds):
        rounds.append(last := _lose_site(bench.scratch / str(number)))
        bench.say(
            f"lost {last.lost} writes, {last.lost_s:.3f} s before the cut; writable after {last.writable_s:.1f} s"
        )
    return [
        _figure(LOST, [one.lost_s for one in rounds], 1),
        _figure(WRITABLE, [one.writable_s for one in rounds], 30),
    ]


def _figure(name: str, seconds: list[float], limit_s: float) -> Figure:
    series = Series("rounds", "s", tuple(seconds))
    return Figure(name, statistics.median(seconds), "s", Threshold(limit_s, at_least=False), (series,))


def _lose_site(directory: Path) -> _Round:
    with ExitStack() as stack:
        undo, links = stack.enter_context(Undo()), list[LinkProxy]()
        state = stack.enter_context(clusters.running(directory, node__datacenter="east")).state
        primary = list(state.nodes)

        def put_behind_link(node: NodeState) -> None:
            node.settings["peer.advertise"] = address = f"127.0.0.1:{int(node.settings['peer.port']) + _PROXY_OFFSET}"
            links.append(link := LinkProxy(address, node.peer, directory / f"{node.id}.link", undo))
            link.start()
            stack.callback(link.stop)
            link.set(_LINK)

        status, body = process.ask(primary[0], "PUT", "/api/admin/primary", {"datacenter": "east"})
        if status != 200:
            raise servers.ServerError(f"the primary was not set: {body!r}")
        standby = add_site(state, "west", ["node-4", "node-5", "node-6"], primary[0], put_behind_link)
        db = stack.enter_context(ThemisClient([node.endpoint for node in state.nodes], timeout=120))
        db.put("document", "writes", "first", {})
        acknowledged_s, cut_s = _write_until_cut(primary, links)
        for node in primary:
            kill(node)
        for link in links:
            link.reset()  # drops what it held
            link.set(_LINK)
        began_s = time.monotonic()
        command = ["recover", "promote", "--data", standby[0].data, "--yes-data-may-be-lost"]
        done = subprocess.run([tree.VENV / "bin/themis-server", *command], capture_output=True, text=True, check=False)
        if done.returncode:
            raise servers.ServerError(done.stderr)
        db.batch_put("document", "writes", {str(uuid4()): {} for _ in range(100)}).raise_for_errors()  # in all shards
        writable_s = time.monotonic() - began_s
        lost_s = _lost(db, acknowledged_s)
        return _Round(len(lost_s), max(cut_s - min(lost_s, default=cut_s), 0), writable_s)


def _write_until_cut(primary: list[NodeState], links: list[LinkProxy]) -> tuple[dict[str, float], float]:
    """Return when each write was acknowledged, and when the last link was cut, with all that was in flight on it."""
    acknowledged_s, ended = dict[str, float](), threading.Event()
    with ThemisClient([node.endpoint for node in primary], datacenter="east") as db, ThreadPoolExecutor() as pool:

        def write() -> None:
            while not ended.is_set():
                with suppress(ThemisError):  # a write that failed cannot be lost
                    db.put("document", "writes", key := str(uuid4()), {"text": "x" * 200})
                    acknowledged_s[key] = time.monotonic()

        writers = [pool.submit(write) for _ in range(_WRITERS)]
        time.sleep(_LOAD_S)
        for link in reversed(links):  # that of the node which is promoted goes last
            link.set(Rule(stalled=True))
        cut_s = time.monotonic()
        ended.set()
        for writer in writers:
            writer.result()
    if not acknowledged_s:
        raise servers.ServerError("no write was acknowledged")
    return acknowledged_s, cut_s


def _lost(db: ThemisClient, acknowledged_s: dict[str, float]) -> list[float]:
    keys = list(acknowledged_s)
    batches = [keys[start : start + _BATCH] for start in range(0, len(keys), _BATCH)]
    found = [document for batch in batches for document in db.batch_get("document", "writes", batch)]
    return [acknowledged_s[key] for key, document in zip(keys, found, strict=True) if document is None]
