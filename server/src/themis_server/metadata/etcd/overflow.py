"""Stores values out of line when a transaction would exceed etcd's request size.

    /overflow/{id}/{chunk}{key}    a chunk of a value; the key itself holds a pointer with the random id

Chunks are written first and never change, so the transaction stays atomic. It requires that they still exist, and the
garbage collector requires that the key is unchanged, so only one of the two succeeds.
"""

from __future__ import annotations

import secrets
from collections.abc import Iterable, Sequence
from typing import Any, Final

from themis_server.metadata.etcd.connection import EtcdConnection
from themis_server.metadata.etcd.requests import Keyspace
from themis_server.metadata.stores.limits import INLINE_BYTES_MAX, REQUEST_BYTES_MAX, batches, request_bytes
from themis_server.metadata.stores.protocol import Compacted, Delete, Put

_ROOT: Final = "/overflow/"
_POINTER: Final = b"\xff\x00themis-overflow:"
"""No record begins like this: they are text or compressed."""
_CHUNK_BYTES: Final = 1 << 20


class OverflowValues:
    """Writes, reads and collects them. Event loop only; methods raise `ThemisServerError`."""

    def __init__(self, connection: EtcdConnection, keys: Keyspace) -> None:
        self._connection = connection
        self._keys = keys
        self._unreferenced: set[str] = set()

    async def shrink(
        self, compared: Iterable[str], ops: Sequence[Put | Delete]
    ) -> tuple[list[Any], Sequence[Put | Delete]]:
        """Store the largest values apart until a transaction fits; return its extra conditions and its operations."""
        keys = self._keys
        excess = request_bytes(compared, ops, keys.prefix) - REQUEST_BYTES_MAX
        if excess <= 0:
            return [], ops
        large = [op for op in ops if isinstance(op, Put) and len(op.data) > INLINE_BYTES_MAX]
        large.sort(key=lambda op: len(op.data))
        conditions, chunks, pointers = [], [], {}
        while large and excess > 0:
            put, value_id = large.pop(), secrets.token_hex(8)
            parts = [
                Put(f"{_ROOT}{value_id}/{number:04}{put.key}", put.data[start : start + _CHUNK_BYTES])
                for number, start in enumerate(range(0, len(put.data), _CHUNK_BYTES))
            ]
            chunks += parts
            conditions.append(keys.modified_since(parts[0].key, 1))
            pointers[put.key] = pointer = Put(put.key, _POINTER + value_id.encode(), put.lease)
            excess -= len(put.data) - len(pointer.data) - request_bytes([parts[0].key], (), keys.prefix)
        for batch in batches(chunks):
            await self._connection.write(keys.transaction((), batch))
        return conditions, [pointers.get(op.key, op) for op in ops]

    async def resolve(self, stored: bytes) -> bytes:
        """Return the value that a key stands for; raises `Compacted` if it was replaced and has been collected."""
        if not stored.startswith(_POINTER):
            return stored
        prefix = f"{_ROOT}{stored.removeprefix(_POINTER).decode()}/"
        (found,) = await self._connection.read(self._keys.scan(prefix))
        if not found.kvs:
            raise Compacted(f"etcd no longer has the value under {prefix}")
        return b"".join([kv.value for kv in found.kvs])

    async def collect_garbage(self) -> None:
        """Delete what was unreferenced at the previous call too, which leaves writers and readers time to finish."""
        keys = self._keys
        (found,) = await self._connection.read(keys.scan(_ROOT, keys_only=True))
        names = [keys.name(kv.key).removeprefix(_ROOT).split("/", 2) for kv in found.kvs]
        unreferenced = set()
        for value_id, owner in {value_id: f"/{owner}" for value_id, _, owner in names}.items():
            (current,) = await self._connection.read(keys.get(owner))
            if current.kvs and current.kvs[0].value == _POINTER + value_id.encode():
                continue
            unreferenced.add(value_id)
            if value_id in self._unreferenced:
                unchanged = keys.modified_at(owner, current.kvs[0].mod_revision if current.kvs else 0)
                await self._connection.write(keys.delete_all(f"{_ROOT}{value_id}/", [unchanged]))
        self._unreferenced = unreferenced
