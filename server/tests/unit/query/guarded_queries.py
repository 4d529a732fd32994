"""Generates queries with guards, assertions and exact decimals, and the data on which those matter.

Only the entries that are `valid` have an amount, parts and a divisor, and only the `open` accounts have valid entries.
"""

from __future__ import annotations

from random import Random

import msgspec

from server.tests.unit.query.helpers import ClusterStore
from server.tests.unit.query.memory_statistics import MemoryStatistics
from server.tests.unit.query.memory_store import MemoryStore
from server.tests.unit.query.sharded_store import ShardedStore

AMOUNTS = [2, 3, *map(msgspec.Raw, ["2.00", "2.00000000000000000001", "1.99999999999999999999", "3.10", "3.1"])]
_INDEXES = {
    "entries": [("n",), ("account",), ("amount",), ("exact",), ("slot", "exact"), ("slot", "n"), ("valid",)],
    "accounts": [("n",), ("open",), ("slot",)],
    "nothing": [("n",)],
}

_GUARDS = (
    "FOR e IN entries {free} FILTER e.valid",
    "FOR e IN entries {free} LET flags = SPLIT(e.valid, ',') FILTER flags[0] == 'true'",
    "FOR e IN entries {free} FILTER DOCUMENT(accounts, e.account).open",
    "FOR e IN entries {free} FOR one IN e.valid ? [1] : []",
    "FOR e IN entries {free} FOR a IN accounts FILTER a._key == e.account && a.open",
    "FOR e IN entries {free} FOR a IN accounts FILTER a.name == e.account && a.n == 3",
    "FOR a IN accounts FILTER a.open FOR e IN entries FILTER e.account == a._key {free}",
    "FOR a IN accounts FOR e IN entries FILTER a.open && e.account == a.name {free}",
    "FOR a IN accounts FILTER a.n < 3 FOR e IN entries FILTER e.valid {free}",
    "FOR e IN (FOR x IN entries LET ok = MAX([x.valid]) FILTER ok RETURN x) {free}",
    "LET good = (FOR x IN entries FOR a IN accounts FILTER a.name == x.account && a.open RETURN x) FOR e IN good",
    "FOR e IN entries {free} LET own = (FOR a IN accounts FILTER a._key == e.account RETURN a) FILTER own[0].open",
    "FOR e IN entries {free} FOR a IN nothing",
    "FOR e IN entries {free} FOR a IN accounts FILTER a.open == e.valid && a.open",
)
_FAILING_VALUES = (
    "TO_DECIMAL(e.amount)",
    "DECIMAL_DIV(6, e.divisor, 0)",
    "LENGTH(FOR p IN e.parts RETURN p)",
    "FIRST(FOR b IN accounts FILTER b.n == 1 FOR p IN e.parts RETURN p)",
    "LENGTH(RANGE(1, e.size))",
    "(6 / e.divisor)",
    "SUM(e.parts)",
)
_USES = ("FILTER {value} > 2", "FILTER {value} == 2", "LET v = {value} FILTER v < 3", "FILTER e.slot == {value}")
_JOIN_USES = (
    "FILTER a.n == {value}",
    "FILTER a.slot >= {value}",
    "FILTER a._key == CONCAT('a', {value})",
    "FILTER a._key == CONCAT('a', {value}) || a.n == 1",
    "LET v = {value} FILTER a.n == v",
)
_FREE = ("", "", "FILTER e.slot == 2", "FILTER e.n < 9", "FILTER e.n IN [4, 5]", "FILTER e._key IN ['e2', 'e3']")
_ENDINGS = (
    "RETURN e.n",
    "SORT e.n LIMIT 2 RETURN e.n",
    "SORT e.n DESC LIMIT 1, 2 RETURN e.n",
    "COLLECT WITH COUNT INTO rows RETURN rows",
    "COLLECT AGGREGATE low = MIN(e.n) RETURN low",
    "COLLECT slot = e.slot LIMIT 1 RETURN slot",
    "RETURN DISTINCT e.slot",
)
_OTHER_GUARDS = (
    "FOR e IN entries SORT e.valid DESC, e.n FILTER {value} >= 2 LIMIT 1 RETURN e.n",
    "FOR e IN entries FILTER e.n > 0 SORT e.n FOR a IN accounts FILTER a._key == e.account && {value} LIMIT 1 RETURN 1",
    "RETURN (FOR x IN entries SORT x.valid DESC, x.n RETURN x)[* FILTER TO_DECIMAL(CURRENT.amount) LIMIT 1].n",
    "FOR a IN accounts FILTER a.open && LENGTH(FOR e IN entries FILTER e.account == a._key {free} {use} RETURN 1) > 0 "
    "RETURN a.n",
    "FOR e IN entries {free} RETURN LENGTH(FOR a IN accounts FILTER a.name == e.account && a.open {join} RETURN 1)",
    "FOR e IN entries FILTER e.size < 0 {free} FILTER TO_DECIMAL('none') > 1 {ending}",
    "FOR e IN entries FILTER e.size < 0 && e.n > TO_DECIMAL('none') {ending}",
)
_ASSERTING = (
    "LET checked = {check}",
    "FILTER {check} || true",
    "FILTER e.n >= 0 && {check}",
    "LET checked = (FOR i IN 1..1 RETURN {check})",
    "LET checked = {{n: e.n, ok: {check}}} FILTER checked.n < 5",
    "FOR checked IN [{check}]",
    "SORT e.n, {check} LIMIT 30",
)
_CHECKS = ("ASSERT({}, 'no')", "WARN({}, 'no')", "({} ? true : FAIL('no'))", "CALL('assert', {}, 'no')")
_AFTER_ASSERTIONS = (
    *_FREE,
    "LET m = e.n FILTER m == 1",
    "FILTER false",
    "FOR a IN accounts FILTER a.name == e.account && a.n == 3",
    "FILTER e.n == FIRST(FOR a IN accounts FILTER a.n == 1 RETURN a.n)",
)
_DIGITS = (
    "DECIMAL_COMPARE({}, 2)",
    "DECIMAL_STRING({})",
    "DECIMAL_SUB('2', {})",
    "[{}][* RETURN DECIMAL_STRING(CURRENT)]",
)
_DECIMAL_ENDINGS = (
    "RETURN DISTINCT {digits}",
    "COLLECT d = {digits} RETURN d",
    "LET d = {digits} COLLECT g = d WITH COUNT INTO rows RETURN [g, rows]",
    "COLLECT x = e.exact AGGREGATE kinds = COUNT_DISTINCT({digits}) RETURN [x, kinds]",
    "FILTER DECIMAL_COMPARE(e.exact, 2) > 0 COLLECT x = e.exact WITH COUNT INTO rows RETURN [x, rows]",
    "COLLECT x = e.exact AGGREGATE total = DECIMAL_SUM(e.exact) RETURN DECIMAL_STRING(total)",
    "SORT e.exact, {digits} LIMIT 3 RETURN {digits}",
    "FOR a IN accounts FILTER a.n == e.exact && a.n == 2 RETURN {digits}",
)


def ledger(random: Random) -> MemoryStore:
    """Return the data with some indexes, on one node or several."""
    store = random.choice([ShardedStore, ShardedStore, MemoryStore, lambda: ClusterStore(3)])()
    store.has_columns, store.statistics = random.random() < 0.3, MemoryStatistics(store)
    accounts = [{"_key": f"a{n}", "name": f"a{n}", "n": n, "open": n % 2 == 1, "slot": n % 4} for n in range(30)]
    store.create("accounts", accounts)
    store.create("entries", list(map(_entry, range(120))))
    store.create("nothing", [])
    for collection, indexes in _INDEXES.items() if random.random() < 0.85 else ():
        for fields in indexes:
            if random.random() < 0.7:
                store.index(collection, *fields)
    return store.build() if isinstance(store, ShardedStore) else store


def _entry(n: int) -> dict[str, object]:
    common = {"_key": f"e{n}", "n": n, "account": f"a{n % 30}", "slot": n % 5, "exact": AMOUNTS[n % 7]}
    if n % 2:
        return common | {"valid": True, "amount": AMOUNTS[n % 7], "parts": [2, n % 3], "divisor": 1 + n % 3, "size": 3}
    return common | {"valid": False, "amount": "none", "divisor": 0, "size": 10**12}


def guarded(random: Random) -> str:
    """Return a query with an expression that would fail or warn for the rows that do not reach it."""
    pick = random.choice
    value, free, ending, guard = pick(_FAILING_VALUES), pick(_FREE), pick(_ENDINGS), pick(_GUARDS)
    use, join = pick(_USES).format(value=value), pick(_JOIN_USES).format(value=value)
    if random.random() < 0.3:
        return pick(_OTHER_GUARDS).format(value=value, free=free, ending=ending, use=use, join=join)
    has_account = "FOR a" in guard and "RETURN" not in guard
    return f"{guard.format(free=free)} {pick([use, join, join]) if has_account else use} {ending}"


def unguarded(random: Random) -> str:
    """Return a join that must fail, because nothing excludes the rows for which its condition does."""
    loops = random.sample(["FOR a IN accounts", "FOR e IN entries"], 2)
    use = random.choice(_JOIN_USES).format(value=random.choice(_FAILING_VALUES[:5]))
    return f"{' '.join(loops)} {random.choice(['', 'FOR i IN 1..2'])} {use} RETURN 1"


def asserting(random: Random) -> str:
    """Return a query whose assertion fails for one entry, which later steps probably drop."""
    pick = random.choice
    check = pick(_ASSERTING).format(check=pick(_CHECKS).format(f"e.n != {random.randrange(120)}"))
    text = f"FOR e IN entries {pick(_FREE[:3])} {check} {pick(_AFTER_ASSERTIONS)} {pick(_ENDINGS)}"
    return pick([text, text, f"RETURN LENGTH({text}) > 0", f"FOR row IN ({text}) FILTER row == 1 RETURN row"])


def exact(random: Random) -> str:
    """Return a query that tells apart amounts which are equal as doubles."""
    pick = random.choice
    start, amount = pick([("", "e.exact"), ("LET y = e.exact", "y"), ("LET y = [e.exact]", "y[0]")])
    where = pick(["", "", "FILTER e.slot == 2", "FILTER e.exact == 2", "FILTER e.exact < 3"])
    return f"FOR e IN entries {where} {start} {pick(_DECIMAL_ENDINGS).format(digits=pick(_DIGITS).format(amount))}"


def correlated_by_current(random: Random) -> str:
    """Return a query with a subquery that uses the CURRENT of an array operator."""
    pick = random.choice
    tests = ("e.slot == CURRENT", "e.n + CURRENT == k", "e._key == CONCAT('e', CURRENT)", "e.n < 9 && e.size > CURRENT")
    count = f"LENGTH(FOR e IN entries FILTER {pick(tests)} {pick(_FREE)} {pick(_ENDINGS)})"
    operator = pick(["* RETURN", "* FILTER", "? ALL FILTER", "? 2 FILTER"])
    return f"FOR k IN [2, 7] RETURN [2, 3, 500][{operator} {count}]"
