"""Orders the source rows of staged writes so that each comes after those that it depends on.

Source rows that depend on each other form a unit, which must fit one transaction. Units are the strongly connected
components of the dependency graph; Tarjan's algorithm finds them in the order in which they can commit.
"""

from __future__ import annotations

from array import array
from collections.abc import Iterator, Sequence
from itertools import chain, pairwise
from typing import Final, NamedTuple

from themis_server.query.buffers.compact import ABSENT, Adjacency, Vector
from themis_server.query.commit.constraints import Fields
from themis_server.query.parts.dependencies import Dependencies
from themis_server.query.planner.source_rows import IndivisibleError
from themis_server.query.writes.sources import SourceRows
from themis_server.query.writes.staging import StagingArea

_FINISHED: Final = (1 << 31) - 1


class Unit(NamedTuple):
    """Source rows that commit together. The documents and bytes that they write include cascades."""

    sources: Sequence[int]
    writes: Sequence[int]
    documents: int
    size: int
    is_large: bool
    """Whether it has a removal whose cascades exceed one transaction."""
    replaced_size: int
    """The bytes of the stored documents that they replace or remove, without cascades."""


class Schedule:
    """The units of one evaluation."""

    def __init__(self, staged: StagingArea, dependencies: Dependencies, sources: SourceRows | None) -> None:
        """Without `sources` each document is a source row. Raises `IndivisibleError` if a unit is too large."""
        self._staged = staged
        self._dependencies = dependencies
        self._sources = sources
        self.source_count = len(staged) if sources is None else len(sources)
        self._writes = Adjacency(self.source_count, staged.source)
        self.cleared: dict[int, Fields] = {}
        """The removals of documents in which an earlier part may set fields to null."""
        try:
            self._arrange([(parent, child) for parent, child, _ in dependencies.cleared])
        except IndivisibleError:
            if not dependencies.cleared:
                raise
            for parent, child, fields in dependencies.cleared:  # such as a doubly linked list
                self.cleared[child] = self.cleared.get(child, ()) + fields
                dependencies.cascaded_writes[parent] += 1
            self._arrange(())

    def _arrange(self, more: Sequence[tuple[int, int]]) -> None:
        staged, dependencies, sources = self._staged, self._dependencies, self._sources
        spill = staged.context.spill
        groups, members = ((), ()) if sources is None else sources.merged
        removing, removed = dependencies.cascaded_sources
        later = Vector(spill).extend(chain(groups, members, removing))
        earlier = Vector(spill).extend(chain(members, groups, removed))
        constrained = zip(dependencies.later, dependencies.earlier, strict=True)
        revisions = zip(staged.revision_holders, staged.held_revisions, strict=True)
        for write, other in chain(enumerate(staged.previous), constrained, revisions, more):
            if other != ABSENT and staged.source[write] != staged.source[other]:
                later.append(staged.source[write])
                earlier.append(staged.source[other])
        self.prerequisites = Adjacency(self.source_count, later, earlier)
        """For each source row, those that must commit with or before it."""
        roots = staged.source if sources is None else sources.admitted
        self._order, self._ends = Vector(spill), Vector(spill).pad(1)
        for component in _components(self.source_count, roots, self.prerequisites):
            self._check(self._unit(component))
            self._order.extend(component)
            self._ends.append(len(self._order))

    def _check(self, unit: Unit) -> None:
        limits = self._staged.limits
        if unit.is_large and len(unit.writes) > 1:
            removal = self._staged.describe(min(self._dependencies.large.intersection(unit.writes)))
            raise IndivisibleError(
                f"the removal of {removal} cascades beyond one transaction, so it needs a statement without other "
                "writes that must commit with it"
            )
        if unit.is_large or (unit.documents <= limits.writes_max and unit.size <= limits.bytes_max):
            return
        rows = "one source row" if len(unit.sources) == 1 else f"{len(unit.sources):,} interdependent source rows"
        raise IndivisibleError(
            f"the writes of {rows}, among them {self._staged.describe(unit.writes[0])}, come to {unit.documents:,} "
            f"documents and {unit.size:,} bytes with their cascades"
        )

    def _unit(self, sources: Sequence[int]) -> Unit:
        staged, dependencies = self._staged, self._dependencies
        writes = (
            self._writes[sources[0]] if len(sources) == 1 else [one for row in sources for one in self._writes[row]]
        )
        replaced = set(map(staged.previous.__getitem__, writes))
        documents = size = 0
        for write in writes:
            if write not in replaced:
                documents += 1 + dependencies.cascaded_writes[write]
                size += staged.size[write] + dependencies.cascaded_bytes[write]
        replaced_size = sum(map(staged.replaced_size.__getitem__, writes))
        return Unit(sources, writes, documents, size, not dependencies.large.isdisjoint(writes), replaced_size)

    def cascades(self, units: Sequence[Unit]) -> int:
        """Return to how many documents the removals of units are expected to cascade."""
        return sum([self._dependencies.cascaded_writes[write] for unit in units for write in unit.writes])

    def __iter__(self) -> Iterator[Unit]:
        """Yield the units in order."""
        return (self._unit(self._order.slice(start, end)) for start, end in pairwise(self._ends))


def _components(count: int, roots: Vector, edges: Adjacency) -> Iterator[Sequence[int]]:
    """Yield the strongly connected components, each after those that it has edges to."""
    low, stack = Vector(roots.spill).pad(count, ABSENT), array("i")
    for root in roots:
        if low[root] != ABSENT:
            continue
        if not edges[root]:
            low[root] = _FINISHED
            yield (root,)
            continue
        work = array("i", [root])  # nodes to visit, and the complements of the stack positions of those to finish
        while work:
            if (item := work.pop()) >= 0:
                if low[item] == ABSENT:
                    low[item] = len(stack)
                    work.append(~len(stack))
                    stack.append(item)
                    work.extend(edges[item])
                continue
            node = stack[position := ~item]
            low[node] = min([position, *[low[other] for other in edges[node]]])
            if low[node] == position:
                component = stack[position:]
                del stack[position:]
                for member in component:
                    low[member] = _FINISHED
                yield component
