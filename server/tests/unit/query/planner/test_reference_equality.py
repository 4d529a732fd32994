"""Keys, IDs, edge endpoints and foreign keys are equal if they name the same document, in any kind of comparison."""

from __future__ import annotations

from random import Random

import pytest

from server.tests.unit.query.helpers import rows, run_query, tight_space
from server.tests.unit.query.indexing.test_expressions import defined
from server.tests.unit.query.memory_store import MemoryStore
from server.tests.unit.query.reference_queries import PARENTS, ROWS, family, generate
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.coordinator.document_filters import as_aql, as_predicate, parse, parse_restrictive, with_matching
from themis_server.errors import ThemisServerError
from themis_server.indexes.secondary.entries import Index
from themis_server.schema.keys import KeyField
from tools.matrices import sample, seeds

pytestmark = pytest.mark.medium

_PLAIN, _INDEXED = family(has_indexes=False), family(has_indexes=True)


def _reads(output):
    return output.execution.stats.documents_scanned + output.execution.stats.documents_looked_up


@pytest.mark.parametrize("seed", sample(seeds(48)))
def test_generated_queries_agree_with_the_oracle(seed):
    random = Random(seed)
    for _ in range(25):
        case = generate(random)
        for store, rules in ((_PLAIN, ["-all"]), (_PLAIN, []), (_INDEXED, [])):
            found = run_query(case.text, store, case.params, rules=rules)
            assert (sorted(found.rows), found.warnings) == (case.rows, []), (case.text, case.params, rules)


@pytest.mark.parametrize(
    ("collection", "name"), [("parents", "_key"), ("parents", "_id"), ("children", "of"), ("links", "_to")]
)
@pytest.mark.parametrize(
    "selection",
    [
        "FILTER d.@name == @x",
        "FILTER d[@name] IN [@x, @x]",
        "LET v = d.@name FILTER [@x] ANY == v",
        "FILTER MATCHES(d, {@name: @x})",
        "FILTER POSITION([@x], d.@name)",
        "FILTER NOEVAL([@x])[? ANY FILTER CURRENT == d.@name]",
    ],
)
def test_every_spelling_is_looked_up(collection, name, selection):
    for at, parent in enumerate(PARENTS):
        expected = [n for n, row in enumerate(ROWS[collection]) if row[0] == at]
        for given in parent.spellings(name):
            found = run_query(f"FOR d IN {collection} {selection} RETURN d.n", _INDEXED, {"name": name, "x": given})
            assert sorted(found.rows) == expected
            assert _reads(found) <= len(expected) + 2


@pytest.mark.parametrize("has_indexes", [False, True])
@pytest.mark.parametrize("search", ["{@name: x}", "FILTER CURRENT.@name == x"])
@pytest.mark.parametrize("name", ["_key", "_id", "of", "_to"])
def test_an_upsert_finds_every_spelling(name, search, has_indexes):
    store, collection = MemoryStore(), "parents" if name in ("_key", "_id") else "counters"
    store.create("parents", [{"_key": one.key, "id": one.values[0]} for one in PARENTS])
    store.create("counters")
    store.key_fields = {"parents": (KeyField(("id",)),), "counters": (KeyField(("of",), "parents"),)}
    if has_indexes:
        store.index("counters", "of")
        store.index("counters", "_to")
    spellings = [one.spellings(name) for one in PARENTS]
    text = f"FOR x IN @all UPSERT {search} INSERT {{@name: x, hits: 1}} UPDATE {{hits: OLD.hits + 1}} IN {collection}"

    for _ in range(2):
        rows(text, store, name=name, all=[one for some in spellings for one in some])

    hits = rows(f"FOR d IN {collection} SORT d.hits RETURN d.hits", store)
    assert hits == sorted([2 * len(some) for some in spellings])


@pytest.mark.parametrize(
    "parent",
    [
        "LET p = DOCUMENT('parents', c.of)",
        "LET p = DOCUMENT(parents, [c.of])[0]",
        "UPDATE c.of WITH {} IN parents LET p = NEW",
    ],
)
def test_a_foreign_key_identifies_its_parent(parent):
    found = rows(f"FOR c IN children SORT c.n {parent} RETURN p.n", family(has_indexes=False))
    assert found == [at for at, _ in ROWS["children"]]


@pytest.mark.parametrize("rules", [[], ["-all"]])
def test_composite_keys_match_in_each_part(rules):
    store = ShardedStore()
    store.create("houses", [{"_key": "1"}])
    store.create("rooms", [{"_key": f"1,{door}", "house": 1, "door": door} for door in (2, "02", "\u00e9", "3")])
    beds = [("1", "2"), (1, 2), (1, "02"), ("1", "e\u0301"), (1, 3)]
    store.create("beds", [{"_key": f"b{n}", "house": house, "door": door} for n, (house, door) in enumerate(beds)])
    store.row_keys["rooms"] = columns = ("house", "door")
    store.key_fields["rooms"] = (*[KeyField((one,), "", True) for one in columns], KeyField(("house",), "houses"))
    store.key_fields["beds"] = tuple([KeyField((one,), "rooms", True) for one in columns])
    store.index("beds", *columns)
    store.build()

    for loops in ("FOR b IN beds FOR r IN rooms", "FOR r IN rooms FOR b IN beds"):
        text = f"{loops} FILTER [b.house, b.door] == [r.house, r.door] SORT b._key RETURN r.door"
        assert run_query(text, store, rules=rules).rows == [2, 2, "02", "\u00e9", "3"]
    for name, keys in (("rooms", ["1,2"]), ("beds", ["b0", "b1"])):
        found = run_query(f"FOR d IN {name} FILTER d.house == '1' && d.door == 2 RETURN d._key", store, rules=rules)
        assert sorted(found.rows) == keys
        assert rules or _reads(found) <= 3


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        ("c.n == '0'", False),
        ("[c.of, c.n] == ['1', '0']", False),
        ("[c.of, c.n] == ['1', 0]", True),
        ("MATCHES(c, {of: '1', n: '0'})", False),
        ("MERGE(c, {of: c.n}).of == '0'", False),
        ("UNSET_PATHS(c, [['n']]).of == '1'", True),
        ("SLICE_PATH(c, ['n'], 0, 1).of == '1'", True),
        ("SLICE_PATH({a: [c.n, c.of]}, ['a'], 1, 1).a[0] == '1'", True),
        ("c.of IN [true, [1], 1.5, '1.0', null]", False),
        ("c._key IN ['parents/c0', URN('parents/c0'), 'C0']", False),
        ("c._id IN ['parents/c0', 'c0']", False),
        ("MINUS([c.of, 2, '3'], [3])", [1, 2]),
        ("REMOVE_VALUES([c.of, '1', 2], ['2'])", [1, "1"]),
        ("TO_STRING(c._key) == CANONICAL(c._key, 'key')", False),
    ],
)
def test_other_values_and_results_keep_their_spelling(expression, expected):
    assert rows(f"FOR c IN children FILTER c.n == 0 RETURN {expression}", _PLAIN) == [expected]


def test_the_key_within_an_endpoint_matches_its_vertex():
    text = "FOR e IN links FOR p IN parents FILTER p._key == PARSE_KEY(e._to) SORT e.n RETURN p.n"
    assert rows(text, _INDEXED) == [at for at, _ in ROWS["links"]]


@pytest.mark.parametrize("rules", [[], ["-all"]])
def test_decomposed_names_match_in_endpoints(rules):
    store, ids = ShardedStore(), ["users/Zo\u00eb", "users/Zoe\u0308"]
    store.create("links", [{"_key": f"l{n}", "_to": id} for n, id in enumerate(ids)])
    store.index("links", "_to")
    for id in ids:
        found = run_query("FOR e IN links FILTER e._to == @id RETURN 1", store.build(), {"id": id}, rules=rules)
        assert found.rows == [1, 1]


@pytest.mark.parametrize(("collection", "name"), [("parents", "_key"), ("children", "of"), ("links", "_to")])
@pytest.mark.parametrize("operator", ["$eq", "$ne", "$in", "$nin"])
@pytest.mark.parametrize("matching", ["whole", "elements"])
def test_a_filter_matches_every_spelling_in_a_query_and_in_a_feed(collection, name, operator, matching):
    documents = rows(f"FOR d IN {collection} SORT d.n RETURN d", _PLAIN)
    for at, parent in enumerate(PARENTS):
        expected = [n for n, row in enumerate(ROWS[collection]) if (row[0] == at) is (operator in ("$eq", "$in"))]
        for given in parent.spellings(name):
            conditions = with_matching(parse({name: {operator: given}}), matching)
            text, params = as_aql(conditions)
            assert sorted(rows(f"FOR d IN {collection} {text} RETURN d.n", _INDEXED, **params)) == expected
            matches = as_predicate(conditions, _PLAIN.collection(collection))
            assert [one["n"] for one in documents if matches(one)] == expected


def test_a_filter_refuses_a_number_as_the_bound_of_a_key():
    with pytest.raises(ThemisServerError, match="ordered as strings"):
        parse_restrictive({"_key": {"$not": {"$lte": 2}}})


def test_a_page_and_a_count_of_children_read_only_their_index_range():
    store = ShardedStore()
    store.create("parents", [{"_key": str(n)} for n in range(2)])
    store.create("children", [{"_key": f"c{n}", "of": [0, "0", 1][n % 3], "n": n} for n in range(900)])
    store.key_fields["children"] = (KeyField(("of",), "parents"),)
    store.index("children", "of", "n")
    store.build()
    for tail, expected in [("SORT c.n LIMIT 3 RETURN c.n", [0, 1, 3]), ("COLLECT WITH COUNT INTO n RETURN n", [600])]:
        found = run_query(f"FOR c IN children FILTER c.of == 0 {tail}", store)
        assert found.rows == expected
        assert _reads(found) < 20


@pytest.mark.parametrize("key", ["OLD._key", "OLD.id", "RIGHT(URN(OLD), 36)"])
@pytest.mark.parametrize(
    "search",
    [
        "FOR c IN children FILTER c.of IN keys RETURN c.n",
        "FOR k IN keys FOR c IN children FILTER c.of == k RETURN c.n",
        "FOR c IN children FILTER c.of == keys[0] SORT c.n LIMIT 9 RETURN c.n",
    ],
)
def test_an_index_finds_the_children_of_a_parent_that_the_statement_has_removed(key, search):
    text = f"LET keys = (FOR p IN parents FILTER p.n == @n REMOVE p IN parents RETURN {key}) {search}"
    store = _indexed_children("of", "n")
    for at in range(len(PARENTS)):
        assert sorted(rows(text, store, n=at)) == _children_of(at)


def _indexed_children(*fields, **options):
    store = MemoryStore()
    for name in ("parents", "children"):
        store.create(name, rows(f"FOR d IN {name} RETURN UNSET(d, '_id', '_rev')", _PLAIN))
    store.key_fields = _PLAIN.key_fields
    found = defined(*fields, **options)
    store.indexes["children"] = (
        Index(1, found.fields, False, "i", where=found.where, inputs=found.inputs, is_legacy=False),
    )
    return store


def _children_of(parent):
    return [n for n, (at, _) in enumerate(ROWS["children"]) if at == parent]


@pytest.mark.parametrize("where", ["of != null", "of != 'ann'", "of NOT IN [null, 1]", "of == 'ann'"])
def test_a_partial_index_serves_the_keys_of_which_it_has_every_spelling(where):
    store = _indexed_children("of", where=where)
    for at, parent in enumerate(PARENTS):
        is_served = "==" not in where and repr(parent.values[0]) not in where
        for key in parent.keys:
            found = run_query("FOR c IN children FILTER c.of == @x RETURN c.n", store, {"x": key})
            upserted = run_query("UPSERT {of: @x} INSERT {} UPDATE {} IN children RETURN OLD.n", store, {"x": key})
            assert sorted(found.rows) == _children_of(at)
            assert upserted.rows[0] in found.rows
            assert [not one.execution.stats.documents_scanned for one in (found, upserted)] == [is_served] * 2


@pytest.mark.parametrize(
    ("field", "where", "loops"),
    [
        ("of", "of != null", "FOR k IN ['1', 'none'] FOR c IN children FILTER c.of == k"),
        ("n", "of != 'ann'", "FOR c IN children FILTER c.of != 'ann' && c.n < 5"),
    ],
)
def test_a_partial_index_on_a_foreign_key_serves_joins_and_inequalities(field, where, loops):
    found = run_query(f"{loops} RETURN c.n", _indexed_children(field, where=where))
    assert (sorted(found.rows), found.execution.stats.documents_scanned) == (_children_of(0), 0)


def test_a_write_may_follow_groups_of_integers_and_numeric_strings():
    text = """
        FOR c IN children COLLECT parent = c.of WITH COUNT INTO size
          FOR p IN parents FILTER p._key == parent UPDATE p WITH {size} IN parents RETURN [NEW.n, NEW.size]"""
    found = run_query(text, family(has_indexes=False), fail_on_warning=True)
    assert sorted(found.rows) == [[n, len(one.keys)] for n, one in enumerate(PARENTS)]


def test_distinct_references_spill(tmp_path):
    text = "FOR c IN children FILTER c.n == 0 FOR x IN APPEND(@all, c.of) RETURN DISTINCT x"
    numbers = list(range(5000))
    found = run_query(text, _PLAIN, {"all": [*numbers, *map(str, numbers)]}, spill=tight_space(tmp_path))
    assert found.rows == numbers


def test_the_lineage_of_doubling_values_stays_bounded():
    lets = " ".join([f"LET v{n + 1} = {{a: v{n}, b: v{n}, key: v0}}" for n in range(30)])
    assert rows(f"FOR p IN parents LET v0 = p._key {lets} FILTER v30.key == 1 RETURN p.n", _PLAIN) == [0]
