"""Finds the collection attributes that a plan searches with `APPROX_NEAR_*`."""

from __future__ import annotations

from typing import NamedTuple

from themis_server.query.planner.steps import Block, Compute, Scan, Variable
from themis_server.query.store import Collection
from themis_server.query.tree import Attribute, Call, Node
from themis_server.query.walk import nodes


class VectorSearch(NamedTuple):
    """A comparison of an attribute of a collection's documents with another vector."""

    call: Call
    collection: Collection
    path: tuple[str, ...]
    to: Node


def vector_searches(block: Block) -> tuple[VectorSearch, ...]:
    """Return the searches of a plan, those of its subqueries included."""
    all_nodes = list(nodes(block))
    scans = {node.variable.id: node.collection for node in all_nodes if isinstance(node, Scan)}
    computed = {node.variable.id: node.value for node in all_nodes if isinstance(node, Compute)}
    found = []
    for call in all_nodes:
        if not (isinstance(call, Call) and call.name.startswith("APPROX_NEAR_")):
            continue
        for vector, to in (call.arguments[:2], call.arguments[1::-1]):
            path: tuple[str, ...] = ()
            while isinstance(vector, Attribute):
                path, vector = (vector.name, *path), vector.of
            if path and isinstance(vector, Variable) and vector.id in scans:
                value = computed.get(to.id, to) if isinstance(to, Variable) else to
                found.append(VectorSearch(call, scans[vector.id], path, value))
    return tuple(found)
