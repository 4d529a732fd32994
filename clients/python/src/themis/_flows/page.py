"""The result of `find`."""

from __future__ import annotations

from collections.abc import Iterable

from themis._base.document_type import DocumentT

__all__ = ["Page"]


class Page(list[DocumentT]):
    """A list of documents, with the keyset cursor to the following ones.

    Attributes:
        next_cursor: Pass it as `after`, with the same filter and sort, for the next page. None on the last page.
    """

    def __init__(self, documents: Iterable[DocumentT] = (), next_cursor: str | None = None) -> None:
        super().__init__(documents)
        self.next_cursor = next_cursor
