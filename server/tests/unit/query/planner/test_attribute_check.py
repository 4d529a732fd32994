"""A query is refused for an attribute that a closed schema rules out, and never for one that a valid document has."""

from random import Random

import jsonschema_rs
import pytest
from msgspec.structs import replace

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.coordinator.documents import statements
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.metadata.catalog.schemas import Schema, SchemaRecord
from themis_server.query.errors import Number, QueryError, RefusedWriteError
from themis_server.query.store import Graph
from themis_server.schema.outline import Place


def closed(**properties):
    return {"type": "object", "properties": properties, "additionalProperties": False}


ORDER = closed(
    status={"type": "string"},
    address={"anyOf": [{"$ref": "#/$defs/address"}, {"type": "null"}]},
    lines={"type": "array", "items": closed(product={}, parts={"type": "array", "items": closed(weight={})})},
    notes={},
) | {"patternProperties": {"^x-": {}}, "$defs": {"address": closed(street={}, former={"$ref": "#/$defs/address"})}}


class Orders(MemoryStore):
    """Its collection `orders` has a schema."""

    def __init__(self, schema=ORDER):
        super().__init__()
        self.create("orders")
        self.create("scratch")
        self.outline, self.conforms = Schema(SchemaRecord(schema, generated={"serial": "uuid"}), 1).outline, True

    def collection(self, name, namespace=None):
        found = super().collection(name, namespace)
        return replace(found, outline=self.outline, conforms=self.conforms) if name == "orders" else found


def refusal(text, store, params=None, **options):
    try:
        run_query(text, store, params, **options)
    except QueryError as error:
        if error.number != Number.NOT_IN_SCHEMA:
            raise
        return error.detail
    return None


@pytest.mark.parametrize(
    ("text", "name"),
    [
        ("FILTER o.NAME != 1 RETURN 1", "status"),
        ("SORT o['NAME'] RETURN 1", "status"),
        ("LET {NAME} = o RETURN 1", "status"),
        ("LET same = o LET a = same.address RETURN a.former.former.NAME", "street"),
        ("RETURN o.lines[*].NAME", "product"),
        ("RETURN o.lines[-1].parts[0].NAME", "weight"),
        ("RETURN o.lines[*].parts[*].NAME", "weight"),
        ("RETURN o.lines[* FILTER CURRENT.NAME RETURN 1]", "product"),
        ("RETURN o.lines[* RETURN CURRENT.parts][0].NAME", "weight"),
        ("FILTER o.lines[? ANY FILTER CURRENT.parts[? ALL FILTER CURRENT.NAME]] RETURN 1", "weight"),
        ("FOR line IN o.lines COLLECT AGGREGATE n = MAX(line.NAME) RETURN n", "product"),
        ("COLLECT a = o.address RETURN a.NAME", "street"),
        ("COLLECT s = o.status INTO group RETURN group[*].o.NAME", "notes"),
        ("FOR row IN (FOR p IN orders RETURN {p}) RETURN row.p.NAME", "status"),
        ("RETURN FIRST(FOR p IN orders RETURN p).NAME", "status"),
        ("RETURN DOCUMENT(orders, 'a').NAME", "status"),
        ("RETURN DOCUMENT('orders/a').NAME", "status"),
        ("RETURN DOCUMENT('orders', o.notes).address.NAME", "street"),
        ("RETURN DOCUMENT(CONCAT('orders/', o.notes)).NAME", "status"),
        ("FOR one IN DOCUMENT(['orders/a', 'orders/b']) RETURN one.NAME", "status"),
        ("FILTER !HAS(o, 'NAME') RETURN 1", "status"),
        ("RETURN UNSET(o, ['notes', 'NAME'])", "status"),
        ("SEARCH o.NAME IN TOKENS('a', 'text_en') RETURN 1", "notes"),
    ],
)
def test_a_misspelled_attribute_is_refused_with_the_nearest_name(text, name):
    text = f"FOR o IN orders {text}"
    assert refusal(text.replace("NAME", name), Orders()) is None
    assert f"did you mean {name!r}?" in refusal(text.replace("NAME", name[:2] + name[3:]), Orders())


@pytest.mark.parametrize(
    "text",
    [
        "RETURN [o._key, o._id, o._rev, o.serial, o['x-trace'], o.notes.some.thing, o.status.length]",
        "RETURN MERGE(o, {extra: 1}).extra",
        "RETURN {...o, extra: 1}.extra",
        "FOR s IN scratch LET either = o.status ? o : s RETURN [s.extra, either.extra, (o || s).extra]",
        "FOR one IN APPEND(o.lines, [{extra: 1}]) RETURN one.extra",
        "RETURN o.lines[* RETURN {extra: CURRENT.product}].extra",
        "RETURN o.lines[* RETURN o.notes[* FILTER CURRENT.extra]]",
        "RETURN [o[*].status, IS_ARRAY(o.address) ? o.address[0] : null]",
        "RETURN o[o.status].extra",
        "RETURN [DOCUMENT(['orders/a', 'scratch/a'])[0].extra, DOCUMENT(CONCAT('orders', o.notes)).extra]",
    ],
)
def test_what_may_have_a_value_is_not_refused(text):
    assert refusal(f"FOR o IN orders {text}", Orders()) is None


def test_writes_and_scripts_are_checked():
    assert refusal("UPSERT {staus: 1} INSERT {} UPDATE {} IN orders", Orders())
    assert refusal("FOR o IN orders REMOVE o IN orders RETURN OLD.staus", Orders())
    assert refusal("LET o = DOCUMENT(orders, 'a'); RETURN o.staus", Orders(), is_script=True)
    with pytest.raises(RefusedWriteError, match="did you mean 'street'"):
        run_query("FOR o IN orders UPDATE o WITH {address: {stret: null}} IN orders", Orders())


def test_a_cached_plan_follows_its_parameters_and_the_schema():
    text, store = "FOR o IN orders RETURN o[@name]", Orders()
    outcomes = [refusal(text, store, {"name": name}) is None for name in ("status", "staus", "notes", "staus")]
    assert outcomes == [True, False, True, False]
    assert refusal(text, Orders(closed(state={})), {"name": "status"})
    store.conforms = False
    assert refusal(text, store, {"name": "staus"}) is None


def test_the_plan_for_an_id_follows_its_collection():
    text, store = "RETURN DOCUMENT(@id).staus", Orders()
    assert [refusal(text, store, {"id": one}) is None for one in ("scratch/a", "orders/a", 7)] == [True, False, True]


class Shop(MemoryStore):
    """The graph `shop` has two collections of vertices and two of edges, each with an attribute of its own."""

    def __init__(self):
        super().__init__()
        self.own = {"users": "name", "items": "title", "bought": "price", "rated": "stars"}
        for name in self.own:
            self.create(name, model="graph" if name.endswith(("t", "d")) else "document")
        self.graphs["shop"] = Graph("shop", ("bought", "rated"), ("users", "items"))

    def collection(self, name, namespace=None):
        if (found := super().collection(name, namespace)) is None:
            return None
        return replace(found, outline=Schema(SchemaRecord(closed(**{self.own[name]: {}})), 1).outline, conforms=True)


@pytest.mark.parametrize(
    ("text", "name"),
    [
        ("FOR v IN OUTBOUND 'users/a' GRAPH 'shop' RETURN v.NAME", "name"),
        ("FOR v IN OUTBOUND 'users/a' GRAPH 'shop' PRUNE v.NAME RETURN 1", "title"),
        ("FOR v, e IN OUTBOUND 'users/a' bought, rated RETURN e.NAME", "stars"),
        ("FOR v, e, p IN OUTBOUND 'users/a' GRAPH 'shop' RETURN p.vertices[*].NAME", "title"),
        ("FOR v IN OUTBOUND 'users/a' bought OPTIONS {vertexCollections: 'items'} RETURN v.NAME", "title"),
        ("FOR v, e IN OUTBOUND SHORTEST_PATH 'users/a' TO 'items/a' bought RETURN e.NAME", "price"),
        ("FOR p IN OUTBOUND K_PATHS 'users/a' TO 'items/a' GRAPH 'shop' RETURN p.edges[0].NAME", "price"),
        ("FOR v IN PAGERANK(GRAPH 'shop') RETURN v.NAME", "title"),
    ],
)
def test_a_name_that_all_collections_of_a_vertex_or_an_edge_rule_out_is_refused(text, name):
    assert refusal(text.replace("NAME", name), Shop()) is None
    assert f"did you mean {name!r}?" in refusal(text.replace("NAME", name[:2] + name[3:]), Shop())


@pytest.mark.parametrize("search", ["OUTBOUND 'users/a' bought", "0..1 OUTBOUND 'users/a' bought OPTIONS {ONLY}"])
def test_a_vertex_that_may_be_in_any_collection_is_not_checked(search):
    assert refusal(f"FOR v IN {search} RETURN v.extra".replace("ONLY", "vertexCollections: 'items'"), Shop()) is None


def test_a_hidden_attribute_cannot_be_told_from_one_that_the_schema_lacks():
    def answers(**hidden):
        place = Place("staff", Orders(closed(name={}, **hidden)).outline, frozenset(hidden))
        paths = [["salary"], ["salery"], ["salary", "gros"], ["names"], ["nmae"], ["name"]]
        return [str(place.first_unknown([path])) for path in paths]

    assert answers(salary=closed(gross={})) == answers(names={}) == answers(bonus={})
    assert "did you mean 'name'" in answers(bonus={})[4]


NAMES = ("a", "b", "c", "x1", "0")


def random_schema(random, depth):
    if not depth or random.random() < 0.15:
        return random.choice([True, False, {"type": "integer"}, closed(a={}), {"$ref": "#/$defs/part"}])

    def part():
        return random_schema(random, depth - 1)

    def parts():
        return [part(), part()]

    def members():
        return {name: part() for name in random.sample(NAMES, 2)}

    keywords = {
        "type": lambda: random.choice(["object", "array", ["object", "array"]]),
        "patternProperties": lambda: {random.choice(["^x", r"\d", "^(?!a)"]): part()},
        "additionalProperties": lambda: random.random() < 0.3 and part(),
        "unevaluatedProperties": lambda: random.random() < 0.3 and part(),
        "dependentSchemas": members,
        **dict.fromkeys(["items", "if", "then", "else", "not"], part),
        **dict.fromkeys(["allOf", "anyOf", "oneOf", "prefixItems"], parts),
    }
    chosen = [*random.sample(sorted(keywords), 2), random.choice(["additionalProperties", "unevaluatedProperties"])]
    return {"properties": members(), **{name: keywords[name]() for name in chosen[: random.randint(1, 3)][::-1]}}


def random_value(random, depth):
    if not depth or (kind := random.random()) < 0.3:
        return 1
    if kind < 0.5:
        return [random_value(random, depth - 1) for _ in range(random.randint(1, 2))]
    return {name: random_value(random, depth - 1) for name in random.sample(NAMES, random.randint(1, 2))}


def paths_of(value):
    """Yield the AQL accessors for every part of a value."""
    members = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, member in members:
        for step in [f"[{key!r}]", *["[*]"] * isinstance(value, list)]:
            yield from [step + rest for rest in ("", *paths_of(member))]


def test_no_path_of_a_document_that_a_validator_accepts_is_refused():
    random, checked, refused = Random(5), 0, 0
    for _ in range(120):
        schema = {"allOf": [random_schema(random, 3)], "$defs": {"part": closed(b={"$ref": "#"}, c={})}}
        is_valid, store = jsonschema_rs.Draft202012Validator(schema).is_valid, Orders(schema)
        documents = [one for _ in range(150) if isinstance(one := random_value(random, 4), dict) and is_valid(one)]
        paths = sorted({path for one in documents for path in paths_of(one)})
        paths = random.sample(paths, min(len(paths), 25))
        checked += len(paths)
        assert refusal(f"FOR o IN orders RETURN [{', '.join(['o' + one for one in paths])}]", store) is None, schema
        refused += refusal("FOR o IN orders RETURN o.never", store) is not None
    assert checked > 900
    assert refused > 20


@pytest.mark.parametrize("matching", ["elements", "whole"])
def test_a_filter_may_look_into_arrays_and_objects_alike(matching):
    def refuses(where):
        statement = statements.find(statements.Selection(QualifiedName("default", "orders"), where, matching))
        return refusal(statement.text, Orders(), statement.params) is not None

    for path in ("address.street", "lines.product", "lines.0.product", "lines.parts.weight", "lines.0.parts.1.weight"):
        for test in (1, None, {"$ne": 1}, {"$exists": False}, {"$in": [1]}):
            assert not refuses({path: test})
            assert refuses({path + "s": test}), (path, test)
    assert not refuses({"lines": {"$elemMatch": {"parts.weight": 1}}})
    assert refuses({"lines": {"$elemMatch": {"parts.wieght": 1}}})
