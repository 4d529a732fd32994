"""The vector search endpoint: nearest neighbors, optionally filtered or combined with full-text search."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

import msgspec

from themis_server._generated import models
from themis_server._generated.urn import split_urn
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import check_count, check_integers, decode_body
from themis_server.api.messages.response import Response
from themis_server.coordinator.endpoints.vector_search import DEFAULT_RECALL, TextQuery, VectorSearch
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.indexes.vector.vector_segment import DIMENSIONS_MAX
from themis_server.query.filters.elements import array_matching_of
from themis_server.storage import exact_json

_NAMESPACE: Final = "default"
_ATTRIBUTE: Final = "embedding"
_TEXT_ATTRIBUTE: Final = "text"
_TEXT_ATTRIBUTES_MAX: Final = 16
_ANALYZER: Final = "text_en"
_NEAREST: Final = 10

_search: Final = msgspec.json.Decoder(models.VectorSearch)


class _FilterOnly(msgspec.Struct):
    filter: dict[str, Any] = {}


_filter_decoder: Final = msgspec.json.Decoder(_FilterOnly, float_hook=exact_json.parse_float)


class VectorHandlers:
    """Serves searches by vectors."""

    def __init__(self, search: VectorSearch, *, strict_json: bool) -> None:
        self._vector_search = search
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"vectorSearch": self.search}

    async def search(self, call: Call) -> Response:
        """Return the nearest entities."""
        call.query()
        raw = await call.body()
        body = decode_body(_search, raw, strict=self._strict_json)
        where = decode_body(_filter_decoder, raw, strict=False).filter
        check_integers(raw)
        check_count(body.embedding, "/embedding", DIMENSIONS_MAX)
        namespace = _NAMESPACE if body.namespace is msgspec.UNSET else body.namespace
        call.use(namespace)
        found = self._vector_search.nearest(
            call.principal,
            body.embedding,
            k=_NEAREST if body.k is msgspec.UNSET else body.k,
            where=where,
            namespace=namespace,
            collection=None if body.collection is msgspec.UNSET else body.collection,
            attribute=_ATTRIBUTE if body.attribute is msgspec.UNSET else body.attribute,
            metric="cosine" if body.metric is msgspec.UNSET else body.metric,
            recall=DEFAULT_RECALL if body.recall is msgspec.UNSET else body.recall,
            words=_text_query(body),
            array_matching=array_matching_of(body.array_matching),
        )
        results = [
            models.VectorMatch(
                uuid=split_urn(row["urn"])[1],
                score=row["score"],
                urn=row["urn"],
                doc=row["doc"],
                key=row["doc"]["_key"],
            )
            for row in await call.cancel_on_disconnect(found)
        ]
        return Response(200, exact_json.encode(models.VectorMatches(results=results)))


def _text_query(body: models.VectorSearch) -> TextQuery | None:
    if body.text is msgspec.UNSET:
        if body.text_attributes is not msgspec.UNSET:
            detail = "text_attributes is given without a text: add the text to search for"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/text_attributes")
        return None
    if body.text_attributes is msgspec.UNSET:
        attributes = {
            _TEXT_ATTRIBUTE if body.text_attribute is msgspec.UNSET else body.text_attribute: "/text_attribute"
        }
    elif body.text_attribute is msgspec.UNSET:
        check_count(body.text_attributes, "/text_attributes", _TEXT_ATTRIBUTES_MAX)
        attributes = {name: f"/text_attributes/{at}" for at, name in enumerate(body.text_attributes)}
    else:
        detail = "both text_attribute and text_attributes are given: list all attributes in text_attributes"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/text_attributes")
    return TextQuery(body.text, attributes, _ANALYZER if body.analyzer is msgspec.UNSET else body.analyzer)
