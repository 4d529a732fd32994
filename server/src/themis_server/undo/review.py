"""Finds every conflict of a job without writing. It predicts the commit, which still enforces all constraints."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Container, Mapping, Sequence
from itertools import groupby, islice
from operator import attrgetter
from typing import Final, NamedTuple

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.transactions.foreign_keys.violations import id_of
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.commit.constraints import Requirements
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.storage import values
from themis_server.undo.dependencies import NEVER, Dependencies, fact
from themis_server.undo.report import CONFLICTS_LISTED_MAX, Conflict, ConflictKind, Effect, Report
from themis_server.undo.steps import Planner, Step

SAMPLES_MAX: Final = 5
_SAMPLE_BYTES_MAX: Final = 64 << 10
"""A preview leaves out larger documents."""
_REFUSAL_KINDS: Final[dict[ErrorCode, ConflictKind]] = {
    ErrorCode.UNIQUE_VIOLATION: "unique",
    ErrorCode.FOREIGN_KEY_VIOLATION: "parent",
    ErrorCode.SCHEMA_VIOLATION: "schema",
    ErrorCode.DOCUMENT_TOO_LARGE: "schema",
}
REFUSALS: Final = frozenset(_REFUSAL_KINDS)
"""The errors of a write that are conflicts."""


class _Reason(NamedTuple):
    """A constraint that a step depends on."""

    kind: ConflictKind
    constraint: str

    def describe(self, other: str) -> str:
        if self.kind == "unique":
            return f"{other} has its value of the unique index {self.constraint}"
        if self.kind == "child":
            return f"it cannot be deleted, because {other} refers to it by {self.constraint}"
        return f"its parent by {self.constraint} would be missing: {other}"


class Review:
    """One pass over the steps of a job. Its results are valid after `run`."""

    def __init__(
        self,
        gateway: Gateway,
        handles: Mapping[int, CollectionHandle],
        refused: Mapping[bytes, ThemisServerError],
        leaving: Container[int] = (),
    ) -> None:
        """`refused` has the errors that commits have given for entity keys, which no prediction overrules.

        The documents of the `leaving` collections, which are dropped before the steps, are in nobody's way.
        """
        self._leaving = leaving
        self._gateway = gateway
        self._handles = handles
        self._refused = refused
        self._reasons: dict[_Reason, int] = {}
        self._effects = bytearray()
        self._absent = _Ids()
        self._of_merges = Report()
        self.dependencies = Dependencies()
        self.of_constraints = Report()
        """The conflicts of the steps that are left out."""
        self.samples: list[Step] = []
        self.size_bytes = 0
        """Of the documents to write."""

    @property
    def report(self) -> Report:
        """All conflicts, and the writes that they leave."""
        return self._of_merges + self.of_constraints

    async def run(self, planner: Planner, checkpoint: Callable[[int], Awaitable[None]]) -> None:
        """Review all steps; `checkpoint` is told how many documents have been looked at."""
        done, pacer = 0, Pacer()
        async for page in planner.pages():
            steps = await planner.steps(page)
            for step in steps:
                if step.conflict is not None:
                    self._of_merges.add_conflict(step.reported())
            by_collection = attrgetter("collection")
            writes = sorted([step for step in steps if step.effect is not None], key=by_collection)
            for collection, some in groupby(writes, by_collection):
                await self._add(self._handles[collection], list(some))
            await checkpoint(done := done + len(page))
        self._of_merges.unmatched = planner.unmatched
        await self.dependencies.resolve()
        await self._describe_unmet()
        for number, entity_key in self.dependencies.unblocked():
            self._of_merges.count(int.from_bytes(entity_key[:4]), self._effects[number])
            if pacer.is_due(None):
                await asyncio.sleep(0)
        self.samples = [one for one in self.samples if not self.dependencies.is_blocked(one.entity_key)][:SAMPLES_MAX]

    async def _add(self, handle: CollectionHandle, steps: Sequence[Step]) -> None:
        numbers, documents, pacer = list[int](), list[bytes | None](), Pacer()
        for step in steps:
            numbers.append(number := self.dependencies.add(step.entity_key))
            self._effects.append(step.effect or 0)
            self.size_bytes += len(step.wanted or b"")
            try:
                await self._check(handle.collection, step)
                documents.append(step.wanted)
            except ThemisServerError as error:
                if error.code not in REFUSALS:
                    raise
                documents.append(step.current)
                self.dependencies.block(number)
                kind = "child" if step.wanted is None else _REFUSAL_KINDS[error.code]
                self.of_constraints.add_conflict(Conflict(step.collection, step.key, kind, error.detail))
            is_small = len(step.current or b"") + len(step.wanted or b"") <= _SAMPLE_BYTES_MAX
            if is_small and len(self.samples) < SAMPLES_MAX + CONFLICTS_LISTED_MAX:
                self.samples.append(step)
            if pacer.is_due(step.wanted):
                await asyncio.sleep(0)
        if not self._gateway.transaction_service.covers(handle.collection):
            return
        changes = [(step.current, document) for step, document in zip(steps, documents, strict=True)]
        found = await self._gateway.constraint_inspector.requirements(handle, changes)
        for number, step, document, requirements in zip(numbers, steps, documents, found, strict=True):
            if step.current is None and step.name:
                self._absent.add(step.entity_key, f"{handle.collection.name}/{step.name}")
            self._add_claims(number, step, requirements)
            self._add_references(number, step, document, requirements)
            if pacer.is_due(document):
                await asyncio.sleep(0)
        deleted = {step.entity_key: at for at, step in zip(numbers, steps, strict=True) if step.wanted is None}
        async for children in self._gateway.constraint_inspector.children(list(deleted), self._handles, None):
            for child in children:
                left = fact(b"left", child.key, child.parent, child.constraint.encode())
                self._need(deleted[child.parent], left, _Reason("child", child.constraint), child.key)

    async def _check(self, collection: Collection, step: Step) -> None:
        """Raise why the document of a step cannot be written."""
        if self._refused and (error := self._refused.get(step.entity_key)) is not None:
            raise error
        if step.wanted is None:
            return
        if len(step.wanted) > (bytes_max := self._gateway.transaction_service.limits.document_bytes_max):
            raise too_large_document(step, bytes_max)
        put = Write(WriteOp.PUT, step.collection, step.uuid, step.wanted, name=step.name)
        await self._gateway.constraint_inspector.check(collection, put)

    def _add_claims(self, number: int, step: Step, requirements: Requirements) -> None:
        dependencies = self.dependencies
        for value in requirements.released:
            dependencies.provide(number, fact(b"released", step.entity_key, value))
        for claim in requirements.claims:
            reason, claimed = _Reason("unique", claim.members["index"]), fact(b"claimed", claim.value)
            if (rival := dependencies.provider(claimed)) not in (None, step.entity_key):
                self._need(number, NEVER, reason, rival or b"")
            elif claim.holder not in (b"", step.entity_key):
                self._need(number, fact(b"released", claim.holder, claim.value), reason, claim.holder)
            dependencies.provide(number, claimed)

    def _add_references(self, number: int, step: Step, document: bytes | None, requirements: Requirements) -> None:
        dependencies, own, keys = self.dependencies, step.entity_key, self._gateway.resolver.foreign_keys
        for key in keys.by_child.get(step.collection, ()):
            old, new = key.valid_reference(step.current), key.valid_reference(document)
            if old is not None and (new is None or new.parent != old.parent):
                dependencies.provide(number, fact(b"left", own, old.parent, key.name.encode()))
        for reference in requirements.references:
            parent, name = reference.parent, reference.members["constraint"]
            if not parent:
                self._need(number, NEVER, _Reason("parent", name), NEVER)
            elif not reference.exists:
                self._absent.add(parent, reference.members["parent"])
                self._need(number, fact(b"inserted", parent), _Reason("parent", name), parent)
            elif dependencies.provider(fact(b"deleted", parent)) is not None:
                self._need(number, NEVER, _Reason("parent", name), parent)
            else:
                dependencies.provide(number, fact(b"adopted", parent))
        if step.collection in keys.by_parent and step.effect is Effect.INSERT:
            dependencies.provide(number, fact(b"inserted", own))
        elif step.collection in keys.by_parent and step.effect is Effect.DELETE:
            dependencies.provide(number, fact(b"deleted", own))
            if (child := dependencies.provider(fact(b"adopted", own))) is not None:
                self._need(number, NEVER, _Reason("child", "a foreign key"), child)

    def _need(self, number: int, needed: bytes, reason: _Reason, other: bytes) -> None:
        if int.from_bytes(other[:4]) not in self._leaving:
            self.dependencies.need(number, needed, self._reasons.setdefault(reason, len(self._reasons)), other)

    async def _describe_unmet(self) -> None:
        unmet, reasons = self.dependencies.unmet(), list(self._reasons)
        for one in islice(unmet, CONFLICTS_LISTED_MAX):
            reason, key = reasons[one.reason], (await self._id_of(one.entity_key)).partition("/")[2]
            other = "its reference is no key" if one.other == NEVER else await self._id_of(one.other)
            collection = int.from_bytes(one.entity_key[:4])
            self.of_constraints.add_conflict(Conflict(collection, key, reason.kind, reason.describe(other)))
        self.of_constraints.conflict_count += sum(1 for _ in unmet)

    async def _id_of(self, entity_key: bytes) -> str:
        (stored,) = await self._gateway.constraint_inspector.read([entity_key])
        if stored is None and (found := self._absent.find(entity_key)):
            return found
        collection = self._gateway.catalog_sync.catalog.live_or_retained(int.from_bytes(entity_key[:4]))
        name = "" if stored is None else values.name_of(stored)
        return id_of("" if collection is None else collection.name, name, entity_key[4:])


class _Ids:
    """The `_id`s of documents that do not exist, in one buffer: only a few are ever looked up."""

    def __init__(self) -> None:
        self._buffer = bytearray()

    def add(self, entity_key: bytes, text: str) -> None:
        encoded = text.encode()
        self._buffer += entity_key + len(encoded).to_bytes(2) + encoded

    def find(self, entity_key: bytes) -> str:
        if (at := self._buffer.find(entity_key)) < 0:
            return ""
        start = at + len(entity_key) + 2
        return self._buffer[start : start + int.from_bytes(self._buffer[start - 2 : start])].decode()


def too_large_document(step: Step, bytes_max: int) -> ThemisServerError:
    """Return the error for a step whose document no write may have."""
    detail = f"it would have {len(step.wanted or b''):,} bytes, and the limit is {bytes_max:,}"
    return ThemisServerError(ErrorCode.DOCUMENT_TOO_LARGE, detail, limit=bytes_max)
