"""Update operators: against a model on plain values, and byte for byte where digits matter."""

import copy
import json
import random

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.update_operators import PATHS_MAX, UpdateOperatorError, apply_changes, parse_changes

MODEL = {
    "set": lambda old, value: value,
    "inc": lambda old, value: value if old is None else old + value,
    "min": lambda old, value: value if old is None else min(old, value),
    "max": lambda old, value: value if old is None else max(old, value),
    "push": lambda old, value: [value] if old is None else [*old, value],
    "add_to_set": lambda old, value: [value] if old is None else old if value in old else [*old, value],
    "pull": lambda old, value: [one for one in old if one != value],
}


def changed(document, changes):
    return apply_changes(document and document.encode(), parse_changes(changes.encode())).decode()


def modeled(document, operator, path, value):
    parent = result = copy.deepcopy(document)
    *names, last = path.split(".")
    for name in names:
        parent = parent.setdefault(name, {})
    if operator in ("unset", "pull") and last not in parent:
        return document
    if operator == "unset":
        del parent[last]
    else:
        parent[last] = MODEL[operator](parent.get(last), value)
    return result


@pytest.mark.medium
def test_a_history_of_updates_agrees_with_the_model():
    chance, document = random.Random(1), {}
    for _ in range(2000):
        paths = chance.sample(["a", "b.c", "b.d.e"], 2)
        steps = list(zip(chance.sample([*MODEL, "unset"], 2), paths, chance.choices(range(-2, 3), k=2), strict=True))
        changes = json.dumps({name: [path] if name == "unset" else {path: value} for name, path, value in steps})
        before = json.dumps(document, indent=1)
        try:
            document = modeled(modeled(document, *steps[0]), *steps[1])
        except TypeError:
            with pytest.raises(UpdateOperatorError):
                changed(before, changes)
        else:
            assert json.loads(changed(before, changes)) == document


@pytest.mark.parametrize(
    ("document", "changes", "result"),
    [
        ('{"a":0.1,"b":1.10}', '{"inc":{"a":0.2}}', '{"a":0.3,"b":1.10}'),
        ('{"a":"19.90","b":1}', '{"inc":{"a":0.1,"b":"0.50"}}', '{"a":"20.00","b":1.50}'),
        ('{"a":9007199254740992}', '{"inc":{"a":1}}', '{"a":9007199254740993}'),
        ('{"a":"9.5","b":"2026-05"}', '{"max":{"a":"10.5","b":"2026-04"}}', '{"a":"10.5","b":"2026-05"}'),
        (
            '{"a":"2026-05-04T00:00:00.000Z"}',
            '{"max":{"a":"2026-05-04T00:00:00.000000001Z"}}',
            '{"a":"2026-05-04T00:00:00.000000001Z"}',
        ),
        ('{"a":{"b":1},"c":null}', '{"set":{"a":{"x":null},"c.d":null}}', '{"a":{"x":null},"c":{"d":null}}'),
        ('{"a":[{"n":1},2]}', '{"inc":{"a.0.n":1},"unset":["a.1"]}', '{"a":[{"n":2},null]}'),
        ("{}", '{"push":{"a":[1],"b":{"$each":[1,1]}}}', '{"a":[[1]],"b":[1,1]}'),
        ('{"a":[1]}', '{"add_to_set":{"a":{"$each":[1.0,true,true]}}}', '{"a":[1,true]}'),
        ('{"a":[{"x":1,"y":2},3]}', '{"pull":{"a":{"y":2,"x":1}}}', '{"a":[3]}'),
        ('{"a":[{"x":1},{"x":1,"y":2}]}', '{"pull":{"a":{"x":1}}}', '{"a":[]}'),
        ('{"a":[{"x":1},{"x":1,"y":2}]}', '{"pull":{"a":{"$each":[{"x":1}]}}}', '{"a":[{"x":1,"y":2}]}'),
        ('{"a":[{"x":{"$oid":"1"}},3]}', '{"pull":{"a":{"$each":[{"x":{"$oid":"1"}}]}}}', '{"a":[3]}'),
        ('{"a":[1.10,2.50,"3"]}', '{"pull":{"a":{"$gt":2.00}}}', '{"a":[1.10,"3"]}'),
        ('{"a":[3.0,1.10]}', '{"push":{"a":{"$each":[2.50],"$sort":1,"$slice":2}}}', '{"a":[1.10,2.50]}'),
        ("{}", '{"set_on_insert":{"a":1}}', "{}"),
        (None, '{"set_on_insert":{"a":1}}', '{"a":1}'),
    ],
)
def test_results_are_exact(document, changes, result):
    assert changed(document, changes) == result


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"set": {}}, "changes nothing"),
        ({"mul": {"a": 2}}, "unknown update operator"),
        ({"set": [1]}, "needs an object"),
        ({"set": {"a..b": 1}}, "non-empty names"),
        ({"set": {"_key": "x"}}, "cannot be changed"),
        ({"set": {"a": 1, "a-": 1}, "inc": {"a.b": 1}}, "overlaps"),
        ({"inc": {"a": True}}, "not a boolean"),
        ({"inc": {"a": None}}, "not null"),
        ({"inc": {"text": 1}}, "the attribute is a string"),
        ({"inc": {"list.0": "1e-999"}}, "digits"),
        ({"add_to_set": {"list": {"$each": [1], "$slice": 1}}}, "no other modifiers"),
        ({"push": {"list": {"$slice": 1}}}, "modifiers need"),
        ({"push": {"list": {"$each": [], "$slice": None}}}, "needs an integer"),
        ({"push": {"list": {"$each": [], "$sort": "desc"}}}, "needs 1, -1"),
        ({"pull": {"list": {"n": {"$mod": [2, 0]}}}}, "unknown comparison operator"),
        ({"set": {"$set": {"a": 1}}}, "not a path"),
        ({"set": {"text.a": 1}}, "not an object"),
        ({"inc": {"list.0": 2**64 - 1}}, "does not fit 64 bits"),
        ({"set": {"new.$.a": 1}}, "positional operators"),
        ({"set": {"list.1": 1}}, "not a position"),
        ({"unset": [f"a{n}" for n in range(PATHS_MAX + 1)]}, "limit 1000"),
    ],
)
def test_what_cannot_be_applied_is_an_error(changes, message):
    with pytest.raises(UpdateOperatorError, match=message):
        changed('{"text":"x","list":[1]}', json.dumps(changes))


def test_aql_applies_operators_with_an_option():
    store = MemoryStore()
    store.create("things", [{"_key": "a", "n": 1, "m": 1}])
    text = "UPDATE 'a' WITH {inc: {n: 2}, unset: ['m']} IN things OPTIONS {operators: true} RETURN KEEP(NEW, 'n', 'm')"
    assert run_query(text, store).rows == [{"n": 3}]
