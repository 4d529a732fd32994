"""Endpoints that add, remove and verify shards, and start and steer a rebalance."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial
from typing import TypeVar

import msgspec

from themis_server._generated import models
from themis_server.admin.rebalance.operations import Options, Placed, RebalanceOperations
from themis_server.admin.rebalance.records import RebalanceRecords
from themis_server.admin.rebalance.status import Progress, ProgressReader, StepProgress
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import time_of
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.files.messages import or_default
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.maintenance.verify.verifier import ShardVerifier, checksum
from themis_server.metadata.rebalance import job as jobs
from themis_server.metadata.rebalance.job import Job
from themis_server.metadata.rebalance.tenants import slots_within
from themis_server.metadata.topology.model import shard_id
from themis_server.metadata.topology.shard_changes import refused
from themis_server.storage.hash_ranges import HashRanges

T = TypeVar("T")

_encode = msgspec.json.Encoder().encode


class RebalanceHandlers:
    """Handlers for resharding."""

    def __init__(
        self,
        operations: RebalanceOperations,
        records: RebalanceRecords,
        progress: ProgressReader,
        verifier: ShardVerifier,
        catalog_sync: CatalogSync,
        *,
        strict_json: bool,
    ) -> None:
        self._operations = operations
        self._records = records
        self._progress = progress
        self._verifier = verifier
        self._catalog_sync = catalog_sync
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "adminAddShards": self.add_shards,
            "adminPlaceShard": self.place_shard,
            "adminSplitShard": self.split,
            "adminMergeShard": self.merge,
            "adminRemoveShard": self.remove,
            "adminMoveNamespace": self.move_namespace,
            "adminVerifyShard": self.verify,
            "adminRebalanceStatus": self.status,
            "adminRebalance": self.rebalance,
            "adminSetRebalancePace": self.set_pace,
            "adminPauseRebalance": partial(self.steer, jobs.pause),
            "adminResumeRebalance": partial(self.steer, jobs.resume),
            "adminCancelRebalance": partial(self.steer, jobs.cancel),
            "adminRollBackRebalance": self.roll_back,
        }

    async def add_shards(self, call: Call) -> Response:
        """Add shards."""
        body = await self._body(call, models.ShardsAdd)
        node_id, datacenter = or_default(body.node_id, None), or_default(body.datacenter, None)
        return _placed(await self._operations.add_shards(or_default(body.count, 1), node_id, datacenter))

    async def place_shard(self, call: Call) -> Response:
        """Add a shard, or pin it to a node."""
        (name,) = call.path_values()
        body = await self._body(call, models.ShardPlacement)
        node_id, datacenter = or_default(body.node_id, None), or_default(body.datacenter, None)
        return _placed(await self._operations.place_shard(name, node_id, datacenter, adopt=body.adopt is True))

    async def split(self, call: Call) -> Response:
        """Split a shard."""
        (name,) = call.path_values()
        options = _options(await self._body(call, models.RebalanceOptions))
        return await self._respond(await self._operations.split(name, options), options)

    async def merge(self, call: Call) -> Response:
        """Merge a shard into another."""
        (name,) = call.path_values()
        body = await self._body(call, models.ShardMerge)
        return await self._respond(await self._operations.remove(name, body.target, _options(body)), _options(body))

    async def remove(self, call: Call) -> Response:
        """Remove a shard."""
        (name,) = call.path_values()
        options = _options(await self._body(call, models.RebalanceOptions))
        return await self._respond(await self._operations.remove(name, None, options), options)

    async def move_namespace(self, call: Call) -> Response:
        """Move a colocated namespace, or reserve or release its shard."""
        (name,) = call.path_values()
        body = await self._body(call, models.NamespaceMove)
        if body.shard is msgspec.UNSET and body.dedicated is msgspec.UNSET:
            raise ThemisServerError(ErrorCode.INVALID_BODY, "give a shard, dedicated, or both", pointer="/shard")
        await self._catalog_sync.confirm(name)
        slot = self._catalog_sync.catalog.namespace(name).record.slot
        if slot is None:
            raise refused(f"namespace {name!r} is hashed over all shards; convert it to colocated first")
        options, shard = _options(body), or_default(body.shard, None)
        job = await self._operations.move_tenant(slot, shard, options, dedicated=body.dedicated is True)
        return await self._respond(job, options)

    async def verify(self, call: Call) -> Response:
        """Start or continue to verify a shard."""
        (name,) = call.path_values()
        body = await self._body(call, models.ShardVerify)
        if isinstance(body.cursor, str):
            result = await self._verifier.resume(name, body.cursor)
        else:
            result = await self._verifier.start(name, checksums=body.checksums is True)
        replicas = [
            models.ReplicaVerification(
                node_id=node_id, entities=report.entities, scanned_bytes=report.scanned_bytes, checksum=checksum(report)
            )
            for node_id, report in result.reports.items()
        ]
        verification = models.ShardVerification(
            shard_id=name,
            cursor=result.cursor,
            position=result.position,
            moving=result.is_moving,
            replicas=replicas,
            problems=result.problems,
        )
        return Response(200, _encode(verification))

    async def status(self, call: Call) -> Response:
        """Describe the current or last rebalance."""
        call.query()
        job = await self._records.read()
        if job is not None:
            return await self._respond(job)
        idle = models.Rebalance(state="idle", status="no rebalance so far", moves=[], copied_bytes=0, total_bytes=0)
        return Response(200, _encode(idle))

    async def rebalance(self, call: Call) -> Response:
        """Start a rebalance."""
        body = await self._body(call, models.RebalanceRequest)
        options = _options(body)
        return await self._respond(await self._operations.rebalance(or_default(body.by, "size"), options), options)

    async def set_pace(self, call: Call) -> Response:
        """Change the pace of the rebalance."""
        body = await self._body(call, models.RebalancePace)
        gradual = None if body.mode is msgspec.UNSET else body.mode == "gradual"
        change = partial(jobs.set_pace, gradual=gradual, bytes_per_s=or_default(body.max_bytes_per_s, None))
        return await self._respond(await self._operations.steer(change))

    async def steer(self, change: Callable[[Job | None], Job], call: Call) -> Response:
        """Pause, resume or cancel the rebalance."""
        call.query()
        return await self._respond(await self._operations.steer(change))

    async def roll_back(self, call: Call) -> Response:
        """Reverse the last rebalance."""
        options = _options(await self._body(call, models.RebalanceOptions))
        return await self._respond(await self._operations.roll_back(options), options)

    async def _body(self, call: Call, model: type[T]) -> T:
        call.query()
        raw = await call.body() if call.has_body else b""
        return decode_body(msgspec.json.Decoder(model), raw or b"{}", strict=self._strict_json)

    async def _respond(self, job: Job, options: Options | None = None) -> Response:
        is_plan = options is not None and options.dry_run
        tenants: dict[int, list[str]] = {}
        for name, slot in self._catalog_sync.catalog.ids.slots.items():
            tenants.setdefault(slot, []).append(name)
        return Response(200, _encode(_rebalance(await self._progress.of(job), tenants, is_plan=is_plan)))


def _options(
    body: models.RebalanceOptions | models.RebalanceRequest | models.ShardMerge | models.NamespaceMove,
) -> Options:
    return Options(body.mode != "fast", or_default(body.max_bytes_per_s, 0), body.dry_run is True)


def _placed(placed: Placed) -> Response:
    items = [
        models.PlacedShard(
            shard_id=shard.shard_id,
            node_id=shard.pinned or shard.replicas[0].node_id,
            pinned=bool(shard.pinned),
            created=placed.created,
        )
        for shard in placed.shards
    ]
    return Response(200, _encode(models.ShardsPlaced(epoch=placed.epoch, items=items)))


def _rebalance(progress: Progress, tenants: Mapping[int, list[str]], *, is_plan: bool) -> models.Rebalance:
    job = progress.job
    return models.Rebalance(
        state="planned" if is_plan else job.state,
        status=_in_words(job, is_plan=is_plan),
        rebalance_id=job.id or None,
        kind=job.kind,
        reason=job.reason or None,
        by=job.by,
        mode="gradual" if job.gradual else "fast",
        max_bytes_per_s=job.bytes_per_s,
        started_at=time_of(job.started_ms) if job.started_ms else None,
        ended_at=time_of(job.ended_ms) if job.ended_ms else None,
        error=job.error or None,
        copied_bytes=progress.copied_bytes,
        total_bytes=progress.total_bytes,
        eta_s=progress.eta_s,
        moves=[_move(step, tenants) for step in progress.steps],
    )


def _in_words(job: Job, *, is_plan: bool) -> str:
    count = len(job.steps)
    if not count and job.kind == "move":
        return "nothing to move: the namespace stays in its shard"
    if not count:
        return "nothing to move: " + ("the shard owns no keys" if job.kind in ("merge", "remove") else "balanced")
    moves = f"{count} move{'' if count == 1 else 's'}"
    if is_plan:
        return f"dry run, {moves} planned"
    if job.state == "running" and all(step.state == "pending" for step in job.steps):
        return "rebalancing started"
    done = sum([step.state == "done" for step in job.steps])
    return f"{'rebalancing' if job.state == 'running' else job.state}, {done} of {moves} done"


def _move(progress: StepProgress, tenants: Mapping[int, list[str]]) -> models.RebalanceMove:
    step, ranges = progress.step, HashRanges(progress.step.ranges)
    return models.RebalanceMove(
        source=shard_id(step.source),
        target=shard_id(step.target),
        state=step.state,
        phase=progress.phase,
        waiting_for=progress.waiting_for,
        error=step.error or None,
        share=ranges.share,
        namespaces=sorted([name for slot in slots_within(ranges, tenants) for name in tenants[slot]]) or None,
        copied_bytes=progress.copied_bytes,
        total_bytes=progress.total_bytes,
        eta_s=progress.eta_s,
    )
