"""Compares the policies that a role has had for a collection, for data that comes back from an earlier time."""

from __future__ import annotations

from msgspec.structs import replace

from themis_server.query.policies.conditions import parse_condition
from themis_server.query.tree import Binary, Node
from themis_server.query.walk import map_children
from themis_server.security.restrictions import Policy


def narrowed(now: Policy, then: Policy) -> Policy:
    """Return a policy that also hides all that an earlier one hid; an equal one if it provably does so already."""
    where = now.where or then.where
    if then.where and not _conjuncts(then.where) <= _conjuncts(where):
        where = " && ".join([f"({one}\n)" if "//" in one else f"({one})" for one in (where, then.where)])
    return replace(
        now, where=where, hide=now.hide if {*then.hide} <= {*now.hide} else tuple(sorted({*now.hide, *then.hide}))
    )


def describe_narrowing(wide: Policy, narrow: Policy) -> str:
    """Say what `narrowed` has added, as it continues "the role must"."""
    hidden = [name for name in narrow.hide if name not in wide.hide]
    parts = [f"hide {', '.join(hidden)}"] * bool(hidden)
    return " and ".join(parts + [f"have the condition {narrow.where}"] * (narrow.where != wide.where))


def _conjuncts(where: str) -> set[str]:
    found, pending = set[str](), [_without_positions(parse_condition(where, "where").tree)]
    while pending:
        if isinstance(node := pending.pop(), Binary) and node.operator == "&&":
            pending += [node.left, node.right]
        else:
            found.add(repr(node))
    return found


def _without_positions(node: Node) -> Node:
    return replace(map_children(node, _without_positions), at=0)
