"""Names, handles, value formats and error messages, as a program meets them on a real node."""

from __future__ import annotations

import json
from typing import Any
from urllib.parse import quote
from urllib.request import Request, urlopen

import pytest

from clients.python.tests.conftest import Connect
from clients.python.tests.test_live import pytestmark
from themis import BadRequest, ConfigurationError, PreconditionFailed, QueryConflict

__all__ = ["pytestmark"]

COMPOSED, DECOMPOSED = "caf\u00e9.txt", "cafe\u0301.txt"


@pytest.fixture
def db(endpoint: str, connect: Connect, namespace: str) -> Any:
    return connect([endpoint], namespace=namespace)


def test_a_decomposed_name_is_the_same_key_on_every_route(db: Any, endpoint: str) -> None:
    db.create_collection("files", "document")
    db.query("INSERT {_key: @key, n: 1} INTO files", key=DECOMPOSED)
    assert db.get("document", "files", COMPOSED) == db.get("document", "files", DECOMPOSED) == {"n": 1}
    assert db.query("RETURN DOCUMENT('files', @key)._key", key=DECOMPOSED) == [COMPOSED]
    assert db.query("FOR f IN files FILTER f._key IN @keys RETURN f.n", keys=[DECOMPOSED, COMPOSED]) == [1]
    urn = db.get_entity("document", "files", COMPOSED).urn
    url = f"{endpoint}/entity/{urn.quoted()}?name={quote(DECOMPOSED)}"
    with urlopen(Request(url, b'{"n":2}', {"Content-Type": "application/json"}, method="PUT")) as answer:
        assert json.load(answer)["urn"] == str(urn)
    assert db.query("FOR f IN files RETURN [f._key, f.n]") == [[COMPOSED, 2]]


def test_a_primary_key_is_normalised_and_its_value_is_not(db: Any) -> None:
    db.create_collection("files", "relational")
    db.set_schema("files", {}, primary_key=["path"])
    assert db.insert("relational", "files", {"path": DECOMPOSED}) == COMPOSED
    assert db.query("FOR f IN files FILTER f.path == @p RETURN [f._key, f.path]", p=DECOMPOSED) == [
        [COMPOSED, DECOMPOSED]
    ]


def test_edges_lead_to_decomposed_names_and_results_show_names(db: Any) -> None:
    db.batch_put("document", "files", {"root": {}, DECOMPOSED: {}, "leaf": {}}).raise_for_errors()
    db.put("graph", "links", "a", {"_from": "files/root", "_to": f"files/{DECOMPOSED}"})
    db.query("INSERT {_key: 'b', _from: @start, _to: 'files/leaf'} INTO links", start=f"files/{DECOMPOSED}")
    assert db.graph_traverse("files/root", ids=True) == [f"files/{COMPOSED}", "files/leaf"]
    assert db.graph_traverse(f"files/{DECOMPOSED}") == [str(db.get_entity("document", "files", "leaf").urn)]
    (path,) = db.graph_paths("files/root", f"files/{DECOMPOSED}")
    assert (path.node_ids, path.edge_ids) == (["files/root", f"files/{COMPOSED}"], ["links/a"])


def test_a_duplicate_key_is_named_on_every_route(db: Any) -> None:
    db.put("document", "users", "alice", {})
    with pytest.raises(PreconditionFailed, match="users/alice already exists"):
        db.put("document", "users", "alice", {}, if_none_match="*")
    with pytest.raises(QueryConflict, match="users/alice already exists"):
        db.query("INSERT {_key: 'alice'} INTO users")
    (failure,) = db.batch_put("document", "users", [("alice", {}, 0)]).failed
    assert "users/alice already exists" in str(failure.error)


def test_validation_errors_name_the_argument_and_the_rule(db: Any) -> None:
    with pytest.raises(BadRequest, match=r"query_id must be letters, digits, _ \. and - only"):
        db.with_options(query_id="a b").query("RETURN 1")
    with pytest.raises(BadRequest, match="k must be at least 1"):
        db.vector_search([1.0], 0)
    with pytest.raises(ConfigurationError, match="span must be a number of minutes, hours or days"):
        db.admin_metrics(span="soon")
