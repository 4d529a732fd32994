"""Runs the work of a schema where it cannot hold up other tenants.

What is certain to be short (`schema.cost`) runs on the event loop, of which a namespace gets one slice per iteration.
The rest runs in a helper process, with the same code and so with the same result. So do the batches of a bulk load.
Replicas never validate.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Sequence
from functools import lru_cache, partial
from typing import Final, TypeVar

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog.schemas import Schema, decode
from themis_server.schema.defaults import TooLarge
from themis_server.schema.validator import Violation
from themis_server.storage.writes import Write, WriteOp
from themis_server.worker.processes.offload import OffloadLimitError, offload

T = TypeVar("T")

_INLINE_US_MAX: Final = 100_000
"""For the worst document of a size; a valid one takes a small fraction of its estimate."""
_BACKTRACKING_S: Final = 0.005
_SLICE_S: Final = 0.005
_COMPILED_MAX: Final = 16
BATCH_MIN: Final = 100
_BULK_LOAD_MIN: Final = 2000
"""A load of fewer documents is not worth the start of a helper process."""
_LULL_S: Final = 30.0


class InlineCostError(Exception):
    """The work may take too long for the event loop."""


def call_inline(schema: Schema, text: bytes, work: Callable[[Schema], T]) -> T:
    """Return `work(schema)`, which validates no more than the JSON in `text`; raises `InlineCostError`."""
    cost, deadline = schema.cost, schema.deadline
    if cost is None or not cost.of_document(text) <= _INLINE_US_MAX:
        raise InlineCostError
    deadline.limit_s, timeouts = _BACKTRACKING_S, deadline.timeouts
    try:
        return work(schema)
    finally:
        if deadline.timeouts != timeouts:  # neither its result nor its error counts
            raise InlineCostError


async def call(namespace: str, schema: Schema, text: bytes, work: Callable[[Schema], T]) -> T:
    """Like `call_inline`, for work of any cost, which must be picklable; raises as `offload`."""
    loop = asyncio.get_running_loop()
    spent_s = _spent_s(loop)
    while spent_s.get(namespace, 0.0) > _SLICE_S:
        await asyncio.sleep(0)
    began_s = time.perf_counter()
    try:
        return call_inline(schema, text, work)
    except InlineCostError:
        remote = partial(_call_decoded, schema.encoded, work, is_edge_schema=schema.is_edge_schema)
    finally:
        if not spent_s:
            loop.call_soon(spent_s.clear)
        spent_s[namespace] = spent_s.get(namespace, 0.0) + time.perf_counter() - began_s
    return await offload(namespace, remote)


async def prepare_batch(
    namespace: str, schema: Schema, writes: Sequence[Write], now_ms: int, bytes_max: int
) -> list[Write | None]:
    """Return the puts of a bulk load with their defaults; None for each that the caller must validate by itself."""
    (loaded, latest_s), now_s = schema.recent_load, asyncio.get_running_loop().time()
    loaded = len(writes) + (loaded if now_s < latest_s + _LULL_S else 0)
    schema.recent_load = loaded, now_s
    if loaded < _BULK_LOAD_MIN or not schema.is_enforced:
        return [None] * len(writes)
    work = partial(_prepare_each, encoded=msgspec.msgpack.encode(writes), now_ms=now_ms, bytes_max=bytes_max)
    try:
        changes = await offload(
            namespace, partial(_call_decoded, schema.encoded, work, is_edge_schema=schema.is_edge_schema)
        )
    except (OffloadLimitError, ThemisServerError):  # the limits are for each document, and most need no helper
        return [None] * len(writes)
    return list(map(changes.get, range(len(writes)), writes))


def _prepare_each(schema: Schema, encoded: bytes, now_ms: int, bytes_max: int) -> dict[int, Write | None]:
    """Return, by position, the writes that change, and None for those that are not valid puts."""
    changes: dict[int, Write | None] = {}
    for at, write in enumerate(msgspec.msgpack.decode(encoded, type=list[Write])):
        if (prepared := prepare_put(schema, write, now_ms, bytes_max)) != write:
            changes[at] = prepared
    return changes


def prepare_put(schema: Schema, write: Write, now_ms: int, bytes_max: int) -> Write | None:
    """Return a put with its defaults; None unless it is valid."""
    if write.op != WriteOp.PUT:
        return None
    try:
        document, name, violations = schema.prepare_document(
            write.document, uuid_from_bytes(write.uuid), now_ms, bytes_max, name=write.name
        )
    except TooLarge:
        return None
    return None if violations else msgspec.structs.replace(write, document=document, name=write.name or name)


async def conforms(namespace: str, schema: Schema, document: bytes, uuid: str) -> bool:
    """Whether a stored document could be written under a schema; raises not_ready."""
    try:
        return await call(namespace, schema, document, partial(Schema.conforms, document=document, uuid=uuid))
    except OffloadLimitError:
        return False


def over_limit(error: OffloadLimitError) -> Violation:
    """Return the violation of a document that is too costly to validate."""
    return Violation("", "", "limit", f"validating it takes more than {error}; shorten it, or simplify the schema")


@lru_cache(maxsize=1)
def _spent_s(_loop: asyncio.AbstractEventLoop) -> dict[str, float]:
    """Return the time that each namespace has taken of the loop's current iteration."""
    return {}


def _call_decoded(record: bytes, work: Callable[[Schema], T], *, is_edge_schema: bool) -> T:
    return work(_decoded(record, is_edge_schema=is_edge_schema))


@lru_cache(maxsize=_COMPILED_MAX)
def _decoded(record: bytes, *, is_edge_schema: bool) -> Schema:
    schema = decode(record, 0)
    schema.is_edge_schema = is_edge_schema
    return schema
