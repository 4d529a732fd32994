"""Generates nested loops for the steps of a block. Rows flow inwards without a function call per step.

A pipeline breaker (SORT, COLLECT) materializes its input, closes the loops and opens a new one over its output. A LIMIT
or a join by key ends the current function as a generator, from which the next loop pulls rows. So does every fifteenth
loop, because Python allows only twenty nested blocks.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Final

from themis_server.query.codegen.aggregation import emit_collect
from themis_server.query.codegen.bindings import DocumentBinding, LocalBinding
from themis_server.query.codegen.expressions import ExpressionWriter
from themis_server.query.codegen.filters import emit_filter
from themis_server.query.codegen.full_scans import emit_scan_options
from themis_server.query.codegen.function import ONCE, FunctionBuilder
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
from themis_server.query.codegen.modifications import emit_modify
from themis_server.query.codegen.read_ahead import emit_read_ahead
from themis_server.query.codegen.searches import emit_search
from themis_server.query.codegen.windows import emit_window
from themis_server.query.documents.decoding import DocumentReader, FieldReader, decoder
from themis_server.query.execution.gather import row_decoder
from themis_server.query.execution.profiling import Profiler
from themis_server.query.optimizer.scans import following_conditions
from themis_server.query.planner.analysis import (
    conjuncts,
    has_writing_subquery,
    is_constant,
    single_attribute,
)
from themis_server.query.planner.effects import has_effect, may_fail
from themis_server.query.planner.projection import Projection, Use, projections_of, variable_uses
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
    Variable,
    Window,
)
from themis_server.query.planner.used_indexes import is_full_scan
from themis_server.query.spill.space import FIRST_CHECK
from themis_server.query.store import Collection
from themis_server.query.tree import Binary, Node

_LOOPS_MAX: Final = 15


class BlockWriter:
    """Generates the function for one query or subquery."""

    def __init__(
        self,
        write: ExpressionWriter,
        needs: dict[int, Projection],
        block: Block,
        *,
        is_output: bool,
        profiler: Profiler | None = None,
        count: Callable[[Collection], int] | None = None,
    ) -> None:
        """Create the writer.

        Args:
            write: generates expressions.
            needs: the projection of each variable over the entire plan.
            block: the block to generate.
            is_output: whether its rows go into the query result unchanged.
            profiler: collects each step's rows and time, when profiling.
            count: returns the size of a collection. Without it, hash joins and `DOCUMENT` never read rows ahead.
        """
        self.count = count
        self.write = write
        self._projections = needs
        self.steps = block.steps
        self._is_output = is_output
        self.repeats = write.function.repeats
        """Whether the block may run several times, as a subquery does for each outer row."""
        self._profiler = profiler
        self._at = 0
        self.sort_buffer = ""
        """The name of the next SORT's input list, if a geo search watches its length to stop early."""
        self.demands: dict[str, tuple[Variable, int]] = {}
        """The variable and limit of each ordered scan or search that awaits its consumer, by its `Demand`'s name."""
        self.row_weight = ""
        """The name of the number of rows that the current one stands for in the next COLLECT; empty: one."""
        self.row_score = ""
        """The name for the last value in the rows of the current scan: their score, if an index has given it."""
        self.carried: list[str] = []
        """The names of such scores, which stay live with their documents."""
        self.skipped = ""
        """The expression for the rows of the next LIMIT's offset that an ordered scan has left out."""
        self._incremental_sort = ""
        """The name of the next SORT's `IncrementalSort`, if it streams."""
        self._is_counted = False
        """Whether a SORT has computed `full_count`."""
        self.applied_filters: list[Node] = []
        """Conditions that need no code: constant ones, evaluated before the first scan, and those of key joins."""
        self._live: list[int] = []
        """The live variables that this block has defined."""
        self._invariant: set[str] = set()
        """The names that the block sets before its first loop. They stay valid, so no row holds them."""
        self._documents: dict[int, tuple[DocumentBinding, str]] = {}
        self.counters: dict[int, str] = {}
        """By variable, the index scanners that may return empty rows in place of documents that pass the filters."""
        self.matched: dict[int, str] = {}
        """By the `id()` of a condition, the test that skips it for a row that a full-text index has decided."""
        self.hash_tables: dict[int, str] = {}
        """The Python name of each join's hash table, by the id of its scan variable."""

    def sibling(self, steps: tuple[Step, ...]) -> BlockWriter:
        """Return a writer for other steps over the rows that reach the current one."""
        is_output = self._is_output and steps[-1] is self.steps[-1]
        other = BlockWriter(self.write, self._projections, Block(steps=steps), is_output=is_output)
        other._live, other.carried = list(self._live), list(self.carried)
        return other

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
                emit_window(self, step)
            case Modify():
                emit_modify(self, step)
            case Result():
                self._result(step)

    # Shared by all steps

    def local(self, variable: Variable) -> str:
        """Bind a variable to a new Python name."""
        name = f"v{variable.id}"
        self.write.bindings[variable.id] = LocalBinding(name)
        self._live.append(variable.id)
        return name

    def _ensure_loop(self) -> None:
        """Open a single-iteration loop if none is open, since a query need not begin with FOR."""
        if not self.write.function.loops:
            self.write.function.loop(ONCE)

    def read(self, *nodes: Node | None, is_output: bool = False, in_loop: bool = True) -> None:
        """Decode the parts of documents that the expressions use, unless they are already decoded."""
        if in_loop:
            self._ensure_loop()
        uses = [use for node in nodes if node is not None for use in variable_uses(node, is_output=is_output)]
        for variable, needs in projections_of(uses).items():
            entity = self.write.bindings.get(variable)
            if not isinstance(entity, DocumentBinding):
                continue
            line = self.write.function.line
            if entity.needs_document(needs) and not entity.has_document:
                line(f"{entity.document} = {entity.documents}.whole({entity.uuid}, {entity.stored})")
                entity.has_document = True
            elif needs.fields and not entity.has_document and not entity.has_fields:
                line(f"{entity.fields} = r{entity.documents}{variable}({entity.stored})")
                entity.has_fields = True

    def earlier_steps(self) -> Sequence[Step]:
        """Return the steps before the current one."""
        return self.steps[: self._at]

    def later_steps(self) -> Sequence[Step]:
        """Return the steps after the current one."""
        return self.steps[self._at + 1 :]

    def later_uses(self) -> list[Use]:
        """Return the variable uses of the remaining steps."""
        found: list[Use] = []
        for step in self.later_steps():
            if not self._is_applied(step):
                found += variable_uses(step, is_output=self._is_output)
        return found

    def _is_applied(self, step: Step) -> bool:
        return isinstance(step, Filter) and any(step.condition is one for one in self.applied_filters)

    def may_end_early(self) -> bool:
        """Whether a LIMIT, here or in an enclosing block, may stop the current loop before its last row."""
        for step in self.later_steps():
            if isinstance(step, Limit | Sort | Collect | Modify):
                return isinstance(step, Limit) or bool(self.demands or self.sort_buffer or self._incremental_sort)
        return self.repeats or not self._is_output

    @property
    def is_profiled(self) -> bool:
        """Whether the code counts the rows of each step."""
        return self._profiler is not None

    def row_batches(self) -> str:
        """Return the expression for the `RowBatches` of an operator at the current step."""
        wanted = min([limit for _, limit in self.demands.values()], default=0)
        return f"RowBatches(run, may_end_early={self.may_end_early()}, wanted={wanted})"

    def live_names(self) -> list[str]:
        """Return the Python names that a row must carry to later steps, and drop the block's other variables."""
        needs = projections_of(self.later_uses())
        live = [variable for variable in self._live if variable in needs]
        names = sorted({name for variable in live for name in self.write.bindings[variable].names(needs[variable])})
        for variable in live:
            self.write.bindings[variable].retain(frozenset(names))
        self._live = live
        return [name for name in dict.fromkeys([*names, *self.demands, *self.carried]) if name not in self._invariant]

    def varies_by_row(self, variable: int, name: str) -> bool:
        """Whether a Python name of a variable is lost when the loops are closed."""
        return variable in self._live and name not in self._invariant

    def materialize(self, columns: Sequence[str], *after: str) -> tuple[str, list[str]]:
        """Materialize rows of the given columns and the live names in a list, and close the loops.

        Args:
            columns: Python expressions.
            after: lines to run after each row, in which `@` stands for the list.

        Returns: the name of the list, and the names that follow the columns in a row.
        """
        function = self.write.function
        self._ensure_loop()
        names = self.live_names()
        rows = self.sort_buffer or self.write.name("r")
        if not self.sort_buffer:
            function.prologue(f"{rows} = []")
        self.sort_buffer = ""
        function.line(f"{rows}.append(({''.join([f'{column}, ' for column in (*columns, *names)])}))")
        for line in after:
            function.line(line.replace("@", rows))
        function.close_loops()
        return rows, names

    def buffer(
        self, columns: Sequence[str], options: str, *after: str, weight: int = 1, is_write: bool = False
    ) -> tuple[str, list[str]]:
        """Like `materialize`, in a `RowBuffer` with these options, which spills. For `weight` see `MemoryWatch`."""
        buffer, check_at = self.write.name("r"), self.write.name("n")
        check = f"if len(@) >= {check_at}: {check_at} = {buffer}.check({weight})"
        if is_write:
            check += f"; run.on_write_input and run.on_write_input(len({buffer}))"
        rows, names = self.materialize(columns, *after, check)
        self.write.function.prologue(f"{buffer} = RowBuffer(run, {options}, rows={rows}); {check_at} = {FIRST_CHECK}")
        return buffer, names

    def end_rows(self) -> None:
        """Close the loops, and drop the block's variables."""
        self.write.function.close_loops()
        self._live, self.carried = [], []

    def loop_over(self, targets: Sequence[str], rows: str) -> None:
        """Open a loop over rows."""
        self.write.function.loop(f"for {''.join([f'{target}, ' for target in targets]) or '_'} in {rows}")

    def _split_function(self, after: str = "") -> None:
        """End the current function as a generator, and continue in a new one that consumes its rows.

        `after` is a line to run after each yield.
        """
        function = self.write.function
        names = self.live_names()
        function.line(f"yield ({''.join([f'{name}, ' for name in names])})")
        if after:
            function.line(after)
        self.loop_over(names, self._profiled(self._next_function()))

    def pipe(self, value: str, operator: str, carried: Sequence[str] = ()) -> str:
        """Pass the rows through an operator that maps an iterator of (value, row) to one of (result, row).

        A row has the live names and those `carried`. Returns the name of the result.
        """
        row, result = f"({''.join([f'{name}, ' for name in (*self.live_names(), *carried)])})", self.write.name("t")
        self.write.function.line(f"yield {value}, {row}")
        self.loop_over([result, row], f"{operator}({self._next_function()})")
        return result

    def _next_function(self) -> str:
        """Begin a new function, and return a call of the finished one."""
        finished, self.write.function = self.write.function, FunctionBuilder(self.write.name("w"))
        self.wrapper.functions.append(finished)
        for name in sorted(self._invariant):
            finished.prologue(f"nonlocal {name}")
            self.wrapper.prologue(f"{name} = None")
        return f"{finished.name}()"

    def _profiled(self, rows: str) -> str:
        """Wrap a row source so that it is counted and timed, when profiling."""
        if self._profiler is None or (number := self._profiler.numbers.get(id(self.steps[self._at]))) is None:
            return rows
        self._profiler.rows[number] = 0
        return f"profile_step(profiler, {number}, {rows})"

    def _reserve_loop(self) -> None:
        """Start a new function if this one cannot nest another loop."""
        if self.write.function.loops >= _LOOPS_MAX:
            # The current step's own inputs must stay live too.
            self._at -= 1
            self._split_function()
            self._at += 1

    # Steps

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

    def pushed_predicates(self, step: Scan) -> str:
        """Generate the scan argument with the single-attribute predicates that can be pushed into it."""
        entity, _ = self.entity(step)
        positions = entity.positions
        if not entity.is_projected or positions is None:
            return ""
        found = ""
        for name, condition in self._attribute_predicates(step):
            found += f"({positions[name]}, {self._predicate(entity.fresh_copy(), step.variable.id, name, condition)}), "
        return f", ({found})" if found else ""

    def _attribute_predicates(self, step: Scan) -> Iterator[tuple[str, Node]]:
        """Yield (attribute, predicate) for each single-attribute predicate after a scan."""
        at = next(at for at, other in enumerate(self.steps) if other is step)
        for following in following_conditions(self.steps, at):
            for condition in conjuncts(following):
                name = single_attribute(condition, step.variable.id)
                if name is not None:
                    yield name, condition

    def entity(self, step: Scan) -> tuple[DocumentBinding, str]:
        """Return the binding of a scan's variable, and the Python name of its row decoder."""
        variable = step.variable.id
        if variable not in self._documents:
            self._documents[variable] = self._entity(step)
        return self._documents[variable]

    def _entity(self, step: Scan) -> tuple[DocumentBinding, str]:
        write, variable = self.write, step.variable.id
        documents = write.constant(DocumentReader(step.collection), "c")
        if not write.reads_used_attributes:
            return DocumentBinding(variable, documents, None), "as_stored"
        # A join by key checks `_key` itself, so that condition does not need the stored document.
        projections = self._projections if step.key is None else projections_of(self.later_uses())
        needs = projections.get(variable, Projection())
        fields = sorted(needs.fields)
        positions = {name: at for at, name in enumerate(fields)}
        if fields and not needs.entity and not needs.whole:
            read = write.constant(FieldReader(fields, needs.vectors), "r")
            return DocumentBinding(variable, documents, positions, is_projected=True), read
        if fields:
            write.constants[f"r{documents}{variable}"] = decoder(fields, needs.vectors)
        return DocumentBinding(variable, documents, positions), "as_stored"

    def _gather(self, step: Gather) -> None:
        decode = self.write.constant(row_decoder(step.kinds))
        arguments = f"run, {decode}, profiler, may_end_early={self.may_end_early()}"
        rows = f"gather_rows({arguments})"
        if step.order is not None:
            rows = f"merge_rows({arguments}, keys={step.order.fields}, descends={step.order.descending})"
        self.loop_over([self.local(variable) for variable in step.variables], rows)

    def _predicate(self, binding: DocumentBinding, variable: int, name: str, condition: Node) -> str:
        """Generate a predicate function that takes the value of a single attribute."""
        write = self.write
        write.bindings[variable] = binding
        outer, function = write.function, FunctionBuilder(write.name("e"), binding.attribute(name) or "")
        write.function = function
        function.line(f"try: return {write.truth(condition)}")
        function.line("except MisorderedError: return True")  # the filter decides, for the rows that have the value
        write.function = outer
        write.program.functions.append(function)
        return function.name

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
