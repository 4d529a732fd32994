"""Bounds a part by the documents that it replaces or removes: a shard reads them, and other writes wait meanwhile."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from themis_server.query.writes.pending_write import PendingWrite
from themis_server.query.writes.write_log import BATCH_MAX
from themis_server.storage.writes import REPLACED_BYTES_MAX

_LISTED_MAX: Final = 10_000


class LargeDocuments:
    """The sizes of the scanned documents of which a whole batch would exceed that bound."""

    def __init__(self) -> None:
        self._sizes: dict[bytes, int] = {}
        self._unlisted_bytes = 0
        """Once the list is full, any other document counts with the mean size of the listed ones."""

    def __len__(self) -> int:
        return len(self._sizes)

    def record(self, page: Iterable[tuple[bytes, bytes]]) -> None:
        """Note pairs of a uuid and a stored form."""
        if not self._unlisted_bytes:
            small_bytes = REPLACED_BYTES_MAX // BATCH_MAX
            self._sizes.update([(uuid, len(stored)) for uuid, stored in page if len(stored) > small_bytes])
            if len(self._sizes) >= _LISTED_MAX:
                self._unlisted_bytes = sum(self._sizes.values()) // len(self._sizes)

    def size_of(self, pending: PendingWrite) -> int:
        """Return the size of the document that a write replaces, if it is large."""
        return self._sizes.get(pending.uuid, self._unlisted_bytes)

    def split(self, batch: Sequence[PendingWrite]) -> Iterator[Sequence[PendingWrite]]:
        """Yield the parts of a batch."""
        start = total = 0
        for at, pending in enumerate(batch if self._sizes else ()):
            size = self.size_of(pending)
            if total and total + size > REPLACED_BYTES_MAX:
                yield batch[start:at]
                start, total = at, 0
            total += size
        yield batch[start:]
