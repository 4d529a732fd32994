"""Finds the types of the parameters that a client has left untyped, from where a statement uses them.

DuckDB does not tell them. So a parameter takes the type of its peer, such as the other side of its comparison. To learn
that type in its scope, the statement is bound with a probe in the parameter's place, which fails and names the type.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Any, Final, TypeAlias

import duckdb
import msgspec

from themis_server.sql.engine.postgres.parameters import sample_of
from themis_server.sql.engine.postgres.rewriting import Rewritten
from themis_server.sql.postgres.types import JSON, NULL_TYPE, TEXT, TYPES, postgres_type

Node: TypeAlias = dict[str, Any]

_PROBE: Final = "struct_extract({{'a': 1}}, 'probe_' || hex(typeof({})))"
_PROBED: Final = re.compile(r"probe_((?:[0-9a-fA-F]{2})+)")
_OVERLOADS: Final = (
    "SELECT DISTINCT parameter_types[$2] FROM duckdb_functions() WHERE function_name = $1 AND len(parameter_types) = $3"
)
_PREFERRED: Final = ("VARCHAR", "DOUBLE", "BIGINT", "INTEGER", "TIMESTAMP WITH TIME ZONE", "TIMESTAMP", "INTERVAL")
_LIKE_OPERATORS: Final = frozenset(["least", "greatest", "nullif"])


def infer_types(
    connection: duckdb.DuckDBPyConnection, statement: Rewritten, tree: Node, oids: Sequence[int], wanted: set[int]
) -> list[int]:
    """Return `oids` with a type for each `wanted` index. `tree` is that of `statement.plain`."""
    inference = _Inference(connection, statement, list(oids))
    for node, ancestors in _parameters(tree, ()):
        if (index := int(node["identifier"]) - 1) in wanted and not inference.oids[index]:
            inference.oids[index] = inference.type_of(node, ancestors)
    return [oid or (TEXT.oid if index in wanted else 0) for index, oid in enumerate(inference.oids)]


def _parameters(value: object, ancestors: tuple[Node, ...]) -> Iterator[tuple[Node, tuple[Node, ...]]]:
    """Yield each parameter with the nodes around it, innermost first."""
    if isinstance(value, list):
        for item in value:
            yield from _parameters(item, ancestors)
    elif isinstance(value, dict):
        if value.get("class") == "PARAMETER":
            yield value, ancestors
        yield from _parameters(list(value.values()), (value, *ancestors) if "type" in value else ancestors)


def _operands(node: Node) -> list[Node]:
    named = [node[key] for key in ("left", "right", "input", "lower", "upper", "else_expr") if key in node]
    branches = [check["then_expr"] for check in node.get("case_checks", ())]
    return [*named, *branches, *node.get("children", ()), *[one["expression"] for one in node.get("arguments", ())]]


class _Inference:
    def __init__(self, connection: duckdb.DuckDBPyConnection, statement: Rewritten, oids: list[int]) -> None:
        self._connection, self._statement = connection, statement
        self._probed: dict[int, int] = {}
        self.oids = oids

    def type_of(self, node: Node, ancestors: Sequence[Node]) -> int:
        """Return the type for one use of a parameter; 0 if that tells nothing."""
        parent = ancestors[0]
        kind, name, operands = parent.get("class"), parent.get("function_name", ""), _operands(parent)
        if parent["type"] == "LIMIT_MODIFIER":
            return postgres_type("BIGINT").oid
        if kind == "CONJUNCTION" or parent["type"] == "OPERATOR_NOT" or parent.get("where_clause") is node:
            return postgres_type("BOOLEAN").oid
        if kind == "CAST":
            return self._type_like(parent, node)
        if name == "unnest" and "query_location" not in parent:  # x = ANY($1)
            compared = next(one for one in ancestors if one.get("class") == "SUBQUERY")
            return TYPES.get(self._type_like(compared["child"], node), TEXT).array_oid
        if node not in operands or parent["type"] in ("OPERATOR_IS_NULL", "OPERATOR_IS_NOT_NULL"):
            return 0
        if name and not parent.get("is_operator") and name not in _LIKE_OPERATORS:
            return self._argument_type(name, operands.index(node), len(operands))
        peer = next((one for one in operands if one["class"] != "PARAMETER"), None)
        found = TYPES.get(0 if peer is None else self._type_like(peer, node))
        if found is None or (name and found == JSON):  # after -> comes a path
            return 0
        if name == "||" and found.category not in "AU":
            return TEXT.oid
        if name in ("+", "-") and found.category == "D":
            return postgres_type("INTEGER" if found.name == "date" else "INTERVAL").oid
        return postgres_type("DOUBLE").oid if name in ("*", "/") and found.name == "interval" else found.oid

    def _argument_type(self, function: str, index: int, count: int) -> int:
        types = {kind for (kind,) in self._connection.execute(_OVERLOADS, [function, index + 1, count]).fetchall()}
        return next((postgres_type(one).oid for one in _PREFERRED if one in types), 0)

    def _type_like(self, peer: Node, parameter: Node) -> int:
        if id(peer) not in self._probed:
            self._probed[id(peer)] = self._probe(peer, parameter)
        return self._probed[id(peer)]

    def _probe(self, peer: Node, parameter: Node) -> int:
        samples = [sample_of(oid) for oid in self.oids]
        try:
            probe = _PROBE.format(Rewritten.of(self._sql_of(peer), uses_catalog=False).render(samples).text)
            self._connection.sql(self._statement.render(samples, {parameter["query_location"]: probe}).text)
        except duckdb.Error as error:  # any other is reported when the statement itself is bound
            if (probed := _PROBED.search(str(error))) and (kind := bytes.fromhex(probed[1]).decode()) != NULL_TYPE:
                return postgres_type(kind).oid
        return 0

    def _sql_of(self, expression: Node) -> str:
        select = {"type": "SELECT_NODE", "select_list": [expression | {"alias": ""}], "from_table": {"type": "EMPTY"}}
        node = select | {"cte_map": {}, "aggregate_handling": "STANDARD_HANDLING"}
        tree = msgspec.json.encode({"error": False, "statements": [{"node": node}]}).decode()
        ((text,),) = self._connection.execute("SELECT json_deserialize_sql($1)", [tree]).fetchall()
        return str(text).removeprefix("SELECT ")
