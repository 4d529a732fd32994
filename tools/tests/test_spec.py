"""The specification: examples for everything, and each of its judges fails on a planted fault."""

from __future__ import annotations

import copy
import re
import time
from collections.abc import Callable
from functools import reduce
from operator import getitem
from typing import Any

import pytest

from tools.codegen.bundle import METHODS, operations_of
from tools.codegen.ir import Operation
from tools.codegen.targets import Spec, load_spec
from tools.spec.examples import example_faults
from tools.spec.openapi import openapi_faults
from tools.spec.portability import portability_faults
from tools.spec.redocly import node_is_missing, redocly_faults

QUERIES = "Queries"


@pytest.fixture(scope="module")
def spec() -> Spec:
    return load_spec()


@pytest.fixture
def document(spec: Spec) -> dict[str, Any]:
    return copy.deepcopy(spec.document)


def test_every_example_is_there_and_fits(document: dict[str, Any]) -> None:
    assert example_faults(document) == []


def test_it_is_openapi(document: dict[str, Any]) -> None:
    assert openapi_faults(document) == []


def test_every_error_code_can_be_met(spec: Spec) -> None:
    for entry in spec.api.answered_errors:
        assert entry.operations, entry.code


_WRITING_QUERIES = ("queryAql", "startQuery", "settleQuery")
_OF_AGENTS = ("writeLines", "writeLinesV1")
"""A protocol of others, which has no such key."""
_OF_RESHARDING = (
    "adminAddShards", "adminSplitShard", "adminMergeShard", "adminRemoveShard", "adminRebalance",
    "adminRollBackRebalance", "adminMoveNamespace",
)  # fmt: skip
"""No SDK has them and themis-admin never sends a request twice; the status shows whether one took effect."""


def test_every_write_takes_an_idempotency_key_and_may_be_a_replay(spec: Spec) -> None:
    """Except agents' lines, resharding, key rotation, managing queries, and `multiplex`, whose parts have the keys.

    A load needs none either: repeating it creates nothing twice.
    """
    keyless = (*_OF_AGENTS, *_OF_RESHARDING, "adminRotateKey", "multiplex", "loadEntities")
    for operation in spec.api.operations:
        takes_key = "Idempotency-Key" in [parameter.name for parameter in operation.parameters]
        writes = not operation.idempotent and operation.method != "GET"
        writes = writes and (operation.tag != QUERIES or operation.operation_id in _WRITING_QUERIES)
        assert takes_key == (writes and operation.operation_id not in keyless), operation.operation_id
        replayed = any(header.name == "Idempotency-Replayed" for header in operation.success.headers)
        assert replayed == takes_key, operation.operation_id


def test_every_read_of_data_takes_consistency(spec: Spec) -> None:
    """Queries say it among their options."""
    for operation in spec.api.operations:
        names = {parameter.name for parameter in operation.parameters_in("query")}
        is_asked = not is_query(operation) and may_lag(operation)
        assert ({"consistency", "max_lag_ms"} <= names) == is_asked, operation.operation_id


def test_every_answer_of_a_replica_says_whose_and_up_to_which_version(spec: Spec) -> None:
    """Absence and a failed condition are read from a replica too. A query is answered by many."""
    for operation in (operation for operation in spec.api.operations if not is_query(operation)):
        headers = {parameter.name for parameter in operation.parameters_in("header")}
        assert ("Themis-Session" in headers) == may_lag(operation), operation.operation_id
        writes = "Idempotency-Key" in headers and operation.tag in ("Entities", "Batches", "Transactions")
        for response in operation.responses:
            told = {"Themis-Node", "Themis-Role", "Themis-Session"} <= {header.name for header in response.headers}
            answered = not response.codes and (may_lag(operation) or writes)
            read = {"entity_not_found", "precondition_failed"} & set(response.codes)
            assert told == (answered or bool(read)), (operation.operation_id, response.status)


def is_query(operation: Operation) -> bool:
    """Whether it runs as a query, as the operations on a filter and searches do."""
    return operation.tag == QUERIES or operation.success.model in ("QueryResult", "SearchResponse")


def may_lag(operation: Operation) -> bool:
    """Whether any replica may answer it."""
    codes = [*operation.item_codes, *(code for response in operation.responses for code in response.codes)]
    return "lag_exceeded" in codes


def test_every_answer_carries_request_id_and_epoch(document: dict[str, Any]) -> None:
    for _, _, _, operation in operations_of(document):
        for status, response in operation["responses"].items():
            assert {"X-Request-Id", "Themis-Topology-Epoch"} <= set(response["headers"]), (
                operation["operationId"],
                status,
            )


def test_conditional_answers_name_the_entity_tag(document: dict[str, Any]) -> None:
    for method in ("get", "head"):
        responses = document["paths"]["/entity/{urn}"][method]["responses"]
        assert "ETag" in responses["200"]["headers"]
        assert "ETag" in responses["304"]["headers"]


def test_no_pattern_takes_long_on_hostile_text(spec: Spec) -> None:
    """Patterns are run by generated code of three languages; one that backtracks is a door for an attack."""
    hostile = [" , " * 2700, '"1" , ' * 1300 + "x", '"1"' + ", " * 4000 + "x", "W/" * 4000, "a" * 8192 + "\n"]
    for operation in spec.api.operations:
        for parameter in operation.parameters:
            if parameter.constraints.pattern:
                for text in hostile:
                    begin = time.process_time()
                    re.search(parameter.constraints.pattern, text)
                    assert time.process_time() - begin < 0.5, (operation.operation_id, parameter.name, text[:10])


def entity(document: dict[str, Any], method: str) -> dict[str, Any]:
    operation: dict[str, Any] = document["paths"]["/entity/{urn}"][method]
    return operation


def without_response_example(document: dict[str, Any]) -> None:
    del entity(document, "get")["responses"]["200"]["content"]["application/json"]["examples"]


def without_request_example(document: dict[str, Any]) -> None:
    entity(document, "put")["requestBody"]["content"]["application/json"]["examples"] = {}


def wrong_response_example(document: dict[str, Any]) -> None:
    document["components"]["examples"]["WriteResult"]["value"]["version"] = "5"


def wrong_request_example(document: dict[str, Any]) -> None:
    content = document["paths"]["/batch/put"]["post"]["requestBody"]["content"]["application/json"]
    content["examples"]["two"]["value"]["items"][0]["if-match"] = 5


def version_beyond_2_53(document: dict[str, Any]) -> None:
    document["components"]["examples"]["WriteResult"]["value"]["version"] = 2**53


def example_of_two_outcomes(document: dict[str, Any]) -> None:
    content = document["paths"]["/batch/put"]["post"]["responses"]["200"]["content"]["application/json"]
    content["examples"]["mixed"]["value"]["items"][1]["version"] = 7


def wrong_parameter_example(document: dict[str, Any]) -> None:
    document["components"]["parameters"]["Consistency"]["example"] = "strict"


def without_parameter_example(document: dict[str, Any]) -> None:
    del document["components"]["parameters"]["Limit"]["example"]


def wrong_header_example(document: dict[str, Any]) -> None:
    document["components"]["headers"]["ETag"]["example"] = "5"


def without_error_example(document: dict[str, Any]) -> None:
    del entity(document, "get")["responses"]["404"]["content"]["application/problem+json"]["examples"][
        "entity_not_found"
    ]


def wrong_error_example(document: dict[str, Any]) -> None:
    document["components"]["examples"]["error.entity_not_found"]["value"]["code"] = "entity_missing"


def error_without_status(document: dict[str, Any]) -> None:
    del document["components"]["examples"]["error.internal"]["value"]["status"]


def error_that_is_no_problem(document: dict[str, Any]) -> None:
    content = entity(document, "get")["responses"]["404"]["content"]
    content["application/json"] = content.pop("application/problem+json")


def date_without_time(document: dict[str, Any]) -> None:
    document["components"]["examples"]["Namespace"]["value"]["created_at"] = "2026-11-23"


@pytest.mark.parametrize(
    "plant",
    [
        without_response_example,
        without_request_example,
        wrong_response_example,
        wrong_request_example,
        version_beyond_2_53,
        example_of_two_outcomes,
        wrong_parameter_example,
        without_parameter_example,
        wrong_header_example,
        without_error_example,
        wrong_error_example,
        error_without_status,
        error_that_is_no_problem,
        date_without_time,
    ],
)
@pytest.mark.slow
def test_a_planted_fault_in_an_example_is_found(
    plant: Callable[[dict[str, Any]], None], document: dict[str, Any]
) -> None:
    plant(document)
    assert example_faults(document)


def test_it_has_nothing_that_breaks_a_stock_generator(spec: Spec) -> None:
    assert portability_faults(spec.document) == []


@pytest.mark.parametrize(
    ("place", "member", "value", "message"),
    [
        ("components schemas Topology properties tokens items", "items", False, "Topology.tokens[]: items: false"),
        ("components parameters IfNoneMatchWrite", "schema", {"const": "*"}, "putEntity: If-None-Match has a const"),
        ("components schemas BatchItem", "oneOf", [], "BatchItem: generators drop the properties"),
        ("components parameters", "Urn", {}, "Urn names both the schema Urn and the parameter Urn"),
        ("components schemas SearchResponse", "x-go-name", "SearchResponse", "and the response of search"),
        ("components schemas RebalanceMode", "x-go-name", "RebalanceMode", "and the enum Rebalance.mode"),
        ("components schemas", "BackupData", {"type": "string"}, "application/octet-stream needs format: binary"),
        ("paths /entity/{urn} put requestBody", "content", {"text/csv": {}}, "putEntity: its body needs one of"),
    ],
)
def test_what_breaks_a_stock_generator_is_found(
    place: str, member: str, value: object, message: str, document: dict[str, Any]
) -> None:
    reduce(getitem, place.split(), document)[member] = value
    assert message in "\n".join(portability_faults(document))


def test_the_validator_finds_a_planted_fault(document: dict[str, Any]) -> None:
    entity(document, "get")["responses"]["200"]["content"]["application/json"]["schema"] = {"type": "objekt"}
    assert openapi_faults(document)


def test_the_validator_finds_a_dangling_reference(document: dict[str, Any]) -> None:
    entity(document, "get")["parameters"].append({"name": "x", "in": "nowhere", "schema": {}})
    assert openapi_faults(document)


needs_node = pytest.mark.skipif(node_is_missing() is not None, reason=f"redocly does not run: {node_is_missing()}")


@pytest.mark.slow
@needs_node
def test_redocly_has_no_finding(document: dict[str, Any]) -> None:
    assert redocly_faults(document) == []


@needs_node
@pytest.mark.slow
def test_redocly_finds_a_planted_fault(document: dict[str, Any]) -> None:
    del entity(document, "get")["summary"]
    assert redocly_faults(document) == [
        "#/paths/~1entity~1{urn}/get/summary: Operation object should contain `summary` field. [operation-summary]"
    ]


def test_a_machine_without_node_is_told_apart() -> None:
    assert node_is_missing(lambda _: None) == "Node is not installed"


def test_only_known_methods_are_used(document: dict[str, Any]) -> None:
    for path, item in document["paths"].items():
        assert set(item) <= {*METHODS, "parameters"}, path
