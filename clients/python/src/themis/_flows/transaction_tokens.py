"""The tokens of snapshots and reservations, as flows."""

from __future__ import annotations

import math
from typing import Final

import msgspec

from themis._core.core import OPERATION, Call, Core
from themis._core.flow import Flow
from themis._core.retry_loop import perform
from themis._flows.calls import decode_body
from themis._generated.models import TransactionBegin, TransactionHandle
from themis.errors import ThemisError
from themis.hooks import logger

__all__ = ["RELEASE_TIMEOUT_S", "open_snapshot", "release", "token_call"]

RELEASE_TIMEOUT_S: Final = 2.0


def open_snapshot(core: Core, timeout_s: float | None = None) -> Flow[str]:
    """Begin a read-only transaction, and return its token."""
    call = token_call(core, "beginTransaction", TransactionBegin(read_only=True), timeout_s or core.options.timeout_s)
    reply = yield from perform(core, call)
    token = decode_body(reply, TransactionHandle).token
    if token is None:
        raise reply.malformed("it has no token")
    return token


def release(core: Core, token: str) -> Flow[None]:
    """Release a snapshot or a reservation. If that fails, it expires by itself."""
    call = token_call(core, "rollbackTransaction", TransactionHandle(token=token), RELEASE_TIMEOUT_S)
    try:
        yield from perform(core.until(math.inf), msgspec.structs.replace(call, retries_max=0))
    except ThemisError:
        logger.debug("the token of a transaction was not released", exc_info=True)


def token_call(core: Core, operation_id: str, body: msgspec.Struct, timeout_s: float) -> Call:
    """The call of an operation that begins, renews or releases a token."""
    operation, headers = OPERATION[operation_id], {"Content-Type": "application/json"}
    return Call(
        operation, operation.path, timeout_s, headers, msgspec.json.encode(body), namespace=core.options.namespace
    )
