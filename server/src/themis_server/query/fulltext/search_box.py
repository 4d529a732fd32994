"""Parses what a user typed into a search box: words, "phrases" and -exclusions. Builds its query and its ranking."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from functools import cached_property
from itertools import chain, product
from math import ceil
from typing import Any, Final

from themis_server.indexes.fulltext.analyzers import tokenize, unstemmed
from themis_server.indexes.fulltext.terms import Term, TermPattern
from themis_server.query.errors import Number
from themis_server.query.fulltext.clauses import NOTHING, TextClause
from themis_server.query.fulltext.search_options import SearchOptions, checked_options, refuse
from themis_server.query.fulltext.typed_words import TYPO_WORDS_MAX, Form, Typed, TypedWords, Word, uncovered
from themis_server.query.run import Run
from themis_server.query.store import AllOf, AnyOf, MatchBonus, NoneOf, TermMatch, TermWeight, TextQuery
from themis_server.storage import exact_json

WORDS_MAX: Final = 1024
CHARACTERS_MAX: Final = 65_536

_CORRECTION: Final = 4.0
"""A word that no document has is misspelled or incomplete, so its patterns together count about as much as a word."""
_TIER: Final = 100.0
"""More than BM25 gives for a term of weight 1, with any `k` up to 3."""

_QUOTES: Final = '"\u201c\u201d\u201e\u00ab\u00bb'
_PARTS: Final = re.compile(rf"(-(?![\d-]))?(?:[{_QUOTES}]([^{_QUOTES}]*)[{_QUOTES}]|(\S+))")
"""A quote counts only before a word and with a partner, so that 27" is a size, and a phrase may be half typed.

Neither -5 nor --force excludes.
"""
_CACHED_MAX: Final = 16


class SearchBox:
    """A parsed text with its options."""

    def __init__(self, text: str, options: SearchOptions) -> None:
        self.options = options
        self._analyzers = options.analyzer, unstemmed(options.analyzer)
        self._typed = TypedWords(options)
        self._phrases: list[Word] = []
        self._excluded: list[Word] = []
        self._clauses: dict[tuple[str, ...], TextClause] = {}
        typed: list[Typed] = []
        is_open = follows_word = False
        for part in _PARTS.finditer(text):
            minus, quoted, plain = part.groups()
            is_open = False
            if not (words := tokenize(quoted or plain or "")):
                continue
            if quoted is None and minus is None:
                typed += [Typed(word, not at, follows_word or at > 0) for at, word in enumerate(words)]
                is_open = part.end() == len(text)
            elif quoted is None:
                self._excluded.append(self._typed.exclusion(words))
            else:
                (self._excluded if minus else self._phrases).append(self._typed.phrase(words))
            follows_word = quoted is None and minus is None
        self._typed.add(typed, has_prefix=is_open and options.prefix, has_phrases=bool(self._phrases))
        self._words = [*self._phrases, *chain.from_iterable(self._typed.groups)]
        self.typo_words = self._typed.typo_words
        """How many words are long enough for a typo."""

    @cached_property
    def sought(self) -> list[Form]:
        """The terms that make a document match."""
        forms = list(self._typed.names)
        for word, analyzer in product(self._words, self._analyzers):
            forms += [(analyzer, term) for term in uncovered([term for own, term in word.forms if own == analyzer])]
        return list(dict.fromkeys(forms))

    def clause(self, attributes: tuple[str, ...]) -> TextClause:
        """Return the clause for the names of some paths."""
        if attributes not in self._clauses:
            self._clauses[attributes] = self._clause(attributes)
        return self._clauses[attributes]

    def _clause(self, attributes: tuple[str, ...]) -> TextClause:
        boosts = [1.0] * len(attributes) if self.options.weights is None else self.options.weights
        if len(boosts) != len(attributes):
            refuse(f"there are {len(boosts)} weights for {len(attributes)} texts; give one for each")
        if not attributes or not (self._words or self._excluded or self.options.match_empty):
            return TextClause(NOTHING)
        if not (self._words or self._excluded):
            # Excluding no term names the fields, and so selects the index that a text would.
            return TextClause(NoneOf([TermMatch(name, one, (), 1) for one in self._analyzers for name in attributes]))
        each = [_any_of(word.forms, attributes) for word in self._words]
        is_all = self.options.operator == "and" or len(self._phrases) + len(self._typed.groups) <= 1
        required: Sequence[TextQuery] = each if is_all else each[: len(self._phrases)] or [self._any_word(attributes)]
        if self._excluded:
            required = [*required, NoneOf([_any_of(chain(*[word.forms for word in self._excluded]), attributes)])]

        weights = self._weights(list(zip(attributes, boosts, strict=True)))
        tier = _TIER * ceil(_CORRECTION * sum([one.boost for one in weights]) or 1)
        every_word = [] if is_all else [AllOf(each)]
        bonuses = [MatchBonus(query, tier) for query in every_word]
        for at, criterion in enumerate(reversed(self._criteria(attributes, boosts, every_word))):
            bonuses.append(MatchBonus(criterion, tier * 2**at))
        return TextClause(AllOf(required), [*weights, *bonuses])

    def _any_word(self, attributes: Sequence[str]) -> TextQuery:
        groups = self._typed.groups
        simple = _any_of(chain(*[group[0].forms for group in groups if len(group) == 1]), attributes)
        joined = [AllOf([_any_of(one.forms, attributes) for one in group]) for group in groups if len(group) > 1]
        return AnyOf([*simple.of, *joined])

    def _criteria(
        self, attributes: Sequence[str], boosts: Sequence[float], every_word: Sequence[TextQuery]
    ) -> list[TextQuery]:
        """Return what orders the documents that have every word. Each outweighs all later ones."""
        typed, words = self._typed, self._words
        unspaced, spaced = (
            [_any_of([pair.phrase, *pair.joined], attributes) for pair in typed.pairs if pair.is_spaced is is_spaced]
            for is_spaced in (False, True)
        )
        last, completions = typed.unfinished or (None, [])
        has_typos = any(len(word.approximate) > (word is last) for word in words)
        correct = [_any_of([*word.exact, *completions * (word is last)], attributes) for word in words if has_typos]
        names = [_any_of([name], attributes) for name in typed.names]
        main = [name for name, boost in zip(attributes, boosts, strict=True) if boost == max(boosts)]
        in_main = [_any_of(word.forms, main) for word in words if len(words) > 1 and len(main) < len(attributes)]
        whole = [_any_of(forms, attributes) for forms in (*zip(typed.numbers), *([last.exact] if last else []))]
        criteria = (unspaced, correct, names, in_main, spaced, whole)
        return [AllOf([*one, *(() if one is correct or one is in_main else every_word)]) for one in criteria if one]

    def _weights(self, boosts: Sequence[tuple[str, float]]) -> list[TermWeight]:
        totals: dict[Form, float] = {}
        corrected: dict[Form, list[tuple[str, str, Term]]] = {}
        pairs = [(pair.phrase, pair.weight) for pair in self._typed.pairs]
        for form, weight in chain(*[word.forms.items() for word in self._words], self._typed.names.items(), pairs):
            totals[form] = totals.get(form, 0) + weight
        for word in self._words:
            known = [(name, *form) for form in word.exact for name, _ in boosts]
            corrected |= {form: known for form in word.approximate if isinstance(form[1], TermPattern)}
        return [
            TermWeight(name, *form, boost * weight, None, corrected.get(form, ()), _CORRECTION)
            for (form, weight), (name, boost) in product(totals.items(), boosts)
        ]


def _any_of(forms: Iterable[Form], attributes: Sequence[str]) -> AnyOf:
    terms: dict[str, dict[Term, None]] = {}
    for analyzer, term in forms:
        terms.setdefault(analyzer, {})[term] = None
    return AnyOf([TermMatch(name, analyzer, [*some], 1) for analyzer, some in terms.items() for name in attributes])


def restrictions(text: str) -> str:
    """Return the phrases and exclusions of a text, as a text. They hold also for what is found by other means."""
    parts = [part for part in _PARTS.finditer(text) if part[1] or part[2]]
    return " ".join([part[0] for part in parts if tokenize(part[2] or part[3] or "")])


def only_excludes(text: str) -> bool:
    """Whether a text has no word to look for, apart from excluded ones."""
    return not any([tokenize(part[2] or part[3] or "") for part in _PARTS.finditer(text) if not part[1]])


def search_box(run: Run, text: Any, options: Any) -> SearchBox:
    """Return the parsed arguments of MATCH_TEXT or HIGHLIGHT, which each document repeats; raises `QueryError`."""
    known: list[tuple[Any, Any, SearchBox]] = run.shared(SearchBox, list)
    for earlier_text, earlier_options, box in known[::-1]:
        if earlier_text == text and earlier_options == options:
            return box
    box = SearchBox(_checked_text(text), checked_options(options))
    if box.typo_words > TYPO_WORDS_MAX:
        problem = f"typos are tolerated in only {TYPO_WORDS_MAX} of {box.typo_words} words"
        run.advise(Number.BAD_PARAMETER, f"text search: {problem}; shorten the text, or set typos to false")
    known[:] = [*known[-_CACHED_MAX:], (text, options, box)]
    return box


def _checked_text(text: Any) -> str:
    if text is None:
        return ""
    if not isinstance(text, str):
        refuse(f"the text must be a string, not {exact_json.encode(text)[:100].decode(errors='ignore')}")
    if len(text) > CHARACTERS_MAX:
        refuse(f"the text has {len(text):,} characters; shorten it to {CHARACTERS_MAX:,}")
    if (count := len(tokenize(text))) > WORDS_MAX:
        refuse(f"the text has {count:,} words; shorten it to {WORDS_MAX:,}")
    return text
