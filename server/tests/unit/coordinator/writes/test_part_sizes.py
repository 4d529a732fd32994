"""A part of a large statement is also bounded by the documents that it removes."""

from server.tests.unit.coordinator.database import Database, is_commit
from server.tests.unit.inprocess import InProcess
from themis_server.query.writes import large_documents


async def test_large_documents_are_removed_in_smaller_parts(monkeypatch):
    monkeypatch.setattr(large_documents, "_LISTED_MAX", 2)
    monkeypatch.setattr(large_documents, "REPLACED_BYTES_MAX", 3500)
    async with InProcess() as node:
        db, sizes = Database(node), []
        await db.transact({f"jobs/j{n}": {"text": "x" * 1000} for n in range(12)})

        async def note(request):
            if is_commit(request):
                sizes.append(len(request.commit.writes))

        await db.query("FOR j IN jobs REMOVE j IN jobs", writes_max=10, on_request=note)

        assert (sizes, await db.rows("jobs")) == ([3] * 4, {})
