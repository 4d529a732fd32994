"""Activates schema revisions in shards, and validates the documents that already exist.

The shard's leader does both. New documents conform as soon as the revision is active. Violations in existing documents
are held in memory only, so a new leader scans again.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from typing import Final

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog import schema_calls
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.schemas import Schema
from themis_server.shard.background.worklist import Worklist
from themis_server.shard.protocol.wire import SchemaReport
from themis_server.shard.reads.long_scans import run_scan
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.statemachine.commands.command import SetSchema, encode_command
from themis_server.statemachine.rules import SCHEMAS
from themis_server.storage import keys, values
from themis_server.storage.engine import Reader
from themis_server.storage.keys import UUID_BYTES

FIRST_MAX: Final = 100
"""How many violating documents are listed."""
_ENTITIES: Final = 200
"""Documents validated per step: about 2 ms."""
_BYTES: Final = 256 << 10
"""A step ends early after this many bytes."""
_ACTIVATIONS: Final = 128
_RESCAN_S: Final = 5.0
"""A collection with violations is rescanned after this long, if it has been written to."""
_STEP_WAIT_S: Final = 0.1
_INTENT_POLL_S: Final = 0.01


class _Scan(msgspec.Struct):
    """One validation scan over a collection in one shard."""

    revision: int
    version: int
    """The collection's version when the scan began."""
    shard_version: int
    """Intents up to this version may have been validated against an earlier schema, so the scan waits for them."""
    is_repeat: bool
    documents: int = 0
    after: bytes = b""
    violations: int = 0
    first: list[bytes] = []
    ended_s: float | None = None


class SchemaScanner:
    """Activates schemas and scans for violations in the shards led here. Event loop only."""

    def __init__(self, replicas: Replicas, catalog: Catalog) -> None:
        self._replicas = replicas
        self._catalog = catalog
        self._worklist = Worklist(replicas, catalog, lambda collection: collection.schema is not None, SCHEMAS)
        self._scans: dict[tuple[int, int, int], _Scan] = {}
        """By group, collection and the epoch of the shard's ranges."""
        self._steps: dict[str, asyncio.Task[bool]] = {}
        """By namespace, so that one whose documents are slow to validate does not delay the schemas of others."""
        self.is_paused: Callable[[Collection], bool] = lambda _: False

    def unfinished(self) -> set[int]:
        """Return the ids of the collections whose first scan needs more than one step."""
        return {key[1] for key, scan in self._scans.items() if scan.documents and scan.ended_s is None}

    def cancel(self) -> None:
        """End the steps that are still running."""
        while self._steps:
            self._steps.popitem()[1].cancel()

    async def run_once(self, now_s: float) -> bool:
        """Run one step for each unfinished schema in each shard led here; return whether work remains.

        Failures are retried on the next run.
        """
        wanted = self._worklist.due()
        active = {(replica.group, collection.id, replica.ownership.epoch) for replica, collection in wanted}
        self._scans = {scan_key: scan for scan_key, scan in self._scans.items() if scan_key in active}
        activations: dict[Replica, list[SetSchema]] = {}
        due: dict[str, list[tuple[Replica, int, Schema]]] = {}
        for replica, collection in wanted:
            number, schema = collection.id, collection.schema
            assert schema is not None
            self._carry_over(replica, number, schema)
            with suppress(ThemisServerError):
                if replica.schema(number) < schema.revision:
                    activations.setdefault(replica, []).append(SetSchema(number, schema.revision))
                elif not schema.is_enforced or replica.reports.schemas.get(number) == SchemaReport(
                    schema.revision, 0, []
                ):
                    self._worklist.finish(replica, collection)
                elif self._catalog.schema_changes.proves(number, "", schema.revision):
                    replica.reports.schemas[number] = SchemaReport(schema.revision, 0, [])
                elif not (self.is_paused(collection) or self._catalog.schema_changes.awaits_backfill(number)):
                    due.setdefault(collection.namespace, []).append((replica, number, schema))
        has_more = any([await _activate(replica, commands) for replica, commands in activations.items()])
        begun = {name: asyncio.create_task(self._step(name, due[name], now_s)) for name in due.keys() - self._steps}
        self._steps |= begun
        if begun:
            await asyncio.wait(begun.values(), timeout=_STEP_WAIT_S)
        ended = [self._steps.pop(name) for name, step in list(self._steps.items()) if step.done()]
        return any([has_more, *[step.result() for step in ended]])

    def _carry_over(self, replica: Replica, number: int, schema: Schema) -> None:
        """Keep the progress and the result of earlier revisions that accept the same documents."""
        reports, earlier = replica.reports, range(schema.validates_since, schema.revision)
        if (scan := self._scans.get((replica.group, number, reports.epoch))) is not None and scan.revision in earlier:
            scan.revision = schema.revision
        if (report := reports.schemas.get(number)) is not None and report.revision in earlier:
            reports.schemas[number] = msgspec.structs.replace(report, revision=schema.revision)

    async def _step(self, namespace: str, due: list[tuple[Replica, int, Schema]], now_s: float) -> bool:
        has_more = False
        for replica, number, schema in due:
            if self._replicas.by_group.get(replica.group) is replica and replica.view.is_leader:
                with suppress(ThemisServerError):
                    has_more |= await self._check(namespace, replica, number, schema, now_s)
        return has_more

    async def _check(self, namespace: str, replica: Replica, number: int, schema: Schema, now_s: float) -> bool:
        """Validate the next batch of documents; return whether there may be more."""
        if self._catalog.schemas.get(number) is not schema:
            return True
        reports = replica.reports
        scan_key = replica.group, number, reports.epoch
        scan = self._scans.get(scan_key)
        if scan is None or scan.revision != schema.revision or _needs_rescan(scan, replica, number, now_s):
            is_repeat = number in reports.schemas and reports.schemas[number].revision == schema.revision
            scan = self._scans[scan_key] = _Scan(
                schema.revision, replica.stats(number).version, replica.view.version, is_repeat, first=[]
            )
        if scan.ended_s is not None:
            return False
        if any(one.version <= scan.shard_version and number in one.collections for one in replica.view.intents):
            await asyncio.sleep(_INTENT_POLL_S)
            return True
        start, end = keys.entity_range(replica.group, number)
        start += scan.after
        page, size = await run_scan(replica.storage, start, end, partial(_read_page, replica.engine, start, end))
        for uuid, document in page:
            if self._catalog.schemas.get(number) is not schema:
                return True
            if not await schema_calls.conforms(namespace, schema, document, uuid_from_bytes(uuid)):
                scan.violations += 1
                if len(scan.first) < FIRST_MAX:
                    scan.first.append(uuid)
            scan.after = uuid + b"\0"
        if len(page) == _ENTITIES or size >= _BYTES:
            if not scan.is_repeat:
                scan.documents += len(page)
                reports.scanned.setdefault(number, {})[0] = scan.documents
            return True
        reports.scanned.get(number, {}).pop(0, None)
        scan.ended_s = now_s
        reports.schemas[number] = SchemaReport(scan.revision, scan.violations, scan.first)
        return False


async def _activate(replica: Replica, commands: Sequence[SetSchema]) -> bool:
    """Propose commands together, so that they share log entries; return whether any has been applied."""

    async def propose(command: SetSchema) -> bool:
        try:
            await replica.propose(encode_command(command))
        except ThemisServerError:
            return False
        return True

    batches = [commands[start : start + _ACTIVATIONS] for start in range(0, len(commands), _ACTIVATIONS)]
    return any([any(await asyncio.gather(*map(propose, batch))) for batch in batches])


def _read_page(state: Reader, start: bytes, end: bytes) -> tuple[list[tuple[bytes, bytes]], int]:
    """Return the first uuids and documents of a range, and their stored size."""
    page, size = [], 0
    for key, stored in state.scan(start, end, _ENTITIES):
        page.append((key[-UUID_BYTES:], values.document_of(stored)))
        size += len(stored)
        if size >= _BYTES:
            break
    return page, size


def _needs_rescan(scan: _Scan, replica: Replica, number: int, now_s: float) -> bool:
    """Whether a scan that found violations should be repeated."""
    return (
        scan.violations > 0
        and scan.ended_s is not None
        and now_s - scan.ended_s >= _RESCAN_S
        and replica.stats(number).version != scan.version
    )
