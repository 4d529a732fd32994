"""An optional member of a request body that is null counts as absent."""

from __future__ import annotations

from typing import Any

import msgspec
import pytest

from themis_server._generated import models
from themis_server.api.messages.codec import decode_body
from themis_server.errors import ThemisServerError


def _decoded(model: type, body: Any) -> Any:
    raw = b" " + msgspec.json.encode(body)
    return msgspec.json.decode(msgspec.json.encode(decode_body(msgspec.json.Decoder(model), raw, strict=True)))


@pytest.mark.parametrize(
    ("model", "required"),
    [
        (models.VectorSearch, {"embedding": [1.0]}),
        (models.GraphTraversal, {"start": "a/b"}),
        (models.QueryRequest, {"query": "RETURN null"}),
        (models.CollectionSchemaChange, {"schema": {"default": None}}),
    ],
)
def test_each_optional_member_may_be_null(model: type, required: dict[str, Any]) -> None:
    for field in msgspec.structs.fields(model):
        assert _decoded(model, {field.encode_name: None} | required) == required


def test_nested_members_may_be_null_and_documents_keep_their_nulls() -> None:
    item = {"urn": "urn:themis:document:a:b:550e8400-e29b-41d4-a716-446655440000", "doc": {"if_match": None}}

    assert _decoded(models.BatchPutRequest, {"items": [item | {"if_match": None}]}) == {"items": [item]}
    assert _decoded(models.QueryRequest, {"query": "x", "options": {"count": None}}) == {"query": "x", "options": {}}


@pytest.mark.parametrize("body", [{"start": None}, {"start": "a/b", "edge_type": None, "unknown": None}, None])
def test_required_and_unknown_members_may_not_be_null(body: Any) -> None:
    with pytest.raises(ThemisServerError, match=r"not null|unknown member"):
        _decoded(models.GraphTraversal, body)
