"""Input that a node handles away from its event loop gets the usual answers."""

from __future__ import annotations

import json

import cramjam

from server.tests.access_client import outcome, urn
from server.tests.integration.access.tenants import Tenants
from server.tests.integration.agent_cases import MESSAGE
from themis_server.timeseries.protobuf import message
from tools.waiting import wait_for


def test_every_write_path_validates_with_a_costly_schema(tenants: Tenants) -> None:
    root, path = tenants.root, "/namespaces/shop/collections/costly"
    shape = {"patternProperties": {"^(?=n)": {"type": "integer"}}, "properties": {"d": {"default": 1}}}
    root.ok("PUT", f"{path}/entities/old", {"n": "x"})
    assert root("PUT", f"{path}/schema", {"schema": shape | {"type": 1}}).json()["pointer"] == "/schema/type"
    keys = [{"fields": ["a[*]"], "references": "docs"}]
    refusal = root("PUT", f"{path}/schema", {"schema": shape, "foreign_keys": keys})
    assert refusal.json()["pointer"] == "/foreign_keys/0/fields/0"
    root.ok("PUT", f"{path}/schema", {"schema": shape})
    for value in (1, 2, "x"):
        item = {"urn": urn("shop", 1, "costly"), "doc": {"n": value}}
        responses = [
            root("PUT", f"{path}/entities/new", item["doc"]),
            root("PATCH", f"{path}/entities/new", item["doc"], Content_Type="application/merge-patch+json"),
            root("POST", "/batch/put", {"items": [item]}),
            root("POST", "/transactions", {"operations": [{"op": "put", **item}]}),
            root.query("INSERT {n: @n} INTO costly RETURN NEW", params=item["doc"]),
        ]
        assert ["does not conform" in one.text for one in responses] == [value == "x"] * 5
    assert root.query("FOR c IN costly FILTER c.d == 1 SORT c.n RETURN c.n").json()["results"] == [1, 2, 2, 2]
    wait_for(lambda: root.ok("GET", f"{path}/schema")["violations"] == 1, "the scan")


def test_large_bind_parameters_are_checked(tenants: Tenants) -> None:
    root, zeros = tenants.root, [0] * 150_000
    for last, expected in ((1, True), (2**63, True), (2**64, False)):
        body = {"query": "RETURN LENGTH(@a)", "params": {"a": [*zeros, last]}}
        for path in ("/query/aql", "/query/exports"):
            assert outcome(root("POST", path, body)) in ((200, 201) if expected else ("integer_out_of_range",))


def test_a_feed_filter_compares_arrays(tenants: Tenants) -> None:
    root, path = tenants.root, "/namespaces/shop/collections/tagged"
    for name, value in (("array", [1]), ("number", 1)):
        root.ok("PUT", f"{path}/entities/{name}", {"a": value})
    start = root.ok("GET", f"{path}/changes?since=start")["position"]
    for condition, keys in (([1], ["array"]), (1, ["array", "number"]), ({"$ne": 1}, []), ({"$ne": [1]}, ["number"])):
        batch = root.ok("GET", f"{path}/changes?since={start}&filter={json.dumps({'a': condition})}")
        assert sorted(change["key"] for change in batch["changes"]) == keys


def test_series_on_days_of_their_own_take_linear_space(tenants: Tenants) -> None:
    root, target = tenants.root, {"namespace": "days", "collection": "points"}
    root.ok("POST", "/namespaces", {"name": "days"})
    root.ok("PUT", "/access/quotas/days", {"stored_bytes": 1_500_000})
    series = [{"tags": {"n": f"{at:04}"}, "time": [at * 86_400_000], "values": {"v": [at]}} for at in range(2100)]
    for part in (series, series[:1500]):
        root.ok("POST", "/timeseries/append", {**target, "series": part})
    assert root.ok("POST", "/timeseries/query", target)["series"] == series


def test_label_matchers_with_counts_select_series(tenants: Tenants) -> None:
    root = tenants.root
    root.ok("POST", "/write?db=shop", b"load,host=north value=1 1000000\nload,host=west value=1 1000000")

    def read(pattern: bytes) -> bytes:
        matcher = b"\x08\x02" + message(2, b"host") + message(3, pattern)
        body = bytes(cramjam.snappy.compress_raw(message(1, b"\x10\x05" + message(3, matcher))))
        return root("POST", "/api/v1/read?namespace=shop&collection=load", body, **MESSAGE).content

    found = bytes(cramjam.snappy.decompress_raw(read(rb"\pL{5}")))
    assert (b"north" in found, b"west" in found) == (True, False)
    assert b"not a valid RE2" in read(b"a{5}(")
