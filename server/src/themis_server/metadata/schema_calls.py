"""Runs the work of a schema where it cannot hold up other tenants.

What is certain to be short (`schema.cost`) runs on the event loop, of which a namespace gets one slice per iteration.
The rest runs in a helper process, with the same code and so with the same result. Replicas never validate.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable
from functools import lru_cache, partial
from typing import Final, TypeVar

from themis_server.metadata.schemas import Schema, decode
from themis_server.worker.offload import OffloadLimitError, offload

T = TypeVar("T")

_INLINE_US_MAX: Final = 100_000
"""For the worst document of a size; a valid one takes a small fraction of its estimate."""
_BACKTRACKING_S: Final = 0.005
_SLICE_S: Final = 0.005
_COMPILED_MAX: Final = 16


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


async def conforms(namespace: str, schema: Schema, document: bytes, uuid: str) -> bool:
    """Whether a stored document could be written under a schema; raises not_ready."""
    try:
        return await call(namespace, schema, document, partial(Schema.conforms, document=document, uuid=uuid))
    except OffloadLimitError:
        return False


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
