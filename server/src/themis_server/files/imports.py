"""The imports of this node, and the way to those of others: an id begins with that of its node.

The method between nodes (JSON; fields may be added, with defaults):

    import.ask      a `Wish` for an import of the node that is asked; answers what its client is answered
"""

from __future__ import annotations

import asyncio
import secrets
from typing import Final, TypeAlias

import msgspec

from themis_server._generated import models
from themis_server.config import Files
from themis_server.errors import ErrorCode, ThemisServerError, shutting_down
from themis_server.files.one_import import Import, Means, not_found
from themis_server.files.upload import no_room
from themis_server.gateway.node_calls import NodeCalls
from themis_server.metadata.topology import TopologyView
from themis_server.peer import Handler
from themis_server.peer.identity import Identity

ASK: Final = "import.ask"

_TOKEN_BYTES: Final = 16
_ANSWER_WAIT_S: Final = 25.0
"""Longer than a client may ask to wait."""
_SWEEP_S: Final = 30.0
_encode = msgspec.json.Encoder().encode


class Look(msgspec.Struct, frozen=True, tag=True):
    """Tell how far it is, when its work has ended or the time is over."""

    wait_s: float


class Take(msgspec.Struct, frozen=True, tag=True):
    """Keep a part."""

    part: models.ImportPart


class Begin(msgspec.Struct, frozen=True, tag=True):
    """See `Import.begin`."""

    options: models.ImportSettings
    namespace: str = "default"
    collection: str | None = None


class End(msgspec.Struct, frozen=True, tag=True):
    """Cancel it, or delete it."""

    deletes: bool


class ListRejects(msgspec.Struct, frozen=True, tag=True):
    """Answer a page of its rejected rows."""

    cursor: str
    limit: int


Wish: TypeAlias = Look | Take | Begin | End | ListRejects


class _Asked(msgspec.Struct, frozen=True):
    import_id: str
    wish: Wish


class Imports:
    """Belongs to the event loop. Its methods raise `ThemisServerError`."""

    def __init__(self, me: str, topology: TopologyView, calls: NodeCalls, means: Means, settings: Files) -> None:
        self._me = me
        self._topology = topology
        self._calls = calls
        self._means = means
        self._settings = settings
        self._kept: dict[str, Import] = {}
        self._closing = False

    def handlers(self) -> dict[str, Handler]:
        """Return the methods for other nodes."""

        async def ask(_: Identity, payload: bytes) -> bytes:
            try:
                asked = msgspec.json.decode(payload, type=_Asked)
            except msgspec.MsgspecError as error:
                raise ThemisServerError(ErrorCode.INVALID_BODY, f"the call cannot be read: {error}") from None
            return await self._here(asked.import_id, asked.wish)

        return {ASK: ask}

    async def create(self, file_name: str, size: int) -> models.FileImport:
        """Make an import on this node."""
        largest, most = self._settings.import_bytes_max, self._settings.imports_max
        if size > largest:
            detail = f"the file has {size:,} bytes, and one may have {largest:,} (files.import_bytes_max)"
            raise ThemisServerError(ErrorCode.IMPORT_LIMIT, detail, limit=largest)
        while len(self._kept) >= most:
            done = [one for one in self._kept.values() if one.told.state == "done"]
            if not done:
                detail = f"the node has {most} imports that are not done, as many as it may (files.imports_max)"
                raise ThemisServerError(ErrorCode.IMPORT_LIMIT, detail, limit=most)
            await self._delete(min(done, key=lambda one: one.used_s))
        if size + sum(one.upload.missing_bytes for one in self._kept.values()) > self._means.spool.room_bytes():
            raise no_room()
        if self._closing:
            raise shutting_down()
        made = Import(f"{self._me}-{secrets.token_hex(_TOKEN_BYTES)}", file_name, size, self._means)
        self._kept[made.id] = made
        return made.shown()

    async def ask(self, import_id: str, wish: Wish) -> bytes:
        """Carry out a wish wherever the import is; return a `FileImport` or a `RejectList`, in JSON."""
        node_id = import_id.rpartition("-")[0]
        if node_id == self._me:
            return await self._here(import_id, wish)
        node = self._topology.current.node(node_id)
        if node is None:
            raise not_found()
        payload = _encode(_Asked(import_id, wish))
        try:
            return await self._calls.call(node, ASK, payload, timeout_s=_ANSWER_WAIT_S, lane="bulk")
        except ThemisServerError as error:
            if error.code == ErrorCode.OUTCOME_UNKNOWN:  # to ask again does no harm
                raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, error.detail, retry_after_s=1) from None
            raise

    async def _here(self, import_id: str, wish: Wish) -> bytes:
        one = self._kept.get(import_id)
        if one is None:
            raise not_found()
        one.touch()
        match wish:
            case Look():
                await one.wait(wish.wait_s)
            case Take():
                await one.take(wish.part)
            case Begin():
                await one.begin(wish.options, wish.namespace, wish.collection)
            case End():
                await (self._delete(one) if wish.deletes else one.cancel())
            case ListRejects():
                return _encode(await one.rejected(wish.cursor, wish.limit))
        return _encode(one.shown())

    async def _delete(self, one: Import) -> None:
        self._kept.pop(one.id, None)
        await one.delete()

    async def sweep(self) -> None:
        """Delete imports that were left alone, for as long as the node runs."""
        idle_s = self._settings.import_idle_s
        while True:
            await asyncio.sleep(min(idle_s, _SWEEP_S))
            for one in list(self._kept.values()):
                if not one.told.is_busy and asyncio.get_running_loop().time() - one.used_s >= idle_s:
                    await self._delete(one)

    async def close(self) -> None:
        """Take no more imports, and delete those that there are."""
        self._closing = True
        await asyncio.gather(*[self._delete(one) for one in self._kept.values()])
