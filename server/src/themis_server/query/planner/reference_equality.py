"""Makes every test for equality compare keys, IDs, edge endpoints and foreign keys by the document that they name.

This pass follows the `lineage` of each value through a logical plan. Wherever an operator, a function, a grouping or an
UPSERT compares references, it converts both sides to canonical form. Equality is ordinary from then on, so no optimizer
rule can change the result, and queries still return references as they are stored.

The same pass adds the `implicit_casts` of comparisons with attributes that have an SQL type, and the `time_casts`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, Final

from msgspec.structs import replace

from themis_server.query.aggregates import sets
from themis_server.query.functions.references import SET_FUNCTIONS, VALUE_FUNCTIONS
from themis_server.query.planner.conversions import converted, form_literal
from themis_server.query.planner.function_lineage import (
    any_member,
    as_elements,
    flattened,
    result_lineage,
    without_member,
)
from themis_server.query.planner.implicit_casts import with_cast, with_casts
from themis_server.query.planner.lineage import (
    GIVEN,
    GIVEN_INTEGER,
    NO_REFERENCE,
    Lineage,
    Source,
    comparison_form,
    computed,
    is_foreign_key,
    nested,
    of_document,
    of_vertex,
    select,
    select_path,
    union,
)
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.resolver import CollectionResolver
from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    CollectionName,
    Compute,
    GraphAlgorithm,
    GraphSearch,
    Group,
    Modify,
    OrderKey,
    Parameter,
    PathSearch,
    Result,
    Scan,
    ScriptStatement,
    Sort,
    Step,
    Subplan,
    Traversal,
    Unnest,
    Variable,
    Window,
)
from themis_server.query.planner.time_casts import of_operator, of_points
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
)
from themis_server.query.values.canonical import EACH, Form, Path, array_form
from themis_server.query.walk import NodeT, map_children, nodes

_EQUALITIES: Final = ("==", "!=", "IN", "NOT IN")
_COMPARISONS: Final = (*_EQUALITIES, "<", "<=", ">", ">=")
_COMPARING_FUNCTIONS: Final = SET_FUNCTIONS | VALUE_FUNCTIONS | {"POSITION", "MATCHES", "SORTED_UNIQUE"}
_MERGES: Final = {"COUNT": "SUM", "LENGTH": "SUM", "MIN": "MIN", "MAX": "MAX"}
"""The aggregate that merges the results of another."""
_ANY_NAME: Final = ""
"""Stands for an attribute name that is computed."""

_Traced = tuple[Node, Lineage]


class ReferenceEquality:
    """Rewrites the plan of one query."""

    def __init__(
        self,
        parameters: Parameters,
        collections: CollectionResolver,
        new: Callable[[str], Variable],
        *,
        may_split: bool,
    ) -> None:
        """`new` allocates a variable. `may_split`: parts of the plan may run as fragments."""
        self._may_split = may_split
        self._parameters = parameters
        self._collections = collections
        self._new = new
        self._variables: dict[int, Lineage] = {}
        self._constants: dict[int, Node] = {}
        self._current = self._element = GIVEN

    def rewrite(self, plan: Block) -> Block:
        """Return the plan with its conversions. The steps after the last comparison need none, nor any lineage."""
        end = len(plan.steps)
        while end and not any(map(_may_compare, nodes(plan.steps[end - 1]))):
            end -= 1
        traced, _ = self._block(replace(plan, steps=plan.steps[:end]))
        return replace(plan, steps=(*traced.steps, *plan.steps[end:]))

    def _block(self, block: Block) -> tuple[Block, Lineage]:
        """Return the rewritten plan of a query or subquery, and the lineage of its rows."""
        steps, rows = list[Step](), NO_REFERENCE
        for step in block.steps:
            if isinstance(step, Result):
                value, rows = self._trace(step.value)
                steps.append(replace(step, value=value, form=comparison_form(rows, rows) if step.distinct else ()))
            else:
                steps += self._step(step)
        return replace(block, steps=tuple(steps)), rows

    # Steps

    def _step(self, step: Step) -> Sequence[Step]:
        match step:
            case Scan(variable, collection):
                self._variables[variable.id] = of_document(collection)
            case Unnest(variable, source):
                source, lineage = self._trace(source)
                self._variables[variable.id] = select(lineage)
                return [replace(step, source=source)]
            case Compute(variable, value):
                value, self._variables[variable.id] = self._trace(value)
                self._constants[variable.id] = self._constant(value)
                return [replace(step, value=value)]
            case GraphSearch():
                self._declare_search(step)
            case Collect():
                return self._collect(step)
            case Window():
                aggregates, after = self._aggregates(step.aggregates)
                return [replace(step, aggregates=aggregates, of=self._optional(step.of)), *after]
            case Modify():
                return [self._modify(step)]
        return [self._children(step)[0]]

    def _declare_search(self, step: GraphSearch) -> None:
        vertex = of_vertex(filter(None, map(self._collections.find, self._vertex_collections(step))))
        edge = union([of_document(one.collection) for one in step.edge_sources])
        path = nested(nested(vertex), "vertices") | nested(nested(edge), "edges")
        is_path_only = isinstance(step, PathSearch) and step.kind != "SHORTEST_PATH"
        outputs = [vertex, NO_REFERENCE] if isinstance(step, GraphAlgorithm) else [vertex, edge, path]
        for variable, lineage in zip(step.variables, [path] if is_path_only else outputs, strict=False):
            self._variables[variable.id] = lineage

    def _vertex_collections(self, step: GraphSearch) -> Sequence[str]:
        """Return those that the options of a search, or its named graph, list."""
        if isinstance(step, Traversal) and step.options.vertex_collections:
            return step.options.vertex_collections
        if isinstance(step, GraphAlgorithm) and step.vertex_collections:
            return [one.name for one in step.vertex_collections]
        return self._collections.graph_vertices({one.collection.name for one in step.edge_sources})

    def _modify(self, step: Modify) -> Modify:
        document = self._variables[step.old.id] = self._variables[step.new.id] = of_document(step.collection)
        examples = []
        for example in step.examples:
            value, lineage = self._trace(example.value)
            stored = select_path(document, example.path)
            if sql_type := next((one.sql_type for one in stored if not one.path), ""):  # as its insert is cast
                value = with_cast(value, sql_type, self._parameters)
            if not step.has_filter_syntax and lineage != GIVEN_INTEGER:
                lineage |= GIVEN  # an example is usually inserted too, and a write accepts any spelling from any source
            self._variables[example.variable.id] = lineage
            form = comparison_form(stored, lineage)
            examples.append(replace(example, value=value, form=form))
        key, lineage = (None, NO_REFERENCE) if step.key is None else self._trace(step.key)
        if key is not None and is_foreign_key(lineage):
            key = Call("ROW_KEY", (key,), at=key.at)
        return replace(self._children(replace(step, examples=(), key=None))[0], examples=tuple(examples), key=key)

    def _collect(self, step: Collect) -> list[Step]:
        groups, forms = [], []
        for group in step.groups:
            value, lineage = self._trace(group.value)
            self._variables[group.variable.id] = lineage
            groups.append(replace(group, value=value))
            forms.append(self._grouping_form(lineage))
        aggregates, after = self._aggregates(step.aggregates)
        projection, member = None, union([nested(self._trace(one.value)[1], one.name) for one in step.members])
        if step.projection is not None:
            projection, member = self._trace(step.projection)
        if step.into is not None:
            self._variables[step.into.id] = nested(member)
        step = replace(step, groups=tuple(groups), aggregates=aggregates, projection=projection)
        return [*(self._group_by_document(step, forms) if any(forms) else [step]), *after]

    def _grouping_form(self, lineage: Lineage) -> Form:
        """Fragments do not rely on the types of a schema, and their coordinator must group as they do."""
        if self._may_split:
            lineage = frozenset([one._replace(is_integer=False) for one in lineage])
        return comparison_form(lineage, lineage)

    def _group_by_document(self, step: Collect, forms: Sequence[Form]) -> Iterator[Step]:
        """Group by canonical forms. A group is represented, and ordered, by the least of its spellings."""
        spelled = [replace(one, variable=self._new(one.variable.name)) for one in step.groups]
        aggregates = list(step.aggregates)
        if step.into is None and all([one.aggregate in _MERGES for one in aggregates]):
            # Indexes and column files can aggregate by the stored values, which leaves few rows to convert.
            parts = [replace(one, variable=self._new(one.variable.name)) for one in aggregates]
            yield replace(step, groups=tuple(spelled), aggregates=tuple(parts))
            aggregates = [
                replace(one, aggregate=_MERGES[one.aggregate], value=part.variable)
                for one, part in zip(aggregates, parts, strict=True)
            ]
        else:
            yield from [Compute(one.variable, one.value, at=step.at) for one in spelled]
        groups = []
        for group, given, form in zip(step.groups, spelled, forms, strict=True):
            groups.append(Group(self._new("canonical") if form else group.variable, converted(given.variable, form)))
            if form:
                aggregates.append(AggregateCall(group.variable, "MIN", given.variable))
        yield replace(step, groups=tuple(groups), aggregates=tuple(aggregates))
        # Within an array, 1 and "2" are ordered without the warning for numeric strings, as the keys of groups are.
        yield Sort((OrderKey(Array(tuple([group.variable for group in step.groups]))),), at=step.at)

    def _aggregates(self, calls: Sequence[AggregateCall]) -> tuple[tuple[AggregateCall, ...], list[Step]]:
        """Return rewritten aggregates, and the steps that complete them."""
        found, after = [], list[Step]()
        for call in calls:
            value, lineage = (None, NO_REFERENCE) if call.value is None else self._trace(call.value)
            variable = call.variable
            self._variables[variable.id] = result_lineage(call.aggregate, (), [nested(lineage)])
            if value is not None and call.aggregate in sets.ALL and (form := self._grouping_form(lineage)):
                if call.aggregate in sets.COUNTING:
                    value = converted(value, form)
                else:
                    variable = self._new(variable.name)
                    after.append(Compute(call.variable, _set_call(Call("UNIQUE", (variable,)), form)))
            found.append(replace(call, variable=variable, value=value))
        return tuple(found), after

    # Expressions

    def _trace(self, node: Node) -> _Traced:
        """Return a rewritten expression and its lineage."""
        match node:
            case Literal(None | bool()) | Parameter(kind="NoneType" | "bool"):
                return node, NO_REFERENCE
            case Literal(int()) | Parameter(kind="int"):
                return node, GIVEN_INTEGER
            case Literal() | Parameter():
                return node, GIVEN
            case Variable():
                return node, self._variables.get(node.id, NO_REFERENCE)
            case Current() | Element():
                return node, self._current if isinstance(node, Current) else self._element
            case Block():
                return self._block(node)
            case Expansion() | Match():
                return self._expansion(node)
        node, inputs = self._children(node)
        node = self._with_casts(node, inputs)
        if isinstance(node, Binary | Quantified) and node.operator in _EQUALITIES:
            return _comparison(node, *inputs[-2:]), NO_REFERENCE
        return _call(node, inputs) if isinstance(node, Call) else node, self._lineage(node, inputs)

    def _with_casts(self, node: Node, inputs: Sequence[Lineage]) -> Node:
        match node:
            case Binary() | Quantified() if node.operator in _COMPARISONS:
                compared = list(map(select_path, inputs[-2:], _compared_paths(node)))
                is_equality = node.operator in _EQUALITIES
                left, right = with_casts((node.left, node.right), compared, self._parameters, is_equality=is_equality)
                return node if left is node.left and right is node.right else replace(node, left=left, right=right)
            case Call("IN_RANGE", arguments):
                compared = list(inputs[:3])
            case Call("MATCHES", arguments):
                compared = [inputs[0], as_elements(inputs[1])]
            case Call("POSITION", arguments):
                compared = [select(inputs[0]), inputs[1]]
            case _:
                return node
        operands = with_casts(
            arguments[: len(compared)], compared, self._parameters, is_equality=node.name != "IN_RANGE"
        )
        return replace(node, arguments=(*operands, *arguments[len(compared) :]))

    def _children(self, node: NodeT) -> tuple[NodeT, list[Lineage]]:
        inputs = []

        def trace(child: Node) -> Node:
            child, lineage = self._trace(child)
            inputs.append(lineage)
            return child

        return map_children(node, trace), inputs

    def _optional(self, node: Node | None) -> Node | None:
        return None if node is None else self._trace(node)[0]

    def _lineage(self, node: Node, inputs: Sequence[Lineage]) -> Lineage:
        match node:
            case Attribute(_, name):
                return select(inputs[0], name) | select(_computed_members(inputs[0]), _ANY_NAME)
            case Index(_, key):
                return self._member(inputs[0], key)
            case Subplan():
                return nested(inputs[0])
            case Spread() | Member() | ScriptStatement():
                return inputs[-1]
            case Array():
                return _array_lineage(node, inputs)
            case Object():
                return _object_lineage(node, inputs)
            case Binary("&&" | "||") | Ternary():
                return union(inputs[-2:])
            case Call("DOCUMENT", (first, *key)):
                document = of_document(self._collection(first, is_name=bool(key)))
                return document | nested(document)
            case Call("VALUE", (_, Array(keys))):
                found = inputs[0]
                for one in keys:
                    found = self._member(found, one)
                return found
            case Call("URN"):
                return GIVEN
            case Call("POINTS", arguments):
                windows = next(map(self._constant, arguments[4:]), None)
                return of_points(inputs, windows, self._parameters)
            case Call(name, arguments):
                return result_lineage(name, arguments, inputs)
            case Binary():
                return of_operator(node, inputs)
        return computed(inputs)

    def _expansion(self, node: Expansion | Match) -> _Traced:
        of, array = self._trace(node.of)
        outer = self._current, self._element
        if isinstance(node, Match):
            node = replace(node, of=of, low=self._optional(node.low), high=self._optional(node.high))
            self._current = select(array)
            node = replace(node, where=self._optional(node.where))
            self._current, self._element = outer
            return node, NO_REFERENCE
        node = replace(node, of=of, offset=self._optional(node.offset), count=self._optional(node.count))
        self._current = lineage = flattened(select(array), node.levels - 1)
        where, returns, each = self._optional(node.where), None, None
        if node.returns is not None:
            returns, lineage = self._trace(node.returns)
        self._current, self._element = outer[0], lineage
        if node.each is not None:
            each, lineage = self._trace(node.each)
        self._current, self._element = outer
        return replace(node, where=where, returns=returns, each=each), nested(lineage)

    def _constant(self, node: Node) -> Node:
        return self._constants.get(node.id, node) if isinstance(node, Variable) else node

    def _member(self, of: Lineage, key: Node) -> Lineage:
        """Return the lineage of `of[key]`."""
        names = frozenset(
            [one.path[0] for one in of if one.path and (one.source > Source.UNKNOWN or one.sql_type or one.time)]
        )
        match self._constant(key):
            case Literal(int() as position) if position >= 0:
                return select(of, position)
            case Literal(str() as name):
                return select(of, name) | select(_computed_members(of), _ANY_NAME)
            case Parameter(parameter, "str") if names:

                def tracked_name(params: Mapping[str, Any]) -> str:
                    return str(params[parameter]) if params[parameter] in names else _ANY_NAME

                return select(of, self._parameters.decide((parameter, names), tracked_name))
        return any_member(of)

    def _collection(self, node: Node, *, is_name: bool) -> Collection | None:
        """Return the collection that the first argument of `DOCUMENT` names, if the plan can rely on it."""
        match self._constant(node):
            case CollectionName(collection):
                return collection
            case Literal(str() as text) | Call("CONCAT", (Literal(str() as text), *_)):
                name = _collection_name(text, is_name=is_name and not isinstance(self._constant(node), Call))
            case Parameter(parameter, "str"):
                name = self._parameters.decide(
                    (parameter, is_name), lambda params: _collection_name(params[parameter], is_name=is_name)
                )
            case _:
                return None
        return self._collections.find(name) if name else None


def _may_compare(node: Node) -> bool:
    match node:
        case Binary(operator) | Quantified(operator=operator):
            return operator in _COMPARISONS
        case Call(name):
            return name in _COMPARING_FUNCTIONS or name == "IN_RANGE"
    return node.distinct if isinstance(node, Result) else isinstance(node, Collect | Window | Modify)


def _collection_name(text: str, *, is_name: bool) -> str:
    name, slash, _ = text.partition("/")
    return name if bool(slash) is not is_name else ""


def _computed_members(lineage: Lineage) -> Lineage:
    return frozenset([one for one in lineage if one.path[:1] == (_ANY_NAME,)])


def _array_lineage(node: Array, inputs: Sequence[Lineage]) -> Lineage:
    if any([isinstance(item, Spread) for item in node.items]):
        pairs = zip(node.items, inputs, strict=True)
        return nested(union([select(one) if isinstance(item, Spread) else one for item, one in pairs]))
    distinct = set(inputs)
    if len(distinct) == 1 or all(
        [one.source is Source.GIVEN and not one.time for lineage in distinct for one in lineage]
    ):
        return nested(union(distinct))
    return union([nested(one, at) for at, one in enumerate(inputs)])


def _object_lineage(node: Object, inputs: Sequence[Lineage]) -> Lineage:
    spread, members = NO_REFERENCE, []
    for member, lineage in zip(node.members, inputs, strict=True):
        match member:
            case Member(Literal(str() as name)):
                spread = without_member(spread, name)
                members.append(nested(lineage, name))
            case Member():
                members.append(nested(lineage, _ANY_NAME))
            case _:
                spread |= lineage
    return union([spread, *members])


def _compared_paths(node: Binary | Quantified) -> list[Path]:
    return [(EACH,) * isinstance(node, Quantified), (EACH,) * node.operator.endswith("IN")]


def _comparison(node: Binary | Quantified, left: Lineage, right: Lineage) -> Node:
    one, other = _operands((node.left, node.right), (left, right), _compared_paths(node))
    return replace(node, left=one, right=other)


def _operands(operands: Sequence[Node], inputs: Sequence[Lineage], paths: Sequence[Path]) -> Iterator[Node]:
    """Convert the first two operands; one with a path is an array whose elements are compared."""
    left, right = map(select_path, inputs, paths)
    forms = comparison_form(left, right), comparison_form(right, left)
    for operand, path, form in zip(operands, paths, forms, strict=False):
        yield converted(operand, array_form(form) if path else form)


def _call(node: Call, inputs: Sequence[Lineage]) -> Node:
    """Rewrite a call of a function that tests for equality."""
    match node.name, node.arguments:
        case "POSITION", (_, _, *options):
            return replace(node, arguments=(*_operands(node.arguments, inputs, [(EACH,), ()]), *options))
        case "MATCHES", (document, examples, *options):
            form = comparison_form(inputs[0], as_elements(inputs[1]))
            operands = converted(document, form), converted(examples, form + array_form(form))
            return replace(node, arguments=(*operands, *options))
        case ("REMOVE_VALUE", _) | ("PUSH" | "UNSHIFT", (_, _, _)):
            return _set_call(node, comparison_form(select(inputs[0]), inputs[1]))
        case "APPEND", (_, _, _):
            elements = select(inputs[0]) | as_elements(inputs[1])
        case name, _ if name in SET_FUNCTIONS or name == "SORTED_UNIQUE":
            elements = union(map(select, inputs))
        case _:
            return node
    return _set_call(node, comparison_form(elements, elements))


def _set_call(node: Call, form: Form) -> Node:
    if not form:
        return node
    if node.name == "SORTED_UNIQUE":
        return _set_call(Call("UNIQUE", (replace(node, name="SORTED"),), at=node.at), form)
    return Call("CALL_CANONICAL", (Literal(node.name), form_literal(form), *node.arguments), at=node.at)
