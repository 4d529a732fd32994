from __future__ import annotations

from typing import Any

import pytest

from server.tests.unit.query.functions.helpers import call, warned
from themis_server.query.errors import Number
from themis_server.statemachine import version

UUID = "6f2d1a3e-9c4b-4f7a-8e21-0a5b9c3d7e10"


@pytest.mark.parametrize(
    ("identifier", "key"),
    [
        ("users/jane", "jane"),
        ({"_id": "users/jane", "_key": "other"}, "jane"),
        (f"urn:themis:document:default:users:{UUID}", UUID),
        ("users/München", "München"),
    ],
)
def test_identifiers_urns_and_documents_name_a_collection_and_a_key(identifier: Any, key: str) -> None:
    assert call("PARSE_IDENTIFIER", identifier) == {"collection": "users", "key": key}
    assert (call("PARSE_COLLECTION", identifier), call("PARSE_KEY", identifier)) == ("users", key)
    assert call("IS_SAME_COLLECTION", "users", identifier) is True
    assert call("IS_SAME_COLLECTION", "user", identifier) is False


@pytest.mark.parametrize(
    "identifier", [None, 3, "users", "users/", "/jane", "a/b/c", {}, {"_id": 1}, "urn:themis:x", []]
)
def test_what_names_nothing_is_null_with_a_warning(identifier: Any) -> None:
    for name in ("PARSE_IDENTIFIER", "PARSE_COLLECTION", "PARSE_KEY"):
        assert warned(name, identifier) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    assert warned("IS_SAME_COLLECTION", "users", identifier) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@pytest.mark.parametrize(
    ("value", "is_one"),
    [
        ("jane", True),
        ("sku 17", True),
        (UUID, True),
        (UUID[:-1], False),
        ("a/b", False),
        ("", False),
        ("é" * 128, False),
    ],
)
def test_a_key_is_what_the_store_takes_as_one(value: str, is_one: bool) -> None:
    assert call("IS_KEY", value) is is_one


def test_a_revision_tells_when_it_was_written() -> None:
    written = version.from_unix_ms(1_767_225_600_123) + 7

    assert call("DECODE_REV", str(written)) == {"date": "2026-01-01T00:00:00.123Z", "count": 7}
    for wrong in (written, "0", "_YU0HOEG---", "9" * 17, None):
        assert warned("DECODE_REV", wrong) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
