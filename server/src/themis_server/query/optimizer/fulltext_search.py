"""Selects the inverted index for full-text predicates and for ranking by relevance."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from msgspec.structs import replace

from themis_server.indexes.fulltext.analyzers import IDENTITY, TEXT_ANALYZERS
from themis_server.query.optimizer.searches import SearchSite, add_searches
from themis_server.query.planner.analysis import needs_element, used_variables
from themis_server.query.planner.document_paths import stored_path_name
from themis_server.query.planner.steps import FullTextMatch, Scan, Step
from themis_server.query.tree import Array, Binary, Call, Current, Literal, Match, Node, Quantified, Unary
from themis_server.query.walk import nodes

_BM25_K: Final = 1.2
_BM25_B: Final = 0.75


def select_fulltext_search(steps: tuple[Step, ...], repeats: bool) -> tuple[Step, ...]:
    """Full-text index selection: read only the documents that contain the required terms. The filter remains.

    If a top-k sort by BM25, TFIDF or attributes follows, only its documents are read, and the index gives their scores.
    Counts and groups of the matches need no documents.

    >>> explain('FOR u IN users SEARCH ANALYZER(u.bio == "fox", "text_en") RETURN u')
    FOR u IN users                             about 1 row; full-text search on bio
      FILTER "fox" IN WORDS(u.bio, "text_en")  about 1 row
      RETURN u                                 about 1 row

    Does not apply to geo or vector lookups, to the identity analyzer, or if the terms depend on the document.
    """
    return add_searches(steps, repeats, _with_search)


def _with_search(site: SearchSite) -> Scan | None:
    if (fulltext := required_words(site)) is None:
        return None
    if site.sort is not None and site.sort.wanted is not None and site.sort.keys[0].descending:
        fulltext = replace(fulltext, is_ranked=scoring_of(site, site.sort.keys[0].value) is not None)
    # Unless it can stop early, a search gains little over a key lookup.
    return replace(site.scan, fulltext=fulltext) if site.scan.key is None or fulltext.is_ranked else None


def required_words(site: SearchSite) -> FullTextMatch | None:
    """Return what the filters of a loop require of the terms of a document; None if only that some are missing."""
    required = [found for one in site.conditions if (found := _required_terms(one, site)) is not None]
    if all(map(_is_negation, required)):
        return None
    attributes = tuple(dict.fromkeys([name for item in required for name in _attributes(item)]))
    return FullTextMatch(attributes, Array(items=(Literal(value="every"), *required)))


def decided_filters(site: SearchSite) -> list[Node]:
    """Return the filters that the postings decide exactly; none if that leaves another to analyze texts."""
    textual = [one for one in site.filters if any(map(analyzes_text, nodes(one)))]
    is_decided = all(_is_decided(one, site) for one in textual) and _with_search(site) is not None
    return textual if is_decided else []


def analyzes_text(node: Node) -> bool:
    """Whether a node itself splits a text into terms."""
    match node:
        case Call("WORDS", (_, Literal(analyzer), *_)):
            return analyzer != IDENTITY
    return isinstance(node, Call) and node.name in ("WORDS", "PHRASE", "MATCH_TEXT")


def _is_decided(node: Node, site: SearchSite) -> bool:
    if isinstance(node, Binary) and node.operator in ("&&", "||"):
        return _is_decided(node.left, site) and _is_decided(node.right, site)
    if isinstance(node, Unary) and node.operator == "!":
        return _is_decided(node.operand, site)
    return _required_terms(node, site) is not None


def _is_negation(required: Node) -> bool:
    return isinstance(required, Array) and getattr(required.items[0], "value", None) == "none"


def _attributes(required: Node) -> Iterator[str]:
    match required:
        case Array((Literal("every" | "some" | "none"), *parts)):
            for part in parts:
                yield from _attributes(part)
        case Array((_, Array(names), *_)):
            yield from (str(name.value) for name in names if isinstance(name, Literal))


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
        case Unary("!", operand) if _is_decided(operand, site):
            return _negated(_required_terms(operand, site))
        case Binary("IN" | "NOT IN" as operator, term, words):
            having = _terms_in("ANY", words, site, Array(items=(site.definition(term),)))
            return having if operator == "IN" else _negated(having)
        case Quantified("ANY" | "ALL" as quantifier, _, "IN", terms, words):
            return _terms_in(quantifier, words, site, site.definition(terms))
        case Match(words, "ANY", _, _, Call("STARTS_WITH", (Current(), prefix))) if not needs_element(prefix):
            return _terms_in("PREFIX", words, site, site.definition(prefix))
        case Match(words, "ANY", _, _, Call("LEVENSHTEIN_MATCH", (Current(), *sought))):
            if not any(map(needs_element, sought)):
                return _terms_in("FUZZY", words, site, *map(site.definition, sought))
        case Call("PHRASE", (text, _, *_, Literal(analyzer) as named)) if analyzer in TEXT_ANALYZERS:
            return _clause("PHRASE", [text], site, named, Array(items=node.arguments[1:-1]))
        case Call("MATCH_TEXT", (Array(fields), text, options)):
            return _clause("TEXT", fields, site, site.definition(text), site.definition(options))
    return None


def _negated(required: Node | None) -> Node | None:
    return None if required is None else Array(items=(Literal(value="none"), required))


def _terms_in(kind: str, words: Node, site: SearchSite, *sought: Node) -> Node | None:
    match words:
        case Call("WORDS", (text, Literal(analyzer) as named, *flags)) if analyzer in TEXT_ANALYZERS:
            # With scalars, only a comparison of terms notices that the index lacks them.
            has_scalars = kind in ("ANY", "ALL") and [getattr(flag, "value", None) for flag in flags] == [True, True]
            return _clause(kind, [text], site, named, *sought) if has_scalars or not flags else None
    return None


def _clause(kind: str, fields: Sequence[Node], site: SearchSite, *arguments: Node) -> Node | None:
    """Encode what some paths must contain; None if that is not known when the loop starts."""
    names = [stored_path_name(field, site.scan.variable) for field in fields]
    if not names or None in names or not site.is_known(*arguments):
        return None
    return Array(items=(Literal(value=kind), Array(items=tuple(map(Literal, names))), *arguments))


def scoring_of(site: SearchSite, key: Node) -> Node | None:
    """Return the formula and the clauses of a sort key, if it is a score that the index can give."""
    match site.definition(key):
        case Call("BM25" | "TFIDF" as name, (Array(fields), *numbers)) if site.is_known(*numbers):
            weights: list[Node] = []
            for field in fields:
                match field:
                    case Array((_, clause, boost, values)) if site.is_known(clause, boost) and used_variables(
                        values
                    ) == {site.scan.variable.id}:
                        weights.append(Array(items=(clause, boost)))
                    case _:
                        return None
            if name == "BM25":
                numbers += [Literal(value=_BM25_K), Literal(value=_BM25_B)][len(numbers) :]
            else:
                numbers = [Literal(value=0), Call(name="TO_BOOL", arguments=(*numbers, Literal(value=False))[:1])]
            formula = Array(items=(Literal(value=name), *numbers))
            return Array(items=(formula, Array(items=tuple(weights))))
    return None
