"""Reads a whole collection as export rows."""

from __future__ import annotations

import threading
from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager, suppress
from typing import Any, Final

from themis import ThemisClient, ThemisError
from themis._flows import transaction_tokens
from themis._flows.listing import list_page
from themis._generated.models import EntityList, ListedEntity
from themis_cli import exact_json
from themis_cli.files.reader import KEY
from themis_cli.files.series import series_rows

__all__ = ["read_collection_rows"]

_PAGE: Final = 1000
_RENEWAL_S: Final = 10.0
"""A snapshot expires 45 s after its last read, and the consumer of the rows may pause for longer."""


def read_collection_rows(client: ThemisClient, collection: str, losses: list[str]) -> Iterator[dict[str, Any]]:
    """Yield documents with their keys, or time-series points. Appends to `losses` whatever the rows cannot preserve."""
    if client.get_collection(collection).model == "timeseries":
        yield from series_rows(client, collection, losses)
        return
    for entity in _entities(exact_json.exact_client(client), collection):
        yield {KEY: entity.name or entity.urn.rpartition(":")[2], **(entity.doc or {})}


def _entities(client: ThemisClient, collection: str) -> Iterator[ListedEntity]:
    """One page has whole transactions. Several have them only if they share a snapshot."""
    core, run = client._core, client._run  # pyright: ignore[reportPrivateUsage]

    def read(limit: int, cursor: str | None = None, token: str | None = None) -> EntityList:
        namespace, options = core.options.namespace, core.options.read
        return run(list_page(core, namespace, collection, limit, "doc", cursor, options, None, token))

    page = read(_PAGE)
    if page.cursor is None:
        yield from page.items
        return
    token = run(transaction_tokens.open_snapshot(core))
    try:
        with _repeating(lambda: read(1, token=token)):
            page = read(_PAGE, token=token)
            yield from page.items
            while page.cursor is not None:
                page = read(_PAGE, page.cursor, token)
                yield from page.items
    finally:
        run(transaction_tokens.release(core, token))


@contextmanager
def _repeating(renew: Callable[[], object]) -> Generator[None]:
    ended = threading.Event()

    def repeat() -> None:
        while not ended.wait(_RENEWAL_S):
            with suppress(ThemisError):  # if the snapshot is lost, the next page reports that
                renew()

    threading.Thread(target=repeat, name="export-renewal", daemon=True).start()
    try:
        yield
    finally:
        ended.set()
