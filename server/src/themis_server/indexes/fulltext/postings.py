"""Computes the postings of any kind of term in one field of one segment, from its dictionary and positions."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

import numpy as np

from themis_server.indexes.fulltext.inverted_index import FieldIndex, IntArray, count_distinct, count_runs, ranges
from themis_server.indexes.fulltext.terms import Either, Phrase, Split, Term, TermPattern
from themis_server.indexes.fulltext.word_parts import LENGTH_BITS
from themis_server.indexes.segments import RowMask

_NO_POSTINGS: Final = np.empty((0, 2), np.uint32)
_POSITION_BITS: Final = 32
_LENGTH_MASK: Final = (1 << LENGTH_BITS) - 1
_DICTIONARY_COSTS: Final = (0, 2_000, 16_000)
"""What searching a large dictionary with 0, 1 and 2 edits costs, in postings."""


class _Found(NamedTuple):
    postings: IntArray
    """One for each row, in ascending order."""
    ordinals: Sequence[int] | IntArray = ()
    """Of a term or pattern: its entries in the dictionary."""


_NOTHING: Final = _Found(_NO_POSTINGS)


class PostingsReader:
    """Reads a field for one search. It keeps what it has found, since a search's phrases repeat its words."""

    def __init__(self, field: FieldIndex, spend: Callable[[int], None]) -> None:
        """`spend` is told about how many postings are read."""
        self._field = field
        self._spend = spend
        self._known: dict[Term, _Found] = {}

    def postings(self, term: Term) -> IntArray:
        """Return the rows that have a term, in ascending order, each with the term's frequency."""
        return self._found(term).postings

    def _found(self, term: Term) -> _Found:
        if (found := self._known.get(term)) is None:
            found = self._in_dictionary(term) if isinstance(term, str | TermPattern) else self._by_positions(term)
            self._known[term] = found
        return found

    def _in_dictionary(self, term: str | TermPattern) -> _Found:
        if isinstance(term, TermPattern):
            self._spend(min(_DICTIONARY_COSTS[term.edits], len(self._field.starts)))
        if not len(ordinals := self._field.ordinals(term)):
            return _NOTHING
        self._spend(len(postings := _entries(self._field.postings, self._field.starts, ordinals)))
        if len(ordinals) > 1:
            postings = _pairs(*count_distinct(postings[:, 0].repeat(postings[:, 1])))
        return _Found(postings, ordinals)

    def _by_positions(self, term: Phrase | Either | Split) -> _Found:
        """Intersect rows first, beginning with the rarest term: most phrases end there, without reading a position."""
        elements = term.terms if isinstance(term, Phrase) else [term]
        lists = []
        for element in elements:
            lists.append([self.postings(one)[:, 0] for one in self._alternatives(element)])
            if not lists[-1]:
                return _NOTHING
        rarest, *others = sorted(lists, key=lambda some: sum(map(len, some)))
        rows = rarest[0] if len(rarest) == 1 else count_distinct(np.concatenate(rarest), has_runs=True)[0]
        for first, *rest in others:
            is_kept = contains(first, rows)
            for more in rest:
                is_kept |= contains(more, rows)
            if not len(rows := rows[is_kept]):
                return _NOTHING
        is_candidate = np.zeros(len(self._field.lengths), np.bool_)
        is_candidate[rows] = True
        if not len(ends := self._ends(term, is_candidate, None)):
            return _NOTHING
        return _Found(_pairs(*count_runs(count_runs(ends)[0] >> _POSITION_BITS)))

    def _alternatives(self, term: Term) -> list[Term]:
        """Return those that occur."""
        choices: Sequence[Term] = [term]
        if isinstance(term, Either):
            choices = term.terms
        elif isinstance(term, Split):
            choices = term.phrases(self._field.ordinals)
        return [one for one in choices if len(self.postings(one))]

    def _ends(self, term: Term, is_candidate: RowMask, after: IntArray | None) -> IntArray:
        """Return the sorted places, each a row and a position, that follow a term where it starts at one of `after`."""
        if isinstance(term, Phrase):
            for element in term.terms:
                if not len(after := self._ends(element, is_candidate, after)):
                    break
            assert after is not None
            return after
        if isinstance(term, Either | Split):
            some = [self._ends(one, is_candidate, after) for one in self._alternatives(term)]
            return some[0] if len(some) == 1 else np.sort(np.concatenate(some), kind="stable")
        field, ordinals = self._field, self._found(term).ordinals
        rows, counts = _entries(field.postings, field.starts, ordinals).T
        is_read = is_candidate.take(rows)
        positions = _entries(field.positions, field.position_starts, ordinals)[is_read.repeat(counts)]
        self._spend(len(rows) + len(positions))
        starts = (rows[is_read].astype(np.int64) << _POSITION_BITS).repeat(counts[is_read]) + (positions >> LENGTH_BITS)
        ends: IntArray = starts + (positions & _LENGTH_MASK) + 1
        ends = ends if after is None else ends[contains(after, starts)]
        ends.sort(kind="stable")
        return ends


def _entries(section: IntArray, starts: IntArray, ordinals: Sequence[int] | IntArray) -> IntArray:
    """Return the postings or positions of some terms, term by term."""
    if ordinals[-1] - ordinals[0] + 1 == len(ordinals):
        return section[starts[ordinals[0]] : starts[ordinals[-1] + 1]]
    firsts = starts[ordinals]
    return section.take(ranges(firsts, starts[1:][ordinals] - firsts), axis=0)


def contains(ascending: IntArray, wanted: IntArray) -> RowMask:
    """Return for each wanted number whether a sorted array has it."""
    if not len(ascending):
        return np.zeros(len(wanted), np.bool_)
    return np.asarray(ascending[ascending[:-1].searchsorted(wanted)] == wanted)


def _pairs(rows: IntArray, counts: IntArray) -> IntArray:
    pairs = np.empty((len(rows), 2), np.uint32)
    pairs[:, 0], pairs[:, 1] = rows, counts
    return pairs
