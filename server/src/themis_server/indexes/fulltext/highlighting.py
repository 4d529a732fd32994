"""Marks the matches of a search in a text, as HTML in which all of the text is escaped."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from html import escape
from operator import itemgetter
from typing import Any, NamedTuple

from themis_server.indexes.fulltext.analyzers import strings_in, tokenize, word_places
from themis_server.indexes.fulltext.terms import AnalyzedText, Term

Span = tuple[int, int]
"""The offsets of a first character, and of the one after the last."""


class _Passage(NamedTuple):
    text: str
    matches: Sequence[Span]
    """All those of the text."""
    first: int
    end: int
    """The range of its own matches."""

    def variety(self) -> int:
        return len({self.text[start:end].casefold() for start, end in self.matches[self.first : self.end]})


def highlight(value: Any, sought: Sequence[tuple[str, Term]], size: int, count: int) -> list[str]:
    """Return up to `count` fragments of a string or of the strings in an array, those with the most words first.

    `sought` has pairs of an analyzer and a term. A fragment has up to `size` characters, unless a match is longer; for
    a size of 0 it is a whole string.
    """
    passages = [
        passage for text in strings_in(value) for passage in _passages(text, _matches(text, sought), size or len(text))
    ]
    passages.sort(key=_Passage.variety, reverse=True)
    return [_marked(passage, size or len(passage.text)) for passage in passages[:count]]


def _matches(text: str, sought: Sequence[tuple[str, Term]]) -> list[Span]:
    """Return disjoint spans in order."""
    words = tokenize(text)
    analyzed = {analyzer: AnalyzedText(text, analyzer, lambda _: words) for analyzer in dict(sought)}
    if not (present := [(analyzed[analyzer], term) for analyzer, term in sought if analyzed[analyzer].frequency(term)]):
        return []
    places = word_places(text)

    def offset(word: int, within: int, side: int) -> int:
        """Only a word that the text has letter for letter can be marked in part."""
        return places[word][0] + within if text.startswith(words[word], places[word][0]) else places[word][side]

    found: set[Span] = set()
    for terms, term in present:
        # A prefix matches both the first part of a word and all of it. The shortest stays.
        longest_first = sorted(terms.occurrences(term), key=lambda one: (-one.end, one.first))
        shortest = {one.start: one for one in longest_first}
        found.update([(offset(*one.first, 0), offset(*one.last, 1)) for one in shortest.values()])
    merged: list[Span] = []
    for start, end in sorted(found):
        if merged and start <= merged[-1][1]:
            merged[-1] = merged[-1][0], max(end, merged[-1][1])
        else:
            merged.append((start, end))
    return merged


def _passages(text: str, matches: Sequence[Span], size: int) -> Iterator[_Passage]:
    first = 0
    while first < len(matches):
        end = max(first + 1, bisect_right(matches, matches[first][0] + size, key=itemgetter(1)))
        yield _Passage(text, matches, first, end)
        first = end


def _marked(passage: _Passage, size: int) -> str:
    text, matches, first, end = passage
    low, high = matches[first][0], matches[end - 1][1]
    start = min(low, max(0, min(low - (size - high + low) // 2, len(text) - size)))
    stop = max(high, min(len(text), start + size))
    # Cut between words, where the script has spaces.
    if start > 0 and (space := text.find(" ", start - 1, low)) >= 0:
        start = space + 1
    if stop < len(text) and (space := text.rfind(" ", high, stop + 1)) >= 0:
        stop = space
    pieces = []
    for low, high in matches[bisect_left(matches, (start, 0)) : bisect_right(matches, stop, key=itemgetter(1))]:
        pieces += [escape(text[start:low]), "<mark>", escape(text[low:high]), "</mark>"]
        start = high
    return "".join([*pieces, escape(text[start:stop])])
