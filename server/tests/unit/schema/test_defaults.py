"""Defaults are written at any depth, and what was sent stays byte for byte."""

from __future__ import annotations

import json
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from themis_server.metadata.catalog.schemas import Schema, SchemaRecord
from themis_server.schema.defaults import TooLarge
from themis_server.statemachine.contents import patch

_UUID = "0" * 32
_BYTES_MAX = 10_000
_ITEM = {"type": "object", "properties": {"n": {"default": 1}}}
_REF = {"$ref": "#/$defs/item"}


def _schema(schema: dict[str, Any]) -> Schema:
    return Schema(SchemaRecord({"$defs": {"item": {**_ITEM, "$anchor": "item"}}, **schema}), 1)


def _filled(schema: dict[str, Any], document: Any) -> Any:
    judged = _schema(schema).prepare_document(json.dumps(document).encode(), _UUID, 0, _BYTES_MAX)
    assert judged.violations == []
    return json.loads(judged.document)


def _kind(name: str, default: int) -> dict[str, Any]:
    return {"properties": {"kind": {"const": name}, "n": {"default": default}}, "required": ["kind", "n"]}


@pytest.mark.parametrize(
    ("subschema", "sent", "stored"),
    [
        (_ITEM, {}, {"n": 1}),
        (_ITEM, {"n": None}, {"n": None}),
        ({"$ref": "#item"}, {"m": 2}, {"m": 2, "n": 1}),
        ({"items": {"items": _REF}}, [[{}, {"n": 5}], []], [[{"n": 1}, {"n": 5}], []]),
        ({"prefixItems": [True, _REF]}, [{}, {}, {}], [{}, {"n": 1}, {}]),
        ({"properties": {"x": {}}, "additionalProperties": _REF}, {"x": {}, "y": {}}, {"x": {}, "y": {"n": 1}}),
        ({"patternProperties": {r"^\d/": _REF}}, {"1/": {}, "y": {}}, {"1/": {"n": 1}, "y": {}}),
        ({"allOf": [_REF, {"properties": {"m": {"default": False}}}]}, {}, {"n": 1, "m": False}),
        ({"anyOf": [{"type": "null"}, _REF]}, {}, {"n": 1}),
        ({"anyOf": [{"type": "null"}, _REF]}, None, None),
        ({"oneOf": [_kind("a", 1), _kind("b", 2)]}, {"kind": "b"}, {"kind": "b", "n": 2}),
        ({"if": {"required": ["x"]}, "then": _REF}, {"x": 0}, {"x": 0, "n": 1}),
        ({"if": {"required": ["x"]}, "then": _REF}, {}, {}),
        ({"dependentSchemas": {"x": _REF}}, {"x": 0}, {"x": 0, "n": 1}),
        ({"properties": {"x": _REF}}, {}, {}),
        ({"properties": {"x": {**_REF, "default": {"m": None}}}}, {}, {"x": {"m": None, "n": 1}}),
        ({"properties": {"x": {"$ref": "#/$defs/item/properties/n"}, "y": {"default": None}}}, {}, {"x": 1}),
        ({"properties": {"a %/~\xe9": {"anyOf": [_REF]}}}, {"a %/~\xe9": {}}, {"a %/~\xe9": {"n": 1}}),
        ({"properties": {"default": {"default": 3}}}, {}, {"default": 3}),
    ],
)
def test_a_default_is_written_where_its_subschema_applies(subschema: Any, sent: Any, stored: Any) -> None:
    assert _filled({"properties": {"a": subschema}}, {"a": sent}) == {"a": stored}


def test_a_recursive_default_ends() -> None:
    assert _filled({"properties": {"next": {"$ref": "#", "default": {}}}, "allOf": [{"$ref": "#"}]}, {}) == {"next": {}}


def test_nested_branches_are_not_tried_in_every_combination() -> None:
    branches = [{**_kind(name, 1), "additionalProperties": {"$ref": "#"}} for name in "ab"]
    document: dict[str, Any] = {"kind": "b"}
    for _ in range(60):
        document = {"kind": "b", "next": document}

    assert json.dumps(_filled({"anyOf": branches}, document)).count('"n": 1') == 61


def test_defaults_do_not_grow_a_document_beyond_its_limit() -> None:
    doubling = {
        str(level): {"properties": {name: {"$ref": f"#/$defs/{min(level + 1, 29)}", "default": {}} for name in "ab"}}
        for level in range(30)
    }
    with pytest.raises(TooLarge):
        _filled({"$defs": doubling, "$ref": "#/$defs/0"}, {})
    with pytest.raises(TooLarge):
        _filled({"properties": {"a": {"items": _REF}}}, {"a": [{}] * 2000})


def test_what_was_sent_keeps_its_bytes() -> None:
    schema = _schema({"properties": {"a": {"items": _REF}, "b": {"default": 2}}})
    sent = b' { "a": 1, "\\u0061" : [ {"x":1.10, "]}": "\\"}" } , { } ] , "big": 1e2 }\n'

    assert schema.prepare_document(sent, _UUID, 0, _BYTES_MAX).document == (
        b' { "a": 1, "\\u0061" : [ {"x":1.10, "]}": "\\"}","n":1 } , {"n":1 } ] , "big": 1e2,"b":2 }\n'
    )


_VALUES = st.recursive(
    st.none() | st.integers(0, 3) | st.text('",:]}\\\xe9', max_size=3),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.sampled_from(["n", "a", '"']), inner),
    max_leaves=12,
)
_EVERYWHERE = {"properties": {"n": {"default": 1}}, "additionalProperties": {"$ref": "#"}, "items": {"$ref": "#"}}


def _with_n(value: Any) -> Any:
    if isinstance(value, dict):
        return {"n": 1} | {name: member if name == "n" else _with_n(member) for name, member in value.items()}
    return [_with_n(member) for member in value] if isinstance(value, list) else value


@pytest.mark.medium
@given(_VALUES)
def test_any_document_gets_them_all(value: Any) -> None:
    assert _filled(_EVERYWHERE, {"a": value}) == _with_n({"a": value})


@pytest.mark.parametrize(
    ("changes", "result"),
    [
        ({"x": 1}, {"old": {}, "x": 1}),
        ({"old": {"x": 1}}, {"old": {"x": 1}}),
        ({"old": {"new": {}}}, {"old": {"new": {"n": 1}}}),
        ({"new": {"n": None, "deeper": {}}}, {"old": {}, "new": {"deeper": {"n": 1}}}),
        ({"old": [{"x": None}]}, {"old": [{"x": None, "n": 1}]}),
        ({"old": None}, {}),
    ],
)
def test_a_patch_gives_defaults_only_to_the_objects_that_it_creates(changes: Any, result: Any) -> None:
    stored = b'{"old":{}}'

    extended, violations, _ = _schema(_EVERYWHERE).prepare_patch(
        stored, json.dumps(changes).encode(), _UUID, _BYTES_MAX
    )

    assert (json.loads(patch.merge(stored, extended)), violations) == (result, [])
