"""What a full-text query looks for: terms, patterns of terms, and phrases.

Patterns and phrases are scored like one term, with their own frequency in a document and in the collection.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from functools import cached_property, lru_cache
from itertools import chain
from typing import Any, Final, TypeAlias

import msgspec

from themis_native import LevenshteinAutomaton, TermDictionary
from themis_server.indexes.fulltext.analyzers import Tokenizer, strings_in, terms_by_position, tokenize

__all__ = [
    "EDITS_MAX",
    "PATTERN_LENGTH_MAX",
    "AnalyzedText",
    "Phrase",
    "Term",
    "TermDictionary",
    "TermPattern",
    "phrase_of",
]

EDITS_MAX: Final = 2
PATTERN_LENGTH_MAX: Final = 64
"""An automaton takes up to 30 KiB per character."""

_automaton: Final = lru_cache(16)(LevenshteinAutomaton)


class TermPattern(msgspec.Struct, frozen=True, array_like=True, tag=True, dict=True):
    """The terms within some edits of a text. No character may take part in a transposition and another edit."""

    text: str
    edits: int = 0
    is_prefix: bool = False
    """Whether any characters may follow."""

    @cached_property
    def automaton(self) -> LevenshteinAutomaton:
        """Accepts exactly those terms."""
        return _automaton(self.text, self.edits, self.is_prefix)


class Phrase(msgspec.Struct, frozen=True, array_like=True, tag=True):
    """The terms of consecutive words of one string."""

    terms: tuple[str, ...]


Term: TypeAlias = str | TermPattern | Phrase


def phrase_of(terms: Iterable[str]) -> str | Phrase:
    """Return what matches one or more consecutive terms."""
    listed = tuple(terms)
    return listed[0] if len(listed) == 1 else Phrase(listed)


class AnalyzedText:
    """The terms of a string, or of the strings in an array. It counts them as the inverted index does."""

    def __init__(self, value: Any, analyzer: str, words_of: Tokenizer = tokenize) -> None:
        self._words: list[tuple[str, ...]] = []
        for text in strings_in(value):
            self._words += terms_by_position(text, analyzer, words_of)
            self._words.append(())
        self.terms = list(chain.from_iterable(self._words))
        self._counts: dict[Term, int] = Counter(self.terms)
        """Also those of the patterns and phrases that were asked for."""

    def frequency(self, term: Term) -> int:
        """Return how often a term occurs."""
        if isinstance(term, str):
            return self._counts.get(term, 0)
        if (count := self._counts.get(term)) is None:
            count = self._counts[term] = (
                term.automaton.count(self.terms) if isinstance(term, TermPattern) else len([*self._phrase_starts(term)])
            )
        return count

    def spans(self, term: Term) -> Iterator[range]:
        """Yield the numbers of the words of each occurrence of a term in a single string."""
        if not self.frequency(term):
            return
        if isinstance(term, TermPattern):
            count = term.automaton.count
            yield from (range(at, at + 1) for at, terms in enumerate(self._words) if count(list(terms)))
        else:
            phrase = Phrase((term,)) if isinstance(term, str) else term
            yield from (range(at, at + len(phrase.terms)) for at in self._phrase_starts(phrase))

    def _phrase_starts(self, phrase: Phrase) -> Iterator[int]:
        words, first = self._words, phrase.terms[0]
        if all(map(self._counts.__contains__, phrase.terms)):
            for start in range(len(words) - len(phrase.terms)):
                if first in words[start] and all(term in words[at] for at, term in enumerate(phrase.terms, start)):
                    yield start
