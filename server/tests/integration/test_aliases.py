"""Second names of routes and metrics behave like the first."""

from __future__ import annotations

import httpx
from prometheus_client.parser import text_string_to_metric_families

from server.tests.access_client import Caller, enforce
from server.tests.process import Fleet


def test_the_query_alias_is_authorized_and_measured_like_its_operation(fleet: Fleet) -> None:
    with httpx.Client(base_url=fleet.start().endpoint, timeout=60) as http:
        root = enforce(http)
        reader = root.new_user("reader shop")
        read = {"query": "RETURN LENGTH(docs)", "namespace": "shop"}

        assert reader.ok("POST", "/api/query/aql", read)["results"] == [20]
        assert Caller(http)("POST", "/api/query/aql", read).status_code == 401
        assert reader("POST", "/api/query/aql", read | {"query": "INSERT {} INTO docs"}).status_code == 403
        assert reader("GET", "/api/query/aql").status_code == 405
        families = text_string_to_metric_families(root("GET", "/metrics").text)

    values = {sample.name: sample.value for family in families for sample in family.samples}
    assert values["themis_query_duration_seconds_count"] == values["themis_query_seconds_count"] > 0
    assert values["themis_rocksdb_compaction_pending"] in (0, 1)
