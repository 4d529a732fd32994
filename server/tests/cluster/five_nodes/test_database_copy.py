"""`themis import` copies a database to five nodes, and replaces that copy."""

import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from server.tests.cluster.harness import Cluster
from themis import ThemisClient
from themis.cli import main


@pytest.mark.slow
def test_tables_that_refer_to_each_other(cluster: Cluster, tmp_path: Path, capfd: pytest.CaptureFixture[str]) -> None:
    file, endpoints = tmp_path / "club.db", [node.endpoint for node in cluster.nodes]
    rows = [[n, 1000 - n, f"m{n}"] for n in range(1001)]
    with closing(sqlite3.connect(file)) as source, source:
        for name, other in ("ab", "ba"):
            source.execute(f"CREATE TABLE {name} (id INTEGER PRIMARY KEY, up INT REFERENCES {other}, mail TEXT UNIQUE)")
            source.executemany(f"INSERT INTO {name} VALUES (?, ?, ?)", rows)

    for _ in range(2):
        assert main(["import", str(file), "--replace", *(f"--url={url}" for url in endpoints)]) == 0

    assert all("next_value" in line for line in capfd.readouterr().out.splitlines() if line.startswith("Left out"))
    with ThemisClient(endpoints, timeout=120) as db:
        for name in "ab":
            assert db.query(f"FOR r IN {name} SORT r.id RETURN [r.id, r.up, r.mail]") == rows
            assert db.next_value(name) == 1001
