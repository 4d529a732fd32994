"""One node with the PostgreSQL port and the namespace `store`, for all clients; and a real PostgreSQL."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import httpx
import psycopg
import pytest

import themis
from benchmarks.peers import postgres
from benchmarks.peers.peer import PeerMissingError
from server.tests.process import Fleet
from tools import ports
from tools.waiting import wait_for

CURSORS_MAX = 8


class Served(NamedTuple):
    endpoint: str
    port: int

    @property
    def url(self) -> str:
        return f"postgresql://ann@127.0.0.1:{self.port}/store"

    def wait_for_states(self, *states: str) -> None:
        def listed() -> list[str]:
            return [one["state"] for one in httpx.get(f"{self.endpoint}/query/running", timeout=60).json()["items"]]

        wait_for(lambda: listed() == list(states), f"queries in the states {states}")


@pytest.fixture(scope="package")
def served(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Served]:
    with Fleet(tmp_path_factory.mktemp("postgres")) as fleet:
        node = fleet.start(settings={"postgres.port": (port := ports.single()), "query.cursors_max": CURSORS_MAX})
        with themis.connect(f"{node.endpoint}/store") as db:
            for name in ("customers", "orders"):
                db.admin.create_collection(name, "relational")
            total = {"type": "number", "x-themis-type": "numeric(9,2)"}
            of_customer = themis.ForeignKeyDefinition(fields=["customer"], references="customers")
            db.admin.set_schema("orders", {"properties": {"total": total}}, foreign_keys=[of_customer])
            db.collection("orders").create_index(["placed", "n"], name="by_day")
            db.collection("customers").put("ann", {"name": "Ann", "tags": ["new"]})
            for n in range(1, 6):
                order = {"n": n, "customer": "ann", "total": n + 0.5, "placed": f"2024-01-0{n}", "paid": n > 3}
                db.collection("orders").put(f"o{n}", order)
        yield Served(node.endpoint, port)
        fleet.check_logs()


@pytest.fixture
def vacant(served: Served) -> Iterator[None]:
    """The namespace `vacant`, whose table `orders` has no rows and no schema."""
    with themis.connect(f"{served.endpoint}/vacant") as db:
        db.admin.create_collection("orders", "document")
        yield
        db.admin.drop_namespace("vacant", force=True)


@pytest.fixture
def connection(served: Served) -> Iterator[psycopg.Connection]:
    with psycopg.connect(served.url, autocommit=True) as made:
        yield made


@pytest.fixture(scope="package")
def reference() -> Iterator[psycopg.Connection]:
    # Not in pytest's folder, which PostgreSQL's own user cannot enter.
    with tempfile.TemporaryDirectory() as folder:
        try:
            with postgres.started(Path(folder)) as server, psycopg.connect(server.url(), autocommit=True) as made:
                made.execute("SET client_encoding = 'UTF8'")
                yield made
        except PeerMissingError as error:
            pytest.skip(str(error))
