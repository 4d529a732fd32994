"""`python -m benchmarks.database_copy`: time `themis import` of a PostgreSQL database against `pg_dump | psql`."""

from __future__ import annotations

import argparse
import os
import resource
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Final

from benchmarks import process, servers
from benchmarks.peers import postgres
from tools import previous
from tools.previous import PreviousRelease

_ORDERS_PER_CUSTOMER: Final = 10
_SHOP: Final = """
CREATE TABLE customers (id serial PRIMARY KEY, email text NOT NULL UNIQUE, name text, active boolean, tags text[]);
CREATE TABLE orders (id bigserial PRIMARY KEY, customer int NOT NULL, total numeric(10, 2) CHECK (total >= 0),
    placed timestamptz NOT NULL, note text);
INSERT INTO customers (email, name, active, tags)
    SELECT n || '@example.org', md5(n::text), n % 9 > 0, '{{new,retail}}' FROM generate_series(1, {customers}) n;
INSERT INTO orders (customer, total, placed, note)
    SELECT 1 + n % {customers}, n % 9999 / 100.0, to_timestamp(1.7e9 + n), CASE WHEN n % 2 = 0 THEN md5(n::text) END
    FROM generate_series(1, {orders}) n;
CREATE INDEX ON orders (customer);
ALTER TABLE orders ADD FOREIGN KEY (customer) REFERENCES customers"""
_TABLE_ROWS: Final = 100
_TABLE: Final = """
CREATE TABLE t{n} (id serial PRIMARY KEY, slug text NOT NULL UNIQUE, parent int REFERENCES t{parent},
    weight int CHECK (weight >= 0), created timestamptz NOT NULL, note text);
CREATE INDEX ON t{n} (parent);
CREATE INDEX ON t{n} (created);
INSERT INTO t{n} (slug, parent, weight, created, note)
    SELECT 's' || i, 1 + i / 2, i % 7, to_timestamp(1.7e9 + i), md5(i::text) FROM generate_series(1, {rows}) i"""
_COMMAND: Final = """import resource, sys; from {module} import main
status = main(); print(resource.getrusage(resource.RUSAGE_SELF).ru_maxrss); sys.exit(status)"""


def main(arguments: Sequence[str]) -> int:
    """Copy one database in each way, and print the elapsed time, and the CPU time and peak memory of the processes."""
    parser = argparse.ArgumentParser(prog="python -m benchmarks.database_copy", description=main.__doc__)
    shapes = parser.add_mutually_exclusive_group()
    shapes.add_argument("--customers", type=int, default=100_000, metavar="N", help="each has ten orders")
    shapes.add_argument("--tables", type=int, metavar="N", help="instead, so many small tables with constraints")
    parser.add_argument("--previous", action="store_true", help="also copy with the previous release")
    options = parser.parse_args(arguments)
    statements = [_SHOP.format(customers=options.customers, orders=options.customers * _ORDERS_PER_CUSTOMER)]
    if options.tables:
        statements = [_TABLE.format(n=n, parent=n // 2, rows=_TABLE_ROWS) for n in range(options.tables)]
    release = previous.prepare() if options.previous else None
    with tempfile.TemporaryDirectory() as folder, postgres.started(Path(folder)) as source:
        source.execute(*statements, "VACUUM ANALYZE", "CREATE DATABASE copy")
        print(f"{'seconds':16}{'elapsed':>10}{'client':>10}{'postgres':>10}{'themis':>10}")
        costs = {"pg_dump | psql": _measure("pg_dump | psql", partial(source.copy_to, "copy"), [source.pid])}
        if release is not None:
            costs[release.version] = _copy(source.url(), source.pid, Path(folder) / "previous", release)
        ours = _copy(source.url(), source.pid, Path(folder) / "themis")
    for name, theirs in costs.items():
        print(f"relative to {name}: {ours[0] / theirs[0]:.2f} times as long, {ours[1] / theirs[1]:.2f} times the CPU")
    return 0


def _copy(url: str, source_pid: int, data: Path, release: PreviousRelease | None = None) -> tuple[float, float]:
    """Measure `themis import` into a new node, both of this tree or of a release."""
    environment = os.environ | ({"PYTHONPATH": str(release.home / "clients/python/src")} if release else {})
    module = "themis.cli" if release else "themis_cli.main"
    with servers.themis(data, release.program if release else None) as node:
        command = [
            sys.executable,
            "-c",
            _COMMAND.format(module=module),
            "import",
            url,
            "--url",
            f"http://{servers.HOST}:{node.port}",
        ]
        peak_kib = 0

        def copy() -> None:
            nonlocal peak_kib
            done = subprocess.run(command, stdout=subprocess.PIPE, env=environment, check=True, text=True)
            peak_kib = int(done.stdout.split()[-1])

        process.wait_until_quiet(node.pid)
        cost = _measure(release.version if release else "themis import", copy, [source_pid, node.pid])
        peaks = ", ".join(str(size >> 20) for size in process.peak_bytes(node.pid))
        print(f"{'':16}peak MiB: client {peak_kib >> 10}; node and workers {peaks}")
        return cost


def _measure(name: str, copy: Callable[[], object], pids: Sequence[int]) -> tuple[float, float]:
    """Print a row, and return the elapsed time and the total CPU time."""
    before, started = _cpu_s(pids), time.monotonic()
    copy()
    elapsed_s = time.monotonic() - started
    spent = [after - earlier for after, earlier in zip(_cpu_s(pids), before, strict=True)]
    print(f"{name:16}" + "".join(f"{seconds:10.2f}" for seconds in [elapsed_s, *spent]), flush=True)
    return elapsed_s, sum(spent)


def _cpu_s(pids: Sequence[int]) -> list[float]:
    process.wait_until_quiet(pids[0])  # until PostgreSQL's backends have ended and been counted
    clients = resource.getrusage(resource.RUSAGE_CHILDREN)
    return [clients.ru_utime + clients.ru_stime, *map(process.cpu_s, pids)]


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
