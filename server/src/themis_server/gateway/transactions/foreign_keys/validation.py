"""Activates foreign keys, and validates the documents that were there before them.

The leader of each shard validates its children, once the fences keep out gateways that do not know the foreign key.
From then on no write adds a violation. As for schemas, the results are only in memory, so a new leader scans again.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable, Container, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from itertools import product
from typing import Any, Final, NamedTuple

from msgspec.structs import replace
from tenacity import (
    stop_after_attempt,
)

from themis_server._generated.urn import uuid_from_bytes
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.routing.rerouting import PageRequest
from themis_server.gateway.routing.router import Router
from themis_server.gateway.shards.index_progress import build_progress
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.service import TransactionService
from themis_server.gateway.transactions.unique.aliases import AliasFinder, is_within
from themis_server.gateway.transactions.unique.claims import IndexClaims
from themis_server.indexes.secondary.routes import holder_of
from themis_server.metadata.catalog import schema_calls
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKey, ForeignKeys, InvalidReference, Reference
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger
from themis_server.polling import poll
from themis_server.shard.background.schema_validation import FIRST_MAX
from themis_server.shard.background.worklist import Worklist
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.shard.protocol.wire import ReferenceReport
from themis_server.shard.replica import Replica
from themis_server.storage import exact_json, values
from themis_server.storage.placement import entity_placement

_ENTITIES: Final = 200
"""Children validated per step."""
_PAGE_BYTES: Final = 256 << 10
_READ_BYTES_MAX: Final = 64 << 20
_RESCAN_S: Final = 5.0
"""Children with violations are scanned again after this long, if they or their parents have been written to."""
_PROVEN_BYTES_MAX: Final = 16 << 20
_PROVEN_ENTRY_BYTES: Final = 100
_INDEX_POLLS: Final = 40
_POLL_INTERVAL_S: Final = 0.05

_log: Final = get_logger(__name__).limited(burst=3, interval_s=60.0)

_Definition = tuple[int, int]
"""A child collection, and the catalog revision of a schema or graph that gives it foreign keys."""


class ReferenceStatus(NamedTuple):
    """How far the existing documents are known to satisfy some foreign keys."""

    is_checked: bool = True
    violations: int = 0
    first: Sequence[str] = ()
    """URNs of the first violations."""
    violated: frozenset[str] = frozenset()
    """The names of the violated foreign keys."""


@dataclass
class _Scan:
    """One pass over a child collection in one shard."""

    versions: list[list[int] | None]
    """Of the child and parent collections in each shard, when it began."""
    documents: int = 0
    after: bytes | None = None
    violations: int = 0
    first: list[bytes] = field(default_factory=list)
    violated: set[str] = field(default_factory=set)
    ended_s: float | None = None


class ProvenValues:
    """The values, as text, whose parents some running scans have found. No write can orphan their children."""

    def __init__(self) -> None:
        self._values: dict[ForeignKey, set[str]] = {}
        self._size_bytes = 0

    def of(self, key: ForeignKey) -> Container[str]:
        """Return those of a foreign key. All are forgotten when they take too much memory."""
        if self._size_bytes > _PROVEN_BYTES_MAX:
            self._values, self._size_bytes = {}, 0
        return self._values.get(key, ())

    def add(self, key: ForeignKey, text: str) -> None:
        """Note that a value has its parent."""
        self._values.setdefault(key, set()).add(text)
        self._size_bytes += _PROVEN_ENTRY_BYTES + len(text)


class ReferenceValidator:
    """Fences collections with foreign keys, scans them in the background, and reports the results. Event loop only."""

    def __init__(
        self, catalog: Catalog, router: Router, shards: Shards, transactions: TransactionService, clock: Clock
    ) -> None:
        self._catalog = catalog
        self._router = router
        self._shards = shards
        self._transactions = transactions
        self._aliases = AliasFinder(catalog, shards)
        self._now_s = clock.monotonic_s
        self._keys = catalog.foreign_keys
        self._worklist = Worklist(shards.routing.replicas, catalog, lambda child: child.id in self._keys.by_child)
        self._fenced: set[_Definition] = set()
        self._scans: dict[tuple[int, int, _Definition], _Scan] = {}
        """By group, the epoch of the shard's ranges, and definition."""
        self._proven = ProvenValues()
        self.is_paused: Callable[[Collection], bool] = lambda _: False

    # For catalog changes

    async def activate(self, children: Sequence[Collection], revision: int) -> None:
        """Make all writers obey the foreign keys that some collections have gained or lost at a catalog revision.

        Then wait briefly for their indexes, so that in small collections a parent can be deleted at once.

        Raises:
            ThemisServerError: not every shard has confirmed it.
        """
        await self._fence([child.id for child in children], revision)
        for child in children:
            if needed := [key.index for key in self._catalog.foreign_keys.defined_at(revision, [child.id])]:
                await poll(partial(self._are_built, child, needed), _POLL_INTERVAL_S, stop_after_attempt(_INDEX_POLLS))

    async def _are_built(self, child: Collection, indexes: Sequence[int]) -> bool:
        progress = await build_progress(self._shards, child)
        return all([progress.get(number) == 1 for number in indexes])

    async def _fence(self, children: Sequence[int], revision: int) -> None:
        keys = self._catalog.foreign_keys.defined_at(revision, children)
        for number in sorted({*children, *_parents(keys)}):
            if (collection := self._catalog.by_id.get(number)) is not None:
                await self._transactions.fence(collection, revision)

    async def status(self, children: Sequence[Collection], revision: int) -> ReferenceStatus:
        """Return the status of the foreign keys that the schema or graph of a catalog revision gives some collections.

        Raises:
            ThemisServerError: some shards are unreachable; it names them.
        """
        jobs = await self._shards.count([child.id for child in children], STRONG, with_schemas=True)
        is_checked, violations, first, violated = True, 0, list[str](), set[str]()
        for _, counted in self._shards.responses(jobs):
            reports = {report.collection: report for report in counted.references if report.revision == revision}
            for child in children:
                if (report := reports.get(child.id)) is None:
                    is_checked = False
                    continue
                violations += report.violations
                first += [child.prefix.text + uuid_from_bytes(uuid) for uuid in report.first]
                violated.update(report.violated)
        return ReferenceStatus(is_checked, violations, sorted(first)[:FIRST_MAX], frozenset(violated))

    # The scans

    def unfinished(self) -> set[int]:
        """Return the ids of the collections whose first scan needs more than one step."""
        return {key[2][0] for key, scan in self._scans.items() if scan.documents and scan.ended_s is None}

    async def run_once(self) -> bool:
        """Run one step of each unfinished scan in the shards led here; return whether work remains."""
        if self._keys is not self._catalog.foreign_keys:
            earlier, self._keys = self._keys, self._catalog.foreign_keys
            self._follow_renames(earlier)
            self._forget_all_but(self._keys.definitions())
        wanted: list[tuple[Replica, _Definition]] = []
        for replica, child in self._worklist.due():
            reports = replica.reports.references
            definitions = sorted({(child.id, key.revision) for key in self._keys.published(child.id)})
            if unproven := [one for one in definitions if one not in reports or reports[one].violated]:
                wanted += [(replica, definition) for definition in unproven]
            else:
                self._worklist.finish(replica, child)
        active = {(replica.group, replica.ownership.epoch, definition) for replica, definition in wanted}
        self._scans = {scan_key: scan for scan_key, scan in self._scans.items() if scan_key in active}
        has_more = False
        for replica, definition in wanted:
            try:
                has_more |= await self._step(replica, definition)
            except ThemisServerError as error:  # the next run tries again
                _log.warning("foreign_keys.validation.failed", why=describe_error(error))
            await asyncio.sleep(0)  # a step whose parents are all known has not waited for anything
        if not has_more:
            self._proven = ProvenValues()
        return has_more

    def _follow_renames(self, earlier: ForeignKeys) -> None:
        """Keep the progress and the results of foreign keys whose parents have only been renamed."""
        for old in earlier.definitions() - self._keys.definitions():
            (number, revision), schema = old, self._catalog.schemas.get(old[0])
            if schema is None or revision not in schema.renamed_revisions:
                continue
            keys, old_keys = self._keys.defined_at(schema.revision, [number]), earlier.defined_at(revision, [number])
            if any([key.graph for key in keys + old_keys]) or _parents(keys) != _parents(old_keys):
                continue
            new = number, schema.revision
            for replica in self._shards.routing.replicas.by_shard.values():
                reports = replica.reports
                if (report := reports.references.get(old)) is not None:
                    reports.references[new] = replace(report, revision=schema.revision)
                if (scan := self._scans.get((replica.group, reports.epoch, old))) is not None:
                    self._scans[replica.group, reports.epoch, new] = scan

    def _forget_all_but(self, definitions: set[_Definition]) -> None:
        self._fenced &= definitions
        for replica in self._shards.routing.replicas.by_shard.values():
            for obsolete in replica.reports.references.keys() - definitions:
                del replica.reports.references[obsolete]
            for number, scanned in replica.reports.scanned.items():
                for revision in [one for one in scanned if one and (number, one) not in definitions]:
                    del scanned[revision]

    async def _step(self, replica: Replica, definition: _Definition) -> bool:
        reports, place = replica.reports, self._shards.routing.placement(replica.shard_id)
        if place.ranges_since != reports.epoch:  # a cutover is under way
            return False
        scan_key = replica.group, reports.epoch, definition
        (number, revision), scan = definition, self._scans.get(scan_key)
        if scan is not None and scan.ended_s is not None:
            if not scan.violated or self._now_s() < scan.ended_s + _RESCAN_S:
                return False
            scan.ended_s = self._now_s()
        keys, child = self._catalog.foreign_keys.defined_at(revision, [number]), self._catalog.by_id.get(number)
        if child is None or not keys:
            return False
        if self._catalog.schema_changes.proves(number, keys[0].graph, revision):
            reports.references[definition] = ReferenceReport(number, revision, 0, [], [])
            return False
        if definition not in self._fenced:
            await self._fence([number], revision)
            self._fenced.add(definition)
        if self.is_paused(child) or self._catalog.schema_changes.awaits_backfill(number):
            return False
        if scan is None or scan.ended_s is not None:
            counts = self._shards.responses(await self._shards.count([number, *_parents(keys)], STRONG))
            versions = [counted.versions for _, counted in counts]
            if scan is not None and scan.versions == versions:
                return False
            scan = self._scans[scan_key] = _Scan(versions)
        request = PageRequest(place, number, scan.after, _ENTITIES, _PAGE_BYTES)
        ((page, _),) = await self._shards.pages([request], STRONG)
        for (uuid, stored), violated in (await self.violations(child, keys, page.pairs, self._proven)).items():
            scan.violated |= {key.name for key in violated}
            if keys[0].graph or await _conforms(child, uuid, stored):  # else the schema's own scan counts it
                scan.violations += 1
                scan.first += [uuid][: FIRST_MAX - len(scan.first)]
        if page.more:
            scan.after = page.pairs[-1][0]
            if definition not in reports.references:
                scan.documents += len(page.pairs)
                reports.scanned.setdefault(number, {})[revision] = scan.documents
            return True
        reports.scanned.get(number, {}).pop(revision, None)
        scan.ended_s = self._now_s()
        reports.references[definition] = ReferenceReport(
            number, revision, scan.violations, scan.first, sorted(scan.violated)
        )
        return False

    async def violations(
        self,
        child: Collection,
        keys: Sequence[ForeignKey],
        pairs: Sequence[tuple[bytes, bytes]],
        proven: ProvenValues,
        backfilled: Mapping[bytes, bytes] = {},
    ) -> dict[tuple[bytes, bytes], list[ForeignKey]]:
        """Return the children, as (uuid, stored form), that violate fenced foreign keys, with those.

        `backfilled` has, by uuid, the documents to judge in place of the stored ones.
        """
        read = {uuid: exact_json.decode_value(values.document_of(stored)) for uuid, stored in pairs}
        documents = read | {uuid: exact_json.decode_value(document) for uuid, document in backfilled.items()}
        suspects: dict[bytes, list[ForeignKey]] = {}
        for key in keys:
            for uuid in await self._orphans(key, documents, proven):
                suspects.setdefault(uuid, []).append(key)
        async for uuid, key in self._duplicates(child, keys, documents):
            suspects.setdefault(uuid, []).append(key)
        # Since the page was read, a child may have been deleted or moved, and then its parent deleted.
        prefix, violations = keys[0].child.to_bytes(4), dict[tuple[bytes, bytes], list[ForeignKey]]()
        async for child_key, stored in self._read([prefix + uuid for uuid in suspects]):
            if stored is not None:
                uuid, current = child_key[4:], exact_json.decode_value(values.document_of(stored))
                if violated := [key for key in suspects[uuid] if key.values(current) == key.values(read[uuid])]:
                    violations[uuid, stored] = list(dict.fromkeys(violated))
        return dict(sorted(violations.items()))

    async def _orphans(
        self, key: ForeignKey, documents: Mapping[bytes, dict[str, Any]], proven: ProvenValues
    ) -> list[bytes]:
        """Return the children whose parents are not found. Each value is looked up once, as far as memory allows."""
        known, children = proven.of(key), dict[str, list[bytes]]()
        for uuid, document in documents.items():
            if (text := repr(key.values(document))) not in known:  # as values, true and 1.0 would equal 1
                children.setdefault(text, []).append(uuid)
        references: dict[bytes, list[tuple[str, Reference]]] = {}
        for text, (uuid, *_) in list(children.items()):
            with suppress(InvalidReference):  # they stay among the orphans
                if (reference := key.reference(documents[uuid])) is None:
                    del children[text]
                else:
                    references.setdefault(reference.parent, []).append((text, reference))
        async for parent_key, parent in self._read(references):
            for text, reference in references[parent_key]:
                if parent is not None and key.matches(reference, values.name_of(parent), values.document_of(parent)):
                    del children[text]
                    proven.add(key, text)
        return [uuid for uuids in children.values() for uuid in uuids]

    async def _duplicates(
        self, child: Collection, keys: Sequence[ForeignKey], documents: Mapping[bytes, dict[str, Any]]
    ) -> AsyncIterator[tuple[bytes, ForeignKey]]:
        """Yield the children that share a parent against a unique index, which is older than the foreign key."""
        for index in child.unique:
            within = [key for key in keys if is_within(key, index.fields)]
            if not (within and index.is_claiming):  # before that state, its build will find them
                continue
            claims = IndexClaims(child, index)
            held = {uuid: claims.values_of(document) or {} for uuid, document in documents.items()}
            claimed = {claim: value for found in held.values() for claim, value in found.items()}
            aliases = await self._aliases.find(claimed, self._read_all)
            wanted = {alias for each in aliases.values() for alias in each}
            holders = {alias: holder.uuid async for alias, one in self._read(wanted) if (holder := holder_of(one))}
            for (uuid, found), key in product(held.items(), within):
                if any([holders.get(alias, uuid) != uuid for claim in found for alias in aliases.get(claim, ())]):
                    yield uuid, key

    async def _read_all(self, entity_keys: Sequence[bytes]) -> list[bytes | None]:
        found = {key: stored async for key, stored in self._read(entity_keys)}
        return [found[key] for key in entity_keys]

    async def _read(self, entity_keys: Iterable[bytes]) -> AsyncIterator[tuple[bytes, bytes | None]]:
        """Yield entities with their stored forms, holding a bounded number of bytes."""
        wanted: dict[str, list[bytes]] = {}
        for key in entity_keys:
            wanted.setdefault(self._router.owner(entity_placement(key)), []).append(key)
        while wanted:
            places = {shard_id: b"".join(keys) for shard_id, keys in wanted.items()}
            for shard_id, found in (await self._shards.read_many(places, STRONG, _READ_BYTES_MAX)).items():
                if found.error is not None and found.error.code != ErrorCode.BATCH_RESPONSE_LIMIT:
                    raise found.error
                for pair in zip(wanted[shard_id], found.values, strict=False):
                    yield pair
                del wanted[shard_id][: len(found.values)]
            wanted = {shard_id: keys for shard_id, keys in wanted.items() if keys}


def _parents(keys: Iterable[ForeignKey]) -> list[int]:
    return sorted({parent for key in keys for parent in key.parents.values()})


async def _conforms(collection: Collection, uuid: bytes, stored: bytes) -> bool:
    schema = collection.schema
    return schema is None or await schema_calls.conforms(
        collection.namespace, schema, values.document_of(stored), uuid_from_bytes(uuid)
    )
