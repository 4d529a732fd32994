"""Sync and async iterators over a collection, fetched page by page.

A listing keeps no state on the server: its cursor is a position in key order. Closing an iterator only drops its
buffered page, so leaving a `for` loop early leaks nothing.
"""

from __future__ import annotations

from collections import deque
from collections.abc import AsyncIterator, Callable, Iterator
from typing import Any, Final, Generic, Literal, Self, TypeAlias

import msgspec

from themis._base.document_type import DocumentT
from themis._core.core import Core
from themis._core.flow import AsyncRunner, Flow, Runner
from themis._core.options import ReadOptions, check_name
from themis._flows.calls import call_operation
from themis._generated.models import EntityList
from themis.errors import ConfigurationError, IncompleteListing
from themis.urn import Urn

__all__ = ["AsyncEntityIterator", "EntityIterator", "ListedEntity", "async_iterate_pages", "iterate_pages"]

_PAGE_SIZE_MAX: Final = 1000
_PageReader: TypeAlias = Callable[[str | None], Flow[EntityList]]


class ListedEntity(msgspec.Struct, Generic[DocumentT], frozen=True):
    """An entity in a listing.

    Attributes:
        urn: Its URN.
        version: Its version when its page was read.
        doc: The document; None if only versions were requested.
        name: Its name; None if it has none.
    """

    urn: Urn
    version: int
    doc: DocumentT | None
    name: str | None = None

    @property
    def key(self) -> str:
        """Its name, or its uuid if it has none."""
        return self.name or self.urn.uuid


class _PageBuffer:
    """The state shared by both iterators: the buffered page and the cursor of the next one."""

    def __init__(self, cursor: str | None) -> None:
        self.cursor = cursor
        self.buffer: deque[ListedEntity] = deque()
        self.more = True

    def add(self, page: EntityList) -> None:
        self.buffer.extend(ListedEntity(Urn.parse(item.urn), item.version, item.doc, item.name) for item in page.items)
        self.cursor = page.cursor
        self.more = page.cursor is not None

    def take(self) -> ListedEntity[Any]:
        return self.buffer.popleft()

    def drop(self) -> None:
        self.buffer.clear()
        self.more = False


class EntityIterator(Iterator[ListedEntity[DocumentT]]):
    """Entities in the order of their uuids, fetched page by page. Also a context manager.

    `cursor` is the start of the next page: pass it to `iterate(cursor=...)` to resume.
    """

    def __init__(self, run: Runner, fetch: _PageReader, cursor: str | None) -> None:
        self._run = run
        self._fetch = fetch
        self._pages = _PageBuffer(cursor)

    @property
    def cursor(self) -> str | None:
        """Where the next page begins; None before the first and after the last."""
        return self._pages.cursor

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> ListedEntity[DocumentT]:
        pages = self._pages
        while not pages.buffer:
            if not pages.more:
                raise StopIteration
            pages.add(self._run(self._fetch(pages.cursor)))
        return pages.take()

    def close(self) -> None:
        """Stop; the iterator is at its end."""
        self._pages.drop()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class AsyncEntityIterator(AsyncIterator[ListedEntity[DocumentT]]):
    """Entities in the order of their uuids, fetched page by page. Also an async context manager.

    `cursor` is the start of the next page: pass it to `iterate(cursor=...)` to resume.
    """

    def __init__(self, run: AsyncRunner, fetch: _PageReader, cursor: str | None) -> None:
        self._run = run
        self._fetch = fetch
        self._pages = _PageBuffer(cursor)

    @property
    def cursor(self) -> str | None:
        """Where the next page begins; None before the first and after the last."""
        return self._pages.cursor

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> ListedEntity[DocumentT]:
        pages = self._pages
        while not pages.buffer:
            if not pages.more:
                raise StopAsyncIteration
            pages.add(await self._run(self._fetch(pages.cursor)))
        return pages.take()

    async def aclose(self) -> None:
        """Stop; the iterator is at its end."""
        self._pages.drop()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()


def iterate_pages(run: Runner, fetch: Callable[[str | None], Flow[Any]], next_member: str) -> Iterator[Any]:
    """Yield the `items` of a listing. `fetch` takes the member of a page that leads to the next."""
    page: Any = None
    while page is None or getattr(page, next_member) is not None:
        page = run(fetch(getattr(page, next_member, None)))
        yield from page.items
        _check_complete(page)


async def async_iterate_pages(
    run: AsyncRunner, fetch: Callable[[str | None], Flow[Any]], next_member: str
) -> AsyncIterator[Any]:
    """Like `iterate_pages`, on an event loop."""
    page: Any = None
    while page is None or getattr(page, next_member) is not None:
        page = await run(fetch(getattr(page, next_member, None)))
        for item in page.items:
            yield item
        _check_complete(page)


def _check_complete(page: object) -> None:
    if missing := getattr(page, "missing", None):
        raise IncompleteListing(
            f"the listing lacks the items of {', '.join(missing)}, which did not respond: "
            "try again later, or take what there is page by page with the list_ method"
        )


def list_page(
    core: Core,
    namespace: str,
    name: str,
    page_size: int,
    include: Literal["doc", "version"],
    cursor: str | None,
    read: ReadOptions,
    timeout_s: float | None,
    snapshot: str | None = None,
) -> Flow[EntityList]:
    """One page of GET /namespaces/{namespace}/collections/{collection}/entities."""
    return call_operation(
        core,
        "listEntities",
        EntityList,
        timeout_s,
        path={"namespace": namespace, "collection": check_name(name, "collection")},
        query={"limit": page_size, "include": None if include == "doc" else include, "cursor": cursor},
        read=read,
        snapshot=snapshot,
    )


def check_listing(page_size: int, include: str) -> None:
    """The arguments of an iteration; raises ConfigurationError."""
    if not 1 <= page_size <= _PAGE_SIZE_MAX:
        raise ConfigurationError(f"page_size must be 1 to {_PAGE_SIZE_MAX}, not {page_size}")
    if include not in ("doc", "version"):
        raise ConfigurationError(f"include must be 'doc' or 'version', not {include!r}")
