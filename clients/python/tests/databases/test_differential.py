"""A copy answers questions and judges writes as its source does, or says that it does not."""

from __future__ import annotations

import sqlite3
from collections.abc import Iterator, Sequence
from contextlib import closing
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import Any

import psycopg
import pytest
from msgspec.structs import replace

import themis
from clients.python.tests.databases import differential_cases as cases
from clients.python.tests.databases.conftest import Copy
from clients.python.tests.databases.differential import ColumnType, Comparison, Constrained, Source, Tally
from clients.python.tests.databases.differential_sources import MongoSource, SqlSource
from server.tests import mongodb
from themis_cli.databases import relational, sqlite
from themis_cli.files.timestamps import encode_timestamp
from tools import matrices

pytestmark = pytest.mark.filterwarnings("ignore::themis.QueryWarning")

SOURCES = {
    "postgres": (cases.POSTGRES_TYPES, cases.POSTGRES_CONSTRAINED),
    "sqlite": (cases.SQLITE_TYPES, cases.SQLITE_CONSTRAINED),
    "mongo": (cases.MONGO_TYPES, cases.MONGO_CONSTRAINED),
}


@pytest.fixture
def postgres_source(url: str) -> Iterator[tuple[Source, str]]:
    with psycopg.connect(url, autocommit=True) as connection:
        connection.execute(cases.POSTGRES_SETUP)
        yield SqlSource(connection), url


@pytest.fixture
def sqlite_source(tmp_path: Path) -> Iterator[tuple[Source, str]]:
    with closing(sqlite3.connect(tmp_path / "source.db", isolation_level=None)) as connection:
        connection.executescript("PRAGMA foreign_keys = on; PRAGMA synchronous = off")
        yield SqlSource(connection), str(tmp_path / "source.db")


@pytest.fixture
def mongo_source(tmp_path: Path) -> Iterator[tuple[Source, str]]:
    with mongodb.running(tmp_path) as client:
        assert client.address is not None
        yield MongoSource(client.shop), f"mongodb://127.0.0.1:{client.address[1]}/shop"


@pytest.fixture
def compare(request: pytest.FixtureRequest, copy: Copy, endpoint: str, namespace: str) -> Any:
    def run(
        name: str, types: Sequence[ColumnType], constrained: Sequence[Constrained], size: int, *flags: str
    ) -> Tally:
        source, argument = request.getfixturevalue(f"{name}_source")
        [seed] = matrices.seeds(1)
        with themis.connect(endpoint, namespace=namespace) as db:
            tally = Comparison(source, db, seed, size).run(types, constrained, partial(copy, argument, *flags))
        with request.getfixturevalue("capfd").disabled():
            print(f"\n{request.node.name}, seed {seed}: {tally}")
        return tally

    return run


@pytest.mark.slow
@pytest.mark.core
@pytest.mark.parametrize("name", SOURCES)
def test_a_sample(name: str, compare: Any) -> None:
    types, constrained = (
        [some[0], *(some[(matrices.ROTATION + at) % (len(some) - 1) + 1] for at in range(more))]
        for some, more in zip(SOURCES[name], (2, 1), strict=True)
    )
    compare(name, types, constrained, 2).check()


@pytest.mark.full
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("name", SOURCES)
def test_every_type_and_constraint(name: str, compare: Any) -> None:
    compare(name, *SOURCES[name], 10).check()


@pytest.mark.slow
@pytest.mark.parametrize("name", ["postgres", "sqlite"])
def test_times_that_are_assumed_to_be_utc_compare_with_date_functions(name: str, compare: Any) -> None:
    def without_zone(moment: datetime) -> str:
        return cases.sqlite_time(moment.replace(tzinfo=None))

    tally = compare(name, [ColumnType("utc", "timestamp", cases.INSTANTS, bind=without_zone)], [], 6, "--assume-utc")
    tally.check()
    assert tally.counts.keys() == {"questions", "writes"}
    assert "Note:" not in tally.report


@pytest.mark.slow
@pytest.mark.parametrize("fault", ["lost digits", "no report", "no uniqueness"])
def test_a_planted_fault_is_found(fault: str, compare: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    index, wanted = relational._index, "binary_data" if fault == "no report" else "naive"
    monkeypatch.setattr(
        *{
            "lost digits": (sqlite, "_timestamp", lambda _, text: encode_timestamp(text[:19])),
            "no report": (relational, "difference_notes", lambda _: []),
            "no uniqueness": (relational, "_index", lambda *given: replace(index(*given), unique=False)),
        }[fault]
    )
    found = compare("sqlite", [one for one in cases.SQLITE_TYPES if one.name == wanted], [], 1).unexplained
    assert any(one.startswith("insert" if fault == "no uniqueness" else "FOR") for one in found)
