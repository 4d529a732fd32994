"""What a full-text query looks for: terms, patterns of terms, phrases and alternatives.

Each is scored like one term, with its own frequency in a document and in the collection.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from functools import cached_property, lru_cache
from itertools import accumulate, chain, compress, count
from operator import not_
from typing import Any, Final, NamedTuple, TypeAlias

import msgspec

from themis_native import LevenshteinAutomaton, TermDictionary
from themis_server.indexes.fulltext.analyzers import IDENTITY, Tokenizer, is_unstemmed, strings_in, term_cache, tokenize
from themis_server.indexes.fulltext.word_parts import Part, bare, is_plain, parts_of

__all__ = [
    "EDITS_MAX",
    "PATTERN_LENGTH_MAX",
    "AnalyzedText",
    "Either",
    "Occurrence",
    "Phrase",
    "Split",
    "Term",
    "TermDictionary",
    "TermPattern",
    "either_of",
    "phrase_of",
]

EDITS_MAX: Final = 2
PATTERN_LENGTH_MAX: Final = 64
"""An automaton takes up to 30 KiB per character."""
_THIRD_LENGTH_MIN: Final = 3
_THIRDS_LENGTH_MAX: Final = 24
"""These bound the ways to cut a word in three: a large dictionary has nearly every pair of letters."""

_automaton: Final = lru_cache(16)(LevenshteinAutomaton)


class TermPattern(msgspec.Struct, frozen=True, array_like=True, tag=True, dict=True, cache_hash=True):
    """The terms within some edits of a text. No character may take part in a transposition and another edit."""

    text: str
    edits: int = 0
    is_prefix: bool = False
    """Whether any characters may follow."""

    @cached_property
    def automaton(self) -> LevenshteinAutomaton:
        """Accepts exactly those terms."""
        return _automaton(self.text, self.edits, self.is_prefix)

    def covers(self, term: Term) -> bool:
        """Whether it evidently accepts all that a term does."""
        if isinstance(term, TermPattern):
            return term.text == self.text and term.edits <= self.edits and term.is_prefix <= self.is_prefix
        return term == self.text


class Phrase(msgspec.Struct, frozen=True, array_like=True, tag=True, cache_hash=True):
    """Terms that follow each other in one string. Occurrences that end together count once."""

    terms: tuple[Term, ...]


class Either(msgspec.Struct, frozen=True, array_like=True, tag=True, cache_hash=True):
    """Any of some terms, as an element of a phrase."""

    terms: tuple[Term, ...]


class Split(msgspec.Struct, frozen=True, array_like=True, tag=True):
    """A word that is written as two, or as three."""

    text: str

    def phrases(self, is_term: Callable[[str], object]) -> list[Phrase]:
        """Return the ways to cut it into terms of a dictionary."""
        text, found = self.text, []
        for at in range(1, len(text)):
            if is_term(head := text[:at]):
                has_three = at >= _THIRD_LENGTH_MIN and len(text) <= _THIRDS_LENGTH_MAX
                cuts = range(at + _THIRD_LENGTH_MIN, len(text) - _THIRD_LENGTH_MIN + 1) if has_three else ()
                rests = [(text[at:],), *[(text[at:cut], text[cut:]) for cut in cuts]]
                found += [Phrase((head, *rest)) for rest in rests if all(map(is_term, rest))]
        return found


Term: TypeAlias = str | TermPattern | Phrase | Either | Split


def phrase_of(terms: Iterable[Term]) -> Term:
    """Return what matches one or more consecutive terms."""
    listed = tuple(terms)
    return listed[0] if len(listed) == 1 else Phrase(listed)


def either_of(terms: Sequence[Term]) -> Term:
    """Return what matches any of one or more terms."""
    return terms[0] if len(terms) == 1 else Either(tuple(terms))


class Occurrence(NamedTuple):
    """Where a text has a term."""

    start: int
    end: int
    """The range of its positions."""
    first: tuple[int, int]
    last: tuple[int, int]
    """Where its characters start and end: the number of a word, and an offset in that word."""


class AnalyzedText:
    """The terms of a string, or of the strings in an array. It counts them as the inverted index does."""

    def __init__(self, value: Any, analyzer: str, words_of: Tokenizer = tokenize) -> None:
        self._has_parts = is_unstemmed(analyzer)
        self._words: list[str] = []
        self._terms_by_word: list[tuple[str, ...]] = []
        for text in strings_in(value):
            words = [text] if analyzer == IDENTITY else words_of(text)
            self._terms_by_word += [(text,)] if analyzer == IDENTITY else map(term_cache(analyzer).__getitem__, words)
            self._words += words
            # This takes a position, so that no phrase continues in the next string.
            self._terms_by_word.append(())
            self._words.append("0")
        self.terms = list(chain.from_iterable(self._terms_by_word))
        self._counts: dict[Term, int] = Counter(self.terms)
        """Also those of the other kinds of terms that were asked for."""
        self._occurrences: dict[Term, list[Occurrence]] = {}

    def frequency(self, term: Term) -> int:
        """Return how often a term occurs."""
        if isinstance(term, str):
            return self._counts.get(term, 0)
        if (found := self._counts.get(term)) is None:
            if isinstance(term, TermPattern):
                found = term.automaton.count(self.terms)
            else:
                found = len({one.end for one in self.occurrences(term)})
            self._counts[term] = found
        return found

    def occurrences(self, term: Term) -> list[Occurrence]:
        """Return those of a term, in no order."""
        if (found := self._occurrences.get(term)) is None:
            if isinstance(term, str | TermPattern):
                found = self._of_words(term) if self.frequency(term) else []
            elif isinstance(term, Phrase):
                found = self._of_phrase(term) if all(map(self._may_occur, term.terms)) else []
            else:
                choices = term.terms if isinstance(term, Either) else term.phrases(self._counts.get)
                found = list(chain.from_iterable(map(self.occurrences, choices)))
            self._occurrences[term] = found
        return found

    def _may_occur(self, term: Term) -> bool:
        return any(map(self.frequency, term.terms if isinstance(term, Either) else [term]))

    def _of_words(self, term: str | TermPattern) -> list[Occurrence]:
        accepted: set[str]
        if isinstance(term, str):
            accepted = {term}
        else:
            distinct = set(self.terms)
            accepted = set(compress(distinct, map(term.automaton.count, map(list, zip(distinct)))))
        found = []
        for at in compress(count(), map(not_, map(accepted.isdisjoint, self._terms_by_word))):
            terms, first = self._terms_by_word[at], self._positions[at]
            for one, (_, position, length, start, end) in zip(
                terms, self._parts(self._words[at], len(terms)), strict=True
            ):
                if one in accepted:
                    found.append(Occurrence(first + position, first + position + length, (at, start), (at, end)))
        return found

    def _parts(self, word: str, terms: int) -> Sequence[Part]:
        if self._has_parts:
            return parts_of(word)[0]
        start = word.index(text := bare(word))
        return [Part(text, 0, 1, start, start + len(text))] * terms

    @cached_property
    def _positions(self) -> Sequence[int]:
        """The first of each word."""
        if not self._has_parts or (max(map(len, self._terms_by_word)) == 1 and "".join(self._words).isascii()):
            return range(len(self._words))
        return list(accumulate([1 if is_plain(word) else parts_of(word)[1] for word in self._words], initial=0))

    def _of_phrase(self, phrase: Phrase) -> list[Occurrence]:
        found = self.occurrences(phrase.terms[0])
        for term in phrase.terms[1:]:
            heads = {one.end: one for one in found}
            found = [
                Occurrence(head.start, one.end, head.first, one.last)
                for one in self.occurrences(term)
                if (head := heads.get(one.start))
            ]
        return found
