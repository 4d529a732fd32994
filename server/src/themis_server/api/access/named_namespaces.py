"""Finds the namespaces that a request names, for the audit log, also if no handler has looked at the request."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from typing import Any, Final
from urllib.parse import unquote

import orjson

from themis_server.api.calls.call import SMALL_BODY_BYTES_MAX, Call
from themis_server.api.calls.metering import namespace_of
from themis_server.errors import ThemisServerError

_NAME: Final = re.compile(r"\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}")
"""Any other text could be a secret."""
_NAMED_MAX: Final = 64


def named_namespaces(call: Call) -> list[str]:
    """Return the namespaces that a handler has declared, or else those in the path, the query or a small body."""
    if call.namespaces:
        return list(call.namespaces)
    for source in (_in_path, _in_query, _in_body):
        if names := [name for name in source(call) if isinstance(name, str) and _NAME.fullmatch(name)]:
            return list(dict.fromkeys(names))[:_NAMED_MAX]
    return []


def members_of(raw: bytes) -> dict[str, Any]:
    """Return the members of a small JSON object; none for anything else."""
    try:
        parsed = orjson.loads(raw) if len(raw) <= SMALL_BODY_BYTES_MAX else None
    except orjson.JSONDecodeError:
        return {}
    return _object(parsed)


def _in_path(call: Call) -> Iterator[object]:
    for param, raw in zip(call.operation.path_params, call.raw_path_values, strict=True):
        if param.name in ("namespace", "urn"):
            yield unquote(raw) if param.name == "namespace" else namespace_of(raw)


def _in_query(call: Call) -> Iterator[object]:
    with suppress(ThemisServerError):  # the call is rejected for that
        query = call.query()
        yield query.get("namespace") or query.get("db") or str(query.get("bucket", "")).partition("/")[0]


def _in_body(call: Call) -> Iterator[object]:
    if call.operation.path.startswith(("/namespaces/", "/entity/")):
        return  # its body may be a document
    body = members_of(call.received)
    yield body.get("name" if call.operation.operation_id == "createNamespace" else "namespace")
    yield _object(body.get("statement")).get("namespace")
    yield from _list(body.get("namespaces"))
    writes = _list(body.get("items")) + _list(body.get("operations"))
    urns = [body.get("start"), *_list(body.get("urns")), *_list(_object(body.get("retry")).get("written"))]
    urns += [_object(write).get("urn") for write in writes]
    yield from [namespace_of(urn) for urn in urns if isinstance(urn, str) and urn.startswith("urn:themis:")]


def _object(value: object) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


def _list(value: object) -> list[Any]:
    return value if isinstance(value, list) else []
