"""Random statements over the tables of statements/tables.sql. The rows of each do not depend on a plan."""

from __future__ import annotations

import re
from random import Random
from typing import NamedTuple

TABLES = {
    "staff": {"age": "I", "rate": "N", "team": "T", "name": "T", "_key": "T"},
    "sales": {"n": "I", "amount": "N", "team": "T", "seller": "T"},
}
CONSTANTS = {
    "I": ["0", "1", "2", "29", "NULL::int8"],
    "N": ["0.5", "22.25", "NULL::numeric"],
    "T": ["'north'::text", "'a'::text", "NULL::text"],
    "B": ["true", "false", "NULL::bool"],
}
FORMS = {
    "I": "(<I> + <I>); (<I> / 3); (<I> % 2); length(<T>); nullif(<I>, <I>); greatest(<I>, <I>); (ARRAY[<I>, <I>])[<I>]",
    "N": "(<N> + <I>); (<N> * <I>); round(<N> / 3, 2); least(<N>, <I>); nullif(<N>, <I>)",
    "T": "(<T> || <I>); left(<T>, 1); concat(<T>, <B>); split_part(<T>, 'o', 1); nullif(<T>, <T>)",
    "B": "(<I> < <N>); (<I> = <I>); (<T> = <T>); (<T> >= <T>); (<B> AND <B>); (<B> OR <B>); (NOT <B>); (<I> IS NULL)"
    "; (<B> IS NOT TRUE); (<I> IN (1, 29, <I>)); (<T> NOT IN (<T>, <T>)); (<I> BETWEEN <I> AND <N>)"
    "; (<T> IS DISTINCT FROM <T>); (<I> = ANY (ARRAY[<I>, <I>])); (<N> <> ALL (ARRAY[<I>, <I>]))"
    "; ((<I>, <T>) <= (<I>, <T>)); (<T> LIKE '%o%')",
}
OF_ANY_TYPE = ["(CASE WHEN <B> THEN <X> ELSE <X> END)", "(CASE <I> WHEN <I> THEN <X> END)", "coalesce(<X>, <X>)"]
WITH_SUBQUERY = {
    "I": [
        "(SELECT count(*) FROM [I] q)",
        "(SELECT max(q.x1) FROM [I] q)",
        "(SELECT q.x1 FROM [I] q ORDER BY 1 LIMIT 1)",
    ],
    "N": ["(SELECT sum(q.x1) FROM [N] q)"],
    "T": ["ARRAY(SELECT q.x1 FROM [T] q ORDER BY 1 DESC)::text"],
    "B": [
        "EXISTS [I]",
        "(<I> IN [I])",
        "(<T> NOT IN [T])",
        "(<N> > ALL [I])",
        "(<I> <> ANY [N])",
        "((<I>, <T>) IN [IT])",
    ],
}
AGGREGATES = {
    "I": ["count(*)", "count(DISTINCT <T>)", "min(<I>)", "count(<N>) FILTER (WHERE <B>)"],
    "N": ["sum(<N>)", "sum(<I>)", "round(avg(<I>), 2)"],
    "T": ["max(<T>)", "min(<T>) FILTER (WHERE <B>)"],
    "B": ["bool_or(<B>)"],
}
FRAMES = ["", "RANGE BETWEEN 1 PRECEDING AND 12 FOLLOWING", "GROUPS 1 PRECEDING EXCLUDE GROUP"]
GROUPINGS = ["{0}, {1}", "{0}, {1}", "ROLLUP ({0}, {1})", "CUBE ({0}, {1})", "GROUPING SETS ({0}, ({1}), ())"]


class Value(NamedTuple):
    sql: str
    kind: str


class Writer:
    def __init__(self, seed: int) -> None:
        self._random, self._aliases = Random(seed), 0

    def statement(self) -> str:
        return self._query("".join(self._random.choices("INTB", k=2)), [], 2)

    def _filled(self, form: str, values: list[Value], depth: int, nesting: int) -> str:
        def part(found: re.Match[str]) -> str:
            if found[1]:
                return self._expression(found[1], values, depth, nesting)
            return f"({self._query(found[2], values, nesting - 1)})"

        return re.sub(r"<([INTB])>|\[([INT]+)\]", part, form)

    def _expression(self, kind: str, values: list[Value], depth: int, nesting: int) -> str:
        draw, choice = self._random.random(), self._random.choice
        if depth <= 0 or (draw < 0.4 and kind != "B"):
            fitting = [one.sql for one in values if one.kind == kind]
            return choice(fitting if fitting and self._random.random() < 0.85 else CONSTANTS[kind])
        forms = WITH_SUBQUERY[kind] if nesting > 0 and draw > 0.8 else FORMS[kind].split("; ") * 2 + OF_ANY_TYPE
        return self._filled(choice(forms).replace("<X>", f"<{kind}>"), values, depth - 1, nesting)

    def _source(self, outer: list[Value], nesting: int) -> tuple[str, list[Value]]:
        self._aliases += 1
        alias, draw = f"t{self._aliases}", self._random.random()
        if nesting > 0 and draw < 0.3:
            columns = [Value(f"{alias}.x{at}", kind) for at, kind in enumerate("INT", 1)]
            return f"LATERAL ({self._query('INT', outer, nesting - 1)}) {alias}", columns
        if draw > 0.9:
            return f"generate_series(1, {self._expression('I', outer, 0, 0)} % 3) {alias}", [Value(alias, "I")]
        table = self._random.choice(list(TABLES))
        return f"{table} {alias}", [Value(f"{alias}.{name}", kind) for name, kind in TABLES[table].items()]

    def _query(self, kinds: str, outer: list[Value], nesting: int) -> str:
        random = self._random
        if nesting > 0 and random.random() < 0.15:
            word = random.choice(["UNION", "INTERSECT", "EXCEPT"]) + random.choice(["", " ALL"])
            return f" {word} ".join([f"({self._query(kinds, outer, nesting - 1)})" for _ in range(2)])
        source, own = self._source(outer, nesting)
        if random.random() < 0.35:
            join = random.choice(["INNER", "LEFT", "LEFT", "RIGHT", "FULL"])
            other, more = self._source(outer + own if join in ("INNER", "LEFT") else outer, nesting)
            equal = f"{self._expression('I', own, 0, 0)} % 3 = {self._expression('I', more, 0, 0)} % 3"
            own += more
            source += f" {join} JOIN {other} ON {equal} AND {self._expression('B', own, random.randrange(2), 0)}"
        values = own * 2 + outer
        tail = f" WHERE {self._expression('B', values, 2, nesting)}" if random.random() < 0.6 else ""
        if (draw := random.random()) < 0.3:
            keys = [Value(f"({own[0].sql} % 3)", "I"), random.choice(own)] if draw < 0.2 else []
            totals = [Value(self._filled(random.choice(forms), own, 1, 0), kind) for kind, forms in AGGREGATES.items()]
            tail += f" GROUP BY {random.choice(GROUPINGS).format(*[one.sql for one in keys]) if keys else '()'}"
            values, nesting = keys * 2 + totals, 0
            tail += f" HAVING {self._expression('B', values, 1, 0)}" if random.random() < 0.3 else ""
        elif draw < 0.45:
            over = self._filled(f"OVER (PARTITION BY <T> ORDER BY <I> DESC {random.choice(FRAMES)})", values, 1, 0)
            values, nesting = [*own, Value(f"count(*) {over}", "I"), Value(f"sum({own[0].sql}) {over}", "N")], 0
        outputs = [f"{self._expression(kind, values, 2, nesting)} AS x{at}" for at, kind in enumerate(kinds, 1)]
        if random.random() < 0.2:
            order = [f"{at + 1}{random.choice(['', ' DESC', ' NULLS FIRST'])}" for at in range(len(kinds))]
            tail += f" ORDER BY {', '.join(order)} LIMIT {random.randrange(4)} OFFSET {random.randrange(2)}"
        return f"SELECT {'DISTINCT ' if random.random() < 0.15 else ''}{', '.join(outputs)} FROM {source}{tail}"
