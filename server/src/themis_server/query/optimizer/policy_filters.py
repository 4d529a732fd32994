"""Copies the conditions of row policies into scans, so that they select indexes.

    FOR a IN articles SORT a.date LIMIT 20        FOR a IN articles FILTER a.tenant == @auth.tenant SORT a.date LIMIT 20

This enforces nothing. Every document that the store lets through passes these filters, and they never warn.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import reduce
from typing import Final

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import KEY
from themis_server.query.optimizer.predicates import joined
from themis_server.query.planner.analysis import conjuncts, is_infallible
from themis_server.query.planner.steps import Block, Filter, Parameter, Scan, Step
from themis_server.query.policies.compiled import AUTH_PARAMETER, CompiledPolicies
from themis_server.query.policies.conditions import DOCUMENT, Condition
from themis_server.query.tree import Attribute, Binary, Call, Literal, Name, Node
from themis_server.query.walk import map_children, nodes

_ORDERINGS: Final = frozenset({"<", "<=", ">", ">="})


def add_policy_filters(node: Node, policies: Mapping[str, CompiledPolicies], *, even_unindexed: bool = False) -> Node:
    """Return a plan with a filter after each scan for which an index may serve the policies of its collection."""
    node = map_children(node, lambda child: add_policy_filters(child, policies, even_unindexed=even_unindexed))
    if not isinstance(node, Block):
        return node
    steps: list[Step] = []
    for step in node.steps:
        steps.append(step)
        if isinstance(step, Scan) and not step.is_upsert_search and step.collection.name in policies:
            steps += _filters(step, policies[step.collection.name], even_unindexed)
    return replace(node, steps=tuple(steps))


def _selective_conjuncts(where: Condition, hidden_fields: frozenset[str]) -> Iterator[tuple[Node, set[str]]]:
    """Yield the conjuncts of a policy that a plan may repeat on visible documents, each with its attributes."""
    for conjunct in conjuncts(where.tree):
        found = list(nodes(conjunct))
        fields = {one.name for one in found if isinstance(one, Attribute) and isinstance(one.of, Name)}
        is_silent = is_infallible(_without_names(conjunct)) and not any(map(_orders, found))
        if fields and hidden_fields.isdisjoint(fields) and is_silent:
            yield conjunct, fields


def _without_names(node: Node) -> Node:
    return Literal(None) if isinstance(node, Name) else map_children(node, _without_names)


def _orders(node: Node) -> bool:
    """Such a comparison warns of a numeric string and a number."""
    return (
        node.operator in _ORDERINGS if isinstance(node, Binary) else isinstance(node, Call) and node.name == "IN_RANGE"
    )


def _filters(scan: Scan, policies: CompiledPolicies, even_unindexed: bool) -> list[Filter]:
    indexed = {KEY, *[name for index in scan.collection.indexes for name in index.attributes]}
    alternatives = []
    for rule in policies.readers:
        if (where := rule.where) is None:
            return []
        selective = _selective_conjuncts(where, policies.hidden_fields)
        usable = [one for one, fields in selective if even_unindexed or fields <= indexed]
        if not usable:
            return []
        alternatives.append(joined("&&", [_for_scan(one, where, scan) for one in usable]))
    return [Filter(condition=joined("||", alternatives), at=scan.at)] if alternatives else []


def _for_scan(node: Node, where: Condition, scan: Scan) -> Node:
    if not isinstance(node, Name):
        return replace(map_children(node, lambda child: _for_scan(child, where, scan)), at=scan.at)
    if node.name == DOCUMENT:
        return scan.variable
    auth: Node = Parameter(AUTH_PARAMETER, "dict")
    return reduce(Attribute, where.attributes[node.name], auth)
