"""A collection of each model is exported and imported on a real node, and comes back as what it was."""

from __future__ import annotations

import importlib.util
import math
from collections.abc import Callable, Iterator
from itertools import count
from pathlib import Path
from typing import Any

import msgspec
import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from clients.python.tests.files.test_round_trip import FLOATS, TEXTS, comparable
from themis import ThemisClient
from themis_cli.files import series
from themis_cli.files.writers import WRITERS
from themis_cli.main import main
from tools.matrices import is_sampled

pytestmark = pytest.mark.skipif(
    importlib.util.find_spec("themis_server") is None, reason="themis-server is not installed"
)

Themis = Callable[..., str]
FORMATS = pytest.mark.parametrize("form", [form for form in WRITERS if form not in ("tsv", "json")])
_numbers = count()


@pytest.fixture
def db(endpoint: str, namespace: str) -> Iterator[ThemisClient]:
    with ThemisClient([endpoint], namespace=namespace) as client:
        yield client


@pytest.fixture
def themis(
    endpoint: str, namespace: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> Themis:
    """themis("import", ...) runs in this process, and returns what it wrote to standard error."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))

    def run(*arguments: str, status: int = 0) -> str:
        ended = main([*arguments, "--url", endpoint, "--namespace", namespace])
        said = capfd.readouterr().err
        assert ended == status, said
        return said

    return run


def contents(db: ThemisClient, name: str) -> Any:
    collection = db.get_collection(name)
    points = db.query_points(name, unit="ns") if collection.model == "timeseries" else []
    return comparable(
        {
            "model": (collection.model, collection.options),
            "documents": {entity.urn.uuid: [entity.name, entity.doc] for entity in db.iterate(name)},
            "indexes": [(index.name, index.type, index.fields, index.sparse) for index in db.list_indexes(name)],
            "points": msgspec.to_builtins(points),
        }
    )


def copied(themis: Themis, name: str, form: str) -> str:
    assert "Not preserved" not in themis("export", f"{name}.{form}", "-c", name)
    themis("import", f"{name}.{form}", "-c", f"{name}-copy", "--yes")
    return f"{name}-copy"


@pytest.mark.slow
@FORMATS
def test_tables_edges_and_vectors_keep_their_model(form: str, themis: Themis, db: ThemisClient) -> None:
    db.create_collection("invoices", "relational", description="Sent")
    db.put("relational", "invoices", "2024,1", {"year": 2024, "number": 1, "total": "older than the schema"})
    schema = {"properties": {"total": {"type": "number"}, "paid": {"default": False}}}
    db.set_schema("invoices", schema, primary_key=["year", "number"], checks={"positive": "NEW.number > 0"})
    db.create_index("invoices", ["total"], sparse=True)
    for number in (1, 10):
        db.insert("relational", "invoices", {"year": 2025, "number": number, "total": 1.5})
    db.put("graph", "corrects", "007", {"_from": "invoices/2025,10", "_to": "invoices/2025,1"})
    db.put("document", "links", "a", {"_from": "invoices/2025,10", "_to": "invoices/2025,1"})
    db.put("vector", "texts", "1e5", {"embedding": [0.1 + 0.2, 1e-30, 1]})

    for name in ("invoices", "corrects", "links", "texts"):
        assert contents(db, copied(themis, name, form)) == contents(db, name)

    table = db.get_schema("invoices-copy")
    assert (table.schema, table.primary_key, table.checks) == (
        schema,
        ["year", "number"],
        {"positive": "NEW.number > 0"},
    )


POINTS = st.dictionaries(
    st.integers(-(2**63), 2**63 - 2) | st.integers(1_772_323_200 * 10**9, 1_772_323_200 * 10**9 + 5),
    st.fixed_dictionaries(
        {"n": st.integers(-(2**63), 2**63 - 1)},
        optional={"host": TEXTS, "x": FLOATS | st.sampled_from([math.inf, -math.inf]), "_key": st.booleans()},
    ),
    min_size=1,
    max_size=4,
)
TAGS = st.dictionaries(st.sampled_from(["host", "time", "a,b=\\"]), TEXTS | st.just("/var"), max_size=3)


@FORMATS
@settings(max_examples=3 if is_sampled() else 25, suppress_health_check=list(HealthCheck))
@given(some=st.lists(st.tuples(TAGS, POINTS), min_size=1, max_size=3))
def test_points_come_back_to_the_nanosecond(
    form: str, themis: Themis, db: ThemisClient, some: list[tuple[dict[str, str], dict[int, Any]]]
) -> None:
    name = f"series{next(_numbers)}"
    for tags, points in some:
        db.append_points(name, [{"time": time, **fields} for time, fields in points.items()], tags=tags, unit="ns")
    assert contents(db, copied(themis, name, form)) == contents(db, name)


def test_series_keep_their_documents_however_many_reads_their_points_take(
    themis: Themis, db: ThemisClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(series, "_POINTS_PER_READ", 4)
    times = [-1, 0, 1, 2, 3, 4, 1000, 61_000, 3_600_000, 86_400_000, 86_400_001, 10**12]
    for tags in ({"mount": "/", "host": "a"}, {"host": "b"}, {}):
        db.append_points("disk", {"time": times, "free": range(len(times))}, tags=tags)
    for entity in list(db.iterate("disk")):
        db.patch("timeseries", "disk", entity.urn.uuid, {"dc": "fra", "racks": [7]})
    db.patch("timeseries", "disk", "host=b", {"host": "renamed"})
    db.put("timeseries", "disk", "without points", {"host": "c"})

    assert contents(db, copied(themis, "disk", "csv")) == contents(db, "disk")


def test_a_invalid_point_costs_no_other(themis: Themis, db: ThemisClient) -> None:
    Path("p.csv").write_text("_time,tags.id,fields.time\n2026-01-01T00:00:01Z,7,1\n1000-01-01T00:00:00Z,7,2\n")
    assert "row 3" in themis("import", "p.csv", "-c", "p", status=1)
    (found,) = db.query_points("p", unit="s")
    assert (found.tags, found.time, found.values) == ({"id": "7"}, [1_767_225_601], {"time": [1]})


def test_a_definition_goes_with_its_file(themis: Themis, db: ThemisClient) -> None:
    db.put("vector", "texts", "a", {"embedding": [1]})
    db.put("document", "notes", "a", {"due": None})
    assert "Not preserved: the collection's model (vector)" in themis("export", "-c", "texts")
    themis("export", "x.csv", "-c", "texts")
    themis("import", "x.csv", "x.csv.collection.json", "-c", "both")
    assert contents(db, "both") == contents(db, "texts")
    assert "Not preserved: due: null" in themis("export", "x.csv", "-c", "notes", "--overwrite")
    assert not Path("x.csv.collection.json").exists()


def test_an_index_keeps_its_scope(themis: Themis, db: ThemisClient) -> None:
    db.put("document", "tickets", "t1", {"owner": "ada"})
    db.create_index("tickets", ["owner"], scope="global")
    assert [index.scope for index in db.list_indexes(copied(themis, "tickets", "jsonl"))] == ["global"]


def test_a_unique_index_goes_with_its_file_and_rejects_rows(themis: Themis, db: ThemisClient) -> None:
    db.put("document", "users", "ada", {"email": "a"})
    db.create_index("users", ["email"], unique=True)
    themis("export", "users.jsonl", "-c", "users")
    themis("import", "users.jsonl", "-c", "copy")
    assert [(index.unique, index.state) for index in db.list_indexes("copy")] == [(True, "ready")]
    Path("more.csv").write_text("_key,email\nbob,b\neve,a\ncem,c\n")
    assert 'copy/ada already has email = "a"' in themis("import", "more.csv", "-c", "copy", status=1)
    assert db.query("FOR u IN copy SORT u._key RETURN u._key") == ["ada", "bob", "cem"]


def test_rows_without_keys_are_named_by_the_primary_key(themis: Themis, db: ThemisClient) -> None:
    db.create_collection("t", "relational")
    db.set_schema("t", {}, primary_key=["a", "b"])
    Path("t.csv").write_text('a,b\n"x,y",1\n')
    themis("import", "t.csv", "-c", "t")
    themis("import", "t.csv", "-c", "t", "--key", "a", "b")
    assert [entity.name for entity in db.iterate("t")] == ["x%2Cy,1"]


@pytest.mark.slow
def test_an_import_that_stores_nothing_fails(themis: Themis, db: ThemisClient) -> None:
    db.create_collection("empty", "document")
    for form in WRITERS:
        themis("export", f"e.{form}", "-c", "empty")
        themis("import", f"e.{form}", "-c", f"empty-{form}")
        assert contents(db, f"empty-{form}") == contents(db, "empty")
        Path(f"e.{form}.collection.json").unlink()
        assert f"e.{form}" in themis("import", f"e.{form}", "-c", "copy", status=1)
    Path("dump").mkdir()
    Path("dump/a.structure.json").write_text('{"parameters": {"name": "a"}}')
    assert "Nothing was stored" in themis("import", "dump", status=1)
    assert "has no collection b" in themis("import", "dump", "-c", "b", status=1)
