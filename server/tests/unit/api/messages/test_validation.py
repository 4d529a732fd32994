"""Messages about requests that do not fit the API name the member and the rule."""

from __future__ import annotations

import json
from collections.abc import Iterator
from importlib.resources import files
from typing import Any

import msgspec
import pytest

from themis_server._generated import models
from themis_server._generated.patterns import rule_of
from themis_server.api.messages.codec import decode_body
from themis_server.errors import ThemisServerError
from themis_server.storage.references import canonical_reference


@pytest.mark.parametrize(
    ("members", "detail"),
    [
        ({"name": "a b"}, "name must be 1 to 63 letters, digits, _ . and -, the first not one of . and -"),
        ({"fields": ["a", 1]}, "fields[1] must be a string, not an integer"),
        ({"fields": [""]}, "fields[0] must have at least 1 character"),
        ({"sparse": 1}, "sparse must be true or false, not an integer"),
        ({"expire_after_s": -1}, "expire_after_s must be at least 0"),
        ({"type": "hash"}, "type cannot be 'hash': it is not one of the allowed values"),
        ({"uniq": True}, "the body has the unknown member 'uniq'"),
        ({"fields": msgspec.UNSET}, "the body lacks the required member 'fields'"),
    ],
)
def test_an_invalid_body_is_explained(members: dict[str, Any], detail: str) -> None:
    body = {name: value for name, value in {"fields": ["a"], **members}.items() if value is not msgspec.UNSET}
    with pytest.raises(ThemisServerError) as caught:
        decode_body(msgspec.json.Decoder(models.IndexCreate), json.dumps(body).encode(), strict=False)
    assert caught.value.detail == detail


def patterns_of_parameters(node: Any) -> Iterator[str]:
    if isinstance(node, dict):
        if node.get("in") in ("path", "query") and "pattern" in node["schema"]:
            yield node["schema"]["pattern"]
        node = list(node.values())
    for member in node if isinstance(node, list) else ():
        yield from patterns_of_parameters(member)


def test_every_parameter_pattern_has_a_description() -> None:
    api = json.loads(files("themis_server._generated").joinpath("openapi.json").read_bytes())
    patterns = set(patterns_of_parameters(api))
    assert len(patterns) >= 5
    assert [pattern for pattern in patterns if pattern in rule_of(pattern)] == []


def test_the_index_entry_of_a_stored_edge_does_not_depend_on_normalisation() -> None:
    """Replicas of release 0.3 compute the same entries."""
    assert canonical_reference("files/cafe\u0301", "default") is None
