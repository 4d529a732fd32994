"""Generates the `Lookup`s of an index range: the values and bounds with which its index is searched."""

from __future__ import annotations

from themis_server.query.codegen.program import ProgramWriter
from themis_server.query.planner.steps import (
    IndexRange,
    Restriction,
    Spellings,
)
from themis_server.query.tree import Array, Call, Node
from themis_server.query.values.canonical import Conversion
from themis_server.storage.references import EDGE_ENDPOINTS


def emit_lookups(write: ProgramWriter, within: IndexRange) -> str:
    """Generate the list of the `Lookup`s of a range and its union."""
    found = " + ".join([_lookups(write, one) for one in (within, *within.union)])
    unusable = f"[unusable_lookup({write.constant(within.index)})]"
    if within.unless is not None:
        found = f"({unusable} if {write.truth(within.unless)} else {found})"
    return write.attempted(found, unusable, within)


def _lookups(write: ProgramWriter, within: IndexRange) -> str:
    index, restrictions = write.constant(within.index), within.restrictions
    equal = ", ".join(
        _values(write, value, is_list=is_list, is_endpoint=field in EDGE_ENDPOINTS)
        for value, is_list, field in zip(within.equal, within.is_list, within.index.fields, strict=False)
    )
    sides = {one.operator[0]: one for one in restrictions if one.operator in ("<", "<=", ">", ">=")}
    if len(sides) == len(restrictions):  # there is nothing to intersect
        found = f"[({index}, [{equal}], {_bound(write, sides.get('>'))}, {_bound(write, sides.get('<'))})]"
    else:
        values = ", ".join([f"({one.operator!r}, {write.value(one.value)}, {one.warns})" for one in restrictions])
        found = f"lookups({index}, [{equal}], [{values}])"
    return found if within.when is None else f"({found} if {write.truth(within.when)} else [empty_lookup({index})])"


def _values(write: ProgramWriter, value: Node, *, is_list: bool, is_endpoint: bool) -> str:
    match value:
        case Call("REFERENCE", (given,)) if is_endpoint:
            return write.value(Spellings(given, is_list, Conversion((), "id")))
        case Array(items) if is_endpoint and is_list and all([isinstance(one, Call) for one in items]):
            return f"[{', '.join(['*' + _values(write, one, is_list=False, is_endpoint=True) for one in items])}]"
    return f"members({write.value(value)})" if is_list else f"[{write.value(value)}]"


def _bound(write: ProgramWriter, one: Restriction | None) -> str:
    return "None" if one is None else f"Bound({write.value(one.value)}, {'=' not in one.operator}, {one.warns})"
