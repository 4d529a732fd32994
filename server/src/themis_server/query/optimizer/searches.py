"""What the rules for text and vector search share: which loops can search, and what follows them."""

from __future__ import annotations

from collections.abc import Callable
from itertools import takewhile

from msgspec.structs import replace

from themis_server.query.optimizer.bound_hoisting import as_if_hoisted
from themis_server.query.optimizer.index_ranges import without_unselective_range
from themis_server.query.optimizer.predicates import without_speculation
from themis_server.query.optimizer.scans import Steps, is_known_before, multiplies_rows
from themis_server.query.planner.analysis import conjuncts
from themis_server.query.planner.effects import has_effect
from themis_server.query.planner.steps import Compute, Filter, GeoRange, Limit, Loop, Scan, Sort, Variable
from themis_server.query.tree import Attribute, Binary, Node
from themis_server.query.walk import map_children, nodes


class SearchSite:
    """A scan, and the steps that its rows pass through one by one."""

    def __init__(self, scan: Scan, following: Steps) -> None:
        self.scan = scan
        self.following = following
        self._later = scan, *following
        self.body = tuple(
            takewhile(lambda step: isinstance(step, Filter | Compute | Loop) and not has_effect(step), following)
        )
        self._computed = {step.variable.id: step.value for step in self.body if isinstance(step, Compute)}
        self.consumer = consumer = following[len(self.body)] if len(self.body) < len(following) else None
        self.sort = consumer if isinstance(consumer, Sort) and not has_effect(consumer) else None
        """The sort that all those rows reach."""
        self.filters = [
            step.condition
            for step in takewhile(lambda step: not isinstance(step, Loop), self.body)
            if isinstance(step, Filter)
        ]
        self.conditions = [part for one in self.filters for part in conjuncts(without_speculation(one))]
        """What every document must satisfy."""

    def definition(self, node: Node) -> Node:
        """Return the expression of a variable that is assigned after the scan; any other node as it is."""
        while isinstance(node, Variable) and node.id in self._computed:
            node = self._computed[node.id]
        return node

    def is_known(self, *values: Node) -> bool:
        """Whether values can be evaluated whenever the loop starts."""
        return is_known_before(self._later, *map(as_if_hoisted, values))

    def has_limit(self) -> bool:
        """Whether a LIMIT may end the scan early, or an ordered scan could stand in for a top-k sort."""
        consumer = self._later[1 + len(self.body) :][:1]
        return any(isinstance(step, Limit) for step in consumer) or bool(self.sort and self.sort.limit is not None)

    def has_key_list(self) -> bool:
        """Whether the keys of a key lookup come from `IN`, and so may be many."""
        on_keys = [one for one in self.conditions if isinstance(one, Binary) and any(map(self._is_key, nodes(one)))]
        return bool(on_keys) and all(one.operator == "IN" for one in on_keys)

    def _is_key(self, node: Node) -> bool:
        return isinstance(node, Attribute) and node.name in ("_key", "_id") and node.of == self.scan.variable


def add_searches(steps: Steps, repeats: bool, with_search: Callable[[SearchSite], Scan | None]) -> Steps:
    """Give each scan the search that a rule finds for it. Its earlier access path stays as an alternative."""
    found, searched = list(steps), set[int]()
    for at, step in enumerate(steps):
        if isinstance(step, Scan) and _admits_search(step, repeats=repeats):
            site = SearchSite(step, steps[at + 1 :])
            if (step.key is None or site.has_key_list()) and (scan := with_search(site)) is not None:
                found[at] = without_unselective_range(scan)
                searched.add(scan.variable.id)
        repeats = repeats or multiplies_rows(step)
    for at, step in enumerate(found):
        # A semi-join filter would build the hash table that the search is meant to spare.
        if isinstance(step, Scan) and any(one.variable in searched for one in step.semi_joins):
            kept = tuple([one for one in step.semi_joins if one.variable not in searched])
            found[at] = replace(step, semi_joins=kept)
    return tuple(found)


def unplaced(node: Node) -> Node:
    """Return an expression without its positions in the text."""
    return replace(map_children(node, unplaced), at=0)


def _admits_search(scan: Scan, *, repeats: bool) -> bool:
    is_written_meanwhile = repeats and (scan.is_volatile or scan.is_upsert_search)
    return not (is_written_meanwhile or scan.knn or isinstance(scan.index_range, GeoRange))
