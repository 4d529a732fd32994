"""Generates the calls that read a collection through a secondary, geo or full-text index."""

from __future__ import annotations

from typing import TYPE_CHECKING

from themis_server.query.planner.steps import GeoRange, IndexRange, Scan

if TYPE_CHECKING:
    from themis_server.query.codegen.blocks import BlockWriter


def emit_fulltext_scan(blocks: BlockWriter, step: Scan, collection: str, read: str) -> str:
    """Generate a full-text search, which evaluates to None if a full scan is needed."""
    write, fulltext = blocks.write, step.fulltext
    assert fulltext is not None
    query = write.value(fulltext.query)
    if fulltext.formula is None or fulltext.weights is None:
        return f"fulltext_scan(run, {collection}, {read}, {query})"
    blocks.sort_buffer = write.once("[]")
    best = f"{write.value(fulltext.formula)}, {write.value(fulltext.weights)}, {blocks.sort_buffer}, {fulltext.limit}"
    return f"fulltext_scan(run, {collection}, {read}, {query}, {best})"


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
    index += f", {write.constant(index_range.route)}, is_covered={index_range.is_covered}"
    found = write.once(f"IndexScanner(run, {collection}, {read}, {index}, is_joined={bool(step.build_keys)})")
    if (pushdown := write.pushdowns.get(step.variable.id)) is not None:
        blocks.read(*pushdown.values, in_loop=False)
        values = ", ".join(map(write.value, pushdown.values))
        found += f".selecting({write.constant(pushdown.text)}, [{values}], {pushdown.stops_after})"
    if index_range.limit is not None:
        blocks.sort_buffer = write.name("r")
        blocks.wrapper.prologue(f"{blocks.sort_buffer} = []")
        arguments = f"{blocks.sort_buffer}, {index_range.limit}, {_index_arguments(blocks, index_range)}"
        return f"{found}.scan_ordered({arguments}, {index_range.sorted_fields}, descends={index_range.descending})"
    candidates = [
        ", ".join([f"({write.constant(one.index)}, {_index_arguments(blocks, one)})" for one in (first, *first.union)])
        for first in (index_range, *index_range.alternatives)
    ]
    scan = f"{found}.scan([{', '.join([f'[{union}]' for union in candidates])}])"
    if index_range.counted is None or not blocks.entity(step)[0].is_projected:
        return scan
    blocks.counters[step.variable.id] = found
    return f"{found}.count({_index_arguments(blocks, index_range)}, {index_range.counted}) or {scan}"


def _index_arguments(blocks: BlockWriter, index_range: IndexRange) -> str:
    """Generate the arguments of an index scan: the prefix values and two bounds."""
    write = blocks.write
    equal = [
        f"members({write.value(value)})" if is_list else f"[{write.value(value)}]"
        for value, is_list in zip(index_range.equal, index_range.is_list, strict=True)
    ]
    low, high = [
        "None" if bound is None else f"({write.value(bound)},)" for bound in (index_range.low, index_range.high)
    ]
    return f"[{', '.join(equal)}], {low}, {high}"
