"""A listing under a row policy has full pages of visible rows, and reads only those if an index serves the policy."""

from __future__ import annotations

import json

import pytest
from msgspec.structs import replace

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.test_scatter import add_index
from server.tests.unit.inprocess import InProcess
from themis_server.errors import ThemisServerError
from themis_server.gateway.reads import visible_rows
from themis_server.query.policies.compiled import CompiledRestriction
from themis_server.security.restrictions import Policy, Restriction
from themis_server.storage import values

DOCUMENTS = {f"things/k{n}": {"n": n, "tenant": n % 20, "tags": [n % 20, n % 20, 20 + n % 3]} for n in range(400)}
OWN = "doc.tenant == @auth.tenant"


@pytest.fixture
async def database():
    async with InProcess() as node:
        await node.go_by_newest_rules()
        found = Database(node)
        assert not await found.batch(DOCUMENTS)
        yield found


async def handle_for(database, *wheres):
    restriction = Restriction(tuple([Policy(("read",), where) for where in wheres]), b'{"some":[4,5],"tenant":3}')
    return replace(database.node.handle(await database.collection("things")), restriction=restriction)


@pytest.mark.medium
@pytest.mark.parametrize(
    ("fields", "wheres", "tenants", "read_max"),
    [
        (["n"], [OWN], [3], 400),
        (["tenant"], [OWN], [3], 7),
        (["tenant", "n"], [f"doc.n >= 0 && {OWN}"], [3], 7),
        (["tenant"], [OWN, "doc.tenant IN @auth.some", "doc.n == @auth.missing"], [3, 4, 5], 7),
        (["tenant"], [f"{OWN} || doc.tenant == 0"], [0, 3], 7),
        (["tags[*]"], ["@auth.tenant IN doc.tags"], [3], 7),
        (["tenant"], [OWN, "doc.n % 20 == 1"], [1, 3], 400),
    ],
)
async def test_a_page_reads_only_its_rows_if_an_index_serves(database, monkeypatch, fields, wheres, tenants, read_max):
    await add_index(database, "things", *fields)
    await database.build_indexes()
    scanner, handle, tested = database.node.scanner, await handle_for(database, *wheres), []
    visible_pairs = CompiledRestriction.visible_pairs
    monkeypatch.setattr(
        CompiledRestriction, "visible_pairs", lambda self, pairs: visible_pairs(self, tested.extend(pairs) or pairs)
    )
    everything = (await scanner.page(replace(handle, restriction=None), None, 1000)).entities
    expected = [pair for pair in everything if json.loads(values.document_of(pair[1]))["tenant"] in tenants]
    after = None
    for start in range(0, len(expected), 6):
        tested.clear()
        page = await scanner.page(handle, after, 6)
        assert page.entities == expected[start : start + 6]
        assert len(tested) <= read_max
        after = page.next_after
        assert after == (page.entities[-1][0] if start + 6 < len(expected) else None)
    assert sum((await scanner.count(handle))[0].values()) == len(expected)


async def test_a_range_that_is_too_long_to_sort_is_scanned(database, monkeypatch):
    monkeypatch.setattr(visible_rows, "_UNORDERED_ENTRIES_MAX", 2)
    await add_index(database, "things", "tenant", "n")
    await database.build_indexes()
    assert len((await database.node.scanner.page(await handle_for(database, OWN), None, 100)).entities) == 20


async def test_a_search_for_visible_rows_ends_with_the_requests_time(database):
    handle = await handle_for(database, "doc.n < 0")
    with pytest.raises(ThemisServerError, match=r"not found within limits\.request_timeout_s") as raised:
        await database.node.scanner.page(replace(handle, context=replace(handle.context, deadline_s=0)), None, 5)
    assert raised.value.code == "query_limit"
