"""Steps become loops: rows pass from the outermost to the innermost, and nothing is called on their way.

A step that needs all rows at once (SORT, COLLECT) gathers them, closes the loops and opens a new one over what it
has made of them. A LIMIT ends in a generator that the next loop takes rows from, and so does every fifteenth loop, for
Python nests no more than twenty.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from themis_server.query.codegen.aggregation import Totals
from themis_server.query.codegen.bindings import Entity, Local
from themis_server.query.codegen.expressions import Expressions
from themis_server.query.codegen.function import ONCE, Function
from themis_server.query.codegen.graph import search
from themis_server.query.codegen.joins import joined, matches
from themis_server.query.codegen.modifications import change
from themis_server.query.codegen.projection import Projection, Use, projections_of, variable_uses
from themis_server.query.execution.documents import SYSTEM_ATTRIBUTES, DocumentReader, FieldReader, decoder
from themis_server.query.execution.gather import row_decoder
from themis_server.query.execution.profiling import Profiler
from themis_server.query.optimizer.key_lookup import conditions_behind
from themis_server.query.planner.analysis import conditions, has_writing_subquery, is_constant, only_attribute
from themis_server.query.planner.steps import (
    Block,
    Collect,
    Compute,
    Filter,
    Gather,
    GeoRange,
    GraphSearch,
    IndexRange,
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
from themis_server.query.tree import Binary, Node

_LOOPS_MAX: Final = 15


class BlockWriter:
    """Writes the function of one query or subquery."""

    def __init__(
        self,
        write: Expressions,
        needs: dict[int, Projection],
        block: Block,
        *,
        answers: bool,
        measures: Profiler | None = None,
    ) -> None:
        """Prepare.

        Args:
            write: writes expressions.
            needs: what the whole plan needs of each variable.
            block: what to write.
            answers: whether its rows go into the answer as they are.
            measures: what is to be told how many rows each step gives, and how long it takes.
        """
        self.write = write
        self._needs = needs
        self.steps = block.steps
        self._answers = answers
        self._repeats = write.function.repeats
        """Whether it may be run several times, as a subquery is for each row of another."""
        self._measures = measures
        self._at = 0
        self._awaited = ""
        """The list that the next SORT fills, if whoever reads documents looks at how many it has."""
        self._checked: list[Node] = []
        """Constant conditions behind the first scan: they are evaluated once, before anything is read."""
        self._mine: list[int] = []
        """Variables that this block has made and that its later steps can use."""
        self._entities: dict[int, tuple[Entity, str]] = {}
        self.tables: dict[int, str] = {}
        """The names of what has collections in memory, by the variables of their documents."""

    def function(self) -> Function:
        """Return a function that gives the rows of the block."""
        write, outer, measures = self.write, self.write.function, self._measures
        whole = Function(write.name("q"))
        self._whole = whole
        write.function = Function(write.name("w"))
        write.function.repeats = self._repeats
        for at, step in enumerate(self.steps):
            self._at = at
            self._step(step)
            if measures is not None and not isinstance(step, Result) and not self._stops_early(step):
                self._cut()
        if not isinstance(self.steps[-1], Result):
            write.function.line("if False: yield")
        whole.functions.append(write.function)
        rows = f"{write.function.name}()"
        whole.line(f"return {self._measured(rows) if isinstance(self.steps[-1], Result) else rows}")
        write.function = outer
        return whole

    def _step(self, step: Step) -> None:
        write = self.write
        match step:
            case Scan():
                self._scan(step)
            case Gather():
                self._gathered(step)
            case Unnest(variable, source):
                self._room()
                if write.function.loops or not isinstance(source, Subplan):
                    self.read(source)
                write.function.loop(f"for {self.local(variable)} in {self._source(source, step.at)}")
            case GraphSearch():
                self._room()
                search(self, step, self._needs)
            case Filter(condition) if self._is_met(condition) or any(condition is one for one in self._checked):
                pass
            case Filter(condition):
                self.read(condition)
                write.function.line(f"if not {write.truth(condition)}: continue")
            case Compute(variable, value):
                self.read(value)
                expression = write.value(value)
                write.function.line(f"{self.local(variable)} = {expression}")
            case Sort():
                self._sort(step)
            case Limit():
                self._limit(step)
            case Collect():
                self._collect(step)
            case Window():
                self._window(step)
            case Modify():
                change(self, step)
            case Result():
                self._result(step)

    # What steps share

    def local(self, variable: Variable) -> str:
        """Give a variable a Python name of its own."""
        name = f"v{variable.id}"
        self.write.bindings[variable.id] = Local(name)
        self._mine.append(variable.id)
        return name

    def _in_loop(self) -> None:
        """Open a loop over one row where there is none: a query need not begin with FOR."""
        if not self.write.function.loops:
            self.write.function.loop(ONCE)

    def read(self, *nodes: Node | None, answers: bool = False, in_loop: bool = True) -> None:
        """Read from documents what expressions are about to use, if it was not read before."""
        if in_loop:
            self._in_loop()
        uses = [use for node in nodes if node is not None for use in variable_uses(node, answers=answers)]
        for variable, needs in projections_of(uses).items():
            entity = self.write.bindings.get(variable)
            if not isinstance(entity, Entity):
                continue
            line = self.write.function.line
            if entity.wants_document(needs) and not entity.has_document:
                line(f"{entity.document} = {entity.documents}.whole({entity.uuid}, {entity.stored})")
                entity.has_document = True
            elif needs.fields and not entity.has_document and not entity.has_fields:
                line(f"{entity.fields} = r{entity.documents}{variable}({entity.stored})")
                entity.has_fields = True

    def later(self) -> list[Use]:
        """Return what the steps after this one use."""
        found: list[Use] = []
        for step in self.steps[self._at + 1 :]:
            found += variable_uses(step, answers=self._answers)
        return found

    def going_on(self) -> list[str]:
        """Return the Python names that later steps need, and forget the others of this block."""
        needs = projections_of(self.later())
        mine = [variable for variable in self._mine if variable in needs]
        names = sorted({name for variable in mine for name in self.write.bindings[variable].names(needs[variable])})
        for variable in mine:
            self.write.bindings[variable].passed(frozenset(names))
        self._mine = mine
        return names

    def gather(self, columns: Sequence[str], trimming: str = "") -> tuple[str, list[str]]:
        """Gather rows of some columns and of what goes on, and close the loops.

        Args:
            columns: expressions.
            trimming: a line to be run after each row, in which `@` stands for the list of rows.

        Returns: the name of the list, and the Python names that go on.
        """
        function = self.write.function
        self._in_loop()
        names = self.going_on()
        rows = self._awaited or self.write.name("r")
        if not self._awaited:
            function.first(f"{rows} = []")
        self._awaited = ""
        function.line(f"{rows}.append(({''.join([f'{column}, ' for column in (*columns, *names)])}))")
        if trimming:
            function.line(trimming.replace("@", rows))
        function.leave()
        return rows, names

    def through(self, targets: Sequence[str], rows: str) -> None:
        """Open a loop over rows."""
        self.write.function.loop(f"for {''.join([f'{target}, ' for target in targets]) or '_'} in {rows}")

    def _cut(self, after: str = "") -> None:
        """End the function at hand as a generator, and go on in a new one that takes its rows.

        `after` is a line that is run when a row was taken.
        """
        write, function = self.write, self.write.function
        names = self.going_on()
        function.line(f"yield ({''.join([f'{name}, ' for name in names])})")
        if after:
            function.line(after)
        self._whole.functions.append(function)
        write.function = Function(write.name("w"))
        self.through(names, self._measured(f"{function.name}()"))

    def _measured(self, rows: str) -> str:
        """Have rows counted and timed, if the plan is being measured; return where they come from."""
        if self._measures is None:
            return rows
        number = self._measures.numbers[id(self.steps[self._at])]
        self._measures.rows[number] = 0
        return f"measured(measures, {number}, {rows})"

    def _room(self) -> None:
        """See to it that one more loop can be opened."""
        if self.write.function.loops >= _LOOPS_MAX:
            # What the step itself uses has to go on, too.
            self._at -= 1
            self._cut()
            self._at += 1

    # Steps

    def _scan(self, step: Scan) -> None:
        write = self.write
        self._room()
        entity, read = self.entity(step)
        collection = write.constant(step.collection)
        if step.key is not None:
            self.read(step.key)
            keyed = f"Keyed(run, {collection}, {read})"
            source = f"{keyed if step.is_volatile else write.once(keyed)}({write.value(step.key)})"
        elif step.build_keys:
            source = joined(self, step)
        elif write.function.repeats and not step.is_volatile:
            source = write.once(f"Repeated(run, {collection}, {read})")
        else:
            # Rows that are dropped while they are read would be missed by the scan and by the filters that they pass.
            tests = self.tests(step) if self._measures is None else ""
            source = f"scanned(run, {collection}, {read}{tests}{matches(self, step)})"
        if step.knn is not None:
            source = f"({self._nearest(step, collection, read)} or {source})"
        if step.fulltext is not None:
            source = f"({self._worded(step, collection, read)} or {source})"
        if isinstance(step.index_range, GeoRange):
            source = f"({self._around(step.index_range, collection, read)} or {source})"
        elif step.index_range is not None:
            source = (
                f"({self._within(step.index_range, collection, read, is_joined=bool(step.build_keys))} or {source})"
            )
        if not self._at:
            self._checked = list(filter(is_constant, conditions_behind(self.steps, 0)))
            if self._checked:
                source = f"({source} if {' and '.join(map(write.truth, self._checked))} else ())"
        write.bindings[step.variable.id] = entity
        self._mine.append(step.variable.id)
        write.function.loop(f"for {entity.target()} in {source}")

    def _nearest(self, step: Scan, collection: str, read: str) -> str:
        """Write what gives the documents with the nearest vectors first, or None."""
        write, nearest = self.write, step.knn
        assert nearest is not None
        self._awaited = write.once("[]")
        recall = "1.0" if nearest.options is None else f"recall_of({write.value(nearest.options)})"
        near = f"{write.value(nearest.target)}, {nearest.attribute!r}, {nearest.metric!r}, {nearest.limit}, {recall}"
        entity, _ = self.entity(step)
        tests = ""
        for name, condition in self._of_one(step):
            if name not in SYSTEM_ATTRIBUTES:
                alone = Entity(step.variable.id, entity.documents, {name: 0})
                tests += f"({name!r}, {self._test(alone, step.variable.id, name, condition)}), "
        return f"nearest_first(run, {collection}, {read}, {self._awaited}, {near}, ({tests}))"

    def _worded(self, step: Scan, collection: str, read: str) -> str:
        """Write what gives the documents that have some words, or None."""
        write, worded = self.write, step.fulltext
        assert worded is not None
        wanted = write.value(worded.query)
        if worded.formula is None or worded.weights is None:
            return f"worded(run, {collection}, {read}, {wanted})"
        self._awaited = write.once("[]")
        best = f"{write.value(worded.formula)}, {write.value(worded.weights)}, {self._awaited}, {worded.limit}"
        return f"worded(run, {collection}, {read}, {wanted}, {best})"

    def _around(self, around: GeoRange, collection: str, read: str) -> str:
        """Write what gives the documents at a place, or None."""
        write = self.write
        self.read(around.shape, around.radius, in_loop=False)
        where = f"run, {collection}, {read}, {write.constant(around.index)}, {write.value(around.shape)}"
        if around.limit is not None:
            self._awaited = write.once("[]")
            return f"nearest_places({where}, {self._awaited}, {around.limit}, is_plain={around.measure == 'DISTANCE'})"
        return f"touching({where})" if around.radius is None else f"around({where}, {write.value(around.radius)})"

    def _within(self, within: IndexRange, collection: str, read: str, *, is_joined: bool) -> str:
        """Write a look-up by an index: it gives None where all of the collection has to be read."""
        write = self.write
        for one in (within, *within.alternatives):
            self.read(*one.equal, one.low, one.high, in_loop=False)
        index = write.constant(within.index)
        found = write.once(f"Indexed(run, {collection}, {read}, {index}, is_joined={is_joined})")
        if within.limit is not None:
            self._awaited = write.once("[]")
            return (
                f"{found}.first({self._awaited}, {within.limit}, {self._asked(within)}, descends={within.descending})"
            )
        rivals = "".join([f"({write.constant(rival.index)}, {self._asked(rival)}), " for rival in within.alternatives])
        return f"{found}.found({self._asked(within)}, ({rivals}))"

    def _asked(self, within: IndexRange) -> str:
        """Write what an index is asked for: values of its first fields, and two bounds."""
        write = self.write
        equal = [
            f"members({write.value(value)})" if many else f"[{write.value(value)}]"
            for value, many in zip(within.equal, within.is_list, strict=True)
        ]
        low, high = ["None" if bound is None else f"({write.value(bound)},)" for bound in (within.low, within.high)]
        return f"[{', '.join(equal)}], {low}, {high}"

    def tests(self, step: Scan) -> str:
        """Write what single attributes have to pass by the filters behind a scan, as an argument of it."""
        entity, _ = self.entity(step)
        positions = entity.positions
        if not entity.comes_read or positions is None:
            return ""
        found = ""
        for name, condition in self._of_one(step):
            found += f"({positions[name]}, {self._test(entity.twin(), step.variable.id, name, condition)}), "
        return f", ({found})" if found else ""

    def _of_one(self, step: Scan) -> Iterator[tuple[str, Node]]:
        """Yield the conditions behind a scan that single attributes decide over, with their names."""
        at = next(at for at, other in enumerate(self.steps) if other is step)
        for following in conditions_behind(self.steps, at):
            for condition in conditions(following):
                name = only_attribute(condition, step.variable.id)
                if name is not None:
                    yield name, condition

    def entity(self, step: Scan) -> tuple[Entity, str]:
        """Return what stands for the documents of a collection, and the Python name of what makes it of them."""
        variable = step.variable.id
        if variable not in self._entities:
            self._entities[variable] = self._entity(step)
        return self._entities[variable]

    def _entity(self, step: Scan) -> tuple[Entity, str]:
        write, variable = self.write, step.variable.id
        documents = write.constant(DocumentReader(step.collection), "c")
        if not write.reads_used_attributes:
            return Entity(variable, documents, None), "as_stored"
        needs = self._needs.get(variable, Projection())
        fields = sorted(needs.fields)
        positions = {name: at for at, name in enumerate(fields)}
        if fields and not needs.entity and not needs.whole:
            return Entity(variable, documents, positions, comes_read=True), write.constant(FieldReader(fields), "r")
        if fields:
            write.constants[f"r{documents}{variable}"] = decoder(fields)
        return Entity(variable, documents, positions), "as_stored"

    def _is_met(self, condition: Node) -> bool:
        """Whether a condition is that of a join right before it, which finds only what meets it."""
        before = next((step for step in reversed(self.steps[: self._at]) if not isinstance(step, Filter)), None)
        if not isinstance(before, Scan) or before.index_range is not None:
            return False
        if isinstance(condition, Binary) and condition.operator == "==":
            sides = ((condition.left, condition.right), (condition.right, condition.left))
            if any(pair in sides for pair in zip(before.build_keys, before.probe_keys, strict=True)):
                return True
        return condition in before.build_filters

    def _gathered(self, step: Gather) -> None:
        decode = self.write.constant(row_decoder(step.kinds))
        self.through([self.local(variable) for variable in step.variables], f"gathered(run, {decode}, measures)")

    def _test(self, alone: Entity, variable: int, name: str, condition: Node) -> str:
        """Write a function from the one attribute that decides over a condition to whether it is met."""
        write = self.write
        write.bindings[variable] = alone
        outer, function = write.function, Function(write.name("e"), alone.attribute(name) or "")
        write.function = function
        function.line(f"return {write.truth(condition)}")
        write.function = outer
        write.program.functions.append(function)
        return function.name

    def _source(self, source: Node, at: int) -> str:
        write = self.write
        if isinstance(source, Binary) and source.operator == "..":
            return f"span({write.value(source.left)}, {write.value(source.right)})"
        if isinstance(source, Subplan):
            return write.rows(source)
        return f"array(run, {write.value(source)}, {at})"

    def _sort(self, step: Sort) -> None:
        keys = [key.value for key in step.keys]
        self.read(*keys)
        columns = [self.write.value(key) for key in keys]
        ordering = f"({''.join([f'{key.descending}, ' for key in step.keys])})"
        trimming = ""
        if step.limit is not None:
            ordering += f", {step.limit}"
            trimming = self._trimming(columns, ordering, descending=step.keys[0].descending, rows_max=3 * step.limit)
        rows, passed = self.gather(columns, trimming)
        self.through([*["_"] * len(columns), *passed], f"in_order(run, {rows}, {ordering})")

    def _trimming(self, columns: list[str], ordering: str, *, descending: bool, rows_max: int) -> str:
        """Let go now and then of rows that cannot be among the first; what belongs behind them is not even taken."""
        function, kind, last, first = self.write.function, *[self.write.name("t") for _ in range(3)]
        function.first(f"{kind} = {last} = None")
        behind = "<" if descending else ">"
        if len(columns) == 1:
            behind += "="
        function.line(f"if ({first} := {columns[0]}).__class__ is {kind} and {first} {behind} {last}: continue")
        columns[0] = first
        return f"if len(@) > {rows_max} + SPARE: @[:] = in_order(run, @, {ordering}); {kind}, {last} = last_of(@)"

    def _limit(self, step: Limit) -> None:
        self._in_loop()
        function = self.write.function
        counter = self.write.name("n")
        function.first(f"{counter} = 0")
        function.line(f"{counter} += 1")
        if step.full_count:
            function.first("run.stats.full_count = 0")
            function.line(f"run.stats.full_count = {counter}")
        if step.offset:
            function.line(f"if {counter} <= {step.offset}: continue")
        if step.count is None:
            return
        end = step.offset + step.count
        if not self._stops_early(step):
            function.line(f"if {counter} > {end}: continue")
            return
        self._cut(f"if {counter} == {end}: return")

    def _stops_early(self, step: Step) -> bool:
        """Whether it is a LIMIT that takes no more rows than it needs, and so ends in a generator of its own."""
        if not isinstance(step, Limit) or not step.count or step.full_count:
            return False
        return not any(map(has_writing_subquery, self.steps[: self._at]))

    def _collect(self, step: Collect) -> None:
        write = self.write
        values = [group.value for group in step.groups]
        summed = [total.value for total in step.aggregates if total.value is not None]
        members = [member.value for member in step.members]
        self.read(*values, *summed, *members, step.projection)
        function = write.function
        state, columns = write.name("g"), len(values)
        names = [write.name("t") for _ in values]
        for name, value in zip(names, values, strict=True):
            function.line(f"{name} = {write.value(value)}")
        totals = Totals(write, step)
        fresh = [*names, *totals.fresh, *(["[]"] if step.into is not None else [])]
        table = write.name("g")
        if values:
            function.first(f"{table} = {{}}")
            keys = [write.key(name) for name in names]
            key = keys[0] if len(keys) == 1 else f"({', '.join(keys)})"
            place = write.name("t")
            function.line(f"{state} = {table}.get({place} := {key})")
            function.line(f"if {state} is None: {table}[{place}] = {state} = [{', '.join(fresh)}]")
        else:
            function.first(f"{state} = [{', '.join(fresh)}]")
        for line in totals.taking(state):
            function.line(line)
        if step.into is not None:
            if step.projection is not None:
                row = write.value(step.projection)
            else:
                row = f"{{{', '.join([f'{member.name!r}: {write.value(member.value)}' for member in step.members])}}}"
            function.line(f"{state}[-1].append({row})")
        function.leave()
        self._mine = []
        function.loop(f"for {state} in groups({table}.values(), {columns})" if values else ONCE)
        for at, group in enumerate(step.groups):
            function.line(f"{self.local(group.variable)} = {state}[{at}]")
        for line in totals.giving(state, [self.local(total.variable) for total in step.aggregates]):
            function.line(line)
        if step.into is not None:
            function.line(f"{self.local(step.into)} = {state}[-1]")

    def _window(self, step: Window) -> None:
        write = self.write
        values = [total.value for total in step.aggregates if total.value is not None]
        self.read(*values, step.of)
        columns = [] if step.of is None else [write.value(step.of)]
        columns += ["1" if total.value is None else write.value(total.value) for total in step.aggregates]
        rows, passed = self.gather(columns)
        names = [self.local(total.variable) for total in step.aggregates]
        aggregates = "".join([f"{total.aggregate!r}, " for total in step.aggregates])
        call = "by_position" if step.of is None else "by_value"
        self.through([*names, *passed], f"{call}(run, {rows}, ({aggregates}), {step.preceding!r}, {step.following!r})")

    def _result(self, step: Result) -> None:
        write = self.write
        answers = self._answers and not step.distinct
        self.read(step.value, answers=answers)
        function = write.function
        if not step.distinct:
            function.line(f"yield {write.answer(step.value) if answers else write.value(step.value)}")
            return
        seen, key = write.name("g"), write.name("t")
        function.first(f"{seen} = set()")
        function.line(f"if ({key} := key_of({seen}v := {write.value(step.value)})) in {seen}: continue")
        function.line(f"{seen}.add({key})")
        function.line(f"yield {seen}v")
