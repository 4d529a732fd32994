"""The edges of vertices, from one collection of edges."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from typing import Any, Final, Protocol

import numpy as np
import numpy.typing as npt

from themis_server.query.execution.documents import FieldReader
from themis_server.query.graph.adjacency import Adjacency, Directions, Way
from themis_server.query.graph.edge_documents import UUID_BYTES, Shown, Sized, SomeAttributes, WholeDocuments
from themis_server.query.graph.levels import Levels
from themis_server.query.graph.spellings import Spellings
from themis_server.query.graph.vertices import Numbers
from themis_server.query.planner.steps import EdgeWeight
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.storage.references import EDGE_ENDPOINTS

_NUMBERS: Final = frozenset({int, float})
_LEVELS_MIN: Final = 10_000
"""Among fewer edges a search is over before arrays have paid off."""


class Edges(Protocol):
    """Answers which edges vertices have.

    Many vertices are asked for together, and the answers are taken one after the other, some perhaps never: a source
    that has to go somewhere for them can go once for several, and one that has them at hand does nothing in vain.
    Numbers of edges mean something to their source only.
    """

    def around(self, vertices: Iterable[str], *, outbound: bool) -> Iterator[Iterable[Way]]:
        """Yield the ways on from each vertex: along edges that begin there, or else back along those that end there."""
        ...

    def levels(self, directions: Directions) -> Levels | None:
        """Return what searches all edges breadth first; None if they are to be followed one by one."""
        ...

    def documents(self, edges: Sequence[int]) -> Iterable[Sized]:
        """Yield edges as rows show them, in the order asked."""
        ...


class EdgesInMemory:
    """All edges of a collection by their ends: read once, when the first vertex is asked for.

    An edge takes 8 bytes for each direction in use, 8 more, and what rows show of it; a vertex 20, and 4 a direction.
    """

    def __init__(
        self, run: Run, collection: Collection, weighing: EdgeWeight | None, *, shown: Shown | None, distinct: bool
    ) -> None:
        """Prepare.

        Args:
            run: the execution.
            collection: the edges.
            weighing: what each weighs; None: all the same.
            shown: what `documents` will be asked for; None: nothing.
            distinct: whether of all edges from one vertex to another only the first is of interest.
        """
        self._run = run
        self._collection = collection
        self._weighing = weighing
        self._documents: SomeAttributes | WholeDocuments = SomeAttributes(())
        if isinstance(shown, tuple):
            self._documents = SomeAttributes(shown)
        elif shown is not None:
            self._documents = WholeDocuments(run, collection, as_text=shown == "text")
        self._distinct = distinct
        self._weights: memoryview[Any] | None = None
        self._uuids = bytearray()

    def around(self, vertices: Iterable[str], *, outbound: bool) -> Iterator[Iterable[Way]]:
        """Yield the ways on from each vertex."""
        adjacency = self._adjacency
        side = adjacency.side((outbound,), distinct=self._distinct)
        for vertex in vertices:
            yield adjacency.ways(side, vertex, self._weights)

    def levels(self, directions: Directions) -> Levels | None:
        """Return what searches all edges breadth first, if they are many."""
        return Levels(self._adjacency, directions) if len(self._adjacency.ends[0]) >= _LEVELS_MIN else None

    def documents(self, edges: Sequence[int]) -> Iterable[Sized]:
        """Yield edges as rows show them."""
        return self._documents.of(edges)

    # Reading

    @cached_property
    def _adjacency(self) -> Adjacency:
        spellings = Spellings()
        begins, ends = self._read(spellings)
        vertices, numbers = spellings.vertices(self._run.store.namespace)
        order = None
        if not self._run.store.has_all_data:  # as an index gives them
            uuids = self._documents.uuids if isinstance(self._documents, WholeDocuments) else self._uuids
            order = np.argsort(np.frombuffer(uuids, f"S{UUID_BYTES}"), kind="stable")
        return Adjacency(vertices, (numbers[begins], numbers[ends]), order=order)

    def _read(self, spellings: Spellings) -> tuple[Numbers, Numbers]:
        weighing, shown = self._weighing, self._documents
        weight = [] if weighing is None or not weighing.attribute else [weighing.attribute]
        names = list(dict.fromkeys([*EDGE_ENDPOINTS, *weight, *shown.names]))
        begins, ends, weights = [np.empty(0, np.int32)], [np.empty(0, np.int32)], [np.empty(0)]
        for found in self._columns(FieldReader(names)):
            columns = dict(zip(names, found, strict=True))
            begins.append(spellings.places_of(columns["_from"]))
            ends.append(spellings.places_of(columns["_to"]))
            if weighing is not None:
                weights.append(weighed(columns.get(weighing.attribute, [None] * len(found[0])), weighing.default))
            if isinstance(shown, SomeAttributes):
                shown.take([columns[name] for name in shown.names])
        if weighing is not None:
            self._weights = np.concatenate(weights).data
        return np.concatenate(begins), np.concatenate(ends)

    def _columns(self, fields: FieldReader) -> Iterator[Sequence[Sequence[Any]]]:
        """Yield attributes of all edges, many edges at a time and name by name."""
        if isinstance(self._documents, WholeDocuments):
            pages = self._documents.pages()
        elif self._run.store.has_all_data:
            pages = self._run.store.scan_values(self._collection)
        else:
            pages = self._with_uuids()
        read = fields.scan()
        for stored in pages:
            self._run.stats.documents_scanned += len(stored)
            yield read(stored)

    def _with_uuids(self) -> Iterator[Sequence[bytes]]:
        """Read the collection, and keep the uuids."""
        for pairs in self._run.store.scan(self._collection):
            self._uuids += b"".join([uuid for uuid, _ in pairs])
            yield [stored for _, stored in pairs]


def weighed(values: Sequence[Any], default: float) -> npt.NDArray[np.float64]:
    """Return what edges weigh, given an attribute of each: its number, or else a default."""
    return np.array([value if value.__class__ in _NUMBERS else default for value in values], np.float64)
