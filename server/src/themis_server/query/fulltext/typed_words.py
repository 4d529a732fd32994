"""What may stand for typed words in a document: stems, parts, other spellings, synonyms, typos and completions."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Final, NamedTuple, TypeAlias

from themis_server.indexes.fulltext.analyzers import query_terms, term_cache, tokenize, unstemmed
from themis_server.indexes.fulltext.terms import PATTERN_LENGTH_MAX, Split, Term, TermPattern, either_of, phrase_of
from themis_server.indexes.fulltext.word_parts import PAUSES, Piece, bare, pieces_of
from themis_server.query.fulltext.search_options import SearchOptions

TYPO_WORDS_MAX: Final = 32
"""Only so many words of a text may be misspelled, since each takes a search of the dictionary."""
RELATED_WORDS_MAX: Final = 64
"""Only so many words of a text are split, joined and compared with their neighbors, since that reads positions."""
_TYPO_LENGTHS: Final = (4, 8)
"""From how many letters a word may have one typo, and two."""
_FUZZY_PREFIX_LENGTH: Final = 5
_RESPELLED_LENGTHS: Final = range(4, PATTERN_LENGTH_MAX + 1)
"""Of a word that may be written as two, or for two or three."""

# The weights beside that of a word's stem. A spelling also matches the wider patterns, and gets their sum.
_SYNONYM: Final = 0.75
_RESPELLED: Final = 0.75
_SPELLING: Final = 0.1
_NAME: Final = 1.0
_PREFIX: Final = 0.4
_TYPOS: Final = (0.4, 0.15)
_FUZZY_PREFIX: Final = 0.1
_UNSPACED_PAIR: Final = 2.0
_KEYWORD: Final = 0.7
"""What keywords add for a spelling, which is all that a part of a word has, and for a pair with a space."""
_KEYWORDS_MAX: Final = 4
"""A longer text is rather a sentence, in which inflections and pairs such as "of the" say little."""

Form: TypeAlias = tuple[str, Term]
"""An analyzer, and a term in its field."""


class Typed(NamedTuple):
    """A word outside phrases and exclusions."""

    word: str
    is_spaced: bool
    """Whether a space precedes it."""
    follows_word: bool
    """Whether the previous such word is its neighbor."""


@dataclass
class Word:
    """A typed phrase, word or piece of a word, and the weights of what may stand for it."""

    exact: dict[Form, float]
    approximate: dict[Form, float] = field(default_factory=dict)

    @property
    def forms(self) -> dict[Form, float]:
        """Both kinds."""
        return self.approximate | self.exact


class Pair(NamedTuple):
    """Two neighbors, and what shows that a document has them side by side."""

    is_spaced: bool
    phrase: Form
    weight: float
    joined: Sequence[Form]


class TypedWords:
    """Expands the words of one text."""

    def __init__(self, options: SearchOptions) -> None:
        self._options = options
        self._stems, self._spellings = options.analyzer, unstemmed(options.analyzer)
        self._stem, self._spelling = term_cache(self._stems).term, term_cache(self._spellings).term
        self._keyword = _KEYWORD
        self.groups: list[list[Word]] = []
        """The pieces of each word. A document has the word if it has them all."""
        self.pairs: list[Pair] = []
        self.names: dict[Form, float] = {}
        """What a document has if it writes the joined words and the symbols as they were typed."""
        self.unfinished: tuple[Word, list[Form]] | None = None
        """The last word if it may be incomplete, and its completions."""
        self.numbers: list[Form] = []
        """The typed numbers as whole words."""
        self.typo_words = 0
        """How many words are long enough for a typo."""

    def phrase(self, words: Sequence[str]) -> Word:
        """Return the forms of consecutive words, which may be parts of longer ones but keep their symbols."""
        pieces = [piece for word in words for piece in pieces_of(word)]
        written = self._spellings, phrase_of([self._spelling((one.names or [one.text])[-1]) for one in pieces])
        if any(bare(word) != word.rstrip(PAUSES) for word in words):
            return Word({written: 1})
        return Word({(self._stems, phrase_of(map(self._stem, words))): 1, written: _SPELLING})

    def exclusion(self, words: Sequence[str]) -> Word:
        """Return the forms of a phrase, and its joined and split spellings."""
        found = self.phrase(words)
        text = self._spelling("".join([piece.text for word in words for piece in pieces_of(word)]))
        if len(text) in _RESPELLED_LENGTHS and all(word == bare(word) for word in words):
            found.exact |= {(self._spellings, text): 0, (self._spellings, Split(text)): 0}
        return found

    def add(self, typed: Sequence[Typed], *, has_prefix: bool, has_phrases: bool) -> None:
        """Expand the words outside phrases. With `has_prefix`, the last may be incomplete."""
        self._keyword *= (_KEYWORDS_MAX / max(_KEYWORDS_MAX, sum([one.is_spaced for one in typed]))) ** 3
        stems = [self._stem(one.word) for one in typed]
        synonyms: dict[int, dict[Form, float]] = {}
        for at, synonym in _synonyms(stems, self._options):
            synonyms.setdefault(at, {})[self._stems, synonym] = _SYNONYM
        stop_words = {_plain(word) for listed in self._options.stop_words for word in tokenize(listed)}
        kept = [at for at, one in enumerate(typed) if _plain(one.word) not in stop_words]
        runs: list[list[_Neighbor]] = []
        count, previous = 0, -2
        for at in kept or (() if has_phrases else range(len(typed))):
            word, is_spaced, follows_word = typed[at]
            is_prefix = has_prefix and at == len(typed) - 1
            if count >= RELATED_WORDS_MAX:
                group = [self._whole(word, "".join([one.text for one in pieces_of(word)]), is_prefix=is_prefix)]
            else:
                if not (follows_word and previous == at - 1 and typed[previous].word[-1] not in PAUSES):
                    runs.append([])
                runs[-1] += (neighbors := self._pieces(word, is_spaced=is_spaced, is_prefix=is_prefix))
                group, count, previous = [one.word for one in neighbors], count + len(neighbors), at
            for one in group:
                one.exact = synonyms.get(at, {}) | one.exact
            self.groups.append(group)
            self.numbers += [(self._stems, stems[at])] * word.isdigit()
            if is_prefix and (completions := list(filter(_is_completion, group[-1].approximate))):
                self.unfinished = group[-1], completions
        for run in runs:
            self._join(run)
            self.pairs += [self._pair(first, second) for first, second in pairwise(run)]

    def _whole(self, word: str, text: str, *, is_prefix: bool) -> Word:
        spelling = self._spelling(text)
        patterns = self._patterns(spelling, is_prefix=is_prefix)
        return Word(
            {(self._stems, self._stem(word)): 1, (self._spellings, spelling): _SPELLING + self._keyword},
            {(self._spellings, pattern): weight for pattern, weight in patterns.items()},
        )

    def _pieces(self, word: str, *, is_spaced: bool, is_prefix: bool) -> list[_Neighbor]:
        pieces = pieces_of(word)
        is_prefix &= not pieces[-1].after
        found = [
            _Neighbor(self._piece(one, is_prefix=is_prefix and one is pieces[-1]), one.text, is_spaced and not at, [])
            for at, one in enumerate(pieces)
        ]
        if (text := "".join([piece.text for piece in pieces])) != bare(word):
            whole = self._whole(word, text, is_prefix=is_prefix) if len(pieces) > 1 else self._stem_of(word)
            self.names |= dict.fromkeys(whole.exact, 0)
            _share(found, whole)
        return found

    def _stem_of(self, word: str) -> Word:
        return Word({(self._stems, self._stem(word)): 1})

    def _piece(self, piece: Piece, *, is_prefix: bool) -> Word:
        found, spelling = self._whole(piece.text, piece.text, is_prefix=is_prefix), self._spelling(piece.text)
        self.names |= {(self._spellings, self._spelling(name)): _NAME for name in piece.names}
        if len(spelling) in _RESPELLED_LENGTHS:
            found.approximate[self._spellings, Split(spelling)] = _RESPELLED
        if len(atoms := list(map(self._spelling, piece.atoms))) > 1:
            self.names[self._spellings, spelling] = 0
            near = [
                _widest([atom, *self._patterns(atom, is_prefix=is_prefix and at == len(atoms))])
                for at, atom in enumerate(atoms, 1)
            ]
            found.exact[self._spellings, phrase_of(atoms)] = _RESPELLED
            if near != atoms:
                found.approximate[self._spellings, phrase_of(near)] = _PREFIX
        return found

    def _patterns(self, spelling: str, *, is_prefix: bool) -> dict[Term, float]:
        has_typos = self._options.typos and len(spelling) >= _TYPO_LENGTHS[0] and not any(map(str.isdigit, spelling))
        self.typo_words += has_typos
        if len(spelling) > PATTERN_LENGTH_MAX:
            return {}
        found: dict[Term, float] = {TermPattern(spelling, is_prefix=True): _PREFIX} if is_prefix else {}
        if has_typos and self.typo_words <= TYPO_WORDS_MAX:
            for edits, (length, weight) in enumerate(zip(_TYPO_LENGTHS, _TYPOS, strict=True), 1):
                if len(spelling) >= length:
                    found[TermPattern(spelling, edits)] = weight
            if is_prefix and len(spelling) >= _FUZZY_PREFIX_LENGTH:
                found[TermPattern(spelling, 1, is_prefix=True)] = _FUZZY_PREFIX
        return found

    def _join(self, run: Sequence[_Neighbor]) -> None:
        """Let two or three neighbors match as one word."""
        for size in (2, 3):
            for some in [run[at : at + size] for at in range(len(run) - size + 1)]:
                if len(text := "".join([one.text for one in some])) in _RESPELLED_LENGTHS:
                    forms: dict[Form, float] = {(self._spellings, self._spelling(text)): _SPELLING}
                    # The stem of "vitamin e" would stand for the e in any text about vitamins.
                    if len(stem := self._stem(text)) > len(text) - len(some[-1].text):
                        forms[self._stems, stem] = _RESPELLED
                    _share(some, Word({}, forms))

    def _pair(self, first: _Neighbor, second: _Neighbor) -> Pair:
        phrase = phrase_of(
            _widest([term for analyzer, term in one.word.forms if analyzer == self._spellings])
            for one in (first, second)
        )
        weight = self._keyword if second.is_spaced else _UNSPACED_PAIR
        return Pair(second.is_spaced, (self._spellings, phrase), weight, second.joined)


class _Neighbor(NamedTuple):
    word: Word
    text: str
    is_spaced: bool
    joined: list[Form]
    """What stands for both it and the previous one."""


def _share(neighbors: Sequence[_Neighbor], whole: Word) -> None:
    for one in neighbors:
        one.word.exact = whole.exact | one.word.exact
        one.word.approximate = whole.approximate | one.word.approximate
    for one in neighbors[1:]:
        one.joined.extend(whole.forms)


def _is_completion(form: Form) -> bool:
    return isinstance(form[1], TermPattern) and not form[1].edits


def _plain(word: str) -> str:
    return bare(word).casefold()


def _widest(terms: Sequence[Term]) -> Term:
    return either_of(uncovered(terms))


def uncovered(terms: Sequence[Term]) -> list[Term]:
    """Leave out the terms that a pattern among them covers."""
    patterns = [term for term in terms if isinstance(term, TermPattern)]
    return [term for term in terms if not any(one is not term and one.covers(term) for one in patterns)]


def _synonyms(stems: list[str], options: SearchOptions) -> Iterator[tuple[int, Term]]:
    """Yield the number of a word, and a synonym of it or of a phrase of which it is a part."""
    places: dict[str, list[int]] = {}
    for at, stem in enumerate(stems):
        places.setdefault(stem, []).append(at)
    for group in options.synonyms:
        members = [terms for member in group if (terms := query_terms(member, options.analyzer))]
        covered = {
            at
            for terms in members
            for start in places.get(terms[0], ())
            if stems[start : start + len(terms)] == terms
            for at in range(start, start + len(terms))
        }
        yield from ((at, phrase_of(terms)) for at in covered for terms in members if stems[at] not in terms)
