"""Generates queries that compare references, with their expected rows.

The data is built from a list of parents, so the oracle knows what each reference names without parsing it.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from random import Random
from typing import Any, NamedTuple
from uuid import UUID, uuid5

from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.query.store import Graph
from themis_server.schema.keys import KeyField

_NAMES = UUID("e58623f6-ef55-5617-8b3c-41fc1b746e35")
_RANDOM = "7c9e6679-7425-40de-944b-e07fc1f90ae7"


class Parent(NamedTuple):
    key: str
    uuid: str
    values: list[Any]
    """The spellings of its primary key."""

    @property
    def keys(self) -> list[Any]:
        return [*self.values, self.uuid, self.uuid.upper()]

    @property
    def ids(self) -> list[str]:
        urns = [f"urn:themis:document:default:parents:{one}" for one in (self.uuid, self.uuid.upper())]
        return [*[f"parents/{one}" for one in (self.key, self.uuid, self.uuid.upper())], *urns]

    def spellings(self, attribute: str) -> list[Any]:
        """Return the values that a query may compare an attribute with."""
        addresses = [*self.ids, f"parents/{self.values[0]}", self.ids[-1].replace("urn:themis", "URN:THEMIS")]
        return {"_key": self.keys + addresses, "_id": addresses, "of": self.keys, "_to": self.ids}[attribute]


def _named(name: str, *others: Any) -> Parent:
    return Parent(name, str(uuid5(_NAMES, f'["{name}"]')), [*others, name])


_HASHED = str(uuid5(_NAMES, "row:2026/42"))
PARENTS = [
    _named("1", 1, 1.0),
    _named("01"),
    _named("-7", -7),
    _named("ann"),
    _named("Ann"),
    _named("Zo\u00eb", "Zoe\u0308"),
    Parent(_RANDOM, _RANDOM, [_RANDOM.upper()]),
    Parent(_HASHED, _HASHED, ["2026/42"]),
    _named("9", 9)._replace(key=_named("9").uuid),  # stored by its URN, and so without a name
]
ROWS = {
    "parents": list(enumerate([one.values[0] for one in PARENTS])),
    "children": [(at, key) for at, one in enumerate(PARENTS) for key in one.keys],
    "links": [(at, id) for at, one in enumerate(PARENTS) for id in one.ids],
}
"""For each document, the position of the parent that it names, and its spelling."""


def family(*, has_indexes: bool) -> ShardedStore:
    """Return the parents, and a child and an edge for each spelling. `n` is a document's position in `ROWS`."""
    store = ShardedStore()
    store.create("parents", [{"_key": one.key, "id": one.values[0], "n": n} for n, one in enumerate(PARENTS)])
    store.create("children", [{"_key": f"c{n}", "of": key, "n": n} for n, (_, key) in enumerate(ROWS["children"])])
    links = [{"_key": f"l{n}", "_from": "children/c0", "_to": id, "n": n} for n, (_, id) in enumerate(ROWS["links"])]
    store.create("links", links, "graph")
    store.graphs["tree"] = Graph("tree", ("links",), ("children", "parents"))
    store.key_fields = {"parents": (KeyField(("id",)),), "children": (KeyField(("of",), "parents"),)}
    if has_indexes:
        store.row_keys["parents"] = ("id",)
        store.index("parents", "id")
        store.index("children", "of", "n")
        store.index("links", "_to")
    return store.build()


class Column(NamedTuple):
    """A loop over `$`, an attribute of its documents, and their collection."""

    loop: str
    attribute: str
    collection: str


_KEY, _PRIMARY, _ID = [Column("FOR $ IN parents", name, "parents") for name in ("_key", "id", "_id")]
_FOREIGN = Column("FOR $ IN children", "of", "children")
_FETCHED = Column("FOR $0 IN children LET $ = DOCUMENT('children', $0._key)", "of", "children")
_END = Column("FOR $ IN links", "_to", "links")
_EDGE = Column("FOR $0, $ IN OUTBOUND 'children/c0' links", "_to", "links")
_VERTEX = Column("FOR $0 IN children FOR $ IN 0 OUTBOUND $0 GRAPH 'tree'", "of", "children")
_COLUMNS = [_KEY, _ID, _FOREIGN, _FOREIGN, _FETCHED, _VERTEX, _END, _EDGE]
_JOINS = [(_KEY, _FOREIGN), (_PRIMARY, _FOREIGN), (_FOREIGN, _FOREIGN), (_KEY, _FETCHED), (_ID, _END), (_END, _EDGE)]

_IDENTITIES = [
    "[%][0]", "{v: %}.v", "{v: [0, %]}['v'][1]", "FIRST([%])", "NOT_NULL(null, %)", "(true ? % : null)", "(null || %)",
    "MERGE({w: 1}, {v: %}).v", "{...{v: %}}.v", "LAST([{v: %}][*].v)", "FIRST([%][* RETURN {v: CURRENT}]).v",
    "FLATTEN([[%]])[0]", "FIRST([[%]][**])", "VALUES({v: %})[0]", "KEEP({v: %}, 'v').v", "APPEND([], %)[0]",
    "NOOPT(%)", "[...[%]][-1]", "VALUE({v: %}, ['v'])", "{[LOWER('V')]: %}.v", "REVERSE([%])[0]",
]  # fmt: skip
_EQUALITIES = [
    "<a> == <b>", "<b> == <a>", "!(<a> != <b>)", "[<a>, 1] == [<b>, 1]", "{v: <a>} == {v: <b>}", "<a> IN [<b>, null]",
    "MATCHES({v: <a>}, {v: <b>})", "MATCHES({v: <a>}, [{v: null}, {v: <b>}])", "[1, <a>] IN [[1, <b>]]",
    "COUNT_DISTINCT([<a>, <b>]) == 1", "LENGTH(SORTED_UNIQUE([<a>, <b>])) == 1", "OUTERSECTION([<a>], [<b>]) == []",
    "LENGTH(APPEND([<a>], <b>, true)) == 1", "LENGTH(UNION_DISTINCT([<a>], [<b>])) == 1",
]  # fmt: skip
_MEMBERSHIPS = [
    "<a> IN <b>", "!(<a> NOT IN <b>)", "<b> ANY == <a>", "!(<b> NONE == <a>)", "!(<b> ALL != <a>)", "[<a>] ALL IN <b>",
    "<b> AT LEAST (1) == <a>", "POSITION(<b>, <a>)", "CONTAINS_ARRAY(<b>, <a>, true) >= 0", "MINUS([<a>], <b>) == []",
    "LENGTH(INTERSECTION(<b>, [<a>])) > 0", "<b>[? ANY FILTER CURRENT == <a>]", "JACCARD([<a>], <b>) > 0",
    "LENGTH(<b>[* FILTER CURRENT == <a>]) > 0", "REMOVE_VALUES([<a>], <b>) == []",
    "LENGTH(REMOVE_VALUE(<b>, <a>)) < LENGTH(<b>)", "LENGTH(PUSH(<b>, <a>, true)) == LENGTH(<b>)",
    "LENGTH(FOR z IN <b> FILTER z == <a> RETURN 1) > 0",
]  # fmt: skip


class Case(NamedTuple):
    text: str
    params: dict[str, Any]
    rows: list[Any]
    """In ascending order."""


def generate(random: Random) -> Case:
    """Return a random query."""
    kinds: list[Callable[[Random], Case]] = [_selection, _selection, _join, _semi_join, _grouping]
    return random.choice(kinds)(random)


def _flow(random: Random, column: Column, name: str) -> tuple[str, str, str]:
    """Return operations with a row for each document, and the expressions of its reference and of its `n`."""
    text, n = column.loop.replace("$", name), f"{name}.n"
    value = random.choice([f"{name}.{column.attribute}", f"{name}['{column.attribute}']"])
    for step in range(random.choice([0, 0, 1, 2, 3])):
        v = f"{name}_{step}"
        row = f"{v}.v", f"{v}.n"
        text, value, n = random.choice(
            [
                (text, random.choice(_IDENTITIES).replace("%", value), n),
                (text, random.choice(_IDENTITIES).replace("%", value), n),
                (f"{text} LET {v} = {value}", v, n),
                (f"{text} FOR {v} IN [{value}]", v, n),
                (f"FOR {v} IN ({text} SORT {n} LIMIT 99 RETURN {{v: {value}, n: {n}}})", *row),
                (f"LET {v}s = ({text} RETURN [{value}, {n}]) FOR {v} IN {v}s", f"{v}[0]", f"{v}[1]"),
                (f"FOR {v} IN ({text} COLLECT v = {value}, n = {n} RETURN {{v, n}})", *row),
                (f"FOR {v} IN ({text} COLLECT n = {n} AGGREGATE v = MAX({value}) RETURN {{v, n}})", *row),
                (f"FOR {v} IN ({text} LET w = {value} COLLECT n = {n} INTO g RETURN {{v: g[0].w, n}})", *row),
            ]
        )
    return text, value, n


def _condition(random: Random, templates: list[str], left: str, right: str) -> tuple[str, bool]:
    """Return a condition, and whether it holds for a match."""
    text = random.choice([templates[0], *random.choices(templates, k=3)]).replace("<a>", left).replace("<b>", right)
    return (text, True) if random.random() < 0.7 else (f"!({text})", False)


def _parents(column: Column) -> list[tuple[int, int]]:
    return [(n, parent) for n, (parent, _) in enumerate(ROWS[column.collection])]


def _selection(random: Random) -> Case:
    column, count = random.choice(_COLUMNS), random.choice([1, 1, 1, 3, 20])
    text, value, n = _flow(random, column, "a")
    wanted = random.choices(random.sample(range(len(PARENTS)), 3), k=count)
    given = [random.choice(PARENTS[at].spellings(column.attribute)) for at in wanted]
    operand = given if count > 1 else given[0]
    right, params = random.choice([("@x", {"x": operand}), ("@x.y", {"x": {"y": operand}}), (json.dumps(operand), {})])
    condition, holds = _condition(random, _MEMBERSHIPS if count > 1 else _EQUALITIES, value, right)
    rows = [number for number, parent in _parents(column) if (parent in wanted) is holds]
    tail, rows = random.choice(
        [
            (f"RETURN {n}", rows),
            (f"SORT {n} LIMIT 3 RETURN {n}", rows[:3]),
            ("COLLECT WITH COUNT INTO c RETURN c", [len(rows)]),
        ]
    )
    return Case(f"{text} FILTER {condition} {tail}", params, rows)


def _join(random: Random) -> Case:
    one, other = random.sample(random.choice(_JOINS), 2)
    (outer, left, n), (inner, right, m) = _flow(random, one, "a"), _flow(random, other, "b")
    condition, holds = _condition(random, _EQUALITIES, left, right)
    some = random.sample(_parents(one), 4)
    rows = sorted([[a, b] for a, ours in some for b, theirs in _parents(other) if (ours == theirs) is holds])
    return Case(f"{outer} FILTER {n} IN @n {inner} FILTER {condition} RETURN [{n}, {m}]", {"n": [*dict(some)]}, rows)


def _semi_join(random: Random) -> Case:
    one, other = random.sample(random.choice(_JOINS), 2)
    (outer, left, n), (inner, right, m) = _flow(random, one, "a"), _flow(random, other, "b")
    some = dict(random.sample(_parents(other), 3))
    subquery = f"({inner} FILTER {m} IN @n RETURN {right})"
    start, array = random.choice([(f"LET those = {subquery}", "those"), ("", subquery)])
    condition, holds = _condition(random, _MEMBERSHIPS, left, array)
    rows = [number for number, parent in _parents(one) if (parent in some.values()) is holds]
    return Case(f"{start} {outer} FILTER {condition} RETURN {n}", {"n": list(some)}, rows)


def _grouping(random: Random) -> Case:
    column = random.choice(_COLUMNS)
    text, value, n = _flow(random, column, "a")
    groups = [[number for number, parent in _parents(column) if parent == at] for at in range(len(PARENTS))]
    text, rows = random.choice(
        [
            (f"{text} COLLECT k = {value} INTO ns = {n} RETURN SORTED(ns)", groups),
            (f"{text} COLLECT k = {value} WITH COUNT INTO c RETURN c", sorted(map(len, groups))),
            (f"{text} COLLECT k = [{value}] AGGREGATE s = SUM({n}) RETURN s", sorted(map(sum, groups))),
            (f"{text} COLLECT AGGREGATE c = COUNT_DISTINCT({value}) RETURN c", [len(groups)]),
            (f"{text} COLLECT AGGREGATE u = UNIQUE({value}) RETURN LENGTH(u)", [len(groups)]),
            (f"RETURN LENGTH({text} RETURN DISTINCT {value})", [len(groups)]),
            (f"FOR k IN ({text} SORT [{value}] RETURN DISTINCT {value}) LIMIT 8 RETURN 1", [1] * 8),
        ]
    )
    return Case(text, {}, rows)
