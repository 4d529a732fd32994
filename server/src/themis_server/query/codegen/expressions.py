"""Generates Python expressions for plan expressions."""

from __future__ import annotations

from collections.abc import Callable
from math import inf
from typing import Any, Final

from themis_server._generated.urn import uuid_from_bytes
from themis_server.query.codegen.arrays import emit_expansion, emit_match
from themis_server.query.codegen.bindings import DocumentBinding
from themis_server.query.codegen.comparisons import TYPE_TESTS, emit_binary, emit_quantified
from themis_server.query.codegen.lookups import emit_lookups
from themis_server.query.codegen.program import ProgramWriter
from themis_server.query.codegen.scripts import emit_statement
from themis_server.query.functions.facets import CountedDocuments
from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.optimizer.searches import unplaced
from themis_server.query.planner.conversions import FormLiteral
from themis_server.query.planner.inline_checks import SizeChecks
from themis_server.query.planner.positions import LookupPosition, RowNumber, ScanPosition
from themis_server.query.planner.projection import copies_variable, selects_attributes
from themis_server.query.planner.steps import (
    AdaptiveMembership,
    Block,
    CollectionName,
    Deferred,
    DerivedValues,
    Forced,
    HopOrigin,
    IndexRange,
    OrderingCheck,
    Parameter,
    Result,
    RowKeys,
    ScriptStatement,
    Speculative,
    Spellings,
    Subplan,
    Variable,
)
from themis_server.query.store import Collection
from themis_server.query.tree import (
    Array,
    Attribute,
    Binary,
    Call,
    Current,
    Element,
    Expansion,
    Index,
    Literal,
    Match,
    Member,
    Node,
    Object,
    Quantified,
    Spread,
    Ternary,
    Unary,
)
from themis_server.query.walk import children
from themis_server.schema.sql_types import SQL_TYPES
from themis_server.storage.exact_json import ExactFloat

_BOOLS: Final = frozenset({"==", "!=", "<", "<=", ">", ">=", "IN", "NOT IN", "LIKE", "NOT LIKE", "=~", "!~"})
_FORMATTED_MAX: Final = 8
"""With more arguments, CONCAT may have to check their lengths first."""
_DEPTH_MAX: Final = 30
"""Deeper expressions are moved into functions, because Python limits the nesting of parentheses."""


class ExpressionWriter(ProgramWriter):
    """Generates expressions in the context of the current function."""

    def __init__(
        self,
        constants: dict[str, Any],
        block: Callable[[Block, bool], str],
        *,
        reads_used_attributes: bool,
        checks: SizeChecks | None = None,
    ) -> None:
        """Create the writer.

        Args:
            constants: the globals of the generated program.
            block: generates a subquery and returns its function's name.
            reads_used_attributes: whether projection pushdown is enabled.
            checks: the size checks of an inline query.
        """
        super().__init__(constants, is_inline=checks is not None)
        self.reads_used_attributes = reads_used_attributes
        self._called_once: dict[tuple[str, str], str] = {}
        self._looked_up: Collection | None = None
        """The collection whose keys the current expression gives."""
        self._block = block
        self._checks = checks
        self._depth = 0

    def value(self, node: Node) -> str:
        """Return the Python expression of a value."""
        self._depth += 1
        try:
            if self._depth % _DEPTH_MAX:
                return self._checked(node, self._value(node))
            return self.outline(lambda: self._checked(node, self._value(node)))
        finally:
            self._depth -= 1

    def _checked(self, node: Node, expression: str) -> str:
        size_max = None if self._checks is None else self._checks.values.get(id(node))
        return expression if size_max is None else f"check_value_size({expression}, {size_max})"

    def keys(self, node: Node, collection: Collection) -> str:
        """Return the expression for the keys of a lookup in a collection."""
        outer, self._looked_up = self._looked_up, collection
        expression, self._looked_up = self.value(node), outer
        return self.attempted(expression, "ALL_KEYS", node)

    def _row_keys(self, node: Call | RowKeys) -> str:
        function = "keys_of_values" if isinstance(node, Call) else "keys_of_columns"
        return f"{function}(run, {self.constant(self._looked_up)}, [{', '.join(map(self.value, children(node)))}])"

    def truth(self, node: Node) -> str:
        """Return a Python expression with the AQL truthiness of a value."""
        match node:
            case Binary("&&" | "||" as operator):
                word = " and " if operator == "&&" else " or "
                return f"({word.join([self.truth(operand) for operand in _operands(node, operator)])})"
            case Unary("!", operand):
                return f"(not {self.truth(operand)})"
            case Binary(operator) if operator in _BOOLS:
                return self.value(node)
            case Quantified() | Match():
                return self.value(node)
            case Call(name) if name in TYPE_TESTS:
                return self.value(node)
        return f"to_bool({self.value(node)})"

    def output(self, node: Node) -> str:
        """Return the Python expression for a result value, in which documents stay raw JSON."""
        match node:
            case Variable(id=variable):
                return self._checked(node, self.bindings[variable].text())
            case Object():
                return self._checked(node, self._object(node, self.output))
            case Array(items):
                return self._checked(node, self._array(items, self.output))
            case Ternary(condition, Node() as then, otherwise):
                first, second = [
                    (self.output if copies_variable(one) else self.value)(one) for one in (then, otherwise)
                ]
                return self._checked(node, f"({first} if {self.truth(condition)} else {second})")
            case Call("KEEP_PATHS", (document, paths)) if selects_attributes(node):
                selector = self.once(f"path_selector({self._value(paths)})")
                arguments = self._arguments(node, [self.output(document)])
                return self._checked(node, f"select_attributes(run, {selector}, {arguments})")
            case Call() if selects_attributes(node):
                document, *names = node.arguments
                self.constants[f"f_{node.name}"] = FUNCTIONS[node.name].call
                arguments = self._arguments(node, [self.output(document), *map(self.value, names)])
                return self._checked(node, f"select_attributes(run, f_{node.name}, {arguments})")
            case Subplan():
                return self._checked(node, self._all_rows(node, is_output=True))
        return self.value(node)

    def _all_rows(self, node: Subplan, *, is_output: bool = False) -> str:
        rows = self.rows(node, is_output=is_output)
        return rows if node.once else f"[*{rows}]"  # cached rows are already a list

    def rows(self, node: Subplan, *, is_output: bool = False) -> str:
        """Return an expression that iterates over a subquery; `is_output`: its rows are result values."""
        if not node.once:
            return f"{self._block(node.block, is_output)}()"
        outer, self.function = self.function, self.program
        name = self.once(f"CachedSubquery({self._block(node.block, is_output)})")
        self.function = outer
        return f"{name}()"

    def _value(self, node: Node) -> str:
        match node:
            case Literal(ExactFloat() as number):
                return self.constant(number)
            case Literal(value):
                # A literal beyond the float range is parsed as infinity.
                return "too_large(run)" if value in (inf, -inf) else repr(value)
            case Parameter(name):
                return f"b[{name!r}]"
            case Variable(id=variable):
                return self.bindings[variable].value()
            case CollectionName(collection):
                return repr(collection.name)
            case Call("COLLECTION_COUNT", (CollectionName(collection),)) if collection.id < 0:
                # An uncommitted collection is not found by its name until it has a document.
                return f"run.store.count({self.constant(collection)})"
            case Attribute(of, name):
                return self._attribute(of, name)
            case Index(of, key):
                return f"member({self.value(of)}, {self.value(key)})"
            case Array(items):
                return self._array(items, self.value)
            case Object():
                return self._object(node, self.value)
            case Call() if id(node) in self.computed:
                return self.computed[id(node)]
            case RowKeys() | Call("ROW_KEYS") if self._looked_up or isinstance(node, RowKeys):
                return self._row_keys(node)
            case Call(name, (operand,)) if name in TYPE_TESTS:
                return f"(({self.value(operand)}).__class__ {TYPE_TESTS[name]})"
            case Call("CANONICAL", (operand, FormLiteral())) | Call("REFERENCE", (operand,)) if _is_given(operand):
                return self._call_once(node)
            case Call("TO_SQL_TYPE", (Parameter(), Literal(sql_type))) if sql_type in SQL_TYPES:
                return self._call_once(node)
            case Call("CONCAT", parts) if 1 < len(parts) <= _FORMATTED_MAX and not self._checks_arguments(node):
                return self._concatenation(parts)
            case Call():
                return self._call(node)
            case Spellings(given, is_list, reference):
                values = f"members({self.value(given)})" if is_list else f"[{self.value(given)}]"
                return f"stored_spellings(run, {values}, {self.constant(reference)})"
            case DerivedValues(text, paths, columns, is_predicate):
                values = ", ".join(map(self.value, columns))
                return f"derived_values({text!r}, {paths!r}, [{values}], is_predicate={is_predicate})"
            case Unary("!", operand):
                return f"(not {self.truth(operand)})"
            case Unary("-", operand):
                return f"negative(run, {self.value(operand)})"
            case Unary(_, operand):
                return f"positive(run, {self.value(operand)})"
            case Binary():
                return emit_binary(self, node)
            case Quantified():
                return emit_quantified(self, node)
            case Ternary(condition, then, otherwise):
                return self._ternary(condition, then, otherwise)
            case Current():
                return self.currents[-1]
            case Element():
                return self.elements[-1]
            case Expansion():
                return emit_expansion(self, node)
            case Match():
                return emit_match(self, node)
            case Subplan(block) if _is_counted(node):
                return f"{self.constant(CountedDocuments)}({self._block(block, False)}())"
            case Subplan():
                return self._all_rows(node)
            case ScanPosition(CollectionName(collection), key):
                return f"scan_position(run, {self.constant(collection)}, {self.value(key)})"
            case LookupPosition(ScanPosition(CollectionName(collection), key), keys, epoch):
                positions = self.once(f"LookupPositions(run, {self.constant(collection)})")
                listed = self.keys(keys, collection)
                return f"{positions}({self.value(key)}, lambda: {listed}, {self.value(epoch)})"
            case Speculative(condition):
                return f"attempt(lambda: {self.truth(condition)}, True)"
            case Deferred(deferred):
                return f"defer_error(lambda: {self.value(deferred)})"
            case Forced(outcome):
                return f"force_deferred({self.value(outcome)})"
            case OrderingCheck(checked, inputs, checker):
                check = self.once(f"LazyCheck({self.constant(checker)}, run, b)")
                is_due = f"(run.mismatch or {check}.has_decimal_bound)"
                return f"({self.value(checked)}, {is_due} and {check}({self._array(inputs, self.value)}))[0]"
            case ScriptStatement():
                return emit_statement(self, node)
            case AdaptiveMembership(lookup) if self.is_speculative:
                return self.value(lookup)
            case AdaptiveMembership(lookup, whole, documents):
                budget = self.once(f"LookupBudget(run, {documents})")
                return f"({budget}.spend(lambda: {self.value(lookup)}) if {budget}.left > 0 else {self.value(whole)})"
            case HopOrigin():
                return "origin"
            case RowNumber():
                return f"next({self.once('iter(range(1 << 62))')})"
            case IndexRange():
                return emit_lookups(self, node)
        raise AssertionError(f"unknown expression {type(node).__name__}")

    def _call(self, node: Call) -> str:
        match node:
            case Call("CANONICAL", (Attribute(Variable(id=of), "_key"), FormLiteral(form=[((), "key", *_)]))):
                if isinstance(document := self.bindings[of], DocumentBinding):  # it is stored under that UUID
                    return f"{self.constant(uuid_from_bytes)}({document.uuid})"
        self.constants[f"f_{node.name}"] = FUNCTIONS[node.name].call
        call = f"f_{node.name}(run, {self.arguments(node)})"
        for scorer, score in self.scores.values():
            if isinstance(scorer, Call) and scorer.name == node.name and scorer == unplaced(node):
                return f"({call} if {score} is None else {score})"
        return call

    def loop_source(self, node: Node, at: int, hints: Callable[[], str]) -> str:
        """Return the Python expression that iterates over an array; `hints` writes those of `Function.iterate`."""
        if isinstance(node, Call) and (iterate := FUNCTIONS[node.name].iterate) is not None:
            rows = self.computed.get(id(node)) or f"{self.constant(iterate)}(run, {hints()}, {self.arguments(node)})"
            return f"({rows} or require_array(run, None, {at}))"
        return f"require_array(run, {self.value(node)}, {at})"

    def arguments(self, call: Call) -> str:
        """Return the Python expressions of a call's arguments, separated by commas."""
        return self._arguments(call, [self.value(argument) for argument in call.arguments])

    def _checks_arguments(self, call: Call) -> bool:
        return self._checks is not None and id(call) in self._checks.arguments

    def _concatenation(self, parts: tuple[Node, ...]) -> str:
        """Generate one format operation. Python writes strings and integers as AQL does."""
        template = values = ""
        for part in parts:
            if isinstance(part, Literal) and isinstance(part.value, str):
                template += part.value.replace("%", "%%")
            else:
                name, template = self.name("t"), template + "%s"
                values += f"{name} if ({name} := {self.value(part)}).__class__ in FORMATTED else to_string({name}), "
        return f"checked_concatenation({template!r} % ({values}))"

    def _call_once(self, node: Call) -> str:
        depth, self._depth = self._depth, 0  # an operand that is moved into a function would not be in scope
        call = self._call(node)
        if (key := (self.program.name, call)) not in self._called_once:  # a step's copy has a scope of its own
            self._called_once[key] = self.once(call)
        self._depth = depth
        return self._called_once[key]

    def _arguments(self, call: Node, expressions: list[str]) -> str:
        values = ", ".join(expressions)
        size_max = None if self._checks is None else self._checks.arguments.get(id(call))
        return values if size_max is None else f"*check_value_size([{values}], {size_max})"

    def _attribute(self, of: Node, name: str) -> str:
        if isinstance(of, Variable):
            known = self.bindings[of.id].attribute(name)
            if known is not None:
                return known
        value = self.value(of)
        if isinstance(of, Variable | Current) and value.isidentifier():
            return f"({value}.get({name!r}) if {value}.__class__ is dict else None)"
        return f"attribute({value}, {name!r})"

    def _array(self, items: tuple[Node, ...], value: Callable[[Node], str]) -> str:
        if any(isinstance(item, Spread) for item in items):
            parts = [
                f"(True, {self.value(item.value)})" if isinstance(item, Spread) else f"(False, {value(item)})"
                for item in items
            ]
            return f"spread_arrays(run, [{', '.join(parts)}])"
        return f"[{', '.join([value(item) for item in items])}]"

    def _object(self, node: Object, value: Callable[[Node], str]) -> str:
        """Generate an object literal. Of duplicate keys the last wins, as in Python."""
        parts: list[str] = []
        spreads: list[str] = []
        for member in node.members:
            if isinstance(member, Spread):
                spreads += [f"{{{', '.join(parts)}}}", self.value(member.value)]
                parts = []
            else:
                parts.append(f"{self._key(member)}: {value(member.value)}")
        own = f"{{{', '.join(parts)}}}"
        return f"spread_objects(run, [{', '.join([*spreads, own])}])" if spreads else own

    def _key(self, member: Member) -> str:
        if isinstance(member.key, Literal) and isinstance(member.key.value, str):
            return repr(member.key.value)
        return f"to_string({self.value(member.key)})"

    def _ternary(self, condition: Node, then: Node | None, otherwise: Node) -> str:
        if then is None:
            name = self.name("t")
            return f"({name} if to_bool({name} := {self.value(condition)}) else {self.value(otherwise)})"
        return f"({self.value(then)} if {self.truth(condition)} else {self.value(otherwise)})"


def _is_counted(subquery: Subplan) -> bool:
    return isinstance(result := subquery.block.steps[-1], Result) and bool(result.groupings)


def _is_given(node: Node) -> bool:
    """Whether a value is the same for all rows, and can be evaluated ahead of them."""
    items = node.items if isinstance(node, Array) else (node,)
    return all([isinstance(one, Parameter) or (isinstance(one, Literal) and one.value != inf) for one in items])


def _operands(node: Node, operator: str) -> list[Node]:
    """Flatten a chain such as `a || b || c`, which may exceed Python's nesting limit."""
    found: list[Node] = []
    while isinstance(node, Binary) and node.operator == operator:
        found.append(node.right)
        node = node.left
    return [node, *reversed(found)]
