"""Writes the steps of a job: in one large transaction, or in many that each keep all constraints."""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from functools import partial
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.large.key_list import KeyList
from themis_server.gateway.transactions.large.transaction import LargeTransaction, RefusedItemsError
from themis_server.gateway.transactions.service import Options, is_conflict
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage.placement import placement_key
from themis_server.undo.report import Report, Task
from themis_server.undo.review import REFUSALS, Review, too_large_document
from themis_server.undo.selections import Change
from themis_server.undo.steps import Planner, Step

_ATTEMPTS_MAX: Final = 5
_PUT, _DELETE = int(WriteOp.PUT), int(WriteOp.DELETE)

Pages = Callable[[], AsyncIterator[list[Change]]]


class UnforeseenConflictError(Exception):
    """A transaction has met a conflict that no review has reported, and has written nothing."""

    def __init__(self, refused: Mapping[bytes, ThemisServerError]) -> None:
        super().__init__()
        self.refused = refused
        """The errors of constraints, by entity key."""


class Writer:
    """Commits pages of changes, without the steps that a review has blocked."""

    def __init__(
        self,
        gateway: Gateway,
        task: Task,
        planner: Planner,
        handles: Mapping[int, CollectionHandle],
        review: Review | None,
    ) -> None:
        self._gateway = gateway
        self._task = task
        self._planner = planner
        self._handles = handles
        self._review = review

    async def commit(
        self, pages: Pages, on_page: Callable[[int], Awaitable[None]], on_staged: Callable[[Report], Awaitable[None]]
    ) -> Report:
        """Write some pages as one transaction. `on_page` is told how many documents it has looked at.

        Raises:
            UnforeseenConflictError, ThemisServerError: nothing was written, unless it is outcome_unknown.
        """
        written, priority = list(self._handles), b""
        context, anchor = self._handles[written[0]].context, placement_key(written[0], self._task.write_id * 2)
        for attempt in range(_ATTEMPTS_MAX):
            large = LargeTransaction(self._gateway.large, context, anchor, priority)
            priority, staged = large.priority, KeyList()
            large.write_verbatim()
            try:
                # After a lost race it locks the collections before it reads, or it might never win one.
                await large.open(written, written if attempt else ())
                report = await self._stage(large, pages, staged, on_page)
                if staged:
                    await large.finish()
                    await on_staged(report)
                    await large.commit(Options(), Provenance(self._gateway.routing.me))
            except RefusedItemsError as error:
                _raise_unless_race(error, staged)
            except ThemisServerError as error:
                if error.code != ErrorCode.TRANSACTION_CONFLICT:
                    raise
            else:
                return report
            finally:
                large.cancel()
        raise ThemisServerError(ErrorCode.LOCK_TIMEOUT, "it keeps losing against concurrent writes")

    async def _stage(
        self, large: LargeTransaction, pages: Pages, staged: KeyList, on_page: Callable[[int], Awaitable[None]]
    ) -> Report:
        report, done = Report(), 0
        async for page in pages():
            if items := self._items(await self._planner.steps(page), report):
                for item in items:
                    staged.append(item.entity_key, 0)
                await large.add(items, has_deletes=self._task.may_delete)
            await on_page(done := done + len(page))
        report.unmatched = self._planner.unmatched
        return report

    def _items(self, steps: Sequence[Step], report: Report) -> list[Item]:
        items, review = [], self._review
        bytes_max = self._gateway.transaction_service.limits.document_bytes_max
        for step in steps:
            if step.conflict is not None:
                if not self._task.skips_conflicts:
                    raise UnforeseenConflictError({})
                report.add_conflict(step.reported())
            if (effect := step.effect) is None or (review and review.dependencies.is_blocked(step.entity_key)):
                continue
            write = partial(Item.of, self._handles[step.collection], uuid=step.uuid, expect=(step.version,))
            if step.wanted is None:
                items.append(write(_DELETE))
            elif len(step.wanted) <= bytes_max:
                items.append(write(_PUT, document=step.wanted, name=step.name))
            else:
                raise UnforeseenConflictError({step.entity_key: too_large_document(step, bytes_max)})
            report.count(step.collection, effect)
        return items


def _raise_unless_race(refusal: RefusedItemsError, staged: KeyList) -> None:
    """Any failure may be due to a document that has changed since it was read."""
    if any(map(is_conflict, refusal.failures.values())):
        return
    errors = {staged[at][0]: one for at, one in refusal.failures.items() if isinstance(one, ThemisServerError)}
    for error in errors.values():
        if error.code not in REFUSALS:
            raise error
    if errors:
        raise UnforeseenConflictError(errors)
