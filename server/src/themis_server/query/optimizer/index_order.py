"""Lets a sort of a whole collection stream from an index."""

from __future__ import annotations

import msgspec

from themis_server.indexes.secondary.entries import parse_field
from themis_server.query.optimizer.index_fields import field_of, usable_indexes
from themis_server.query.optimizer.scans import Steps
from themis_server.query.planner.analysis import is_pure
from themis_server.query.planner.steps import Collect, IndexOrder, Limit, Modify, Scan, Sort, Step, Window
from themis_server.query.walk import nodes


def select_index_order(steps: Steps, is_nested: bool) -> Steps:
    """Incremental sort: read a collection in index order, and sort only a few rows at a time.

    The first rows come at once. Whole documents never spill; if only attributes are used, most come from a plain sort.

    >>> explain("FOR i IN items SORT i.price RETURN i")
    FOR i IN items  about 500 rows; ordered index scan using price
      SORT i.price  about 500 rows
      RETURN i      about 500 rows

    Does not apply in subqueries, to mixed sort directions, to sparse or array indexes, unless the sort directly follows
    the scan, or if a later step needs all rows anyway. The sort keys must be the first fields of the index.
    """
    match steps:
        case (Scan() as scan, Sort(keys, None) as sort, *rest) if not is_nested and is_pure(scan):
            if len({key.descending for key in keys}) > 1 or any(map(_needs_all_rows, rest)):
                return steps
            fields = [field_of(key.value, scan.variable) for key in keys]
            for index in usable_indexes(scan):
                indexed = list(map(parse_field, index.fields))
                has_all = not (index.sparse or any(field.each for field in indexed))
                if has_all and indexed[: len(fields)] == fields:
                    order = IndexOrder(index=index, fields=len(fields), descending=keys[0].descending)
                    return (msgspec.structs.replace(scan, order=order), sort, *rest)
    return steps


def _needs_all_rows(step: Step) -> bool:
    if isinstance(step, Collect | Sort | Window) or (isinstance(step, Limit) and step.full_count):
        return True
    return any(isinstance(node, Modify) for node in nodes(step))
