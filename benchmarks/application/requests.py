"""The requests of the shop and the forum, each in AQL and in SQL over jsonb."""

from __future__ import annotations

from collections.abc import Callable
from random import Random
from typing import Any, Final, NamedTuple

from benchmarks.application import data
from benchmarks.application.data import STATUSES, Sizes
from tools.demo.entities import uuid5

Params = dict[str, Any]


class Request(NamedTuple):
    """One kind of request. In the SQL, `@name` is a parameter as in AQL, and each row is one JSON value."""

    name: str
    written_before: str
    """For a read, the collection in which a document is written just before it; empty for a write."""
    draw: Callable[[Sizes, Random], Params]
    aql: str
    sql: str
    comparable: Callable[[list[Any]], object] = list
    """Returns the part of an answer that must be the same in both systems."""
    has_literals: bool = False
    """Whether ThemisDB gets the values in the text. PostgreSQL's statement is prepared all the same."""


def unordered(rows: list[Any]) -> list[str]:
    """Return rows in a form that does not depend on their order."""
    return sorted([repr(sorted(row.items()) if isinstance(row, dict) else row) for row in rows])


def any_key(collection: str) -> Callable[[Sizes, Random], Params]:
    """Return a function that draws the key of a document."""
    return lambda sizes, chance: {"key": sizes.key(collection, chance)}


def _group(size: int) -> Callable[[Sizes, Random], Params]:
    return lambda sizes, chance: {"group": sizes.group(size, chance)}


def any_time(sizes: Sizes, chance: Random) -> Params:
    """Draw the time of an order."""
    return {"time": sizes.number("orders", chance)}


def _vertex(sizes: Sizes, chance: Random) -> Params:
    return {"vertex": f"members/{sizes.key('members', chance)}"}


def _word(sizes: Sizes, chance: Random) -> Params:
    return {"word": data.word(data.search_word(sizes, chance))}


def new(make: Callable[[int, Sizes, Random], Params], sizes: Sizes, chance: Random) -> Params:
    """Draw a new document and its key."""
    number = sizes.orders + chance.getrandbits(30)
    return {"key": uuid5(f"new/{number}/{chance.random()}"), "doc": make(number, sizes, chance)}


CREATED: Final = "(doc->>'created')::int"
_MATCHES: Final = "to_tsvector('english', doc->>'body') @@ plainto_tsquery('english', @word)"
_SEARCH: Final = "FOR p IN posts SEARCH ANALYZER(p.body IN TOKENS(@word, 'text_en'), 'text_en')"

_SHOP: Final = (
    Request(
        "user by key",
        "users",
        any_key("users"),
        "FOR u IN users FILTER u._key == @key RETURN u",
        "SELECT doc FROM users WHERE id = @key",
    ),
    Request(
        "user by email",
        "users",
        lambda sizes, chance: {"email": f"User{sizes.number('users', chance)}@example.com"},
        "FOR u IN users FILTER u.email == LOWER(@email) LIMIT 1 RETURN u",
        "SELECT doc FROM users WHERE doc->>'email' = lower(@email) LIMIT 1",
    ),
    Request(
        "user by email or phone",
        "users",
        lambda sizes, chance: {"login": f"+1-555-{sizes.number('users', chance):07}"},
        "FOR u IN users FILTER u.email == @login || u.phone == @login RETURN u.name",
        "SELECT doc->'name' FROM users WHERE doc->>'email' = @login OR doc->>'phone' = @login",
    ),
    Request(
        "ten products by key",
        "products",
        lambda sizes, chance: {"keys": [sizes.key("products", chance) for _ in range(10)]},
        "FOR p IN products FILTER p._key IN @keys RETURN {name: p.name, price: p.price}",
        "SELECT jsonb_build_object('name', doc->'name', 'price', doc->'price') FROM products WHERE id = ANY(@keys)",
        unordered,
    ),
    Request(
        "products with a tag",
        "products",
        lambda sizes, chance: {"tag": f"tag{sizes.group(200, chance)}"},
        "FOR p IN products FILTER @tag IN p.tags RETURN p",
        "SELECT doc FROM products WHERE doc->'tags' ? @tag",
        unordered,
    ),
    Request(
        "products in a price range",
        "products",
        _group(2000),
        "FOR p IN products FILTER p.category == @group && p.price >= 10000 && p.price < 30000 "
        "SORT p.price, p.name RETURN p.name",
        "SELECT doc->'name' FROM products WHERE (doc->>'category')::int = @group "
        "AND (doc->>'price')::int >= 10000 AND (doc->>'price')::int < 30000 "
        "ORDER BY (doc->>'price')::int, doc->>'name'",
    ),
    Request(
        "a user's last ten orders",
        "orders",
        any_key("users"),
        "FOR o IN orders FILTER o.user == @key SORT o.created DESC LIMIT 10 RETURN o",
        f"SELECT doc FROM orders WHERE doc->>'user' = @key ORDER BY {CREATED} DESC LIMIT 10",
    ),
    Request(
        "page of 50 orders after a time",
        "orders",
        any_time,
        "FOR o IN orders FILTER o.created > @time SORT o.created LIMIT 50 RETURN o",
        f"SELECT doc FROM orders WHERE {CREATED} > @time ORDER BY {CREATED} LIMIT 50",
    ),
    Request(
        "order with its user",
        "orders",
        any_time,
        "FOR o IN orders FILTER o.created == @time FOR u IN users FILTER u._key == o.user "
        "RETURN {total: o.total, name: u.name}",
        "SELECT jsonb_build_object('total', o.doc->'total', 'name', u.doc->'name') FROM orders o "
        "JOIN users u ON u.id = (o.doc->>'user')::uuid WHERE (o.doc->>'created')::int = @time",
    ),
    Request(
        "order with its products",
        "orders",
        any_key("orders"),
        "FOR l IN DOCUMENT('orders', @key).lines "
        "RETURN {name: DOCUMENT('products', l.product).name, amount: l.quantity * l.price}",
        "SELECT jsonb_build_object('name', p.doc->'name', 'amount', (l->>'quantity')::int * (l->>'price')::int) "
        "FROM orders o, jsonb_array_elements(o.doc->'lines') l, "
        "LATERAL (SELECT doc FROM products WHERE id = (l->>'product')::uuid LIMIT 1) p WHERE o.id = @key",
        unordered,
    ),
    Request(
        "count 900 orders of a store",
        "orders",
        _group(900),
        "FOR o IN orders FILTER o.store == @group COLLECT WITH COUNT INTO n RETURN n",
        "SELECT count(*) FROM orders WHERE (doc->>'store')::int = @group",
    ),
    Request(
        "revenue of 180 orders",
        "orders",
        lambda sizes, chance: {"store": sizes.group(900, chance), "status": chance.choice(STATUSES)},
        "FOR o IN orders FILTER o.store == @store && o.status == @status COLLECT AGGREGATE t = SUM(o.total) RETURN t",
        "SELECT sum((doc->>'total')::int) FROM orders WHERE (doc->>'store')::int = @store AND doc->>'status' = @status",
    ),
    Request(
        "a user's orders by status",
        "orders",
        any_key("users"),
        "FOR o IN orders FILTER o.user == @key COLLECT status = o.status WITH COUNT INTO n RETURN [status, n]",
        "SELECT jsonb_build_array(doc->>'status', count(*)) FROM orders WHERE doc->>'user' = @key "
        "GROUP BY doc->>'status' ORDER BY doc->>'status'",
    ),
    Request(
        "insert an order",
        "",
        lambda sizes, chance: new(data.order, sizes, chance),
        "INSERT MERGE(@doc, {_key: @key}) INTO orders RETURN NEW.total",
        "INSERT INTO orders VALUES (@key, @doc) RETURNING doc->'total'",
    ),
    Request(
        "update a product",
        "",
        any_key("products"),
        "FOR p IN products FILTER p._key == @key UPDATE p WITH {stock: p.stock - 1} IN products RETURN NEW.stock",
        "UPDATE products SET doc = doc || jsonb_build_object('stock', (doc->>'stock')::int - 1) WHERE id = @key "
        "RETURNING doc->'stock'",
    ),
    Request(
        "check out: an order and a user in one transaction",
        "",
        lambda sizes, chance: new(data.order, sizes, chance),
        "LET u = DOCUMENT('users', @doc.user) UPDATE u WITH {credit: u.credit - 1} IN users LET credit = NEW.credit "
        "INSERT MERGE(@doc, {_key: @key}) INTO orders RETURN credit",
        "WITH placed AS (INSERT INTO orders VALUES (@key, @doc)) "
        "UPDATE users SET doc = doc || jsonb_build_object('credit', (doc->>'credit')::int - 1) "
        "WHERE id = (@doc->>'user')::uuid RETURNING doc->'credit'",
    ),
)

_FORUM: Final = (
    Request(
        "profile with three posts",
        "posts",
        lambda sizes, chance: {"handle": f"member{sizes.number('members', chance)}"},
        "FOR m IN members FILTER m.handle == @handle RETURN {karma: m.karma, posts: "
        "(FOR p IN posts FILTER p.author == m._key SORT p.created DESC LIMIT 3 RETURN p.body)}",
        "SELECT jsonb_build_object('karma', m.doc->'karma', 'posts', to_jsonb(ARRAY(SELECT doc->'body' FROM posts "
        f"WHERE doc->>'author' = m.id::text ORDER BY {CREATED} DESC LIMIT 3))) "
        "FROM members m WHERE m.doc->>'handle' = @handle",
    ),
    Request(
        "top 20 by a prefix of an index",
        "members",
        lambda sizes, chance: {"karma": sizes.number("orders", chance)},
        "FOR m IN members FILTER m.karma <= @karma SORT m.karma DESC LIMIT 20 RETURN m.karma",
        "SELECT doc->'karma' FROM members WHERE (doc->>'karma')::int <= @karma "
        "ORDER BY (doc->>'karma')::int DESC LIMIT 20",
    ),
    Request(
        "page of a topic by offset",
        "posts",
        lambda sizes, chance: {"topic": sizes.group(200, chance), "skip": 10 * chance.randrange(3)},
        "FOR p IN posts FILTER p.topic == @topic SORT p.created DESC LIMIT @skip, 10 RETURN p",
        f"SELECT doc FROM posts WHERE (doc->>'topic')::int = @topic ORDER BY {CREATED} DESC OFFSET @skip LIMIT 10",
    ),
    Request(
        "ten posts with their authors",
        "posts",
        _group(200),
        "FOR p IN posts FILTER p.topic == @group SORT p.created DESC LIMIT 10 "
        "FOR m IN members FILTER m._key == p.author RETURN [p.created, m.handle]",
        "SELECT jsonb_build_array(p.doc->'created', m.doc->'handle') FROM (SELECT doc FROM posts "
        f"WHERE (doc->>'topic')::int = @group ORDER BY {CREATED} DESC LIMIT 10) p "
        "JOIN members m ON m.id = (p.doc->>'author')::uuid ORDER BY (p.doc->>'created')::int DESC",
    ),
    Request(
        "distinct authors of a topic",
        "posts",
        _group(200),
        "FOR p IN posts FILTER p.topic == @group RETURN DISTINCT p.author",
        "SELECT DISTINCT doc->'author' FROM posts WHERE (doc->>'topic')::int = @group",
        unordered,
    ),
    Request(
        "followers",
        "follows",
        _vertex,
        "FOR m IN 1 INBOUND @vertex follows RETURN m.handle",
        "SELECT m.doc->'handle' FROM follows f JOIN members m ON m.id = substr(f.doc->>'_from', 9)::uuid "
        "WHERE f.doc->>'_to' = @vertex",
        unordered,
    ),
    Request(
        "two hops",
        "follows",
        _vertex,
        "FOR m IN 2 OUTBOUND @vertex follows RETURN DISTINCT m.handle",
        "SELECT DISTINCT m.doc->'handle' FROM follows f JOIN follows g ON g.doc->>'_from' = f.doc->>'_to' "
        "JOIN members m ON m.id = substr(g.doc->>'_to', 9)::uuid WHERE f.doc->>'_from' = @vertex AND f.id <> g.id",
        unordered,
    ),
    Request(
        "feed: the newest posts of those followed",
        "posts",
        _vertex,
        "FOR m IN 1 OUTBOUND @vertex follows FOR p IN posts FILTER p.author == m._key "
        "SORT p.created DESC LIMIT 5 RETURN p.created",
        "SELECT p.doc->'created' FROM follows f JOIN posts p ON p.doc->>'author' = substr(f.doc->>'_to', 9) "
        "WHERE f.doc->>'_from' = @vertex ORDER BY (p.doc->>'created')::int DESC LIMIT 5",
    ),
    Request(
        "text search, best ten",
        "posts",
        _word,
        f"{_SEARCH} SORT BM25(p) DESC LIMIT 10 RETURN p.created",
        f"SELECT doc->'created' FROM posts WHERE {_MATCHES} "
        "ORDER BY ts_rank(to_tsvector('english', doc->>'body'), plainto_tsquery('english', @word)) DESC LIMIT 10",
        len,  # the systems rank by different formulas
    ),
    Request(
        "text search, newest ten",
        "posts",
        _word,
        f"{_SEARCH} SORT p.created DESC LIMIT 10 RETURN p.created",
        f"SELECT doc->'created' FROM posts WHERE {_MATCHES} ORDER BY {CREATED} DESC LIMIT 10",
    ),
    Request(
        "upsert a session by index",
        "",
        lambda sizes, chance: {"token": f"token{chance.randrange(2 * sizes.of('sessions'))}"},
        "UPSERT {token: @token} INSERT {token: @token, visits: 1} UPDATE {visits: OLD.visits + 1} IN sessions "
        "RETURN NEW.visits",
        "WITH seen AS (UPDATE sessions SET doc = doc || jsonb_build_object('visits', (doc->>'visits')::int + 1) "
        "WHERE doc->>'token' = @token RETURNING doc), added AS (INSERT INTO sessions "
        "SELECT gen_random_uuid(), jsonb_build_object('token', @token, 'visits', 1) "
        "WHERE NOT EXISTS (SELECT FROM seen) RETURNING doc) "
        "SELECT doc->'visits' FROM seen UNION ALL SELECT doc->'visits' FROM added",
    ),
    Request(
        "remove a session by index",
        "",
        lambda sizes, chance: {"token": f"token{sizes.number('sessions', chance)}"},
        "FOR s IN sessions FILTER s.token == @token REMOVE s IN sessions RETURN OLD.visits",
        "DELETE FROM sessions WHERE doc->>'token' = @token RETURNING doc->'visits'",
    ),
)

REQUESTS: Final = (*_SHOP, *_FORUM)
