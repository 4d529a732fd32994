"""Static analysis of steps and expressions: the variables they define and use, and whether they can be moved."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.planner.conversions import FormLiteral
from themis_server.query.planner.steps import (
    Block,
    Collect,
    Compute,
    Gather,
    GraphSearch,
    Modify,
    OrderingCheck,
    Parameter,
    PathSearch,
    RowKeys,
    Scan,
    ScriptStatement,
    Spellings,
    Step,
    Traversal,
    Unnest,
    Variable,
    Window,
)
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
    Ternary,
    Unary,
)
from themis_server.query.walk import children, map_children, nodes
from themis_server.schema.sql_types import SQL_TYPES

CLOCK: Final = "DATE_NOW"
"""The function that is stable: every node gives it the same value throughout a statement."""
_COMPARISONS: Final = frozenset({"==", "!=", "<", "<=", ">", ">=", "IN", "NOT IN"})
_READERS: Final = frozenset({"DOCUMENT", "COLLECTION_COUNT", "BM25", "TFIDF"})
_INFALLIBLE_OPERATORS: Final = _COMPARISONS | {"&&", "||", "LIKE", "NOT LIKE"}
_INFALLIBLE_FUNCTIONS: Final = frozenset(
    {"IS_NULL", "IS_BOOL", "IS_NUMBER", "IS_STRING", "IS_ARRAY", "IS_OBJECT", "TO_BOOL", "TO_NUMBER", "TO_STRING"}
    | {"LENGTH", "LOWER", "UPPER", "LEFT", "SUBSTRING", "NOT_NULL", "HAS", "IN_RANGE", "REFERENCE", "DATE_NOW"}
    | {"TO_KEY", "KEY_SPELLINGS", "TO_TIME", "TIME_SPELLINGS"}
)


def defined_variables(step: Step) -> frozenset[int]:
    """Return the variables that a step defines."""
    match step:
        case Scan(variable) | Unnest(variable) | Compute(variable):
            return frozenset({variable.id})
        case PathSearch():
            return frozenset({variable.id for variable in (*step.variables, *step.hop_variables)})
        case GraphSearch(variables=variables):
            more = (step.pruned, step.merging and step.merging.count) if isinstance(step, Traversal) else ()
            return frozenset({variable.id for variable in (*variables, *more) if variable is not None})
        case Collect(groups, totals, into):
            found = {group.variable.id for group in groups} | {total.variable.id for total in totals}
            return frozenset(found if into is None else found | {into.id})
        case Window():
            return frozenset({total.variable.id for total in step.aggregates})
        case Modify():
            return frozenset({step.old.id, step.new.id, *[one.variable.id for one in step.examples]})
        case Gather(variables):
            return frozenset({variable.id for variable in variables})
    return frozenset()


def hop_conditions(step: GraphSearch) -> list[Node]:
    """Return the conditions that a search applies to single edges and vertices."""
    return [part for one in step.hop_filters for part in (*one.on_edge, *one.on_vertex, one.targets) if part]


def hop_variables(step: GraphSearch) -> tuple[Variable, ...]:
    """Return the variables for the vertex and the edge in those conditions, as far as the search has them."""
    if isinstance(step, PathSearch):
        return step.hop_variables
    return step.variables[:2] if isinstance(step, Traversal) else ()


def used_variables(node: Node) -> frozenset[int]:
    """Return the variables that a step or expression uses, including in subqueries."""
    return frozenset({found.id for found in nodes(node) if isinstance(found, Variable)})


def without_positions(node: Node) -> Node:
    """Return an expression in a form that is equal wherever it is written."""
    return node if isinstance(node, Variable) else replace(map_children(node, without_positions), at=0)


def free_variables(block: Block) -> frozenset[int]:
    """Return the free variables of a block: used but not defined in it."""
    defined: set[int] = set()
    for found in nodes(block):
        if isinstance(found, Step):
            defined |= defined_variables(found)
    return used_variables(block) - defined


def is_pure(node: Node) -> bool:
    """Whether an expression is free of side effects, and has one value for the same operands within a statement.

    A graph search is not, because it may reach any collection.
    """
    return all(map(_is_pure_itself, nodes(node)))


def is_deterministic(node: Node) -> bool:
    """Whether an expression is pure, and has the same value in a later statement."""
    return is_pure(node) and not any(isinstance(found, Call) and found.name == CLOCK for found in nodes(node))


def only_reads(node: Node) -> bool:
    """Whether it has no effect, so that it need not be evaluated if its value is not used."""
    return all(
        _is_pure_itself(one) or isinstance(one, GraphSearch) or (isinstance(one, Call) and one.name in _READERS)
        for one in nodes(node)
    )


def is_constant(node: Node) -> bool:
    """Whether an expression depends only on literals, bind parameters and the statement's time."""
    return is_pure(node) and not any(isinstance(found, Variable | Block) for found in nodes(node))


def _is_pure_itself(node: Node) -> bool:
    if isinstance(node, Call):
        return FUNCTIONS[node.name].is_pure or node.name == CLOCK
    if isinstance(node, Scan):
        return not node.is_volatile
    return not isinstance(node, Modify | GraphSearch | OrderingCheck | ScriptStatement)


def is_script(plan: Block) -> bool:
    """Whether a plan is that of a script."""
    return any(isinstance(child, ScriptStatement) for child in children(plan.steps[0]))


def statement_block(step: Step) -> Block | None:
    """If a step is a statement of a script that is one query, or `FIRST(query)` or the like, return that query."""
    match step:
        case Compute(_, ScriptStatement(value)) | Unnest(_, ScriptStatement(value)):
            blocks = list(_outermost_blocks(value))
            return blocks[0] if len(blocks) == 1 and isinstance(blocks[0], Block) else None
    return None


def _outermost_blocks(node: Node) -> Iterator[Node]:
    """Yield the subqueries of an expression, and the array operators that may repeat one."""
    if isinstance(node, Block | Expansion | Match):
        yield node
    else:
        for child in children(node):
            yield from _outermost_blocks(child)


def has_writing_subquery(step: Step) -> bool:
    """Whether a step has a subquery that writes. If so, no input row may be dropped early."""
    if (own := statement_block(step)) is not None:
        return any(map(has_writing_subquery, own.steps))
    return any(isinstance(found, Modify) and found is not step for found in nodes(step))


def is_infallible(node: Node) -> bool:
    """Whether an expression can neither warn nor fail, so that it may be evaluated speculatively."""
    for found in nodes(node):
        match found:
            case Binary(operator) if operator not in _INFALLIBLE_OPERATORS:
                return False
            case Binary() | Attribute() | Variable() | Literal() | Parameter() | Array() | Unary("!"):
                pass
            case Index() | Ternary() | Object() | Member():
                pass
            case Call("CANONICAL", (_, FormLiteral())) | Spellings() | RowKeys():
                pass
            case Call("TO_SQL_TYPE", (_, Literal(sql_type))) if sql_type in SQL_TYPES:
                pass
            case Call(name) if name in _INFALLIBLE_FUNCTIONS:
                pass
            case _:
                return False
    return True


def is_uncorrelated(block: Block) -> bool:
    """Whether a subquery returns the same rows for every outer row."""
    return not free_variables(block) and is_pure(block) and not any(_refers_outside(block))


def needs_element(node: Node, bound: tuple[type[Node], ...] = ()) -> bool:
    """Whether it uses the CURRENT of an enclosing array operator, on which it then depends as on a variable."""
    if isinstance(node, Current | Element):
        return not isinstance(node, bound)
    binds: dict[int, tuple[type[Node], ...]] = {}
    if isinstance(node, Expansion):
        binds = {id(node.where): (Current,), id(node.returns): (Current,), id(node.each): (Element,)}
    elif isinstance(node, Match):
        binds = {id(node.where): (Current,)}
    return any(needs_element(child, bound + binds.get(id(child), ())) for child in children(node))


def conjuncts(node: Node) -> Iterator[Node]:
    """Yield the conjuncts of a condition: its operands when split at `&&`."""
    pending = [node]
    while pending:
        if isinstance(one := pending.pop(), Binary) and one.operator == "&&":
            pending += one.right, one.left
        else:
            yield one


def single_attribute(condition: Node, variable: int) -> str | None:
    """If a comparison depends on exactly one attribute of a variable, return that attribute."""
    if not isinstance(condition, Binary) or condition.operator not in _COMPARISONS:
        return None
    names = set()
    for node in nodes(condition):
        match node:
            case Attribute(Variable(id=found), name) if found == variable:
                names.add(name)
            case Variable(id=found) if found == variable:
                pass
            case Literal() | Parameter() | Array():
                pass
            case _ if node is not condition:
                return None
    return names.pop() if len(names) == 1 else None


def _refers_outside(block: Block) -> Iterator[bool]:
    """Yield whether each node is CURRENT or `Element`, which may belong to an enclosing expansion."""
    for found in nodes(block):
        yield isinstance(found, Current | Element)
