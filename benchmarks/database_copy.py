"""`python -m benchmarks.database_copy`: time `themis import` of a PostgreSQL database against `pg_dump | psql`."""

from __future__ import annotations

import argparse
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


def main(arguments: Sequence[str]) -> int:
    """Copy one database both ways, and print the elapsed time and the CPU time of each process."""
    parser = argparse.ArgumentParser(prog="python -m benchmarks.database_copy", description=main.__doc__)
    parser.add_argument("--customers", type=int, default=100_000, metavar="N", help="each has ten orders")
    customers = parser.parse_args(arguments).customers
    with (
        tempfile.TemporaryDirectory() as folder,
        postgres.started(Path(folder)) as source,
        servers.themis(Path(folder) / "themis") as node,
    ):
        shop = _SHOP.format(customers=customers, orders=customers * _ORDERS_PER_CUSTOMER)
        source.execute(shop, "VACUUM ANALYZE", "CREATE DATABASE copy")
        command = [str(Path(sys.executable).with_name("themis")), "import", source.url()]
        command += ["--url", f"http://{servers.HOST}:{node.port}"]
        print(f"{'seconds':16}{'elapsed':>10}{'client':>10}{'postgres':>10}{'themis':>10}")
        theirs = _measure("pg_dump | psql", partial(source.copy_to, "copy"), [source.pid])
        copy = partial(subprocess.run, command, stdout=subprocess.DEVNULL, check=True)
        ours = _measure("themis import", copy, [source.pid, node.pid])
    print(f"themis import takes {ours[0] / theirs[0]:.1f} times as long, and {ours[1] / theirs[1]:.1f} times the CPU")
    return 0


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
