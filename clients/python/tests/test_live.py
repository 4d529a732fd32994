"""Both clients against the real server, when it is installed: the everyday calls, end to end."""

from __future__ import annotations

import importlib.util
import os
import random
import subprocess
import sys
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from clients.python.tests.conftest import Connect
from clients.python.tests.test_queries import stream_of
from themis import (
    NOT_MODIFIED,
    AlreadyExists,
    ApiError,
    CollectionNotFound,
    ConfigurationError,
    EdgeDefinition,
    EncodingError,
    EntityNotFound,
    ModelMismatch,
    NamespaceNotEmpty,
    NamespaceNotFound,
    NotFound,
    PreconditionFailed,
    QueryConflict,
    QueryError,
    QueryWarning,
    TooLarge,
    Urn,
)

SAMPLES = Path(__file__).parents[1] / "samples"

pytestmark = [
    pytest.mark.skipif(importlib.util.find_spec("themis_server") is None, reason="themis-server is not installed"),
]


def new_uuid() -> str:
    return str(uuid4())


def test_entity_operations(endpoint: str, connect: Connect, namespace: str) -> None:
    client, uuid = connect([endpoint], namespace=namespace), new_uuid()
    assert client.get("relational", "users", uuid) is None
    written = client.put("relational", "users", uuid, {"name": "Alice", "age": 30, "tags": ["ä", None]})
    assert (written.created, written.replayed, written.urn) == (
        True,
        False,
        Urn("relational", namespace, "users", uuid),
    )
    assert client.get("relational", "users", uuid) == {"name": "Alice", "age": 30, "tags": ["ä", None]}
    assert client.get("relational", "users", uuid.upper()) is not None
    entity = client.get_entity("relational", "users", uuid)
    assert entity.version == written.version
    assert entity.role == "leader"
    assert client.get_entity("relational", "users", uuid, if_none_match=entity.version) is NOT_MODIFIED
    patched = client.patch("relational", "users", uuid, {"age": None, "city": "Rom"}, if_match=entity.version)
    assert patched.version > written.version
    assert client.get("relational", "users", uuid) == {"name": "Alice", "city": "Rom", "tags": ["ä", None]}
    with pytest.raises(PreconditionFailed) as caught:
        client.put("relational", "users", uuid, {}, if_match=entity.version)
    assert caught.value.version == patched.version
    assert client.exists("relational", "users", uuid)
    deleted = client.delete("relational", "users", uuid)
    assert deleted.version > patched.version
    assert client.delete("relational", "users", uuid) is None
    assert not client.exists("relational", "users", uuid)
    with pytest.raises(EntityNotFound):
        client.patch("relational", "users", uuid, {"a": 1})


@pytest.mark.parametrize("consistency", ["strong", "bounded", "eventual"])
def test_read_options(endpoint: str, connect: Connect, namespace: str, consistency: str) -> None:
    client, uuid = connect([endpoint], namespace=namespace), new_uuid()
    client.put("document", "users", uuid, {"a": 1})
    lag = {"max_lag_ms": 500} if consistency == "bounded" else {}
    assert client.get("document", "users", uuid, consistency=consistency, **lag) == {"a": 1}
    assert list(client.batch_get("document", "users", [uuid], consistency=consistency, **lag)) == [{"a": 1}]


def test_an_idempotency_key_makes_a_repeated_write_harmless(endpoint: str, connect: Connect, namespace: str) -> None:
    client, uuid = connect([endpoint], namespace=namespace), new_uuid()
    first = client.put("document", "users", uuid, {"a": 1}, if_none_match="*", idempotency_key=f"k-{uuid}")
    again = client.put("document", "users", uuid, {"a": 1}, if_none_match="*", idempotency_key=f"k-{uuid}")
    assert (again.version, again.created, again.replayed) == (first.version, True, True)


def test_batches(endpoint: str, connect: Connect, namespace: str) -> None:
    client = connect([endpoint], namespace=namespace)
    uuids = [new_uuid() for _ in range(500)]
    put = client.batch_put("document", "users", {uuid: {"i": i} for i, uuid in enumerate(uuids)})
    put.raise_for_errors()
    assert [result.urn.uuid for result in put.ok] == uuids
    absent = new_uuid()
    got = client.batch_get("document", "users", [*uuids, absent])
    assert list(got) == [*({"i": i} for i in range(500)), None]
    assert [urn.uuid for urn in got.missing] == [absent]
    versions = {entity.urn.uuid: entity.version for entity in got.ok}
    mixed = client.batch_put(
        "document", "users", [(uuids[0], {"i": -1}, versions[uuids[0]]), (uuids[1], {"i": -1}, 1), (new_uuid(), {}, 0)]
    )
    assert len(mixed.ok) == 2
    assert [failure.index for failure in mixed.failed] == [1]
    assert mixed.failed[0].error.version == versions[uuids[1]]
    gone = client.batch_delete("document", "users", [uuids[0], absent, (uuids[1], versions[uuids[1]])])
    assert [result.urn.uuid for result in gone.ok] == [uuids[0], uuids[1]]
    assert [urn.uuid for urn in gone.missing] == [absent]
    assert not gone.failed


def test_a_batch_beyond_the_limits_is_cut(endpoint: str, connect: Connect, namespace: str) -> None:
    client = connect([endpoint], namespace=namespace)
    many = {new_uuid(): {"i": i} for i in range(12_000)}
    put = client.batch_put("document", "many", many, timeout=120)
    put.raise_for_errors()
    assert len(put.ok) == 12_000
    large = {new_uuid(): {"text": "x" * 900_000} for _ in range(12)}
    client.batch_put("document", "large", large, timeout=120).raise_for_errors()
    assert client.count_collection("many").count == 12_000
    assert list(client.batch_get("document", "large", large, timeout=120)) == list(large.values())


def test_listing_in_key_order(endpoint: str, connect: Connect, namespace: str) -> None:
    client = connect([endpoint], namespace=namespace)
    uuids = sorted(new_uuid() for _ in range(250))
    client.batch_put("timeseries", "weather", {uuid: {"i": i} for i, uuid in enumerate(uuids)}).raise_for_errors()
    assert [entity.urn.uuid for entity in client.iterate("weather", page_size=100)] == uuids
    assert all(entity.doc is None for entity in client.iterate("weather", include="version"))


def test_keys(endpoint: str, connect: Connect, namespace: str) -> None:
    client = connect([endpoint], namespace=namespace)
    client.put("graph", "people", "München", {"n": 1})
    entity = client.get_entity("graph", "people", "München")
    assert entity.name == "München"
    uuid = entity.urn.uuid
    for key in ("München", uuid, "people/München"):
        assert client.get("graph", "people", key) == {"n": 1}
    assert client.get_by_urn("people/München") == {"n": 1}
    made = client.insert("graph", "people", {"n": 2})
    found = client.batch_get("graph", "people", ["München", made, "Bonn"])
    assert list(found) == [{"n": 1}, {"n": 2}, None]
    assert [one.name for one in found.ok] == ["München", None]
    assert {one.name for one in client.iterate("people")} == {"München", None}
    assert client.query("FOR p IN people SORT p.n RETURN p._key") == ["München", made]


def test_queries(endpoint: str, connect: Connect, namespace: str) -> None:
    client = connect([endpoint], namespace=namespace)
    client.batch_put("document", "users", {"alice": {"age": 30}, "bob": {"age": 20}}).raise_for_errors()
    assert client.query("FOR u IN users FILTER u.age > @age RETURN u.age", age=25) == [30]
    assert client.query("FOR u IN @@where COLLECT WITH COUNT INTO n RETURN n", {"@where": "users"}) == [2]
    counted = client.with_options(full_count=True).query("FOR u IN users LIMIT 1 RETURN 1")
    assert (counted, counted.stats.full_count) == ([1], 2)
    few = client.with_options(batch_size=100)
    assert list(stream_of(few, "FOR i IN 1..@n RETURN i", n=250)) == list(range(1, 251))
    assert next(stream_of(few, "FOR i IN 1..@n RETURN i", n=250)) == 1
    with pytest.raises(QueryError, match=r"\n    RETURN x\n           \^ line 2, column 10"):
        client.query("FOR u IN users\n  RETURN x")
    with pytest.warns(QueryWarning, match="division by zero"):
        assert client.query("RETURN 1 / 0") == [None]
    assert "FILTER u.age > 3" in str(client.explain("FOR u IN users FILTER u.age > 3 RETURN u"))
    profiled = client.with_options(profile=True).query("FOR u IN users RETURN u.age")
    assert profiled.plan is not None


def test_queries_that_write(endpoint: str, connect: Connect, namespace: str) -> None:
    client = connect([endpoint], namespace=namespace)
    client.put("document", "users", "alice", {"age": 30})
    insert = "INSERT {_key: @key, age: 20} INTO users RETURN NEW._id"
    assert client.query(insert, key="bob") == ["users/bob"]
    assert client.get_by_urn("users/bob") == {"age": 20}
    with pytest.raises(QueryConflict):
        client.query(insert, key="bob")


def test_graphs(endpoint: str, connect: Connect, namespace: str) -> None:
    client = connect([endpoint], namespace=namespace)
    made = client.create_graph("map", [EdgeDefinition(collection="roads", from_=["cities"], to=["cities"])])
    assert (made.name, made.edge_definitions[0].from_) == ("map", ["cities"])
    assert [found.model for found in client.list_collections()] == ["document", "graph"]
    with pytest.raises(AlreadyExists):
        client.create_graph("map", [])
    assert client.get_graph("map") == client.list_graphs()[0]
    for name in "ABCD":
        client.put("document", "cities", name, {"name": name})
    for begins, ends, km in (("A", "B", 1), ("B", "C", 1), ("A", "C", 5)):
        road = {"_from": f"cities/{begins}", "_to": f"cities/{ends}", "km": km}
        client.put("graph", "roads", f"{begins}{ends}", road)
    urns = {name: str(client.query("RETURN URN(@id)", id=f"cities/{name}")[0]) for name in "ABC"}
    assert sorted(client.graph_traverse("cities/A", 1, "roads")) == sorted([urns["B"], urns["C"]])
    assert client.graph_traverse(urns["B"], max_depth=2, edge_type="roads") == [urns["C"]]
    assert client.graph_traverse("cities/D") == []
    (path,) = client.graph_paths("cities/A", "cities/C", weight="km")
    assert (path.nodes, len(path.edges), path.weight) == ([urns["A"], urns["B"], urns["C"]], 2, 2)
    with pytest.raises(CollectionNotFound):
        client.graph_traverse("cities/A", edge_type="rails")
    assert client.drop_graph("map") == "map"
    with pytest.raises(NotFound):
        client.get_graph("map")


def test_the_namespace_of_points_may_stand_first(endpoint: str, connect: Connect, namespace: str) -> None:
    client, tags = connect([endpoint]), {"host": "a"}
    client.append_points(namespace, "cpu", tags=tags, points=[{"time": 1, "usage": 1}])
    client.append_points(namespace, "cpu", [{"time": 2, "usage": 3}], tags=tags)
    client.append_points("cpu", [{"time": 3, "usage": 4}], tags=tags, namespace=namespace)
    client.append_points(collection="cpu", points=[{"time": 4, "usage": 4}], tags=tags, namespace=namespace)
    (found,) = client.query_points(namespace, "cpu", every="5m", aggregates=["avg", "p99"])
    assert (found.tags, found.values) == (tags, {"usage_avg": [3], "usage_p99": [4]})
    assert client.query_points(collection="cpu", namespace=namespace) == client.query_points(namespace, "cpu")
    with pytest.raises(ConfigurationError, match="no points"):
        client.append_points(namespace, "cpu")
    for names in ((), ("a", "cpu"), ("a", "b", "cpu")):
        with pytest.raises(ConfigurationError, match="each only once"):
            client.query_points(*names, namespace=namespace)


def test_what_is_near_can_be_read_like_a_dict(endpoint: str, connect: Connect, namespace: str) -> None:
    client = connect([endpoint], namespace=namespace)
    for lang in ("de", "en"):
        client.put("vector", "texts", lang, {"lang": lang, "embedding": [0.1, 0.2, 0.3]})
    (found,) = client.vector_search([0.1, 0.2, 0.3], top_k=5, metadata_filter={"lang": "de"})
    assert (found["score"], found["doc"]["lang"]) == (pytest.approx(1), "de")
    assert dict(found) == {"uuid": found.uuid, "score": found.score, "urn": found.urn, "doc": found.doc, "key": "de"}


@pytest.mark.parametrize(("unit", "digits"), [(None, 6), ("s", 9), ("us", 3)])
def test_points_are_read_with_the_times_that_they_have(
    endpoint: str, connect: Connect, namespace: str, unit: Any, digits: int
) -> None:
    client, chance, start = connect([endpoint], namespace=namespace), random.Random(digits), 1_767_225_600 * 10**9
    spread = [chance.randrange(-(2**62), 2**62) // step * step for step in (1, 100, 1000, 10**6) for _ in range(10)]
    times = sorted({-(2**63) + 1, -1, 0, 1, *range(start - 2, start + 3), start + 100_000, 2**63 - 2, *spread})
    exact = [Decimal(time).scaleb(-digits) for time in times]
    client.append_points("ticks", {"time": times, "n": list(range(len(times)))}, unit="ns")

    (found,) = client.query_points("ticks", unit=unit)
    rows = client.query("FOR p IN POINTS(ticks, null, null, null, {unit: @u}) RETURN p.time", u=unit or "ms")
    client.append_points("copy", [found], unit=unit)

    for read in found.time, rows:
        assert [Decimal(str(time)) for time in read] == exact
        assert sorted(set(read)) == read
        assert [type(time) is int for time in read] == [time % 10**digits == 0 for time in times]
    assert client.query_points("copy", unit="ns")[0].time == times
    at = times.index(start + 1)
    (one,) = client.query_points("ticks", start=found.time[at], end=found.time[at + 1], unit=unit)
    text = "FOR p IN POINTS(ticks, @a, @b, null, {unit: @u}) RETURN p.n"
    assert one.values["n"] == client.query(text, a=rows[at], b=rows[at + 1], u=unit or "ms") == [at]
    for bound, count in (
        ("@t", at),
        ("'2026-01-01T01:00:00.000000001+01:00'", at),
        ("DATE_TIMESTAMP(2026, 1, 1)", at - 1),
        ("@d", times.index(start + 100_000)),
    ):
        given = {"@t": {"t": rows[at]}, "@d": {"d": datetime(2026, 1, 1, 0, 0, 0, 100, UTC)}}.get(bound, {})
        text = f"FOR p IN POINTS(ticks, null, null, null, {{unit: @u}}) FILTER p.time < {bound} RETURN p.n"
        assert client.query(text, u=unit or "ms", **given) == list(range(count)), bound


def test_a_decimal_in_a_point_is_a_number(endpoint: str, connect: Connect, namespace: str) -> None:
    client = connect([endpoint], namespace=namespace)
    columns = {"gb": ["1.25", "2.50", "NaN"], "calls": [str(2**62 + 1), "1", "0"], "far": ["1" + "0" * 30, "-Inf", "1"]}
    client.append_points("usage", {"time": [1, 2, 3], **{name: map(Decimal, one) for name, one in columns.items()}})
    (found,) = client.query_points("usage", aggregates=["sum", "max"])
    assert [found.values[name] for name in ("gb_sum", "calls_sum", "far_max")] == [[3.75], [2**62 + 2], [1e30]]


def test_nanoseconds_and_infinities_come_back_exactly(endpoint: str, connect: Connect, namespace: str) -> None:
    client, inf = connect([endpoint], namespace=namespace), float("inf")
    times = [-(2**63) + 1, -1, 1_767_225_600_000_000_001, 1_767_225_600_000_000_002]
    values = {"level": [inf, None, -inf, 1.5], "word": ["Infinity", "a", None, "b"]}
    client.append_points("ticks", {"time": times, **values}, unit="ns")
    (found,) = client.query_points("ticks", unit="ns")
    assert (found.time, found.values) == (times, values)
    assert client.query_points("ticks", start=times[3], unit="ns")[0].time == times[3:]
    assert client.query("FOR p IN POINTS(ticks, @t, null, null, {unit: 'ns'}) RETURN p.time", t=times[3]) == times[3:]
    assert client.query_points("ticks", fields=["level"], aggregates=["min"])[0].values == {"level_min": [-inf]}
    client.append_points("one", {"time": [1, 1], "host": ["a", "b"], "level": [inf, -inf]}, tags=["host"])
    assert [series.values for series in client.query_points("one")] == [{"level": [inf]}, {"level": [-inf]}]


def test_points_are_queried_by_relative_time(endpoint: str, connect: Connect, namespace: str) -> None:
    client, now = connect([endpoint], namespace=namespace), datetime.now(UTC)
    client.append_points("cpu", [{"time": now - timedelta(hours=n), "ago": n} for n in (0, 2, 30)])
    assert client.query_points("cpu", start="-1d", end="-1h")[0].values == {"ago": [2]}
    assert client.query("FOR p IN POINTS(cpu, '-3h') RETURN p.ago") == [2, 0]


def test_downsampling_keeps_whole_windows_and_late_points(endpoint: str, connect: Connect, namespace: str) -> None:
    client, tags = connect([endpoint], namespace=namespace), {"host": "a"}
    client.append_points("cpu", {"time": [0, 30_000, 60_000, 90_000], "n": [1, 3, 5, 7]}, tags=tags)
    client.patch("timeseries", "cpu", "host=a", {"cores": 8})
    assert client.downsample_points("cpu", "minutes", "1m", ["avg", "max"]) == 2
    client.append_points("cpu", [{"time": 45_000, "n": 8}], tags=tags)
    assert client.downsample_points("cpu", "minutes", "1m", ["avg", "max"], start=40_000, end=70_000) == 1
    (kept,) = client.query_points("minutes")
    assert (kept.tags, kept.time, kept.values) == (tags, [0, 60_000], {"n_avg": [4, 6], "n_max": [8, 7]})
    assert client.downsample_points("cpu", "days", "1d", ["sum"], start=80_000, by=[], zone="Europe/Berlin") == 1
    (kept,) = client.query_points("days")
    assert (kept.tags, kept.time, kept.values) == ({}, [-3_600_000], {"n_sum": [24]})


def test_vector_and_full_text_results_are_merged_by_their_ranks(
    endpoint: str, connect: Connect, namespace: str
) -> None:
    client = connect([endpoint], namespace=namespace)
    for n, body in enumerate(["bread", "a dog and many cats", "taxes", "dogs that run", "a dog runs"]):
        client.put("vector", "texts", f"t{n}", {"n": n, "body": body, "embedding": [1, n]})
    found = client.vector_search([1, 0], 3, {"n": {"$lt": 4}}, text="running dogs", text_attribute="body")
    assert [one.doc["n"] for one in found] == [1, 3, 0]
    assert [one.score for one in found] == pytest.approx([1 / 62 + 1 / 62, 1 / 64 + 1 / 61, 1 / 61])
    assert [one.doc["n"] for one in client.vector_search([1, 0], 2, text="")] == [0, 1]
    with pytest.raises(ApiError, match="unknown analyzer"):
        client.vector_search([1, 0], text="dogs", analyzer="text_xx")


def test_the_catalog(endpoint: str, connect: Connect, namespace: str) -> None:
    client = connect([endpoint], namespace=namespace)
    with pytest.raises(NamespaceNotFound):
        client.get_namespace(namespace)
    made = client.create_namespace(namespace, auto_create_collections=False)
    assert (made.name, made.options.auto_create_collections) == (namespace, False)
    with pytest.raises(AlreadyExists):
        client.create_namespace(namespace)
    with pytest.raises(CollectionNotFound):
        client.put("document", "users", new_uuid(), {})
    assert client.alter_namespace(namespace, auto_create_collections=True).options.auto_create_collections
    users = client.create_collection("users", "document", description="People.", cache_max_age_s=60)
    assert (users.model, users.options.description, users.options.cache_max_age_s) == ("document", "People.", 60)
    with pytest.raises(AlreadyExists):
        client.create_collection("users", "document")
    with pytest.raises(ModelMismatch):
        client.create_collection("users", "graph")
    assert client.get_collection("users") == users
    assert client.alter_collection("users", cache_max_age_s=0).options.description == "People."
    client.put("document", "users", new_uuid(), {})
    assert client.count_collection("users").count == 1
    assert [collection.name for collection in client.list_collections()] == ["users"]
    assert namespace in [found.name for found in client.list_namespaces()]
    with pytest.raises(NamespaceNotEmpty):
        client.drop_namespace(namespace)
    assert client.drop_collection("users") == "users"
    assert client.drop_namespace(namespace, force=True) == namespace


def test_the_cluster(endpoint: str, connect: Connect) -> None:
    client = connect([endpoint])
    topology = client.topology()
    assert topology.epoch >= 1
    assert len(topology.shards) == 8
    assert "entity" in client.version().features
    assert client.health()
    assert "themis_" in client.metrics()
    assert client.admin_topology().epoch == topology.epoch
    assert client.admin_metrics().interval_ms > 0


def test_rejections_are_typed(endpoint: str, connect: Connect, namespace: str) -> None:
    client = connect([endpoint], namespace=namespace)
    with pytest.raises(ApiError) as reserved:
        client.put("document", "users", new_uuid(), {"_key": 1})
    assert reserved.value.code == "reserved_attribute"
    with pytest.raises(TooLarge):
        client.put("document", "users", new_uuid(), {"a": "x" * 2_000_000})
    with pytest.raises(EncodingError):
        client.put("document", "users", new_uuid(), {"a": float("nan")})


@pytest.mark.parametrize("sample", sorted(path.name for path in SAMPLES.glob("*.py")))
def test_samples_run(endpoint: str, sample: str) -> None:
    done = subprocess.run(
        [sys.executable, str(SAMPLES / sample)],
        env={**os.environ, "THEMIS_ENDPOINT": endpoint},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    assert done.stdout


def test_the_first_lines_of_the_readme_work_when_pasted(endpoint: str) -> None:
    text = (SAMPLES.parent / "README.md").read_text(encoding="utf-8")
    code = text.split("```python\n")[1].split("```")[0].replace("http://127.0.0.1:8080", endpoint)
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0, done.stderr
    assert "Alice" in done.stdout
