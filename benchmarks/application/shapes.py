"""Everyday requests that need the planner to find their index, single-document writes, and texts with literals."""

from __future__ import annotations

import time
from random import Random
from typing import Final

from benchmarks.application import data
from benchmarks.application.data import STATUSES, Sizes
from benchmarks.application.requests import CREATED, REQUESTS, Params, Request, any_key, any_time, new, unordered

_YEAR_S: Final = 365 * 86_400
_KARMA: Final = "(doc->>'karma')::int"
_NEXT_MEMBERS: Final = (
    f"SELECT doc->'handle' FROM members WHERE ({_KARMA}, doc->>'handle') > (@karma, @handle) "
    f"ORDER BY {_KARMA}, doc->>'handle' LIMIT 20"
)
_NEXT_ORDERS: Final = f"SELECT doc->'total' FROM orders WHERE {CREATED} > @time ORDER BY {CREATED} LIMIT 10"
_NEWEST: Final = f"ORDER BY {CREATED} DESC LIMIT 10"
_ORDERS_WITH_USERS: Final = "FOR o IN orders FOR u IN users FILTER u._key == o.user"


def _phone_prefix(sizes: Sizes, chance: Random) -> str:
    return f"+1-555-{sizes.number('users', chance) // 10:06}"


def _last_member(sizes: Sizes, chance: Random) -> Params:
    return {"karma": sizes.number("orders", chance), "handle": f"member{sizes.number('members', chance)}"}


def _age(sizes: Sizes, chance: Random) -> Params:
    """Draw an age that about ten posts are below, if their times count years: both systems must agree on the time."""
    return {"age": int(time.time()) // _YEAR_S - sizes.of("posts") + chance.randint(5, 15)}


def _seen(sizes: Sizes, chance: Random) -> Params:
    number = sizes.number("members", chance)
    return {"key": data.key_of("members", number), "seen": chance.getrandbits(30)}


def _nothing(sizes: Sizes, chance: Random) -> Params:
    return {}


_READS: Final = (
    Request(
        "LET before a top 10",
        "orders",
        any_time,
        "LET after = @time FOR o IN orders FILTER o.created > after SORT o.created LIMIT 10 RETURN o.total",
        _NEXT_ORDERS,
    ),
    Request(
        "top 10 in a returned subquery",
        "orders",
        any_time,
        "RETURN {items: (FOR o IN orders FILTER o.created > @time SORT o.created LIMIT 10 RETURN o.total)}",
        f"SELECT jsonb_build_object('items', to_jsonb(ARRAY({_NEXT_ORDERS})))",
    ),
    Request(
        "range from DATE_NOW",
        "posts",
        _age,
        f"FOR p IN posts FILTER p.created > FLOOR(DATE_NOW() / {_YEAR_S * 1000}) - @age RETURN p.likes",
        f"SELECT doc->'likes' FROM posts WHERE {CREATED} > floor(extract(epoch FROM now()) / {_YEAR_S})::int - @age",
        unordered,
    ),
    Request(
        "optional filter",
        "orders",
        any_key("users"),
        "FOR o IN orders FILTER @key == null OR o.user == @key RETURN o.total",
        "SELECT doc->'total' FROM orders WHERE @key::text IS NULL OR doc->>'user' = @key",
        unordered,
    ),
    Request(
        "prefix by LIKE",
        "users",
        lambda sizes, chance: {"pattern": _phone_prefix(sizes, chance) + "%"},
        "FOR u IN users FILTER u.phone LIKE @pattern RETURN u.name",
        "SELECT doc->'name' FROM users WHERE doc->>'phone' LIKE @pattern",
        unordered,
    ),
    Request(
        "prefix by STARTS_WITH",
        "users",
        lambda sizes, chance: {"prefix": _phone_prefix(sizes, chance)},
        "FOR u IN users FILTER STARTS_WITH(u.phone, @prefix) RETURN u.name",
        "SELECT doc->'name' FROM users WHERE starts_with(doc->>'phone', @prefix)",
        unordered,
    ),
    Request(
        "keyset page by OR",
        "members",
        _last_member,
        "FOR m IN members FILTER m.karma > @karma OR (m.karma == @karma AND m.handle > @handle) "
        "SORT m.karma, m.handle LIMIT 20 RETURN m.handle",
        _NEXT_MEMBERS,
    ),
    Request(
        "keyset page by array comparison",
        "members",
        _last_member,
        "FOR m IN members FILTER [m.karma, m.handle] > [@karma, @handle] "
        "SORT m.karma, m.handle LIMIT 20 RETURN m.handle",
        _NEXT_MEMBERS,
    ),
    Request(
        "common and rare equality, sorted",
        "orders",
        lambda sizes, chance: {"status": chance.choice(STATUSES), "key": sizes.key("users", chance)},
        "FOR o IN orders FILTER o.status == @status AND o.user == @key SORT o.created DESC LIMIT 10 RETURN o.total",
        f"SELECT doc->'total' FROM orders WHERE doc->>'status' = @status AND doc->>'user' = @key {_NEWEST}",
    ),
    Request(
        "join filtered on its second collection",
        "orders",
        lambda sizes, chance: {"email": f"user{sizes.number('users', chance)}@example.com"},
        f"{_ORDERS_WITH_USERS} AND u.email == @email RETURN o.total",
        "SELECT o.doc->'total' FROM orders o JOIN users u ON u.id::text = o.doc->>'user' "
        "WHERE u.doc->>'email' = @email",
        unordered,
    ),
    Request(
        "key join, then top 10",
        "orders",
        any_time,
        f"{_ORDERS_WITH_USERS} AND o.created > @time SORT o.created LIMIT 10 RETURN u.name",
        "SELECT u.doc->'name' FROM orders o JOIN users u ON u.id = (o.doc->>'user')::uuid "
        "WHERE (o.doc->>'created')::int > @time ORDER BY (o.doc->>'created')::int LIMIT 10",
    ),
    Request(
        "top 10 of two statuses",
        "orders",
        lambda sizes, chance: {"statuses": chance.sample(STATUSES, 2)},
        "FOR o IN orders FILTER o.status IN @statuses SORT o.created DESC LIMIT 10 RETURN o.total",
        f"SELECT doc->'total' FROM orders WHERE doc->>'status' = ANY(@statuses) {_NEWEST}",
    ),
    Request(
        "orders with ANY line of a product",
        "orders",
        any_key("products"),
        "FOR o IN orders FILTER o.lines[*].product ANY == @key RETURN o.total",
        "SELECT doc->'total' FROM orders WHERE jsonb_path_query_array(doc, '$.lines[*].product') ? @key",
        unordered,
    ),
    Request(
        "MAX",
        "orders",
        _nothing,
        "FOR o IN orders COLLECT AGGREGATE latest = MAX(o.created) RETURN latest",
        f"SELECT max({CREATED}) FROM orders",
    ),
    Request(
        "MAX with an equality",
        "orders",
        lambda sizes, chance: {"status": chance.choice(STATUSES)},
        "RETURN MAX(FOR o IN orders FILTER o.status == @status RETURN o.created)",
        f"SELECT max({CREATED}) FROM orders WHERE doc->>'status' = @status",
    ),
    Request(
        "top 10 with a common tag",
        "posts",
        lambda sizes, chance: {"tag": chance.choice(data.POST_TAGS)},
        "FOR p IN posts FILTER @tag IN p.tags SORT p.created DESC LIMIT 10 RETURN p.likes",
        f"SELECT doc->'likes' FROM posts WHERE doc->'tags' ? @tag {_NEWEST}",
    ),
    Request(
        "any 10 of a common status",
        "orders",
        lambda sizes, chance: {"status": chance.choice(STATUSES)},
        "FOR o IN orders FILTER o.status == @status LIMIT 10 RETURN o.status",
        "SELECT doc->'status' FROM orders WHERE doc->>'status' = @status LIMIT 10",
    ),
    Request(
        "user by LOWER(name)",
        "users",
        lambda sizes, chance: {"name": f"user {sizes.number('users', chance)}"},
        "FOR u IN users FILTER LOWER(u.name) == @name RETURN u",
        "SELECT doc FROM users WHERE lower(doc->>'name') = @name",
    ),
    Request(
        "page by _key",
        "posts",
        any_key("posts"),
        "FOR p IN posts FILTER p._key > @key SORT p._key LIMIT 20 RETURN p.likes",
        "SELECT doc->'likes' FROM posts WHERE id > @key ORDER BY id LIMIT 20",
    ),
)
_WRITES: Final = (
    Request(
        "update by key",
        "",
        _seen,
        "UPDATE @key WITH {seen: @seen} IN members",
        "UPDATE members SET doc = doc || jsonb_build_object('seen', @seen::int) WHERE id = @key",
    ),
    Request(
        "insert a session",
        "",
        lambda sizes, chance: new(data.session, sizes, chance),
        "INSERT MERGE(@doc, {_key: @key}) INTO sessions",
        "INSERT INTO sessions VALUES (@key, @doc)",
    ),
)

WITH_LITERALS: Final = {
    name: f"{name}, with literals" for name in ("user by key", "a user's last ten orders", "update by key")
}
"""The names of the requests that are also sent with their values in the text, and the names of those."""


def _variants(request: Request) -> list[Request]:
    name = WITH_LITERALS.get(request.name)
    return [request] if name is None else [request, request._replace(name=name, has_literals=True)]


ALL_REQUESTS: Final = tuple([one for request in (*REQUESTS, *_READS, *_WRITES) for one in _variants(request)])
