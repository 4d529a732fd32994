"""The per-item results of batch operations."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any, Generic, TypeVar, overload

from themis._base.batch_outcomes import BatchFailure, PutManyResult
from themis._base.document_type import DocumentT
from themis._flows.entities import Entity
from themis.errors import BatchError, EncodingError, summarize_failures
from themis.urn import Urn

__all__ = ["BatchFailure", "BatchGetResult", "BatchResult", "PutManyResult"]

_T = TypeVar("_T")


class BatchResult(Generic[_T]):
    """The outcome of each item of a batch. All lists are in input order.

    Attributes:
        ok: The results of the items that succeeded.
        missing: The URNs of the items that do not exist (reads and deletes).
        missing_keys: The same items by their given names, or by UUID.
        failed: The items that failed.
        asked: The number of items in the batch.
        ordered: False if the server has confirmed that no constraint makes the order of such writes matter.
    """

    def __init__(
        self,
        ok: list[_T],
        missing: list[Urn],
        failed: list[BatchFailure],
        asked: int,
        missing_keys: list[str] | None = None,
        *,
        ordered: bool = True,
    ) -> None:
        self.ok = ok
        self.missing = missing
        self.missing_keys = [urn.uuid for urn in missing] if missing_keys is None else missing_keys
        self.failed = failed
        self.asked = asked
        self.ordered = ordered

    def raise_for_errors(self) -> None:
        """Raise BatchError if any item failed. A missing entity is not a failure."""
        if self.failed:
            raise BatchError(self.failed, self.asked)

    def __bool__(self) -> bool:
        """Whether no item failed."""
        return not self.failed

    def __repr__(self) -> str:
        counts = f"{len(self.ok)} ok, {len(self.missing)} missing, {len(self.failed)} failed"
        why = f": {summarize_failures(self.failed, len(self.failed))}" if self.failed else ""
        return f"<{type(self).__name__}: {counts}{why}>"


class BatchGetResult(BatchResult[Entity[DocumentT]], Sequence[DocumentT | None]):
    """The result of `batch_get`: a list of documents in input order, with None for missing entities.

    Indexing a failed item raises its error, and iterating raises BatchError before the first document, so a failure is
    never mistaken for a missing entity. `entities()` also gives the versions.
    """

    def __init__(
        self, places: list[Entity[DocumentT] | Urn | BatchFailure], missing_keys: list[str] | None = None
    ) -> None:
        super().__init__(
            [slot for slot in places if isinstance(slot, Entity)],
            [slot for slot in places if isinstance(slot, Urn)],
            [slot for slot in places if isinstance(slot, BatchFailure)],
            len(places),
            missing_keys,
        )
        self._slots = places

    def __len__(self) -> int:
        return len(self._slots)

    @overload
    def __getitem__(self, index: int) -> DocumentT | None: ...

    @overload
    def __getitem__(self, index: slice[Any, Any, Any]) -> list[DocumentT | None]: ...

    def __getitem__(self, index: int | slice[Any, Any, Any]) -> DocumentT | list[DocumentT | None] | None:
        """The document at an index, or a list of them for a slice."""
        if isinstance(index, slice):
            return [self._document(slot) for slot in self._slots[index]]
        return self._document(self._slots[index])

    def __iter__(self) -> Iterator[DocumentT | None]:
        self.raise_for_errors()
        return iter([slot.doc if isinstance(slot, Entity) else None for slot in self._slots])

    def entities(self) -> dict[str, Entity[DocumentT]]:
        """The entities found, by UUID. If a UUID occurs in several collections, the last one wins."""
        return {entity.urn.uuid: entity for entity in self.ok}

    def by_key(self) -> dict[str, Entity[DocumentT]]:
        """The entities found, by name, or by UUID if they have none."""
        return {entity.key: entity for entity in self.ok}

    def convert(self, decode: Callable[[Entity[DocumentT]], _T]) -> BatchGetResult[_T]:
        """Return this result with each document replaced. An EncodingError becomes the failure of its item."""
        slots: list[Entity[_T] | Urn | BatchFailure] = []
        for index, slot in enumerate(self._slots):
            if not isinstance(slot, Entity):
                slots.append(slot)
                continue
            try:
                slots.append(Entity(slot.urn, slot.version, decode(slot), name=slot.name))
            except EncodingError as error:
                slots.append(BatchFailure(index, str(slot.urn), error, slot.key))
        return BatchGetResult(slots, self.missing_keys)

    @staticmethod
    def _document(slot: Entity[DocumentT] | Urn | BatchFailure) -> DocumentT | None:
        if isinstance(slot, BatchFailure):
            raise slot.error
        return slot.doc if isinstance(slot, Entity) else None
