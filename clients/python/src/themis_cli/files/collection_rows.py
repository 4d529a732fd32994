"""Reads a whole collection as export rows."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Final

from themis import ThemisClient
from themis_cli import exact_json
from themis_cli.files.reader import KEY
from themis_cli.files.series import series_rows

__all__ = ["read_collection_rows"]

_PAGE: Final = 1000


def read_collection_rows(client: ThemisClient, collection: str, losses: list[str]) -> Iterator[dict[str, Any]]:
    """Yield documents with their keys, or time-series points. Appends to `losses` whatever the rows cannot preserve."""
    if client.get_collection(collection).model == "timeseries":
        yield from series_rows(client, collection, losses)
        return
    for entity in exact_json.exact_client(client).iterate(collection, page_size=_PAGE):
        yield {KEY: entity.name or entity.urn.uuid, **(entity.doc or {})}
