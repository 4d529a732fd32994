"""Activates schema revisions in shards, and validates the documents that already exist.

The shard's leader does both. New documents conform as soon as the revision is active. Violations in existing documents
are held in memory only, so a new leader scans again.
"""

from __future__ import annotations

from contextlib import suppress
from itertools import islice
from typing import Final

import msgspec
import orjson

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog import Catalog
from themis_server.metadata.schemas import Schema
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.shard.wire import SchemaReport
from themis_server.statemachine.command import SetSchema, encode_command
from themis_server.statemachine.rules import SCHEMAS
from themis_server.storage import keys, values
from themis_server.storage.keys import METADATA_GROUP

FIRST_MAX: Final = 100
"""How many violating documents are listed."""
_ENTITIES: Final = 200
"""Documents validated per step: about 2 ms."""
_BYTES: Final = 256 << 10
"""A step ends early after this many bytes."""
_RESCAN_S: Final = 5.0
"""A collection with violations is rescanned after this long, if it has been written to."""
_UUID_BYTES: Final = 16


class _Scan(msgspec.Struct):
    """One validation scan over a collection in one shard."""

    revision: int
    version: int
    """The collection's version when the scan began."""
    shard_version: int
    """Intents up to this version may have been validated against an earlier schema, so the scan waits for them."""
    after: bytes = b""
    violations: int = 0
    first: list[bytes] = []
    ended_s: float | None = None


class SchemaScanner:
    """The background job that activates schemas and scans for violations. Event loop only."""

    def __init__(self, replicas: Replicas, catalog: Catalog) -> None:
        self._replicas = replicas
        self._catalog = catalog
        self._scans: dict[tuple[int, int, int], _Scan] = {}
        """By group, collection and the epoch of the shard's ranges."""

    async def run_once(self, now_s: float) -> bool:
        """Run one step for each unfinished schema in each shard led here; return whether work remains.

        Failures are retried on the next run.
        """
        if not self._catalog.schemas:
            return False
        led = [
            replica
            for replica in self._replicas.by_group.values()
            if replica.view.is_leader and replica.view.rules >= SCHEMAS and replica.group != METADATA_GROUP
        ]
        wanted = [
            (replica, number, schema)
            for number, schema in self._catalog.schemas.items()
            if number in self._catalog.by_id
            for replica in led
        ]
        active = {(replica.group, number, replica.ownership.epoch) for replica, number, _ in wanted}
        self._scans = {scan_key: scan for scan_key, scan in self._scans.items() if scan_key in active}
        has_more = False
        for replica, number, schema in wanted:
            with suppress(ThemisServerError):
                if replica.schema(number) < schema.revision:
                    await replica.propose(encode_command(SetSchema(number, schema.revision)))
                    has_more = True
                elif schema.is_enforced:
                    has_more |= self._check(replica, number, schema, now_s)
        return has_more

    def _check(self, replica: Replica, number: int, schema: Schema, now_s: float) -> bool:
        """Validate the next batch of documents; return whether there may be more."""
        reports = replica.reports
        scan_key = replica.group, number, reports.epoch
        scan = self._scans.get(scan_key)
        if scan is None or scan.revision != schema.revision or _needs_rescan(scan, replica, number, now_s):
            scan = self._scans[scan_key] = _Scan(
                schema.revision, replica.stats(number).version, replica.view.version, first=[]
            )
        if scan.ended_s is not None:
            return False
        if any(one.version <= scan.shard_version and number in one.collections for one in replica.view.intents):
            return True
        start, end = keys.entity_range(replica.group, number)
        scanned = size = 0
        for key, stored in islice(replica.engine.scan(start + scan.after, end, _ENTITIES), _ENTITIES):
            uuid = key[-_UUID_BYTES:]
            if schema.violations(orjson.loads(values.document_of(stored)), uuid_from_bytes(uuid)):
                scan.violations += 1
                if len(scan.first) < FIRST_MAX:
                    scan.first.append(uuid)
            scan.after, scanned, size = uuid + b"\0", scanned + 1, size + len(stored)
            if size >= _BYTES:
                break
        if scanned == _ENTITIES or size >= _BYTES:
            return True
        scan.ended_s = now_s
        reports.schemas[number] = SchemaReport(schema.revision, scan.violations, scan.first)
        return False


def _needs_rescan(scan: _Scan, replica: Replica, number: int, now_s: float) -> bool:
    """Whether a scan that found violations should be repeated."""
    return (
        scan.violations > 0
        and scan.ended_s is not None
        and now_s - scan.ended_s >= _RESCAN_S
        and replica.stats(number).version != scan.version
    )
