"""The clauses of a full-text search: their query against the inverted index, and their value for one document."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any, Final, NamedTuple

from themis_server.indexes.fulltext.analyzers import Tokenizer, query_terms, tokenize
from themis_server.indexes.fulltext.inverted_index import Field
from themis_server.indexes.fulltext.terms import (
    EDITS_MAX,
    PATTERN_LENGTH_MAX,
    AnalyzedText,
    Term,
    TermPattern,
    phrase_of,
)
from themis_server.query.store import (
    AllOf,
    AnyOf,
    MatchBonus,
    NoneOf,
    TermMatch,
    TermStatistics,
    TermWeight,
    TextQuery,
    TextWeight,
)
from themis_server.query.values.casts import to_number
from themis_server.query.values.relevance import RelevanceFormula, term_list

NOTHING: Final = AnyOf(())


class TextClause(NamedTuple):
    """A condition on the terms of a document, and what it adds to the score."""

    query: TextQuery | None
    """None if the index cannot narrow the documents."""
    weights: Sequence[TextWeight] = ()
    is_exact: bool = True
    """Whether every document of the query satisfies the condition."""


def terms_clause(field: Field, terms: Any, *, needs_all: bool) -> TextClause:
    """Return the clause for any or all terms of an array."""
    if terms.__class__ is not list:
        return TextClause(NOTHING)
    if any(isinstance(term, int | float) for term in terms):
        return TextClause(None)  # the index has no numbers and Booleans
    strings = list(dict.fromkeys(term_list(terms)))
    if not needs_all:
        return TextClause(TermMatch(*field, strings, 1) if strings else NOTHING)
    if len(term_list(terms)) < len(terms):
        return TextClause(NOTHING)
    return TextClause(TermMatch(*field, strings, len(strings)) if strings else None)


def phrase_clause(field: Field, parts: list[Any]) -> TextClause:
    """Return the clause for strings of consecutive words, and the numbers of words to skip between them."""
    runs: list[list[str]] = [[]]
    for part in flattened(parts):
        if part.__class__ is str:
            runs[-1] += query_terms(part, field.analyzer)
        else:
            runs.append([])
    phrases = list(dict.fromkeys([phrase_of(run) for run in runs if run]))
    is_plain = len(runs) == 1
    if not phrases:  # the filter warns about invalid parts
        return TextClause(NOTHING if is_plain else None)
    return TextClause(TermMatch(*field, phrases, len(phrases)), is_exact=is_plain)


def prefix_clause(field: Field, prefix: Any) -> TextClause:
    """Return the clause for a prefix, or any of an array of them. A whole term scores twice."""
    prefixes = term_list(prefix)
    if (prefixes != prefix and prefix.__class__ is not str) or any(len(one) > PATTERN_LENGTH_MAX for one in prefixes):
        return TextClause(None)
    patterns = [TermPattern(one, is_prefix=True) for one in prefixes]
    terms: list[Term] = [*prefixes, *patterns]
    return TextClause(TermMatch(*field, patterns, 1), [TermWeight(*field, term, 1 / 2) for term in terms])


def fuzzy_clause(field: Field, term: Any, distance: Any) -> TextClause:
    """Return the clause for the terms within a Damerau-Levenshtein distance. Nearer ones score more often."""
    if term.__class__ is not str or len(term) > PATTERN_LENGTH_MAX or distance.__class__ not in (int, float):
        return TextClause(None)
    if distance < 0:
        return TextClause(NOTHING)
    edits = int(min(distance, EDITS_MAX))
    levels: list[Term] = [term, *[TermPattern(term, count) for count in range(1, edits + 1)]]
    weights = [TermWeight(*field, level, 1 / len(levels)) for level in levels]
    if distance >= EDITS_MAX + 1:
        return TextClause(None, weights)
    return TextClause(TermMatch(*field, [levels[-1], *(_split_swaps(term) if edits == 2 else ())], 1), weights)


def _split_swaps(term: str) -> Iterator[Term]:
    """Yield what covers the two edits that no automaton combines: a swap, and an insertion or deletion within it."""
    for at in range(len(term) - 1):
        head, first, second, tail = term[:at], term[at], term[at + 1], term[at + 2 :]
        yield TermPattern(head + second + first + tail, 1)
        if tail:
            yield head + tail[0] + first + tail[1:]


def flattened(value: Any) -> Iterator[Any]:
    """Yield a value, or the elements of a (nested) array."""
    if value.__class__ is list:
        for element in value:
            yield from flattened(element)
    else:
        yield value


def boosted(weights: Sequence[TextWeight], boost: Any) -> Sequence[TextWeight]:
    """Multiply weights by an AQL value."""
    factor = to_number(boost)
    return weights if factor == 1 else [weight._replace(boost=weight.boost * factor) for weight in weights]


def with_totals(weights: Sequence[TextWeight], statistics_of: Callable[[Field], TermStatistics]) -> list[TextWeight]:
    """Give the weights of terms their statistics and final boosts, and drop those of empty fields."""
    groups = weights_by_field(weights)
    statistics = {field: statistics_of(field) for field in groups}
    for field, group in groups.items():
        statistics[field].load([weight.term for weight in group])

    def frequency(attribute: str, analyzer: str, term: Term) -> int:
        return statistics[Field(attribute, analyzer)].document_frequency(term)

    found: list[TextWeight] = [weight for weight in weights if isinstance(weight, MatchBonus)]
    for field, counts in statistics.items():
        for weight in groups[field] if counts.document_count else ():
            totals = counts.document_count, counts.token_count, counts.document_frequency(weight.term)
            found.append(TermWeight(*field, weight.term, weight.final_boost(frequency), totals))
    return found


def weights_by_field(weights: Sequence[TextWeight]) -> dict[Field, list[TermWeight]]:
    """Group the weights of terms."""
    groups: dict[Field, list[TermWeight]] = {}
    for weight in weights:
        if isinstance(weight, TermWeight):
            groups.setdefault(Field(weight.attribute, weight.analyzer), []).append(weight)
    return groups


class DocumentTexts(dict[tuple[str, str], AnalyzedText]):
    """One document's terms by attribute and analyzer, analyzed on first use."""

    def __init__(self, value_of: Callable[[str], Any], words_of: Tokenizer = tokenize) -> None:
        super().__init__()
        self._value_of = value_of
        self._words_of = words_of

    def __missing__(self, field: tuple[str, str]) -> AnalyzedText:
        text = self[field] = AnalyzedText(self._value_of(field[0]), field[1], self._words_of)
        return text

    def matches(self, query: TextQuery) -> bool:
        """Whether the inverted index would find the document."""
        if isinstance(query, TermMatch):
            counts = map(self[query[:2]].frequency, query.terms) if query.terms else ()  # a blank text analyzes none
            return any(counts) if query.min_matches == 1 else sum(map(bool, counts)) >= query.min_matches
        if isinstance(query, AllOf):
            return all(map(self.matches, query.of))
        return any(map(self.matches, query.of)) is not isinstance(query, NoneOf)

    def relevance(self, formula: RelevanceFormula, weights: Sequence[TextWeight]) -> float:
        """Return the document's score, for weights that have their totals. May raise `ZeroDivisionError`."""
        score = 0.0
        for weight in weights:
            if isinstance(weight, MatchBonus):
                score += weight.boost * self.matches(weight.query)
            elif weight.totals is not None and (count := (text := self[weight[:2]]).frequency(weight.term)):
                documents, tokens, frequency = weight.totals
                factor = weight.boost * formula.weight(documents, frequency)
                score += float(formula.score(factor, count, len(text.terms), tokens / documents))
        return score
