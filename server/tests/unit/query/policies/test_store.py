"""A query under row policies returns what it would on a database that never held the hidden data."""

import json
import re
from copy import copy
from functools import cache
from pathlib import Path
from random import Random

import pytest

from server.tests.unit.query import guarded_queries, pushdown_queries, sharded_store
from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_statistics import MemoryStatistics
from server.tests.unit.query.memory_store import MemoryStore
from server.tests.unit.query.optimizer import test_ordered_scans as ordered
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server import query
from themis_server.indexes.secondary.entries import Index, ScanOrder, Span, Ties
from themis_server.indexes.secondary.routes import IndexRoute, RoutedLookup, RoutedMatches
from themis_server.query.engine import Statement, explain
from themis_server.query.errors import QueryError, RefusedWriteError
from themis_server.query.policies.store import RestrictedStore
from themis_server.query.store import Collection, Searcher, SeriesQuery, Store
from themis_server.security.restrictions import CollectionPolicies, Policy, Restrictions
from themis_server.storage import values
from tools.matrices import sample

OWN = "doc.tenant == @auth.tenant"


def reader(where="", *hide):
    return Policy(("read",), where, hide=hide)


def restrictions(attributes, **policies):
    collections = [CollectionPolicies("default", name, tuple(some)) for name, some in policies.items()]
    return Restrictions(tuple(collections), json.dumps(attributes).encode())


def twin_of(store, caller):
    """Return a store with what the policies show, as found by plain queries."""
    twin = copy(store)
    twin.stored, twin.statistics = dict(store.stored), None
    for _, name, policies in [(one.namespace, one.collection, one.policies) for one in caller.collections]:
        hidden = {}
        for policy in policies:
            text = f"LET a = @auth FOR doc IN {name} FILTER {policy.where or 'true'} RETURN doc._key"
            for key in run_query(text, store, {"auth": json.loads(caller.attributes)}, rules=["-all"]).rows:
                hidden[key] = hidden.get(key, set(policy.hide)) & set(policy.hide)
        twin.stored[name] = {}
        for uuid, stored in store.stored[name].items():
            if (key := values.name_of(stored)) in hidden:
                members = json.loads(values.document_of(stored), parse_float=lambda text: f"<{text}>")
                text = json.dumps({field: value for field, value in members.items() if field not in hidden[key]})
                document = re.sub(r'"<(.*?)>"', r"\1", text).encode()
                twin.stored[name][uuid] = values.pack(values.version_of(stored), document, key)
    return twin.build() if isinstance(twin, ShardedStore) else twin


def outcome(text, store, params, **options):
    try:
        output = run_query(text, store, {name: one for name, one in params.items() if f"@{name}" in text}, **options)
    except QueryError as error:
        return error.detail
    return output.rows, output.execution.stats.full_count


def assert_like_twin(random, store, caller, queries, params):
    twin = twin_of(store, caller)
    for text in queries:
        options = {"full_count": random.random() < 0.2}
        expected = outcome(text, twin, params, **options)
        for scatters in (False, True) if isinstance(store, ShardedStore) else (False,):
            assert outcome(text, store, params, restrictions=caller, scatters=scatters, **options) == expected, text


@pytest.mark.medium
@pytest.mark.parametrize("seed", sample(range(16)))
def test_pages_groups_and_counts_equal_those_of_the_twin(seed, monkeypatch):
    random = Random(seed)
    monkeypatch.setattr(ordered.offset_seek, "OFFSET_MIN", 2)
    monkeypatch.setattr(ordered.ordered_scans, "OFFSET_MIN", 2)
    pool = random.sample(ordered.VALUES, random.choice([3, 6]))
    store = ordered.random_store(random, pool)
    wheres = [
        "doc.a == @auth.v",
        "doc.c IN @auth.some",
        "@auth.v IN doc.tags",
        "doc.n % 3 == 1",
        "doc.b != @auth.v",
        "",
    ]
    hides = [(), (), ("a",), ("b", "next"), ("tags", "c")]
    policies = [reader(random.choice(wheres), *random.choice(hides)) for _ in range(random.choice([1, 1, 2]))]
    attributes = {"v": random.choice([one for one in pool if one is not None]), "some": pool[:2]}
    queries = [text for _ in range(25) if " IN things RETURN" not in (text := ordered.random_query(random))]
    queries = [text for text in queries if "INSERT" not in text]
    params = {"x": random.choice(pool), "y": random.choice(pool)}
    assert_like_twin(random, store, restrictions(attributes, things=policies), queries, params)


@pytest.mark.medium
@pytest.mark.parametrize("seed", sample(range(12)))
def test_joins_and_traversals_equal_those_of_the_twin(seed):
    random = Random(seed)
    caller = restrictions(
        {"team": 1, "teams": [0, 1, 2]},
        tasks=[reader("doc.team == @auth.team", *random.choice([(), ("at",)])), reader("doc.open == false", "owner")],
        users=[reader("doc.team IN @auth.teams", *random.choice([(), ("n",)]))],
        follows=[reader(random.choice(["", "doc.role == 'a'"]), *random.choice([(), ("at",), ("role",)]))],
    )
    makers = [pushdown_queries.traversal, pushdown_queries.membership, pushdown_queries.union, pushdown_queries.page]
    queries = [make(random) for make in makers * 4]
    assert_like_twin(random, pushdown_queries.network(random), caller, queries, pushdown_queries.PARAMS)


@pytest.mark.parametrize("seed", sample(range(6)))
def test_no_expression_fails_or_warns_at_a_hidden_document(seed):
    random = Random(seed)
    store = guarded_queries.ledger(random)
    caller = restrictions({}, entries=[reader("doc.valid")])
    for text in [
        "FOR e IN entries FILTER 1 / e.divisor > 0 RETURN e.n",
        "FOR e IN entries FILTER e.n < 50 FILTER e.valid OR FAIL(e.amount) SORT e.n LIMIT 9 RETURN e.n",
        "FOR a IN accounts FOR e IN entries FILTER e.account == a.name && ASSERT(e.valid, 'seen') RETURN e.n",
        "FOR n IN 0..119 LET e = DOCUMENT('entries', CONCAT('e', n)) FILTER e RETURN 1 / e.divisor",
    ]:
        output = run_query(text, store, restrictions=caller, scatters=isinstance(store, ShardedStore))
        assert output.rows
        assert not output.warnings


class CountingStore(ShardedStore):
    """Counts the documents that reach the restricted store."""

    read = 0

    def _counted(self, batches):
        for batch in batches:
            self.read += len(pairs := list(batch))
            yield pairs

    def scan(self, collection):
        return self._counted(super().scan(collection))

    def index_scan(self, *arguments, **options):
        return (pages := super().index_scan(*arguments, **options)) and self._counted(pages)

    def ordered_index_scan(self, collection, ranges, order):
        for batch in super().ordered_index_scan(collection, ranges, order):
            yield batch and (pair for one in batch for (pair,) in self._counted([[one]]))


@cache
def articles(*indexes):
    store = CountingStore()
    store.create("articles", [{"_key": f"a{n}", "tenant": n % 50, "at": n, "email": n % 7} for n in range(2000)])
    for fields in indexes:
        store.index("articles", *fields.split())
    return store.build()


@pytest.mark.medium
@pytest.mark.parametrize(
    ("indexes", "policies", "text", "read_max"),
    [
        (["tenant at"], [reader(OWN)], "SORT a.at DESC LIMIT 5 RETURN a.at", 5),
        (["tenant at"], [reader(OWN, "email")], "FILTER a.at > 1000 SORT a.at LIMIT 5 RETURN a", 5),
        (["tenant"], [reader(OWN)], "LIMIT 5 RETURN a.at", 5),
        (["tenant"], [reader(f"doc.email != 9 && {OWN}")], "COLLECT WITH COUNT INTO n RETURN n", 40),
        (["tenant", "at"], [reader(OWN)], "SORT a.at LIMIT 30 RETURN a.at", 40),
        (["tenant at"], [reader(OWN), reader("doc.tenant == 0", "email")], "SORT a.at LIMIT 5 RETURN a", 10),
        (["tenant", "email"], [reader(OWN, "email")], "FILTER a.email == null RETURN a", 40),
        ([], [reader("doc._key == @auth.user")], "RETURN a", 0),
    ],
)
def test_a_policy_that_an_index_serves_reads_only_its_rows(indexes, policies, text, read_max):
    store, text = articles(*indexes), f"FOR a IN articles {text}"
    for tenant in (3, 4):  # the second caller gets the cached plan
        caller = restrictions({"tenant": tenant, "user": f"a{tenant}"}, articles=policies)
        expected = run_query(text, twin_of(store, caller)).rows
        store.read = 0
        assert run_query(text, store, restrictions=caller).rows == expected != []
        assert store.read <= read_max


def test_callers_that_alternate_never_get_each_others_plan():
    store, text = (
        articles("tenant", "email"),
        "FOR a IN articles FILTER a.email != 1 COLLECT WITH COUNT INTO n RETURN n",
    )
    callers = {
        None: 1714,
        restrictions({"tenant": 1}, articles=[reader(OWN)]): 34,
        restrictions({"tenant": 1}, articles=[reader(OWN, "email")]): 40,
        restrictions({"tenant": "1"}, articles=[reader(OWN)]): 0,
        restrictions({}, articles=[reader(OWN)]): 0,
        restrictions({}, articles=[reader()]): 1714,
        restrictions({"tenant": 1}, articles=[reader("doc.tenant != @auth.tenant")]): 1680,
    }
    for caller, count in [*callers.items()] * 2:
        assert run_query(text, store, restrictions=caller).rows == [count]


def test_a_parameter_cannot_pass_for_the_attributes():
    caller, forged = restrictions({"tenant": 1}, articles=[reader(OWN)]), {"auth attributes": {"tenant": 2}}
    text = "FOR a IN articles RETURN DISTINCT a.tenant"
    assert run_query(text, articles("tenant"), forged, restrictions=caller).rows == [1]


def test_every_method_of_a_store_has_a_decision_and_no_other_is_forwarded():
    methods = {name for protocol in (Store, Searcher) for name in vars(protocol) if not name.startswith("_")}
    assert methods <= vars(RestrictedStore).keys()
    base = MemoryStore()
    base.create("articles", [{"_key": "a", "tenant": 2}])
    store = RestrictedStore(restrictions({"tenant": 1}, articles=[reader(OWN)]), base)
    collection = store.collection("articles")
    assert not hasattr(store, "commits")
    base.has_columns = True
    assert store.columns(collection, ["tenant"]) is None
    assert store.count(collection) == 0
    assert list(store.scan_values(collection)) == []
    with pytest.raises(RefusedWriteError, match="points of 'articles' cannot be read"):
        store.points(collection, SeriesQuery({}, 0, 1))
    with pytest.raises(RefusedWriteError, match="points of 'articles' cannot be read"):
        store.points_batch(collection, [])


def test_only_a_run_changes_its_store():
    assigning = re.compile(r"run\.store(, [\w.]+)* = ")
    assert not [path.name for path in Path(query.__file__).parent.rglob("*.py") if assigning.search(path.read_text())]


class Serving:
    """A store whose every index read finds a visible and a hidden document."""

    namespace, has_all_data, fragment_count = "default", True, 3

    def __init__(self):
        self.pairs = [(bytes([n]) * 16, values.pack(1, b'{"tenant":%d,"email":1}' % n)) for n in (1, 2)]

    def index_scan(self, collection, ranges, part_max, *, covered=False):
        assert not covered
        return iter([self.pairs])

    def index_lookup(self, collection, index, entry):
        return iter([self.pairs])

    def ordered_index_scan(self, collection, ranges, order):
        return iter([self.pairs, iter(self.pairs)])

    def routed_lookup(self, collection, lookup):
        assert lookup.needs == "documents"
        return RoutedMatches(self.pairs)

    def index_count(self, collection, index, spans):
        return 2


def test_an_index_read_gives_visible_documents_or_is_declined():
    tenant, email, partial = Index(1, ("tenant",)), Index(2, ("email",)), Index(3, ("tenant",), inputs=("email",))
    collection = Collection(1, "articles", "default", "document", (tenant, email, partial))
    store = RestrictedStore(restrictions({"tenant": 1}, articles=[reader(OWN, "email")]), Serving())
    visible, span, order = [(b"\1" * 16, values.pack(1, b'{"tenant":1}'))], Span(b"", b"\xff"), ScanOrder((0,), (), 1)

    def routed(index, is_unique=False, **members):
        return store.routed_lookup(collection, RoutedLookup(IndexRoute(index, is_unique), (b"",), (span,), **members))

    assert store.fragment_count == 1
    assert list(store.index_scan(collection, [(1, [span])], 1, covered=True)) == [visible]
    assert list(store.index_lookup(collection, 1, span)) == [visible]
    assert list(map(list, store.ordered_index_scan(collection, [(1, [span])], order))) == [visible, visible]
    assert routed(tenant, needs="covered").pairs == visible
    for index in (email, partial):
        assert store.index_scan(collection, [(1, [span]), (index.number, [span])], 1) is None
        assert store.index_lookup(collection, index.number, span) is None
        assert store.ordered_index_scan(collection, [(index.number, [span])], order) is None
        assert routed(index) is None
    for skipping in (order._replace(ties=Ties.ANY), order._replace(offset=1)):
        assert store.ordered_index_scan(collection, [(1, [span])], skipping) is None
        assert routed(tenant, order=skipping) is None
    assert store.index_count(collection, 1, [span]) is None
    assert routed(tenant, needs="count") is None
    assert routed(tenant, is_unique=True) is None


def test_no_filter_travels_with_a_probe(monkeypatch):
    monkeypatch.setattr(sharded_store, "select", lambda *_: pytest.fail("another node has tested hidden documents"))
    text = "FOR a IN articles FILTER a.at < 200 && a.email == null SORT a.at LIMIT 2 RETURN a.at"
    caller = restrictions({"tenant": 1}, articles=[reader(OWN, "email")])
    assert run_query(text, articles("at"), restrictions=caller, scatters=True).rows == [1, 51]


def test_the_nodes_own_plan_tells_only_the_collections():
    statement = Statement("FOR a IN articles RETURN a", restrictions=restrictions({}, articles=[reader(OWN)]))
    plan = explain(statement, articles(), now_ms=0, random=Random())
    assert (plan.read, plan.text, plan.steps) == (["articles"], "", [])


def test_no_sample_is_taken_for_a_restricted_plan():
    store = copy(articles("tenant", "at", "email"))
    store.statistics = MemoryStatistics(store)
    store.statistics.sample = store.statistics.index_entries = lambda *_: pytest.fail("hidden documents were sampled")
    text = "FOR a IN articles FOR b IN articles FILTER a.at == b.at && a.email == 1 && b.at < 9 RETURN b.at"
    assert run_query(text, store, restrictions=restrictions({"tenant": 1}, articles=[reader(OWN)])).rows == [1]


def test_a_count_uses_the_index_of_a_hidden_tenant():
    store, caller = articles("tenant at"), restrictions({"tenant": 1}, articles=[reader(OWN, "tenant")])
    store.read = 0
    assert run_query("RETURN LENGTH(articles)", store, restrictions=caller).rows == [40]
    assert store.read == 40
