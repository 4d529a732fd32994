"""Related collections on an in-process node, whose writes can be undone and reverted.

teams <-- users (set null; `v` is unique) <-- orders (cascade; `n` is at most 90)
"""

import asyncio
from contextlib import asynccontextmanager

import orjson
from msgspec.structs import replace

from server.tests.unit.gateway.references import CASCADE, SET_NULL, Shop, address, foreign_key
from server.tests.unit.gateway.transactions import test_unique
from server.tests.unit.inprocess import InProcess, colocate
from themis_server.gateway.history.point_recorder import PointRecorder
from themis_server.gateway.history.points import Target
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.security.rights import SYSTEM
from themis_server.statemachine.commands.command import WriteOp
from themis_server.undo.report import report_of, task_of
from themis_server.undo.service import Draft, Undos

COLLECTIONS = ("teams", "users", "orders")
N_MAX = 90


class Undoing(Shop):
    def __init__(self, node):
        super().__init__(node)
        self.undos = Undos(node.gateway)
        node.gateway.restore_points.retention_ms = 3_600_000

    async def relate(self):
        await self.define("users", foreign_key("team", "teams", SET_NULL))
        await self.define("orders", foreign_key("user", "users", CASCADE))
        await test_unique.unique(self.node, "v", sparse=True)

    async def limit_orders(self):
        schema = {"properties": {"n": {"maximum": N_MAX}}}
        await self.define("orders", foreign_key("user", "users", CASCADE), schema=schema)

    async def commit(self, documents, write_id=None):
        """Put documents (JSON or objects), and delete those that are None, in one transaction; return its id."""
        tag = WriteTag.new("ann") if write_id is None else WriteTag(write_id, "ann")
        items = [
            TransactionItem(WriteOp.DELETE, text + uuid)
            if one is None
            else TransactionItem(
                WriteOp.PUT, text + uuid, one if isinstance(one, bytes) else orjson.dumps(one), None, name
            )
            for entity, one in documents.items()
            for text, uuid, name in [address(entity)]
        ]
        await self.node.gateway.transactions.execute(
            self.node.gateway.context(principal=SYSTEM, write=tag), items, None
        )
        return tag.id

    async def state(self):
        return {f"{name}/{key}": one for name in COLLECTIONS for key, one in (await self.rows(name)).items()}

    async def mark(self):
        """Store a restore point, and return it as a target."""
        node, gateway = self.node, self.node.gateway
        await node.shards.await_intents()
        node.clock.advance(0.01)
        await PointRecorder(node.shards, node.catalog, gateway.restore_points, node.clock).run_once()
        target = Target(time_ms=node.clock.unix_ms())
        node.clock.advance(5)
        return target

    async def undo_of(self, write_id, **options):
        return with_options(await self.undos.undo(SYSTEM, "app", write_id), **options)

    async def revert_to(self, target, names=None, where="", **options):
        return with_options(await self.undos.revert("app", target, names, where), **options)

    async def preview(self, draft):
        return (await self.undos.preview(draft.task))[0]

    async def start(self, draft):
        return self.node.gateway.jobs.executions[(await self.undos.start(SYSTEM, draft, None, b"")).id]

    async def run(self, draft):
        """Run a job to its end, and return it with its report."""
        execution = await self.start(draft)
        await asyncio.wait_for(execution.task, 60)
        return execution.job, report_of(execution.job)

    async def undo(self, write_id, **options):
        """Return the id and the report of an undo that must succeed."""
        job, report = await self.run(await self.undo_of(write_id, **options))
        assert job.state == "done", (job.error, report)
        return task_of(job).write_id, report


def with_options(draft, **options):
    return Draft(replace(draft.task, **options), draft.job)


def conflicts_in(report):
    assert report.conflict_count == len(report.conflicts)
    return sorted((one.key, one.kind) for one in report.conflicts)


@asynccontextmanager
async def undoing(*, is_colocated=False, is_related=True):
    async with InProcess(page_bytes_max=1 << 24) as node:
        if is_colocated:
            await colocate(node, 2)
        db = Undoing(node)
        if is_related:
            await db.relate()
        yield db
