"""Projection pushdown decodes less of each document, and changes no result."""

from __future__ import annotations

import json

import pytest
from msgspec import Raw

from server.tests.unit.query.helpers import ClusterStore, run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.storage.exact_json import ExactFloat

VECTORS = ["[0.50,1.250]", "[3,0.10]", '["a",1.0]', "null", "[[1.50,2],[3,4]]"]


def items(store=None):
    store = store or MemoryStore()
    store.create(
        "items",
        [
            # A name with an escape takes the attribute reader's fallback.
            {"_key": f"k{n}", "n": n, "price": Raw("19.90"), "v": Raw(vector), 'é"' if n == 1 else "o": {"v": n}}
            for n, vector in enumerate(VECTORS)
        ],
    )
    store.create("links", [{"_key": "l", "_from": "items/k0", "_to": "items/k1", "v": 1}], model="graph")
    return store


def result(text, store, params=None):
    """Return the rows with the text of each fraction and the order of attributes, and the warnings."""
    output = run_query(text, store, params)
    return json.loads(output.json, parse_float=str, object_pairs_hook=tuple), output.warnings


@pytest.mark.medium
@pytest.mark.parametrize(
    "source",
    [
        "FOR d IN items SORT d.n",
        "FOR d IN items FILTER d.n == 1",
        "FOR e IN items FOR d IN items FILTER d.n == e.n SORT e.n",
        "FOR e IN items LET d = NOOPT(e.v) FILTER d != 1 SORT e.n",
        "FOR d IN OUTBOUND 'items/k0' links",
        "FOR v, d IN OUTBOUND 'items/k0' links",
        "FOR v, e, d IN OUTBOUND 'items/k0' links",
    ],
)
@pytest.mark.parametrize(
    "value",
    [
        "UNSET(d, 'v', ['_rev', 'é\"'])",
        "KEEP(d, 'price', '_id', 'é\"', 'edges', 'absent')",
        "{id: d._id, rest: UNSET(d, d.n ? 'v' : 'n')}",
        "(FOR name IN ['n', 'v'] RETURN KEEP(d, name))",
        "{d, ...{n: 1}}",
        "{a: d, ...UNSET(d, 'v'), b: [d]}",
        "[d, ...[1, 2]]",
        "[KEEP(d, 'n'), ...[d]]",
        "d.n == 1 ? KEEP(d, 'v') : d",
        "[IS_ARRAY(d.v) ? d : MERGE({}, {d})]",
    ],
)
def test_raw_results_equal_decoded_ones(source, value):
    for store in (items(), items(ClusterStore(5))):
        decoded = result(f"{source} RETURN NOOPT({value})", store)

        assert decoded[0]
        assert result(f"{source} RETURN {value}", store) == decoded


@pytest.mark.medium
@pytest.mark.parametrize("source", ["FOR d IN items SORT d.n", "FOR e IN items LET d = NOOPT(e.n ? e : e.v) SORT e.n"])
@pytest.mark.parametrize(
    "paths",
    [
        [["v"], ["price"], ["_key"], ["absent"], ["v"]],
        [["o", "v"], ["price"], ['é"', "v"], ["n", "x"], ["absent", "x"]],
        [["v", "x"], ["o", "absent"], ["o"]],
        [],
        [[]],
        "v",
    ],
)
def test_paths_of_raw_results_equal_those_of_decoded_ones(source, paths):
    for store in (items(), items(ClusterStore(5))):
        decoded = result(f"{source} RETURN NOOPT(KEEP_PATHS(d, @paths))", store, {"paths": paths})

        assert result(f"{source} RETURN KEEP_PATHS(d, @paths)", store, {"paths": paths}) == decoded


@pytest.mark.parametrize("function", ["COSINE_SIMILARITY", "L1_DISTANCE", "APPROX_NEAR_L2"])
@pytest.mark.parametrize("other", ["d.price", "d.v", "d._key, d.price", "d._key, d.v", "(RETURN d.v)", "MERGE(d)"])
def test_vector_function_leaves_the_digits_of_other_uses(function, other):
    text = "FOR d IN items LET near = {}({}, [1, 2]) FILTER near != 0 SORT d.n RETURN [near, {}]"

    for store in (items(), items(ClusterStore(5))):
        exact = result(text.format(function, "NOOPT(d).v", other), store)

        assert result(text.format(function, "d.v", other), store) == exact


@pytest.mark.parametrize(
    ("value", "decoded"),
    [
        ("UNSET(d, 'v')", []),
        ("d.n ? FAIL('n') : d", []),
        ("KEEP_PATHS(d, @paths)", []),
        ("d.n", []),
        ("d.price", ["19.90"]),
        ("d.v", ["0.50", "1.250"]),
    ],
)
def test_digits_are_decoded_only_where_needed(monkeypatch, value, decoded):
    store, seen, slot = items(), [], ExactFloat.text
    spy = property(slot.__get__, lambda self, text: seen.append(text) or slot.__set__(self, text))
    monkeypatch.setattr(ExactFloat, "text", spy)

    output = run_query(
        f"FOR d IN items FILTER d._key == 'k0' && L2_DISTANCE(d.v, [1, 2]) < 9 RETURN {value}",
        store,
        {"paths": [["price"], ["o", "v"]]} if "@paths" in value else None,
    )

    assert (len(output.rows), seen) == (1, decoded)
