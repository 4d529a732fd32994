"""The reference of the language, written from the code: operations here, functions where they are made.

Every example is run by a test.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import groupby
from operator import attrgetter
from typing import Final, NamedTuple

from themis_server.query.functions.registry import FUNCTIONS, Example, Function


class Operation(NamedTuple):
    """An operation: how it is written, what it does, and a query with its rows."""

    word: str
    syntax: tuple[str, ...]
    text: str
    example: Example


OPERATIONS: Final = (
    Operation(
        "FOR",
        ("FOR variable IN collection | array | low..high | (subquery) [OPTIONS {...}]",),
        "Goes through the documents of a collection or the members of an array. A second `FOR` behind it does so "
        "for each "
        "row of the first. Documents come in no particular order. Instead of a variable, `[a, b]` or `{a, b: c}` takes "
        "members apart, here and in `LET`.",
        Example("FOR a IN [1, 2] FOR b IN 1..a RETURN [a, b]", "[[1, 1], [2, 1], [2, 2]]"),
    ),
    Operation(
        "OUTBOUND",
        (
            "FOR vertex[, edge[, path]] IN [low..high] OUTBOUND | INBOUND | ANY start GRAPH graph | edges, ... "
            "[PRUNE [variable =] condition] [OPTIONS {...}]",
        ),
        "Follows edges from a document (its `_id`, its URN or itself), and gives a row for each path of `low` to "
        "`high` edges, one by default: what it leads to, its last edge, and the path with its `vertices` and `edges`. "
        "`edges` are collections of model graph, each with a direction of its own if it needs one. Where the "
        "condition of `PRUNE` is true, a path ends. Options are `order` (`dfs`, `bfs`, `weighted`), `uniqueVertices` "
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
        "Finds ways from one document to another. `SHORTEST_PATH` gives the vertices and edges of one, a row each; the "
        "others give a path a row: all that are as short as the shortest, all with the best first and their `weight` "
        "(a `LIMIT` ends the search), or all of `low` to `high` edges. With `weightAttribute` that path is best whose "
        "edges have the least sum of it.",
        Example(
            'FOR p IN OUTBOUND SHORTEST_PATH "people/alice" TO "people/cem" knows RETURN p._key',
            '["alice", "bob", "cem"]',
        ),
    ),
    Operation(
        "SEARCH",
        ("FOR variable IN collection SEARCH condition [OPTIONS {...}]",),
        "Lets pass the documents whose texts meet a condition. `ANALYZER(condition, name)` says how texts "
        'become words: `ANALYZER(d.body == "fox", "text_en")` finds those with this word, `d.body IN words` '
        "and `words ALL IN d.body` those with one or all of several. `PHRASE`, `STARTS_WITH`, `LIKE`, "
        "`EXISTS` and `MIN_MATCH` may be used, and `BOOST(condition, factor)` has a part count more. Behind "
        "it `BM25(variable)` says how well a document matches.",
        Example(
            'FOR p IN people SEARCH ANALYZER(p.name IN TOKENS("alice, bob", "text_en"), "text_en") '
            "SORT p._key RETURN p._key",
            '["alice", "bob"]',
        ),
    ),
    Operation(
        "FILTER",
        ("FILTER condition",),
        "Lets pass the rows that meet a condition. An attribute that a document does not have is null, and null is "
        "less "
        "than any number: `FILTER d.age < 18` finds documents without an age, too.",
        Example("FOR n IN 1..9 FILTER n % 2 == 0 && n > 3 RETURN n", "[4, 6, 8]"),
    ),
    Operation(
        "LET",
        ("LET variable = expression",),
        "Gives a value a name. A subquery in parentheses is the array of its rows.",
        Example("LET squares = (FOR n IN 1..3 RETURN n * n) RETURN SUM(squares)", "[14]"),
    ),
    Operation(
        "SORT",
        ("SORT expression [ASC | DESC], ...",),
        "Puts rows in order: null, false, true, numbers, texts by code point, arrays, objects. "
        '`SORT COLLATION_KEY(d.name, "sv")` orders texts as a language does. A bind parameter may give the direction: '
        '`"ASC"` or true, `"DESC"` or false.',
        Example('FOR v IN ["b", 2, null, "a"] SORT v DESC RETURN v', '["b", "a", 2, null]'),
    ),
    Operation(
        "LIMIT",
        ("LIMIT count", "LIMIT offset, count"),
        "Leaves out the first `offset` rows and lets `count` pass. Changes of data that stand before it are all made.",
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
        "Puts rows with equal values together; groups come in the order of their values. Behind it there are only the "
        "variables that it makes. `INTO groups` keeps the rows of each group, as objects with a member for each "
        "variable; "
        "`KEEP` says which variables.",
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
        "Adds to each row aggregates over its neighbours: so many rows before and behind it, or those whose value "
        "is so "
        'near. Distances are numbers, or durations such as `"PT30M"` if the values are dates; `"unbounded"` has no '
        "end.",
        Example(
            "FOR n IN [1, 2, 4, 8] WINDOW {preceding: 1} AGGREGATE sum = SUM(n) RETURN [n, sum]",
            "[[1, 1], [2, 3], [4, 6], [8, 12]]",
        ),
    ),
    Operation(
        "RETURN",
        ("RETURN [DISTINCT] expression",),
        "Says what a row becomes. Every query ends with it, or with a change of data.",
        Example("FOR n IN [1, 2, 1] RETURN DISTINCT n", "[1, 2]"),
    ),
    Operation(
        "INSERT",
        ('INSERT document INTO collection [OPTIONS {overwriteMode: "ignore" | "update" | "replace"}]',),
        "Creates a document for each row, under its `_key` or a new uuid. Behind it `NEW` is what was written, and "
        "`OLD` "
        "what was there.",
        Example('INSERT {_key: "ann", age: 3} INTO people RETURN NEW.age', "[3]"),
    ),
    Operation(
        "UPDATE",
        ("UPDATE key WITH changes IN collection", "UPDATE document IN collection"),
        "Changes attributes of a document and leaves the others; objects in it are merged, too. `OPTIONS "
        "{keepNull: false}` "
        "removes attributes that are set to null, `mergeObjects: false` replaces objects.",
        Example('UPDATE "bob" WITH {age: 25} IN people RETURN [OLD.age, NEW.age, NEW.name]', '[[24, 25, "Bob"]]'),
    ),
    Operation(
        "REPLACE",
        ("REPLACE key WITH document IN collection", "REPLACE document IN collection"),
        "Puts another document in place of one.",
        Example('REPLACE "bob" WITH {age: 25} IN people RETURN [NEW.age, NEW.name]', "[[25, null]]"),
    ),
    Operation(
        "REMOVE",
        ("REMOVE key | document IN collection",),
        "Deletes a document; `OLD` is what it was.",
        Example("FOR p IN people FILTER p.age > 40 REMOVE p IN people RETURN OLD.name", '["Cem"]'),
    ),
    Operation(
        "UPSERT",
        (
            "UPSERT {attribute: value, ...} INSERT document UPDATE | REPLACE changes IN collection",
            "UPSERT FILTER condition on CURRENT INSERT document UPDATE | REPLACE changes IN collection",
        ),
        "Changes the first document that is like the example; if there is none, creates one. `OLD` can be used in the "
        "changes, and is null behind it where a document was created. Concurrent UPSERTs on an attribute other than "
        "the key can insert twice.",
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

[AQL in ten minutes](../develop/aql.md) introduces the language. A query is a row of operations: rows pass from one to
the next, and `RETURN` says what they become. Keywords may be written in lower case; names are what they are. Names with
other characters than letters, digits and `_`, and those that are keywords, stand in backticks. `// ...` and `/* ... */`
are comments.

`@name` stands for a value that is sent with the query, `@@name` for the name of a collection.

[Writing in AQL](../develop/aql-writes.md) has the isolation and the options of the operations that write.
"""

_OPERATORS: Final = """\
## Operators

From the strongest to the weakest; those of a line are equally strong.

| | |
|---|---|
| `a.b` `a["b"]` `a[0]` `a[-1]` `a[*]` `f(x)` | attributes, members (from the end, if negative), every member, calls |
| `!a` `NOT a` `-a` `+a` | |
| `a * b` `a / b` `a % b` | `/` gives fractions; by zero it gives null and a warning |
| `a + b` `a - b` | `+` joins texts: `"a" + 1` is `"a1"` |
| `a .. b` | the integers from `a` to `b` |
| `a < b` `<=` `>` `>=` | any two values can be compared: null < false < true < numbers < texts < arrays < objects |
| `a IN b` `NOT IN` | whether an array has a member |
| `a == b` `!=` `LIKE` `NOT LIKE` `=~` `!~` | `LIKE` knows `%` and `_`, `=~` regular expressions; case matters |
| `a ALL == b` `ANY` `NONE` `AT LEAST (n)` | comparisons with the members of an array |
| `a && b` `AND`, then `a \\|\\| b` `OR` | give one of their sides, and look at the second only if need be |
| `a ? b : c` `a ?: b` | |

null, false, 0 and `""` count as false, everything else as true, empty arrays and objects included.

Order goes by type first, so `"9.99" > 100` is true. A query that orders a numeric string against a number, in a
comparison or a `SORT`, gets a warning: use `TO_NUMBER`, or store numbers.

Integers are exact from -2^63 to 2^64-1, as in documents; beyond that they are floats.

`a[* FILTER CURRENT > 1 LIMIT 2 RETURN CURRENT * 10]` makes an array of another; `a[**]` opens the arrays in it.
`a[? ALL FILTER CURRENT > 1]` says whether members meet a condition.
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
        "Their names may be written in any case. A `?` marks arguments that may be left out, `...` any number of "
        "them. What a "
        "function cannot work with gives null and a warning; `fail_on_warning` makes that an error.\n"
    )
    for family, members in groupby(functions(), attrgetter("family")):
        yield f"### {family}\n"
        yield "| function | what it does | for example |\n|---|---|---|"
        yield from [_row(function) for function in members]
        yield ""


def _row(function: Function) -> str:
    also = f" (also {', '.join([f'`{name}`' for name in function.aliases])})" if function.aliases else ""
    examples = "<br>".join([f"{_code(example.call)} → {_code(example.value)}" for example in function.examples])
    call = f"{function.name}({', '.join(function.parameters)})"
    return f"| {_code(call)}{also} | {_cell(function.summary)} | {examples} |"


def _code(text: str) -> str:
    return f"`` {_cell(text)} ``" if "`" in text else f"`{_cell(text)}`"


def _cell(text: str) -> str:
    return text.replace("|", "\\|").replace("\n", " ")


def examples() -> Iterable[Example]:
    """Return the examples of operations: a query, and its rows as an expression."""
    return [operation.example for operation in OPERATIONS]
