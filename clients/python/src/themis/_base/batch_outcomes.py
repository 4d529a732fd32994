"""The outcomes that both batch results and batch errors report."""

from __future__ import annotations

import msgspec

from themis._base.base_error import ThemisError

__all__ = ["BatchFailure", "PutManyResult"]


class BatchFailure(msgspec.Struct, frozen=True):
    """A failed item of a batch.

    Attributes:
        index: Its 0-based position in the input.
        urn: Its URN as a string, or the given key if that is invalid.
        error: The error that a single call for this item would have raised.
        key: The key as given; empty if there was none.
    """

    index: int
    urn: str
    error: ThemisError
    key: str = ""


class PutManyResult(msgspec.Struct, frozen=True):
    """What a `put_many` that failed has written.

    Attributes:
        written: The number of documents written.
        keys: The keys of the first 100,000 documents, in input order.
    """

    written: int
    keys: list[str]

    def __repr__(self) -> str:
        return f"<PutManyResult: {self.written:,} written>"
