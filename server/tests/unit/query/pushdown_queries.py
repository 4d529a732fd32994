"""Generates traversals, memberships, unions and pages whose filters, order or limit can be pushed down, and their data.

`users/u0` is a hub. Edges have ties, nulls and mistyped values, loops, dangling and invalid ends, and all spellings.
"""

from __future__ import annotations

from random import Random

from server.tests.unit.query.memory_statistics import MemoryStatistics
from server.tests.unit.query.memory_store import MemoryStore
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server._generated.names import key_of
from themis_server.query.store import Graph

PARAMS = {"one": 1, "two": 2, "role": "a", "none": None, "field": "at", "hub": "users/u0", "roles": ["b", None]}
_USERS = 24
_EDGE_INDEXES = [
    (end, *more)
    for end, other in (("_from", "_to"), ("_to", "_from"))
    for more in ((), ("at",), ("role",), ("role", "at"), (other,), ("tags[*]",))
]
_INDEXES = {
    "follows": [*_EDGE_INDEXES, ("at",), ("role", "_to")],
    "likes": _EDGE_INDEXES,
    "users": [("team",), ("n",)],
    "tasks": [("owner",), ("owner", "at"), ("at",), ("team", "at"), ("open",)],
}

_STARTS = (*["'users/u0'", "@hub"] * 4, "'users/u1'", "{_id: 'users/u2'}", "'users/gone'", "'nonsense'", "null")
_DEPTHS = (*["", "1..1", "@one"] * 3, "0..1", "0", "2", "1..2", "1..2", "0..@two", "2..3", "1..NOOPT(2)", "2..1")
_SOURCES = ("follows", "follows", "follows, likes", "likes, INBOUND follows", "GRAPH 'social'")
_OPTIONS = (
    *[""] * 8,
    "OPTIONS {order: 'bfs'}",
    "OPTIONS {order: 'bfs', uniqueVertices: 'global'}",
    "OPTIONS {uniqueVertices: 'path'}",
    "OPTIONS {uniqueEdges: 'none'}",
    "OPTIONS {order: 'weighted', weightAttribute: 'at'}",
    "OPTIONS {vertexCollections: ['users']}",
    "PRUNE v.team == 1",
    "PRUNE stop = e.role == 'b'",
    "PRUNE !WARN(e.at != 3, 'three')",
)
_ON_EDGE = (
    "{}.role == @role",
    "{}.role IN @roles",
    "{}.role != 'a'",
    "{}.at > 3",
    "{}.at == null",
    "{}.at <= @two + 3",
    "{}.at * 2 > 5",
    "{}[@field] >= k",
    "{}._from == 'users/u1'",
    f"{{}}._to IN ['users/u0', 'users/{key_of('u2').uuid}']",
    "1 IN {}.tags",
    "({0}.role == 'a' || {0}.at < 2)",
    "(@none == null || {}.role == @none)",
)
_ON_PATH = (
    "p.edges[*].role {all} == 'a'",
    "p.edges[*].at {all} > k",
    "p.edges[*].role {all} IN @roles",
    "p.edges[*].at {all} <= e.at",
    "p.edges[* LIMIT 1].role {all} == 'a'",
    "p.edges[* FILTER CURRENT.at > 2].role {all} == 'a'",
    "p.edges[*]._to {all} != 'users/u1'",
    "p.edges[? {all} FILTER {current}]",
    "p.vertices[*].team {all} != 2",
    "p.vertices[*]._key {all} == 'u3'",
    "'users/u1' NOT IN p.vertices[*]._id",
    "p.vertices[1].team != 1",
    "p.vertices[0].team == 0",
    "p.edges[0].at < p.edges[1].at",
    "v.team != 1",
    "v == null",
    "ASSERT(e.at != 7, 'seven')",
    "e.role == 'a' && TO_DECIMAL(e.amount) > 1",
)
_ENDINGS = (
    *["RETURN {row}"] * 3,
    "LIMIT 1, 3 RETURN {row}",
    "SORT e.at DESC LIMIT 3 RETURN {row}",
    "SORT e.@field LIMIT 2, @two RETURN {row}",
    "SORT e.role, e.at DESC LIMIT 4 RETURN {row}",
    "SORT e.at, v.n DESC LIMIT 3 RETURN {row}",
    "SORT e.at == null, e.at LIMIT 5 RETURN {row}",
    "LET at = e.at FILTER at != 4 SORT at LIMIT 2 RETURN {row}",
    "FOR u IN users FILTER u._key == v._key && u.team < 2 SORT e.at LIMIT 2 RETURN {row}",
    "FOR w, f IN OUTBOUND v likes SORT e.at DESC LIMIT 3 RETURN [e._key, f._key]",
    "COLLECT AGGREGATE first = MIN(e.at) RETURN first",
    "COLLECT role = e.role WITH COUNT INTO n LIMIT 2 RETURN [role, n]",
)
_ROWS = ("v", "e", "p", "[v.n, e._key]", "e.at", "p.edges[*]._key", "1")

_MEMBERSHIPS = (
    ("u._key", "FOR t IN tasks {} RETURN t.owner"),
    ("u._key", "FOR t IN tasks {} RETURN DISTINCT t.owner"),
    ("u.n", "FOR t IN tasks {} RETURN t.at"),
    ("u.missing", "FOR t IN tasks {} RETURN t.at"),
    ("6 / u.team", "FOR t IN tasks {} RETURN t.at"),
    ("CONCAT('t', u.n)", "FOR t IN tasks {} RETURN t._key"),
    ("u._id", "FOR t IN follows {} RETURN t._from"),
    ("u._id", "FOR t IN follows {} RETURN DISTINCT t._to"),
)
_INNER = ("", "FILTER t.open", "FILTER t.at > 5", "FILTER t.at == 2", "LIMIT 9", "FILTER WARN(t.at != 3, 'three')")
_OUTER = (
    *["FOR u IN users FILTER u.team == @one && u.n < 9"] * 3,
    "FOR u IN users FILTER u._key IN ['u5', 'u1', 'u20', 'u2']",
    "FOR u IN users",
    "FOR u IN ANY @hub follows",
    "FOR i IN 1..2 FOR u IN users FILTER u.team == i",
)
_UNIONS = (
    "UNION({}, {})",
    "UNION_DISTINCT({}, {})",
    "APPEND({}, {})",
    "APPEND({}, {}, true)",
    "FLATTEN([{}, {}])",
    "FLATTEN([[{}], {}])",
    "[...{}, {{at: 2}}, ...{}]",
    "UNIQUE(UNION({}, UNION([null], {})))",
    "UNION({}, {}, null)",
    "MINUS({}, {})",
)
_BRANCHES = (
    "(FOR t IN tasks RETURN t)",
    "(FOR t IN tasks RETURN DISTINCT {at: t.at})",
    "(FOR t IN tasks SORT t.at DESC LIMIT 90 RETURN {at: t.at, to: t.owner})",
    "(FOR t IN tasks COLLECT at = t.at WITH COUNT INTO n RETURN {at, n})",
    "(FOR t IN tasks RETURN {at: t.at, ok: WARN(t.at != 3, 'three')})",
    "(FOR u IN users RETURN {at: u.team, to: u._id})",
    "(FOR f IN follows RETURN {at: f.at, to: f._to})",
    "(FOR v, e IN INBOUND @hub follows RETURN e)",
)
_ON_UNION = ("x.at == @two", "x.at == k", "x.at > k + 4", "x.to == @hub", "x.to < 'users/g'", "HAS(x, 'at')", "!x.at")


def network(random: Random) -> MemoryStore:
    """Return the data with some indexes."""
    store = random.choice([ShardedStore, ShardedStore, MemoryStore])()
    store.has_columns, store.statistics = random.random() < 0.2, MemoryStatistics(store)
    store.few = random.choice([0, 1000, 1000])
    store.create("users", [{"_key": f"u{n}", "n": n, "team": n % 4} for n in range(_USERS)])
    store.create("tasks", [_task(random, n) for n in range(150)])
    for name, count in (("follows", 60), ("likes", 20)):
        store.create(name, [_edge(random, f"{name}{n}") for n in range(count)], "graph")
    store.graphs["social"] = Graph("social", ("follows", "likes"), ("users",))
    for collection, indexes in _INDEXES.items():
        for fields in indexes:
            if random.random() < 0.7:
                store.index(collection, *fields, sparse=random.random() < 0.1)
    return store.build() if isinstance(store, ShardedStore) else store


def _time(random: Random) -> object:
    return random.choice([*range(8), *range(8), None, None, 2.5, False, "late", [1]])


def _task(random: Random, n: int) -> dict[str, object]:
    return {"_key": f"t{n}", "owner": f"u{random.randrange(60)}", "at": _time(random), "team": n % 9, "open": n % 3 > 0}


def _edge(random: Random, key: str) -> dict[str, object]:
    role = random.choice(["a", "a", "b", None])
    ends = {"_key": key, "_from": _endpoint(random), "_to": _endpoint(random)}
    amount = random.randrange(4) if role == "a" else "none"
    return ends | {"at": _time(random), "role": role, "amount": amount, "tags": random.sample(range(4), 2)}


def _endpoint(random: Random) -> object:
    if random.random() < 0.1:
        return random.choice(["users/gone", "tasks/t1", "nowhere/x", "invalid", None, ["users/u0"]])
    name = f"u{random.choice([0, random.randrange(4), random.randrange(_USERS), random.randrange(_USERS)])}"
    uuid = key_of(name).uuid
    return random.choice([f"users/{name}", f"users/{uuid}", f"urn:themis:document:default:users:{uuid}"])


def _in_context(random: Random, text: str) -> str:
    """Bind `k`."""
    contexts = ("LET k = 2 {}", "LET k = 2 {}", "FOR k IN [5, 1] {}", "FOR k IN [5, 1] RETURN ({})")
    return random.choice([*contexts, "FOR k IN [5, 1] RETURN FIRST({})"]).format(text)


def traversal(random: Random) -> str:
    """Return a traversal with filters on edges and paths."""
    pick = random.choice

    def condition() -> str:
        if random.random() < 0.55:
            return pick(_ON_EDGE).format(pick(["e", "e", "e", "p.edges[0]", "p.edges[1]", "p.edges[-1]"]))
        return pick(_ON_PATH).format(all=pick(["ALL", "ALL", "NONE", "ANY"]), current=pick(_ON_EDGE).format("CURRENT"))

    depth = pick(_DEPTHS)
    direction = pick(["INBOUND", "OUTBOUND", "ANY"][: 2 if depth == "2..3" else 3])
    search = f"FOR v, e, p IN {depth} {direction} {pick(_STARTS)} {pick(_SOURCES)} {pick(_OPTIONS)}"
    filters = " ".join([f"FILTER {condition()}" for _ in range(pick([0, 1, 1, 2]))])
    return _in_context(random, f"{search} {filters} {pick(_ENDINGS).format(row=pick(_ROWS))}")


def membership(random: Random) -> str:
    """Return a test of some rows against a subquery."""
    pick = random.choice
    (value, subquery), is_named = pick(_MEMBERSHIPS), random.random() < 0.4
    subquery = f"({subquery.format(pick(_INNER if is_named else (*_INNER, 'FILTER t.at != u.team')))})"
    test = f"{value} {pick(['IN', 'IN', 'NOT IN'])} {'members' if is_named else subquery}"
    uses = (
        *["FILTER {} RETURN u.n"] * 3,
        "FILTER {} && u.n > 1 LIMIT 2 RETURN u.n",
        "FILTER {} || u.n == 5 RETURN u.n",
        "FILTER {} && u.n NOT IN (FOR o IN tasks FILTER o.team == 1 RETURN o.at) RETURN u.n",
        "FILTER {} FOR o IN tasks FILTER o.owner == u._key && o.at == 2 RETURN o._key",
        "FILTER {} COLLECT WITH COUNT INTO n RETURN n",
        "FILTER u.n IN (FOR o IN tasks FILTER {} || o.open RETURN o.at) RETURN u.n",
        "RETURN {}",
        "RETURN (FOR j IN 1..2 FILTER {} RETURN j)",
    )
    text = f"{f'LET members = {subquery}' * is_named} {pick(_OUTER)} {pick(uses).format(test)}"
    return pick([text, _in_context(random, text)])


def union(random: Random) -> str:
    """Return a filtered loop over the rows of two subqueries."""
    pick = random.choice
    one, other, united = pick(_BRANCHES), pick(_BRANCHES), pick(_UNIONS)
    rest = f"FILTER {pick(_ON_UNION)} {pick(['', f'FILTER {pick(_ON_UNION)}', 'LIMIT 3'])} RETURN"
    if random.random() < 0.5:
        return _in_context(random, f"FOR x IN {united.format(one, other)} {rest} x")
    loop = f"LET both = {united.format('a', other)} FOR x IN both {rest} {pick(['x', 'x', 'LENGTH(a)'])}"
    return f"LET a = {one} {_in_context(random, loop)}"


def page(random: Random) -> str:
    """Return the first rows of an order that places nulls, or of a window."""
    pick = random.choice
    where = pick(["", "", "FILTER t.team == 1", "FILTER t.team IN [1, 2]", "FILTER t.at < 3", "FILTER t.open"])
    where += pick(["", " FOR u IN users FILTER u._key == t.owner"])
    order = f"t.at {pick(['', 'DESC'])} {pick(['', ', t.owner'])}"
    limit = f"LIMIT {pick([0, 0, 12, 130])}, {pick([1, 9])}"
    if random.random() < 0.6:
        test = pick(["t.at == null", "t.at != null", "IS_NULL(t.at)", "null == t.at", "t.open == null"])
        return f"FOR t IN tasks {where} SORT {test} {pick(['', 'DESC'])}, {order} {limit} RETURN t._key"
    frame = pick(["{preceding: 'unbounded'}", "{preceding: 1, following: 2}", "{following: 'unbounded'}"])
    window = f"WINDOW {pick([frame, frame, 't.team WITH {following: 1}'])} AGGREGATE total = SUM(t.team)"
    between = pick(["", "", "LET z = total", "FILTER total > 9", "WINDOW {following: 1} AGGREGATE z = MAX(total)"])
    shown = "z" if "z" in between else "total"
    return f"FOR t IN tasks {where} SORT {order} {window} {between} {limit} RETURN [t._key, {shown}]"
