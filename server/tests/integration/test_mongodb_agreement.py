"""Generated filters, projections and updates have the results that a real MongoDB gives.

Operands avoid the documented differences: AQL's equality ignores the order of attributes and trailing nulls.
"""

import json
from random import Random

import pytest
from pymongo.errors import OperationFailure

from server.tests import mongodb
from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.coordinator.document_filters import as_predicate, parse
from themis_server.coordinator.documents import statements
from themis_server.coordinator.documents.projection import parse_projection
from themis_server.errors import ThemisServerError
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.query.filters.elements import by_elements
from themis_server.query.update_operators import apply_changes, parse_changes, with_array_matching
from tools.matrices import seeds

SEEDS = seeds(2)
SCALARS = [None, True, 0, 1, 2, 2.5, "", "ab", "Ab\nc", "é"]
CONTAINERS = [[7], [7, 1], {"c": 7}, [[7]]]
PATHS = ["a", "b", "a", "b", "a.a", "a.b", "b.a", "a.b.a", "b.a.a"]
POSITIONS = ["a.0", "b.1", "a.0.b", "a.b.0", "a.1.0"]
INDEXES = [["a"], ["a[*]"], ["b", "a"], ["a.b"], ["a[*].b"], ["b[*].a"], ["a.b.a"]]


@pytest.fixture(scope="module")
def things(tmp_path_factory):
    with mongodb.running(tmp_path_factory.mktemp("mongodb")) as client:
        yield client.tests.things


class Generator(Random):
    def operand(self):
        return self.choice(SCALARS + CONTAINERS)

    def value(self, depth):
        kind = self.randrange(3) if depth else 0
        return self.operand() if kind == 0 else self.array(depth) if kind == 1 else self.object(depth)

    def array(self, depth):
        elements = [self.value(depth - 1) for _ in range(self.randrange(4))]
        return elements[:1] if elements[:1] == [[7]] else elements

    def object(self, depth):
        return {name: self.value(depth - 1) for name in "ab" if self.random() < 0.8}

    def operators(self, depth):
        choices = [
            lambda: {self.choice(["$eq", "$ne"]): self.operand()},
            lambda: {name: self.choice(SCALARS) for name in self.some(["$gt", "$gte", "$lt", "$lte"])},
            lambda: {self.choice(["$in", "$nin"]): [self.operand() for _ in range(self.randrange(3))]},
            lambda: {"$size": self.randrange(3)},
            lambda: {"$regex": self.choice(["^a", "b$", "b.c", "a b", "É"]), "$options": "".join(self.some("imsx"))},
            lambda: {"$all": self.some(SCALARS + CONTAINERS)},
            lambda: {"$not": self.operators(depth - 1)},
            lambda: {"$elemMatch": self.operators(depth - 1)},
            lambda: {"$elemMatch": self.filter(depth - 1, [*PATHS, "0", "1", "0.a", "0.0"])},
        ]
        return self.choice(choices if depth else choices[:-3])()

    def filter(self, depth, paths=(*PATHS, *POSITIONS)):
        if depth and self.random() < 0.3:
            return {self.choice(["$and", "$or", "$nor"]): [self.filter(depth - 1, paths) for _ in range(2)]}
        exists = {"$exists": self.random() < 0.5}
        return {
            path: self.choice([self.operand(), exists, self.operators(depth), self.operators(depth)])
            for path in self.some(paths)
        }

    def some(self, items):
        return self.sample(items, self.choice([1, 1, 2]))

    def change(self):
        count = self.randint(-3, 3)
        modifiers = dict(self.some([("$slice", count), ("$position", self.randint(-3, 3))]))
        return self.choice(
            [
                ("pull", "list", self.operand()),
                ("pull", "list", {"$nin": [], **self.operators(1)}),
                ("pull", "list", self.filter(1, PATHS)),
                ("push", "list", {"$each": self.array(1), **modifiers}),
                ("push", "new.list", {"$each": self.array(1), **modifiers}),
                ("push", "scores", {"$each": [{"n": count}], "$sort": {"n": self.choice([1, -1])}, **modifiers}),
                ("add_to_set", "list", {"$each": [self.operand(), self.operand()]}),
                (self.choice(["set", "inc", "min", "max"]), self.choice(["scores.0.n", "new.n"]), count),
            ]
        )


def fill(things, documents):
    things.delete_many({})
    things.insert_many([{"_id": one["_key"], **one} for one in documents])


def store_of(documents, indexes=()):
    store = MemoryStore()
    store.create("things", documents)
    for fields in indexes:
        store.index("things", *fields)
    return store


def documents_of(generator):
    return [{"_key": f"k{n:02}", **generator.object(5)} for n in range(80)]


def selection(where, matching="elements"):
    return statements.Selection(QualifiedName("default", "things"), where, matching)


def rows(statement, store):
    return run_query(statement.text, store, statement.params).rows


def keys(documents):
    return {one["_key"] for one in documents}


@pytest.mark.parametrize("seed", SEEDS)
def test_filters_select_the_same_documents(things, seed):
    generator = Generator(seed)
    fill(things, documents := documents_of(generator))
    stores = store_of(documents), store_of(documents, INDEXES)
    for _ in range(60):
        where = generator.filter(2)
        wanted = keys(things.find(where))
        assert keys(filter(as_predicate(by_elements(parse(where))), documents)) == wanted, where
        assert keys(rows(statements.find(selection(where)), generator.choice(stores))) == wanted, where


@pytest.mark.parametrize("seed", SEEDS)
def test_a_delete_removes_the_same_documents(things, seed):
    generator, differs = Generator(seed), set()
    fill(things, documents := documents_of(generator))
    for _ in range(50):
        where, store = generator.filter(1), store_of(documents, generator.some(INDEXES))
        try:
            delete = statements.delete_where(selection(where))
        except ThemisServerError:
            continue  # a vacuous filter
        rows(delete, store)
        selected = keys(things.find(where))
        assert keys(documents) - keys(rows(statements.find(selection({})), store)) == selected, where
        differs.add(selected != keys(filter(as_predicate(parse(where)), documents)))
    assert differs == {False, True}


@pytest.mark.parametrize("seed", SEEDS)
def test_projections_return_the_same_parts(things, seed):
    generator = Generator(seed)
    fill(things, documents := documents_of(generator))
    store = store_of(documents)
    for _ in range(40):
        start, skip = generator.randint(-4, 3), generator.randrange(3)
        forms = [0, 1, {"$slice": start}, {"$slice": [start, 2]}]
        mapping = {"_id": 0} | {path: generator.choice(forms) for path in generator.some([*PATHS, "a.0"])}
        try:
            wanted = list(things.find({}, mapping, sort=[("_key", -1)], skip=skip))
        except OperationFailure:
            with pytest.raises(ThemisServerError):
                parse_projection(mapping)
            continue
        wanted = [{name: value for name, value in one.items() if name != "_key"} for one in wanted]
        projection = parse_projection({**mapping, "_key": 0, "_rev": 0})
        assert list(map(projection.apply, documents[::-1][skip:])) == wanted, mapping
        assert rows(statements.find(selection({}), ["-_key"], projection, skip=skip), store) == wanted, mapping


@pytest.mark.parametrize("seed", SEEDS)
def test_updates_store_the_same_documents(things, seed):
    generator = Generator(seed)
    documents = [
        {"_key": f"k{n:02}", "list": generator.array(4), "scores": [{"n": n % 3}, {"n": -n % 4}]} for n in range(30)
    ]
    for _ in range(60):
        fill(things, documents)
        operator, path, operand = generator.change()
        things.update_many({}, {"$addToSet" if operator == "add_to_set" else f"${operator}": {path: operand}})
        changes = parse_changes(with_array_matching(json.dumps({operator: {path: operand}}).encode(), "elements"))
        for before, after in zip(documents, things.find({}, {"_id": 0}, sort=[("_id", 1)]), strict=True):
            assert json.loads(apply_changes(json.dumps(before).encode(), changes)) == after, (before, operand)
