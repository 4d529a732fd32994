"""POST /transactions: what it says about each operation, and how much it takes."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from server.tests.conformance import SpecClient
from server.tests.integration.cases import urn
from server.tests.integration.transaction_cases import put
from server.tests.process import Fleet
from themis import SchemaViolation, ThemisClient

SAME = urn()


@pytest.fixture(scope="module")
def client(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SpecClient]:
    with Fleet(tmp_path_factory.mktemp("transactions")) as fleet:
        yield SpecClient(fleet.start().port)


def commit(client: SpecClient, operations: list[dict[str, Any]], expect: int | str) -> Any:
    return client.call("commitTransaction", {"operations": operations}, expect=expect)


@pytest.mark.parametrize(
    ("operation", "code", "pointer"),
    [
        ({"op": "check", "urn": urn()}, "invalid_body", ""),
        ({"op": "put", "urn": urn()}, "invalid_body", ""),
        ({"op": "upsert", "urn": urn()}, "invalid_body", "/op"),
        ({"op": "check", "urn": urn(), "if_match": 0, "doc": {}}, "invalid_body", "/doc"),
        ({"op": "delete", "urn": urn(), "doc": {}}, "invalid_body", "/doc"),
        ({"op": "patch", "urn": urn(), "doc": {}, "name": "a"}, "invalid_body", "/name"),
        (put({}, if_match=-1), "invalid_body", "/if_match"),
        (put({}, SAME.replace("urn:", "URN:")), "invalid_body", "/urn"),
        (put({}, "x"), "invalid_urn", "/urn"),
        (put({}, name="another"), "invalid_name", "/name"),
        (put(None), "document_not_object", "/doc"),
        (put({"_rev": "1"}), "reserved_attribute", "/doc/_rev"),
    ],
)
def test_a_bad_operation_is_named_and_fails_all(client: SpecClient, operation: Any, code: str, pointer: str) -> None:
    assert commit(client, [put({}, SAME), operation], code).json()["pointer"] == f"/operations/1{pointer}"
    client.call("getEntity", urn=SAME, expect=404)


def test_each_operation_gets_its_version_in_request_order(client: SpecClient) -> None:
    checked, absent, written = urn(), urn(), [urn() for _ in range(8)]
    version = client.call("putEntity", {}, urn=checked, expect=201).json()["version"]
    checks = [{"op": "check", "urn": checked, "if_match": version}, {"op": "check", "urn": absent, "if_match": 0}]

    reply = commit(client, checks + [put({}, each) for each in written], 200)

    stored = [int(client.call("getEntity", urn=each, expect=200).header("etag").strip('"')) for each in written]
    expected = zip([checked, absent, *written], [version, 0, *stored], strict=True)
    assert reply.json()["items"] == [{"urn": each, "version": its} for each, its in expected]
    assert max(int(part.partition(":")[2]) for part in reply.header("themis-session").split(",")) >= max(stored)


def test_a_schema_violation_says_which_document_it_is(client: SpecClient) -> None:
    with ThemisClient(f"http://127.0.0.1:{client.port}", namespace="shop") as db:
        db.put("document", "stock", "tea", {"n": 1})
        db.set_schema("stock", {"properties": {"n": {"minimum": 0}}})
        for write, subject in (
            (lambda tx: tx.collection("stock").patch("tea", {"n": -1}), "stock/tea"),
            (lambda tx: tx.collection("stock").put("rum", {"n": -1}), "stock/rum"),
            (lambda tx: tx.collection("stock").insert({"n": -1}), "a document of stock"),
        ):
            with pytest.raises(SchemaViolation, match=f"{subject} does not conform"):
                db.run_transaction(write)


def test_a_transaction_at_all_its_limits_commits(client: SpecClient) -> None:
    size, rest = divmod(8 << 20, 10_000)
    writes = [put({"t": "x" * (size + (number < rest) - len('{"t": ""}'))}) for number in range(10_000)]
    checks = [{"op": "check", "urn": urn(), "if_match": 0} for _ in range(10_000)]
    assert len(commit(client, writes + checks, 200).json()["items"]) == 20_000


def test_a_missing_collection_is_created_only_to_be_locked(client: SpecClient) -> None:
    at = {"namespace": "spec", "collection": "bans"}
    absent = [{"op": "check", "urn": urn("bans"), "if_match": 0}, {"op": "delete", "urn": urn("bans")}]
    commit(client, [put({})], 200)

    reply = commit(client, [*absent, {"op": "check", "urn": urn(), "if_match": 0}], 200)
    assert [item["version"] for item in reply.json()["items"]] == [0, 0, 0]
    commit(client, [put({}), {**absent[0], "if_match": 5}], "collection_not_found")
    client.call("getCollection", at=at, expect=404)

    commit(client, [put({}), *absent], 200)
    client.call("getCollection", at=at, expect=200)
