"""Validates the options of `createIndex` that concern vector and full-text indexes."""

from __future__ import annotations

from typing import Final, NoReturn

import msgspec

from themis_server._generated import models
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.indexes.fulltext.analyzers import TEXT_ANALYZERS
from themis_server.indexes.secondary.entries import parse_path
from themis_server.metadata.catalog.records import FULLTEXT, VECTOR

_ANALYZER: Final = "text_en"


def search_options(body: models.IndexCreate, kind: str) -> tuple[int, str]:
    """Return the dimensions and the analyzer of an index with valid field paths; raises invalid_body."""
    if body.dimensions is not msgspec.UNSET and kind != VECTOR:
        _refuse("dimensions applies only to an index of type vector", "/dimensions")
    if body.analyzer is not msgspec.UNSET and kind != FULLTEXT:
        _refuse("analyzer applies only to an index of type fulltext", "/analyzer")
    if kind not in (VECTOR, FULLTEXT):
        return 0, ""
    if body.sparse is True:
        _refuse(f"an index of type {kind} cannot be sparse; omit the option", "/sparse")
    if body.stored is not msgspec.UNSET:
        _refuse(f"an index of type {kind} stores no values; omit the option", "/stored")
    for at, field in enumerate(body.fields):
        if parse_path(field).names != (field,):
            _refuse(f"an index of type {kind} needs top-level attributes, not the path {field}", f"/fields/{at}")
    if kind == FULLTEXT:
        analyzer = _ANALYZER if body.analyzer is msgspec.UNSET else body.analyzer
        if analyzer not in TEXT_ANALYZERS:
            _refuse(f"{analyzer!r} is not a text analyzer: use one of {', '.join(TEXT_ANALYZERS)}", "/analyzer")
        return 0, analyzer
    if len(body.fields) > 1:
        _refuse("an index of type vector needs exactly one field; create one index for each", "/fields")
    if body.dimensions is msgspec.UNSET:
        _refuse("an index of type vector needs dimensions: the number of elements of each vector", "/dimensions")
    return body.dimensions, ""


def _refuse(detail: str, pointer: str) -> NoReturn:
    raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
