"""A full backup beside pg_dump of the same documents, and its restore beside our own bulk load. One server each."""

from __future__ import annotations

import contextlib
import http.client
import json
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from benchmarks import process, servers
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Series, paired_ratio
from benchmarks.load import documents
from benchmarks.load.preload import BATCH, check_batch
from benchmarks.load.rows import Rows
from benchmarks.peers import postgres
from benchmarks.peers.peer import PeerMissingError
from tools import node_keys

_ADMIN = Path(sys.executable).with_name("themis-admin")
_IN_FLIGHT = 4
_UNIT = "documents/s"
_BACKUP = "backup, of pg_dump"


def run(bench: Bench) -> list[Figure]:
    """Load, back up, drop and restore the same documents in every round."""
    keys = documents.uuids(bench.stored)
    bodies = list(documents.batch_put_bodies(keys, BATCH))
    _, _, _, namespace, name, _ = documents.urn(keys[0]).split(":")
    collection, folder = f"/namespaces/{namespace}/collections/{name}", bench.scratch / "backups"
    taken: dict[str, list[float]] = {"bulk load": [], "backup": [], "pg_dump": [], "restore": []}
    with contextlib.ExitStack() as stack:
        node = stack.enter_context(servers.themis(bench.scratch / "node"))
        peer, missing = None, ""
        try:
            peer = stack.enter_context(postgres.started(bench.scratch))
            peer.take(_rows(bench.scratch / "people.tsv", keys))
            peer.execute("VACUUM ANALYZE")
        except PeerMissingError as error:
            peer, missing = None, str(error).splitlines()[0]

        def measure(what: str, work: Callable[[], object]) -> None:
            process.wait_until_quiet(node.pid)
            began_s = time.monotonic()
            work()
            taken[what].append(len(keys) / (time.monotonic() - began_s))

        for number in range(bench.effort.rounds):
            bench.say(f"round {number + 1}: {len(keys):,} documents")
            measure("bulk load", partial(_load, node.port, bodies))
            measure("backup", partial(_admin, node.port, "create", folder))
            if peer is not None:
                measure("pg_dump", partial(peer.dump, bench.scratch / "people.dump"))
            _ask(node.port, "DELETE", collection)
            measure("restore", partial(_admin, node.port, "restore", folder))
            if (count := json.loads(_ask(node.port, "GET", f"{collection}/count"))["count"]) != len(keys):
                raise servers.ServerError(f"{count} of {len(keys)} documents were restored")
            _ask(node.port, "DELETE", collection)
            shutil.rmtree(folder)

    def compare(title: str, ours: str, theirs: str, note: str) -> Figure:
        series = tuple(Series(what, _UNIT, tuple(taken[what])) for what in (ours, theirs))
        return Figure(title, paired_ratio(series[0].rounds, series[1].rounds), "ratio", None, series, note)

    return [
        Figure(_BACKUP, None, "ratio", note=missing)
        if missing
        else compare(_BACKUP, "backup", "pg_dump", "whole commands; both compress and sync (pg_dump -Fc)"),
        compare(
            "restore, of bulk load", "restore", "bulk load", f"prepared batches of {BATCH}, {_IN_FLIGHT} in flight"
        ),
    ]


def _rows(file: Path, keys: list[str]) -> Rows:
    with file.open("wb") as lines:
        lines.writelines(b"%b\t%b\n" % (key.encode(), documents.document(number)) for number, key in enumerate(keys))
    return Rows("people", "", file)


def _load(port: int, bodies: list[bytes]) -> None:
    with ThreadPoolExecutor(_IN_FLIGHT) as pool:
        for answer in pool.map(partial(servers.ask, port, "POST", "/batch/put"), bodies):
            check_batch(*answer)


def _admin(port: int, verb: str, folder: Path) -> None:
    command = [str(_ADMIN), "backup", verb, str(folder), "--endpoint", f"http://{servers.HOST}:{port}"]
    command += [f"--backup-key-file={file}" for file in node_keys.default_backup_keys()]
    ended = subprocess.run(command, capture_output=True, text=True, check=False)
    if ended.returncode:
        raise servers.ServerError(f"backup {verb} failed: {ended.stderr.strip()[-500:]}")


def _ask(port: int, method: str, path: str) -> bytes:
    status, body = servers.ask(port, method, path, b"")
    if status != http.client.OK:
        raise servers.ServerError(f"{method} {path} was answered {status}: {body[:300]!r}")
    return body
