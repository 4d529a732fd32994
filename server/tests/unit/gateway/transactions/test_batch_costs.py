"""What a batch costs under constraints, in counts."""

from unittest.mock import Mock

import pytest

from server.tests.unit.gateway.references import Shop, foreign_key
from server.tests.unit.gateway.transactions.test_unique import unique
from server.tests.unit.inprocess import InProcess
from themis_server.errors import ErrorCode
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog import schema_calls
from themis_server.metadata.catalog.foreign_keys import ForeignKey

pytestmark = pytest.mark.medium


@pytest.mark.parametrize(("schema", "validations"), [({}, 0), ({"required": ["v"]}, 600)])
async def test_each_entity_is_read_once_and_only_a_schema_with_rules_validates(monkeypatch, schema, validations):
    read, read_many = [], Shards.read_many

    async def counted(shards, places, *rest, **options):
        read.append(sum(map(len, places.values())) // 20)
        return await read_many(shards, places, *rest, **options)

    async with InProcess() as node:
        shop = Shop(node)
        await unique(node, "v")
        await shop.define("users", foreign_key("team", "teams"), schema=schema)
        await shop.batch({"teams/red": {}, "teams/7": {}})
        monkeypatch.setattr(Shards, "read_many", counted)
        monkeypatch.setattr(schema_calls, "call_inline", validate := Mock(wraps=schema_calls.call_inline))
        monkeypatch.setattr(ForeignKey, "spellings", spell := Mock())
        users = {f"users/u{n}": {"v": n, "team": "red"} for n in range(600)}

        assert await shop.batch(users, "load") == {}
        assert read == [500, 1, 500, 100, 1, 100]  # documents, parents and claims of two transactions
        assert (validate.call_count, spell.call_count) == (validations, 0)

        monkeypatch.undo()
        teams = {"a": 7, "b": "7", "c": 7.0, "d": "07", "e": True}
        failed = await shop.batch({f"users/{name}": {"v": name, "team": team} for name, team in teams.items()})
        assert failed == dict.fromkeys(["users/d", "users/e"], ErrorCode.FOREIGN_KEY_VIOLATION)
