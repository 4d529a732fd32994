from __future__ import annotations

import json
from typing import Any

import msgspec
import orjson
import pytest
from hypothesis import given
from hypothesis import strategies as st

from themis_server.api.messages.codec import DocumentRules, check_document
from themis_server.config import Limits
from themis_server.statemachine.contents.patch import merge, merge_reencoding
from themis_server.statemachine.contents.text_patch import splice

pytestmark = pytest.mark.medium

# The table of RFC 7396, appendix A, whole. Ours takes an object for the patch only; rows that are not reach the same
# rule one level down, so each row is tried as the value of a member.
RFC_7396 = [
    ('{"a":"b"}', '{"a":"c"}', '{"a":"c"}'),
    ('{"a":"b"}', '{"b":"c"}', '{"a":"b","b":"c"}'),
    ('{"a":"b"}', '{"a":null}', "{}"),
    ('{"a":"b","b":"c"}', '{"a":null}', '{"b":"c"}'),
    ('{"a":["b"]}', '{"a":"c"}', '{"a":"c"}'),
    ('{"a":"c"}', '{"a":["b"]}', '{"a":["b"]}'),
    ('{"a":{"b":"c"}}', '{"a":{"b":"d","c":null}}', '{"a":{"b":"d"}}'),
    ('{"a":[{"b":"c"}]}', '{"a":[1]}', '{"a":[1]}'),
    ('["a","b"]', '["c","d"]', '["c","d"]'),
    ('{"a":"b"}', '["c"]', '["c"]'),
    ('{"a":"foo"}', '"bar"', '"bar"'),
    ('{"e":null}', '{"a":1}', '{"e":null,"a":1}'),
    ("[1,2]", '{"a":"b","c":null}', '{"a":"b"}'),
    ("{}", '{"a":{"bb":{"ccc":null}}}', '{"a":{"bb":{}}}'),
]

scalars = (
    st.none() | st.booleans() | st.integers(-(2**63), 2**64 - 1) | st.floats(allow_nan=False, allow_infinity=False)
)
values = st.recursive(
    scalars | st.text(max_size=4),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.sampled_from("abc"), inner, max_size=3),
    max_leaves=8,
)
documents = st.dictionaries(st.sampled_from("abcd"), values, max_size=4)


def merged(document: Any, patch: Any) -> Any:
    return orjson.loads(merge(orjson.dumps(document), orjson.dumps(patch)))


@pytest.mark.parametrize(("target", "patch", "result"), RFC_7396)
def test_the_examples_of_the_standard(target: str, patch: str, result: str) -> None:
    assert merge(f'{{"m":{target}}}'.encode(), f'{{"m":{patch}}}'.encode()).decode() == f'{{"m":{result}}}'


def test_a_null_member_of_the_target_is_removed_like_any_other() -> None:
    # The row of the table that has no value to stand in a member: null removes.
    assert merge(b'{"m":{"a":"foo"}}', b'{"m":null}') == b"{}"


def test_members_keep_their_order_and_new_ones_follow_in_that_of_the_patch() -> None:
    assert merge(b'{"b":1,"a":2}', b'{"d":1,"a":3,"c":2}') == b'{"b":1,"a":3,"d":1,"c":2}'


@given(documents)
def test_an_empty_patch_changes_nothing(document: dict[str, Any]) -> None:
    assert merged(document, {}) == document


@given(documents, documents)
def test_a_patch_made_twice_is_made_once(document: dict[str, Any], patch: dict[str, Any]) -> None:
    once = merged(document, patch)

    assert merged(once, patch) == once


@given(documents, documents)
def test_what_a_patch_does_not_name_stays(document: dict[str, Any], patch: dict[str, Any]) -> None:
    result = merged(document, patch)

    assert {name: value for name, value in result.items() if name not in patch} == {
        name: value for name, value in document.items() if name not in patch
    }
    assert all(name not in result for name, value in patch.items() if value is None)


@pytest.mark.parametrize("number", [2**64 - 1, -(2**63), 2**53 + 1])
def test_integers_of_64_bits_survive_a_patch_beside_them(number: int) -> None:
    assert merge(b'{"n":%d}' % number, b'{"a":1}') == b'{"n":%d,"a":1}' % number


DIGITS = b"0.12345678901234567890123"


@pytest.mark.parametrize(
    ("document", "patch", "result"),
    [
        (b'{"n":%s,"a":1}' % DIGITS, b'{"a":2}', b'{"n":%s,"a":2}' % DIGITS),
        (b'{"a":1}', b'{"n":%s}' % DIGITS, b'{"a":1,"n":%s}' % DIGITS),
        (b'{"o":{"n":%s,"a":[1.0]}}' % DIGITS, b'{"o":{"a":null}}', b'{"o":{"n":%s}}' % DIGITS),
        (
            b'{"a":1}',
            b'{"o":{"n":%s,"gone":null,"l":[{"kept":null}]}}' % DIGITS,
            b'{"a":1,"o":{"n":%s,"l":[{"kept":null}]}}' % DIGITS,
        ),
        (b'{"a":1e2,"b":-0,"c":1.50}', b'{"b":0}', b'{"a":1e2,"b":0,"c":1.50}'),
        (b'{"gr\\u00f6\\u00dfe":"\\/","a":"\\""}', b'{"a":"}"}', b'{"gr\\u00f6\\u00dfe":"\\/","a":"}"}'),
        (b'{"gr\\u00f6\\u00dfe":1.0}', '{"größe":2.0}'.encode(), b'{"gr\\u00f6\\u00dfe":2.0}'),
        (
            b'{\n  "a": 1,\n  "b": [1, {"}": "]"}],\n  "c": {}\n}\n',
            b'{"a": 2, "c": {"d": 3}}',
            b'{\n  "a": 2,\n  "b": [1, {"}": "]"}],\n  "c": {"d":3}\n}\n',
        ),
        (b' { "a" : 1.0 , "b" : 2 } ', b'{"a":null}', b' { "b" : 2 } '),
        (b'{ "a": 1 }', b'{"a":null}', b"{ }"),
        (b'{"a":1.0,"b":2,"a":3.0}', b'{"b":0}', b'{"a":3.0,"b":0}'),
        (b'{"a":1.0,"a":{"x":1.0}}', b'{"a":{"y":2}}', b'{"a":{"x":1.0,"y":2}}'),
    ],
)
def test_what_a_patch_does_not_name_stays_byte_for_byte(document: bytes, patch: bytes, result: bytes) -> None:
    assert merge(document, patch).decode() == result.decode()


@given(documents, documents)
def test_texts_are_spliced_to_what_they_would_be_written_anew(document: dict[str, Any], patch: dict[str, Any]) -> None:
    # Which way a replica goes depends on what its orjson writes, so both must lead to the same bytes.
    target, changes = orjson.dumps(document), orjson.dumps(patch)

    assert splice(target, changes) == merge_reencoding(target, changes) == merge(target, changes)


@given(documents, documents)
def test_a_document_with_space_in_it_is_merged_like_any_other(document: dict[str, Any], patch: dict[str, Any]) -> None:
    spaced = merge(json.dumps(document, indent=1).encode(), json.dumps(patch, indent=1).encode())

    assert orjson.loads(spaced) == merged(document, patch)


def test_by_the_first_rules_numbers_are_written_as_ever() -> None:
    # Replicas must store the same bytes for the same entry, so how numbers are written is part of the stored form: the
    # version of orjson is pinned for it (docs/internals/versions.md).
    document = b'{"a":1e16,"b":1.5e300,"c":1e-7,"d":0.1,"e":-0.0,"f":123456789012345680.0,"g":5e-324}'

    merged = merge_reencoding(document, b'{"z":1}')

    assert merged == b'{"a":1e+16,"b":1.5e+300,"c":1e-7,"d":0.1,"e":-0.0,"f":1.2345678901234568e+17,"g":5e-324,"z":1}'


def test_what_may_be_stored_at_the_greatest_depth_can_be_merged() -> None:
    depth_max = 200
    deepest = b'{"a":' * depth_max + b"1" + b"}" * depth_max
    check_document(deepest, DocumentRules(depth_max, strict=False))
    with pytest.raises(msgspec.ValidationError):
        msgspec.convert({"json_depth_max": depth_max + 1}, Limits)

    assert merge(deepest, deepest) == deepest
