"""Automatic parameterization: statements that differ only in their literals share a plan.

    FILTER o.status == "open" AND o.user == 17      the first text of a shape is planned as it is
    FILTER o.status == "open" AND o.user == 42      this and later ones become `... AND o.user == @__1`

Only literals that have varied are replaced, and those that have always been equal share a parameter, so the optimizer
still sees constants and common subexpressions. Source offsets change: errors must be reported from the original text.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from operator import attrgetter, itemgetter
from typing import Any, Final

from cachetools import LRUCache

from themis_server.query import tree
from themis_server.query.errors import QueryError
from themis_server.query.parser import parse_script
from themis_server.query.parser.shapes import Shape, literal_value, split_literals
from themis_server.query.planner.steps import Block, Gather, GraphSearch, Scan, Unnest
from themis_server.query.walk import children, nodes

_CACHE_BYTES: Final = 4 << 20
_PREFIX: Final = "__"
_PLANNED_FIELDS: Final = ("options", "graph", "bounds", "low", "high", "count", "offset")
"""The parts of operations and array operators that the planner evaluates or inspects."""
_PLANNED_ARGUMENTS: Final = {
    "ANALYZER": 1,
    "EXISTS": 1,
    "TOKENS": 1,
    "WORDS": 1,
    "PHRASE": 2,
    "GEO_DISTANCE": 2,
    "KEEP": 1,
    "UNSET": 1,
    "HAS": 1,
    "PERCENTILE": 1,
}
"""The first such argument of a function; all later ones are too."""


class _Pattern:
    """What the texts of one shape have had in common so far."""

    def __init__(self, text: str, earlier: _Pattern | None) -> None:
        """Generalize an `earlier` pattern so that it also matches a text; raises `QueryError`."""
        shape, literals = split_literals(text)
        count = len(literals)
        self.size = len(text) + 128 * (count + 4)
        self._sample = literals
        self._sources: list[int] = [count + at for at in range(count)]
        """For each literal, where its equal is among a text's literals followed by the sample's."""
        self._parameters: dict[str, int] = {}
        self._embedded: list[int] = []
        """The literals that vary, but stay in the text."""
        self._format = ""
        if earlier is not None:
            firsts: dict[tuple[object, str], int] = {}
            for at, (source, literal) in enumerate(zip(earlier._sources, literals, strict=True)):
                if source < count:
                    self._sources[at] = firsts.setdefault((source, literal), at)
                elif literal != earlier._sample[at]:
                    self._sources[at] = firsts.setdefault((earlier._sample[at], literal), at)
            self._format = "".join(self._pieces(shape, set(_value_offsets(parse_script(text)))))
        self._expected = itemgetter(*self._sources)
        self._text = "" if self._embedded else self._format % ()

    def _pieces(self, shape: Shape, replaceable: set[int]) -> Iterator[str]:
        offset = 0
        for at, (before, literal, source) in enumerate(zip(shape, self._sample, self._sources, strict=False)):
            offset += len(before)
            yield before.replace("%", "%%")
            if source >= len(self._sample):
                yield literal.replace("%", "%%")
            elif offset in replaceable:
                self._parameters[f"{_PREFIX}{source}"] = source
                yield f" @{_PREFIX}{source} "
            else:
                self._embedded.append(at)
                yield "%s"
            offset += len(literal)
        yield shape[-1].replace("%", "%%")

    def matches(self, literals: tuple[str, ...]) -> bool:
        """Whether a text has the same constants, and equal literals in the same places."""
        return bool(self._expected(literals + self._sample) == (literals if len(literals) > 1 else literals[0]))

    def apply(self, literals: tuple[str, ...], params: Mapping[str, Any]) -> tuple[str, Mapping[str, Any]] | None:
        """Rewrite a matching text; raises `ValueError` for an invalid literal."""
        extended = {**params}
        for name, at in self._parameters.items():
            extended[name] = literal_value(literals[at])
        if not self._parameters or len(extended) != len(params) + len(self._parameters):
            return None
        return self._text or self._format % tuple([literals[at] for at in self._embedded]), extended


_patterns: Final = LRUCache[Shape, _Pattern](_CACHE_BYTES, getsizeof=attrgetter("size"))


def parameterize(text: str, params: Mapping[str, Any]) -> tuple[str, Mapping[str, Any]]:
    """Return an equivalent text and its bind parameters; the same objects if no literal is replaced."""
    shape, literals = split_literals(text)
    if not literals or f"@{_PREFIX}" in text:
        return text, params
    pattern = _patterns.get(shape)
    try:
        if pattern is None or not pattern.matches(literals):
            pattern = _Pattern(text, pattern)
            if pattern.size <= _CACHE_BYTES:
                _patterns[shape] = pattern
        return pattern.apply(literals, params) or (text, params)
    except (QueryError, ValueError):
        return text, params  # planning it reports the error


def is_simple(block: Block) -> bool:
    """Whether a worker may use a plan for any literals.

    It has at most one loop, by key or index, and so no join order and no step that reports a source offset.
    """
    found = [node for node in nodes(block) if isinstance(node, Scan | Unnest | GraphSearch | Gather)]
    match [node for node in found if not (isinstance(node, Scan) and node.is_upsert_search)]:
        case [Scan() as scan]:
            return scan.key is not None or scan.index_range is not None
        case loops:
            return not loops


def _value_offsets(node: tree.Node) -> Iterator[int]:
    """Yield the offsets of the literals for which a bind parameter gets the same plan."""
    if isinstance(node, tree.Literal | tree.Array):
        yield node.at
    for child in _operands(node):
        yield from _value_offsets(child)


def _operands(node: tree.Node) -> list[tree.Node]:
    match node:
        case tree.Member(_, value):
            return [value]
        case tree.Attribute(tree.Array()) | tree.Index(tree.Array()):
            return []  # in another text a number may take its place, which is a syntax error
        case tree.Expansion(tree.Array()) | tree.Match(tree.Array()):
            return []
        case tree.Index(of):
            return [of]
        case tree.Call(name, arguments) if name in _PLANNED_ARGUMENTS:
            return list(arguments[: _PLANNED_ARGUMENTS[name]])
    planned = {id(getattr(node, name, None)) for name in _PLANNED_FIELDS}
    return [child for child in children(node) if id(child) not in planned]
