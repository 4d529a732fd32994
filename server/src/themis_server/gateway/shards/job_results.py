"""Turns the dispatcher's finished jobs into results, errors and provenance."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, Protocol, TypeVar

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.provenance import ServedBy
from themis_server.gateway.routing import rerouting
from themis_server.gateway.routing.dispatcher import Job
from themis_server.shard.protocol.wire import MutatePart, WriteResult
from themis_server.statemachine.commands.command import KeyReused, MutateResult, to_outcome

P = TypeVar("P")
R = TypeVar("R")

_NAMED_MAX: Final = 8


class _ReadResponse(Protocol):
    """The fields common to all read responses."""

    @property
    def role(self) -> str: ...

    @property
    def lag_ms(self) -> int | None: ...

    @property
    def version(self) -> int: ...


def served_by(job: Job[P, R], seen: _ReadResponse) -> ServedBy:
    """Return which replica served a read."""
    stamps = getattr(seen, "stamps", ())  # points and change feeds have none
    return ServedBy(job.node_id, job.place.shard_id, seen.role, seen.lag_ms, seen.version, (), stamps)


def merge_served(old: ServedBy | None, new: ServedBy) -> ServedBy:
    """Merge two responses of one shard: the greater lag and the higher version."""
    if old is None:
        return new
    lag_ms = None if old.lag_ms is None or new.lag_ms is None else max(old.lag_ms, new.lag_ms)
    stamps = old.stamps + new.stamps
    return msgspec.structs.replace(new, lag_ms=lag_ms, version=max(old.version, new.version), stamps=stamps)


def response_of(job: Job[P, R]) -> R:
    """Return a job's response, or raise its error."""
    if job.error is not None:
        raise job.error
    assert job.response is not None
    return job.response


def write_result(job: Job[MutatePart, WriteResult]) -> tuple[MutateResult | KeyReused, str] | ThemisServerError:
    """Return the result of a write and the node that led, or its error."""
    if job.error is not None:
        return job.error
    wrote = job.response
    assert wrote is not None
    if wrote.reused:
        return KeyReused(), job.node_id
    outcomes = tuple(map(to_outcome, wrote.outcomes))
    result = MutateResult(outcomes, wrote.replayed, wrote.version, wrote.value, wrote.write_id, wrote.is_unrecorded)
    return result, job.node_id


def require_complete(jobs: Sequence[Job[P, R]]) -> None:
    """Raise an error that names the shards without a response, if there are any."""
    failed = [job for job in jobs if job.error is not None]
    if not failed:
        return
    first = next((job.error for job in failed if rerouting.has_moved(job.error)), failed[0].error)
    assert first is not None
    names = ", ".join(job.place.shard_id for job in failed[:_NAMED_MAX])
    more = f" and {len(failed) - _NAMED_MAX} more" if len(failed) > _NAMED_MAX else ""
    if first.code == ErrorCode.WRONG_SHARD:  # wrong_shard makes no sense for a request to all shards
        raise ThemisServerError(ErrorCode.NO_LEADER, f"{names}{more} cannot be reached", retry_after_s=1)
    raise ThemisServerError(first.code, f"{names}{more} cannot be reached: {first.detail}", **first.fields)
