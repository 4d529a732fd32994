"""What a typed put keeps, against a model that knows which element is which; and the defaults of typed updates."""

from __future__ import annotations

import json
import random

import pytest

from themis_server.api.parsers.writer_schemas import BYTES_MAX, writer_in_header
from themis_server.errors import ThemisServerError
from themis_server.query.update_operators import apply_changes, parse_changes, with_starts
from themis_server.schema import pairing
from themis_server.schema.pairing import AmbiguousError
from themis_server.schema.typed_merge import merge

LINES = {"properties": {"lines": {"items": {"properties": {"sku": {}, "n": {}, "unit": {"default": "kg"}}}}}}
TREE = {
    "$ref": "#/$defs/Tree",
    "$defs": {
        "Tree": {
            "properties": {
                "id": {},
                "code": {},
                "label": {},
                "blob": {},
                "favorite": {"anyOf": [{"$ref": "#/$defs/Tree"}, {}]},
                "children": {"items": {"$ref": "#"}},
                "named": {"additionalProperties": {"$ref": "#/$defs/Tree"}},
            }
        }
    },
}


def shape(schema):
    return writer_in_header(json.dumps(schema))


def merged(schema, sent, stored):
    return json.loads(merge(shape(schema), json.dumps(sent).encode(), json.dumps(stored).encode()))


def new_tree(rng, depth, *, has_extras):
    tree = {"id": rng.getrandbits(48), "code": rng.getrandbits(48), "label": rng.choice("ab")}
    tree["blob"] = {rng.choice("xy"): 1}
    if has_extras and rng.random() < 0.7:
        tree[f"extra{rng.randrange(2)}"] = rng.choice([None, 1, True, {"deep": [rng.random()]}])
    if depth:
        children = [new_tree(rng, depth - 1, has_extras=has_extras) for _ in range(rng.randrange(2, 7))]
        tree |= {"favorite": children.pop(), "named": {rng.choice("kl"): children.pop()}, "children": children}
    return tree


def edit(rng, tree):
    """Edit a whole tree in place, as a program would that sees only the declared attributes."""
    if rng.random() < 0.2 and "children" in tree:  # moving and editing an element at once is refused
        rng.shuffle(tree["children"])
        return
    if rng.random() < 0.4:
        tree["label"] = rng.choice("abc")
    if rng.random() < 0.2:
        tree["blob"] = {"z": 2}
    if "children" not in tree:
        return
    for child in (tree["favorite"], *tree["named"].values(), *tree["children"]):
        edit(rng, child)
    if rng.random() < 0.2:
        tree["favorite"], tree["named"] = None, {}
    if rng.random() < 0.5:
        tree["children"].insert(0, new_tree(rng, 0, has_extras=False))
    else:
        del tree["children"][: rng.randrange(2)]


def declared(value):
    if isinstance(value, dict):
        return {name: declared(member) for name, member in value.items() if not name.startswith("extra")}
    return list(map(declared, value)) if isinstance(value, list) else value


def test_a_put_has_the_effect_of_its_edits_on_the_whole_document():
    rng, refused = random.Random(99), 0
    for _ in range(300):
        whole = new_tree(rng, 2, has_extras=True)
        stored = json.loads(json.dumps(whole))
        edit(rng, whole)
        try:
            assert merged(TREE, declared(whole), stored) == whole
        except AmbiguousError:
            refused += 1
    assert refused < 15


@pytest.mark.parametrize(
    ("schema", "expected"),
    [
        ({"properties": {"a": {}, "b": {}}}, {"a": 9, "c": 3}),
        ({"properties": {"b": {}}, "additionalProperties": False}, {"a": 9, "c": 3}),
        ({"properties": {"a": {}}, "additionalProperties": True}, {"a": 9}),
        ({"additionalProperties": {}}, {"a": 9}),
        ({}, {"a": 9}),
        ({"anyOf": [{"properties": {"a": {}}}, {"properties": {"b": {}}}, {}]}, {"a": 9, "c": 3}),
        ({"$defs": {"a/b c": {"properties": {}}}, "$ref": "#/$defs/a~1b%20c"}, {"a": 9, "b": 2, "c": 3}),
        ({"anyOf": [{"$ref": "#"}]}, {"a": 9}),
    ],
)
def test_only_undeclared_attributes_stay(schema, expected):
    assert merged(schema, {"a": 9}, {"a": 1, "b": 2, "c": 3}) == expected


def lines(*texts):
    return {"lines": [{"sku": one[0], "n": int(one[1])} | ({"x": one[2:]} if one[2:] else {}) for one in texts]}


@pytest.mark.parametrize(
    ("stored", "sent", "expected"),
    [
        ("a1A b2B", "b2 a1", "b2B a1A"),
        ("a1A b2B", "a2 b3", "a2A b3B"),
        ("a1A b2B", "b5", "b5B"),
        ("a1A b2B c3C", "b4 c3 d5", "b4B c3C d5"),
        ("a1A b2B", "b2 a3", None),
        ("a1 b2B", "b2 a3", "b2B a3"),
        ("a1A b2B", "b2 b2", None),
        ("a1A a2B", "a2 a2", "a2A a2B"),
        ("a1A a1B", "a1 a1 c3", "a1A a1B c3"),
        ("a1A a1A", "a1", "a1A"),
        ("a1A a1B", "a1", None),
        ("a1A b2B", "a2 b1", None),
        ("a1 b2", "a2 b1", "a2 b1"),
        ("a1A", "a2 a3", None),
        ("a1A", "b2", None),
    ],
)
def test_elements_are_paired_or_the_put_is_refused(stored, sent, expected):
    if expected is None:
        with pytest.raises(AmbiguousError):
            merged(LINES, lines(*sent.split()), lines(*stored.split()))
    else:
        assert merged(LINES, lines(*sent.split()), lines(*stored.split())) == lines(*expected.split())


def test_an_element_equals_one_that_lacks_its_defaults():
    stored = {"lines": [{"sku": "a", "x": 1}, {"sku": "a", "unit": "g", "x": 2}]}
    sent = {"lines": [{"sku": "a", "n": None, "unit": "kg"}]}
    assert merged(LINES, sent, stored)["lines"] == [sent["lines"][0] | {"x": 1}]


def test_a_large_array_has_few_candidates_for_each_element(monkeypatch):
    found, candidates = [], pairing._candidates
    monkeypatch.setattr(pairing, "_candidates", lambda *given: found.extend(candidates(*given)) or found)
    stored = [{"sku": at, "n": at % 3, "unit": "g", "x": at} for at in range(5000)]
    whole = [one | {"n": one["n"] + 1} for one in stored[1:]]
    sent = [{name: one[name] for name in ("sku", "n", "unit")} for one in whole]
    assert merged(LINES, {"lines": sent}, {"lines": stored}) == {"lines": whole}
    assert len(found) == len(sent)


@pytest.mark.parametrize(
    ("kind", "stored", "sent", "expected"),
    [
        ("double", "0.1000000000000000000001", "0.1", "0.1000000000000000000001"),
        ("double", "9007199254740993", "9.007199254740992E15", "9007199254740993"),
        ("double", "19.90", "19.9", "19.90"),
        ("double", "0.123456789", "0.12345679", "0.12345679"),
        ("double", "0.0", "-0.0", "-0.0"),
        ("double", '"1"', "1.0", "1.0"),
        ("float", "0.123456789", "0.12345679", "0.123456789"),
        ("float", "0.123456789", "0.1234", "0.1234"),
        ("decimal", "19.90", "19.9", "19.9"),
    ],
)
def test_a_rounded_number_keeps_its_stored_digits(kind, stored, sent, expected):
    writer = shape({"properties": {"a": {"format": kind}, "b": {"items": {"anyOf": [{"format": kind}, {}]}}}})
    document = merge(writer, f'{{"a":{sent},"b":[7,{sent}]}}'.encode(), f'{{"a":{stored},"b":[{stored}]}}'.encode())
    assert document.decode() == f'{{"a":{expected},"b":[7,{expected}]}}'


def test_what_is_kept_and_what_is_sent_keep_their_text():
    writer, sent = shape({"properties": {"a": {}}}), b'{ "a": 1.50 }'
    assert merge(writer, sent, b'{"a":2}') is sent
    assert merge(writer, sent, b'{"b":1.000000000000000000010}') == b'{"a":1.50,"b":1.000000000000000000010}'


@pytest.mark.parametrize(
    ("stored", "changes", "expected"),
    [
        ({}, {"inc": {"n": -1}}, {"n": 99}),
        ({"n": None}, {"inc": {"n": -1}}, {"n": -1}),
        ({}, {"min": {"n": 200}, "push": {"tags": "b"}}, {"n": 100, "tags": ["a", "b"]}),
        ({}, {"max": {"n": 5}, "add_to_set": {"tags": "a"}}, {"n": 100, "tags": ["a"]}),
        ({}, {"pull": {"tags": "a"}, "unset": ["n", "free.k"]}, {"tags": []}),
        ({}, {"set": {"size.w": 5}}, {"size": {"w": 5, "h": 2}}),
        ({}, {"unset": ["size.w"]}, {"size": {"h": 2}}),
        ({"free": None}, {"inc": {"free.k": 1}}, {"free": {"k": 8, "m": 1}}),
        ({"rows": [{}]}, {"inc": {"rows.0.k": 1}}, {"rows": [{"k": 8}]}),
    ],
)
def test_operators_start_from_the_defaults(stored, changes, expected):
    inner = {"properties": {"k": {"default": 7}, "m": {"default": 1}}}
    members = {"n": {"default": 100}, "tags": {"default": ["a"]}, "size": {"default": {"w": 1, "h": 2}}}
    writer = shape(
        {"properties": members | {"free": {"anyOf": [inner, {}], "default": None}, "rows": {"items": inner}}}
    )
    text = json.dumps(changes).encode()
    started = parse_changes(with_starts(text, parse_changes(text), writer))
    assert json.loads(apply_changes(json.dumps(stored).encode(), started)) == expected


def exploding(size):
    """Return a schema whose unions make 2 ** size sets of subschemas."""

    def to(*numbers):
        return {"anyOf": [{"$ref": f"#/$defs/{number}"} for number in numbers]}

    steps = {str(at): {"properties": {"a": to(at + 1), "b": to(at + 1)}} for at in range(1, size)}
    return to(0) | {"$defs": steps | {"0": {"properties": {"a": to(0, 1), "b": to(0)}}, str(size): {}}}


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("{", "not JSON"),
        ("[]", "object"),
        ('{"properties":[]}', "properties cannot be"),
        ('{"properties":{"a":1}}', "must be an object"),
        ('{"required":[{}]}', "names"),
        ('{"$ref":"#/$defs/a"}', "a name in"),
        ('{"default":"é"}', "ASCII"),
        ('{"items":' * 70 + "{}" + "}" * 70, "64"),
        ("{}" + " " * BYTES_MAX, "limit 65,536"),
        (json.dumps(exploding(30)), "too many ways"),
    ],
    ids=range(10),
)
def test_a_bad_schema_is_refused(text, problem):
    with pytest.raises(ThemisServerError, match=problem) as caught:
        writer_in_header(text)
    assert caught.value.status == 400
