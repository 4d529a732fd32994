"""Selects the inverted index for full-text predicates and for ranking by relevance."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from themis_server.indexes.fulltext.analyzers import ANALYZERS, IDENTITY
from themis_server.query.optimizer.searches import SearchSite, add_searches
from themis_server.query.planner.document_paths import path_of, stored_path_name
from themis_server.query.planner.steps import FullTextMatch, Scan, Step
from themis_server.query.tree import Array, Binary, Call, Literal, Node, Quantified
from themis_server.query.walk import nodes

_TEXT_ANALYZERS: Final = frozenset(ANALYZERS) - {IDENTITY}
_BM25_K: Final = 1.2
_BM25_B: Final = 0.75


def select_fulltext_search(steps: tuple[Step, ...], repeats: bool) -> tuple[Step, ...]:
    """Full-text index selection: read only the documents that contain the required terms. The filter remains.

    If a top-k sort follows whose first key is BM25 or TFIDF in descending order, documents are read best first.
    Counts and groups of the matches need no documents.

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

    Does not apply to geo or vector lookups, to the identity analyzer, or if the terms depend on the document.
    """
    return add_searches(steps, repeats, _with_search)


def _with_search(site: SearchSite) -> Scan | None:
    required = [found for one in site.conditions if (found := _required_terms(one, site)) is not None]
    if not required:
        return None
    attributes = tuple(dict.fromkeys([name for item in required for name in _attributes(item)]))
    fulltext = FullTextMatch(attributes, Array(items=(Literal(value="every"), *required)))
    if site.sort is not None and site.sort.limit is not None and site.sort.keys[0].descending:
        fulltext = _ranked(fulltext, site.definition(site.sort.keys[0].value), site, site.sort.limit)
    # Unless it can stop early, a search gains little over a key lookup.
    return replace(site.scan, fulltext=fulltext) if site.scan.key is None or fulltext.formula else None


def decided_filters(site: SearchSite) -> list[Node]:
    """Return the filters that the postings decide exactly; none if that leaves another to analyze texts."""
    textual = [one for one in site.filters if any(map(analyzes_text, nodes(one)))]
    return textual if all(_is_decided(one, site) for one in textual) else []


def analyzes_text(node: Node) -> bool:
    """Whether a node itself splits a text into terms."""
    match node:
        case Call("WORDS", (_, Literal(analyzer), *_)):
            return analyzer != IDENTITY
    return isinstance(node, Call) and node.name in ("WORDS", "PHRASE")


def _is_decided(node: Node, site: SearchSite) -> bool:
    if isinstance(node, Binary) and node.operator in ("&&", "||"):
        return _is_decided(node.left, site) and _is_decided(node.right, site)
    return not isinstance(node, Call) and _required_terms(node, site) is not None


def _attributes(required: Node) -> Iterator[str]:
    assert isinstance(required, Array)
    kind, *rest = required.items
    if isinstance(kind, Literal) and kind.value in ("every", "some"):
        for item in rest:
            yield from _attributes(item)
    else:
        yield str(getattr(rest[0], "value", ""))


def _required_terms(node: Node, site: SearchSite) -> Node | None:
    """Return the terms that a predicate requires, as `execution.fulltext_search` encodes them; None if none."""
    match node:
        case Binary("&&" | "||" as operator, left, right):
            found = [_required_terms(left, site), _required_terms(right, site)]
            known = [item for item in found if item is not None]
            if operator == "||" and len(known) < len(found):
                return None
            kind = Literal(value="every" if operator == "&&" else "some")
            return Array(items=(kind, *known)) if known else None
        case Binary("IN", term, words):
            return _terms_in("ANY", Array(items=(site.definition(term),)), words, site)
        case Quantified("ANY" | "ALL" as quantifier, _, "IN", terms, words):
            return _terms_in(quantifier, site.definition(terms), words, site)
        case Call("PHRASE", (text, _, *_, analyzer)):
            return _term_match("PHRASE", text, analyzer, Array(items=node.arguments[1:-1]), site)
    return None


def _terms_in(kind: str, terms: Node, words: Node, site: SearchSite) -> Node | None:
    match words:
        case Call("WORDS", (text, analyzer) | (text, analyzer, Literal(True), Literal(True))):
            return _term_match(kind, text, analyzer, terms, site)
    return None


def _term_match(kind: str, text: Node, analyzer: Node, terms: Node, site: SearchSite) -> Node | None:
    """Encode that a path must contain terms; None if they are not known when the loop starts."""
    name = stored_path_name(text, site.scan.variable)
    if (
        name is None
        or not isinstance(analyzer, Literal)
        or analyzer.value not in _TEXT_ANALYZERS
        or not site.is_known(terms)
    ):
        return None
    return Array(items=(Literal(value=kind), Literal(value=name), analyzer, terms))


def _ranked(fulltext: FullTextMatch, key: Node, site: SearchSite, limit: int) -> FullTextMatch:
    """Add the ranking by a sort key, if the index can give it."""
    match key:
        case Call("BM25" | "TFIDF" as name, (Array(fields), *numbers)) if site.is_known(*numbers):
            weights: list[Node] = []
            for field in fields:
                match field:
                    case Array((_, _, analyzer, Call("WORDS", (text, _)), terms, boost)) if path_of(
                        text, site.scan.variable
                    ) and site.is_known(terms, boost):
                        if (path := stored_path_name(text, site.scan.variable)) is not None:
                            weights.append(Array(items=(Literal(value=path), analyzer, terms, boost)))
                    case _:
                        return fulltext
            if name == "BM25":
                numbers += [Literal(value=_BM25_K), Literal(value=_BM25_B)][len(numbers) :]
            else:
                numbers = [Literal(value=0), Call(name="TO_BOOL", arguments=(*numbers, Literal(value=False))[:1])]
            formula = Array(items=(Literal(value=name), *numbers))
            return replace(fulltext, formula=formula, weights=Array(items=tuple(weights)), limit=limit)
    return fulltext
