"""Patches by a pydantic model: only the fields that were set change, and one that was set to None becomes null.

A merge patch cannot store null, so a patch with such a field is sent as an update. If no update can express it, the
client merges it and writes the result conditionally. So it does, by a typed put, for an instance that has an array of
records or a hidden field.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import msgspec

from themis._base.write_info import WriteInfo
from themis._codec.json_codec import Document, decode_document
from themis._codec.pydantic_models import is_model
from themis._core.core import Call, Core, Reply
from themis._core.flow import Flow, Sleep
from themis._core.options import IdempotencyKey
from themis._core.retry_loop import perform
from themis._flows import entities
from themis._flows.calls import timeout_of
from themis._flows.document_codec import DocumentCodec
from themis._flows.document_queries import DocumentQueries, UpdateOperators
from themis._flows.entities import EntityRef, IfMatch, WriteResult
from themis._flows.keys import Address, resolve_address
from themis._flows.model_patch import ModelPatch
from themis._flows.named_errors import local_error
from themis.errors import Forbidden, PreconditionFailed

__all__ = ["patch"]


def patch(
    core: Core,
    where: EntityRef,
    changes: Document | ModelPatch,
    if_match: IfMatch | None,
    idempotency_key: IdempotencyKey,
    timeout_s: float | None,
) -> Flow[WriteResult]:
    """Merge changes into an existing entity."""
    if not isinstance(changes, ModelPatch) and not is_model(changes):
        return (yield from entities.patch(core, where, changes, if_match, idempotency_key, timeout_s))
    if not isinstance(where, Address):
        where, timeout_s = yield from resolve_address(core, where, timeout_s)
    whole = changes if isinstance(changes, ModelPatch) else ModelPatch.of(changes)
    if timeout_s is not None:
        core = core.with_options(timeout_s=timeout_of(core, timeout_s))
    # Under the caller's key a repeat must send the same request, which a conditional put is not.
    if not whole.needs_pairing() or isinstance(idempotency_key, str):
        try:
            return (yield from _merge(core, where, whole, if_match, idempotency_key))
        except Forbidden as error:
            if error.outcome_unknown or not whole.has_unset_field():
                raise
    return (yield from _compare_and_set(core, where, whole, _versions(if_match), idempotency_key))


def _versions(if_match: IfMatch | None) -> list[int]:
    return [] if if_match is None else entities.versions_of(if_match, "if_match")


def _merge(
    core: Core, where: Address, whole: ModelPatch, if_match: IfMatch | None, idempotency_key: IdempotencyKey
) -> Flow[WriteResult]:
    writer_schema = whole.writer_schema if whole.needs_pairing() else None
    if writer_schema is None and (encoded := whole.as_merge_patch()) is not None:
        return (yield from entities.patch(core, where, msgspec.Raw(encoded), if_match, idempotency_key, None))
    members, versions = decode_document(whole.values, msgspec.Raw), _versions(if_match)
    if len(versions) <= 1 and _has_only_paths(members):
        unset = [path for path, _ in _leaves(whole.removals, "")]
        operators = UpdateOperators(set=dict(_leaves(members, "")), unset=unset or None)
        return (yield from _update(core, where, operators, versions or None, idempotency_key, writer_schema))
    return (yield from _compare_and_set(core, where, whole, versions, idempotency_key))


def _update(
    core: Core,
    where: Address,
    operators: UpdateOperators,
    if_match: IfMatch | None,
    key: IdempotencyKey,
    writer_schema: str | None,
) -> Flow[WriteResult]:
    is_replay, writes = False, list[WriteInfo]()

    def send(call: Call) -> Flow[Reply]:
        nonlocal is_replay
        reply = yield from perform(core, call)
        is_replay = reply.response.headers.get("idempotency-replayed") == "true"
        return reply

    recording = core.reporting_to(writes.append)
    codec = DocumentCodec(None)  # the operators have their stored form already
    codec.writer_schema = writer_schema
    queries = DocumentQueries(recording, where.urn.namespace, where.urn.collection, codec, key, send)
    document = yield from queries.update(where, operators, if_match, upsert=False)
    write_id, undoable = (writes[0].write_id, writes[0].undoable) if writes else (None, False)
    core.report(write_id, undoable)
    return WriteResult(where.urn, int(document["_rev"]), False, is_replay, where.name or None, write_id, undoable)


def _compare_and_set(
    core: Core, where: Address, changes: ModelPatch, versions: list[int], key: IdempotencyKey
) -> Flow[WriteResult]:
    deadline, options = core.clock() + core.options.timeout_s, entities.PutOptions(changes.writer_schema)
    while True:
        version, current = yield from entities.get_encoded(core, where.urn)
        if current is None:
            raise local_error(404, "entity_not_found", "Entity not found", f"{where.label} does not exist.")
        if versions and version not in versions:
            detail = f"{where.label} has none of the versions {versions}."
            raise local_error(412, "precondition_failed", "Precondition failed", detail, version=version)
        merged = msgspec.Raw(changes.apply(current))
        try:
            return (yield from entities.put(core, where, merged, version, None, key, None, options))
        except PreconditionFailed:
            if core.clock() >= deadline:
                raise
        yield Sleep(core.options.retry.wait_s(1, None, core.uniform))


def _has_only_paths(value: Any) -> bool:
    """Whether setting dotted paths equals merging this: it has only plain names, and no empty object."""
    if value.__class__ is not dict:
        return True
    return bool(value) and all(name.isidentifier() and _has_only_paths(member) for name, member in value.items())


def _leaves(members: dict[str, Any], prefix: str) -> Iterator[tuple[str, Any]]:
    for name, value in members.items():
        if value.__class__ is dict:
            yield from _leaves(value, f"{prefix}{name}.")
        else:
            yield prefix + name, value
