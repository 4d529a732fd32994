"""The rule for decimals in `format` and `printf`. DuckDB prints the nearest double, which may lie below a half."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Final

from themis_server.sql.engine.decimals import WIDTH_MAX, decimal_type
from themis_server.sql.engine.exact.trees import STRING, Node, Operand, Site, Trees, arguments_of, function_of
from themis_server.sql.messages import SqlError

_FIELDS: Final = {
    "format": re.compile(r"\{\{|\{(?P<at>\d{1,9})?(?P<spec>(?:[^{}]|\{\w*\})*)\}"),
    "printf": re.compile(r"%%|%(?:(?P<at>\d{1,9})\$)?(?P<spec>[^a-zA-Z%]*[hlLjzt]*[a-zA-Z])"),
}
FUNCTIONS: Final = frozenset(_FIELDS)
_FIXED: Final = re.compile(r"(?:\.(\d{1,9}))?[lL]?[fF]\Z")
_FROM_ARGUMENT: Final = {"format": "{", "printf": "*"}
"""Marks a width or precision that is an argument itself."""
_DEFAULT_PLACES: Final = 6
_DOUBLE_DIGITS: Final = 15
_REMEDY: Final = "write round(x, 2)::VARCHAR, or round(x, 2)::DOUBLE"


def sites_of(node: Node) -> Iterator[Site]:
    """Yield the format and the values of a call."""
    if function_of(node) in FUNCTIONS and len(arguments := arguments_of(node)) > 1:
        yield Site(_round_first, arguments)


def _round_first(trees: Trees, node: Node, operands: Sequence[Operand]) -> None:
    name, (template, *values) = function_of(node), operands
    for at, value in enumerate(values):
        if value.kind != "DECIMAL":
            continue
        fields = _places(name, template.constant or "") if template.kind == STRING else None
        if fields is None or len(fields[at]) > 1:
            raise SqlError("unsupported", f"{name} needs one constant precision to round a decimal; {_REMEDY}")
        if (places := next(iter(fields[at]), None)) is not None:
            trees.replace(value.node, _as_double(name, min(places, WIDTH_MAX)))


def _places(name: str, template: str) -> defaultdict[int, set[int | None]] | None:
    """Return the fixed decimals with which each value is printed, unless other values decide them."""
    found = defaultdict[int, set[int | None]](set)
    for position, field in enumerate([one for one in _FIELDS[name].finditer(template) if one["spec"] is not None]):
        if _FROM_ARGUMENT[name] in field["spec"]:
            return None
        fixed = _FIXED.search(field["spec"])
        at = int(field["at"]) - (name == "printf") if field["at"] else position
        found[at].add(int(fixed[1] or _DEFAULT_PLACES) if fixed else None)
    return found


def _as_double(name: str, places: int) -> str:
    """Return SQL that rounds x0, and fails if its double would be printed with other digits."""
    kind, double = decimal_type(WIDTH_MAX, places), "CAST(rounded AS DOUBLE)"
    is_short = f"abs({double}) < 1e{_DOUBLE_DIGITS - places}"
    is_kept = f"TRY_CAST(printf('%.{places}f', {double}) AS {kind}) = TRY_CAST(rounded AS {kind})"
    problem = f"'{name} keeps {_DOUBLE_DIGITS} digits, too few for ' || rounded || '; {_REMEDY}'"
    checked = f"CASE WHEN rounded IS NULL OR {is_short} OR {is_kept} THEN {double} ELSE error({problem}) END"
    return f"invoke(lambda rounded: {checked}, round(x0, {places}))"
