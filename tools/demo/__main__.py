"""`python -m tools.demo`: the program behind `./themis demo`."""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import os
import signal
import subprocess
import sys
import threading
import time
import webbrowser
from collections.abc import Callable, Coroutine
from dataclasses import replace
from functools import partial
from pathlib import Path
from types import FrameType

from themis import AsyncThemisClient
from themis.errors import ThemisError
from tools import tree
from tools.cluster import forming, process, state
from tools.cluster.state import ClusterError
from tools.demo import NAMESPACE, address, load, preflight, queries, report, saved
from tools.demo.dataset import DatasetError
from tools.demo.entities import AIRPORTS, TABLES, EdgeEndpoints, airport_codes
from tools.progress import seconds

_INTERRUPTED = 130
_UNREAD = 141
_Fill = Callable[[list[str]], Coroutine[None, None, None]]


def main(arguments: list[str] | None = None) -> int:
    """Run the demo; returns the exit status."""
    parser = argparse.ArgumentParser(prog="python -m tools.demo")
    parser.add_argument("--data", type=Path, required=True)
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--nodes", type=int, default=1)
    parser.add_argument("--once", action="store_true")
    parser.add_argument("--open", action="store_true")
    parser.add_argument("--uuids", action="store_true")
    parser.add_argument("--source", type=Path, help="directory with alternative CSV files in the same format")
    options = parser.parse_args(arguments)
    # Treat SIGTERM and a closed terminal like Ctrl-C, so that the node shuts down cleanly.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # as under nohup
        signal.signal(signal.SIGHUP, _hang_up)
    fill = partial(_fill, source=options.source, unnamed=options.uuids)
    try:
        if options.nodes == 1:
            return _run(options.data, options.port, fill, once=options.once, opens=options.open)
        return _run_cluster(options.data, options.port, options.nodes, fill, once=options.once, opens=options.open)
    except process.ExitedError as error:
        print(f"\n{error}\nTo use another directory or port: ./themis demo --data DIR --port N", file=sys.stderr)
    except (preflight.PreflightError, ClusterError, TimeoutError, load.LoadError, DatasetError) as error:
        print(f"\n{error}", file=sys.stderr)
    except ThemisError as error:
        print(f"\n{load.explain(error, options.data)}", file=sys.stderr)
    except KeyboardInterrupt:
        print("\nInterrupted; the node is stopped. The next run resumes loading.", file=sys.stderr)
        return _INTERRUPTED
    except BrokenPipeError:  # the reader closed the pipe; the node is already stopped
        return _UNREAD
    return 1


def _run(data: Path, port: int, fill: _Fill, *, once: bool, opens: bool) -> int:
    begun = time.monotonic()
    preflight.require_port(port)
    preflight.require_space(data)
    log = tree.LOGS / "demo-node.log"
    sql_port = preflight.postgres_port(port)
    with process.running_node(data, port, log, settings={forming.POSTGRES_PORT: sql_port}) as server:
        print(f"A node with one replica of each shard is ready after {seconds(time.monotonic() - begun)}.", flush=True)
        endpoints = [f"http://{process.HOST}:{port}"]
        asyncio.run(fill(endpoints))
        if once:
            print("\nStopping the node (--once) ...", flush=True)
        else:
            with address.noted(endpoints):
                _invite(endpoints, data, opens=opens, sql_port=sql_port)
                _wait(server)
    if server.returncode != 0:
        print(f"The server exited with status {server.returncode}; its log is {log}", file=sys.stderr)
        return 1
    print("The node is stopped.")
    return 0


def _run_cluster(data: Path, port: int, nodes: int, fill: _Fill, *, once: bool, opens: bool) -> int:
    begun = time.monotonic()
    plan = forming.Plan(directory=data, nodes=nodes, shards=0, base_port=port, replicas=min(nodes, 3))
    plan = replace(plan, postgres_port=preflight.postgres_port(port))
    if not plan.encrypted:  # which would need a backup key
        plan = replace(
            plan, settings={"backup.destination": str(data.absolute() / "backups"), "backup.interval_s": "86400"}
        )
    try:
        cluster = forming.up(plan, lambda line: print(line, flush=True))
        print(
            f"{len(cluster.nodes)} nodes with {cluster.replicas} replicas per shard are ready after "
            f"{seconds(time.monotonic() - begun)}."
        )
        endpoints = [member.endpoint for member in cluster.nodes]
        asyncio.run(fill(endpoints))
        if not once:
            with address.noted(endpoints), contextlib.suppress(KeyboardInterrupt):
                sql_port = int(cluster.nodes[0].settings.get(forming.POSTGRES_PORT, 0))
                _invite(endpoints, data, opens=opens, sql_port=sql_port)
                signal.pause()
    finally:
        if (data / state.FILE).exists():
            with contextlib.suppress(OSError):  # the output may be closed
                print("\nStopping all nodes ...", flush=True)
            forming.stop_all(state.load(data))  # `./themis cluster` may have changed it
    print("All nodes are stopped.")
    return 0


async def _fill(endpoints: list[str], *, source: Path | None, unnamed: bool) -> None:
    codes = airport_codes(data=source)
    async with AsyncThemisClient(endpoints, namespace=NAMESPACE, timeout=60) as db:
        if len(endpoints) == 1:  # with the default of three, all shards would be degraded
            await db.admin_set_replicas(1)
        airports = await load.airports_of(db, unnamed=unnamed)
        ends, tables = EdgeEndpoints(codes, airports), [airports if table is AIRPORTS else table for table in TABLES]
        if all([await load.count(db, table) == table.count for table in tables]):
            print("The data is already loaded; nothing to do.")
        else:
            print("Loading nycflights13 through the Python SDK, in batches:", flush=True)
        results = [await load.load(db, table, ends, source=source) for table in tables]
        print(f"\nCounted on the server:\n{report.counts(results)}")
        if ends.unknown:
            print(f"\n{report.unknown_airports(ends.unknown)}")
        if not airports.is_named and not unnamed:
            print(f"\n{report.UNNAMED}")
        await load.read_back(db, airports, source=source)
        print("\nA sample was read back and matches the files. Four example queries:", flush=True)
        async for answer in queries.answers(db):
            print(f"\n{answer}", flush=True)
        await saved.save(db)


def _invite(endpoints: list[str], data: Path, *, opens: bool, sql_port: int) -> None:
    print("\n" + report.next_steps(endpoints, data, sql_port), flush=True)
    if opens:  # some browsers do not return until they are closed
        threading.Thread(target=_open, args=[report.console(endpoints)], daemon=True).start()


def _open(link: str) -> None:
    if not webbrowser.open(link):
        print(f"No browser could be started; open {link} yourself.", file=sys.stderr)


def _hang_up(number: int, _frame: FrameType | None) -> None:
    """Stop as on Ctrl-C, but only once: both the shell and the kernel signal a closed terminal."""
    signal.signal(number, signal.SIG_IGN)
    raise KeyboardInterrupt


def _wait(server: subprocess.Popen[bytes]) -> None:
    """Wait until the server ends, or until Ctrl-C."""
    try:
        server.wait()
    except KeyboardInterrupt:
        print("\nStopping the node ...", flush=True)


if __name__ == "__main__":
    # A closed pipe (| head) must not prevent a clean shutdown.
    signal.signal(signal.SIGPIPE, signal.SIG_IGN)
    os.chdir(tree.ROOT)
    status = main()
    if status == _UNREAD:  # Python would try again to write what is left
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    sys.exit(status)
