"""The table of the functions and operators that are admitted, and PostgreSQL's choice among their overloads.

A row is `NAMES(ARGUMENTS) RESULT = TEMPLATE`, such as `ltrim rtrim(text, text) text = {f}({0}, {1})`.

    {f} {0} {1}      in a template, the name and the arguments
    sum[[{0}]]       in a template, a call that takes the DISTINCT, ORDER BY, FILTER and OVER; `;` parts its arguments
    refuse           a template for an overload that is not admitted, so that no argument slides to another one
    I F N E M J      each integer; float; both; each exact number; each timestamp; json and jsonb, also in names
    T, T[]           one type that the arguments share
    any, scalar      any type, as it is; any but an array
    text...          one or more arguments
    same whole wide  results: the first argument's type; a numeric without decimals; one with the argument's decimals
    setof            a result whose template gives a list of the rows
    window, ordered  a result that needs OVER, or WITHIN GROUP, whose keys are the last arguments

A name needs each overload that PostgreSQL could choose for our types. A test compares them all with PostgreSQL.
"""

from __future__ import annotations

import itertools
import re
from collections.abc import Callable, Sequence
from decimal import Decimal
from typing import Any, Final, NamedTuple, TypeVar

from themis_server.sql.engine.postgres.values.casts import (
    PREFERRED,
    as_numeric,
    coerce,
    common,
    comparable,
    is_implicit,
)
from themis_server.sql.engine.postgres.values.errors import Refused, require, unsupported
from themis_server.sql.engine.postgres.values.runtime import add_helper, fill, rows_of
from themis_server.sql.engine.postgres.values.types import (
    BOOL,
    DIGITS,
    FLOAT8,
    MOMENTS,
    NUMBERS,
    RECORD,
    UNKNOWN,
    Expr,
    Type,
    named,
    numeric,
    typed,
)

_Function = TypeVar("_Function", bound=Callable[..., Any])

FAMILIES: Final = {
    "I": (*DIGITS,),
    "F": ("float4", "float8"),
    "N": (*DIGITS, "float4", "float8"),
    "E": (*DIGITS, "numeric"),
    "M": MOMENTS[1:],
    "J": ("json", "jsonb"),
}
_HEAD: Final = re.compile(r"(.+?)\((.*)\) (?:(setof|window|ordered|aggregate) )?(\S+)")
_AGGREGATE: Final = re.compile(r"(\w+)\[\[(.*?)\]\]")
_VOLATILE: Final = re.compile(r"\b(random|uuid)\(\)")
_COMPARING: Final = re.compile(r"DISTINCT|list_has|list_position|list_sort|pg_(has_all|positions|sorted)\(")
"""A template that compares its arguments, which would compare JSON as text."""
_ORDERED_RESULTS: Final = ("list", "string_agg")
_DISTINCTIONS: Final = ("IS DISTINCT FROM", "IS NOT DISTINCT FROM")


class Signature(NamedTuple):
    """One overload."""

    name: str
    arguments: tuple[str, ...]
    result: str
    kind: str
    """`setof`, `window`, `ordered`, `aggregate`, or nothing."""
    body: str | Callable[..., str | Expr]

    def wanted(self, count: int) -> tuple[str, ...]:
        """Return its argument types, with a variadic one repeated up to a count."""
        if self.arguments and self.arguments[-1].endswith("..."):
            return self.arguments[:-1] + (self.arguments[-1][:-3],) * max(count - len(self.arguments) + 1, 1)
        return self.arguments


class Call(NamedTuple):
    """How a function is called."""

    name: str
    distinct: str = ""
    suffix: str = ")"
    """What follows the arguments of an aggregate: ORDER BY, the parenthesis, FILTER and OVER."""

    def aggregate(self, function: str, *arguments: str) -> str:
        """Return the call of one of DuckDB's aggregates with these clauses."""
        is_sorted = self.distinct and function in _ORDERED_RESULTS and self.suffix.startswith(")")
        order = f" ORDER BY {arguments[0]}" if is_sorted else ""  # PostgreSQL sorts to find the distinct values
        return f"{function}({self.distinct}{', '.join(arguments)}{order}{self.suffix}"


SIGNATURES: Final[dict[str, list[Signature]]] = {}


def add_signatures(table: str) -> None:
    """Add rows to the table."""
    for head, template in rows_of(table):
        _add(head, template)


def form(*heads: str) -> Callable[[_Function], _Function]:
    """Add rows whose SQL depends on a constant or on types. The function gets the `Call` and the cast arguments."""

    def register(build: _Function) -> _Function:
        for head in heads:
            _add(head, build)
        return build

    return register


def function(*heads: str) -> Callable[[_Function], _Function]:
    """Add rows that a Python function computes. It is not called with a null, and may raise `Refused`.

    A numeric is a `Decimal`, and an interval is a list of its months, days and microseconds.
    """

    def register(compute: _Function) -> _Function:
        for row in [row for head in heads for row in _expanded(head, "")]:
            name = f"pg_{compute.__name__.lstrip('_')}_{'_'.join(row.arguments).replace('[]', 's')}"
            result = f"{row.result}[]" if row.kind == "setof" else row.result
            passed = [_PASSED.get(one, "{0}").replace("{0}", f"{{{at}}}") for at, one in enumerate(row.arguments)]
            types = tuple([_PASSED_AS.get(one) or Type(one).engine for one in (*row.arguments, result)])
            add_helper(name, _with_decimals(compute, row) if "numeric" in (*row.arguments, result) else compute, types)
            template = f"{name}({', '.join(passed)})"
            body = f"pg_from_parts({template})" if result == "interval" else template
            SIGNATURES.setdefault(row.name, []).append(row._replace(body=body))
        return compute

    return register


_PASSED: Final = {"numeric": "{0}::VARCHAR", "interval": "pg_parts({0})"}
_PASSED_AS: Final = {"numeric": "VARCHAR", "whole": "VARCHAR", "interval": "BIGINT[]", "text[][]": "VARCHAR[][]"}


def _with_decimals(compute: Callable[..., Any], row: Signature) -> Callable[..., Any]:
    def converted(*arguments: Any) -> Any:
        pairs = zip(arguments, row.arguments, strict=True)
        result = compute(*[Decimal(one) if kind == "numeric" else one for one, kind in pairs])
        return f"{result:.40f}" if isinstance(result, Decimal) else result

    return converted


def _add(head: str, body: str | Callable[..., str | Expr]) -> None:
    for row in _expanded(head, body):
        SIGNATURES.setdefault(row.name, []).append(row)


def _expanded(head: str, body: str | Callable[..., str | Expr]) -> list[Signature]:
    names, arguments, kind, result = require(_HEAD.fullmatch(head), f"the signature {head}").groups("")
    kind = kind or ("aggregate" if isinstance(body, str) and "[[" in body else "")
    family = next((one for one in FAMILIES if one in arguments + result), "")
    rows = []
    for name, member in itertools.product(names.split(), FAMILIES.get(family, ("",))):
        wanted = tuple(arguments.replace(family, member).replace(",", " ").split())
        template = body.replace("{f}", name).replace("_J_", f"_{member}_") if isinstance(body, str) else body
        rows.append(Signature(name.replace("J", member), wanted, result.replace(family, member), kind, template))
    return rows


def kind_of(name: str) -> str | None:
    """Return `aggregate`, `ordered`, `window`, `set` or `plain`, if a function has this name."""
    return next(({"setof": "set", "": "plain"}.get(row.kind, row.kind) for row in SIGNATURES.get(name, ())), None)


def operator(name: str, left: Expr, right: Expr) -> Expr:
    """Return the result of an operator with two operands, or of IS [NOT] DISTINCT FROM."""
    names = {left.type.name, right.type.name} - {"unknown"}
    if "float4" in names and len(names) > 1 and names <= set(NUMBERS):  # PostgreSQL has float4 + float8
        left, right = coerce(left, FLOAT8), coerce(right, FLOAT8)
    if len(names) == 2 and not (is_implicit(*names) or is_implicit(*[*names][::-1])):  # such as "char" and name
        for kind in [Type(one) for one in ("text", "oid") if all(is_implicit(other, one) for other in names)]:
            left, right = coerce(left, kind), coerce(right, kind)
    if name in _DISTINCTIONS:
        kind = common([left, right])
        if kind.name != "jsonb":
            return Expr(f"({comparable(coerce(left, kind))} {name} {coerce(right, kind).sql})", BOOL)
        same = "coalesce(pg_json_equal({0}, {1}), {0} IS NULL AND {1} IS NULL)"
        same = fill(same, coerce(left, kind).sql, coerce(right, kind).sql)
        return Expr(same if "NOT" in name else f"(NOT {same})", BOOL)
    if len(names) == 1 and UNKNOWN in (left.type, right.type):  # first, a constant is taken for the other's type
        (known,) = names
        wanted = ("T[]" if known.endswith("[]") else known,) * 2
        if row := next((row for row in SIGNATURES.get(name, ()) if row.arguments == wanted), None):
            return _apply(row, [left, right], Call(name))
    return call(name, [left, right])


def call(name: str, args: Sequence[Expr], distinct: str = "", suffix: str = ")") -> Expr:
    """Return the result of a function or an operator. An aggregate can have `DISTINCT `, and a `Call.suffix`."""
    row = resolve(name, args)
    if (distinct, suffix) != ("", ")") and row.kind in ("", "setof"):
        raise Refused(f"{name} is not an aggregate or a window function", "42809")
    return _apply(row, args, Call(name, distinct, suffix))


def resolve(name: str, args: Sequence[Expr]) -> Signature:
    """Choose an overload: by the exact matches, then the preferred types, then the categories of constants."""
    given = [one.type.name for one in args]
    shown = f"the {'function' if name.isidentifier() else 'operator'} {name}({', '.join(given)})"
    rows = [(row, row.wanted(len(args))) for row in SIGNATURES.get(name, ())]
    rows = [(row, wanted) for row, wanted in rows if len(wanted) == len(args) and _accepts(wanted, given)]
    if not rows:
        require("record" not in given, f"{shown}, of a row,", "pass its fields")
        remedy = "cast its arguments" if name in SIGNATURES else "DuckDB's functions need its dialect, in db.sql"
        raise Refused(f"{shown} does not exist, or is not supported: {remedy}", "42883")
    if len(rows) == 1:
        return rows[0][0]
    ranks = [_rank(wanted, given) for _, wanted in rows]
    rows = [row for row, rank in zip(rows, ranks, strict=True) if rank == max(ranks)]
    for at in [at for at, one in enumerate(given) if one == "unknown"]:
        categories = {_category(wanted[at]) for _, wanted in rows}
        if len(categories) == 1 or "text" in categories:
            best = ("text",) if "text" in categories else PREFERRED
            rows = [(row, wanted) for row, wanted in rows if wanted[at] in best] or rows
    if len(rows) > 1 and len(known := set(given) - {"unknown"}) == 1:
        rows = [(row, wanted) for row, wanted in rows if _accepts(wanted, [*known] * len(given))] or rows
    if len(rows) > 1 and any(_is_null(one) for one in args):
        return max(rows, key=lambda row: row[1].count("float8"))[0]  # a column of nulls has any type
    if len(rows) > 1:
        raise Refused(f"{shown} is not unique: cast its arguments", "42725")
    return rows[0][0]


def _is_null(expr: Expr) -> bool:
    return expr.type == UNKNOWN and not isinstance(expr.value, str) and not callable(expr.value)


def _accepts(wanted: Sequence[str], given: Sequence[str]) -> bool:
    shared = set()
    for one, kind in zip(given, wanted, strict=True):
        is_array = one.endswith("[]")
        if one == "unknown" or kind == "any":
            continue
        if kind == "T[]":
            fits = is_array
        elif kind in ("T", "scalar"):
            fits = one != "record" and not (is_array and (kind == "scalar" or "T[]" in wanted))
        else:
            fits = is_implicit(one, kind)
        if not fits:
            return False
        if kind in ("T", "T[]"):
            shared.add(one.removesuffix("[]") if kind == "T[]" else one)
    return not shared or any(all(is_implicit(other, one) for other in shared) for one in shared)


def _rank(wanted: Sequence[str], given: Sequence[str]) -> tuple[int, int]:
    pairs = [(one, kind) for one, kind in zip(given, wanted, strict=True) if one != "unknown"]
    return sum([one == kind for one, kind in pairs]), sum([one != kind and kind in PREFERRED for one, kind in pairs])


def _category(name: str) -> str:
    return "number" if name in NUMBERS else "moment" if name in MOMENTS else name


def _apply(row: Signature, args: Sequence[Expr], how: Call) -> Expr:
    if row.body == "refuse":
        raise unsupported(f"{row.name}({', '.join(row.arguments)})")
    wanted = row.wanted(len(args))
    shared = _shared_type(args, wanted) if "T" in wanted or "T[]" in wanted else UNKNOWN
    args = [_argument(one, kind, shared) for one, kind in zip(args, wanted, strict=True)]
    if row.name == "count" and RECORD in [one.type for one in args]:
        raise unsupported("count of a row", "count one of its fields, or *")
    if how.distinct or (isinstance(row.body, str) and _COMPARING.search(row.body)):
        for one in args:
            comparable(one)
    built = _filled(row.body, args, how) if isinstance(row.body, str) else row.body(how, *args)
    if isinstance(built, Expr):
        return built
    kind = _result_type(row.result, args, shared)
    if row.kind == "setof":
        return Expr(f"unnest(CAST({built} AS {kind.engine}[]))", kind)
    return Expr(f"({built})", kind) if kind.name in ("bool", "text", "json", "jsonb") else typed(built, kind)


def _shared_type(args: Sequence[Expr], wanted: Sequence[str]) -> Type:
    pairs = [(one, kind) for one, kind in zip(args, wanted, strict=True) if kind in ("T", "T[]")]
    if "T[]" not in wanted:
        return common([one for one, _ in pairs])
    if all(one.type == UNKNOWN for one, _ in pairs) and "T" not in wanted:
        raise Refused("could not determine the type of an array: cast it", "42804")
    arrays = [one if kind == "T[]" else _as_array(one) for one, kind in pairs]
    return common(arrays).element or Type("text")


def _as_array(item: Expr) -> Expr:
    """Return what stands for an element while the type of its array is found."""
    if item.type != UNKNOWN:
        return Expr("", item.type.array)
    if isinstance(item.value, str):
        return item._replace(value='{"' + item.value.replace("\\", "\\\\").replace('"', '\\"') + '"}')
    return item


def _argument(expr: Expr, kind: str, shared: Type) -> Expr:
    if kind in ("any", "scalar", "record"):
        return expr
    if kind == "numeric":
        return as_numeric(expr)
    return coerce(expr, shared if kind == "T" else shared.array if kind == "T[]" else named(kind))


def _result_type(result: str, args: Sequence[Expr], shared: Type) -> Type:
    if result in ("T", "T[]"):
        return shared if result == "T" else shared.array
    if result in ("whole", "wide"):
        return numeric(scale=args[0].type.scale if result == "wide" else 0)
    return args[0].type if result == "same" else named(result)


def _filled(template: str, args: Sequence[Expr], how: Call) -> str:
    values = [one.sql for one in args]
    if "[[" not in template:
        return fill(template, *values)
    inner = list(dict.fromkeys(_AGGREGATE.findall(template)))
    if len(inner) > 1:
        require_stable(how, *args)
    calls = [how.aggregate(name, *[fill(one, *values) for one in listed.split("; ")]) for name, listed in inner]
    outer = _AGGREGATE.sub(lambda found: f"{{{len(values) + inner.index(found.groups())}}}", template)
    return fill(outer, *values, *calls)


def require_stable(how: Call, *args: Expr) -> None:
    """Refuse random arguments of a function that is made of several aggregates, which would each see other values."""
    is_random = any(_VOLATILE.search(sql) for sql in (how.suffix, *[one.sql for one in args]))
    require(not is_random, f"{how.name} of a random value", "compute the value in a subquery")
