"""A direct write has the same response and effect as the general path."""

from __future__ import annotations

import json
import re
from itertools import product
from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from themis_server._generated.names import uuid_of_name
from tools.matrices import sample

GENERAL = {"optimizer": {"rules": ["-write-directly"]}}
STORED = {"_key": "k", "n": 1, "no": None, "o": {"a": 1, "b": {"c": None}}}
SCHEMA = {"properties": {"n": {"maximum": 9}, "plan": {"default": "free"}}}
STATEMENTS = [
    "INSERT MERGE(doc, {_key: key}) INTO @@c OPTIONS @options RETURN NEW",
    "INSERT MERGE(doc, {_key: key}) INTO @@c OPTIONS @options",
    "UPDATE key WITH doc IN @@c OPTIONS @options",
    "UPDATE MERGE(doc, {_key: key, _rev: rev}) IN @@c OPTIONS @options "
    "RETURN [NEW._id, NEW._rev, WARN(doc.n == 2, 'other')]",
    "REPLACE {_key: key, _rev: rev} WITH doc IN @@c OPTIONS @options RETURN NEW",
    "REMOVE {_key: key, _rev: doc.n == 2 ? rev : '7'} IN @@c OPTIONS @options RETURN key",
]
OPTIONS = [
    {},
    {"ignoreErrors": True},
    {"keepNull": False},
    {"mergeObjects": False},
    {"ignoreRevs": False},
    {"overwriteMode": "replace"},
    {"overwriteMode": "ignore"},
]
DOCUMENTS = [
    {"n": 2},
    {"n": 10},
    {"n": None, "o": {"b": {"d": None}}, "p": {"q": None}},
    {"o": {"z": [None]}, "no": {}},
]
INPUTS = [*product(["k"], DOCUMENTS), *product(["new", uuid_of_name("k"), "a/b", 5], DOCUMENTS[:1]), ("k", [])]


@pytest.fixture(scope="module", autouse=True)
def _collections(shop: Asking) -> None:
    shop.rows("INSERT {} INTO plain INSERT {} INTO checked")
    shop.client.call("setSchema", {"schema": SCHEMA}, namespace=NAMESPACE, collection="checked", expect=200)


def _outcome(shop: Asking, text: str, params: dict[str, Any], options: dict[str, Any]) -> Any:
    """Run a statement on a known state; return its response and the documents, without revisions."""
    collection, call = params["@c"], shop.client.call
    reset = "INSERT @stored INTO @@c OPTIONS {overwriteMode: 'replace'} RETURN NEW._rev"
    (rev,) = shop.rows(reset, params={"@c": collection, "stored": STORED}, options=GENERAL)
    request = {"namespace": NAMESPACE, "query": text, "params": {**params, "rev": rev}, "options": options}
    answer = call("queryAql", request).json()
    extra = answer.get("extra", {"stats": {}})
    counts = {name: value for name, value in extra["stats"].items() if name.startswith(("writes", "documents"))}
    documents = shop.rows("RETURN DOCUMENT(@@c, ['k', 'new'])", params={"@c": collection})
    if "new" in [one["_key"] for one in documents[0]]:
        shop.rows("REMOVE 'new' IN @@c", params={"@c": collection})
    shown = [answer.get(name) for name in ("results", "code", "detail", "error_num")]
    outcome = json.dumps([shown, counts, extra.get("warnings"), documents])
    revisions = {rev: 0}
    return re.sub(r"\d{15,}", lambda found: str(revisions.setdefault(found[0], len(revisions))), outcome)


@pytest.mark.parametrize(
    ("statement", "options", "collection"),
    sample([*product(STATEMENTS, OPTIONS, ["plain"]), *product(STATEMENTS, OPTIONS[:1], ["checked"])]),
)
def test_both_paths_agree(shop: Asking, statement: str, options: dict[str, Any], collection: str) -> None:
    text = f"LET key = @key LET doc = @doc LET rev = @rev {statement.replace('@options', json.dumps(options))}"
    for key, document in [("new", {}), ("k", {"n": 2}), *INPUTS]:  # one of the first two succeeds on a worker
        params = {"@c": collection, "key": key, "doc": document}
        assert _outcome(shop, text, params, {}) == _outcome(shop, text, params, GENERAL), params
