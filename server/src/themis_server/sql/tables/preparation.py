"""Has a worker make tables. It runs as a query, and so reads, is validated and starts again as one does."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Final

import msgspec

from themis_server.coordinator.query_manager import QueryManager
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.workers.running_query import RunningQuery
from themis_server.derived import manifest
from themis_server.derived.registry import DerivedFileRegistry
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.sql.tables.open_files import OpenFiles
from themis_server.worker.protocol.messages import ErrorReply, Reply, Request, make_reply
from themis_server.worker.protocol.table_messages import CreateTableFile, NewTableFile, OpenTableFile, PreparedTable

_tables: Final = msgspec.json.Decoder(list[PreparedTable | None]).decode


class Preparation:
    """The work for one statement, and the files that were written for it alone. Event loop only."""

    def __init__(self, queries: QueryManager, registry: DerivedFileRegistry, files: OpenFiles) -> None:
        self._queries = queries
        self._registry = registry
        self._files = files
        self._created: set[Path] = set()

    async def run(self, request: QueryRequest) -> tuple[list[PreparedTable | None], RunningQuery]:
        """Return the tables, whose files are open, and the query that made them. Raises `ThemisServerError`."""
        query, spent_s = await self._queries.register(request), 0.0
        while True:
            query.serve = partial(self._serve, query)
            try:
                await query.first(spent_s)
                assert query.complete_result is not None
                return _tables(b"[%b]" % query.complete_result.json), query
            except ThemisServerError as error:
                is_fractured = query.data.is_fractured and error.code == ErrorCode.SNAPSHOT_LOST
                if not (is_fractured or (error.code == ErrorCode.DATA_DAMAGED and query.data.reads_files)):
                    raise
            self.close()
            spent_s, reads_files = query.execution_s, is_fractured and query.data.reads_files
            query = await (self._queries.restart(query) if is_fractured else self._queries.register(request))
            query.data.reads_files = reads_files

    def take_files(self, paths: Iterable[str]) -> dict[Path, int]:
        """Give up those of some files that it owns; return their sizes."""
        taken = {}
        for path in self._created.intersection(map(Path, paths)):
            with suppress(FileNotFoundError):
                taken[path] = path.stat().st_size
            self._created.remove(path)
        return taken

    def close(self) -> None:
        """Delete the files that it still owns."""
        manifest.unlink(self._created)
        self._created.clear()

    async def _serve(self, query: RunningQuery, request: Request) -> Reply | ErrorReply:
        try:
            if isinstance(request, OpenTableFile):
                return make_reply(request.number, await self._files.open(request.path))
            if isinstance(request, CreateTableFile):
                return make_reply(request.number, self._create(request.collection))
        except ThemisServerError as error:
            return ErrorReply(request.number, error.code, error.detail, error.fields)
        return await query.data.serve(request)

    def _create(self, collection: int) -> NewTableFile:
        try:
            path = self._registry.new_path(collection)
        except OSError as error:
            detail = f"tables cannot be written to this node's disk: {error.strerror}"
            raise ThemisServerError(ErrorCode.QUERY_LIMIT, detail) from error
        self._created.add(path)
        return NewTableFile(str(path), self._registry.reserve_bytes)
