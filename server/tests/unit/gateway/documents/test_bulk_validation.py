"""A bulk load is validated in a helper process, with the results that its documents would have one by one."""

import json

import pytest

from server.tests.unit.conversion.converting import Tenant
from server.tests.unit.inprocess import InProcess, prefix
from themis_server._generated.names import key_of
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.writes import path as write
from themis_server.metadata.catalog import schema_calls
from themis_server.storage import values
from themis_server.storage.writes import WriteOp
from themis_server.worker.processes.offload import OffloadLimitError

pytestmark = pytest.mark.medium

SCHEMA = {"properties": {"n": {"type": "integer"}, "note": {"default": "x" * 100}}}
VALID = [{"n": 1, "note": "é"}, {"n": 2}]
INVALID = [{"n": "one"}, {"n": -1}, {"n": 1, "id": "another"}, {"n": 1, "text": "x" * 920}]


async def load(batch_size):
    documents = [{"id": n, **row} for n, row in enumerate([*VALID, *INVALID] * 20)]
    items = [
        WriteItem(prefix().text + key_of(str(n)).uuid, json.dumps(one).encode()) for n, one in enumerate(documents)
    ]
    async with InProcess() as node:
        await Tenant(node).define("users", schema=SCHEMA, primary_key=("id",), checks={"positive": "NEW.n > 0"})
        results = []
        for start in range(0, len(items), batch_size):
            results += (await node.batches.write(BACKGROUND, WriteOp.PUT, items[start : start + batch_size], None))[0]
        stored = filter(None, [node.document(item.urn) for item in items])
        return [str(one.error) for one in results], [(values.name_of(one), values.document_of(one)) for one in stored]


@pytest.mark.parametrize("has_helper", [True, False])
async def test_only_invalid_documents_are_validated_in_the_node(monkeypatch, has_helper):
    def counted(*arguments):
        calls.append(arguments)
        return validate(*arguments)

    async def over_limit(*_):
        raise OffloadLimitError("10 s")

    expected, calls, validate = await load(6), [], write.validate_put
    monkeypatch.setattr(write, "validate_put", counted)
    monkeypatch.setattr(schema_calls, "_BULK_LOAD_MIN", 120)
    if not has_helper:
        monkeypatch.setattr(schema_calls, "offload", over_limit)

    assert await load(120) == expected
    assert (len(expected[1]), len(calls)) == (40, 80 if has_helper else 120)
