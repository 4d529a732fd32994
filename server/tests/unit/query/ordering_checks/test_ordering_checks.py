"""A write fails if it depends on a numeric string being greater than every number, and only then."""

from __future__ import annotations

from copy import deepcopy

import pytest

from server.tests.unit.query.helpers import rows, run_query
from server.tests.unit.query.memory_store import MemoryStore
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.coordinator.documents import statements
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.query.errors import Number, QueryError

pytestmark = pytest.mark.medium

FEES = {"low": 7, "high": 80, "higher": 90, "highest": 99, "text": "8", "large": "75"}
ALL = "FOR f IN fees"
HIGH = f"{ALL} FILTER f.fee > 50"
REMOVE = "REMOVE f IN fees $options"
WRONG = [
    f"{HIGH} {REMOVE}",
    f"{HIGH} UPDATE f WITH {{seen: true}} IN fees $options",
    f"{HIGH} REPLACE f WITH {{}} IN fees $options",
    f"{HIGH} INSERT {{id: UUID()}} INTO log $options",
    f"{HIGH} UPSERT {{_key: f._key}} INSERT {{}} UPDATE {{}} IN log $options",
    f"{HIGH} {REMOVE} INSERT OLD INTO log $options",
    f"{HIGH} SORT f.name DESC LIMIT 1 {REMOVE}",
    f"{HIGH} COLLECT name = f.name REMOVE name IN fees $options",
    f"{HIGH} COLLECT name = f.name INTO g REMOVE g[0].f IN fees $options",
    f"{HIGH} COLLECT WITH COUNT INTO n INSERT {{n}} INTO log $options",
    f"{HIGH} FOR g IN fees FILTER g.name == f.name REMOVE g IN fees $options",
    f"{HIGH} && f.name == 'text' LET gone = ({REMOVE}) RETURN 1",
    f"{ALL} FILTER f.name == 'text' RETURN f.fee > 50 ? ({REMOVE}) : null",
    f"{ALL} FILTER f.fee > '50' {REMOVE}",
    f"{ALL} FILTER IN_RANGE(f.fee, '50', '99', true, true) {REMOVE}",
    f"{ALL} FILTER !(f.fee <= 50) {REMOVE}",
    f"{ALL} FILTER IS_NUMBER(f.fee) && f.fee < '50' {REMOVE}",
    f"{ALL} FILTER !IN_RANGE(f.fee, 0, 50, true, true) {REMOVE}",
    f"{ALL} FILTER [f.fee] ANY >= 50 {REMOVE}",
    f"{ALL} FILTER [f][? FILTER 50 < CURRENT.fee] {REMOVE}",
    f"{ALL} LET fee = f.fee LET o = {{high: fee > 50}} FILTER o.high {REMOVE}",
    f"{ALL} FILTER f.name != 'low' LET ok = ASSERT(f.fee > 50, 'low') {REMOVE}",
    f"{ALL} UPDATE f WITH {{high: f.fee > 50}} IN fees $options",
    f"{ALL} FILTER LENGTH(FOR g IN fees FILTER g.name == f.name && g.fee < 50 RETURN 1) == 0 {REMOVE}",
    f"LET keep = (FOR g IN fees FILTER g.fee <= 50 RETURN g._key) {ALL} FILTER f._key NOT IN keep {REMOVE}",
    f"LET least = 50 LET keys = ({ALL} FILTER f.fee > least RETURN f._key) FOR k IN keys REMOVE k IN fees $options",
    f"FOR x IN ({HIGH} RETURN {{name: f.name, id: UUID()}}) INSERT x INTO log $options",
    f"RETURN LENGTH({HIGH} {REMOVE} RETURN 1)",
    f"RETURN [50][* RETURN ({ALL} FILTER f.fee > CURRENT {REMOVE})]",
    f"FOR f IN OUTBOUND 'fees/low' links FILTER f.fee > 50 {REMOVE}",
    "FOR f IN 0..1 INBOUND 'fees/text' links PRUNE f.fee < 50 INSERT {name: f.name} INTO log $options",
    "INSERT {high: '8' > 50} INTO log $options",
    "UPSERT FILTER CURRENT.name == 'text' && CURRENT.fee > 50 INSERT {} UPDATE {seen: true} IN fees $options",
    "UPSERT {_key: 'text'} INSERT {} UPDATE {fee: OLD.fee > 50 ? 50 : OLD.fee} IN fees $options",
]
HIGH_NUMBERS = {"high", "higher", "highest"}
RIGHT = {
    f"{ALL} FILTER TO_NUMBER(f.fee) > 50 {REMOVE}": {*HIGH_NUMBERS, "large"},
    f"{HIGH} && IS_NUMBER(f.fee) {REMOVE}": HIGH_NUMBERS,
    f"{HIGH} FILTER f.name != 'text' && RAND() < 2 {REMOVE}": {*HIGH_NUMBERS, "large"},
    f"{HIGH} || f.name == 'text' {REMOVE}": {*HIGH_NUMBERS, "large", "text"},
    f"{HIGH} SORT f.name LIMIT 3 {REMOVE} INSERT OLD INTO log": HIGH_NUMBERS,
    f"{HIGH} COLLECT name = f.name FILTER name < 'i' REMOVE name IN fees": HIGH_NUMBERS,
    f"{ALL} FILTER f.fee < 50 {REMOVE}": {"low"},
    f"{ALL} FILTER f.fee >= '' {REMOVE}": {"text", "large"},
    f"{ALL} LET high = f.fee > 50 {REMOVE} RETURN high || f.name == 'text'": set(FEES),
    f"FOR x IN ({HIGH} RETURN f) FILTER IS_NUMBER(x.fee) REMOVE x IN fees": HIGH_NUMBERS,
    f"LET xs = ({HIGH} && f.name < 'i' RETURN f) LET gone = (FOR x IN xs REMOVE x IN fees) "
    "FOR y IN xs INSERT y INTO log": HIGH_NUMBERS,
}


@pytest.fixture(params=["scan", "index", "columns", "in parts"])
def store(request):
    made = MemoryStore()
    made.has_columns = request.param == "columns"
    made.create("fees", [{"_key": name, "name": name, "fee": fee} for name, fee in FEES.items()])
    made.create("links", [{"_key": "e", "_from": "fees/low", "_to": "fees/text"}], "graph")
    made.create("log")
    if request.param == "index":
        made.index("fees", "fee")
    if request.param == "in parts":
        made.streams = True
    return made


@pytest.mark.parametrize("text", WRONG)
def test_a_write_that_depends_on_the_order_of_types_needs_the_option(store, text):
    if "'50'" in text:  # two strings count as numbers only if one has a decimal point
        rows("UPDATE 'text' WITH {fee: '7.50'} IN fees", store)
    before = deepcopy(store.stored)

    with pytest.raises(QueryError, match=r'"(8|7.50|50)".*TO_NUMBER.*compareByType') as raised:
        rows(text.replace("$options", "OPTIONS {ignoreErrors: true}"), store)

    assert raised.value.number == Number.INVALID_ARITHMETIC_VALUE
    assert store.stored == before
    assert run_query(text.replace("$options", "OPTIONS {compareByType: true}"), store).execution.stats.writes_executed


@pytest.mark.parametrize(("text", "removed"), RIGHT.items())
def test_a_write_that_is_right_in_both_orders_is_made(store, text, removed):
    rows(text.replace("$options", ""), store)

    assert set(FEES) - set(rows(f"{ALL} RETURN f._key", store)) == removed


@pytest.mark.parametrize(
    "text", [f"{ALL} LET high = f.fee > 50 REMOVE f IN fees RETURN high", f"INSERT {{}} INTO log {HIGH} RETURN f.name"]
)
def test_the_result_of_a_write_may_not_depend_on_the_order_of_types_either(store, text):
    with pytest.raises(QueryError, match=r'"8".*compareByType'):
        rows(text, store)


def test_a_decimal_bound_that_is_sent_as_a_string_removes_no_smaller_decimal(store):
    rows("UPDATE 'text' WITH {fee: '7.50'} IN fees", store)
    statement = statements.delete_where(statements.Selection(QualifiedName("default", "fees"), {"fee": {"$gt": "50"}}))
    with pytest.raises(QueryError, match=r'"7.50" and "50" are strings'):
        run_query(statement.text, store, statement.params)
    assert len(rows(f"{ALL} RETURN 1", store)) == len(FEES)

    rows("UPDATE 'text' WITH {fee: '7'} IN fees", store)  # such as a postal code
    assert run_query(statement.text, store, statement.params).execution.stats.writes_executed == 2


@pytest.mark.parametrize("scatters", [False, True])
@pytest.mark.parametrize("use", ["== 0", "* 1 == 0"], ids=["exists", "count"])
@pytest.mark.parametrize("low", ["f.fee < 50", "IN_RANGE(f.fee, 0, 50, true, true)", "f.past[*] ANY < 50"])
def test_a_string_outside_the_range_of_a_later_lookup_is_found(low, use, scatters):
    store = ShardedStore()
    fees = ["8" if n == 3 else 7 for n in range(200)]
    store.create("fees", [{"_key": f"f{n}", "payer": n, "fee": fee, "past": [fee]} for n, fee in enumerate(fees)])
    store.create("log")
    store.index("fees", "payer", "past[*]" if "past" in low else "fee")
    text = f"FOR n IN 0..5 FILTER LENGTH({ALL} FILTER f.payer == n && {low} RETURN 1) {use} INSERT {{n}} INTO log"

    with pytest.raises(QueryError, match="compareByType"):
        run_query(text, store.build(), scatters=scatters)
