"""Batch get, put and delete, as flows.

Items are packed into requests below the server's limits, and their outcomes reassembled in input order. A batch is not
a transaction: each item succeeds or fails independently, and item failures are reported in `BatchResult`, not raised.

Weak reads are grouped by a nearby replica of their shard, and sent concurrently. Writes are split by size
only, so that a repeated batch has the same requests under any topology. They are sent one request at a time, until a
response shows that no constraint makes their order matter. Writes that the caller declares unordered are grouped like
reads, which saves forwarding them, unless they have the caller's key.

Items that failed transiently (no leader, moved to another shard, response too large) are retried within the same
deadline. If their request's idempotency key may be used more than once, the whole request is resent under it: an item
that is sent under two keys can be written twice.

Each request reads its own snapshot, so a snapshot read is never split, and none of its items is retried alone. A strong
read is not either, because only one request sees whole transactions. If it does not fit one, its requests share the
snapshot of a read-only transaction.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Final, Never, TypeAlias
from uuid import UUID

import msgspec
from xxhash import xxh64_hexdigest

from themis._codec.json_codec import Document, json_decoder
from themis._core.core import OPERATION, Call, Core, Reply
from themis._core.flow import Flow, Gather, Sleep
from themis._core.options import STRONG, IdempotencyKey, ReadOptions
from themis._core.retry_limiter import RetryLimiter
from themis._core.retry_loop import perform
from themis._flows import transaction_tokens
from themis._flows.batch_items import (
    Item,
    ItemEncoder,
    Outcome,
    OutcomeTracker,
    are_distinct,
    code_of,
    delete_item,
    encode_items,
    put_item,
)
from themis._flows.batch_result import BatchFailure, BatchGetResult, BatchResult
from themis._flows.calls import ensure_topology, has_typed_writes, key_header, timeout_of, with_query
from themis._flows.documents import encode_for
from themis._flows.entities import WriteResult
from themis._flows.keys import Address, CollectionKeys, EntityKey, address_resolver
from themis._generated.models import BatchItem, BatchResponse, ItemError
from themis._generated.operations import Operation
from themis.errors import (
    ClientClosed,
    ThemisError,
    TimeoutError,
    TooLarge,
)
from themis.placement import key_hash
from themis.transport.message import Endpoint
from themis.urn import parse_prefix

__all__ = ["BATCH_BYTES_MAX", "BATCH_ITEMS_MAX", "PutItems"]

BATCH_ITEMS_MAX: Final = 10_000
BATCH_BYTES_MAX: Final = 8 * 1024 * 1024

# `{"items":[` and `]}`, and a little: what a request has beyond its items.
_ENVELOPE_BYTES: Final = 32
_BEGIN_MIN_S: Final = 0.001
_UNKNOWN: Final = "outcome_unknown"
_RESPONSE_FULL: Final = "batch_response_limit"
# Item errors that suggest the cached leaders are stale.
_MOVED_CODES: Final = frozenset({"wrong_shard", "no_leader", "node_unreachable", "stale_epoch"})


PutItems: TypeAlias = (
    Mapping[str, Document]
    | Mapping[int, Document]
    | Mapping[UUID, Document]
    | Iterable[tuple[EntityKey, Document] | tuple[EntityKey, Document, int | str | None]]
)
"""{key: document}, or (key, document) pairs, or (key, document, if_match): a version, or 0 for "must not exist"."""


class _Job(msgspec.Struct, frozen=True):
    """The state shared by all requests of one batch.

    `independent`: no URN occurs twice, or order is irrelevant, so requests may run concurrently and items may be
    retried. `to_leader`: replicas could not serve the remaining items. `resolves_unknown`: an item with an unknown
    outcome has its request resent. `is_whole`: all items are read by one request, also when some are retried.
    """

    operation: Operation
    opening: bytes
    target: str
    deadline: float
    headers: dict[str, str]
    repeatable: bool
    read: ReadOptions
    independent: bool = False
    to_leader: bool = False
    has_callers_key: bool = False
    resolves_unknown: bool = False
    is_whole: bool = False
    ordered: bool = True


class _Request(msgspec.Struct, frozen=True):
    """The items of one request. `part` goes into its idempotency key; with None it has the batch's own."""

    items: list[Item]
    part: str | None = None
    node: Endpoint | None = None
    is_resent: bool = False


class _RequestResult(msgspec.Struct, frozen=True):
    """The result of one request: an outcome per item, or an error shared by all of them."""

    request: _Request
    outcomes: list[Outcome]
    error: ThemisError | None = None
    reply: Reply | None = None
    ordered: bool = True


# The three operations. `within` parses keys of one collection; without it, keys are URNs or IDs of any collection.


def batch_get(
    core: Core,
    within: CollectionKeys | None,
    keys: Sequence[Any],
    read: ReadOptions,
    timeout_s: float | None,
    *,
    snapshot: str | None = None,
) -> Flow[BatchGetResult]:
    """Read many.

    `snapshot` is the token of a read-only transaction.
    """
    deadline = core.clock() + timeout_of(core, timeout_s)
    address = yield from (address_resolver if within is None else within.resolver)(core, keys, timeout_s)
    operation = OPERATION["batchGet"]
    job = _Job(
        operation,
        b'{"urns":[',
        with_query(operation.path, read.parameters()),
        deadline,
        {"Content-Type": "application/json"} | ({} if snapshot is None else {"Themis-Transaction": snapshot}),
        repeatable=True,
        read=read,
        independent=not read.is_snapshot,
    )
    tracker = OutcomeTracker(keys)
    items = encode_items(address, lambda _, urn, __: b'"%b"' % urn.encode(), tracker)
    if snapshot is not None or read.is_snapshot or read.any_replica or len(items) < 2:
        yield from _run(core, job, items, tracker)
    elif not (yield from _read_in_one_request(core, job, items, tracker)):
        yield from _read_in_snapshot(core, job, items, tracker)
    return tracker.read_result()


def _read_in_one_request(core: Core, job: _Job, items: list[Item], tracker: OutcomeTracker) -> Flow[bool]:
    """Return False if the request or its response is too large."""
    if len(_chunks(items)) > 1:
        return False
    try:
        yield from _run(core, msgspec.structs.replace(job, is_whole=True), items, tracker)
    except TooLarge:
        return False
    return not any(tracker.code(item) == _RESPONSE_FULL for item in items)


def _read_in_snapshot(core: Core, job: _Job, items: list[Item], tracker: OutcomeTracker) -> Flow[None]:
    token = yield from transaction_tokens.open_snapshot(core, max(job.deadline - core.clock(), _BEGIN_MIN_S))
    tracker.has_response, tracker.errors = False, []
    try:
        yield from _run(
            core, msgspec.structs.replace(job, headers={**job.headers, "Themis-Transaction": token}), items, tracker
        )
    except ThemisError:
        yield from transaction_tokens.release(core, token)
        raise
    yield from transaction_tokens.release(core, token)


def batch_put(
    core: Core,
    within: CollectionKeys | None,
    entries: Sequence[tuple[Any, Document, int | str | None]],
    key: IdempotencyKey,
    timeout_s: float | None,
    *,
    ordered: bool = True,
) -> Flow[BatchResult[WriteResult]]:
    """Write many; each entry is (key, document, if_match)."""

    def encode(index: int, urn: str, where: Address) -> bytes:
        _, document, if_match = entries[index]
        return put_item(urn, where.name, encode_for(document, where), if_match)

    return _write(core, "batchPut", within, [entry[0] for entry in entries], encode, key, timeout_s, ordered=ordered)


def put_encoded(
    core: Core, items: list[Item], writer_schema: str | None, timeout_s: float | None, *, ordered: bool
) -> Flow[BatchResult[Never]]:
    """Write items that are already encoded. The result lists only the failures."""
    tracker = OutcomeTracker([item.uuid for item in items])
    job = _write_job(core, "batchPut", None, timeout_s, ordered)
    if writer_schema is not None and (yield from has_typed_writes(core)):
        job = msgspec.structs.replace(job, opening=b'{"writer_schema":%b,"items":[' % writer_schema.encode())
    yield from _run_writes(core, job, items, tracker)
    return tracker.failures(items)


def batch_delete(
    core: Core,
    within: CollectionKeys | None,
    entries: Sequence[tuple[Any, int | str | None]],
    key: IdempotencyKey,
    timeout_s: float | None,
) -> Flow[BatchResult[WriteResult]]:
    """Delete many; each entry is (key, if_match)."""

    def encode(index: int, urn: str, _: Address) -> bytes:
        return delete_item(urn, entries[index][1])

    return _write(core, "batchDelete", within, [entry[0] for entry in entries], encode, key, timeout_s)


def _write(
    core: Core,
    operation_id: str,
    within: CollectionKeys | None,
    keys: Sequence[Any],
    encode: ItemEncoder,
    key: IdempotencyKey,
    timeout_s: float | None,
    *,
    ordered: bool = True,
) -> Flow[BatchResult[WriteResult]]:
    job = _write_job(core, operation_id, key, timeout_s, ordered)
    address = yield from (address_resolver if within is None else within.resolver)(core, keys, timeout_s)
    tracker = OutcomeTracker(keys)
    items = encode_items(address, encode, tracker)
    yield from _run_writes(core, job, items, tracker)
    return tracker.write_result(may_be_missing=operation_id == "batchDelete")


def _write_job(core: Core, operation_id: str, key: IdempotencyKey, timeout_s: float | None, ordered: bool) -> _Job:
    deadline = core.clock() + timeout_of(core, timeout_s)
    operation, headers = OPERATION[operation_id], key_header(core, key)
    return _Job(
        operation,
        b'{"items":[',
        operation.path,
        deadline,
        headers | {"Content-Type": "application/json"},
        repeatable=bool(headers),
        read=STRONG,
        has_callers_key=isinstance(key, str),
        ordered=ordered,
    )


def _run_writes(core: Core, job: _Job, items: list[Item], tracker: OutcomeTracker) -> Flow[None]:
    # An item sent again could overtake another one with the same URN.
    return _run(core, msgspec.structs.replace(job, independent=are_distinct(items)), items, tracker)


# Rounds: send everything once, then retry what may be retried


def _run(core: Core, job: _Job, items: list[Item], tracker: OutcomeTracker) -> Flow[None]:
    if not items:
        return
    yield from ensure_topology(core, job.deadline)
    is_concurrent = job.operation.idempotent or (job.independent and not job.ordered and not job.has_callers_key)
    requests = _requests_by_node(core, job, items) if is_concurrent else _requests_in_order(items)
    while requests:
        count = len(requests) if is_concurrent else 1
        yield from _run_rounds(core, job, requests[:count], tracker)
        requests = requests[count:]
        is_concurrent = job.independent and all(_collections(one.items) <= tracker.unordered for one in requests)
    if not tracker.has_response:
        # Every request failed, so fail the call rather than the items.
        raise _representative_error(tracker.errors)


def _run_rounds(core: Core, job: _Job, requests: list[_Request], tracker: OutcomeTracker) -> Flow[None]:
    limiter = RetryLimiter(core, job.operation)
    job = msgspec.structs.replace(job, resolves_unknown=limiter.has_unlimited_failover)
    round_number = 0
    wait_s = 0.0
    pending = [item for request in requests for item in request.items]
    while True:
        attempted, began = pending, core.clock() + wait_s
        try:
            if wait_s:
                yield Sleep(wait_s)
            if job.to_leader:
                requests = _requests_by_node(core, job, pending)
            flows = [_send_sequentially(core, job, [request]) for request in requests]
            results: list[list[_RequestResult] | BaseException] = yield Gather(flows, core.options.parallel)
        except ClientClosed as error:
            if round_number > 0:
                return  # the items keep the outcome of the previous round
            results = [[_failed(request, error) for request in requests]]
        round_number += 1
        sent = _unpack(results)
        failed = [(result, again) for result in sent if (again := _record_outcomes(job, result, tracker))]
        if core.on_write is not None:
            _report_writes(core, sent, tracker)
        pending = [item for _, again in failed for item in again]
        if not pending or (job.is_whole and any(tracker.code(item) == _RESPONSE_FULL for item in pending)):
            return
        if job.operation.idempotent:
            job = msgspec.structs.replace(job, to_leader=True)  # all retries go to the leaders
        else:
            requests = [
                msgspec.structs.replace(result.request, is_resent=True)
                if _keeps_key(job, result)
                else _Request(again, str(round_number))
                for result, again in failed
            ]
        if len(pending) < len(attempted) and all(tracker.code(item) == _RESPONSE_FULL for item in pending):
            # The response was full. Request the rest immediately; this does not count as a retry.
            wait_s = 0.0
            continue
        codes = {tracker.code(item) for item in pending}
        allowed_s = limiter.next_wait_s(codes, tracker.retry_after_s(pending), began, job.deadline)
        if allowed_s is None:
            return
        wait_s, pending = allowed_s, attempted if job.is_whole else pending
        if codes & _MOVED_CODES:
            core.refresh_wanted()


def _report_writes(core: Core, results: list[_RequestResult], tracker: OutcomeTracker) -> None:
    """Report each request that has written, but once: a resent one keeps its id."""
    for result in results:
        reply, has_written = result.reply, any(outcome.error is None for outcome in result.outcomes)
        if has_written and reply is not None and reply.write_id is not None and reply.write_id not in tracker.reported:
            tracker.reported.add(reply.write_id)
            core.report(reply.write_id, reply.undoable)


def _representative_error(errors: list[ThemisError]) -> ThemisError:
    """Choose the error to raise, preferring one with an unknown write outcome."""
    return next((error for error in errors if getattr(error, "outcome_unknown", False)), errors[0])


def _unpack(results: list[list[_RequestResult] | BaseException]) -> list[_RequestResult]:
    sent: list[_RequestResult] = []
    for result in results:
        if isinstance(result, BaseException):
            raise result
        sent += result
    return sent


def _record_outcomes(job: _Job, result: _RequestResult, tracker: OutcomeTracker) -> list[Item]:
    """Record each item's outcome and return the items to retry."""
    request, retry, succeeded = result.request, list[Item](), list[Item]()
    may_retry_unknown = job.operation.idempotent or _keeps_key(job, result)
    follows_doubt = result.reply.follows_doubt if result.reply else getattr(result.error, "outcome_unknown", False)
    for item, outcome in zip(request.items, result.outcomes, strict=True):
        # A resent request has all its items again, and may write one that was refused before.
        if outcome.error is not None and (follows_doubt or code_of(outcome) == _UNKNOWN):
            tracker.in_doubt.add(item.index)
        if request.is_resent and not _may_be_replaced(tracker.outcomes[item.index], outcome):
            continue
        is_final = outcome.error is None or (isinstance(outcome, BatchItem) and not outcome.error.retryable)
        # That a retry failed does not resolve an unknown outcome.
        if is_final or tracker.code(item) != _UNKNOWN:
            tracker.outcomes[item.index] = outcome
            tracker.replies[item.index] = result.reply
        if outcome.error is None:
            succeeded.append(item)
        elif _is_transient(outcome) and job.independent and (may_retry_unknown or code_of(outcome) != _UNKNOWN):
            retry.append(item)
    if result.error is None:
        tracker.has_response = True
    else:
        tracker.errors.append(result.error)
    tracker.unordered = set() if result.ordered or job.operation.idempotent else _collections(succeeded)
    return retry


def _may_be_replaced(earlier: Outcome | None, later: Outcome) -> bool:
    return _is_transient(earlier) or (later.error is None and earlier is not None and earlier.error is not None)


def _is_transient(outcome: Outcome | None) -> bool:
    return outcome is not None and isinstance(outcome.error, ItemError) and outcome.error.retryable


def _keeps_key(job: _Job, result: _RequestResult) -> bool:
    """Whether a write must be retried whole: the caller may repeat it, or an earlier attempt may have written."""
    was_repeated = result.request.is_resent or (result.reply is not None and result.reply.attempts > 1)
    is_in_doubt = job.resolves_unknown and any(one.error and code_of(one) == _UNKNOWN for one in result.outcomes)
    return job.has_callers_key or (job.repeatable and (was_repeated or is_in_doubt))


def _collections(items: list[Item]) -> set[str]:
    return {item.prefix for item in items}


def _by_node(core: Core, items: list[Item], *, near: bool) -> dict[Endpoint | None, list[Item]]:
    """Group items by node; one request covers all shards of a node."""
    router, view = core.router, core.router.view
    if view is None or not router.is_cluster:
        return {None: items}
    placements = {prefix: core.placements.get(parse_prefix(prefix).namespace) for prefix in _collections(items)}
    groups: dict[Endpoint | None, list[Item]] = {}
    by_shard: dict[str, list[Item]] = {}
    for item in items:
        placement = placements[item.prefix]
        item_hash = key_hash(item.uuid) if placement is None else placement.hash
        shard_id = view.shard_of(item_hash)
        if shard_id not in by_shard:
            node = _nearby_replica(core, item_hash, groups) if near else router.leader(item_hash)
            by_shard[shard_id] = groups.setdefault(node, [])
        by_shard[shard_id].append(item)
    return groups


def _nearby_replica(core: Core, item_hash: int, chosen: dict[Endpoint | None, list[Item]]) -> Endpoint | None:
    """Choose a nearby replica for an item, preferring a node already in use to minimize requests."""
    nearest = core.router.nearest(item_hash)
    for endpoint in nearest:
        if endpoint in chosen:
            return endpoint
    return nearest[int(core.uniform() * len(nearest))] if nearest else core.router.leader(item_hash)


def _requests_by_node(core: Core, job: _Job, items: list[Item]) -> list[_Request]:
    if job.read.is_snapshot or job.is_whole:
        return [_Request(items)]
    groups = _by_node(core, items, near=job.read.any_replica and not job.to_leader)
    return [_Request(chunk, "0", node) for node, group in groups.items() for chunk in _chunks(group)]


def _requests_in_order(items: list[Item]) -> list[_Request]:
    chunks = _chunks(items)
    return [_Request(chunk, "0" if len(chunks) > 1 else None) for chunk in chunks]


def _send_sequentially(core: Core, job: _Job, requests: list[_Request]) -> Flow[list[_RequestResult]]:
    found: list[_RequestResult] = []
    for request in requests:
        try:
            found += yield from _send(core, job, request)
        except ThemisError as error:
            found.append(_failed(request, error))
    return found


def _failed(request: _Request, error: ThemisError) -> _RequestResult:
    return _RequestResult(request, [BatchFailure(item.index, item.urn, error) for item in request.items], error)


def _chunks(items: list[Item]) -> list[list[Item]]:
    """Split at 10,000 items and at 8 MiB. An oversized item is sent alone, so that only it is rejected."""
    chunks: list[list[Item]] = []
    size = BATCH_BYTES_MAX
    for item in items:
        item_bytes = len(item.encoded) + 1
        if size + item_bytes > BATCH_BYTES_MAX or len(chunks[-1]) >= BATCH_ITEMS_MAX:
            chunks.append([])
            size = _ENVELOPE_BYTES
        chunks[-1].append(item)
        size += item_bytes
    return chunks


def _send(core: Core, job: _Job, request: _Request) -> Flow[list[_RequestResult]]:
    chunk, part = request.items, request.part
    body = b"".join((job.opening, b",".join([item.encoded for item in chunk]), b"]}"))
    timeout_s = job.deadline - core.clock()
    if timeout_s <= 0:
        raise TimeoutError(f"{job.operation.operation_id} was not sent in time", attempts=0, request_id="-")
    call = Call(
        job.operation,
        job.target,
        timeout_s,
        job.headers if part is None else _with_part_key(job.headers, part, body),
        body,
        key_hash(chunk[0].uuid),
        repeatable=job.repeatable,
        read=job.read,
        first=request.node,
        to_leader=job.to_leader,
        namespace=parse_prefix(chunk[0].prefix).namespace,
    )
    try:
        reply = yield from perform(core, call)
    except TooLarge as error:
        is_indivisible = job.read.is_snapshot or job.is_whole or error.outcome_unknown or request.is_resent
        if len(chunk) == 1 or error.code == "document_too_large" or is_indivisible:
            raise
        # This server's limit is lower than the default.
        middle = len(chunk) // 2
        halves = [
            msgspec.structs.replace(request, items=half, part=part or "0") for half in (chunk[:middle], chunk[middle:])
        ]
        return (yield from _send_sequentially(core, job, halves))
    response = _decode(core, reply, len(chunk))
    return [
        _RequestResult(request, list(response.items), reply=reply, ordered="themis-ordered" in reply.response.headers)
    ]


def _with_part_key(headers: dict[str, str], part: str, body: bytes) -> dict[str, str]:
    """Derive the idempotency key of a partial request from the batch's key, the round and a digest of the body."""
    key = headers.get("Idempotency-Key")
    if key is None:
        return headers
    digest = xxh64_hexdigest(body)
    part_key = f"{key}.{part}.{digest}"
    if len(part_key) > 255:
        part_key = f"{xxh64_hexdigest(key.encode())}.{part}.{digest}"
    return {**headers, "Idempotency-Key": part_key}


def _decode(core: Core, reply: Reply, expected: int) -> BatchResponse:
    try:
        response: BatchResponse = json_decoder(BatchResponse, core.float_hook).decode(reply.response.body)
    except msgspec.DecodeError as error:
        raise reply.malformed(f"its body is not a batch response: {error}") from error
    if len(response.items) != expected:
        raise reply.malformed(f"it has {len(response.items)} items instead of {expected}")
    return response
