"""The sort keys that restore the written order of a plan's rows."""

from __future__ import annotations

from themis_server.query.planner.steps import CollectionName
from themis_server.query.tree import Node


class ScanPosition(Node, frozen=True):
    """A value by which documents, given by their keys, sort as a scan returns them."""

    collection: CollectionName
    key: Node


class LookupPosition(Node, frozen=True):
    """A value by which documents sort as a lookup of `keys` returns them."""

    document: ScanPosition
    keys: Node
    epoch: Node
    """The keys stay the same while this does, unless it is null."""


class RowNumber(Node, frozen=True):
    """A number that grows with each evaluation."""
