"""Limits the depth of the syntax tree, because later stages recurse over it and Python's stack is limited."""

from __future__ import annotations

from typing import Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.tree import Node
from themis_server.query.walk import children

DEPTH_MAX: Final = 500
"""The maximum tree depth. Each operator in a chain such as `a + b + c` adds a level."""


def check_depth(query: Node) -> None:
    """Raise `QueryError` if the tree is deeper than `DEPTH_MAX`."""
    level: list[Node] = [query]
    for _ in range(DEPTH_MAX):
        level = [part for node in level for part in children(node)]
        if not level:
            return
    detail = (
        f"more than {DEPTH_MAX} chained operators or accessors: use IN to compare with a list, "
        "CONCAT([...]) to join strings, or LET to name subexpressions"
    )
    raise QueryError(Number.TOO_MUCH_NESTING, detail, level[0].at)
