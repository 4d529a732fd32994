"""The routing of a query, as EXPLAIN predicts it. The plan says what is accessed, and the store where that is."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Literal, Protocol, TypeAlias, runtime_checkable

import msgspec

from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.query.codegen.compiler import compile_plan
from themis_server.query.documents.references import resolve_reference
from themis_server.query.documents.scan import uuids_of
from themis_server.query.errors import QueryError
from themis_server.query.planner.analysis import is_pure, needs_element, used_variables
from themis_server.query.planner.data_access import AccessPattern, DataAccess, data_accesses
from themis_server.query.planner.steps import Block, Compute, IndexRange, Modify, Result, Scan
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.tree import Array, Call, Node
from themis_server.query.walk import nodes

Strategy: TypeAlias = Literal["single_shard", "namespace_local", "scatter_gather", "cross_shard_join"]


class Target(msgspec.Struct, frozen=True, array_like=True):
    """What a plan accesses of a collection; id 0 stands for any collection of the query's namespace."""

    collection: int
    uuids: list[bytes] | None = None
    """The documents, if they are known beforehand."""
    shards_max: int | None = None
    """Otherwise how many shards it needs; None: any."""
    write: str = ""
    """The kind of write, if it is one."""
    route: IndexRoute | None = None
    """What `shards_max` relies on."""


class PredictedRouting(msgspec.Struct, frozen=True, array_like=True):
    """A strategy, and the most shards and nodes that a query is expected to contact."""

    strategy: Strategy
    shards: int
    nodes: int


@runtime_checkable
class ShardedStore(Protocol):
    """What EXPLAIN needs of a store whose data is in shards."""

    has_all_data: bool
    """Whether this node has a replica of every shard."""

    def predict_routing(self, pattern: AccessPattern, targets: Sequence[Target]) -> PredictedRouting:
        """Return the routing of a plan."""
        ...

    def estimate_count(self, collection: Collection) -> int:
        """Like `count`, but not part of the query's statistics."""
        ...


def targets_of(block: Block, run: Run, params: Mapping[str, Any]) -> list[Target]:
    """Return what a plan accesses with some bind parameters."""
    constants = _Constants(block, run, params)
    return [target for access in data_accesses(block) for target in _targets(access, constants, run)]


class _Constants:
    """Evaluates expressions that depend only on bind parameters, directly or through variables."""

    def __init__(self, block: Block, run: Run, params: Mapping[str, Any]) -> None:
        self._run = Run(run.store, now_ms=run.now_ms, random=run.random)  # its warnings are discarded
        self._params = params
        self._steps: dict[int, Compute] = {}
        for step in block.steps:
            if isinstance(step, Compute) and self._is_known(step.value):
                self._steps[step.variable.id] = step

    def _is_known(self, node: Node) -> bool:
        has_subquery = any(isinstance(one, Block) for one in nodes(node))
        return (
            is_pure(node) and not (has_subquery or needs_element(node)) and used_variables(node) <= self._steps.keys()
        )

    def values(self, *expressions: Node) -> list[Any] | None:
        """Return the values of expressions; None if only running the query tells."""
        array = Array(items=expressions)
        if not self._is_known(array):
            return None
        steps = self._steps.values() if used_variables(array) else ()
        try:
            return list(next(compile_plan(Block(steps=(*steps, Result(value=array))))(self._run, self._params)))
        except QueryError:
            return None


def _targets(access: DataAccess, constants: _Constants, run: Run) -> list[Target]:
    node, collection = access.node, 0 if access.collection is None else max(access.collection.id, 0)
    if isinstance(node, Scan) and node.key is not None and (values := constants.values(node.key)):
        return [Target(collection, uuids_of(_as_list(values[0])))]
    if isinstance(node, Scan) and isinstance(within := node.index_range, IndexRange) and within.route is not None:
        has_no_copies = not within.route.is_unique and constants.values(within.equal[0]) == [None]
        return [Target(collection, None, None if has_no_copies else access.shards_max, route=within.route)]
    if isinstance(node, Call) and node.name == "DOCUMENT" and (values := constants.values(*node.arguments)):
        found = [
            resolve_reference(run, key) or (resolve_reference(run, f"{values[0]}/{key}") if values[1:] else None)
            for key in _as_list(values[-1])
        ]
        return [Target(location[0].id, [location[1]]) for location in found if location is not None]
    return [Target(collection, None, access.shards_max, node.kind if isinstance(node, Modify) else "")]


def _as_list(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value]
