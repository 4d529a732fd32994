"""Generates the AQL reference page. Operations are documented here, functions at their definitions.

A test runs every example.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import groupby
from operator import attrgetter
from typing import Final, NamedTuple

from themis_server.query.functions.registry import FUNCTIONS, Example, Function


class Operation(NamedTuple):
    """The reference entry of an operation: its syntax, description and example."""

    word: str
    syntax: tuple[str, ...]
    text: str
    example: Example


OPERATIONS: Final = (
    Operation(
        "FOR",
        ("FOR variable IN collection | array | low..high | (subquery) [OPTIONS {...}]",),
        "Iterates over the documents of a collection or the elements of an array. A second `FOR` runs for each row "
        "of the first. Documents come in no particular order. In place of a variable, `[a, b]` or `{a, b: c}` "
        "destructures each element, here and in `LET`.",
        Example("FOR a IN [1, 2] FOR b IN 1..a RETURN [a, b]", "[[1, 1], [2, 1], [2, 2]]"),
    ),
    Operation(
        "OUTBOUND",
        (
            "FOR vertex[, edge[, path]] IN [low..high] OUTBOUND | INBOUND | ANY start GRAPH graph | edges, ... "
            "[PRUNE [variable =] condition] [OPTIONS {...}]",
        ),
        "Traverses a graph from a start vertex (its `_id`, its URN or the document). Each path of `low` to `high` "
        "edges, one by default, gives a row: the vertex reached, the last edge, and the path with its `vertices` and "
        "`edges`. `edges` are collections of model graph; each may have its own direction. A path is not extended "
        "where the `PRUNE` condition is true. Options are `order` (`dfs`, `bfs`, `weighted`), `uniqueVertices` "
        "(`none`, `path`, `global`), `uniqueEdges` (`path`, `none`), `weightAttribute`, `defaultWeight`, "
        "`edgeCollections` and `vertexCollections`.",
        Example(
            'FOR p, e, path IN 1..2 OUTBOUND "people/alice" knows RETURN [p._key, LENGTH(path.edges)]',
            '[["bob", 1], ["cem", 2]]',
        ),
    ),
    Operation(
        "SHORTEST_PATH",
        (
            "FOR vertex[, edge] IN OUTBOUND | INBOUND | ANY SHORTEST_PATH start TO end GRAPH graph | edges, ... "
            "[OPTIONS {weightAttribute, defaultWeight}]",
            "FOR path IN direction ALL_SHORTEST_PATHS start TO end ...",
            "FOR path IN direction K_SHORTEST_PATHS start TO end ... [OPTIONS {weightAttribute, defaultWeight}]",
            "FOR path IN [low..high] direction K_PATHS start TO end ...",
        ),
        "Finds paths between two vertices. `SHORTEST_PATH` returns one row per vertex of a shortest path. The others "
        "return one row per path: all shortest paths; all paths in order of `weight` (a `LIMIT` ends the search); or "
        "all paths of `low` to `high` edges. With `weightAttribute`, a path's length is the sum of that attribute "
        "over its edges. All but `SHORTEST_PATH` take the option `prefilter`, with which the `ALL` and `NONE` filters "
        "that follow define the graph to search.",
        Example(
            'FOR p IN OUTBOUND SHORTEST_PATH "people/alice" TO "people/cem" knows RETURN p._key',
            '["alice", "bob", "cem"]',
        ),
    ),
    Operation(
        "PAGERANK",
        (
            "FOR vertex[, score] IN PAGERANK([direction] GRAPH graph | edges, ...) "
            "[OPTIONS {sources, damping, tolerance, maxIterations, weightAttribute, defaultWeight, vertexCollections}]",
            "FOR vertex[, component] IN WEAK_COMPONENTS(GRAPH graph | edges, ...) [OPTIONS {vertexCollections}]",
            "FOR vertex[, component] IN STRONG_COMPONENTS([direction] ...) [OPTIONS {vertexCollections}]",
            "FOR vertex[, community] IN LABEL_PROPAGATION(...) "
            "[OPTIONS {maxIterations, weightAttribute, defaultWeight, vertexCollections}]",
        ),
        "Runs an algorithm over a whole graph, and returns a row for each vertex. Scores add up to 1, and the highest "
        "comes first. Components and communities are numbered from 0, and the largest comes first. The direction is "
        "`OUTBOUND` by default. `sources` personalizes PageRank: it is a vertex or an array of them, and may use "
        "variables. A walk follows an edge with the probability `damping` (0.85), and otherwise restarts. The "
        "iteration ends when the scores change by at most `tolerance` (1e-8) in sum, or with a warning after "
        "`maxIterations` (1000).",
        Example(
            "FOR p, score IN PAGERANK(knows) RETURN [p._key, ROUND(score * 100)]",
            '[["cem", 47], ["bob", 34], ["alice", 18]]',
        ),
    ),
    Operation(
        "SEARCH",
        ("FOR variable IN collection SEARCH condition [OPTIONS {...}]",),
        "Full-text search in paths such as `d.body` or `d.comments[*].text`. "
        "`ANALYZER(condition, name)` selects how strings are split into terms: "
        '`ANALYZER(d.body == "fox", "text_en")` matches documents with this term, `d.body IN words` those with any '
        "of several, and `words ALL IN d.body` those with all. `MATCH_TEXT`, `PHRASE`, `STARTS_WITH`, "
        "`LEVENSHTEIN_MATCH`, `LIKE`, `EXISTS` and `MIN_MATCH` may be used, and `BOOST(condition, factor)` weights a "
        "clause. In later operations, "
        "`BM25(variable)` is the document's relevance score.",
        Example(
            'FOR p IN people SEARCH ANALYZER(p.name IN TOKENS("alice, bob", "text_en"), "text_en") '
            "SORT p._key RETURN p._key",
            '["alice", "bob"]',
        ),
    ),
    Operation(
        "FILTER",
        ("FILTER condition",),
        "Keeps the rows that satisfy a condition. A missing attribute is null, and null is less than any number: "
        "`FILTER d.age < 18` also matches documents without an age.",
        Example("FOR n IN 1..9 FILTER n % 2 == 0 && n > 3 RETURN n", "[4, 6, 8]"),
    ),
    Operation(
        "LET",
        ("LET variable = expression",),
        "Assigns a value to a variable. A subquery in parentheses evaluates to the array of its rows.",
        Example("LET squares = (FOR n IN 1..3 RETURN n * n) RETURN SUM(squares)", "[14]"),
    ),
    Operation(
        "SORT",
        ("SORT expression [ASC | DESC], ...",),
        "Sorts rows in this order: null, false, true, numbers, strings by code point, arrays, objects. "
        '`SORT COLLATION_KEY(d.name, "sv")` sorts strings by the rules of a language. A bind parameter may give the '
        'direction: `"ASC"` or true, `"DESC"` or false.',
        Example('FOR v IN ["b", 2, null, "a"] SORT v DESC RETURN v', '["b", "a", 2, null]'),
    ),
    Operation(
        "LIMIT",
        ("LIMIT count", "LIMIT offset, count"),
        "Skips `offset` rows and keeps the next `count`. Both may be computed from literals and bind parameters, as in "
        "`LIMIT (@page - 1) * 20, 20`. Writes that precede it are applied for all rows.",
        Example("FOR n IN 1..9 LIMIT 2, 3 RETURN n", "[3, 4, 5]"),
    ),
    Operation(
        "COLLECT",
        (
            "COLLECT variable = expression, ... [AGGREGATE variable = FUNCTION(expression), ...] [INTO groups [= "
            "expression]]",
            "COLLECT variable = expression, ... WITH COUNT INTO variable",
            "COLLECT AGGREGATE variable = FUNCTION(expression), ...",
        ),
        "Groups rows by equal values and returns the groups sorted by those values. Only the variables it defines are "
        "visible afterwards. `INTO groups` collects each group's rows as objects with one attribute per variable; "
        "`KEEP` selects the variables.\n\n"
        "| aggregate | of a group's rows |\n|---|---|\n"
        "| `COUNT`, `LENGTH` | how many there are, also those whose value is null |\n"
        "| `COUNT_DISTINCT`, `UNIQUE`, `SORTED_UNIQUE` | the distinct values, of which null is one |\n"
        "| `PUSH` | all values |\n"
        "| `MIN`, `MAX` | of the values of any type except null |\n"
        "| `SUM`, `DECIMAL_SUM`, `AVERAGE`, `VARIANCE_*`, `STDDEV_*`, `BIT_AND`, `BIT_OR`, `BIT_XOR` | as for an "
        "array, without the nulls; `SUM` of no rows is null |\n"
        "| `MEDIAN(value)`, `PERCENTILE(value, percent, method?)` | exact, as for an array; `percent` and `method` are "
        "constants or bind parameters |",
        Example(
            'FOR p IN [{c: "Bonn", age: 31}, {c: "Ulm", age: 20}, {c: "Bonn", age: 47}] '
            "COLLECT city = p.c AGGREGATE oldest = MAX(p.age), n = COUNT() RETURN {city, oldest, n}",
            '[{city: "Bonn", oldest: 47, n: 2}, {city: "Ulm", oldest: 20, n: 1}]',
        ),
    ),
    Operation(
        "WINDOW",
        (
            "WINDOW {preceding: rows, following: rows} AGGREGATE variable = FUNCTION(expression), ...",
            "WINDOW expression WITH {preceding: distance, following: distance} AGGREGATE ...",
        ),
        "Adds aggregates over a sliding window to each row: a number of preceding and following rows, or the rows "
        'whose value is within a distance. Distances are numbers, or durations such as `"PT30M"` for dates; '
        '`"unbounded"` sets no limit.',
        Example(
            "FOR n IN [1, 2, 4, 8] WINDOW {preceding: 1} AGGREGATE sum = SUM(n) RETURN [n, sum]",
            "[[1, 1], [2, 3], [4, 6], [8, 12]]",
        ),
    ),
    Operation(
        "RETURN",
        ("RETURN [DISTINCT] expression",),
        "Defines the result value of each row. Every query ends with `RETURN` or with a write.",
        Example("FOR n IN [1, 2, 1] RETURN DISTINCT n", "[1, 2]"),
    ),
    Operation(
        "INSERT",
        ('INSERT document INTO collection [OPTIONS {overwriteMode: "ignore" | "update" | "replace"}]',),
        "Inserts a document for each row, under its `_key` or a new uuid. Afterwards `NEW` is the written document "
        "and `OLD` the one it overwrote.",
        Example('INSERT {_key: "ann", age: 3} INTO people RETURN NEW.age', "[3]"),
    ),
    Operation(
        "UPDATE",
        ("UPDATE key WITH changes IN collection", "UPDATE document IN collection"),
        "Updates the given attributes and keeps the others; nested objects are merged. `OPTIONS {keepNull: false}` "
        "removes attributes that are set to null, and `mergeObjects: false` replaces nested objects.",
        Example('UPDATE "bob" WITH {age: 25} IN people RETURN [OLD.age, NEW.age, NEW.name]', '[[24, 25, "Bob"]]'),
    ),
    Operation(
        "REPLACE",
        ("REPLACE key WITH document IN collection", "REPLACE document IN collection"),
        "Replaces an entire document.",
        Example('REPLACE "bob" WITH {age: 25} IN people RETURN [NEW.age, NEW.name]', "[[25, null]]"),
    ),
    Operation(
        "REMOVE",
        ("REMOVE key | document IN collection",),
        "Deletes a document; `OLD` is the deleted document.",
        Example("FOR p IN people FILTER p.age > 40 REMOVE p IN people RETURN OLD.name", '["Cem"]'),
    ),
    Operation(
        "UPSERT",
        (
            "UPSERT {attribute: value, ...} INSERT document UPDATE | REPLACE changes IN collection",
            "UPSERT FILTER condition on CURRENT INSERT document UPDATE | REPLACE changes IN collection",
        ),
        "Updates the first document that matches the example, or inserts one if none matches. `OLD` can be used in the "
        "changes; afterwards it is null if a document was inserted. Concurrent UPSERTs whose search no key or index "
        "serves can insert twice.",
        Example(
            'FOR w IN ["a", "b", "a"] UPSERT {word: w} INSERT {word: w, n: 1} UPDATE {n: OLD.n + 1} IN words '
            "RETURN NEW.n",
            "[1, 1, 2]",
        ),
    ),
)

_HEAD: Final = """\
# AQL: operations and functions

<!-- Written by `python -m tools.docgen` from server/src/themis_server/query: edit it there. -->

[The AQL tutorial](../develop/aql.md) introduces the language. A query is a pipeline of operations: rows pass from one
to the next, and `RETURN` defines the result. Keywords are case-insensitive; names are case-sensitive. Put a name in
backticks if it is a keyword or has characters other than letters, digits and `_`. `// ...` and `/* ... */`
are comments.

`@name` is a bind parameter for a value, `@@name` for a collection name.

[AQL writes](../develop/aql-writes.md) describes write operations, and [their reference](aql-writes.md) the options.
"""

_OPERATORS: Final = """\
## Operators

From highest to lowest precedence; operators in one row have equal precedence.

| | |
|---|---|
| `a.b` `a["b"]` `a[0]` `a[-1]` `a[*]` `f(x)` | attributes, elements (from the end, if negative), expansion, calls |
| `!a` `NOT a` `-a` `+a` | |
| `a * b` `a / b` `a % b` | `/` gives fractions; by zero it gives null and a warning |
| `a + b` `a - b` | `+` concatenates strings: `"a" + 1` is `"a1"` |
| `a .. b` | the integers from `a` to `b` |
| `a < b` `<=` `>` `>=` | null < false < true < numbers < strings < arrays < objects; a stored `"5"` against 1 fails |
| `a IN b` `NOT IN` | array membership |
| `a == b` `!=` `LIKE` `NOT LIKE` `=~` `!~` | `LIKE` takes `%` and `_`, `=~` a regular expression; case-sensitive |
| `a ALL == b` `ANY` `NONE` `AT LEAST (n)` | comparisons with the elements of an array |
| `a && b` `AND`, then `a \\|\\| b` `OR` | short-circuit, and return one of their operands |
| `a ? b : c` `a ?: b` | |

null, false, 0 and `""` count as false, everything else as true, empty arrays and objects included.

Order goes by type first, so every string follows every number. A query that orders a numeric string against a number
therefore [fails](../develop/aql-writes.md#numbers-stored-as-strings), and a `SORT` of both warns: store numbers.
For `==` and `IN`, the two are simply unequal. A schema [refuses further comparisons](schemas.md#mistaken-values).

Strings compare by code point, and [times by time](../develop/data-types.md#datetimes). `-` reads a time as
milliseconds since 1970.

Numbers are [exact](../develop/data-types.md#decimals) in comparisons, `+`, `-`, `*`, `%` and `SUM`: `0.1 + 0.2` is
`0.3`. `/` gives a double.

`a[* FILTER CURRENT > 1 LIMIT 2 RETURN CURRENT * 10]` filters and maps an array; `a[**]` flattens it by one level.
`a[? ALL FILTER CURRENT > 1]` tests whether the elements satisfy a condition.
"""


def functions() -> list[Function]:
    """Return every function once, by family and name."""
    found = {function.name: function for function in FUNCTIONS.values()}
    return sorted(found.values(), key=attrgetter("family", "name"))


def render_reference() -> str:
    """Return the reference as a page of Markdown."""
    return "\n".join([_HEAD, "## Operations", "", *_operations(), _OPERATORS, "## Functions", "", *_functions()])


def _operations() -> Iterator[str]:
    for operation in OPERATIONS:
        yield f"### {operation.word}\n"
        yield "\n".join([f"    {line}" for line in operation.syntax]) + "\n"
        yield f"{operation.text}\n"
        yield f"```aql\n{operation.example.call}\n```\n"
        yield f"gives `{operation.example.value}`.\n"


def _functions() -> Iterator[str]:
    yield (
        "Function names are case-insensitive. `?` marks an optional argument and `...` any number of arguments. An "
        "invalid argument gives null and a warning, or an error in a query that writes.\n"
    )
    for family, group in groupby(functions(), attrgetter("family")):
        members = list(group)
        yield f"### {family}\n"
        if members[0].introduction:
            yield f"{members[0].introduction}\n"
        yield "| function | description | example |\n|---|---|---|"
        yield from [_row(function) for function in members]
        yield ""
        for function in members:
            yield from [f"For `{function.name}`:\n\n{one}\n" for one in function.details if _is_table(one)]


def _is_table(paragraph: str) -> bool:
    return paragraph.startswith("|")


def _row(function: Function) -> str:
    also = f" (also {', '.join([f'`{name}`' for name in function.aliases])})" if function.aliases else ""
    examples = "<br>".join([f"{_code(example.call)} → {_code(example.value)}" for example in function.examples])
    call = f"{function.name}({', '.join(function.parameters)})"
    paragraphs = [function.summary, *["See the table below." if _is_table(one) else one for one in function.details]]
    return f"| {_code(call)}{also} | {_cell(' '.join(paragraphs))} | {examples} |"


def _code(text: str) -> str:
    return f"`` {_cell(text)} ``" if "`" in text else f"`{_cell(text)}`"


def _cell(text: str) -> str:
    return text.replace("|", "\\|").replace("\n", " ")


def examples() -> Iterable[Example]:
    """Return the example of each operation: a query and its expected rows."""
    return [operation.example for operation in OPERATIONS]
