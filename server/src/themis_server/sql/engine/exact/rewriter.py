"""Applies the rules to a statement.

A rule needs the types of its operands, and only a plan has types. So a **probe** wraps each operand in a `coalesce`,
whose last NULL the plan has at a known position. A rule changes the types around it, so probing repeats as needed.
"""

from __future__ import annotations

import functools
import re
import secrets
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final

import duckdb
import msgspec

from themis_server.schema.table_types import NULLS, TIMESTAMPTZ, parts_of
from themis_server.sql.engine import misuses, parameters, statements
from themis_server.sql.engine.exact import formats, members, nulls, numbers, times
from themis_server.sql.engine.exact.planner import Planner, Types
from themis_server.sql.engine.exact.trees import (
    STRING,
    Node,
    Operand,
    Site,
    Trees,
    function_of,
    inner_first,
    too_complex,
)
from themis_server.sql.engine.parameters import Values
from themis_server.sql.messages import SqlError, TableDescription

ROUNDS_MAX: Final = 24
"""A quotient that takes another, other than as its direct operand, needs one more."""

_MARK: Final = f"probe_{secrets.token_hex(4)}_"
_MARKS: Final = re.compile(rf"{_MARK}(\d+)".encode())
_PROBE: Final = "coalesce(CASE WHEN CAST('unfolded' AS BOOLEAN) THEN NULL END, x0, mark)"
"""DuckDB would fold a constant one while it binds, so it fails when it is evaluated."""
_FOLDABLE_PROBE: Final = "coalesce(x0, mark)"
_INCIDENTAL: Final = re.compile(rb'"query_location\w*":\d+|"alias":"[^"]*"')
_QUALIFIERS: Final = re.compile(rb'"column_names":\[(?:"[^"]*",)+')
_NANOSECOND_CAST: Final = re.compile(r"('::TIMESTAMP(?:TZ)?)_NS")
_HIDING: Final = re.compile(rb'typeof"|"SHOW_REF"', re.IGNORECASE)
"""A plan has only the outcome of these."""
_NUMBER: Final = re.compile(r"-?(\d{1,18})(?:\.(\d{1,18}))?")
_METHODS: Final = numbers.FUNCTIONS | formats.FUNCTIONS
_ASSUMED: Final = ("DOUBLE", "TIMESTAMP", TIMESTAMPTZ)
"""The types that an operand may lose in the next round, for one that its expression does not bind with."""


class Rewriter:
    """Rewrites the statements of one process."""

    def __init__(self, connection: duckdb.DuckDBPyConnection) -> None:
        self.connection, self.trees = connection, Trees(connection)

    @functools.cached_property
    def functions_in_microseconds(self) -> frozenset[str]:
        """Few processes need them, and listing them takes long."""
        return times.functions_in_microseconds(self.connection)

    def rewrite(self, text: str, tables: Sequence[TableDescription], values: Values) -> str:
        """Return what to run for an admitted statement; the same text, if it has an error at a position.

        Raises `SqlError`.
        """
        planner = Planner(self.connection, tables)
        with planner.open():
            return _Statement(self, planner, text, values).rewritten()

    def float_columns(self, text: str, tables: Sequence[TableDescription], values: Values) -> set[int]:
        """Return the positions of the columns that are doubles without the rules and without inferred decimals."""
        planner = Planner(self.connection, tables)
        with planner.open():
            return _Statement(self, planner, text, parameters.with_floats(values)).float_columns()


class _Statement:
    """The rewriting of one statement. It knows a node by its position in `inner_first`."""

    def __init__(self, rewriter: Rewriter, planner: Planner, text: str, values: Values) -> None:
        self._rewriter, self._trees, self._planner, self._text = rewriter, rewriter.trees, planner, text
        self._values = parameters.by_name(values)
        self._serialized = self._trees.serialized(text).encode()
        self._nodes = inner_first(msgspec.json.decode(self._serialized))
        self._has_pivot = any([one["type"] == "PIVOT" for one in self._nodes])
        types = {one.type for table in planner.tables for one in table.columns}
        self._has_nanoseconds = any(["_NS" in one for one in (*types, text.upper(), *self._literals.values())])
        self._has_nested = any(map(parts_of, types))
        self._lacks_values = NULLS in types or not all([one.has_rows for one in planner.tables])
        self._guesses: nulls.Guesses = {}
        self._unifies = False
        """Few statements need it, and most have an operand that it would have to probe."""
        self._folds = False
        """Whether an operand must be a constant, such as the precision of `round`."""
        self._types: dict[int, Node] = {}
        self._names: dict[int, str] = {}

    @functools.cached_property
    def _literals(self) -> dict[str, str]:
        return {name: parameters.literal_of(value) for name, value in self._values.items()}

    def rewritten(self) -> str:
        self._guess_nulls()
        while True:
            if error := self._probe():
                return self._fail(error)
            tree, is_changed = self._build(probes=None)
            text = self._trees.text_of(tree) if is_changed else self._text
            planned = self._planned(tree) if is_changed or self._values else text
            if (plan := self._planner.plan(planned))["error"]:
                return self._fail(plan["error_message"]) if is_changed else text
            loss = misuses.check(statements.syntax_tree(self._rewriter.connection, planned), plan)
            if loss is None:
                return text
            if self._unifies:
                raise loss
            self._unifies = True

    def float_columns(self) -> set[int]:
        self._guess_nulls()
        self._planner.use("floats")
        try:
            relation = self._rewriter.connection.sql(self._planned(self._with_guesses(self._guesses), "microseconds"))
        except duckdb.BinderException:  # it binds only with decimals
            return set()
        return {at for at, kind in enumerate(relation.types) if kind.id == "double"}

    def _guess_nulls(self) -> None:
        def error_of(guesses: nulls.Guesses) -> nulls.BindError | None:
            text = self._planned(self._with_guesses(guesses), "microseconds")
            plan = self._planner.plan(text, "microseconds")
            return nulls.bind_error(plan, msgspec.json.decode(self._trees.serialized(text))) if plan["error"] else None

        if self._lacks_values:
            self._guesses = nulls.guess(self._planner.tables, self._nodes, error_of)

    def _with_guesses(self, guesses: nulls.Guesses) -> Node:
        tree: Node = msgspec.json.decode(self._serialized)
        nulls.apply(self._trees, tree, self._planner.tables, guesses)
        return tree

    def _fail(self, error: str) -> str:
        """Running the original text reports its own error, with the position."""
        own = self._planner.plan(self._planned(msgspec.json.decode(self._serialized)))
        if own["error"] and (own["error_message"] == error or not (self._guesses or self._has_nanoseconds)):
            return self._text
        raise SqlError("invalid", error)

    def _probe(self) -> str:
        """Find the types of the operands; return the error of a plan, if any."""
        last: tuple[str, Types] | None = None
        for _ in range(ROUNDS_MAX + 2):
            # Without the rules, much would not bind with nanoseconds.
            types: Types = "microseconds" if self._has_nanoseconds and last is None and not self._unifies else "exact"
            tree, _ = self._build(probes := dict[int, tuple[int, int]]())
            if not probes or (text := self._planned(tree, types), types) == last:
                return ""
            last, marked = (text, types), text.encode()
            at = {found.start(): int(found[1]) for found in _MARKS.finditer(marked)}
            plan = self._planner.plan(_MARKS.sub(lambda one: b"NULL".ljust(len(one[0])), marked).decode(), types)
            if not plan["error"]:
                self._observe(plan, at, probes)
            elif self._relax(plan["error_message"], probes):
                last = None
            else:
                return str(plan["error_message"])
        raise too_complex(f"its quotients and products are nested over {ROUNDS_MAX} levels deep")

    def _relax(self, error: str, probes: Iterable[int]) -> bool:
        """Avoid an error that only a probe has, if it is one."""
        if "'unfolded'" in error and not self._folds:
            self._folds = True
            return True
        # DuckDB's own products have too many decimals, so let them pass as doubles for one round.
        products = [one for one in probes if one < len(self._nodes) and function_of(self._nodes[one]) == "*"]
        unknown = [one for one in products if one not in self._types] if error.startswith("Needed scale") else []
        self._types |= {one: {"id": "DOUBLE"} for one in unknown}
        return bool(unknown)

    def _observe(self, plan: Node, at: Mapping[int, int], probes: Mapping[int, tuple[int, int]]) -> None:
        found = defaultdict[int, list[Node]](list)
        for node in statements.nodes(plan):
            if node["type"] == "OPERATOR_COALESCE" and (place := node["children"][-1].get("query_location")) in at:
                found[at[place]].append(node["return_type"])
        seen = {number: _one_type(kinds) for number, kinds in found.items()}
        # DuckDB binds equal expressions once, as in SELECT and GROUP BY.
        twins = defaultdict[object, list[Node]](list)
        for number in seen if len(seen) < len(probes) else ():
            for key in self._likeness(*probes[number]):
                is_grouped = probes[number][0] in self._enclosing["GROUP BY"]  # elsewhere, a name may be an alias
                twins[key].insert(0 if is_grouped else len(twins[key]), seen[number])
        for number in probes.keys() - seen.keys():
            if alike := next(filter(None, map(twins.get, self._likeness(*probes[number]))), None):
                seen[number] = alike[0]
        self._types |= seen

    def _likeness(self, site: int, position: int) -> list[object]:
        """Return what the operands of equal expressions have in common, the surest first."""
        spelled = _INCIDENTAL.sub(b"", msgspec.json.encode(self._nodes[site])).lower()
        bare, query = _QUALIFIERS.sub(b'"column_names":[', spelled), self._enclosing["SELECT_NODE"].get(site)
        return [(query, spelled, position), (query, bare, position), (bare, position)]

    @functools.cached_property
    def _enclosing(self) -> dict[str, dict[int, int]]:
        """For each node, the nearest query, GROUP BY and PIVOT around it."""
        numbers_of, found = {id(one): at for at, one in enumerate(self._nodes)}, defaultdict[str, dict[int, int]](dict)
        for at, node in enumerate(self._nodes):
            parts = {"PIVOT": node.get("aggregates"), "GROUP BY": node.get("group_expressions")}
            for name, part in (parts | {"SELECT_NODE": node["type"] == "SELECT_NODE" and node}).items():
                for inner in statements.nodes(part):
                    found[name].setdefault(numbers_of[id(inner)], at)
        return found

    def _sites(self, number: int, node: Node) -> Iterator[Site]:
        yield from numbers.sites_of(
            node, self._values, is_in_pivot=self._has_pivot and number in self._enclosing["PIVOT"]
        )
        yield from formats.sites_of(node)
        yield from times.zones_of(node)
        if self._has_nanoseconds:
            yield from times.nanoseconds_of(node, self._rewriter.functions_in_microseconds)
        if self._has_nested:
            yield from members.sites_of(node)
        if self._unifies:
            yield from [*numbers.unifications_of(node), *times.strings_of(node)]

    def _build(self, probes: dict[int, tuple[int, int]] | None) -> tuple[Node, bool]:
        """Return the tree with the rules applied, and whether it has changed.

        `probes` gets the site of each operand that is marked, and its position there.
        """
        trees, tree = self._trees, msgspec.json.decode(self._serialized)
        nodes, edits = inner_first(tree), self._trees.edits
        numbers_of, results = {id(one): at for at, one in enumerate(nodes)}, dict[int, Node]()
        for at, node in enumerate(nodes):
            if function_of(node) in _METHODS and (receiver := trees.take_receiver(node)):
                numbers_of[id(receiver)] = len(nodes) + at
        sites = [(at, site) for at, node in enumerate(nodes) for site in self._sites(at, node)]
        items = [numbers_of[id(item)] for one in nodes for item in one.get("select_list", ())] if sites else []
        for at, site in sites:
            operands = []
            for position, node in enumerate(site.operands):
                number = numbers_of[id(node)]
                known = self._literal(node) or (number in results and Operand(node, results[number]))
                operands.append(known or Operand(node, self._types.get(number, {})))
                if not known and probes is not None and number not in probes and _can_probe(node):
                    probes[number] = at, position
                    self._mark(operands[-1], number)
            if result := site.rule(trees, nodes[at], operands):
                results[at] = result
        if is_changed := trees.edits > edits:
            for at in items:
                if not nodes[at]["alias"] and nodes[at] != self._nodes[at]:
                    nodes[at]["alias"] = self._name(at)
        nulls.apply(trees, tree, self._planner.tables, self._guesses)
        return tree, is_changed or bool(self._guesses)

    def _mark(self, operand: Operand, number: int) -> None:
        self._trees.replace(operand.node, _FOLDABLE_PROBE if self._folds else _PROBE)
        operand.node["children"][-1]["column_names"] = [f"{_MARK}{number}"]
        if operand.kind in _ASSUMED:
            self._trees.replace(operand.node, f"CAST(x0 AS {operand.kind})")

    def _literal(self, node: Node) -> Operand | None:
        """Return an operand whose type needs no probe. An integer has only the digits that it needs."""
        kind, text = (node["literal"]["kind"], node["literal"]["text"]) if "literal" in node else ("", "")
        if node["type"] == "VALUE_PARAMETER" and isinstance(value := self._values.get(node["identifier"].lower()), str):
            kind, text = "STRING", value
        if kind == "STRING":
            return Operand(node, {"id": STRING}, text)
        if kind not in ("INTEGER", "NUMERIC") or not (found := _NUMBER.fullmatch(text)):
            return None
        whole, fraction = found.groups()
        exact = numbers.decimal_of(len(whole), len(fraction)) if fraction else {"id": "BIGINT", "digits": len(whole)}
        return Operand(node, exact, text)

    def _name(self, number: int) -> str:
        """`COLUMNS` names its columns itself."""
        if number not in self._names:
            item, queries = self._nodes[number], self._enclosing["SELECT_NODE"]
            own = {
                id(one)
                for at, one in enumerate(self._nodes)
                if one["type"] == "STAR" and queries[at] == queries[number]
            }
            is_expanded = own and any([id(one) in own for one in statements.nodes(item)])
            self._names[number] = "" if is_expanded else self._trees.name_of(item)
        return self._names[number]

    def _planned(self, tree: Node, types: Types = "exact") -> str:
        """Return a text whose plan has all expressions of a tree, which it spoils."""
        for node in inner_first(tree) if self._values or _HIDING.search(self._serialized) else ():
            if node["type"] == "VALUE_PARAMETER" and (literal := self._literals.get(node["identifier"].lower())):
                self._trees.replace(node, literal if types == "exact" else _NANOSECOND_CAST.sub(r"\1", literal))
            elif function_of(node) in ("typeof", "pg_typeof") and len(node["arguments"]) == 1:
                self._trees.replace(node, "CAST(x0 IS NULL AS VARCHAR)", node["arguments"][0]["expression"])
            elif (
                node["type"] == "SHOW_REF" and node["query"] and node is tree["statements"][0]["node"].get("from_table")
            ):
                tree["statements"][0]["node"] = node["query"]
        return self._trees.text_of(tree)


def _can_probe(node: Node) -> bool:
    is_null = node.get("literal", {}).get("kind") == "NULL_LITERAL"
    return (
        not is_null and node["type"] != "OPERATOR_UNPACK" and node.get("syntax_type", "SINGLE_ARROW") == "SINGLE_ARROW"
    )


def _one_type(kinds: Sequence[Node]) -> Node:
    """An operand with `COLUMNS` has a type for each."""
    if all([one == kinds[0] for one in kinds]):
        return kinds[0]
    if all(map(numbers.size_of, kinds)):
        return numbers.decimal_of(*numbers.common_size(kinds))
    if any([one["id"] == "DECIMAL" for one in kinds]):
        raise SqlError("unsupported", "COLUMNS cannot compute with decimals and other types at once; name the columns")
    return {}
