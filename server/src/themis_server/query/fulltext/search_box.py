"""Parses what a user typed into a search box: words, "phrases" and -exclusions, with typos, a prefix and synonyms."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from itertools import product
from math import ceil
from typing import Annotated, Any, Final, Literal, NoReturn

import msgspec

from themis_server.indexes.fulltext.analyzers import TEXT_ANALYZERS, query_terms, term_cache, tokenize, unstemmed
from themis_server.indexes.fulltext.terms import PATTERN_LENGTH_MAX, Term, TermPattern, phrase_of
from themis_server.query.errors import Number, QueryError
from themis_server.query.fulltext.clauses import NOTHING, TextClause
from themis_server.query.run import Run
from themis_server.query.store import AllOf, AnyOf, MatchBonus, NoneOf, TermMatch, TermWeight, TextQuery, TextWeight
from themis_server.storage import exact_json

WORDS_MAX: Final = 1024
CHARACTERS_MAX: Final = 65_536
LISTED_MAX: Final = 10_000
"""The limit on synonyms, and that on stop words."""
TYPO_WORDS_MAX: Final = 32
"""Only so many words of a text may be misspelled, since each takes a search of the dictionary."""
_TYPO_LENGTHS: Final = (4, 8)
"""From how many letters a word may have one typo, and two."""
_FUZZY_PREFIX_LENGTH: Final = 5

# The weights beside that of a word's stem. A spelling also matches the wider patterns, and gets their sum.
_SYNONYM: Final = 0.75
_SPELLING: Final = 0.1
_PREFIX: Final = 0.25
_TYPOS: Final = (0.25, 0.1)
_FUZZY_PREFIX: Final = 0.1
_CORRECTION: Final = 4.0
"""A word that no document has is misspelled or incomplete, so its patterns together count about as much as a word."""
_TIER: Final = 100.0
"""More than BM25 gives for a term of weight 1, with any `k` up to 3."""

_QUOTES: Final = '"\u201c\u201d\u201e\u00ab\u00bb'
_PARTS: Final = re.compile(rf"(-(?!\d))?(?:[{_QUOTES}]([^{_QUOTES}]*)[{_QUOTES}]|(\S+))")
"""A quote counts only before a word and with a partner, so that 27" is a size, and a phrase may be half typed."""
_CACHED_MAX: Final = 16


class SearchOptions(msgspec.Struct, frozen=True, forbid_unknown_fields=True, rename="camel"):
    """The options of MATCH_TEXT and HIGHLIGHT."""

    weights: list[Annotated[float, msgspec.Meta(ge=0, le=1e9)]] | None = None
    analyzer: str = "text_en"
    operator: Literal["or", "and"] = "or"
    typos: bool = True
    prefix: bool = True
    synonyms: list[list[str]] = []
    stop_words: list[str] = []
    match_empty: bool = False
    fragment_size: Annotated[float, msgspec.Meta(ge=0, multiple_of=1)] = 200
    fragments: Annotated[float, msgspec.Meta(ge=1, multiple_of=1)] = 3


@dataclass
class _Word:
    """A typed word or phrase, and the weights of what may stand for it in a document."""

    stems: dict[Term, float]
    """Its own, and those of its synonyms: the exact matches."""
    spellings: dict[Term, float] = field(default_factory=dict)
    """These are sought among the unstemmed words."""


class SearchBox:
    """A parsed text with its options."""

    def __init__(self, text: str, options: SearchOptions) -> None:
        self.options = options
        self._phrases: list[_Word] = []
        self._excluded: list[_Word] = []
        self.typo_words = 0
        """How many words are long enough for a typo."""
        self._clauses: dict[tuple[str, ...], TextClause] = {}
        typed: list[str] = []
        is_open = False
        for part in _PARTS.finditer(text):
            minus, quoted, plain = part.groups()
            is_open = False
            if quoted is None and minus is None:
                words = tokenize(plain)
                typed += words
                is_open = bool(words) and part.end() == len(text)
            elif terms := query_terms(quoted or plain or "", options.analyzer):
                (self._excluded if minus else self._phrases).append(_Word({phrase_of(terms): 1}))
        self._words = self._expanded(typed, has_prefix=is_open and options.prefix)

    def _expanded(self, typed: list[str], *, has_prefix: bool) -> list[_Word]:
        options = self.options
        stems = [term_cache(options.analyzer)[word][0] for word in typed]
        words = [_Word({stem: 1}) for stem in stems]
        for at, synonym in _synonyms(stems, options):
            words[at].stems.setdefault(synonym, _SYNONYM)
        stop_words = {word for listed in options.stop_words for word in tokenize(listed)}
        kept = [at for at, word in enumerate(typed) if word not in stop_words]
        if not kept and not self._phrases:
            kept = list(range(len(typed)))
        for at in kept if options.typos or options.prefix else ():
            spelling = term_cache(unstemmed(options.analyzer))[typed[at]][0]
            has_typos = options.typos and len(spelling) >= _TYPO_LENGTHS[0] and not any(map(str.isdigit, spelling))
            self.typo_words += has_typos
            has_typos &= self.typo_words <= TYPO_WORDS_MAX
            is_prefix = has_prefix and at == len(typed) - 1
            words[at].spellings = dict(_spellings(spelling, has_typos=has_typos, is_prefix=is_prefix))
        return [words[at] for at in kept]

    def sought(self) -> Iterator[tuple[str, Term]]:
        """Yield the terms that make a document match or score, each with its analyzer."""
        for word in (*self._phrases, *self._words):
            yield from ((analyzer, term) for analyzer, terms in self._variants(word) for term in terms)

    def _variants(self, word: _Word) -> list[tuple[str, dict[Term, float]]]:
        return [(self.options.analyzer, word.stems), (unstemmed(self.options.analyzer), word.spellings)]

    def clause(self, attributes: tuple[str, ...]) -> TextClause:
        """Return the clause for the names of some paths."""
        if attributes not in self._clauses:
            self._clauses[attributes] = self._clause(attributes)
        return self._clauses[attributes]

    def _clause(self, attributes: tuple[str, ...]) -> TextClause:
        boosts = [1.0] * len(attributes) if self.options.weights is None else self.options.weights
        if len(boosts) != len(attributes):
            _refuse(f"there are {len(boosts)} weights for {len(attributes)} texts; give one for each")
        words = [*self._phrases, *self._words]
        if not attributes or not (words or self._excluded or self.options.match_empty):
            return TextClause(NOTHING)
        if not (words or self._excluded):
            # Excluding no term names the fields, and so selects the index that a text would.
            analyzers = [self.options.analyzer]
            analyzers += [unstemmed(analyzers[0])] if self.options.typos or self.options.prefix else []
            return TextClause(NoneOf([TermMatch(name, one, (), 1) for one in analyzers for name in attributes]))
        each = [self._any_of([word], attributes) for word in words]
        is_all = self.options.operator == "and" or len(words) <= 1
        required = each if is_all else each[: len(self._phrases)] or [self._any_of(words, attributes)]
        excluded = [NoneOf([self._any_of(self._excluded, attributes)])] if self._excluded else []

        term_weights = self._weights(words, list(zip(attributes, boosts, strict=True)))
        tier = _TIER * ceil(sum([one.boost * one.correction_factor for one in term_weights]) or 1)
        weights: list[TextWeight] = [*term_weights]
        if not is_all:
            weights.append(MatchBonus(AllOf(each), tier))
        if any(isinstance(term, TermPattern) for word in words for term in word.spellings):
            weights.append(MatchBonus(AllOf([self._any_of([_Word(word.stems)], attributes) for word in words]), tier))
        return TextClause(AllOf([*required, *excluded]), weights)

    def _weights(self, words: Sequence[_Word], boosts: Sequence[tuple[str, float]]) -> list[TermWeight]:
        found: dict[tuple[str, str, Term], TermWeight] = {}
        for word, (attribute, boost) in product(words, boosts):
            known = [(name, self.options.analyzer, stem) for name, _ in boosts for stem in word.stems]
            for analyzer, terms in self._variants(word):
                for term, weight in terms.items():
                    key = attribute, analyzer, term
                    total = boost * weight + (found[key].boost if key in found else 0)
                    found[key] = TermWeight(*key, total)
                    if isinstance(term, TermPattern):
                        found[key] = found[key]._replace(corrects=known, correction_factor=_CORRECTION)
        return list(found.values())

    def _any_of(self, words: Sequence[_Word], attributes: Sequence[str]) -> TextQuery:
        terms: dict[str, dict[Term, float]] = {}
        for analyzer, some in [variant for word in words for variant in self._variants(word)]:
            terms.setdefault(analyzer, {}).update(some)
        return AnyOf(
            [TermMatch(name, analyzer, [*some], 1) for analyzer, some in terms.items() if some for name in attributes]
        )


def restrictions(text: str, options: SearchOptions) -> str:
    """Return the phrases and exclusions of a text, as a text. They hold also for what is found by other means."""
    parts = [part for part in _PARTS.finditer(text) if part[1] or part[2]]
    return " ".join([part[0] for part in parts if query_terms(part[2] or part[3] or "", options.analyzer)])


def _spellings(word: str, *, has_typos: bool, is_prefix: bool) -> Iterator[tuple[Term, float]]:
    yield word, _SPELLING
    if len(word) > PATTERN_LENGTH_MAX:
        return
    if is_prefix:
        yield TermPattern(word, is_prefix=True), _PREFIX
    if has_typos:
        for edits, (length, weight) in enumerate(zip(_TYPO_LENGTHS, _TYPOS, strict=True), 1):
            if len(word) >= length:
                yield TermPattern(word, edits), weight
        if is_prefix and len(word) >= _FUZZY_PREFIX_LENGTH:
            yield TermPattern(word, 1, is_prefix=True), _FUZZY_PREFIX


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


def search_box(run: Run, text: Any, options: Any) -> SearchBox:
    """Return the parsed arguments of MATCH_TEXT or HIGHLIGHT, which each document repeats; raises `QueryError`."""
    known: list[tuple[Any, Any, SearchBox]] = run.shared(SearchBox, list)
    for earlier_text, earlier_options, box in known[::-1]:
        if earlier_text == text and earlier_options == options:
            return box
    box = SearchBox(_checked_text(text), _checked_options(options))
    if box.typo_words > TYPO_WORDS_MAX:
        problem = f"typos are tolerated in only {TYPO_WORDS_MAX} of {box.typo_words} words"
        run.advise(Number.BAD_PARAMETER, f"text search: {problem}; shorten the text, or set typos to false")
    known[:] = [*known[-_CACHED_MAX:], (text, options, box)]
    return box


def _checked_text(text: Any) -> str:
    if text is None:
        return ""
    if not isinstance(text, str):
        _refuse(f"the text must be a string, not {exact_json.encode(text)[:100].decode(errors='ignore')}")
    if len(text) > CHARACTERS_MAX:
        _refuse(f"the text has {len(text):,} characters; shorten it to {CHARACTERS_MAX:,}")
    if (count := len(tokenize(text))) > WORDS_MAX:
        _refuse(f"the text has {count:,} words; shorten it to {WORDS_MAX:,}")
    return text


def _checked_options(given: Any) -> SearchOptions:
    try:
        options = msgspec.convert(exact_json.rounded({} if given is None else given), SearchOptions)
    except msgspec.ValidationError as error:
        names = ", ".join(SearchOptions.__struct_encode_fields__)
        _refuse(f"invalid options: {str(error)[:200]}; the options are {names}")
    if options.analyzer not in TEXT_ANALYZERS:
        _refuse(f"{options.analyzer[:100]!r} is not a text analyzer; use one of {', '.join(TEXT_ANALYZERS)}")
    for name, count in (("synonyms", sum(map(len, options.synonyms))), ("stop words", len(options.stop_words))):
        if count > LISTED_MAX:
            _refuse(f"there are {count:,} {name}; give at most {LISTED_MAX:,}")
    return options


def _refuse(problem: str) -> NoReturn:
    raise QueryError(Number.BAD_PARAMETER, f"text search: {problem}")
