"""Visits the descendants of a root depth first, a page at a time, each after the documents that refer to it.

Documents that refer to each other in a cycle are visited together, as a component of Tarjan's algorithm. Only one with
several parents can close a cycle, so those are expanded one by one. Each level holds one page and one index cursor,
which never returns to the tombstones behind it.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import count
from typing import Final, Protocol

from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions import transaction
from themis_server.gateway.transactions.cascades.ancestry import Ancestry, collection_of, keys_below
from themis_server.gateway.transactions.foreign_keys.children import ChildLink, Reader, candidates, links_among
from themis_server.gateway.transactions.write_buffer import too_large
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.schema.cascades import OnDelete
from themis_server.storage import values

_ORDERING: Final = OnDelete.CASCADE, OnDelete.RESTRICT
"""Under these, a child must be deleted before or with its parent."""


class Visitor(Protocol):
    """Gets entity keys. Indexes are lossy and clients write meanwhile, so it must check each document itself."""

    def follows(self, key: ForeignKey) -> bool:
        """Whether it needs the children under a foreign key."""
        ...

    def needs(self, entity_key: bytes) -> bool:
        """Whether to expand a document with several parents, which may be reached repeatedly."""
        ...

    async def referrers(self, key: ForeignKey, entity_keys: Sequence[bytes]) -> None:
        """Visit children under restrict or set null."""
        ...

    async def descendants(self, components: Sequence[Sequence[bytes]]) -> None:
        """Visit documents whose children have been visited."""
        ...


@dataclass(slots=True, eq=False)
class _Node:
    entity_key: bytes
    version: int
    stub: bytes
    """As much of its stored form as the spellings of references to it need."""
    parent: _Node | None
    may_close_cycle: bool
    low: int = 0
    """The number of the earliest page on the stack that it reaches."""
    cycle: list[bytes] = field(default_factory=list)
    """The expanded descendants that must go together with it."""
    is_deferred: bool = False
    """Whether it has been added to its parent's `cycle`."""


class Traversal:
    """One pass, under one state of the foreign keys."""

    def __init__(
        self, root: bytes, ancestry: Ancestry, collections: Mapping[int, Collection], shards: Shards, read: Reader
    ) -> None:
        self.keys = keys = ancestry.keys
        self.collections = collections
        self.read = read
        self.recursive = {
            one
            for one in ancestry.deleted
            if any([key.child == one and key.on_delete in _ORDERING for key in keys_below(keys, one, *_ORDERING)])
        }
        """The collections whose documents can form cycles."""
        self._root = root
        self._ancestry = ancestry
        self._shards = shards
        self._open: dict[bytes, _Node] = {}

    async def descendants_among(self, entity_keys: Iterable[bytes], read: Reader) -> Mapping[bytes, bytes]:
        """Return a mapping that contains those documents that are deleted with the root."""

        def is_known(entity_key: bytes, version: int) -> bool:
            node = self._open.get(entity_key)  # another version may have been deleted and created anew
            return entity_key == self._root or (node is not None and node.version == version)

        return await self._ancestry.causes(entity_keys, read, is_known)

    async def referrers_among(
        self, key: ForeignKey, entity_keys: Sequence[bytes], read: Reader
    ) -> dict[bytes, ChildLink]:
        """Return those documents whose parent is the root, or is deleted with it."""
        found = await links_among(key, entity_keys, read)
        deleted = await self.descendants_among([child.parent for child in found], read)
        return {child.key: child for child in found if child.parent in deleted}

    async def run(self, stored: bytes, visitor: Visitor) -> list[bytes]:
        """Given the stored root, visit all but its own component, and return that, the root first."""
        root, numbers = self._node(self._root, stored, None), count(1)
        self._open = {self._root: root}
        stack = [(0, [root], self._pages([root], visitor))]
        while stack:
            number, page, below = stack[-1]
            if (children := await anext(below, None)) is None:
                stack.pop()
                if stack:
                    await self._close(number, page, visitor)
            elif children:
                number = next(numbers)
                for child in children:
                    child.low, self._open[child.entity_key] = number, child
                stack.append((number, children, self._pages(children, visitor)))
        return [self._root, *root.cycle]

    async def _close(self, number: int, page: Sequence[_Node], visitor: Visitor) -> None:
        components, limit = [], transaction.WRITES_MAX
        for node in page:
            component, node.cycle = [node.entity_key, *node.cycle], []
            if node.low == number or (parent := node.parent) is None:
                components.append(component)
                continue
            node.is_deferred, parent.low = True, min(parent.low, node.low)
            parent.cycle += component
            if len(parent.cycle) >= limit:
                raise too_large("must delete too many documents that refer to each other in a cycle", limit)
        await visitor.descendants(components)
        for component in components:
            for entity_key in component:
                del self._open[entity_key]

    async def _pages(self, page: Sequence[_Node], visitor: Visitor) -> AsyncIterator[list[_Node]]:
        """Visit the children of a page that cannot have any themselves, and yield the others."""
        parents = {node.entity_key: node.stub for node in page}
        keys = filter(visitor.follows, self.keys.referring_to(page[0].entity_key))
        for key in sorted(keys, key=lambda key: key.on_delete != OnDelete.RESTRICT):
            async for found in candidates(self._shards, key, parents, ()):
                if key.on_delete != OnDelete.CASCADE:
                    await visitor.referrers(key, found)
                if key.on_delete == OnDelete.SET_NULL:
                    continue
                if key.child not in self.keys.by_parent:
                    await visitor.descendants([[one] for one in found])
                    continue
                children = [one for one in await self._children(key, found, parents) if not self._link_if_open(one)]
                alone = await self._having_children([one for one in children if one.may_close_cycle])
                yield [one for one in children if one.entity_key not in alone]
                for child in children:
                    if child.entity_key in alone and not self._link_if_open(child) and visitor.needs(child.entity_key):
                        yield [child]

    def _link_if_open(self, child: _Node) -> bool:
        """Return whether a child has been reached before and awaits its visit; its parent then joins that cycle."""
        if (known := self._open.get(child.entity_key)) is None or child.parent is None:
            return False
        while known.is_deferred and known.parent is not None:
            known = known.parent
        child.parent.low = min(child.parent.low, known.low)
        return True

    async def _children(self, key: ForeignKey, found: list[bytes], parents: Mapping[bytes, bytes]) -> list[_Node]:
        children = {
            child.key: self._node(child.key, child.stored, self._open[child.parent])
            for child in await links_among(key, found, self.read)
            if child.parent in parents
        }
        deleted = await self.descendants_among(children, self.read)
        return [node for child, node in children.items() if child in deleted]

    async def _having_children(self, nodes: Sequence[_Node]) -> set[bytes]:
        parents, having = {node.entity_key: node.stub for node in nodes}, set[bytes]()
        for key in self.keys.referring_to(nodes[0].entity_key) if nodes else ():
            if key.on_delete in _ORDERING and key.child in self.recursive:
                async for found in candidates(self._shards, key, parents, having):
                    having.update([child.parent for child in await links_among(key, found, self.read)])
        return having

    def _node(self, entity_key: bytes, stored: bytes, parent: _Node | None) -> _Node:
        collection = self.collections[collection_of(entity_key)]
        name, document = values.name_of(stored), values.document_of(stored)
        derives_name = not name and any([key.primary_key for key in self.keys.by_parent.get(collection.id, ())])
        stub = values.pack(0, document if derives_name else b"", name)
        parents = self._ancestry.parents(entity_key, document, *_ORDERING) if collection.id in self.recursive else ()
        return _Node(entity_key, values.version_of(stored), stub, parent, len(parents) > 1)
