"""Fixtures for copies of databases: one node and one PostgreSQL for all of them, and the command."""

from __future__ import annotations

import json
import re
import tempfile
from collections.abc import Callable, Iterator
from decimal import Decimal
from pathlib import Path
from typing import Any
from urllib.request import urlopen

import psycopg
import pytest

from benchmarks.peers import postgres
from benchmarks.peers.peer import PeerMissingError
from themis import ThemisClient
from themis.errors import api_error
from themis_cli.main import main
from tools import scratch_node

Copy = Callable[..., str]


@pytest.fixture(scope="package")
def endpoint() -> Iterator[str]:
    with scratch_node.running("copies") as url:
        yield url


@pytest.fixture(scope="package")
def database_server() -> Iterator[postgres.Server]:
    # Not in pytest's folder, which PostgreSQL's own user cannot enter.
    with tempfile.TemporaryDirectory() as folder:
        try:
            with postgres.started(Path(folder)) as server:
                yield server
        except PeerMissingError as error:
            pytest.skip(str(error))


@pytest.fixture
def url(database_server: postgres.Server, namespace: str) -> str:
    with psycopg.connect(database_server.url(), autocommit=True) as connection:
        connection.execute(f'CREATE DATABASE "{namespace}"')
    return database_server.url(namespace)


@pytest.fixture
def db(endpoint: str, namespace: str) -> Iterator[ThemisClient]:
    with ThemisClient([endpoint], namespace=namespace) as client:
        yield client


@pytest.fixture
def copy(
    endpoint: str, namespace: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> Copy:
    """copy(source, ...) runs themis import in this process and an empty folder, and returns all that it printed."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))

    def run(*arguments: str, status: int = 0) -> str:
        ended = main(["import", *arguments, "--yes", "--url", endpoint, "--namespace", namespace])
        said = "".join(capfd.readouterr())
        assert ended == status, said
        return said

    return run


@pytest.fixture
def split(monkeypatch: pytest.MonkeyPatch) -> None:
    """A schema change holds one collection or graph."""
    start = ThemisClient.start_schema_change

    def start_small(client: ThemisClient, **body: Any) -> Any:
        if len(body["collections"]) + len(body["graphs"]) > 1:
            raise api_error(413, {"code": "transaction_too_large"}, attempts=1, request_id="-")
        return start(client, **body)

    monkeypatch.setattr(ThemisClient, "start_schema_change", start_small)


def requests_of(db: ThemisClient, operation: str) -> int:
    """How many requests of an operation the node has answered."""
    with urlopen(f"{db.endpoints[0]}/metrics") as metrics:
        return int(
            sum(map(float, re.findall(rf'requests_total{{operation="{operation}".* (\S+)', metrics.read().decode())))
        )


def stored(db: ThemisClient, collection: str) -> dict[str, Any]:
    """Read a small collection by key, without the SDK, and with fractions as decimals."""
    with urlopen(f"{db.endpoints[0]}/namespaces/{db.namespace}/collections/{collection}/entities?limit=1000") as page:
        items = json.load(page, parse_float=Decimal)["items"]
    return {item.get("name") or item["urn"][-36:]: item["doc"] for item in items}


def names(db: ThemisClient) -> set[str]:
    return {collection.name for collection in db.list_collections()}


def omitted(said: str) -> set[str]:
    """What the command has left out, without the reasons."""
    return {line.split(": ")[1] for line in said.splitlines() if line.startswith("Left out: ")}
