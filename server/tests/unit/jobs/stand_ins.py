"""What takes the place of child processes in simulated time."""

import asyncio
import threading
from contextlib import asynccontextmanager
from queue import SimpleQueue
from types import SimpleNamespace

import msgspec

from server.tests.unit.coordinator.database import ServedChannel
from server.tests.unit.query.helpers import run_query
from themis_server._generated import models
from themis_server.files.messages import CreateStaging, ImportStatus, IngestPiece
from themis_server.worker.protocol.channel import RequestError
from themis_server.worker.protocol.messages import Request, RequestFailure, Rows
from themis_server.worker.store import NodeStore


class _KilledError(BaseException):
    pass


class LockstepWorker(ServedChannel):
    """A worker and its pool. The real query engine runs in a thread, while the event loop stands still."""

    def __init__(self, writes_max):
        super().__init__(None)
        self._writes_max, self._to_node, self._to_worker = writes_max, SimpleQueue(), SimpleQueue()

    async def acquire(self):
        return self

    start = acquire

    def release(self, _):
        self._to_worker.put(None)

    kill = release

    def memory_bytes(self):
        return 0

    async def run_query(self, command, serve):
        threading.Thread(target=self._work, args=[command], daemon=True).start()
        while isinstance(message := self._to_node.get(timeout=60), Request):
            self._to_worker.put(await asyncio.shield(serve(message)))
        return message

    def request(self, request):
        self._to_node.put(request)
        self._replies[request.number] = reply = self._to_worker.get()
        if reply is None:
            self.release(self)
            raise _KilledError
        return request.number

    def _work(self, command):
        limits = msgspec.structs.replace(command.transaction_limits, writes_max=self._writes_max)
        try:
            store = NodeStore(self, "app", command.shards, lambda: None, transaction_limits=limits)
            output = run_query(command.text, store, in_batches=True)
        except RequestError as error:
            self._to_node.put(RequestFailure(error.code, error.detail, error.fields))
        except _KilledError:
            return
        else:
            extra = {"stats": {"writes_executed": len(output.rows)}, "warnings": []}
            self._to_node.put(Rows(b"", 0, False, msgspec.json.encode(extra)))


class ImportChild:
    """An import's child and its launcher. It writes one row for each line that the node sends."""

    def __init__(self, world, rows):
        self._world, self._rows = world, rows

    @asynccontextmanager
    async def running(self, task, _principal):
        permits = asyncio.Semaphore(1)
        statuses = self._staged(task) if task.options.staged is True else self._statuses(task.collection, permits)

        async def readline():
            return msgspec.json.encode(await anext(statuses)) + b"\n"

        yield SimpleNamespace(
            reader=SimpleNamespace(readline=readline), writer=SimpleNamespace(write=lambda _: permits.release())
        )

    async def _staged(self, task):
        yield CreateStaging("document")
        rows = [(key, msgspec.json.encode(row)) for key, row in self._rows.items()]
        for piece in (rows[:1], rows[1:]):
            await asyncio.sleep(0.5)
            task.piece.parent.mkdir(parents=True, exist_ok=True)
            task.piece.write_bytes(msgspec.msgpack.encode(piece))
            yield IngestPiece()
        yield ImportStatus("done")

    async def _statuses(self, collection, permits):
        for written, (key, row) in enumerate(self._rows.items(), 1):
            await permits.acquire()
            await asyncio.sleep(0.3)
            if collection not in self._world.catalog.collections.get("app", ()):
                yield ImportStatus("failed", error="The collection is gone.")
            await self._world.db.put(f"{collection}/{key}", **row)
            counts = {"written": written, "unchanged": 0, "skipped": 0, "rejected": 0}
            progress = models.ImportProgress(share=written / len(self._rows), rejected_rows=[], notes=[], **counts)
            yield ImportStatus("loading" if written < len(self._rows) else "done", progress=progress)
