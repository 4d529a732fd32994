"""Indexes of every type, a schema, edges and points, stored by release 0.3 or later and checked after an upgrade."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from server.tests.cluster import released_models
from server.tests.cluster.harness import Cluster, until
from server.tests.cluster.released_models import INDEXES, PLOTS, POINTS, plot
from themis import SchemaViolation, ThemisClient
from tools import previous
from tools.cluster.state import NodeState


def _client(node: NodeState) -> ThemisClient:
    return ThemisClient([node.endpoint], namespace="models", timeout=60)


def fill(node: NodeState) -> None:
    """Store all of it through a node of any release."""
    environment = os.environ | {"PYTHONPATH": str(previous.sources("0.7") / "clients/python/src")}
    subprocess.run([sys.executable, "-P", released_models.__file__, node.endpoint], env=environment, check=True)


def _are_ready(db: ThemisClient) -> bool:
    return all(db.get_index("plots", name).state == "ready" for name in INDEXES)


def indexes_are_sound(node: NodeState) -> None:
    """Have every node compare its indexes with its documents."""
    with _client(node) as db:
        for name in INDEXES:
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
        assert db.query("FOR p IN plots SORT p.n RETURN UNSET(p, '_key', '_id', '_rev')") == [*map(plot, range(PLOTS))]
        for condition in (
            "p.n == 31",
            "'t31' IN p.tags",
            "DISTANCE(p.lat, p.lon, 10, 31) < 9",
        ):
            query = f"FOR p IN plots FILTER {condition} RETURN p.n"
            until(lambda query=query: _reads_few(db, query), f"an index to serve {condition}")  # type: ignore[misc]
        assert db.query("FOR p IN OUTBOUND 'plots/p1' borders RETURN p.n") == [2]
        (series,) = db.query_points("cpu")
        assert list(series.values["usage"]) == [point["usage"] for point in POINTS]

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
    return found.stats.documents_scanned + found.stats.documents_looked_up < PLOTS / 3
