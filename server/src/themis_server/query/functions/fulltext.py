"""Full-text search.

The analyzers are `text_en` and those of other languages that separate words with spaces. They lowercase, remove accents
and stem. `identity` uses a value as it is.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from typing import Any, Final

from themis_server.indexes.fulltext.analyzers import (
    ANALYZERS,
    IDENTITY,
    index_terms,
    query_terms,
    strings_in,
    terms_by_position,
)
from themis_server.indexes.fulltext.highlighting import highlight
from themis_server.query.errors import Number, QueryError
from themis_server.query.fulltext.clauses import DocumentTexts, flattened
from themis_server.query.fulltext.scores import cached_tokenizer, relevance
from themis_server.query.fulltext.search_box import search_box
from themis_server.query.functions.arguments import warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.functions.types import is_number
from themis_server.query.run import Run
from themis_server.query.values.arrays import key_of
from themis_server.query.values.casts import to_bool, to_number
from themis_server.query.values.numbers import finite
from themis_server.query.values.relevance import (
    FACTOR_MAX,
    RRF_K,
    RelevanceFormula,
    fusion,
    reciprocal_rank_fusion,
    score_shares,
)

_CACHED_TEXTS: Final = 8


@function(
    "TOKENS",
    examples={
        'TOKENS("Der Bär, 3 Ähren", "text_de")': '["der", "bar", "3", "ahr"]',
        'TOKENS(["quick foxes", "run"], "text_en")': '[["quick", "fox"], ["run"]]',
        'TOKENS("As it is", "identity")': '["As it is"]',
    },
)
def tokens(run: Run, text: Any, analyzer: Any = IDENTITY) -> Any:
    """Return the terms that an analyzer produces for a string, or for each string in an array."""
    if analyzer.__class__ is not str:
        return warn_invalid(run, "TOKENS", "the analyzer name must be a string")
    if text.__class__ is str:  # usually the same for every document, and IN then reuses its set of the terms
        return run.shared(tokens, _new_token_cache)(text, analyzer)
    return _tokens(run, text, check_analyzer(analyzer))


def _new_token_cache() -> Callable[[str, str], list[str]]:
    return lru_cache(_CACHED_TEXTS)(lambda text, analyzer: query_terms(text, check_analyzer(analyzer)))


def _tokens(run: Run, text: Any, analyzer: str) -> Any:
    if text.__class__ is list:
        return [_tokens(run, element, analyzer) for element in text]
    if text.__class__ is not str:
        return warn_invalid(run, "TOKENS", "expected a string or an array of strings")
    return query_terms(text, analyzer)


def check_analyzer(analyzer: Any) -> str:
    """Return a valid analyzer name; raises `QueryError` for an unknown one."""
    if analyzer not in ANALYZERS:
        raise QueryError(
            Number.BAD_PARAMETER, f"unknown analyzer {str(analyzer)[:100]}; available: {', '.join(ANALYZERS)}"
        )
    return str(analyzer)


@function(
    "WORDS",
    examples={
        'WORDS(["quick foxes", ["run"]], "text_en")': '["quick", "fox", "run"]',
        'WORDS("université", "text_fr")': '["univers", "universit"]',
        'WORDS("université", "text_fr", false)': '["univers"]',
        'WORDS(5, "text_en")': "[]",
        'WORDS([1, ["a b"]], "identity")': '[1, "a b"]',
        'WORDS([1, "foxes"], "text_en", true, true)': '["fox", 1]',
    },
)
def words(run: Run, value: Any, analyzer: Any, with_unaccented: Any = True, with_scalars: Any = False) -> list[Any]:
    """Return the terms of a string, or of all strings in an array, as one flat array. SEARCH matches these.

    A word whose unaccented spelling has a different stem also gives that stem, unless `with_unaccented` is false.
    With `with_scalars`, numbers and Booleans follow the terms.
    """
    if analyzer == IDENTITY:
        return list(flattened(value))
    if with_scalars is not False and to_bool(with_scalars):
        scalars = [one for one in flattened(value) if isinstance(one, int | float)]
        return words(run, value, analyzer, with_unaccented) + scalars
    if not to_bool(with_unaccented):
        return [word for text in strings_in(value) for word in query_terms(text, check_analyzer(analyzer))]
    words_of = cached_tokenizer(run)
    if value.__class__ is str:
        return index_terms(value, check_analyzer(analyzer), words_of)
    return [word for text in strings_in(value) for word in index_terms(text, check_analyzer(analyzer), words_of)]


@function(
    "PHRASE",
    examples={
        'PHRASE("The quick brown fox", "quick brown", "text_en")': "true",
        'PHRASE("The quick brown fox", "brown quick", "text_en")': "false",
        'PHRASE("The quick brown fox", "quick", 1, "fox", "text_en")': "true",
    },
)
def phrase(run: Run, text: Any, part: Any, *others_and_analyzer: Any) -> Any:
    """Return whether a string contains a phrase; a number between two parts skips that many words.

    The analyzer is the last argument.
    """
    *others, analyzer = others_and_analyzer or (IDENTITY,)
    positions = _phrase_terms(run, [part, *others], check_analyzer(analyzer))
    if not positions:
        return False if positions is not None else None
    last = positions[-1][0]
    for item in strings_in(text):
        found = terms_by_position(item, analyzer, cached_tokenizer(run))
        for start in range(len(found) - last):
            if all([word in found[start + at] for at, word in positions]):
                return True
    return False


def _phrase_terms(run: Run, parts: list[Any], analyzer: str) -> list[tuple[int, str]] | None:
    """Return the terms of a phrase with their positions; None if it is invalid."""
    found: list[tuple[int, str]] = []
    at = 0
    for part in flattened(parts):
        if part.__class__ is str:
            for word in query_terms(part, analyzer):
                found.append((at, word))
                at += 1
        elif part.__class__ is int and part >= 0:
            at += part
        else:
            warn_invalid(run, "PHRASE", "a phrase must consist of strings and non-negative numbers of words to skip")
            return None
    return found


@function(
    "MATCH_TEXT",
    examples={
        'MATCH_TEXT("Wireless headphones", "wireles headph", {operator: "and"})': "true",
        'MATCH_TEXT(["Big TV", "in black"], "television", {synonyms: [["tv", "television"]]})': "true",
        'MATCH_TEXT("red wine glass", "glass -wine")': "false",
    },
)
def match_text(run: Run, values: Any, text: Any, options: Any = None) -> bool:
    """Return whether a string, or an array of fields, matches a text as typed into a search box.

    In a SEARCH it uses the inverted index, and BM25 ranks exact matches first.
    """
    fields = values if values.__class__ is list else [values]
    box = search_box(run, text, options)
    query = box.clause(tuple(map(str, range(len(fields))))).query
    return query is not None and DocumentTexts(lambda at: fields[int(at)], cached_tokenizer(run)).matches(query)


@function(
    "HIGHLIGHT",
    examples={
        'HIGHLIGHT("Cats & running dogs", "dog runs")': '["Cats &amp; <mark>running</mark> <mark>dogs</mark>"]',
        'HIGHLIGHT("one two three four", "four", {fragmentSize: 10})': '["three <mark>four</mark>"]',
    },
)
def highlight_(run: Run, value: Any, text: Any, options: Any = None) -> list[str]:
    """Return the fragments of a string or array that MATCH_TEXT finds, as escaped HTML with the matches marked."""
    box = search_box(run, text, options)
    return highlight(value, box.sought, int(box.options.fragment_size), int(box.options.fragments))


@function("BM25", pure=False)
def bm25(run: Run, document: Any, k: Any = 1.2, b: Any = 0.75) -> Any:
    """Return the BM25 relevance of a document found by SEARCH; higher is better.

    `k` controls term frequency saturation, and `b` length normalization.
    """
    return _score(run, document, RelevanceFormula("BM25", to_number(k), to_number(b)))


@function("TFIDF", pure=False)
def tfidf(run: Run, document: Any, normalizes: Any = False) -> Any:
    """Return the TF-IDF relevance of a document found by SEARCH; `normalizes` enables length normalization."""
    return _score(run, document, RelevanceFormula("TFIDF", 0, float(to_bool(normalizes))))


@function(
    "RANK_FUSION",
    examples={
        'RANK_FUSION([["a", "b"], ["b"]], null, 0)': '[{"value": "b", "score": 1.5}, {"value": "a", "score": 1}]',
        'RANK_FUSION([["a", "b"], ["b", "a"]], [1, 3])[*].value': '["b", "a"]',
    },
)
def rank_fusion(run: Run, rankings: Any, weights: Any = None, k: Any = RRF_K) -> Any:
    """Merge rankings, each best first, by reciprocal rank fusion into objects with `value` and `score`, best first.

    A value's score is the sum of weight / (k + rank) over the rankings that have it.
    """
    if problem := _fusion_problem(rankings, weights):
        return warn_invalid(run, "RANK_FUSION", problem)
    if not _is_factor(k):
        return warn_invalid(run, "RANK_FUSION", "k must be a number from 0 to 1e100")
    fused = reciprocal_rank_fusion(rankings, key_of, weights or [1] * len(rankings), k)
    return [{"value": value, "score": finite(run, score, "RANK_FUSION")} for value, score in fused]


@function(
    "SCORE_FUSION",
    examples={
        'SCORE_FUSION([["a"], ["b", "a"]], [[7], [0.5, 0.5]])': (
            '[{"value": "a", "score": 0.75}, {"value": "b", "score": 0.25}]'
        ),
        'SCORE_FUSION([["a", "b"], ["b", "a"]], [[9, 1], [0.8, 0.7]], [1, 2])[*].value': '["b", "a"]',
    },
)
def score_fusion(run: Run, rankings: Any, scores: Any, weights: Any = None) -> Any:
    """Merge rankings by their scores, where higher is better, into objects with `value` and `score`, best first.

    Each ranking divides 1 among its values, by how far their scores exceed the one that would follow its lowest. A
    value's score is the weighted mean of its shares.
    """
    if problem := _fusion_problem(rankings, weights):
        return warn_invalid(run, "SCORE_FUSION", problem)
    sizes = [len(some) if some.__class__ is list else None for some in scores] if scores.__class__ is list else None
    if sizes != list(map(len, rankings)) or not all(is_number(run, one) for some in scores for one in some):
        return warn_invalid(run, "SCORE_FUSION", "the scores must be arrays like the rankings, with a number for each")
    weights = weights or [1] * len(rankings)
    total, shares = sum(weights) or 1, [score_shares(list(map(float, some))) for some in scores]
    fused = fusion(rankings, key_of, [weight / total for weight in weights], shares)
    return [{"value": value, "score": finite(run, score, "SCORE_FUSION")} for value, score in fused]


def _fusion_problem(rankings: Any, weights: Any) -> str | None:
    if rankings.__class__ is not list or any(ranking.__class__ is not list for ranking in rankings):
        return "the rankings must be an array of arrays"
    if weights is None or (
        weights.__class__ is list and len(weights) == len(rankings) and all(map(_is_factor, weights))
    ):
        return None
    return f"the weights must be an array of {len(rankings)} numbers from 0 to 1e100, one for each ranking"


def _is_factor(value: Any) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool) and 0 <= value <= FACTOR_MAX


def _score(run: Run, document: list[list[Any]], formula: RelevanceFormula) -> Any:
    try:
        return finite(run, relevance(run, formula, document), formula.name)
    except ZeroDivisionError:
        return run.warn(Number.DIVISION_BY_ZERO, f"{formula.name}: these values of k and b divide by zero")
