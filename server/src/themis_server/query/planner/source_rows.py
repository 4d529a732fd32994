"""Adds the steps to a plan that tell each write its source row, for a query that writes in parts.

A source row is a row of an outermost loop, or a group of a COLLECT. A segment is the steps from the first write in such
a loop to the last. Loops of one family have the same source rows: they go over the same array or collection, or over
the results of another. The actions are methods of `writes.sources.SourceRows`:

    FOR j IN jobs             open, FOR j IN jobs
      REMOVE j IN jobs          s = enter(j._id), REMOVE j IN jobs for s
      INSERT OLD INTO done      INSERT OLD INTO done for s, leave(s)
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import count, takewhile
from typing import NamedTuple

from msgspec.structs import replace

from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    Compute,
    GraphSearch,
    Limit,
    Loop,
    Modify,
    Parameter,
    Result,
    Scan,
    SourceTracking,
    Step,
    Subplan,
    Unnest,
    Variable,
    Window,
)
from themis_server.query.planner.write_analysis import may_read, modifications
from themis_server.query.planner.write_inputs import overwritten_inputs
from themis_server.query.tree import Array, Attribute, Expansion, Literal, Match, Node
from themis_server.query.walk import children, map_children, nodes


class IndivisibleError(Exception):
    """Writes that belong together do not fit a transaction. The message is a clause that says which."""


class Segment(NamedTuple):
    """How a segment's source rows may differ when it is evaluated again."""

    is_closed: bool
    """Whether no other source row can take the place of one that had a conflict."""
    limit: int | None
    """The number of source rows that a LIMIT allows."""


class TrackedPlan(NamedTuple):
    """A plan that tracks its source rows."""

    block: Block
    segments: Sequence[Segment]
    rewound: frozenset[str]
    """The written collections that a later evaluation must see as they were before the query."""
    can_resume: bool
    """Whether it can be evaluated for some of its source rows."""


def track_source_rows(block: Block, *, is_fine: bool) -> TrackedPlan:
    """Rewrite an optimized plan; raises `IndivisibleError`.

    With `is_fine` a source row is a row of all loops before the first write, and a group is not tied to its members.
    """
    tracker = _Tracker(block, is_fine=is_fine)
    tracked, _ = tracker.block(block)
    for change, earlier in overwritten_inputs(block):
        name, other = change.collection.name, earlier.collection.name
        is_kept = (
            other in tracker.outside_loops and earlier.kind != "remove"
        )  # such as a counter that gives out numbers
        if tracker.families[name] != tracker.families[other] and not is_kept:
            raise IndivisibleError(f"its writes to {name} need what it overwrites in {other}, and not row by row")
    return TrackedPlan(tracked, tracker.segments, frozenset(tracker.rewound), tracker.can_resume)


class _Export(NamedTuple):
    """A subquery whose results have source rows."""

    number: int
    family: str


@dataclass
class _Rows:
    """What is known of the rows at some step of a block."""

    identity: list[Node] = field(default_factory=list)
    """Empty while there is at most one row."""
    family: str = ""
    loops: list[Loop | Collect] = field(default_factory=list)
    limits: list[Limit | Window] = field(default_factory=list)
    members: Variable | None = None
    source: Variable | None = None
    """Set from the first write on."""
    segment: int = 0


class _Tracker:
    def __init__(self, block: Block, *, is_fine: bool) -> None:
        self.segments: list[Segment] = []
        self.families: dict[str, str] = {}
        """Of the operation on each collection."""
        self.outside_loops: set[str] = set()
        self.rewound: set[str] = set()
        self.can_resume = True
        self._is_fine = is_fine
        self._written = {change.collection.name for change in modifications(block)}
        self._read_per_row: set[str] = set()
        self._numbers = count(1 + max([node.id for node in nodes(block) if isinstance(node, Variable)]))
        self._exports: dict[int, _Export] = {}
        self._loops_written = 0

    def block(self, block: Block) -> tuple[Block, _Export | None]:
        """Rewrite a block that runs at most once."""
        steps, rows, out = list(block.steps), _Rows(), list[Step]()
        if isinstance(last := steps[-1], Result) and _writes(last):
            value = self._variable()
            steps[-1:] = Compute(variable=value, value=last.value), replace(last, value=value)
        for at, step in enumerate(steps):
            writes_later = any(map(_writes, takewhile(lambda one: not isinstance(one, Collect), steps[at + 1 :])))
            if isinstance(step, Collect):
                rows = self._collect(step, rows, out, writes_later=writes_later)
            elif _writes(step) and (rows.identity or not _has_single_subqueries(step)):
                self._write(step, rows, out, is_last=not (writes_later and rows.identity))
            else:
                self._other(step, rows, out, writes_later=writes_later)
        export = None
        if rows.source is not None and isinstance(last, Result) and not last.distinct:
            export = _Export(next(self._numbers), rows.family)
            out.insert(-1, self._track("export", export.number, rows.source))
        return replace(block, steps=tuple(out)), export

    def _variable(self) -> Variable:
        return Variable(id=next(self._numbers), name="source")

    def _track(self, action: str, number: int, *arguments: Node) -> SourceTracking:
        return SourceTracking(variable=self._variable(), action=action, number=number, arguments=arguments)

    def _reads(self, step: Step) -> set[str]:
        """Return the collections that a step may read before their operations."""
        read = replace(step, matching=None) if isinstance(step, Modify) else step
        return {name for name in self._written - set(self.families) if any(may_read(one, name) for one in nodes(read))}

    def _other(self, step: Step, rows: _Rows, out: list[Step], *, writes_later: bool) -> None:
        export = None
        if _writes(step):
            step, export = self._subqueries(step)
        if rows.identity:
            self._read_per_row |= self._reads(step)
        elif not (isinstance(step, Scan) and writes_later):  # for that scan, `_enter` decides
            self.rewound |= self._reads(step)
        if isinstance(step, Compute) and export is not None:
            self._exports[step.variable.id] = export
        if isinstance(step, Limit | Window) and rows.identity:
            rows.limits.append(step)
            self.can_resume &= rows.source is None or not writes_later
        if not isinstance(step, Loop) or rows.source is not None:
            out.append(step)
            return
        rows.loops.append(step)
        if writes_later and (not rows.identity or self._is_fine):
            self._loop(step, export, rows, out)
        else:
            out.append(step)

    def _subqueries(self, step: Step) -> tuple[Step, _Export | None]:
        """Rewrite the subqueries of a step. Return it, and the export of the one that is its entire value."""
        value = step.value if isinstance(step, Compute) else step.source if isinstance(step, Unnest) else None
        exports: dict[int, _Export | None] = {}

        def rewritten(node: Node) -> Node:
            if isinstance(node, Subplan) and _writes(node):
                block, exports[id(node)] = self.block(node.block)
                return replace(node, block=block)
            return map_children(node, rewritten)

        return map_children(step, rewritten), exports.get(id(value))

    def _loop(self, step: Loop, export: _Export | None, rows: _Rows, out: list[Step]) -> None:
        number, is_outermost = next(self._numbers), not rows.identity
        family = f"loop {number}"
        match step if is_outermost else None:
            case Scan(collection=collection):
                family = f"collection {collection.name}"
            case Unnest(source=Variable(id=array)):
                family, export = f"variable {array}", self._exports.get(array)
            case Unnest(source=Parameter(name)):
                family = f"parameter {name}"
        out += [self._track("open", number), step] if is_outermost else [step]
        rows.family = family if export is None else export.family
        if isinstance(step, Scan):
            rows.identity.append(Attribute(of=step.variable, name="_id"))
            return
        if export is None:
            value = step.variables[0] if isinstance(step, GraphSearch) else step.variable
            track = self._track(
                "identify",
                number,
                Literal(value=family),
                Array(items=(*rows.identity, value)) if rows.identity else value,
            )
        else:
            track = self._track("inherit", number, Literal(value=export.number))
        out.append(track)
        rows.identity.append(track.variable)

    def _collect(self, step: Collect, rows: _Rows, out: list[Step], *, writes_later: bool) -> _Rows:
        if _writes(step):
            raise IndivisibleError("it writes within a COLLECT")
        self.rewound |= self._reads(step) | self._read_per_row
        groups = _Rows()
        if step.groups:
            groups.family, groups.loops = f"groups {next(self._numbers)}", [step]
            groups.identity = [Array(items=(Literal(value=groups.family), *[one.variable for one in step.groups]))]
            if rows.source is not None and writes_later and not self._is_fine:
                groups.family, groups.members = rows.family, self._variable()
                members = AggregateCall(variable=groups.members, aggregate="PUSH", value=rows.source)
                step = replace(step, aggregates=(*step.aggregates, members))
        out.append(step)
        return groups

    def _write(self, step: Step, rows: _Rows, out: list[Step], *, is_last: bool) -> None:
        if isinstance(step, Loop) and not rows.identity:
            raise IndivisibleError("it writes within an array expansion")
        source = rows.source = rows.source or self._enter(rows, out)
        self._read_per_row |= self._reads(step)
        if isinstance(step, Modify):  # unlike a subquery, it begins after the reads of all rows
            self.rewound |= self._read_per_row & {step.collection.name}
        names = [change.collection.name for change in modifications(step)]
        self.families |= dict.fromkeys(names, rows.family)

        def with_source(node: Node) -> Node:
            node = map_children(node, with_source)
            return replace(node, source=source) if isinstance(node, Modify) else node

        tracked = with_source(step)
        assert isinstance(tracked, Step)
        out += [tracked, self._track("leave", rows.segment, source)] if is_last else [tracked]
        if not rows.identity:
            rows.source = None
            self.outside_loops.update(names)

    def _enter(self, rows: _Rows, out: list[Step]) -> Variable:
        if rows.identity:
            self._loops_written += 1
        else:
            rows.family = f"after {self._loops_written} loops"
        is_closed = not rows.limits and all([isinstance(loop, Scan) for loop in rows.loops[: len(rows.identity)]])
        if not is_closed:
            self.rewound |= self._reads(rows.loops[0])
        limit = None
        match rows.loops, rows.limits:
            case [Scan()], [Limit() as only]:
                limit = only.count
        rows.segment = len(self.segments)
        self.segments.append(Segment(is_closed and bool(rows.identity), limit))
        identity = rows.identity or [Literal(value=rows.family)]
        out.append(track := self._track("enter", rows.segment, rows.members or Literal(value=None), *identity))
        return track.variable


def _writes(node: Node) -> bool:
    return any(modifications(node))


def _has_single_subqueries(step: Step) -> bool:
    """Whether a step writes only in subqueries that run at most once for each of its rows."""
    repeated = [
        part
        for node in nodes(step)
        if isinstance(node, Expansion | Match)
        for part in children(node)
        if part is not node.of
    ]
    return not isinstance(step, Modify | GraphSearch) and not any(map(_writes, repeated))
