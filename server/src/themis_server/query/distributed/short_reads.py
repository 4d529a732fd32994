"""Tries a distributed query with probes first: if its index finds few documents, no other node needs a worker."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import islice
from typing import Any, Final

import msgspec

from themis_server.query.optimizer import RUN_AT_THE_DATA
from themis_server.query.planner.steps import Block, Gather, IndexOrder, Limit, Scan
from themis_server.query.planning import Statement, plan_query
from themis_server.query.run import Run
from themis_server.query.scatter.store import LongReadError
from themis_server.query.tree import Node
from themis_server.query.writes.atomic import encode_rows

_BUFFERED_BYTES_MAX: Final = 1 << 20


def may_be_short(block: Block) -> bool:
    """Whether a plan is split, and an index may narrow its first scan or give the first rows of its sort."""
    match block.steps:
        case (Gather(fragment=Block((Scan(index_range=Node()), *_))), *_):
            return True
        case (Gather(order=IndexOrder()), *rest):
            return any(isinstance(step, Limit) for step in rest)
    return False


def short_or_split(statement: Statement, run: Run, split: Callable[[], Iterator[Any]]) -> Iterator[Any]:
    """Yield the rows of the undivided plan; those of `split` if that needs a long read before its first row."""
    assert run.scatter is not None
    warnings, warning_count = list(run.warnings), run.warning_count
    run.warnings, run.warning_count = [], 0
    plan = plan_query(msgspec.structs.replace(statement, rules=(*statement.rules, f"-{RUN_AT_THE_DATA}")), run)
    scan = plan.block.steps[0]
    assert isinstance(scan, Scan)
    is_streamed = scan.order is not None
    # Fragments could take over only the first scan. Unless that is ordered, one lookup decides it.
    run.scatter.is_short_until_match = scan.index_range is not None and scan.index_range.limit is None
    run.scatter.is_short = True
    try:
        rows = plan.program(run, statement.params)
        first = _all_rows(rows) if is_streamed else list(islice(rows, 1))
    except LongReadError:
        run.warnings, run.warning_count = warnings, warning_count
        run.clear_shared()
        first, rows = [], split()
    finally:
        run.scatter.is_short = False
    yield from first
    yield from rows


def _all_rows(rows: Iterator[Any]) -> list[Any]:
    """A streaming sort may exhaust its probe at any row, and a second one would see another state."""
    buffered, room = [], _BUFFERED_BYTES_MAX
    for row in map(encode_rows, rows):
        buffered.append(msgspec.Raw(row))
        if (room := room - len(row)) < 0:
            raise LongReadError
    return buffered
