"""A restore refuses what no backup can hold, before it does the work."""

import msgspec
import pytest

from themis_server.backup.chunks import Chunk, decode_chunk, encode_chunk
from themis_server.backup.definitions import CollectionDefinition, Definitions
from themis_server.backup.errors import BackupError
from themis_server.backup.plan import Expectation, Plan, check_definitions
from themis_server.metadata.catalog.records import (
    PERSISTENT,
    CollectionRecord,
    IndexesRecord,
    IndexRecord,
    NamespaceRecord,
)
from themis_server.metadata.catalog.schemas import SchemaRecord


def plan(indexes=1, fields=1, checks=1):
    names, common = tuple([f"f{n}" for n in range(fields)]), {"created_ms": 1, "options": {}}
    records = tuple([IndexRecord(n + 1, f"i{n}", PERSISTENT, names, False, 1) for n in range(indexes)])
    collection = CollectionDefinition(
        "app",
        "items",
        msgspec.convert({"id": 1, "model": "document", **common}, CollectionRecord),
        IndexesRecord(next_number=indexes + 1, indexes=records),
        SchemaRecord({}, checks={f"c{n}": "true" for n in range(checks)}),
    )
    definitions = Definitions({"app": msgspec.convert(common, NamespaceRecord)}, [collection])
    return Plan("backup", "0.7", definitions, [Expectation(0, 0)], False)


@pytest.mark.parametrize(("what", "most"), [("indexes", 130), ("fields", 16), ("checks", 64)])
def test_a_definition_beyond_a_limit_is_refused(what, most):
    check_definitions(plan(**{what: most}))
    with pytest.raises(BackupError, match=f"app/items has {most + 1} {what}"):
        check_definitions(plan(**{what: most + 1}))


def test_a_chunk_of_too_many_items_is_refused():
    with pytest.raises(BackupError, match="length <= 524288"):
        decode_chunk(encode_chunk(Chunk(entities=[(bytes(16), "", b"{}")] * 524_289)))
