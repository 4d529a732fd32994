"""Words of texts.

Analyzers are `text_en` and those of other languages whose words stand apart; they compare words in small letters,
without accents and endings. `identity` takes a value as it is.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any, Final, NamedTuple

from themis_server.indexes.fulltext.analyzers import (
    ANALYZERS,
    IDENTITY,
    index_terms,
    query_terms,
    strings_in,
    terms_by_position,
)
from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.scan import scanned_pages
from themis_server.query.functions.arguments import refuse
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.store import Collection, TermStatistics
from themis_server.query.values.casts import to_bool, to_number
from themis_server.query.values.numbers import finite
from themis_server.query.values.relevance import Formula
from themis_server.storage import attributes

_REMEMBERED_MAX: Final = 64


@function(
    "TOKENS",
    examples={
        'TOKENS("Der Bär, 3 Ähren", "text_de")': '["der", "bar", "3", "ahr"]',
        'TOKENS(["quick foxes", "run"], "text_en")': '[["quick", "fox"], ["run"]]',
        'TOKENS("As it is", "identity")': '["As it is"]',
    },
)
def tokens(run: Run, text: Any, analyzer: Any = IDENTITY) -> Any:
    """Return the words of a text, or of each in an array, as an analyzer compares them."""
    if analyzer.__class__ is not str:
        return refuse(run, "TOKENS", "the analyzer is given by its name")
    return _tokens(run, text, checked(analyzer))


def _tokens(run: Run, text: Any, analyzer: str) -> Any:
    if text.__class__ is list:
        return [_tokens(run, member, analyzer) for member in text]
    if text.__class__ is not str:
        return refuse(run, "TOKENS", "it needs a string or an array of strings")
    return query_terms(text, analyzer)


def checked(analyzer: Any) -> str:
    """Return the name of an analyzer; raises an error if there is none."""
    if analyzer not in ANALYZERS:
        raise QueryError(
            Number.BAD_PARAMETER, f"there is no analyzer {str(analyzer)[:100]}; there are {', '.join(ANALYZERS)}"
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
    },
)
def words(run: Run, value: Any, analyzer: Any, with_unaccented: Any = True) -> list[Any]:
    """Return the words of a text and of all texts in an array, one after the other. SEARCH looks for them.

    A word that has another stem when it is typed without accents gives that one too, unless `with_unaccented` is false.
    """
    if analyzer == IDENTITY:
        return list(_members(value))
    if not to_bool(with_unaccented):
        return [word for text in strings_in(value) for word in query_terms(text, checked(analyzer))]
    known = run.shared("words", dict[Any, list[str]])
    key = (checked(analyzer), value) if value.__class__ is str else None
    found = known.get(key)
    if found is None:
        found = [word for text in strings_in(value) for word in index_terms(text, checked(analyzer))]
        if key is not None:
            if len(known) >= _REMEMBERED_MAX:
                known.clear()
            known[key] = found
    return found


def _members(value: Any) -> Iterator[Any]:
    if value.__class__ is list:
        for member in value:
            yield from _members(member)
    else:
        yield value


@function(
    "PHRASE",
    examples={
        'PHRASE("The quick brown fox", "quick brown", "text_en")': "true",
        'PHRASE("The quick brown fox", "brown quick", "text_en")': "false",
        'PHRASE("The quick brown fox", "quick", 1, "fox", "text_en")': "true",
    },
)
def phrase(run: Run, text: Any, part: Any, *others_and_analyzer: Any) -> Any:
    """Return whether a text has some words in a row; a number between two parts is that of any words between them.

    The analyzer comes last.
    """
    *others, analyzer = others_and_analyzer or (IDENTITY,)
    places = _places(run, [part, *others], checked(analyzer))
    if not places:
        return False if places is not None else None
    last = places[-1][0]
    for one in strings_in(text):
        found = terms_by_position(one, analyzer)
        for start in range(len(found) - last):
            if all([word in found[start + at] for at, word in places]):
                return True
    return False


def _places(run: Run, parts: list[Any], analyzer: str) -> list[tuple[int, str]] | None:
    """Return the words of a phrase with their places in it; None if it is none."""
    found: list[tuple[int, str]] = []
    at = 0
    for part in _members(parts):
        if part.__class__ is str:
            for word in query_terms(part, analyzer):
                found.append((at, word))
                at += 1
        elif part.__class__ is int and part >= 0:
            at += part
        else:
            refuse(run, "PHRASE", "it consists of texts and of numbers of words between them")
            return None
    return found


@function("BM25", pure=False)
def bm25(run: Run, document: Any, k: Any = 1.2, b: Any = 0.75) -> Any:
    """Returns how well a document that a SEARCH has found matches it, the best with the greatest number.

    `k` says how soon more of the same word count less, `b` how much long texts are marked down.
    """
    return _score(run, document, Formula("BM25", to_number(k), to_number(b)))


@function("TFIDF", pure=False)
def tfidf(run: Run, document: Any, normalizes: Any = False) -> Any:
    """Returns the same by TF-IDF; `normalizes` says whether long texts are marked down."""
    return _score(run, document, Formula("TFIDF", 0, float(to_bool(normalizes))))


class Sought(NamedTuple):
    """What SEARCH looks for in one attribute of a document."""

    collection: str
    path: list[str]
    analyzer: str
    found: list[str]
    """The words that the document has."""
    wanted: Any
    """A word or an array of words."""
    boost: Any


def _score(run: Run, document: list[list[Any]], formula: Formula) -> Any:
    score = 0.0
    for sought in [Sought(*one) for one in document]:
        if not sought.found:
            continue
        counts = counts_of(run, sought.collection, sought.path, sought.analyzer)
        length = len(sought.found)
        for word in sought.wanted if sought.wanted.__class__ is list else [sought.wanted]:
            if count := sought.found.count(word):
                weight = to_number(sought.boost) * formula.weight(
                    counts.document_count, counts.document_frequency(word)
                )
                try:
                    score += float(formula.score(weight, count, length, counts.token_count / counts.document_count))
                except ZeroDivisionError:
                    return run.warn(Number.DIVISION_BY_ZERO, f"{formula.name}: these values of k and b divide by zero")
    return finite(run, score, formula.name)


def counts_of(run: Run, name: str, path: list[str], analyzer: str) -> TermStatistics:
    """Return which words an attribute of a collection has, and how many; they are counted once a query."""

    def count() -> TermStatistics:
        collection = run.store.collection(name)
        assert collection is not None
        kept = run.store.term_statistics(collection, path[0], analyzer) if len(path) == 1 else None
        return _Counted(run, collection, path, analyzer) if kept is None else kept

    return run.shared(("words", name, *path, analyzer), count)


class _Counted:
    """A `TermStatistics` made of all documents."""

    def __init__(self, run: Run, collection: Collection, path: list[str], analyzer: str) -> None:
        self.document_count = self.token_count = 0
        self._having: Counter[str] = Counter()
        read = attributes.reader(path[:1])
        for page in scanned_pages(run, collection):
            for (value,) in map(read.row, [stored for _, stored in page]):
                for name in path[1:]:
                    value = value.get(name) if value.__class__ is dict else None
                found = [word for text in strings_in(value) for word in index_terms(text, analyzer)]
                if found:
                    self.document_count += 1
                    self.token_count += len(found)
                    self._having.update(set(found))

    def document_frequency(self, word: str) -> int:
        """Return how many texts have a word."""
        return self._having[word]
