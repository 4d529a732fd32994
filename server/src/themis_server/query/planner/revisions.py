"""Finds where a plan computes with the `_rev` of a document that it may have written.

Such a revision exists only after the commit. Until then a placeholder stands in for it (`writes.placeholders`),
which can be copied, concatenated and tested for equality, but not hashed, cut or ordered. This is a taint analysis
that tells the parts of a value apart, so a row that merely carries a revision can be counted, sorted and passed on.

The revision of `NEW` is certain to be a placeholder. Whether any other is one is checked at run time.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Sequence
from typing import Final

from themis_server.query.planner.analysis import hop_variables
from themis_server.query.planner.revision_taint import (
    ANY_ATTRIBUTE,
    ANY_ELEMENT,
    CLEAN,
    Level,
    Taint,
    any_part,
    as_elements,
    attribute,
    element,
    flattened,
    level_of,
    may_be_revision,
    nested,
    opaque,
    projected,
    union,
)
from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    Compute,
    Filter,
    GraphAlgorithm,
    GraphSearch,
    Group,
    IntoField,
    Modify,
    OrderKey,
    PathSearch,
    Result,
    Scan,
    ScriptStatement,
    Subplan,
    Unnest,
    Variable,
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
    Quantified,
    Spread,
    Ternary,
    Unary,
)
from themis_server.query.walk import NodeT, children, map_children, nodes

_EQUALITY: Final = frozenset({"==", "!=", "IN", "NOT IN", "!"})
_DIGESTS: Final = frozenset({"HASH", "MD5", "SHA1", "SHA256", "SHA512", "CRC32", "FNV64", "TO_BASE64", "TO_HEX"})
_EXPOSING: Final = frozenset({"VALUES", "VALUE", "ENTRIES", "JSON_STRINGIFY"})
"""These return a revision under another name than `_rev`."""
_COPYING: Final = _EXPOSING | {"KEEP", "UNSET", "ZIP", "NTH", "UNIQUE", "CONCAT", "CONCAT_SEPARATOR", "TO_STRING"}
_TESTS: Final = frozenset(
    {"HAS", "TYPENAME", "TO_BOOL", "COUNT_DISTINCT", "COUNT_UNIQUE", "POSITION", "CONTAINS_ARRAY", "MATCHES"}
    | {"IS_STRING", "IS_NULL", "IS_BOOL", "IS_NUMBER", "IS_ARRAY", "IS_LIST", "IS_OBJECT", "IS_DOCUMENT"}
)
_DOCUMENTS: Final = opaque(Level.DOCUMENTS)


def computes_with_revisions(block: Block) -> bool:
    """Whether an unoptimized plan derives a value from the revision of `NEW`, other than by copying it."""
    analysis = _Analysis(block, only_new=True)
    analysis.taint(block)
    return bool(analysis.sinks)


def with_revision_checks(block: Block, *, is_in_transaction: bool) -> Block:
    """Check each operand of a computation that may be a placeholder.

    MD5(d._rev)    =>    MD5(REQUIRE_COMMITTED(d._rev))
    """
    analysis = _Analysis(block, reads_uncommitted=is_in_transaction)
    analysis.taint(block)
    if analysis.stored:  # in a loop, a read can find what a later step has stored
        analysis.reads_uncommitted = is_in_transaction
        analysis.taint(block)
    if not analysis.sinks:
        return block
    return _wrapped(block, "REQUIRE_COMMITTED", lambda node: analysis.sinks.get(id(node), ()))


def with_null_revisions(block: Block) -> Block:
    """Make the tests in a statement of a transaction see an uncommitted `_rev` as its result shows it: as null.

    FILTER d._rev == null    =>    FILTER NULL_IF_UNCOMMITTED(d._rev) == null
    """
    analysis = _Analysis(block, reads_uncommitted=True)
    analysis.taint(block)
    if not (revisions := analysis.revisions):
        return block
    return _wrapped(block, "NULL_IF_UNCOMMITTED", lambda node: revisions.intersection(map(id, _tested_operands(node))))


def _wrapped(node: NodeT, function: str, operands_of: Callable[[Node], Container[int]]) -> NodeT:
    """Put a call around some children of each node, which are given by their `id`."""
    operands = operands_of(node)

    def rewritten(child: Node) -> Node:
        inner = _wrapped(child, function, operands_of)
        return Call(function, (inner,), at=child.at) if id(child) in operands else inner

    return map_children(node, rewritten)


def _tested_operands(node: Node) -> Iterable[Node | None]:
    """Return the children of a node that it compares, or whose type or truth it tests."""
    match node:
        case Binary("&&" | "||", operand) | Ternary(operand) | Filter(operand):
            return (operand,)
        case Binary() | Quantified() | Unary() if node.operator in _EQUALITY:
            return children(node)
        case Call("CALL_CANONICAL", (Literal(name), *_)) | Call(name) if name in _TESTS | {"NOT_NULL", "UNIQUE"}:
            return children(node)
        case Group() | AggregateCall():
            return [child for child in children(node) if child is not node.variable]
        case Expansion() | Match():
            return (node.where,)
    return ()


class _Analysis:
    def __init__(self, block: Block, *, reads_uncommitted: bool = False, only_new: bool = False) -> None:
        """`reads_uncommitted`: whether earlier statements have written. `only_new`: taint nothing that is read."""
        self.sinks: dict[int, set[int]] = {}
        """The tainted operands of each node that depends on their exact value, all by `id`."""
        self.stored: dict[str, Taint] = {}
        """For each collection, the attributes into which revisions are copied."""
        self.revisions: set[int] = set()
        """The `id` of each node whose value may hold a placeholder outside a `_rev`."""
        self.reads_uncommitted = reads_uncommitted
        self._only_new = only_new
        self._outermost = set(map(id, block.steps))
        self._variables: dict[int, Taint] = {}
        self._current = self._element = CLEAN
        """Of `Current` and `Element` in the innermost array expansion."""

    def taint(self, node: Node | None) -> Taint:
        """Visit a node, and return the taint of its value."""
        taint = CLEAN if node is None else self._visit(node)
        if taint and level_of(taint) is Level.REVISION:
            self.revisions.add(id(node))
        return taint

    def _visit(self, node: Node) -> Taint:
        match node:
            case Literal():
                return CLEAN
            case Variable():
                return self._variables.get(node.id, CLEAN)
            case Current():
                return self._current
            case Element():
                return self._element
            case Attribute(of, name) | Index(of, Literal(str() as name)):
                return attribute(self.taint(of), name)
            case Index():
                return self._index(node)
            case Array() | Object():
                return self._container(node)
            case Expansion() | Match():
                return self._expansion(node)
            case Call("CALL_CANONICAL", (Literal(str() as name), _, *arguments)) | Call(name, (*arguments,)):
                taint = self._call(node, name, arguments, list(map(self.taint, arguments)))
                return self._read() | nested(self._read()) if name == "DOCUMENT" else taint
            case Ternary(condition, Node() as then, otherwise):
                self.taint(condition)
                return union([self.taint(then), self.taint(otherwise)])
            case Binary("&&" | "||") | Ternary() | Subplan() | Result():
                return self._operands(node)
            case Binary() | Quantified() | Unary() if node.operator in _EQUALITY:
                self._operands(node)
                return CLEAN
            case Binary() | Quantified() | Unary() | OrderKey():
                return self._consume(node, *children(node))
            case ScriptStatement(value):
                taint = self.taint(value)
                self.reads_uncommitted |= any(isinstance(one, Modify) for one in nodes(value))
                return taint
            case Block(steps):
                taints = [self.taint(step) for step in steps]
                return nested(taints[-1]) if taints else CLEAN
        return self._declare(node)

    def _declare(self, node: Node) -> Taint:
        """Visit any other node, and record the taint of the variables that it declares."""
        match node:
            case Compute(variable, value) | Group(variable, value):
                self._variables[variable.id] = self.taint(value)
                return CLEAN
            case Unnest(variable, source):
                self._variables[variable.id] = any_part(self.taint(source))
                return CLEAN
            case AggregateCall(variable, name, Node() as value):
                self._variables[variable.id] = self._call(node, name, (value,), [nested(self.taint(value))])
                return CLEAN
            case IntoField(name, value):
                return nested(self.taint(value), name)
            case Collect(into=Variable() as into):
                self._variables[into.id] = nested(self._operands(node))
                return CLEAN
            case Modify():
                self._modify(node)
                return CLEAN
            case Scan() if node.is_volatile or self.reads_uncommitted:
                self._variables[node.variable.id] = self._read(node.collection.name)
            case GraphAlgorithm(variables=variables):
                self._variables.update(zip([one.id for one in variables], [self._read(), CLEAN], strict=False))
            case GraphSearch():
                documents = self._read()
                path = nested(nested(documents), "vertices") | nested(nested(documents), "edges")
                is_path_only = isinstance(node, PathSearch) and node.kind != "SHORTEST_PATH"
                taints = [path] if is_path_only else [documents, documents, path]
                self._variables.update(zip([one.id for one in node.variables], taints, strict=False))
                self._variables.update({one.id: documents for one in hop_variables(node)})
        return opaque(level_of(self._operands(node)))

    def _read(self, collection: str | None = None) -> Taint:
        """Return the taint of a document of one collection, or of any, that may have been written."""
        if self._only_new:
            return CLEAN
        return union([_DOCUMENTS, *[one for name, one in self.stored.items() if collection in (name, None)]])

    def _modify(self, node: Modify) -> None:
        # A collection has one operation, so only a repeated one finds its own revisions.
        is_first = node.kind == "remove" or (node.kind in ("update", "replace") and id(node) in self._outermost)
        if self.reads_uncommitted or not is_first:
            self._variables[node.old.id] = self._read(node.collection.name)
        taints = {id(child): self.taint(child) for child in children(node)}
        name, written = (
            node.collection.name,
            union([taints.get(id(one), CLEAN) for one in (node.document, node.update)]),
        )
        if copies := written - _DOCUMENTS - nested(_DOCUMENTS):
            self.stored[name] = union([self.stored.get(name, CLEAN), copies])
        self._variables[node.new.id] = _DOCUMENTS | self._read(name)

    def _index(self, node: Index) -> Taint:
        of, key = self.taint(node.of), self.taint(node.key)
        match node.key:
            case Literal(int() as position) if position >= 0:
                return element(of, position)
        return any_part(of) | opaque(level_of(key))

    def _container(self, node: Array | Object) -> Taint:
        parts, has_positions = [], True
        for position, part in enumerate(children(node)):
            match part:
                case Member(Literal(str() as name), value):
                    parts.append(nested(self.taint(value), name))
                case Member(key, value):
                    self._consume(part, key)
                    parts.append(nested(self.taint(value), ANY_ATTRIBUTE))
                case Spread(value) if isinstance(node, Object):
                    parts.append(self.taint(value))
                case Spread(value):
                    parts.append(nested(as_elements(self.taint(value))))
                    has_positions = False
                case _:
                    parts.append(nested(self.taint(part), position if has_positions else ANY_ELEMENT))
        return union(parts)

    def _expansion(self, node: Expansion | Match) -> Taint:
        outer = self._current, self._element
        result = any_part(self.taint(node.of))
        for _ in range(1, node.levels if isinstance(node, Expansion) else 1):
            result = as_elements(result)
        for bound in (node.low, node.high) if isinstance(node, Match) else (node.offset, node.count):
            self._consume(node, bound)
        self._current = result
        self.taint(node.where)
        if isinstance(node, Expansion) and node.returns is not None:
            result = self.taint(node.returns)
        if isinstance(node, Expansion) and node.each is not None:
            self._current, self._element = self._current | outer[0], result
            result = self.taint(node.each)
        self._current, self._element = outer
        return CLEAN if isinstance(node, Match) else nested(result)

    def _call(self, node: Node, name: str, arguments: Sequence[Node], inputs: Sequence[Taint]) -> Taint:
        if name in _TESTS or not any(inputs):
            return CLEAN
        if (result := _combined(name, inputs)) is not None:
            return result
        has_known_options = level_of(union(inputs[1:])) is not Level.REVISION
        if has_known_options and (result := _selected(name, inputs[0], arguments[1:])) is not None:
            return result
        level = level_of(union(inputs))
        if name in _DIGESTS or (level is Level.REVISION and name not in _COPYING):
            tainted = [id(one) for one, taint in zip(arguments, inputs, strict=True) if taint]
            self.sinks.setdefault(id(node), set()).update(tainted)
            return CLEAN
        return opaque(Level.REVISION if name in _EXPOSING else max(level, Level.NESTED) if name == "ZIP" else level)

    def _operands(self, node: Node) -> Taint:
        return union([self.taint(child) for child in children(node)])

    def _consume(self, node: Node, *operands: Node | None) -> Taint:
        """Visit the operands of a computation that depends on their exact values."""
        for operand in operands:
            if level_of(self.taint(operand)) is Level.REVISION:
                self.sinks.setdefault(id(node), set()).add(id(operand))
        return CLEAN


def _combined(function: str, inputs: Sequence[Taint]) -> Taint | None:
    """Return the taint of a function that puts its arguments together without looking into them; None for others."""
    match function, inputs:
        case "NOT_NULL" | "FIRST_LIST" | "FIRST_DOCUMENT" | "NOOPT" | "NOEVAL", _:
            return union(inputs)
        case "MERGE" | "MERGE_RECURSIVE", _:
            return union(map(as_elements, inputs))
        case "UNION" | "INTERLEAVE" | "APPEND", _:
            return nested(union(map(as_elements, inputs)))
        case "PUSH" | "UNSHIFT", [array, *added]:
            return nested(union([any_part(array), *added]))
        case "REPLACE_NTH", [array, position, *added] if not position:
            return nested(union([any_part(array), *added]))
        case "ZIP", [names, array] if not names:
            return nested(any_part(array), ANY_ATTRIBUTE)
    return None


def _selected(function: str, of: Taint, options: Sequence[Node]) -> Taint | None:
    """Return the taint of a function that depends only on the structure of its first argument; None for others."""
    match function:
        case "LENGTH" | "COUNT" | "ATTRIBUTES" | "KEYS" | "ASSERT" | "WARN" if not may_be_revision(of):
            return CLEAN
        case "FIRST" | "LAST" | "NTH":
            return any_part(of)
        case "SLICE" | "POP" | "SHIFT" | "REMOVE_NTH" | "UNIQUE" | "REVERSE" if not may_be_revision(of):
            return nested(any_part(of))
        case "FLATTEN":
            return nested(flattened(of) if options else as_elements(any_part(of)))
        case "VALUES" | "TO_ARRAY" if all([path for path, _ in of]):
            return nested(any_part(of))
        case "VALUES" | "ENTRIES":
            return nested(opaque(Level.REVISION))
        case "KEEP" | "UNSET":
            items = [item for one in options for item in (one.items if isinstance(one, Array) else [one])]
            names = [one.value for one in items if isinstance(one, Literal) and isinstance(one.value, str)]
            keeps = function == "KEEP"
            return of if keeps and len(names) < len(items) else projected(of, names, keeps=keeps)
        case "KEEP_RECURSIVE" | "UNSET_RECURSIVE" | "KEEP_PATHS" | "UNSET_PATHS" | "CANONICAL" if not may_be_revision(
            of
        ):
            return of
    return None
