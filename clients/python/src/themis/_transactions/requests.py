"""The requests of a transaction other than its key reads and its commit, as flows: statements, tokens."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final, TypeVar

import msgspec

from themis._core.core import OPERATION, Call, Core, Reply
from themis._core.flow import Flow
from themis._core.options import STRONG
from themis._core.retry_loop import perform
from themis._flows import queries
from themis._flows.calls import decode_body
from themis._flows.transaction_tokens import RELEASE_TIMEOUT_S, token_call
from themis._generated.models import TransactionBegin, TransactionHandle, TransactionRetry
from themis._transactions.buffer import StatementWrite, TransactionBuffer, operation_members
from themis.errors import ApiError, ThemisError
from themis.hooks import logger
from themis.placement import key_hash

__all__ = ["renew", "reserve", "run_statement"]

_T = TypeVar("_T")

_QUERY: Final = OPERATION["queryInTransaction"]
_MEMBERS: Final = {"queryAql": "statement", "readDocuments": "read", "writeDocuments": "write"}


class _Effects(msgspec.Struct):
    read_count: int
    writes: list[StatementWrite]
    reads: str | None = None
    write_set: str | None = None


class _StatementResult(msgspec.Struct):
    transaction: _Effects


def run_statement(
    core: Core,
    statement: Callable[[Core, queries.Sender], Flow[_T]],
    buffer: TransactionBuffer | None,
    token: str | None,
) -> Flow[_T]:
    """Run a statement and add its effects to the buffer, which a read-only transaction lacks.

    A statement that fails adds its reads, because the caller may act on the error, but none of its writes.
    """
    writes: list[StatementWrite] = []

    def send(plain: Call) -> Flow[Reply]:
        body: dict[str, object] = {_MEMBERS[plain.operation.operation_id]: msgspec.Raw(plain.body)}
        if token is not None:
            body["token"] = token
        route = plain.key_hash
        if buffer is not None:
            write_set, operations = buffer.writes()
            body |= operation_members(operations)
            body["read_count"] = buffer.read_count
            if write_set is not None:
                body["write_set"] = write_set
            if (first := buffer.first_written) is not None:
                route = key_hash(first.uuid)
        call = msgspec.structs.replace(
            plain, operation=_QUERY, target=_QUERY.path, body=msgspec.json.encode(body), key_hash=route
        )
        try:
            reply = yield from perform(core, call)
        except ApiError as error:
            if buffer is not None:
                if error.code == "write_set_unknown" and "write_set" in body:
                    buffer.record_write_set(None)
                    return (yield from send(plain))
                buffer.record_statement_reads(error.problem.get("reads"), buffer.read_count)
            raise
        if buffer is not None:
            effects = decode_body(reply, _StatementResult).transaction
            buffer.record_statement_reads(effects.reads, effects.read_count)
            buffer.record_write_set(effects.write_set)
            writes.extend(effects.writes)
        return reply

    strong = core if core.options.read == STRONG else core.with_options(read=STRONG)
    result = yield from statement(strong, send)
    if buffer is not None:
        buffer.record_statement_writes(writes)
    return result


def reserve(core: Core, retry: TransactionRetry, timeout_s: float) -> Flow[TransactionHandle]:
    """Reserve what the last attempt used. There is no token if that fails: a rerun is correct without it."""
    call = token_call(core, "beginTransaction", TransactionBegin(retry=retry), timeout_s)
    try:
        reply = yield from perform(core, msgspec.structs.replace(call, retries_max=0, is_long_running=True))
        return decode_body(reply, TransactionHandle)
    except ThemisError:
        logger.debug("a transaction runs again without a reservation", exc_info=True)
        return TransactionHandle()


def renew(core: Core, token: str) -> Flow[bool]:
    """Renew the lease of a reservation, and return whether that succeeded."""
    call = token_call(core, "renewTransaction", TransactionHandle(token=token), RELEASE_TIMEOUT_S)
    try:
        yield from perform(core, msgspec.structs.replace(call, retries_max=0))
    except ThemisError:
        logger.debug("the reservation of a transaction was not renewed", exc_info=True)
        return False
    return True
