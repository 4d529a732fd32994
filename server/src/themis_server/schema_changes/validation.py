"""Finds the documents that violate the staged schemas, foreign keys and graphs, in one pass over each collection.

The caller has fenced out the writers that do not obey them, so a document that has passed stays valid.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from functools import partial
from typing import Final

from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.gateway.facade import Gateway
from themis_server.maintenance.routed_indexes.range_scan import RangeScan
from themis_server.metadata.foreign_keys import ForeignKey
from themis_server.metadata.schema_changes import (
    ConstraintKind,
    ConstraintViolation,
    SchemaChange,
    StagedCollection,
    StagedSchema,
    foreign_keys_of,
)
from themis_server.metadata.staged_schemas import judge
from themis_server.schema_changes.concurrency import map_concurrently
from themis_server.shard.read_guard import STRONG
from themis_server.storage import values
from themis_server.storage.pages import Pair

KEYS_MAX: Final = 10
"""How many documents a violation names."""
_MESSAGE_CHARS_MAX: Final = 300


class _Tally:
    """The violations in one collection."""

    def __init__(self, collection: str) -> None:
        self._collection = collection
        self.found: dict[tuple[ConstraintKind, str], ConstraintViolation] = {}

    def add(self, kind: ConstraintKind, name: str, row: Pair, message: str) -> None:
        key = values.name_of(row[1]) or uuid_from_bytes(row[0])
        known = self.found.get((kind, name))
        known = known or ConstraintViolation(self._collection, kind, name, f"{key}: {message[:_MESSAGE_CHARS_MAX]}")
        self.found[kind, name] = replace(known, count=known.count + 1, keys=(*known.keys, key)[:KEYS_MAX])


class Validation:
    """One run. `checkpoint` gets how many documents have been validated, and of how many. Event loop only."""

    def __init__(
        self, gateway: Gateway, change: SchemaChange, checkpoint: Callable[[int, int], Awaitable[None]]
    ) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._shards = gateway.transaction_service.shards
        self._change = change
        self._checkpoint = checkpoint
        self._keys: dict[int, list[ForeignKey]] = {}
        for key in foreign_keys_of(change):
            self._keys.setdefault(key.child, []).append(key)
        self._done = self._total = 0

    async def run(self) -> list[ConstraintViolation]:
        """Return the violations; raises `ThemisServerError`."""
        constrained = [one for one in self._change.record.collections if one.is_validated or one.id in self._keys]
        if not constrained:
            return []
        responses = self._shards.responses(await self._shards.count([one.id for one in constrained], STRONG))
        counts = list(map(sum, zip(*[counted.counts for _, counted in responses], strict=True)))
        self._total = sum(counts)
        filled = [one for one, count in zip(constrained, counts, strict=True) if count]
        return [violation for found in await map_concurrently(self._scan, filled) for violation in found]

    async def _scan(self, collection: StagedCollection) -> list[ConstraintViolation]:
        staged, tally, described = StagedSchema.of(collection), _Tally(collection.name), self._catalog.by_id
        scan = RangeScan(self._shards, collection.id, None, lambda: self._checkpoint(self._done, self._total))
        while not scan.is_finished:
            rows = sorted(await scan.read())
            backfilled = {} if staged is None else await self._judge(staged, rows, tally)
            if (keys := self._keys.get(collection.id)) and (child := described.get(collection.id)) is not None:
                for row, violated in (await self._gateway.references.violations(child, keys, rows, backfilled)).items():
                    for kind, name in dict.fromkeys(map(_constraint_of, violated)):
                        fields = ", ".join([field for key in violated if key.name == name for field in key.fields])
                        tally.add(kind, name, row, f"{fields} refers to no document, or against a unique index")
            self._done += len(rows)
        return [replace(one, detail=_detail(one)) for one in tally.found.values()]

    async def _judge(self, staged: StagedSchema, rows: Sequence[Pair], tally: _Tally) -> dict[bytes, bytes]:
        """Return, by uuid, what the backfill will make of the documents that need it."""
        bytes_max, backfilled = self._gateway.writes.commands.limits.document_bytes_max, dict[bytes, bytes]()
        verdict_of = partial(judge, self._change.namespace, staged, bytes_max=bytes_max)
        for uuid, stored in rows:
            verdict = await verdict_of(values.document_of(stored), uuid_from_bytes(uuid))
            for one in verdict.findings:
                tally.add(one.kind, one.name, (uuid, stored), f"{one.pointer or 'the document'}: {one.message}")
            if verdict.backfilled is not None:
                backfilled[uuid] = verdict.backfilled
        return backfilled


def _constraint_of(key: ForeignKey) -> tuple[ConstraintKind, str]:
    return "graph" if key.graph else "foreign_key", key.name


def _detail(violation: ConstraintViolation) -> str:
    many = "1 document violates it," if violation.count == 1 else f"{violation.count:,} documents violate it, such as"
    return f"{many} {violation.detail}"
