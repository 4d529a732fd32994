"""The request of a schema change costs no more than its definitions, and ends with its time limit."""

import asyncio
import json

import pytest

from server.tests.unit.inprocess import InProcess, refused
from themis_server.api.handlers.schema_change_request import RequestParser
from themis_server.api.handlers.schema_changes import SchemaChangeHandlers
from themis_server.api.handlers.schemas import SchemaHandlers
from themis_server.errors import ErrorCode
from themis_server.metadata.catalog import schemas
from themis_server.schema_changes import request
from themis_server.security.rights import SYSTEM


@pytest.fixture
async def node():
    async with InProcess() as started:
        yield started


@pytest.fixture
def compiled(monkeypatch):
    texts, compile_check = [], schemas.compile_check
    monkeypatch.setattr(schemas, "compile_check", lambda text: texts.append(text) or compile_check(text))
    return texts


def parser_of(node):
    handlers = SchemaHandlers(node.gateway, node.changes, node.clock, strict_json=False)
    return RequestParser(None, handlers, node.clock, strict_json=False)


def body(*definitions, **more):
    collections = [{"name": f"t{at}", "model": "document", **one} for at, one in enumerate(definitions)]
    return json.dumps({"collections": collections, **more}).encode()


def checks(count):
    return {f"c{number}": f"NEW.a > {number}" for number in range(count)}


async def test_a_lenient_change_compiles_each_check_a_few_times(node, compiled):
    broken = {f"b{number}": f"NEW.{number}(" for number in range(40)}
    keys = [{"name": "gone", "fields": ["a"], "references": "p", "on_delete": "set_null"}]
    keys += [{"name": f"k{number // 2}", "fields": ["b"], "references": "p"} for number in range(3)]
    schema = {"schema": {"required": ["a"]}, "checks": checks(30) | broken | checks(70), "foreign_keys": keys}
    schema["generated"] = {"id": "uuid", "odd": "dice"}

    parsed = await parser_of(node).parse("app", body({"schema": schema}, lenient=True), SYSTEM)

    record = parsed.collections[0].schema
    assert (record.schema, record.checks, record.generated) == (schema["schema"], checks(64), {"id": "uuid"})
    assert [key.name for key in record.foreign_keys] == ["k0", "k1"]
    beyond = [f"c{number}" for number in range(64, 70)]
    assert [one.name for one in parsed.left_out] == ["generator odd", *broken, *beyond, "gone", "k0"]
    assert len(compiled) <= 2 * 64 + len(broken)


async def test_compiling_stops_at_the_time_limit(node, compiled):
    node.gateway.request_timeout_s = 0.02
    handlers = SchemaChangeHandlers(node.gateway, node.changes, None, parser_of(node))
    raw = body(*[{"schema": {"schema": {}, "checks": checks(16)}}] * 200)

    error = await refused(handlers._parse("app", raw, SYSTEM), ErrorCode.TRANSACTION_TOO_LARGE)

    count = len(compiled)
    for _ in range(10):
        await asyncio.sleep(0)
    assert "limits.request_timeout_s" in error.detail
    assert len(compiled) == count < 3200


NAMES = [f"n{number}" for number in range(10_001)]


@pytest.mark.parametrize(
    ("raw", "code", "said"),
    [
        (body({"schema": {"schema": {}, "primary_key": NAMES[:17]}}), ErrorCode.INVALID_BODY, "1 to 16"),
        (body({"indexes": [{"fields": ["a"], "where": " " * 66_000}]}), ErrorCode.INVALID_BODY, "65,536"),
        (body(graphs=[{"name": "g", "orphan_collections": NAMES}]), ErrorCode.INVALID_BODY, "65,536"),
        (body(drop_graphs=NAMES), ErrorCode.INVALID_BODY, "1 to 10,000"),
        (body(*[{}] * 2001), ErrorCode.TRANSACTION_TOO_LARGE, "split it"),
        (body({"indexes": [1] * 4}, lenient=True), ErrorCode.TRANSACTION_TOO_LARGE, "at most 3 definitions"),
    ],
    ids=["primary key", "index", "graph", "dropped graphs", "collections", "omissions"],
)
async def test_what_exceeds_a_limit_is_refused_before_it_is_compiled(node, monkeypatch, raw, code, said):
    monkeypatch.setattr(request, "OMISSIONS_MAX", 3)
    assert said in (await refused(parser_of(node).parse("app", raw, SYSTEM), code)).detail
