"""Equivalent spellings of a query on five nodes, inline and on workers (see `query.respelling`)."""

from itertools import cycle

import pytest
from msgspec.structs import replace

from server.tests.unit.coordinator.query_cluster import five_nodes
from server.tests.unit.gateway.transactions.test_global_indexes import build
from server.tests.unit.inprocess import SHARDS
from server.tests.unit.query.respelling import INDEXES, OWNERS, SHAPES, reads_max, spellings, things
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.ddl import indexes


@pytest.mark.slow
async def test_all_spellings_return_the_same_rows_and_read_few_documents(tmp_path):
    async with five_nodes(tmp_path) as (cluster, nodes):
        for name, documents in (("things", things()), ("owners", OWNERS)):
            await nodes[0].run(f"FOR d IN @all INSERT d IN {name}", {"all": documents})
        catalog = nodes[0].node.catalog
        for record in INDEXES:
            wanted = replace(record, is_global=record.fields == ("owner",))
            await indexes.create(catalog, catalog.collections["app"]["things"], wanted, lambda _: NO_EXTRAS)
        await build(*cluster.nodes.values())

        findings, turns = [], zip(cycle(nodes), cycle((True, False)), strict=False)
        for shape in SHAPES:
            queries = list(spellings(shape, 5))
            order = list if "SORT" in queries[0][0] else sorted
            expected = order((await nodes[0].run(*queries[0], rules=("-all",)))["results"])
            for (text, params), (node, is_inline) in zip(queries, turns, strict=False):
                result = await node.run(text, params, prefer_inline=is_inline)
                reads = sum(result["extra"]["stats"][name] for name in ("documents_scanned", "documents_looked_up"))
                if order(result["results"]) != expected or reads > reads_max(expected) + 5 * SHARDS:
                    findings.append((shape, is_inline, reads, order(result["results"]) == expected, text))
        assert not findings, "\n".join(map(str, findings))

        times = await nodes[0].run("FOR d IN things COLLECT now = DATE_NOW() RETURN now - DATE_NOW()")
        assert times["results"] == [0]
