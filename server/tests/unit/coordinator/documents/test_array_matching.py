"""The choices of `array_matching`: what they select, and the indexes that they use."""

import json

import pytest

from server.tests.unit.coordinator.database import Database, is_commit
from server.tests.unit.inprocess import InProcess
from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.coordinator.documents import statements
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.query.errors import QueryError
from themis_server.query.filters.elements import by_elements
from themis_server.query.filters.matcher import Matcher
from themis_server.query.filters.parser import COMPARISONS_MAX, parse
from themis_server.query.update_operators import UpdateOperatorError, apply_changes, parse_changes, with_array_matching

ITEMS = [
    {"_key": f"k{n}", "n": n, "odd": n % 2, "name": f"n{n}.", "tags": [n], "box": {"n": n}, "lines": [{"n": n}]}
    for n in range(400)
]
ITEMS += [{"_key": "other", "n": [7], "name": ["n7."], "tags": 7, "box": [{"n": [7]}], "lines": {"n": 7}, "odd": 1}]


def selection(where, matching="elements"):
    return statements.Selection(QualifiedName("default", "items"), where, matching)


def run(statement, *indexes, documents=ITEMS):
    store = MemoryStore()
    store.create("items", documents)
    for fields in indexes:
        store.index("items", *fields.split())
    output = run_query(statement.text, store, statement.params)
    stats = output.execution.stats
    return [row["_key"] for row in output.rows], stats.documents_scanned + stats.documents_looked_up


@pytest.mark.parametrize(
    ("where", "indexes"),
    [
        ({"n": 7}, ["n"]),
        ({"n": {"$in": [7, -1]}}, ["n"]),
        ({"n": {"$gt": 6, "$lt": 8}}, ["n"]),
        ({"odd": 1, "n": 7}, ["odd n"]),
        ({"name": {"$regex": r"^n7\."}}, ["name"]),
        ({"box.n": 7}, ["box.n"]),
        ({"tags": 7}, ["tags", "tags[*]"]),
        ({"tags": {"$all": [7]}}, ["tags", "tags[*]"]),
        ({"lines.n": 7}, ["lines.n", "lines[*].n"]),
        ({"$or": [{"_key": "other"}, {"lines": {"$elemMatch": {"n": 7}}}]}, ["lines[*].n"]),
        ({"$or": [{"_key": "other"}, {"tags": {"$has": 7}}]}, ["tags[*]"]),
    ],
)
def test_matching_by_elements_uses_indexes(where, indexes):
    found, read = run(statements.find(selection(where)), *indexes)
    assert sorted(found) == ["k7", "other"]
    assert read < 10


@pytest.mark.parametrize(
    ("where", "index"),
    [({"odd": 1}, "odd n"), ({"odd": 1, "n": {"$gt": 5}}, "odd n"), ({"odd": 1}, "n"), ({"in.odd": 1}, "in.odd n")],
)
def test_a_sorted_page_stops_early_and_misses_no_array(where, index):
    page = statements.find(selection(where), ["-n"], limit=2)
    documents = [{**one, "in": {"odd": one["odd"]}} for one in ITEMS[:-1]]
    found, read = run(page, index, documents=documents)
    assert found == ["k399", "k397", "k395"]
    assert read < 30
    documents.append({"_key": "both", "odd": [0, 1], "in": [{"odd": 1}], "n": 398})
    assert run(page, index, documents=documents)[0] == ["k399", "both", "k397"]


@pytest.mark.parametrize(
    ("where", "index"),
    [
        ({"n": 7}, "n"),
        ({"n": {"$in": [7, 9]}}, "n odd"),
        ({"n": {"$gte": 5, "$lt": 20}}, "n"),
        ({"odd": 1, "n": {"$lt": 20}}, "odd n"),
        ({"odd": 1, "n": {"$gt": 8, "$lt": 6}}, "odd n"),
    ],
)
def test_a_count_reads_documents_only_if_its_index_holds_an_array(where, index):
    count, matches = statements.count(selection(where)), Matcher(by_elements(parse(where))).matches
    for extra in ({"odd": 1, "n": 7}, {"odd": 1, "n": [5, 7, 9]}, {"odd": [1], "n": 7}, {"odd": [1], "n": [5, 7, 9]}):
        store, documents = MemoryStore(), [*ITEMS[:-1], {"_key": "extra", **extra}]
        store.create("items", documents)
        store.index("items", *index.split())
        output = run_query(count.text, store, count.params)
        assert output.rows == [sum(map(matches, documents))]
        assert (output.execution.stats.documents_read > 0) == any(isinstance(extra[name], list) for name in where)


@pytest.mark.parametrize(("name", "value"), [("_key", "k1"), ("_id", "items/k1")])
def test_all_matches_a_system_attribute_like_any_scalar(name, value):
    where = {name: {"$all": [value]}}
    assert run(statements.find(selection(where)))[0] == ["k1"]
    assert run(statements.find(selection({"$nor": [where]})), documents=ITEMS[:2])[0] == ["k0"]


def test_a_write_with_a_negation_keeps_its_index():
    delete = statements.delete_where(selection({"n": 5, "tags": {"$ne": 6}}))
    assert run(delete, "n")[1] == 2  # and the document whose n is an array
    assert run(delete)[1] == len(ITEMS)


@pytest.mark.parametrize(
    "where",
    [
        {".".join(["a"] * 64): {"$ne": 1}},
        {".".join(["0"] * 64): None},
        {f"a.b.c{n}": {"$ne": 1} for n in range(COMPARISONS_MAX)},
    ],
)
@pytest.mark.slow
def test_filters_at_the_limits_run(where):
    assert run(statements.find(selection(where)), documents=ITEMS[:1])[0] == ["k0"]
    assert run(statements.delete_where(selection(where)), documents=ITEMS[:1]) == ([], 1)


@pytest.mark.parametrize("path", ["tags", "lines.n"])
def test_a_sort_by_elements_is_refused(path):
    with pytest.raises(QueryError, match="cannot sort by the elements"):
        run(statements.find(selection({}), [path]))


@pytest.mark.parametrize("writes_max", [100, 3], ids=["atomic", "in parts"])
async def test_a_write_checks_a_document_again_that_changes_before_the_commit(writes_max):
    async with InProcess() as node:
        db, changed = Database(node), []
        await db.transact({f"items/k{n}": {"flags": ["old"]} for n in range(9)})

        async def hold(request):
            if is_commit(request) and not changed:
                changed.append(await db.put("items/k4", flags=["old", "hold"]))

        delete = statements.delete_where(selection({"flags": {"$ne": "hold"}}))
        await db.query(delete.text, delete.params, writes_max=writes_max, on_request=hold)
        assert list(await db.rows("items")) == ["k4"]


def pull(elements, operand, matching):
    changes = parse_changes(with_array_matching(json.dumps({"pull": {"a": operand}}).encode(), matching))
    return json.loads(apply_changes(json.dumps({"a": elements}).encode(), changes))["a"]


def test_an_object_in_pull_is_a_condition_unless_arrays_compare_as_a_whole():
    lines = [{"sku": "tea", "n": 2}]
    assert pull(lines, {"sku": "tea"}, "elements") == []
    assert pull(lines, {"sku": "tea"}, "whole") == pull(lines, {"sku": "rum"}, "elements") == lines
    in_aql = parse_changes(b'{"pull": {"a": {"sku": "tea"}}}')
    assert json.loads(apply_changes(json.dumps({"a": lines}).encode(), in_aql)) == {"a": []}


def test_the_time_of_a_pattern_is_limited_for_all_elements_together(monkeypatch):
    monkeypatch.setattr("themis_server.query.filters.matcher._REGEX_SECONDS_MAX", 0.01)
    with pytest.raises(UpdateOperatorError, match="on one document"):
        pull(["a" * 18 + "b"] * 5000, {"$regex": "^(a|aa)+$"}, "elements")
