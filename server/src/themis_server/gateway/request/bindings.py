"""Binds the collection names of one statement or batch to ids, so that it never mixes two collections of one name.

    the collection was         statement, before a part   statement, after a part   batch, after an item
    renamed                    starts again               follows it                follows it
    truncated or replaced      starts again               fails                     goes on by name

Reads always follow a rename. An atomic write must not: it would arrive after the rename was acknowledged.
"""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError

_REPLACED: Final = "was truncated, renamed or replaced while the statement ran"


class Bindings(msgspec.Struct):
    """The collections of one request. The resolver enforces them."""

    ids: dict[tuple[str, str], int] = {}
    """By namespace and name."""
    is_statement: bool = True
    """A statement binds a name by resolving it, and a batch by writing to it."""
    writes_in_parts: bool = False

    def accepts(self, name: tuple[str, str], collection: int) -> bool:
        """Whether a name may resolve to a collection id; a statement is bound to it from then on."""
        if (bound := self.ids.get(name)) is not None:
            return bound == collection
        if self.is_statement:
            if collection in self.ids.values():  # after a swap, both names would denote one collection
                return False
            self.ids[name] = collection
        return True


def batch_bindings() -> Bindings:
    """Return the bindings of a new batch."""
    return Bindings(is_statement=False, writes_in_parts=True)


def collection_replaced(name: str) -> ThemisServerError:
    """Return the error for a statement whose collection no longer has its name."""
    return ThemisServerError(ErrorCode.SNAPSHOT_LOST, f"the collection {name!r} {_REPLACED}", retry_after_s=0)


def is_collection_replaced(error: ThemisServerError) -> bool:
    """Whether an error is that one, also from another node. After a write it has another code."""
    return error.code == ErrorCode.SNAPSHOT_LOST and error.detail.endswith(_REPLACED)
