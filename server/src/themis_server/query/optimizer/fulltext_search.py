"""Searches in texts by what is known of their words, without reading all documents."""

from __future__ import annotations

from itertools import takewhile
from typing import Final

import msgspec

from themis_server.indexes.fulltext.analyzers import IDENTITY
from themis_server.query.planner.analysis import conditions, has_writing_subquery, is_pure, used_in
from themis_server.query.planner.steps import Compute, Filter, FullTextMatch, Scan, Sort, Step, Variable
from themis_server.query.tree import Array, Attribute, Binary, Call, Literal, Node, Quantified

_BM25_K: Final = 1.2
_BM25_B: Final = 0.75


def search_by_words(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """`SEARCH PHRASE(d.body, "quick fox", "text_en")`, also in a FILTER, and `SORT BM25(d) DESC LIMIT 10` behind it."""
    scan = steps[0]
    if is_nested or not isinstance(scan, Scan) or scan.key is not None or scan.index_range or scan.knn:
        return steps
    wanted: list[Node] = []
    computed: dict[int, Node] = {}
    worded = FullTextMatch(attributes=(), query=scan)
    for step in takewhile(lambda step: not has_writing_subquery(step), steps[1:]):
        match step:
            case Filter(condition):
                wanted += [found for one in conditions(condition) if (found := _wanted(one, scan.variable)) is not None]
            case Compute(variable, value):
                computed[variable.id] = value
            case Sort(keys=(key,), limit=limit) if limit is not None and key.descending:
                score = computed.get(getattr(key.value, "id", 0), key.value)
                worded = _best_first(score, scan.variable, limit) or worded
                break
            case _:
                break
    if not wanted:
        return steps
    attributes = tuple(dict.fromkeys([name for one in wanted for name in _attributes(one)]))
    every = Array(items=(Literal(value="every"), *wanted))
    worded = msgspec.structs.replace(worded, attributes=attributes, query=every)
    return (msgspec.structs.replace(scan, fulltext=worded), *steps[1:])


def _attributes(wanted: Node) -> list[str]:
    assert isinstance(wanted, Array)
    kind, *rest = wanted.items
    if isinstance(kind, Literal) and kind.value == "has":
        return [str(getattr(rest[0], "value", ""))]
    return [name for one in rest for name in _attributes(one)]


def _wanted(node: Node, variable: Variable) -> Node | None:
    """Return which words a document must have to meet a condition, as `execution.worded` takes it; None: any."""
    match node:
        case Binary("&&" | "||" as operator, left, right):
            found = [_wanted(left, variable), _wanted(right, variable)]
            known = [one for one in found if one is not None]
            if operator == "||" and len(known) < len(found):
                return None
            kind = Literal(value="every" if operator == "&&" else "some")
            return Array(items=(kind, *known)) if known else None
        case Binary("IN", word, Call("WORDS", (text, analyzer))):
            return _has(text, analyzer, word, variable)
        case Quantified("ANY" | "ALL" as quantifier, _, "IN", words, Call("WORDS", (text, analyzer))):
            return _has(text, analyzer, words, variable, needs_all=quantifier == "ALL")
        case Call("PHRASE", (text, _, *_, Literal() as analyzer)) if len(node.arguments) > 2:
            parts = Call(name="WORDS", arguments=(Array(items=node.arguments[1:-1]), analyzer, Literal(value=False)))
            return _has(text, analyzer, parts, variable, needs_all=True)
    return None


def _has(text: Node, analyzer: Node, words: Node, variable: Variable, *, needs_all: bool = False) -> Node | None:
    """Return what says that an attribute has some words; None if nothing can be known of them beforehand."""
    match text, analyzer:
        case Attribute(Variable(id), name), Literal(str() as by) if id == variable.id and by != IDENTITY:
            if not used_in(words) and is_pure(words):
                return Array(
                    items=(Literal(value="has"), Literal(value=name), analyzer, words, Literal(value=needs_all))
                )
    return None


def _best_first(key: Node, variable: Variable, limit: int) -> FullTextMatch | None:
    """Return the order in which a score puts documents, without what they must have; None if nothing is known of it."""
    match key:
        case Call("BM25" | "TFIDF" as name, (Array(sought), *numbers)):
            worths = [_worth(one, variable) for one in sought]
            known = [one for one in worths if one is not None]
            if len(known) < len(worths) or any(used_in(number) or not is_pure(number) for number in numbers):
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


def _worth(sought: Node, variable: Variable) -> Node | None:
    match sought:
        case Array((_, Array((Literal() as name,)), Literal(by) as analyzer, _, words, boost)) if by != IDENTITY:
            if not used_in(words) | used_in(boost) and is_pure(words) and is_pure(boost):
                return Array(items=(name, analyzer, words, boost))
    return None
