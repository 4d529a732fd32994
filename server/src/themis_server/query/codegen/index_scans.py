"""Generates the calls that read a collection through a secondary or geo index."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from themis_server.query.codegen.lookups import emit_lookups
from themis_server.query.codegen.loops import LoopWriter
from themis_server.query.optimizer.index_fields import field_of
from themis_server.query.planner.analysis import is_infallible
from themis_server.query.planner.steps import (
    AggregateCall,
    Collect,
    GeoRange,
    IndexRange,
    Scan,
    Sort,
    Step,
)
from themis_server.query.tree import Node

_UNORDERED: Final = "run.report_change('gave up the ordered scan')"
_UNCOUNTED: Final = "run.report_change('read documents to count them')"


def emit_geo_scan(blocks: LoopWriter, geo_range: GeoRange, collection: str, read: str) -> str:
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


def emit_index_scan(blocks: LoopWriter, step: Scan, index_range: IndexRange, collection: str, read: str) -> str:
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


def _ordered_scan(blocks: LoopWriter, step: Scan, within: IndexRange, scanner: str) -> str:
    write, demand = blocks.write, blocks.write.name("t")
    write.function.line(f"{demand} = Demand({within.limit})")
    if within.limit:
        blocks.demands[demand] = step.variable, within.limit
    members = [emit_lookups(write, replace(one, union=())) for one in (within, *within.union)]
    alternatives = [emit_lookups(write, one) for one in within.alternatives]
    lookups = f"[{', '.join(members)}], [{', '.join(alternatives)}]"
    return f"scan_ordered({scanner}, {demand}, {write.constant(within.ordering)}, {lookups})"


def emit_deductions(blocks: LoopWriter, consumer: Step) -> None:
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
