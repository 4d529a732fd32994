"""An order-independent digest of keys and documents. A document is stored byte for byte, so its JSON is not parsed."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

import msgspec
from xxhash import xxh3_128_intdigest

from themis import ThemisClient
from themis._core.options import STRONG
from themis._flows.calls import call_operation

__all__ = ["Digest", "stored_digest"]

_PAGE: Final = 1000


@dataclass(slots=True)
class Digest:
    """The number of documents, and the sum of their hashes."""

    count: int = 0
    total: int = 0

    def add(self, key: str, document: bytes | msgspec.Raw) -> None:
        """Add a document."""
        self.count += 1
        self.total += xxh3_128_intdigest(b"%b/%b" % (key.encode(), document))

    def __str__(self) -> str:
        return f"{self.count:,} rows, digest {self.total % 2**64:016x}"


class _Entity(msgspec.Struct, gc=False):
    urn: str
    doc: msgspec.Raw
    name: str | None = None


class _Page(msgspec.Struct):
    items: list[_Entity]
    cursor: str | None = None


def stored_digest(client: ThemisClient, collection: str, progress: Callable[[int], None]) -> Digest:
    """Read a whole collection, and return its digest."""
    core, run = client._core, client._run  # pyright: ignore[reportPrivateUsage]
    path, digest, page = {"namespace": client.namespace, "collection": collection}, Digest(), _Page([])
    while True:
        query = {"limit": _PAGE, "cursor": page.cursor}
        page = run(call_operation(core, "listEntities", _Page, None, path=path, query=query, read=STRONG))
        for entity in page.items:
            digest.add(entity.name or entity.urn.rpartition(":")[2], entity.doc)
        progress(digest.count)
        if page.cursor is None:
            return digest
