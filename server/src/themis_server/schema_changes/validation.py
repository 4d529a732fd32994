"""Finds the documents that violate the staged schemas, foreign keys and graphs, in one pass over each collection.

The caller has fenced out the writers that do not obey them, so a document that has passed stays valid.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from functools import partial
from itertools import product
from typing import Final

import orjson
from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.gateway.facade import Gateway
from themis_server.gateway.transactions.backfill_rules import AttributeBackfillRules, next_numbers
from themis_server.gateway.transactions.foreign_keys.validation import ProvenValues
from themis_server.maintenance.routed_indexes.range_scan import RangeScan
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.catalog.schema_changes import (
    ConstraintKind,
    ConstraintViolation,
    SchemaChange,
    StagedCollection,
    StagedSchema,
    foreign_keys_of,
)
from themis_server.metadata.catalog.staged_schemas import Row, judge
from themis_server.schema_changes.concurrency import map_concurrently
from themis_server.schema_changes.screening import doubtful
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.storage import values
from themis_server.storage.pages import Pair
from themis_server.storage.placement import placement_key

KEYS_MAX: Final = 10
"""How many documents a violation names."""
_MESSAGE_CHARS_MAX: Final = 300


class Tally:
    """The violations in one collection."""

    def __init__(self, collection: str) -> None:
        self._collection = collection
        self._found: dict[tuple[ConstraintKind, str], ConstraintViolation] = {}

    def add(self, kind: ConstraintKind, name: str, row: Pair, message: str) -> None:
        """Count a document."""
        key = values.name_of(row[1]) or uuid_from_bytes(row[0])
        known = self._found.get((kind, name))
        known = known or ConstraintViolation(self._collection, kind, name, f"{key}: {message[:_MESSAGE_CHARS_MAX]}")
        self._found[kind, name] = replace(known, count=known.count + 1, keys=(*known.keys, key)[:KEYS_MAX])

    def violations(self) -> list[ConstraintViolation]:
        """Return them."""
        return [replace(one, detail=_detail(one)) for one in self._found.values()]


class _Numbering:
    """Follows the numbers that the backfill will take from sequences, and those that documents have."""

    def __init__(self, staged: StagedSchema, numbers: dict[str, int]) -> None:
        self._sequences = {} if staged.backfill is None else staged.schema.sequences
        self.numbers = numbers
        self._lacking: set[str] = set()
        self._highest: dict[str, tuple[float, Pair]] = {}

    def add(self, row: Pair, *, is_backfilled: bool) -> None:
        document = orjson.loads(values.document_of(row[1])) if self._sequences else {}
        for attribute, sequence in self._sequences.items():
            if attribute not in document and is_backfilled:
                self._lacking.add(attribute)
                self.numbers[sequence] += 1
            elif isinstance(value := document.get(attribute), int | float) and not isinstance(value, bool):
                self._highest[attribute] = max((value, row), self._highest.get(attribute, (value, row)))

    def report_taken(self, unique: Iterable[IndexRecord], numbers: Mapping[str, int], tally: Tally) -> None:
        """Add the unique indexes in which a document has a number that the backfill may take."""
        for index, attribute in product(unique, sorted(self._lacking & self._highest.keys())):
            (value, row), sequence = self._highest[attribute], self._sequences[attribute]
            if attribute in index.fields and value >= numbers[sequence]:
                message = (
                    f"its {attribute} is {value}, which the sequence {sequence} has yet to reach; raise that first"
                )
                tally.add("index", index.name, row, message)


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
        self._proven = ProvenValues()
        self._done = self._total = self._added_bytes = 0

    async def run(self) -> list[ConstraintViolation]:
        """Return the violations; raises `ThemisServerError`."""
        constrained = [one for one in self._change.record.collections if one.is_validated or one.id in self._keys]
        if not constrained:
            return []
        responses = self._shards.responses(await self._shards.count([one.id for one in constrained], STRONG))
        counts = list(map(sum, zip(*[counted.counts for _, counted in responses], strict=True)))
        self._total = sum(counts)
        filled = [one for one, count in zip(constrained, counts, strict=True) if count]
        violations = [violation for found in await map_concurrently(self._scan, filled) for violation in found]
        if not violations:  # the backfill itself cannot be refused
            await self._gateway.storage_quotas.require_room(self._change.namespace, self._added_bytes)
        return violations

    async def _scan(self, collection: StagedCollection) -> list[ConstraintViolation]:
        tally, described = Tally(collection.name), self._catalog.by_id
        staged = StagedSchema.of(collection, self._keys.get(collection.id, ()))
        numbering = None if staged is None else _Numbering(staged, await self._next_numbers(collection, staged))
        scan = RangeScan(self._shards, collection.id, None, lambda: self._checkpoint(self._done, self._total))
        while not scan.is_finished:
            rows = sorted(await scan.read())
            backfilled = {}
            if staged is not None and numbering is not None:
                backfilled = await self._judge(described.get(collection.id), staged, numbering, rows, tally)
            if (keys := self._keys.get(collection.id)) and (child := described.get(collection.id)) is not None:
                found = await self._gateway.references.violations(child, keys, rows, self._proven, backfilled)
                for row, violated in found.items():
                    for kind, name in dict.fromkeys(map(_constraint_of, violated)):
                        fields = ", ".join([field for key in violated if key.name == name for field in key.fields])
                        tally.add(kind, name, row, f"{fields} refers to no document, or against a unique index")
            self._done += len(rows)
        if staged is not None and numbering is not None and (live := described.get(collection.id)) is not None:
            unique = [index for index in live.unique if index.number not in collection.dropped_indexes]
            numbering.report_taken(unique, await self._next_numbers(collection, staged), tally)
        return tally.violations()

    async def _next_numbers(self, collection: StagedCollection, staged: StagedSchema) -> dict[str, int]:
        if staged.backfill is None or not staged.schema.sequences:
            return {}
        return await self._gateway.transaction_service.run_background(
            placement_key(collection.id, bytes(16)),
            lambda transaction: next_numbers(self._catalog, self._change.namespace, staged, transaction.read),
        )

    async def _judge(
        self,
        collection: Collection | None,
        staged: StagedSchema,
        numbering: _Numbering,
        rows: Sequence[Pair],
        tally: Tally,
    ) -> dict[bytes, bytes]:
        """Return, by uuid, what the backfill will make of the documents that need it."""
        bytes_max, backfilled = self._gateway.writes.commands.limits.document_bytes_max, dict[bytes, bytes]()
        verdict_of = partial(judge, self._change.namespace, staged, numbers=numbering.numbers, bytes_max=bytes_max)
        rules = None if collection is None or staged.backfill is None else AttributeBackfillRules(collection, staged)
        # A backfill needs the numbers of the valid documents too.
        for uuid, stored in await doubtful(staged.schema, rows) if staged.backfill is None else rows:
            document = values.document_of(stored)
            findings, filled = await verdict_of(Row(document, uuid_from_bytes(uuid), values.name_of(stored)))
            numbering.add((uuid, stored), is_backfilled=filled is not None)
            if filled is not None:
                backfilled[uuid] = filled
                self._added_bytes += len(filled) - len(document)
            if filled is not None and rules is not None:
                findings = findings or rules.findings(document, filled)
            for one in findings:
                tally.add(one.kind, one.name, (uuid, stored), f"{one.pointer or 'the document'}: {one.message}")
        return backfilled


def _constraint_of(key: ForeignKey) -> tuple[ConstraintKind, str]:
    return "graph" if key.graph else "foreign_key", key.name


def _detail(violation: ConstraintViolation) -> str:
    many = "1 document violates it," if violation.count == 1 else f"{violation.count:,} documents violate it, such as"
    return f"{many} {violation.detail}"
