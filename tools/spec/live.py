"""Sends every operation's examples to a running server and validates the responses.

Requests come from the bundled document: one per body example, with the example path parameters, plus one per operation
with an unknown query parameter. This writes to the server, so use a disposable one.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final
from urllib.parse import quote

import httpx

from tools.codegen.ir import Api, Operation
from tools.codegen.targets import Spec
from tools.spec.responses import ResponseValidator

__all__ = ["Verdict", "ask_everything"]

_TIMEOUT_S: Final = 30
# Create resources before they are used, and delete them last.
_METHOD_ORDER: Final = ("POST", "PUT", "GET", "HEAD", "PATCH", "DELETE")


@dataclass(frozen=True, slots=True)
class Verdict:
    """One request and the faults found in its response."""

    operation_id: str
    target: str
    status: int
    faults: tuple[str, ...]


def ask_everything(spec: Spec, base_url: str) -> Iterator[Verdict]:
    """Send every request to the server at `base_url`; yield a verdict for each. Raises `httpx.TransportError`."""
    answers = ResponseValidator(spec.document)
    # A connection for each request, since the server may close one after an error.
    limits = httpx.Limits(max_keepalive_connections=0)
    with httpx.Client(base_url=base_url, timeout=_TIMEOUT_S, limits=limits, trust_env=False) as client:
        for operation in _in_order(spec.api):
            path = _path(operation)
            for media_type, body in _bodies(operation):
                yield _ask(answers, client, operation, path, media_type, body)
            yield _ask(answers, client, operation, f"{path}?unknown=1", *next(_bodies(operation)), refused=True)


def _in_order(api: Api) -> list[Operation]:
    return sorted(api.operations, key=lambda operation: _METHOD_ORDER.index(operation.method))


def _path(operation: Operation) -> str:
    path = operation.path
    for parameter in operation.parameters_in("path"):
        path = path.replace(f"{{{parameter.name}}}", quote(str(parameter.example), safe=""))
    return path


def _bodies(operation: Operation) -> Iterator[tuple[str | None, bytes]]:
    if operation.body is None:
        yield None, b""
        return
    for media_type in operation.body.media_types:
        for example in operation.body.examples:
            yield media_type, example.text.encode()


def _ask(
    answers: ResponseValidator,
    client: httpx.Client,
    operation: Operation,
    target: str,
    media_type: str | None,
    body: bytes,
    *,
    refused: bool = False,
) -> Verdict:
    headers = {"Accept-Encoding": "identity"} | ({} if media_type is None else {"Content-Type": media_type})
    response = client.request(operation.method, target, content=body, headers=headers)
    received = {name.decode(): value.decode("latin-1") for name, value in response.headers.raw}
    found = answers.faults(operation.operation_id, response.status_code, received, response.content)
    if response.status_code >= 500:
        found.append(f"{operation.operation_id}: the example is answered {response.status_code}")
    if refused and response.status_code != 400:
        found.append(f"{operation.operation_id}: an unknown parameter is answered {response.status_code}, not 400")
    return Verdict(operation.operation_id, target, response.status_code, tuple(found))
