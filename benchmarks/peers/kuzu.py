"""Kuzu, the specialist for graph patterns. It runs in this process, on one thread."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, Final

from benchmarks.load.routes import Route, country
from benchmarks.peers import wheels
from benchmarks.peers.peer import PeerContext

NAME: Final = "Kuzu"
_PACKAGES: Final = ("kuzu==0.11.3",)
_POOL_BYTES: Final = 1 << 30

Cypher = Callable[[str, Mapping[str, Any]], list[Any]]
"""Runs a statement with the parameters that it names, and returns its first column."""


@contextlib.contextmanager
def loaded(setting: PeerContext, airports: int, routes: Sequence[Route]) -> Iterator[Cypher]:
    """Install it if needed, and store a network; raises `PeerMissingError`."""
    kuzu = wheels.imported(setting.programs, "kuzu", _PACKAGES)
    with (
        kuzu.Database(setting.scratch / "kuzu", buffer_pool_size=_POOL_BYTES, max_num_threads=1) as database,
        kuzu.Connection(database, num_threads=1) as connection,
    ):
        connection.execute("CREATE NODE TABLE Airport (n INT64 PRIMARY KEY, country INT64)")
        connection.execute("CREATE REL TABLE Route (FROM Airport TO Airport, airline INT64, km INT64)")
        for table, rows in (("Airport", [(n, country(n)) for n in range(airports)]), ("Route", routes)):
            file = setting.scratch / f"{table}.csv"
            file.write_text("".join(",".join(map(str, row)) + "\n" for row in rows), encoding="ascii")
            connection.execute(f"COPY {table} FROM '{file}' (HEADER = false)")

        def ask(statement: str, params: Mapping[str, Any]) -> list[Any]:
            named = {name: params[name] for name in re.findall(r"\$(\w+)", statement)}
            return [row[0] for row in connection.execute(statement, named)]

        yield ask
