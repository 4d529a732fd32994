"""Which validations stay on the event loop, and that the others have the same results."""

from __future__ import annotations

import asyncio
from functools import partial
from typing import Any

import orjson
import pytest

from server.tests.unit.inprocess import InProcess, prefix, refused, uuid
from themis_server.errors import ErrorCode
from themis_server.gateway.documents.validation import validate_put
from themis_server.gateway.resolution.resolver import Action
from themis_server.metadata.catalog import schema_calls
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.schema_calls import InlineCostError, call, call_inline
from themis_server.metadata.catalog.schemas import Schema, SchemaRecord
from themis_server.shard.background.schema_validation import SchemaScanner
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.worker.processes import offload


def _of(subschema: dict[str, Any], **definitions: Any) -> SchemaRecord:
    return SchemaRecord({"properties": {"a": subschema}, "$defs": definitions})


def _doubling(level: Any) -> SchemaRecord:
    levels = {f"n{at}": level({"$ref": f"#/$defs/n{at + 1}"}) for at in range(50)}
    return _of({"$ref": "#/$defs/n0"}, **levels, n50={"type": "object"})


def _prepare(document: object) -> tuple[bytes, Any]:
    text = orjson.dumps(document)
    return text, partial(Schema.prepare_document, document=text, uuid=uuid(1), now_ms=0, bytes_max=1 << 20)


_SELF = {"$ref": "#/properties/a"}
_LINE = {"required": ["sku"], "properties": {"sku": {"pattern": "^[A-Z]{2,8}$"}, "count": {"default": 1}}}
_COSTLY = {
    "references": (_doubling(lambda next_: {"allOf": [next_, next_]}), {}),
    "defaults": (_doubling(lambda next_: {"default": {}, "properties": {"l": next_, "r": next_}}), {}),
    "recursion": (_of({"anyOf": [{"items": _SELF}] * 4}), orjson.loads("[" * 14 + "]" * 14)),
    "hidden": (_of({"$ref": "#/properties/a/examples/0", "examples": [{"uniqueItems": True}]}), []),
    "unique": (_of({"uniqueItems": True}), [2**63 + at for at in range(3000)]),
    "errors": (_of({"items": {"enum": list(range(1, 900))}}), [0] * 3000),
    "states": (_of({"pattern": "a[ab]{1,2000}c"}), "ab" * 9000),
    "classes": (_of({"pattern": r"\p{L}{1,400}"}), ""),
    "names": (_of({"patternProperties": {"^(?!-)(a|a)+$": {}}}), {}),
    "trim": (SchemaRecord({}, checks={"c": "TRIM(NEW.a, NEW.a)"}), "a" * 9000),
    "escapes": (SchemaRecord({}, checks={"c": "TO_STRING([" * 30 + "''" + "])" * 30}), ""),
}
_USUAL = {
    "lines": (_of({"items": {"$ref": "#/$defs/line"}}, line=_LINE), [{"sku": "TEA"}] * 100),
    "vector": (_of({"type": "array", "items": {"type": "number"}}), [0.12345678] * 1536),
    "tree": (_of({"type": "array", "items": _SELF}), [[], [[]]]),
    "tags": (_of({"uniqueItems": True}), list(range(100))),
    "check": (SchemaRecord({}, checks={"c": "NEW.a == null || LENGTH(TRIM(NEW.a)) > 1"}), "text" * 1000),
}


@pytest.mark.parametrize("name", _COSTLY)
def test_what_may_take_long_does_not_begin_on_the_event_loop(name: str) -> None:
    record, value = _COSTLY[name]
    with pytest.raises(InlineCostError):
        call_inline(Schema(record, 1), orjson.dumps({"a": value}), lambda _: None)


@pytest.mark.parametrize("name", _USUAL)
def test_usual_documents_need_no_process(name: str) -> None:
    record, value = _USUAL[name]
    assert call_inline(Schema(record, 1), *_prepare({"a": value})).violations == []


def test_backtracking_that_is_cut_short_is_no_verdict() -> None:
    with pytest.raises(InlineCostError):
        call_inline(Schema(_of({"not": {"pattern": r"^(?!-)(\w|\d)+$"}}), 1), *_prepare({"a": "1" * 60 + " "}))


@pytest.mark.medium
async def test_a_process_gives_the_same_results(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(schema_calls, "_INLINE_US_MAX", 0)
    edges = Schema(SchemaRecord({"additionalProperties": False}), 1)
    edges.is_edge_schema = True
    for schema in [edges, *[Schema(record, 1) for record, _ in _USUAL.values()]]:
        for _, value in _USUAL.values():
            text, work = _prepare({"a": value, "_from": "b/c"})
            assert await call("app", schema, text, work) == work(schema)


async def test_a_namespace_gets_one_slice_of_each_iteration(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(schema_calls, "_SLICE_S", 0)
    order: list[str] = []

    async def validate(name: str) -> None:
        await call(name, Schema(SchemaRecord({}), 1), b"{}", lambda _: order.append(name))

    await asyncio.gather(*map(validate, "aaab"))
    assert order == list("abaa")


@pytest.mark.medium
async def test_a_document_over_the_limit_is_a_violation(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(offload, "CPU_S_MAX", 0.1)
    async with InProcess() as node:
        collection = await node.collection(prefix().text, Action.CREATE_OR_WRITE)
        collection = collection._replace(schema=Schema(_COSTLY["references"][0], 1))
        write = Write(WriteOp.PUT, collection.id, bytes(16), b'{"a":{}}')
        error = await refused(validate_put(collection, write, 0, 1000), ErrorCode.SCHEMA_VIOLATION)
        assert "more than 0.1 s of CPU time" in error.detail


async def test_a_slow_scan_does_not_delay_another_namespace(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(schema_calls, "offload", lambda *_: asyncio.Event().wait())
    async with InProcess() as node, asyncio.timeout(60):
        await node.go_by_newest_rules()
        for namespace, record in (("slow", _COSTLY["references"][0]), ("quick", _of({"type": "string"}))):
            name = prefix(namespace=namespace).text
            await node.entities.write(node.gateway.context(), WriteOp.PUT, name, uuid(1), b'{"a":{}}', None, None)
            await node.catalog.set_schema(await node.collection(name), record, NO_EXTRAS)
        scanner = SchemaScanner(node.replicas, node.catalog)
        while not (status := await node.gateway.schemas.status(await node.collection(name))).is_checked:
            await scanner.run_once(0)
        scanner.cancel()
        assert status.violations == 1
