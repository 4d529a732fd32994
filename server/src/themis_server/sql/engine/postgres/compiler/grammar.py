"""The nodes of PostgreSQL's syntax tree that the compiler knows, with their fields. All others are refused."""

from __future__ import annotations

from importlib import resources
from typing import Final

_FIELDS: Final = {
    # Queries
    "SelectStmt": "op all larg rarg withClause valuesLists distinctClause targetList fromClause whereClause"
    " groupClause groupDistinct havingClause windowClause sortClause limitOption limitCount limitOffset",
    "WithClause": "ctes recursive",
    "CommonTableExpr": "ctename aliascolnames ctematerialized ctequery",
    "ResTarget": "name val",
    "GroupingSet": "kind content",
    "SortBy": "node sortby_dir sortby_nulls useOp",
    "WindowDef": "name refname partitionClause orderClause frameOptions startOffset endOffset",
    # FROM
    "RangeVar": "catalogname schemaname relname alias inh relpersistence",
    "RangeSubselect": "subquery alias lateral",
    "RangeFunction": "functions alias lateral ordinality is_rowsfrom",
    "JoinExpr": "jointype larg rarg isNatural usingClause join_using_alias quals alias",
    "Alias": "aliasname colnames",
    # Expressions
    "A_ArrayExpr": "elements",
    "A_Const": "ival fval sval boolval isnull",
    "A_Expr": "kind name lexpr rexpr",
    "A_Indices": "is_slice lidx uidx",
    "A_Indirection": "arg indirection",
    "A_Star": "",
    "BoolExpr": "boolop args",
    "BooleanTest": "arg booltesttype",
    "CaseExpr": "arg args defresult",
    "CaseWhen": "expr result",
    "CoalesceExpr": "args",
    "CollateClause": "arg collname",
    "ColumnRef": "fields",
    "FuncCall": "funcname args agg_order agg_filter agg_within_group agg_star agg_distinct over funcformat",
    "GroupingFunc": "args",
    "Integer": "ival",
    "MinMaxExpr": "op args",
    "NamedArgExpr": "name arg argnumber",
    "NullTest": "arg nulltesttype",
    "ParamRef": "number",
    "RowExpr": "args row_format",
    "SQLValueFunction": "op typmod",
    "SubLink": "subLinkType testexpr operName subselect",
    "TypeCast": "arg typeName",
    "TypeName": "names typmods typemod arrayBounds",
}
FIELDS: Final = {tag: frozenset([*names.split(), "location"]) for tag, names in _FIELDS.items()}

UNTAGGED: Final = {
    ("SelectStmt", "larg"): "SelectStmt",
    ("SelectStmt", "rarg"): "SelectStmt",
    ("SelectStmt", "withClause"): "WithClause",
    ("FuncCall", "over"): "WindowDef",
    ("TypeCast", "typeName"): "TypeName",
    ("JoinExpr", "join_using_alias"): "Alias",
    **{(tag, "alias"): "Alias" for tag in ("RangeVar", "RangeSubselect", "RangeFunction", "JoinExpr")},
}
"""The fields whose nodes come without a tag, since they can have only one."""

WRITES: Final = frozenset(["InsertStmt", "UpdateStmt", "DeleteStmt", "MergeStmt", "intoClause", "lockingClause"])

REMEDIES: Final = {
    "RangeTableSample": "TABLESAMPLE is not supported; filter by a hash of the key, or use DuckDB's SAMPLE over HTTP",
    "bsval": "bit strings are not supported; use integers or bytea",
    "coldeflist": "a list of column definitions is not supported; take each member with ->> and a cast",
    "func_variadic": "VARIADIC is not supported; list the arguments",
    "search_clause": "SEARCH is not supported; carry the depth or the path in a column",
    "cycle_clause": "CYCLE is not supported; carry the path in an array, and test it with = ANY",
    "ExplainStmt": "SQL does not support EXPLAIN here; send one SELECT by itself",
}
"""By the node or the field."""

BUILTIN_NAMES: Final = frozenset(resources.files(__package__).joinpath("builtin_names.txt").read_text().split())
"""Of PostgreSQL's types, and with parentheses of its functions: they tell what is unsupported from what is misspelled.

`python -m tools.postgres_catalog` writes them.
"""
