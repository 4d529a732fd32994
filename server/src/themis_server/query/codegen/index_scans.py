"""Generates the calls that read a collection through a secondary or geo index."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from themis_server.query.optimizer.index_fields import field_of
from themis_server.query.planner.analysis import is_infallible
from themis_server.query.planner.steps import (
    AggregateCall,
    Collect,
    GeoRange,
    IndexRange,
    Restriction,
    Scan,
    Sort,
    Spellings,
    Step,
)
from themis_server.query.tree import Array, Call, Node
from themis_server.query.values.canonical import Conversion
from themis_server.storage.references import EDGE_ENDPOINTS

if TYPE_CHECKING:
    from themis_server.query.codegen.blocks import BlockWriter
    from themis_server.query.codegen.expressions import ExpressionWriter

_UNORDERED: Final = "run.report_change('gave up the ordered scan')"
_UNCOUNTED: Final = "run.report_change('read documents to count them')"


def emit_geo_scan(blocks: BlockWriter, geo_range: GeoRange, collection: str, read: str) -> str:
    """Generate a geo index scan, which evaluates to None if a full scan is needed."""
    write = blocks.write
    blocks.read(geo_range.shape, geo_range.radius, in_loop=False)
    where = f"run, {collection}, {read}, {write.constant(geo_range.index)}, {write.value(geo_range.shape)}"
    if geo_range.limit is not None:
        blocks.sort_buffer = write.once("[]")
        is_plain = geo_range.measure == "DISTANCE"
        return f"geo_nearest_scan({where}, {blocks.sort_buffer}, {geo_range.limit}, is_plain={is_plain})"
    return (
        f"geo_shape_scan({where})"
        if geo_range.radius is None
        else f"geo_radius_scan({where}, {write.value(geo_range.radius)})"
    )


def emit_index_scan(blocks: BlockWriter, step: Scan, index_range: IndexRange, collection: str, read: str) -> str:
    """Generate an index scan, which evaluates to None if a full scan is needed."""
    write = blocks.write
    blocks.read(index_range, in_loop=False)
    index = write.constant(index_range.index)
    route = index_range.route or next(iter(index_range.union_routes), None)
    index += f", {write.constant(route)}, is_covered={index_range.is_covered}"
    index += f", union_routes={write.constant(index_range.union_routes)}"
    found = write.once(f"IndexScanner(run, {collection}, {read}, {index}, is_joined={bool(step.build_keys)})")
    if index_range.ordering is not None and index_range.ordering.offset:
        blocks.skipped = f"{found}.skipped"
    if (pushdown := write.pushdowns.get(id(step))) is not None:
        blocks.read(*pushdown.values, in_loop=False)
        values = ", ".join(map(write.value, pushdown.values))
        found += f".selecting({write.constant(pushdown.text)}, [{values}], {pushdown.stops_after})"
    candidates = [emit_lookups(write, one) for one in (index_range, *index_range.alternatives)]
    scan = f"{found}.scan([{', '.join(candidates)}])"
    if index_range.ordering is not None:
        return f"{_ordered_scan(blocks, step, index_range, found)} or {_UNORDERED} or {scan}"
    if step.union_key is not None:
        blocks.read(step.union_key, in_loop=False)
        keys = write.keys(step.union_key, step.collection)
        return f"KeyLookup(run, {collection}, {read}).union({keys}, {scan})"
    if not index_range.counted or not blocks.entity(step)[0].is_projected:
        return scan
    blocks.counters[step.variable.id] = found
    scalar = index_range.without_arrays
    counted = emit_lookups(write, scalar or index_range) + (f", {scalar.used_fields}" if scalar else "")
    return f"{found}.count({counted}) or {_UNCOUNTED} or {scan}"


def _ordered_scan(blocks: BlockWriter, step: Scan, within: IndexRange, scanner: str) -> str:
    write, demand = blocks.write, blocks.write.name("t")
    write.function.line(f"{demand} = Demand({within.limit})")
    if within.limit:
        blocks.demands[demand] = step.variable, within.limit
    members = [emit_lookups(write, replace(one, union=())) for one in (within, *within.union)]
    alternatives = [emit_lookups(write, one) for one in within.alternatives]
    lookups = f"[{', '.join(members)}], [{', '.join(alternatives)}]"
    return f"scan_ordered({scanner}, {demand}, {write.constant(within.ordering)}, {lookups})"


def emit_deductions(blocks: BlockWriter, consumer: Step) -> None:
    """Deduct the row that has reached a step from the `Demand` of each ordered scan before it."""
    write, demands, blocks.demands = blocks.write, blocks.demands, {}
    for demand, (document, _) in demands.items():
        match consumer:
            case Collect((), (AggregateCall(value=Node() as value),)):
                blocks.read(value)
                write.function.line(f"if {write.value(value)} is not None: {demand}.rows -= 1")
            case Collect(groups):
                # Fewer keys give fewer groups, so the scan never stops too early.
                keys = [one.value for one in groups if is_infallible(one.value) or field_of(one.value, document)]
                blocks.read(*keys)
                write.function.line(
                    f"if {demand}.rows > 0: {demand}.count_group([{', '.join(map(write.value, keys))}])"
                )
            case Sort(group=Node() as group):
                blocks.read(group)
                write.function.line(f"{demand}.count_value({write.value(group)})")
            case _:
                write.function.line(f"{demand}.rows -= 1")


def emit_lookups(write: ExpressionWriter, within: IndexRange) -> str:
    """Generate the list of the `Lookup`s of a range and its union."""
    found = " + ".join([_lookups(write, one) for one in (within, *within.union)])
    unusable = f"[unusable_lookup({write.constant(within.index)})]"
    if within.unless is not None:
        found = f"({unusable} if {write.truth(within.unless)} else {found})"
    return write.attempted(found, unusable, within)


def _lookups(write: ExpressionWriter, within: IndexRange) -> str:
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


def _values(write: ExpressionWriter, value: Node, *, is_list: bool, is_endpoint: bool) -> str:
    match value:
        case Call("REFERENCE", (given,)) if is_endpoint:
            return write.value(Spellings(given, is_list, Conversion((), "id")))
        case Array(items) if is_endpoint and is_list and all([isinstance(one, Call) for one in items]):
            return f"[{', '.join(['*' + _values(write, one, is_list=False, is_endpoint=True) for one in items])}]"
    return f"members({write.value(value)})" if is_list else f"[{write.value(value)}]"


def _bound(write: ExpressionWriter, one: Restriction | None) -> str:
    return "None" if one is None else f"Bound({write.value(one.value)}, {'=' not in one.operator}, {one.warns})"
