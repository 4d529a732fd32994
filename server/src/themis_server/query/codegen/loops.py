"""What the generators of all steps share: the open loops of a block, and the variables that its rows carry.

A pipeline breaker (SORT, COLLECT) materializes its input, closes the loops and opens a new one over its output. A LIMIT
or a join by key ends the current function as a generator, from which the next loop pulls rows. So does every fifteenth
loop, because Python allows only twenty nested blocks.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from typing import Final

from themis_server.query.codegen.bindings import DocumentBinding, LocalBinding
from themis_server.query.codegen.expressions import ExpressionWriter
from themis_server.query.codegen.function import ONCE, FunctionBuilder
from themis_server.query.documents.decoding import DocumentReader, FieldReader, decoder
from themis_server.query.execution.profiling import Profiler
from themis_server.query.optimizer.scans import following_conditions
from themis_server.query.planner.analysis import (
    conjuncts,
    single_attribute,
)
from themis_server.query.planner.projection import Projection, Use, projections_of, variable_uses
from themis_server.query.planner.steps import (
    Block,
    Collect,
    Filter,
    Limit,
    Modify,
    Scan,
    Sort,
    Step,
    Variable,
)
from themis_server.query.spill.space import FIRST_CHECK
from themis_server.query.store import Collection
from themis_server.query.tree import Node

_LOOPS_MAX: Final = 15


class LoopWriter(ABC):
    """The open loops of one query or subquery, and the variables that are live in them."""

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
        self.wrapper: FunctionBuilder
        """The function that returns the block's rows, and holds the generators into which its loops are split."""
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

    @abstractmethod
    def branch(self, steps: tuple[Step, ...], source: str = "") -> FunctionBuilder:
        """Return a function that runs other steps on the current row, or on those of a loop with the head `source`."""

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
