"""Scripts on a real node. The oracle is an interactive transaction with the same statements."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor, wait
from random import Random
from string import Template

import pytest

from server.tests.integration.cases import name
from server.tests.process import Fleet
from themis import ApiError, ForeignKeyDefinition, QueryError, QueryWarning, ThemisClient
from tools.matrices import seeds

pytestmark = pytest.mark.core

ITEMS = "FOR i IN items SORT i._key RETURN UNSET(i, '_rev')"
STATE = [ITEMS.replace("items", collection) for collection in ("items", "parts", "links")]
READS = [
    "RETURN DOCUMENT(items, 'k$A').n",
    "FOR i IN items FILTER i._key IN ['k$A', 'k$B'] SORT i._key RETURN [i.n, i.color]",
    "FOR i IN items FILTER i.n == $A SORT i._key RETURN i._key",
    "FOR i IN items FILTER i.n >= $A SORT i.n DESC, i._key LIMIT 3 RETURN i._key",
    "FOR i IN items FILTER i.n == $A || i._key == 'k$B' SORT i._key RETURN i._key",
    "FOR i IN items FILTER i.n < $A COLLECT WITH COUNT INTO c RETURN c",
    "FOR i IN items COLLECT n = i.n RETURN n",
    "RETURN [LENGTH(items), LENGTH(parts), MAX(FOR i IN items RETURN i.n)]",
    "FOR p IN parts FOR i IN items FILTER i._key == p.item SORT p._key RETURN [p._key, i.n]",
    "FOR p IN parts FOR i IN items FILTER i.color == p.color COLLECT WITH COUNT INTO c RETURN c",
    "FOR p IN parts SORT p._key RETURN [DOCUMENT(items, p.item).n, SUM(FOR i IN items RETURN i.n)]",
    "FOR v IN 1..2 OUTBOUND 'items/k$A' links SORT v._key RETURN [v._key, v.n]",
]
WRITES = [
    "INSERT {_key: 'k$A', n: $B} INTO items OPTIONS {overwriteMode: 'replace'} RETURN [OLD.n, NEW.color]",
    "UPSERT {_key: 'k$A'} INSERT {n: $B} UPDATE {n: OLD.n + 1} IN items RETURN NEW.n",
    "FOR i IN items FILTER i.n <= $A SORT i._key UPDATE i WITH {n: (i.n + $B) % 8, color: '$B'} IN items RETURN OLD.n",
    "FOR i IN items FILTER i._key == 'k$A' REMOVE i IN items RETURN OLD.n",
    "FOR i IN items FILTER i.n == $A REMOVE i IN items",
    "FOR i IN items FILTER i._key == 'k$B' UPSERT {_key: 'p$A'} INSERT {item: i._key} UPDATE {item: i._key} IN parts",
    "FOR k IN 1..2 RETURN (FOR i IN items FILTER i._key == 'k$A' UPDATE i WITH {n: i.n + k} IN items RETURN NEW.n)",
    "INSERT {_key: 'e$A-$B', _from: 'items/k$A', _to: 'items/k$B'} INTO links OPTIONS {ignoreErrors: true} RETURN 1",
]


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Fleet(tmp_path_factory.mktemp("scripts")) as fleet:
        yield fleet.start()


@pytest.fixture
def db(node):
    with ThemisClient(f"http://127.0.0.1:{node.port}", name(), model="document", timeout=120) as client:
        add_items(client)
        yield client


def add_items(db):
    db.query("FOR n IN 0..5 INSERT {_key: CONCAT('k', n), n} INTO items")


def add_parts(db, on_delete):
    db.query("FOR n IN 0..5 INSERT {_key: CONCAT('p', n), item: CONCAT('k', n % 4), color: 'red'} INTO parts")
    if on_delete:
        key = ForeignKeyDefinition(fields=["item"], references="items", on_delete=on_delete)
        db.set_schema("parts", {"properties": {"item": {"default": "k0"}}}, foreign_keys=[key])


def random_statement(random: Random) -> str:
    template = Template(random.choice(random.choice([READS, WRITES])))
    return template.substitute(A=random.randrange(7), B=random.randrange(7))


@pytest.mark.parametrize("on_delete", [None, "cascade", "set_null"])
def test_a_script_reads_and_writes_what_an_interactive_transaction_does(db, on_delete):
    oracle = db.with_options(namespace=name())
    add_items(oracle)
    for client in (db, oracle):
        add_parts(client, on_delete)
        client.create_collection("links", "graph")
        client.query("INSERT {_key: 'e', _from: 'items/k0', _to: 'items/k1'} INTO links")
        client.create_index("items", ["n"], wait=True)
        client.set_schema("items", {"properties": {"color": {"default": "red"}}})
    for seed in seeds(4):
        random = Random(f"{seed} {on_delete}")
        statements = [random_statement(random) for _ in range(10)]
        script = "".join([f"LET r{at} = ({one});\n" for at, one in enumerate(statements)])
        script += f"RETURN [{', '.join([f'r{at}' for at in range(len(statements))])}]"
        for _ in ("on a worker", "inline"):
            with oracle.transaction() as tx:
                expected = list(map(tx.query, statements))
            assert db.run_script(script) == [expected], script
            assert list(map(db.query, STATE)) == list(map(oracle.query, STATE)), script


@pytest.mark.parametrize("on_delete", ["cascade", "set_null"])
def test_a_removal_cascades_at_its_statement(db, on_delete):
    add_parts(db, on_delete)
    db.query("FOR n IN 0..5 INSERT {_key: CONCAT('s', n), part: CONCAT('p', n)} INTO screws")
    key = ForeignKeyDefinition(fields=["part"], references="parts", on_delete="cascade")
    db.set_schema("screws", {}, foreign_keys=[key])
    state = "RETURN [MERGE(FOR p IN parts RETURN {[p._key]: p.item}), (FOR s IN screws SORT s._key RETURN s._key)]"
    script = """
        INSERT {_key: 'new'} INTO items; INSERT {_key: 'early', item: 'new'} INTO parts;
        UPDATE 'p5' WITH {item: 'k2'} IN parts;
        FOR key IN ['k1', 'new'] REMOVE key IN items;
        INSERT {_key: 'late', item: 'k1'} INTO parts;
        REMOVE 'k3' IN items;
        INSERT {_key: 'k1'} INTO items;"""
    parts, screws = {"p0": "k0", "p2": "k2", "p4": "k0", "p5": "k2", "late": "k1"}, "0245"
    if on_delete == "set_null":
        parts, screws = parts | dict.fromkeys(["early", "p1", "p3"]), "012345"
    rows = db.run_script(script + state)
    assert rows == db.query(state) == [[parts, [f"s{n}" for n in screws]]]
    assert rows.stats.writes_executed == 8


@pytest.mark.parametrize("on_delete", ["cascade", "set_null", "restrict"])
def test_a_child_of_a_removed_parent_is_refused(db, on_delete):
    add_parts(db, on_delete)
    with pytest.raises(ApiError) as failed:
        db.run_script("REMOVE 'k5' IN items; INSERT {_key: 'late', item: 'k5'} INTO parts; LET a = 1")
    assert (failed.value.code, failed.value.problem["child"]) == ("foreign_key_violation", "parts/late")
    assert db.run_script("REMOVE 'k3' IN items; FOR p IN parts FILTER p.item == 'k3' REMOVE p IN parts") == []
    assert db.query("RETURN LENGTH(items)") == [5]


def test_a_child_that_is_added_during_a_cascade_repeats_the_script(db):
    add_parts(db, "cascade")
    script = "REMOVE 'k5' IN items; LET pause = SLEEP(0.3); INSERT {_key: 'k5'} INTO items RETURN NEW._rev"
    add = "INSERT {item: 'k5', saw: DOCUMENT(items, 'k5')._rev} INTO parts"
    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(db.run_script, script)
        while not wait([running], 0.1).done:
            db.query(add)
    db.query(add)
    assert db.query("FOR p IN parts FILTER p.item == 'k5' RETURN DISTINCT p.saw") == running.result()


def test_later_statements_use_a_collection_that_the_script_creates(db):
    db.create_index("items", ["n"], wait=True)
    script = """
        FOR n IN 1..3 INSERT {_key: CONCAT('a', n), n} INTO ones; INSERT {n: 4} INTO others;
        UPDATE 'a1' WITH {n: 4} IN ones; REMOVE 'a2' IN ones;
        FOR i IN items FOR a IN ones FOR b IN others FILTER a.n == i.n && b.n == a.n
        RETURN [i._key, a._key, LENGTH(ones), DOCUMENT(ones, 'a3').n]"""
    assert db.with_options(profile=True).run_script(script) == [["k4", "a1", 2, 3]]
    assert db.query("FOR a IN ones SORT a.n RETURN a.n") == [3, 4]


def test_a_new_collection_without_inserts_counts_as_empty(db):
    script = "FOR d IN @new INSERT d INTO ones; FOR a IN ones COLLECT WITH COUNT INTO n RETURN [n, LENGTH(ones)]"
    assert [db.run_script(script, new=[{}] * n) for n in (0, 0, 2, 1)] == [[[n, n]] for n in (0, 0, 2, 3)]


def test_later_statements_use_definitions_and_share_parameters(db):
    script = """
        LET {n} = DOCUMENT(items, @key), size = @size - 1;; // a comment; with a semicolon
        LET [text] = ["a;b"];
        WITH items FOR i IN items FILTER i.n < n UPDATE i WITH {text} IN items;
        LET local = 1 UPDATE "k0" WITH {local} IN @@where;
        LET local = 2 FOR i IN items FILTER i.text == text SORT i.n LIMIT size RETURN [i.n, i.local, local];
    """
    rows = db.with_options(full_count=True, batch_size=1).run_script(script, {"@where": "items"}, key="k4", size=3)
    assert rows == [[0, 1, 2], [1, None, 2]]
    assert (rows.stats.writes_executed, rows.stats.full_count) == (5, 4)


@pytest.mark.parametrize("last", ["LET a = 1", "ASSERT(true, '')", "FOR i IN items FILTER false LIMIT 0 RETURN i"])
def test_statements_run_although_nothing_uses_them(db, last):
    assert db.run_script(f"LET one = FIRST(FOR i IN items UPDATE i WITH {{n: 9}} IN items RETURN 1); {last}") == []
    assert db.query("FOR i IN items RETURN DISTINCT i.n") == [9]


FAILURES = {
    "ASSERT(DOCUMENT(items, 'k1').n == 1, 'changed')": (1593, 1, "changed"),
    "LET unused = (FOR x IN 5 RETURN x)": (1563, 15, "array"),
    "INSERT {_key: 'k2'} INTO items": (1210, 1, "already exists"),
    "UPDATE 'none' WITH {} IN items": (1202, 1, "no document"),
    "LET a = NEW": (1203, 9, "unknown variable .* in the same statement"),
    "LET a = 1; LET a = 2": (1511, 12, "already declared"),
    "LET a = @none": (1551, 9, "no value"),
    "LET a = (1; LET b = 2)": (1501, 11, "expected"),
    "FOR i IN items RETURN i": (1501, 16, "only the last statement"),
    "ASSERT(true, '') || 1": (1501, 1, "has the form"),
    "INSERT {} INTO items OPTIONS {allowPhantoms: true}": (1539, 1, "allowPhantoms"),
    "INSERT {} INTO items OPTIONS {ignoreErrors: true}": (9, 1, "ignoreErrors"),
}


def test_a_failure_has_its_position_and_writes_nothing(db):
    db.create_index("items", ["n"], unique=True, wait=True)
    before = db.query(ITEMS)
    for statement, (number, column, words) in FAILURES.items():
        with pytest.raises(ApiError, match=words) as failed:
            db.run_script(f"UPDATE 'k1' WITH {{n: 7}} IN items;\n{statement};\nRETURN 1")
        problem = failed.value.problem
        assert (problem["error_num"], problem["line"], problem["column"]) == (number, 2, column), statement
    assert db.query(ITEMS) == before


def test_constraints_hold_at_the_commit(db):
    db.create_index("items", ["n"], unique=True, wait=True)
    swap = "UPDATE 'k1' WITH {n: 2} IN items; UPDATE 'k2' WITH {n: @n} IN items"
    with pytest.raises(ApiError) as failed:
        db.run_script(f"INSERT {{}} INTO log OPTIONS {{ignoreErrors: true}}; {swap}", n=3)
    assert failed.value.code == "unique_violation"
    db.run_script(swap, n=1)
    assert [item["n"] for item in db.query(ITEMS)] == [0, 2, 1, 3, 4, 5]


def test_a_warning_names_its_statement(db):
    with pytest.warns(QueryWarning):
        rows = db.run_script("LET a = 1; LET b = a / 0; RETURN WARN(b, 'no b')")
    assert [warning.message[:12] for warning in rows.warnings] == ["statement 2:", "statement 3:"]


def test_a_new_revision_can_be_returned_but_not_computed_with(db):
    script = "UPDATE 'k1' WITH {n: 7} IN items; LET found = (FOR i IN items FILTER i.n == 7 RETURN i); RETURN "
    assert db.run_script(script + "found[0]._rev") == db.query("RETURN DOCUMENT(items, 'k1')._rev")
    with pytest.raises(QueryError, match="needs a new _rev"):
        db.run_script(script + "MD5(found[0]._rev)")


def test_a_new_revision_can_be_stored_in_another_collection(db):
    script = """
        LET after = FIRST(UPDATE 'k1' WITH {n: @n} IN items RETURN NEW);
        INSERT {_key: TO_STRING(@n), after} INTO audit"""
    for n in range(4):  # the later ones run inline
        db.run_script(script, n=n)
        assert db.query("RETURN DOCUMENT(audit, @key).after", key=str(n)) == db.query("RETURN DOCUMENT(items, 'k1')")


@pytest.mark.parametrize(
    "read",
    [
        "LET d = DOCUMENT(items, @key) RETURN ASSERT(d, CONCAT('at ', d._rev))",
        "FOR d IN items FILTER d._key IN [@key, 'k3'] SORT d._rev, d.n RETURN d.n",
        "FOR v, e, p IN 0 OUTBOUND CONCAT('items/', @key) links RETURN MD5(p.vertices[0]._rev)",
    ],
)
def test_only_the_revisions_that_were_written_are_unknown(db, read):
    db.create_collection("links", "graph")
    write, expected = "UPDATE 'k1' WITH {n: 7} IN items", db.query(read, key="k2")
    script = f"{write}; ASSERT(DOCUMENT(items, 'k1').n == 7, 'lost'); {read}"

    def in_transaction(key):
        return db.run_transaction(lambda tx: [tx.query(write), tx.query(read, {"key": key})][1])

    for run in [in_transaction, lambda key: db.run_script(script, key=key)] * 2:
        assert run("k2") == expected
        with pytest.raises(ApiError, match="_rev"):
            run("k1")


@pytest.mark.parametrize(
    "then",
    [
        "FOR a IN audit RETURN MD5(a.after._rev)",
        "RETURN DOCUMENT(audit, ['a'])[0].after._rev + 1",
        "UPDATE 'k1' WITH {previous: DOCUMENT(items, 'k1')._rev} IN items",
        "UPDATE 'k1' WITH {audited: DOCUMENT(audit, 'a')._rev} IN items",
    ],
)
def test_a_stored_new_revision_is_in_no_computation_or_cycle(db, then):
    with pytest.raises(QueryError, match="needs a new _rev"):
        db.run_script("UPDATE 'k1' WITH {n: 7} IN items INSERT {_key: 'a', after: NEW} INTO audit;" + then)
    assert db.query("RETURN DOCUMENT(items, 'k1').n") == [1]


def test_the_stored_revision_of_a_document_that_is_removed_again_is_null(db):
    db.run_script(
        "INSERT {_key: 'x'} INTO items INSERT {of: NEW} INTO audit; REMOVE 'x' IN items INSERT {of: OLD} INTO audit"
    )
    assert db.query("FOR a IN audit RETURN [a.of._key, a.of._rev]") == [["x", None]] * 2


def test_a_write_may_not_depend_on_a_misordered_string_of_an_earlier_statement(db):
    db.query("UPDATE 'k1' WITH {n: '1.00'} IN items")
    with pytest.raises(QueryError) as failed:
        db.run_script("LET large = (FOR i IN items FILTER i.n > 100 RETURN i); FOR i IN large REMOVE i IN items")
    assert failed.value.error_num == 1561


def test_the_number_of_statements_is_limited(db):
    step = "FOR i IN items FILTER i._key == 'k0' UPDATE i WITH {n: i.n + 1} IN items;"
    assert db.run_script(step * 120 + "RETURN DOCUMENT(items, 'k0').n") == [120]
    with pytest.raises(QueryError, match="more than 1,000 statements"):
        db.run_script("ASSERT(true, 'never');" * 1001)


def test_a_query_still_has_one_statement_after_its_text_ran_as_a_script(db):
    text = "LET a = 1; INSERT {a} INTO items"
    for _ in range(3):
        db.run_script(text)
    with pytest.raises(QueryError, match=r"one query at a time.* script"):
        db.with_options(atomic=True).query(text)


def test_a_read_only_script_sees_one_state_of_several_namespaces(db):
    tenant = db.with_options(namespace=name())
    tenant.create_namespace(tenant.namespace, placement="colocated")
    add_items(tenant)
    (other,) = db.query("RETURN URN('items/k0')")

    def increment_both(tx):
        n = tx.collection("items").get("k0")["n"]
        for client in (db, tenant):
            tx.collection(client.collection("items")).put("k0", {"n": n + 1})

    script = "LET own = DOCUMENT(items, 'k0').n; RETURN own == DOCUMENT(@other).n"
    with ThreadPoolExecutor(1) as pool:
        for _ in range(15):
            writing = pool.submit(db.run_transaction, increment_both)
            assert tenant.run_script(script, other=other) == [True]
            writing.result()


def test_a_script_can_be_profiled(db):
    rows = db.with_options(profile=True).run_script("REMOVE 'k0' IN items; FOR i IN items FILTER i.n < 2 RETURN i.n")
    assert rows == [1]
    assert "STATEMENT(2, " in str(rows.plan)
