"""Generates nested loops for the steps of a block. Rows flow inwards without a function call per step."""

from __future__ import annotations

from themis_server.query.codegen.aggregation import emit_collect
from themis_server.query.codegen.filters import emit_filter
from themis_server.query.codegen.full_scans import emit_scan_options
from themis_server.query.codegen.function import FunctionBuilder
from themis_server.query.codegen.graph import emit_graph_search
from themis_server.query.codegen.index_scans import emit_deductions, emit_geo_scan, emit_index_scan
from themis_server.query.codegen.joins import (
    emit_batched_calls,
    emit_key_lookup,
    emit_probe,
    emit_semi_joins,
    is_enforced,
    key_equalities,
)
from themis_server.query.codegen.loop_filters import loop_hints
from themis_server.query.codegen.loops import LoopWriter
from themis_server.query.codegen.modifications import emit_modify
from themis_server.query.codegen.read_ahead import emit_read_ahead
from themis_server.query.codegen.searches import emit_search
from themis_server.query.execution.gather import row_decoder
from themis_server.query.optimizer.scans import following_conditions
from themis_server.query.planner.analysis import (
    has_writing_subquery,
    is_constant,
)
from themis_server.query.planner.effects import has_effect, may_fail
from themis_server.query.planner.steps import (
    Block,
    Collect,
    Compute,
    Filter,
    Gather,
    GeoRange,
    GraphSearch,
    Limit,
    Modify,
    Result,
    Scan,
    Sort,
    Step,
    Subplan,
    Unnest,
    Window,
)
from themis_server.query.planner.used_indexes import is_full_scan
from themis_server.query.spill.space import FIRST_CHECK
from themis_server.query.tree import Binary


class BlockWriter(LoopWriter):
    """Generates the function for one query or subquery."""

    _is_counted = False
    """Whether a SORT has computed `full_count`."""

    def branch(self, steps: tuple[Step, ...], source: str = "") -> FunctionBuilder:
        """See `LoopWriter`."""
        is_output = self._is_output and steps[-1] is self.steps[-1]
        other = BlockWriter(self.write, self._projections, Block(steps=steps), is_output=is_output)
        other._live, other.carried = list(self._live), list(self.carried)
        return other.function(source)

    def function(self, source: str = "") -> FunctionBuilder:
        """Return the function that yields the block's rows; `source` is the head of a loop over its input rows."""
        write, outer, computed, profiler = self.write, self.write.function, self.write.computed, self._profiler
        wrapper = FunctionBuilder(write.name("q"))
        self.wrapper = wrapper
        write.function = FunctionBuilder(write.name("w"))
        write.function.repeats = self.repeats
        if source:
            write.function.loop(source)
        for at, step in enumerate(self.steps):
            self._at = at - 1  # the step's own inputs must stay live
            if write.reads_ahead and not write.is_speculative:
                emit_read_ahead(self, at)
            emit_batched_calls(self, step)
            self._at = at
            self._step(step)
            if write.is_speculative and isinstance(step, Scan | Unnest | GraphSearch):
                write.function.line("run.scatter.step()")
            if profiler is not None and not isinstance(step, Result) and not self._stops_early(step):
                self._split_function()
        if not isinstance(self.steps[-1], Result):
            write.function.line("if False: yield")
        wrapper.functions.append(write.function)
        rows = f"{write.function.name}()"
        wrapper.line(f"return {self._profiled(rows) if isinstance(self.steps[-1], Result) else rows}")
        write.function, write.computed = outer, computed
        return wrapper

    def _step(self, step: Step) -> None:
        write = self.write
        if isinstance(step, Limit | Collect | Result) or (isinstance(step, Sort) and not step.is_incremental):
            emit_deductions(self, step)
        match step:
            case Scan():
                self._scan(step)
            case Gather():
                self._gather(step)
            case Unnest(variable, source):
                self._reserve_loop()
                if write.function.loops or not isinstance(source, Subplan):
                    self.read(source)
                write.function.loop(f"for {self.local(variable)} in {self._source(step)}")
            case GraphSearch():
                self._reserve_loop()
                emit_graph_search(self, step, self._projections)
            case Filter(condition) if is_enforced(self.steps[: self._at], condition) or self._is_applied(step):
                pass
            case Filter():
                emit_filter(self, step)
            case Compute(variable, value):
                self.read(value)
                expression = write.value(value)
                write.function.line(f"{(name := self.local(variable))} = {expression}")
                if step.is_full_count:
                    write.function.prologue("run.stats.full_count = 0")
                    write.function.line(f"run.stats.full_count = {name}")
                if not write.function.has_looped:
                    self._invariant.add(name)
            case Sort():
                self._sort(step)
            case Limit():
                self._limit(step)
            case Collect():
                emit_collect(self, step)
            case Window():
                self._window(step)
            case Modify():
                emit_modify(self, step)
            case Result():
                self._result(step)

    def _scan(self, step: Scan) -> None:
        write = self.write
        self._reserve_loop()
        equalities = key_equalities(self, step)
        self.applied_filters += equalities
        entity, read = self.entity(step)
        collection = write.constant(step.collection)
        is_search = step.knn is not None or step.fulltext is not None
        keys = write.name("t") if is_search and step.key is not None else ""
        if step.key is not None:
            source = emit_key_lookup(self, step, equalities, keys)
        elif is_search and write.is_speculative:
            source = "()"  # a search sends no probes that could be read ahead
        elif step.build_keys:
            source = emit_probe(self, step)
        elif write.function.repeats and not step.is_volatile:
            source = write.once(f"CachedScan(run, {collection}, {read})")
        else:
            # When profiling, predicates are not pushed into the scan: the row counts would miss what they drop.
            tests = self.pushed_predicates(step) if self._profiler is None else ""
            options = emit_scan_options(self, step, entity) if self._profiler is None else ""
            source = f"scan_collection(run, {collection}, {read}{tests}{options}{emit_semi_joins(self, step)})"
        if self._profiler is not None and step.key is None and not is_full_scan(step):
            source = (
                f"(run.report_change('fell back to a {'hash join' if step.build_keys else 'full scan'}') or {source})"
            )
        if step.order is not None:
            index, descends = write.constant(step.order.index), step.order.descending
            self._incremental_sort = write.once(
                f"IncrementalSort(run, {index}, {step.order.fields}, descends={descends})"
            )
            source = f"({self._incremental_sort}.scan({collection}, {read}) or {source})"
        write.scores.pop(step.variable.id, None)
        if is_search and not write.is_speculative:
            source = emit_search(self, step, keys, source)
        elif isinstance(step.index_range, GeoRange):
            search = emit_geo_scan(self, step.index_range, collection, read)
            source = f"({write.attempted(search, 'None', step.index_range)} or {source})"
        elif step.index_range is not None:
            source = f"({emit_index_scan(self, step, step.index_range, collection, read)} or {source})"
        if not self._at:
            constants = [one for one in following_conditions(self.steps, 0) if is_constant(one) and not may_fail(one)]
            self.applied_filters += constants
            if constants:
                source = f"({source} if {' and '.join(map(write.truth, constants))} else ())"
        write.bindings[step.variable.id] = entity
        self._live.append(step.variable.id)
        score, self.row_score = self.row_score, ""
        target = f"{entity.target().removesuffix(', ')}, {score}" if score else entity.target()
        write.function.loop(f"for {target}{self.row_weight} in {source}")

    def _gather(self, step: Gather) -> None:
        decode = self.write.constant(row_decoder(step.kinds))
        arguments = f"run, {decode}, profiler, may_end_early={self.may_end_early()}"
        rows = f"gather_rows({arguments})"
        if step.order is not None:
            rows = f"merge_rows({arguments}, keys={step.order.fields}, descends={step.order.descending})"
        self.loop_over([self.local(variable) for variable in step.variables], rows)

    def _source(self, step: Unnest) -> str:
        write, source = self.write, step.source
        if isinstance(source, Binary) and source.operator == "..":
            return f"span({write.value(source.left)}, {write.value(source.right)})"
        if isinstance(source, Subplan):
            return write.rows(source)
        return write.loop_source(source, step.at, lambda: loop_hints(write, step, self.later_steps()))

    def _sort(self, step: Sort) -> None:
        keys = [key.value for key in step.keys]
        self.read(*keys)
        columns = [self.write.value(key) for key in keys]
        ordering = f"({''.join([f'{key.descending}, ' for key in step.keys])})"
        if self._incremental_sort or step.is_incremental:
            batch = f"{self.demands.popitem()[0]}.batch, " if step.is_incremental else ""
            sort, names, self._incremental_sort = self._incremental_sort, self.live_names(), ""
            self.write.function.line(f"yield {batch}({''.join([f'{column}, ' for column in (*columns, *names)])})")
            rows = self._next_function()
            rows = f"sort_batches(run, {rows}, {ordering})" if batch else f"{sort}.sort({rows})"
            self.loop_over([*["_"] * len(columns), *names], rows)
            return
        trimming = []
        if (limit := self._count_before_sort() if step.limit is None else step.limit) is not None:
            ordering += f", {limit}"
            descending = step.keys[0].descending
            trimming.append(self._top_k_pruning(columns, ordering, descending=descending, rows_max=3 * limit))
        rows, carried = self.buffer(columns, f"{ordering}, warns=True", *trimming)
        self.loop_over([*["_"] * len(columns), *carried], rows)

    def _count_before_sort(self) -> int | None:
        """Compute the `full_count` of a LIMIT that follows this sort, if any. Return how many rows that LIMIT needs."""
        match self.steps[self._at + 1 :]:
            case [Limit(full_count=True, offset=offset, count=int(count)), *_] if not has_effect(self.steps[self._at]):
                if not any(map(has_writing_subquery, self.steps[: self._at + 1])):
                    self._is_counted = True
                    self.write.function.prologue("run.stats.full_count = 0")
                    self.write.function.line("run.stats.full_count += 1")
                    return offset + count
        return None

    def _top_k_pruning(self, columns: list[str], ordering: str, *, descending: bool, rows_max: int) -> str:
        """Generate the pruning of a top-k sort: trim the buffer periodically, and skip rows beyond the k-th."""
        function, kind, last, first = self.write.function, *[self.write.name("t") for _ in range(3)]
        function.prologue(f"{kind} = {last} = None")
        beyond = "<" if descending else ">"
        if len(columns) == 1:
            beyond += "="
        key = f"(time_key({first}) if {kind} is str else {first})"
        function.line(f"if ({first} := {columns[0]}).__class__ is {kind} and {key} {beyond} {last}: continue")
        columns[0] = first
        return (
            f"if len(@) > {rows_max} + TOP_K_SLACK: @[:] = sort_rows(run, @, {ordering}); {kind}, {last} = last_key(@)"
        )

    def _window(self, step: Window) -> None:
        write = self.write
        values = [aggregate.value for aggregate in step.aggregates if aggregate.value is not None]
        self.read(*values, step.of)
        columns = [] if step.of is None else [write.value(step.of)]
        columns += ["1" if aggregate.value is None else write.value(aggregate.value) for aggregate in step.aggregates]
        rows, carried = self.buffer(columns, "()")
        names = [self.local(aggregate.variable) for aggregate in step.aggregates]
        aggregates = "".join([f"{aggregate.aggregate!r}, " for aggregate in step.aggregates])
        call = "rows_window" if step.of is None else "range_window"
        self.loop_over(
            [*names, *carried], f"{call}(run, {rows}, ({aggregates}), {step.preceding!r}, {step.following!r})"
        )

    def _limit(self, step: Limit) -> None:
        self._ensure_loop()
        function = self.write.function
        counter = self.write.name("n")
        function.prologue(f"{counter} = 0")
        function.line(f"{counter} += 1")
        if step.full_count and not self._is_counted:
            function.prologue("run.stats.full_count = 0")
            function.line(f"run.stats.full_count = {counter}")
        if step.offset:
            if self.skipped:
                function.line(f"if {counter} == 1: {counter} += {self.skipped}")
                self.skipped = ""
            function.line(f"if {counter} <= {step.offset}: continue")
        if step.count is None:
            return
        end = step.offset + step.count
        if not self._stops_early(step):
            function.line(f"if {counter} > {end}: continue")
            return
        self._split_function(f"if {counter} == {end}: return")

    def _stops_early(self, step: Step) -> bool:
        """Whether a step is a LIMIT that stops its input early, and so ends in a generator."""
        if not isinstance(step, Limit) or not step.count or step.full_count:
            return False
        return not any(map(has_writing_subquery, self.steps[: self._at]))

    def _result(self, step: Result) -> None:
        write = self.write
        is_output = self._is_output and not step.distinct
        self.read(step.value, is_output=is_output)
        function = write.function
        if step.groupings:
            function.line(f"yield {write.value(step.value)}, {self.row_weight or 1}")
            return
        if not step.distinct:
            function.line(f"yield {write.output(step.value) if is_output else write.value(step.value)}")
            return
        values, seen, value, check_at = [write.name(kind) for kind in "ggtn"]
        make = f"DistinctValues(run, {write.constant(step.form)})"
        function.prologue(f"{values} = {make}; {seen} = {values}.seen; {check_at} = {FIRST_CHECK}")
        function.line(f"{value} = {write.value(step.value)}")
        function.line(f"if not {seen}.add({f'{values}.canonical({value})' if step.form else value}): continue")
        function.line(f"if len({seen}) >= {check_at} and not ({check_at} := {values}.admit({value})): continue")
        function.line(f"yield {value}")
        function.close_loops()
        function.line(f"yield from {values}.deferred()")
