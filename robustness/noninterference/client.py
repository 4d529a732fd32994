"""Sends a caller's requests to one namespace, and records the answers without what may vary."""

from __future__ import annotations

import base64
import binascii
import functools
import json
import re
from collections.abc import Callable, Iterator, Mapping
from http import HTTPStatus
from typing import Any, Final, NamedTuple
from urllib.parse import quote

import httpx
import psycopg

from robustness.noninterference.data import NAMESPACE
from themis.names import uuid_of_name
from tools import tree

_VARYING: Final = re.compile(
    r"version|_rev|revision|id|(query|request|export|job|token|user)_id|\w+_at|\w+_s|\w+_ms|position|cursor|next"
    r"|token|reads|write_set|transaction|path|url|write_id|from_cache|routing|node_id"
)
"""Members whose value counts, measures time or is opaque. Only their presence is compared."""
_OPTIONAL: Final = ("from_cache", "routing")
"""Those that depend on the caches and on the node that has a shard."""
_VARYING_HEADERS: Final = re.compile(
    r"connection|date|content-length|transfer-encoding|x-request-id|themis-write-id|server-timing|x-accel-buffering"
)
_VARYING_TEXT: Final = re.compile(r"\b\d{12,}\b|\b(\w+-)?[0-9a-f]{16,}\b")
_TOKEN: Final = re.compile(r"[\w-]{16,}")


class Operation(NamedTuple):
    """An operation of the specification."""

    method: str
    path: str
    has_body: bool


class Answer(NamedTuple):
    """A request and its response, as they are compared."""

    request: str
    operation: str
    status: int
    headers: list[str]
    body: Any
    raw: bytes


class Case(NamedTuple):
    """Some requests of the caller."""

    play: Callable[[Client], object]
    has_twin: bool = True
    """Whether an unrestricted caller gets the same answers from the twin."""
    is_refused: bool = False
    """Whether a restricted caller must get `forbidden`."""
    is_unordered: bool = False
    """Whether the order of the rows is unspecified."""
    supplies: tuple[str, frozenset[str]] = ("", frozenset())
    """The collection that it writes, and the fields that it names there."""


@functools.cache
def operations() -> dict[str, Operation]:
    """Return the operations of the specification by their id."""
    spec = json.loads((tree.ROOT / "server/src/themis_server/_generated/openapi.json").read_bytes())
    return {
        one["operationId"]: Operation(method.upper(), path, "requestBody" in one)
        for path, item in spec["paths"].items()
        for method, one in item.items()
        if "operationId" in one
    }


def urn(collection: str, key: str) -> str:
    """Return the URN of a document."""
    return f"urn:themis:{'graph' if collection == 'links' else 'document'}:{NAMESPACE}:{collection}:{uuid_of_name(key)}"


class Client:
    """One caller at one node."""

    def __init__(self, http: httpx.Client, namespace: str, headers: Mapping[str, str], postgres: str) -> None:
        """`postgres` is a connection string without the database."""
        self.answers: list[Answer] = []
        self._http, self._namespace, self._headers = http, namespace, dict(headers)
        self._postgres = postgres

    def __call__(
        self,
        operation: str,
        body: object = None,
        query: Mapping[str, Any] | None = None,
        headers: Mapping[str, str] | None = None,
        **at: str,
    ) -> Any:
        """Send a request, record the answer, and return its body; None if it is an error. `at` fills the path."""
        method, template, _ = operations()[operation]
        path = template.format_map({name: quote(value, ":") for name, value in {"namespace": NAMESPACE, **at}.items()})
        target = str(httpx.URL(path, params=query))
        text = body if isinstance(body, str) else "" if body is None else json.dumps(body)
        kind = {} if body is None else {"Content-Type": "text/plain" if isinstance(body, str) else "application/json"}
        caller = {} if operation == "downloadExport" else self._headers  # its ticket is the credential
        with self._http.stream(
            method,
            target.replace(NAMESPACE, self._namespace),
            content=text.replace(NAMESPACE, self._namespace),
            headers={**kind, **caller, **(headers or {})},
        ) as response:
            is_endless = response.headers.get("content-type", "").startswith("text/event-stream")
            raw = _first_events(response) if is_endless else response.read()
        content = raw.decode(errors="replace").replace(self._namespace, NAMESPACE)
        parsed: Any = content
        if operation == "downloadExport" and response.is_success:  # every family exports JSON lines
            parsed = {"results": [json.loads(line) for line in content.splitlines()]}
        elif content and "json" in response.headers.get("content-type", ""):
            parsed = json.loads(content)
        names = sorted([name for name in response.headers if not _VARYING_HEADERS.fullmatch(name)])
        request = f"{method} {target} {text} {headers or ''}"
        self.answers.append(Answer(request, operation, response.status_code, names, _steady(parsed), raw))
        return parsed if response.is_success else None

    def on_port(self, text: str) -> None:
        """Send a statement by the PostgreSQL protocol, and record its rows or its error."""
        with psycopg.connect(self._postgres, dbname=self._namespace, autocommit=True) as connection:
            try:
                cursor = connection.execute(text.encode())
                columns = [(one.name, one.type_code, one.precision, one.scale) for one in cursor.description or ()]
                status, body = HTTPStatus.OK, repr((columns, cursor.fetchall()))
            except psycopg.DatabaseError as error:
                status = (
                    HTTPStatus.INTERNAL_SERVER_ERROR if error.sqlstate in (None, "XX000") else HTTPStatus.BAD_REQUEST
                )
                body = f"{error.sqlstate} {error}"
        steady = _steady(body.replace(self._namespace, NAMESPACE))
        self.answers.append(Answer(f"on the port: {text}", "querySql", status, [], steady, body.encode()))

    def forget(self, count: int = 1) -> None:
        """Leave the bodies of the last answers out of the comparison; they are still searched for hidden data."""
        self.answers[-count:] = [answer._replace(body=None) for answer in self.answers[-count:]]


def decoded_tokens(raw: bytes) -> Iterator[bytes]:
    """Yield what each word of an answer that could be a token holds."""
    for word in _TOKEN.findall(raw.decode("ascii", errors="replace")):
        for start in range(4):  # a token may have a prefix
            try:
                yield base64.urlsafe_b64decode(word[start:] + "==")
            except binascii.Error:
                continue


def _first_events(response: httpx.Response) -> bytes:
    return next(response.iter_raw())


def _steady(value: Any) -> Any:
    if isinstance(value, dict):
        if "placement_key" in value:  # each colocated namespace has a place of its own
            value = value | {"placement_key": "…", "shard": "…"}
        return {
            key: "…" if _VARYING.fullmatch(key) else _steady(member)
            for key, member in value.items()
            if key not in _OPTIONAL
        }
    if isinstance(value, list):
        return [_steady(member) for member in value]
    if isinstance(value, float):
        return float(f"{value:.6g}")  # sums depend on their order, and vector indexes hold single precision
    return _VARYING_TEXT.sub("…", value) if isinstance(value, str) else value
