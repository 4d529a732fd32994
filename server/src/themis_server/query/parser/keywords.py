"""AQL's keywords: reserved words, and contextual keywords that are otherwise ordinary names."""

from __future__ import annotations

from typing import Final

OPERATIONS: Final = (
    "FOR", "FILTER", "LET", "SORT", "LIMIT", "COLLECT", "WINDOW", "RETURN",
    "INSERT", "UPDATE", "REPLACE", "REMOVE", "UPSERT",
)  # fmt: skip
"""The keywords that start an operation."""

DIRECTIONS: Final = ("OUTBOUND", "INBOUND", "ANY")
PATH_KINDS: Final = ("SHORTEST_PATH", "ALL_SHORTEST_PATHS", "K_SHORTEST_PATHS", "K_PATHS")
ALGORITHMS: Final = ("PAGERANK", "WEAK_COMPONENTS", "STRONG_COMPONENTS", "LABEL_PROPAGATION")
"""Ordinary names, except after the IN of a FOR and before a parenthesis."""

RESERVED_WORDS: Final = frozenset(
    (
        *OPERATIONS, *DIRECTIONS, *PATH_KINDS,
        "AGGREGATE", "ALL", "AND", "ASC", "DESC", "DISTINCT", "FALSE", "GRAPH", "IN", "INTO", "LIKE", "NONE", "NOT",
        "NULL", "OR", "TRUE", "WITH",
    )
)  # fmt: skip
"""Case-insensitive; usable as names only in backticks."""

CONTEXT_WORDS: Final = frozenset(("AT LEAST", "COUNT", "KEEP", "OPTIONS", "PRUNE", "SEARCH", "TO"))
"""Ordinary names except where the grammar expects them."""
