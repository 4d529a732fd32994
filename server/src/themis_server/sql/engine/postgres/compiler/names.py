"""What PostgreSQL calls a column of a result that has no alias."""

from __future__ import annotations

from typing import Final

from themis_server.sql.engine.postgres.compiler.syntax import Node

_BY_FORM: Final = {
    "A_ArrayExpr": "array",
    "AEXPR_NULLIF": "nullif",
    "ARRAY_SUBLINK": "array",
    "CoalesceExpr": "coalesce",
    "EXISTS_SUBLINK": "exists",
    "GroupingFunc": "grouping",
    "IS_GREATEST": "greatest",
    "IS_LEAST": "least",
    "RowExpr": "row",
}


def column_name(node: Node) -> str:
    """Return the name for an expression that has been compiled."""
    return _own_name(node) or _fallback(node)


def keyword_of(node: Node) -> str:
    """Return the keyword of a function without parentheses, such as current_date."""
    return str(node.op.removeprefix("SVFOP_").removesuffix("_N").lower())


def _own_name(node: Node) -> str | None:
    """Return a name that a cast or a CASE around the expression keeps."""
    match node.tag:
        case "ColumnRef":
            return next((one for one in reversed(node.fields) if isinstance(one, str)), None)
        case "A_Indirection":
            return next((one for one in reversed(node.indirection) if isinstance(one, str)), _own_name(node.arg))
        case "FuncCall":
            return str(node.funcname[-1])
        case "TypeCast" | "CollateClause":
            return _own_name(node.arg)
        case "CaseExpr":
            return _own_name(node.defresult) if node.defresult else None
        case "SQLValueFunction":
            return keyword_of(node)
        case "SubLink" if node.subLinkType == "EXPR_SUBLINK":
            return node.column_name
    return _BY_FORM.get(node.subLinkType or node.op or node.kind or node.tag)


def _fallback(node: Node) -> str:
    if node.tag in ("CollateClause", "A_Indirection"):
        return _fallback(node.arg)
    if node.tag == "TypeCast":
        return str(node.typeName.names[-1])
    return "case" if node.tag == "CaseExpr" else "?column?"
