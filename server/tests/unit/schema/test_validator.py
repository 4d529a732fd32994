"""Schema validation reports every violation, with its location."""

from __future__ import annotations

import json
import time
from typing import Any

import pytest

from themis_server.schema import patterns
from themis_server.schema.subschemas import InvalidSchema
from themis_server.schema.validator import CompiledSchema

PRODUCT = {
    "type": "object",
    "required": ["sku", "price"],
    "properties": {"price": {"type": "number", "minimum": 0}, "lines": {"items": {"$ref": "#/$defs/line"}}},
    "additionalProperties": False,
    "$defs": {"line": {"type": "object", "required": ["n"]}},
}


def _broken(shape: CompiledSchema, document: dict[str, Any]) -> set[tuple[str, str]]:
    return {(one.pointer, one.rule) for one in shape.violations(document)}


def test_all_violations_have_pointers() -> None:
    wrong = {"price": -1, "lines": [{"n": 1}, {}], "a/b": 1, "c": 2}

    found = {(one.column, one.pointer, one.rule) for one in CompiledSchema({**PRODUCT, "properties": {
        **PRODUCT["properties"], "sku": {},  # type: ignore[dict-item]
    }}).violations(wrong)}  # fmt: skip

    assert found == {
        ("sku", "/sku", "required"),
        ("price", "/price", "minimum"),
        ("lines", "/lines/1/n", "required"),
        ("a/b", "/a~1b", "additionalProperties"),
        ("c", "/c", "additionalProperties"),
    }


@pytest.mark.parametrize(
    ("schema", "pointer"),
    [
        ({"type": "nonsense"}, "/type"),
        ({"properties": {"a": {"$ref": "other.json#/a"}}}, "/properties/a/$ref"),
        ({"$schema": "https://json-schema.org/draft-07/schema"}, "/$schema"),
        ({"$ref": "#/$defs/missing"}, ""),
        ({"pattern": "("}, "/pattern"),
        (json.loads('{"not":' * 600 + "{}" + "}" * 600), ""),
        ({"pattern": "(?=("}, "/pattern"),
        ({"pattern": "(?=a)((a{1000}){1000}){1000}"}, "/pattern"),
        ({"pattern": "[" * 50_000}, "/pattern"),
        ({"items": {"$ref": "urn:example:other"}}, "/items/$ref"),
        ({"$defs": {"a": {"$id": "a.json"}}, "items": {"$ref": "b.json"}}, "/items/$ref"),
    ],
)
def test_a_schema_that_cannot_be_used_is_rejected(schema: dict[str, Any], pointer: str) -> None:
    with pytest.raises(InvalidSchema) as caught:
        CompiledSchema(schema)
    assert caught.value.pointer == pointer


def test_no_pattern_takes_long() -> None:
    shape = CompiledSchema({"properties": {"a": {"type": "string", "pattern": "^(a+)+$"}}})
    began = time.process_time()
    assert _broken(shape, {"a": "a" * 5000 + "!"}) == {("/a", "pattern")}
    assert time.process_time() - began < 1


@pytest.mark.parametrize("root", [{}, {"$id": "urn:example:root"}, {"$id": "https://schemas.invalid/shop/root.json"}])
@pytest.mark.parametrize(
    ("target", "reference"),
    [
        ({"$anchor": "count"}, "#count"),
        ({"$id": "urn:example:count"}, "urn:example:count"),
        ({"$id": "https://schemas.invalid/count", "$anchor": "it"}, "https://schemas.invalid/count#it"),
    ],
)
def test_a_reference_finds_a_part_by_its_id_or_anchor(root: Any, target: Any, reference: str) -> None:
    shape = CompiledSchema(
        {**root, "properties": {"n": {"$ref": reference}}, "$defs": {"n": {**target, "type": "integer"}}}
    )

    assert shape.targets == {"/properties/n": ["/$defs/n"]}
    assert [_broken(shape, {"n": n}) for n in (1, "one")] == [set(), {("/n", "type")}]


def test_a_relative_reference_is_resolved_within_its_resource() -> None:
    inner = {"$id": "parts/a.json", "items": {"$ref": "#/$defs/n"}, "$defs": {"n": {"$ref": "b.json"}}}
    definitions = {"a": inner, "b": {"$id": "parts/b.json", "type": "integer"}, "n": {"type": "string"}}

    shape = CompiledSchema({"properties": {"a": {"$ref": "parts/a.json"}}, "$defs": definitions})

    assert _broken(shape, {"a": [1, "two"]}) == {("/a/1", "type")}


@pytest.mark.parametrize(
    ("root", "part", "reference"),
    [
        ("https://schemas.invalid/shop/order", "item", "item"),
        ("https://schemas.invalid/shop/order#", "https://schemas.invalid/shop/item", "item"),
        ("https://schemas.invalid/shop/order", "/parts/item", "../parts/item"),
        ("https://schemas.invalid/shop/order", "item", "https://schemas.invalid/shop/item"),
        ("https://schemas.invalid/shop/order", "item", "order#/$defs/n"),
        ("shop/order.json", "item.json", "item.json"),
    ],
)
def test_references_are_relative_to_the_id_of_the_schema(root: str, part: str, reference: str) -> None:
    definitions = {"n": {"$id": part, "type": "integer"}}
    shape = CompiledSchema({"$id": root, "properties": {"n": {"$ref": reference}}, "$defs": definitions})

    assert shape.targets == {"/properties/n": ["/$defs/n"]}
    assert [_broken(shape, {"n": n}) for n in (1, "one")] == [set(), {("/n", "type")}]
    assert [shape.accepts("/properties/n", n) for n in (1, "one")] == [True, False]


def test_data_in_a_schema_is_not_taken_for_keywords() -> None:
    data = {"$ref": "elsewhere.json", "pattern": "."}

    assert _broken(CompiledSchema({"properties": {"pattern": {"const": data}}}), {"pattern": data}) == set()


@pytest.mark.parametrize(("name", "value"), [("date-time", "2026-03-01T08:00:00"), ("email", "x"), ("uuid", "1")])
def test_formats_are_asserted_only_on_request(name: str, value: str) -> None:
    schema = {"properties": {"a": {"format": name}}}
    asking = {**schema, "$vocabulary": {"https://json-schema.org/draft/2020-12/vocab/format-assertion": True}}

    assert _broken(CompiledSchema(schema), {"a": value}) == set()
    for shape in (CompiledSchema(asking), CompiledSchema(schema, asserts_formats=True)):
        assert _broken(shape, {"a": value}) == {("/a", "format")}


# What JavaScript's RegExp says of each.
_PATTERNS = [
    (r"^(?=.*\d)(?!.*\s).{4,}$", "abc1", "abc\u0663"),
    (r"(?<!x+)b$", "ab", "xxb"),
    (r"^(a|b)\1$", "aa", "ab"),
    (r"^(?<quote>['!])x\k<quote>$", "'x'", "'x!"),
    (r"^(a)?b\1$", "b", "ab"),
    (r"^a$", "a", "a\n"),
    (r"^.$", "\U0001f600", "\r"),
    (r"^\w\W\d\D$", "a\xe91\u0663", "\xe9\xe91a"),
    (r"^\s\S$", "\ufeff\x85", "\x85a"),
    (r"a\b", "a\xe9", "ab"),
    (r"a\B", "ab", "a\xe9"),
    (r"^[\w-.]+$", "a-.", "a,"),
    (r"^[^]$", "\n", ""),
    (r"^a[]?$", "a", "a]"),
    (r"^[[&&~~]+[+--]$", "[&~,", "a,"),
    (r"^[^\D5]$", "4", "5"),
    (r"^\uD83D\uDE00\u{1F600}$", "\U0001f600\U0001f600", "\U0001f600"),
    (r"^\0[\b]\cJ\/\<$", "\0\b\n/<", "0bJ/<"),
    (r"^{a}b{2}$", "{a}bb", "{a}b{2}"),
    (r"^\p{Lu}\P{Lu}$", "\xc9\xe9", "\xe9\xe9"),
]
_EXTENSIONS = [(r"(?i)^ab\z", "AB", "abc"), (r"(?s)^.$", "\n", ""), (r"^a[^]]$", "ab", "a]")]


@pytest.mark.parametrize(("pattern", "good", "bad"), [*_PATTERNS, *_EXTENSIONS])
@pytest.mark.parametrize("lookahead", ["", "(?!#)"])
def test_patterns_mean_what_they_do_in_javascript(pattern: str, good: str, bad: str, lookahead: str) -> None:
    of_values = CompiledSchema({"properties": {"a": {"pattern": pattern + lookahead}}})
    of_names = CompiledSchema({"patternProperties": {pattern + lookahead: True}, "additionalProperties": False})

    assert _broken(of_values, {"a": good}) == _broken(of_values, {"a": 1}) == _broken(of_names, {good: 1}) == set()
    (violation,) = of_values.violations({"a": bad})
    assert (violation.pointer, violation.rule) == ("/a", "pattern")
    assert pattern in violation.message
    assert _broken(of_names, {bad: 1})


@pytest.mark.parametrize("negated", [False, True])
def test_a_document_on_which_backtracking_takes_too_long_is_rejected(
    monkeypatch: pytest.MonkeyPatch, negated: bool
) -> None:
    monkeypatch.setattr(patterns, "SECONDS_MAX", 0.05)
    slow = {"pattern": r"^(?=a)(a|aa)+\1$"}
    shape = CompiledSchema({"properties": {"a": {"items": {"not": slow} if negated else slow}}})
    began = time.process_time()

    assert _broken(shape, {"a": ["a" * 90 + "!"] * 1000}) == {("", "pattern")}
    assert time.process_time() - began < 1
    assert _broken(shape, {"a": ["b" if negated else "aa"]}) == set()


def test_names_are_limited_where_their_patterns_backtrack() -> None:
    shape = CompiledSchema({"patternProperties": {r"(?=.*\d)a": True}})

    assert _broken(shape, {"b": [{"a" * 257: 1}]}) == {("", "patternProperties")}


@pytest.mark.parametrize(
    "schema",
    [
        {"additionalProperties": False},
        {"additionalProperties": {"type": "number"}, "required": ["_from", "_to"]},
        {"unevaluatedProperties": False, "properties": {"_to": {"type": "string"}}},
        {"$ref": "#/$defs/edge", "$defs": {"edge": {"properties": {}, "additionalProperties": False}}},
        {"propertyNames": {"pattern": "^[0-9]+$"}, "maxProperties": 0},
    ],
)
def test_the_ends_of_an_edge_need_not_be_allowed(schema: dict[str, Any]) -> None:
    edge = {"_from": "a/1", "_to": "b/2"}
    shape = CompiledSchema(schema, system=("_from", "_to"))

    assert _broken(shape, edge) == set()
    assert _broken(shape, {**edge, "more": "x"})
    assert _broken(CompiledSchema(schema), edge)


def test_an_end_that_the_schema_names_is_checked() -> None:
    shape = CompiledSchema(
        {"properties": {"_to": {"pattern": "^b/"}}, "additionalProperties": False}, system=("_from", "_to")
    )

    assert _broken(shape, {"_from": "a/1", "_to": "c/2", "x": 1}) == {
        ("/_to", "pattern"),
        ("/x", "additionalProperties"),
    }
