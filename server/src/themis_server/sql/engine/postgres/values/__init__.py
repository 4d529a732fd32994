"""PostgreSQL's types, casts, operators and functions, as DuckDB's SQL. This layer knows no syntax tree.

An `Expr` is DuckDB's SQL with PostgreSQL's `Type`. `literal` reads a constant, `cast` and `coerce` convert, and
`common` finds the type of a CASE or a UNION. `operator` and `call` choose a row of the table of signatures. Each raises
`Refused` for what PostgreSQL rejects, or what is not known to give its answer. A DuckDB runs their SQL after
`install` and `decimals.install`, and `sqlstate_of` names its errors.

The SQL of a set-returning function is `unnest(LIST)`. One with several columns gives a record of such expressions.

    errors       `Refused`, and the SQLSTATE of an error of DuckDB
    types        `Type` and `Expr`
    runtime      fills templates, and keeps the macros and Python functions that they call
    json_text    reads and writes JSON without rounding; `time_text` does so for times, `regexes` for patterns
    literals     constants
    casts        conversions between types
    signatures   the table's notation, and the choice among overloads
    table/       its rows, by family

A higher layer extends it when it is imported, before `install`: with `add_type`, `add_cast`, `add_signatures`,
`add_macros` and the decorators `form`, `function` and `helper`.
"""

from themis_server.sql.engine.postgres.values import table
from themis_server.sql.engine.postgres.values.casts import (
    add_cast,
    array_of,
    as_numeric,
    as_text,
    cast,
    coerce,
    common,
    comparable,
    unify,
)
from themis_server.sql.engine.postgres.values.errors import NotConstant, Refused, require, sqlstate_of, unsupported
from themis_server.sql.engine.postgres.values.literals import literal
from themis_server.sql.engine.postgres.values.runtime import add_macros, calls_error, fill, helper, install
from themis_server.sql.engine.postgres.values.signatures import (
    SIGNATURES,
    add_signatures,
    call,
    form,
    function,
    kind_of,
    operator,
)
from themis_server.sql.engine.postgres.values.table.json_access import stored_jsonb
from themis_server.sql.engine.postgres.values.types import (
    BOOL,
    DIGITS,
    ENGINE,
    FLOAT8,
    INT4,
    INT8,
    INTERVAL,
    JSON,
    JSONB,
    MOMENTS,
    NULL,
    NUMBERS,
    RECORD,
    TEXT,
    UNKNOWN,
    VECTORS,
    Expr,
    Type,
    add_type,
    constant,
    fields,
    joined,
    named,
    numeric,
    quote,
    typed,
)

__all__ = [
    "BOOL",
    "DIGITS",
    "ENGINE",
    "FLOAT8",
    "INT4",
    "INT8",
    "INTERVAL",
    "JSON",
    "JSONB",
    "MOMENTS",
    "NULL",
    "NUMBERS",
    "RECORD",
    "SIGNATURES",
    "TEXT",
    "UNKNOWN",
    "VECTORS",
    "Expr",
    "NotConstant",
    "Refused",
    "Type",
    "add_cast",
    "add_macros",
    "add_signatures",
    "add_type",
    "array_of",
    "as_numeric",
    "as_text",
    "call",
    "calls_error",
    "cast",
    "coerce",
    "common",
    "comparable",
    "constant",
    "fields",
    "fill",
    "form",
    "function",
    "helper",
    "install",
    "joined",
    "kind_of",
    "literal",
    "named",
    "numeric",
    "operator",
    "quote",
    "require",
    "sqlstate_of",
    "stored_jsonb",
    "table",
    "typed",
    "unify",
    "unsupported",
]
