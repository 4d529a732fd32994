"""A shop, and everyday queries that need only its first rows in some order."""

from random import Random

ORDERS, USERS = 2000, 200
INDEXES = [
    "orders at", "orders status at", "orders user at", "orders seller at", "orders tags[*] at", "orders coupon",
    "orders priority total", "orders region", "orders shipped", "users name",
]  # fmt: skip
JOINS_ONLY = ["-all", "+filter-early", "+look-up-by-key", "+join-by-value", "+read-used-attributes"]
SPARSE = {"orders shipped"}


def documents():
    pick = Random(1).randrange
    users = {f"u{n}": {"name": f"n{n:03}", "active": n % 3 > 0, "friends": ["u0", "u1"]} for n in range(USERS)}
    orders = {
        f"o{n}": {
            "n": n,
            "at": n // 3,
            "status": ["new", "paid", "paid", "sent"][pick(4)],
            "user": f"u{pick(USERS) if n % 2 else pick(2)}",
            "seller": f"u{pick(4)}",
            "tags": [f"t{pick(3)}" for _ in range(pick(4))],
            "coupon": None if n % 4 else f"c{pick(50)}",
            "priority": pick(3),
            "total": pick(10**6),
            "region": pick(3),
        }
        | ({"shipped": pick(10**6)} if n % 2 else {})
        for n in range(ORDERS)
    }
    return {"users": users, "orders": orders}


ALL = "FOR o IN orders"
PAID = f"{ALL} FILTER o.status == 'paid'"
NEWEST = "SORT o.at DESC"
PAGE = f"{NEWEST} LIMIT 10"
THEIRS = f"{ALL} FILTER o.user == u._key"
TWO_USERS = "FOR u IN users SORT u.name LIMIT 2"

# Each with the most documents that it may read, and the most rounds that it may take inline on five nodes.
QUERIES = [
    (f"{PAID} {NEWEST} FOR t IN o.tags LIMIT 10 RETURN [o.n, t]", 60, 3),
    (f"LET since = 5 {ALL} FILTER o.at > since {PAGE} RETURN o.n", 20, 1),
    (f"{ALL} LET t = o.at SORT t LET m = o.n * 2 LIMIT 10 RETURN m", 20, 1),
    (f"{ALL} {NEWEST} LIMIT 30, 10 RETURN o.n", 50, 1),
    (f"{ALL} FOR u IN users FILTER u._key == o.user {PAGE} RETURN [o.n, u.name]", 40, 2),
    (f"{ALL} FOR u IN users FILTER u._key == o.user AND u.active {PAGE} RETURN [o.n, u.name]", 80, 4),
    (f"{PAID} {NEWEST} FOR u IN users FILTER u._key == o.user AND u.active LIMIT 10 RETURN o.n", 80, 4),
    (f"{ALL} LET u = DOCUMENT('users', o.user) FILTER u.active {PAGE} RETURN o.n", 80, 4),
    (f"{ALL} LET u = DOCUMENT('users', o.user) {NEWEST} LIMIT 20, 5 RETURN u.name", 35, 2),
    (f"FOR u IN users FILTER u.name == 'n001' {THEIRS} {PAGE} RETURN o.n", 20, 2),
    (f"FOR u IN users {THEIRS} SORT u.name, o.at LIMIT 5 RETURN o.n", 50, 2),
    (f"FOR f IN DOCUMENT('users/u9').friends {ALL} FILTER o.user == f {PAGE} RETURN o.n", 30, 2),
    (f"{ALL} FOR t IN o.tags {PAGE} RETURN t", 30, 1),
    (f"{TWO_USERS} RETURN FIRST({THEIRS} {NEWEST} RETURN o.n)", 10, 2),
    (f"{TWO_USERS} LET rows = ({THEIRS} {NEWEST} RETURN o) RETURN [rows[0].n, LENGTH(rows)]", 10, 2),
    (f"RETURN {{items: ({PAID} {PAGE} RETURN o.n), total: LENGTH({PAID} RETURN o)}}", 20, 1),
    (f"RETURN {{items: ({ALL} {PAGE} RETURN o.n), total: COUNT({ALL} RETURN 1)}}", 20, 1),
    (f"LET rows = ({PAID} {NEWEST} RETURN {{n: o.n}}) RETURN {{items: SLICE(rows, 5, 5), total: LENGTH(rows)}}", 20, 1),
    (f"FOR x IN ({PAID} {NEWEST} RETURN o) LIMIT 10 RETURN x.n", 20, 1),
    (f"RETURN ({ALL} {NEWEST} RETURN o)[* LIMIT 2, 3].n", 10, 1),
    (f"LET r = ({PAID} RETURN o) RETURN [LENGTH(r), (FOR x IN r SORT x.at DESC LIMIT 5 RETURN x.n)]", 10, 1),
    (f"LET size = 5 RETURN SLICE({PAID} {NEWEST} RETURN o.n, size, size)", 20, 1),
    (f"RETURN [LAST({PAID} SORT o.at RETURN o.n), ({ALL} SORT o.at RETURN o.n)[-1]]", 10, 2),
    (f"RETURN NTH({ALL} {NEWEST} RETURN o.n, 4)", 10, 1),
    (f"{ALL} FILTER o.status IN ['new', 'paid', 'new', 7] {PAGE} RETURN o.n", 20, 1),
    (f"{ALL} FILTER o.status IN ['new', 'paid'] SORT o.status DESC, o.at LIMIT 10 RETURN o.n", 20, 1),
    (f"{ALL} FILTER o.user == 'u1' OR o.seller == 'u1' {PAGE} RETURN o.n", 30, 1),
    (f"{ALL} FILTER o.at < 500 OR o.at == 500 AND o._key < 'o1501' {NEWEST}, o._key DESC LIMIT 10 RETURN o.n", 30, 1),
    (f"{PAID} AND (o.at < 500 OR o.at == 500 AND o.n < 1501) {NEWEST}, o.n DESC LIMIT 10 RETURN o.n", 30, 1),
    (f"{ALL} FILTER [o.priority, o.total] > [1, 900000] SORT o.priority, o.total LIMIT 10 RETURN o.n", 30, 1),
    (f"{ALL} FILTER 't1' IN o.tags {PAGE} RETURN o.n", 20, 1),
    (f"{ALL} FILTER o.tags ANY IN ['t1', 't2'] {PAGE} RETURN o.n", 30, 1),
    (f"{ALL} FILTER o.shipped != null SORT o.shipped LIMIT 10 RETURN o.n", 20, 1),
    (f"{PAID} SORT o.status, o.at DESC LIMIT 10 RETURN o.n", 20, 1),
    (f"{ALL} SORT o.priority DESC, o.total LIMIT 10 RETURN o.n", 20, 1),
    (f"{ALL} SORT o.priority DESC LIMIT 10 RETURN o.n", 20, 1),
    (f"{ALL} SORT o.coupon LIMIT 10 RETURN o.n", 20, 1),
    (f"{PAID} AND o.coupon == 'c7' {PAGE} RETURN o.n", 70, 2),
    (f"{ALL} FILTER o.coupon == 'c7' {PAGE} RETURN o.n", 20, 1),
    (f"{ALL} FILTER o.region == 1 {PAGE} RETURN o.n", 150, 3),
    (f"{ALL} COLLECT AGGREGATE m = MAX(o.at) RETURN m", 5, 1),
    (f"{ALL} COLLECT AGGREGATE m = MIN(o.coupon) RETURN m", 10, 1),
    (f"{ALL} COLLECT AGGREGATE a = MIN(o.shipped), b = MAX(o.shipped) RETURN [a, b]", 2, 1),
    (f"{PAID} COLLECT AGGREGATE a = MIN(o.at), b = MAX(o.at), n = COUNT(1) RETURN [a, b, n]", 6, 1),
    (f"LET rows = ({ALL} RETURN o.at) RETURN MAX(rows) - MIN(rows)", 6, 1),
    (f"{TWO_USERS} RETURN MAX({THEIRS} RETURN o.at)", 10, 2),
    (f"RETURN [LENGTH({PAID} RETURN o) > 0, 0 == COUNT({PAID} AND o.n > 9 RETURN o)]", 30, 1),
    (f"RETURN [({PAID} RETURN o) != [], FIRST({PAID} RETURN o) != null]", 5, 1),
    (f"{TWO_USERS} FILTER LENGTH({THEIRS} AND o.total > 9 RETURN 1) RETURN u.name", 10, 2),
    (f"{PAID} LIMIT 10 RETURN o.n", 10, 1),
    (f"{ALL} FILTER o.region IN [1, 2] LIMIT 5, 5 RETURN o.n", 10, 1),
    (f"{ALL} FILTER o.at > 9 LIMIT 10 RETURN o.n", 30, 1),
    (f"{PAID} {NEWEST} LIMIT 900, 10 RETURN o.n", 220, 3),
    (f"{ALL} SORT o.at, o._key LIMIT 1500, 10 RETURN o.n", 220, 3),
    (f"{ALL} {NEWEST} LIMIT 5000, 10 RETURN o.n", 0, 2),
    (f"{ALL} COLLECT s = o.seller AGGREGATE a = MIN(o.at), b = MAX(o.at) RETURN [s, a, b]", 12, 2),
    (f"{ALL} RETURN DISTINCT o.status", 3, 1),
    (f"{ALL} SORT o.region DESC RETURN DISTINCT o.region", 3, 1),
    (f"RETURN UNIQUE({ALL} RETURN o.seller)", 4, 1),
    (f"{ALL} COLLECT s = o.status WITH COUNT INTO n SORT n RETURN [s, n]", 3, 2),
    (f"{ALL} COLLECT u = o.user LIMIT 10 RETURN u", 10, 1),
    (f"RETURN SLICE({ALL} SORT o.user RETURN DISTINCT o.user, 0, 10)", 10, 1),
    (f"{ALL} COLLECT t = o.at AGGREGATE s = SUM(o.total) SORT t DESC LIMIT 5 RETURN [t, s]", 40, 2),
    (f"{ALL} SORT o.priority DESC, o.total LIMIT 1 UPDATE o WITH {{taken: true}} IN orders RETURN NEW.n", 3, 2),
    (f"{PAID} LIMIT 2 UPDATE o WITH {{taken: true}} IN orders RETURN NEW.n", 5, 4),
    (f"FOR n IN 1..3 RETURN ({PAID} {NEWEST} LIMIT 2 UPDATE o WITH {{turn: n}} IN orders RETURN NEW.n)", 30, 5),
]
FULL_COUNTS = [
    f"{PAID} {PAGE} RETURN o.n",
    f"LET t = 100 {ALL} FILTER o.at >= t LET u = DOCUMENT('users', o.user) SORT o.at LIMIT 5, 5 RETURN u.name",
    f"{ALL} {PAGE} RETURN o.n",
    f"{ALL} FILTER 't1' IN o.tags LIMIT 10 RETURN o.n",
    f"{ALL} FILTER o.status IN ['none', 'other'] {PAGE} RETURN o.n",
]
