"""All that a collection holds, as the rows of an export."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Final

from themis import ThemisClient
from themis.files.piece import KEY
from themis.files.series import series_rows

__all__ = ["rows_of"]

_PAGE: Final = 1000


def rows_of(client: ThemisClient, collection: str, losses: list[str]) -> Iterator[dict[str, Any]]:
    """The documents with their keys, and the points of time series; what rows do not keep is added to `losses`."""
    if client.get_collection(collection).model == "timeseries":
        yield from series_rows(client, collection, losses)
        return
    for entity in client.iterate(collection, page_size=_PAGE):
        yield {KEY: entity.name or entity.urn.uuid, **(entity.doc or {})}
