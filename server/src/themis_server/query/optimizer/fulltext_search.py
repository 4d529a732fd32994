"""Selects the inverted index for full-text predicates and for ranking by relevance."""

from __future__ import annotations

from itertools import takewhile
from typing import Final

import msgspec

from themis_server.indexes.fulltext.analyzers import IDENTITY
from themis_server.query.optimizer.index_ranges import admits_search, without_unselective_range
from themis_server.query.optimizer.predicates import without_speculation
from themis_server.query.optimizer.scans import Steps, is_known_before, rewrite_single_scan
from themis_server.query.planner.analysis import conjuncts
from themis_server.query.planner.effects import has_effect
from themis_server.query.planner.steps import Compute, Filter, FullTextMatch, Scan, Sort, Step, Variable
from themis_server.query.tree import Array, Attribute, Binary, Call, Literal, Node, Quantified

_BM25_K: Final = 1.2
_BM25_B: Final = 0.75


def select_fulltext_search(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Full-text index selection: read only the documents that contain the required terms. The filter remains.

    If a top-k sort by BM25 or TFIDF in descending order follows, documents are read best first.

    Query:
        FOR u IN users SEARCH ANALYZER(u.bio == "fox", "text_en") RETURN u

    Before:
        FOR u IN users                             about 100 rows; full scan of 100 documents
          FILTER "fox" IN WORDS(u.bio, "text_en")  about 10 rows
          RETURN u                                 about 10 rows

    After:
        FOR u IN users                             about 1 row; full-text search on bio
          FILTER "fox" IN WORDS(u.bio, "text_en")  about 1 row
          RETURN u                                 about 1 row

    Does not apply inside a loop, to key, geo or vector lookups, to nested attributes, to the identity analyzer,
    or if the terms are computed after the scan.
    """
    return steps if is_nested else rewrite_single_scan(steps, _with_search)


def _with_search(scan: Scan, following: Steps) -> Scan:
    if not admits_search(scan) or scan.knn:
        return scan
    required: list[Node] = []
    later = scan, *following
    computed: dict[int, Node] = {}
    fulltext = FullTextMatch(attributes=(), query=scan)
    for step in takewhile(lambda step: not has_effect(step), following):
        match step:
            case Filter(condition):
                required += [
                    found
                    for item in conjuncts(without_speculation(condition))
                    if (found := _required_terms(item, scan.variable, later)) is not None
                ]
            case Compute(variable, value):
                computed[variable.id] = value
            case Sort(keys=(key,), limit=limit) if limit is not None and key.descending:
                score = computed.get(getattr(key.value, "id", 0), key.value)
                fulltext = _ranking(score, later, limit) or fulltext
                break
            case _:
                break
    if not required:
        return scan
    attributes = tuple(dict.fromkeys([name for item in required for name in _attributes(item)]))
    conjunction = Array(items=(Literal(value="every"), *required))
    fulltext = msgspec.structs.replace(fulltext, attributes=attributes, query=conjunction)
    return msgspec.structs.replace(without_unselective_range(scan), fulltext=fulltext)


def _attributes(required: Node) -> list[str]:
    assert isinstance(required, Array)
    kind, *rest = required.items
    if isinstance(kind, Literal) and kind.value == "has":
        return [str(getattr(rest[0], "value", ""))]
    return [name for item in rest for name in _attributes(item)]


def _required_terms(node: Node, variable: Variable, later: Steps) -> Node | None:
    """Return the terms that a predicate requires, as `execution.fulltext_search` encodes them; None if none."""
    match node:
        case Binary("&&" | "||" as operator, left, right):
            found = [_required_terms(left, variable, later), _required_terms(right, variable, later)]
            known = [item for item in found if item is not None]
            if operator == "||" and len(known) < len(found):
                return None
            kind = Literal(value="every" if operator == "&&" else "some")
            return Array(items=(kind, *known)) if known else None
        case Binary("IN", term, Call("WORDS", (text, analyzer))):
            return _term_match(text, analyzer, term, variable, later)
        case Quantified("ANY" | "ALL" as quantifier, _, "IN", terms, Call("WORDS", (text, analyzer))):
            return _term_match(text, analyzer, terms, variable, later, needs_all=quantifier == "ALL")
        case Call("PHRASE", (text, _, *_, Literal() as analyzer)) if len(node.arguments) > 2:
            parts = Call(name="WORDS", arguments=(Array(items=node.arguments[1:-1]), analyzer, Literal(value=False)))
            return _term_match(text, analyzer, parts, variable, later, needs_all=True)
    return None


def _term_match(
    text: Node, analyzer: Node, terms: Node, variable: Variable, later: Steps, *, needs_all: bool = False
) -> Node | None:
    """Encode that an attribute must contain terms; None if they are not known before the scan."""
    match text, analyzer:
        case Attribute(Variable(id), name), Literal(str() as analyzer_name) if (
            id == variable.id and analyzer_name != IDENTITY
        ):
            if is_known_before(later, terms):
                return Array(
                    items=(Literal(value="has"), Literal(value=name), analyzer, terms, Literal(value=needs_all))
                )
    return None


def _ranking(key: Node, later: Steps, limit: int) -> FullTextMatch | None:
    """Return the ranking for a sort key, with a placeholder query; None if the index cannot rank by it."""
    match key:
        case Call("BM25" | "TFIDF" as name, (Array(query_terms), *numbers)):
            weights = [_term_weight(item, later) for item in query_terms]
            known = [item for item in weights if item is not None]
            if len(known) < len(weights) or not is_known_before(later, *numbers):
                return None
            if name == "BM25":
                numbers += [Literal(value=_BM25_K), Literal(value=_BM25_B)][len(numbers) :]
            else:
                numbers = [Literal(value=0), Call(name="TO_BOOL", arguments=(*numbers, Literal(value=False))[:1])]
            formula = Array(items=(Literal(value=name), *numbers))
            return FullTextMatch(
                attributes=(), query=formula, formula=formula, weights=Array(items=tuple(known)), limit=limit
            )
    return None


def _term_weight(query_terms: Node, later: Steps) -> Node | None:
    match query_terms:
        case Array((_, Array((Literal() as name,)), Literal(analyzer_name) as analyzer, _, terms, boost)) if (
            analyzer_name != IDENTITY
        ):
            if is_known_before(later, terms, boost):
                return Array(items=(name, analyzer, terms, boost))
    return None
