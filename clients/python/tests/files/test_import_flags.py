"""Repeated flags of the `themis` command."""

from __future__ import annotations

import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from themis_cli.main import main


@pytest.fixture
def shop(tmp_path: Path) -> str:
    with closing(sqlite3.connect(path := tmp_path / "shop.db")) as source:
        source.executescript("CREATE TABLE orders (a); CREATE TABLE lines (a); CREATE TABLE notes (a)")
    return str(path)


def test_every_named_table_is_copied(shop: str, endpoint: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["import", shop, "-c", "orders", "--collection", "lines", "--dry-run", "--url", endpoint]) == 0
    assert sorted(line.partition(":")[0] for line in capsys.readouterr().out.splitlines()) == ["lines", "orders"]


def test_one_missing_table_fails_the_copy(shop: str, endpoint: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["import", shop, "-c", "order", "-c", "lines", "--dry-run", "--url", endpoint]) == 1
    assert "has no collection order." in capsys.readouterr().err


def test_a_file_goes_to_one_collection(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (file := tmp_path / "a.csv").write_text("a,b\n1,2\n")
    assert main(["import", str(file), "-c", "orders", "-c", "lines"]) == 1
    assert "not to both orders and lines" in capsys.readouterr().err


@pytest.mark.parametrize(
    "line",
    [
        "export -c orders --collection lines",
        "shell -c RETURN -c FOR",
        "shell --param a=1 --param a=2",
        "import a.csv --type a=text --type a=number",
        "import a.csv --on-duplicate fail --on-duplicate replace",
        "schema dump --namespace a --namespace b",
    ],
)
def test_a_second_value_is_refused(line: str, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit, match="2"):
        main(line.split())
    assert "is given twice" in capsys.readouterr().err
