"""Indexes of every type, a schema, edges and points, stored by release 0.3 or later and checked after an upgrade."""

from __future__ import annotations

from typing import Any

import httpx
import pytest

from server.tests.cluster.harness import Cluster, until
from themis import SchemaViolation, ThemisClient
from tools.cluster.state import NodeState

_PLOTS = 120
_INDEXES: dict[str, dict[str, Any]] = {
    "by_n": {"fields": ["n"], "stored": ["tags"]},
    "by_tag": {"fields": ["tags[*]"], "sparse": True},
    "by_shape": {"fields": ["shape"], "type": "geo"},
    "by_place": {"fields": ["lat", "lon"], "type": "geo"},
    "by_end": {"fields": ["ends"], "type": "ttl"},
}
_SCHEMA = {"required": ["sku"], "properties": {"stock": {"default": 0}, "mail": {"format": "email"}}}
_FORMAT_ASSERTION = {"$vocabulary": {"https://json-schema.org/draft/2020-12/vocab/format-assertion": True}}
_POINTS = [{"time": 1_900_000_000_000 + n, "usage": n / 4} for n in range(50)]


def _client(node: NodeState) -> ThemisClient:
    return ThemisClient([node.endpoint], namespace="models", timeout=60)


def _plot(number: int) -> dict[str, Any]:
    """Return a triangle at its own longitude: counter-clockwise, clockwise, or in a collection."""
    ring = [[number, 10], [number + 0.5, 10], [number, 10.5], [number, 10]]
    shape: dict[str, Any] = {"type": "Polygon", "coordinates": [ring[::-1] if number % 3 else ring]}
    if number % 3 == 2:
        shape = {"type": "GeometryCollection", "geometries": [shape]}
    return {"n": number, "tags": [f"t{number}"], "shape": shape, "lat": 10, "lon": number, "ends": "2999-01-01"}


def fill(node: NodeState) -> None:
    """Store all of it through a node."""
    with _client(node) as db:
        db.collection("plots").put_many({f"p{number}": _plot(number) for number in range(_PLOTS)})
        for name, index in _INDEXES.items():
            db.create_index("plots", name=name, **index)
        db.create_collection("goods", "relational")
        enforces_formats = httpx.get(f"{node.endpoint}/version", verify=False).json()["server"].startswith("0.3.")
        db.set_schema("goods", _SCHEMA if enforces_formats else _SCHEMA | _FORMAT_ASSERTION, primary_key=["sku"])
        db.put("relational", "goods", "tea", {"sku": "tea"})
        db.put("graph", "borders", "b", {"_from": "plots/p1", "_to": "plots/p2"})
        db.append_points("cpu", _POINTS, tags={"host": "a"})
        until(lambda: _are_ready(db), "the indexes")


def _are_ready(db: ThemisClient) -> bool:
    return all(db.get_index("plots", name).state == "ready" for name in _INDEXES)


def indexes_are_sound(node: NodeState) -> None:
    """Have every node compare its indexes with its documents."""
    with _client(node) as db:
        for name in _INDEXES:
            verified = db.verify_index("plots", name)
            assert (verified.sound, list(verified.missing)) == (True, []), name


def places_are_found(cluster: Cluster, node: NodeState) -> None:
    """Check the answers of a node of this release, however far the geo index is rebuilt."""
    for number in (30, 31, 32):
        query = f"FOR p IN plots FILTER GEO_CONTAINS(p.shape, [{number + 0.1}, 10.1]) RETURN p.n"
        answer = cluster.ask(node, "POST", "/query/aql", json={"namespace": "models", "query": query})
        assert answer.json().get("results") == [number], answer.text


def geo_index_is_rebuilt(node: NodeState) -> None:
    """Wait until the geo index has the entries of this release, and is used."""
    with _client(node) as db:
        query = "FOR p IN plots FILTER GEO_INTERSECTS(p.shape, [31, 10]) RETURN p.n"
        until(lambda: _reads_few(db, query) and _are_ready(db), "the geo index to be rebuilt")


def is_whole(node: NodeState) -> None:
    """Check that everything is there and in force, once the shards go by the newest rules."""
    geo_index_is_rebuilt(node)
    with _client(node) as db:
        indexes_are_sound(node)
        assert db.query("FOR p IN plots SORT p.n RETURN UNSET(p, '_key', '_id', '_rev')") == [
            *map(_plot, range(_PLOTS))
        ]
        for condition in (
            "p.n == 31",
            "'t31' IN p.tags",
            "DISTANCE(p.lat, p.lon, 10, 31) < 9",
        ):
            query = f"FOR p IN plots FILTER {condition} RETURN p.n"
            until(lambda query=query: _reads_few(db, query), f"an index to serve {condition}")  # type: ignore[misc]
        assert db.query("FOR p IN OUTBOUND 'plots/p1' borders RETURN p.n") == [2]
        (series,) = db.query_points("cpu")
        assert list(series.values["usage"]) == [point["usage"] for point in _POINTS]

        assert db.get("relational", "goods", "tea") == {"sku": "tea", "stock": 0}
        with pytest.raises(SchemaViolation) as refused:
            db.put("relational", "goods", "rum", {"sku": "gin", "mail": "nobody"})
        assert {one.rule for one in refused.value.violations} == {"format", "primary_key"}

        db.patch("document", "plots", "p0", {"ends": "2020-01-01"})
        until(lambda: db.get("document", "plots", "p0") is None, "a document to expire")


def _reads_few(db: ThemisClient, query: str) -> bool:
    """Whether a query reads only what is near: the entries of release 0.3 led to two thirds of the shapes."""
    found = db.query(query)
    assert found == [31]
    return found.stats.documents_scanned + found.stats.documents_looked_up < _PLOTS / 3
