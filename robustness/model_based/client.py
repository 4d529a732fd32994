"""Plain HTTP client for one node, without an SDK or hidden retries."""

from __future__ import annotations

import http.client
from collections.abc import Callable, Mapping
from typing import Any, Final, NamedTuple
from urllib.parse import quote, urlsplit

from tenacity import (
    RetryError,
    Retrying,
    retry_if_result,
    stop_after_delay,
    wait_fixed,
)

from robustness.model_based.data import NAMESPACE, Collection
from robustness.model_based.model.values import from_json, to_json
from robustness.model_based.oracle import shown

COLLECTIONS: Final = f"/namespaces/{NAMESPACE}/collections"
IDEMPOTENCY_KEY: Final = "Idempotency-Key"
_TIMEOUT_S: Final = 120.0
_RESPELLED_MAX: Final = 1 << 20


class Request(NamedTuple):
    """A request with a JSON body, if any."""

    method: str
    path: str
    body: Any = None
    headers: Mapping[str, str] = {}


class Response(NamedTuple):
    """An HTTP response; the status is 0 if none arrived."""

    status: int
    body: Any
    etag: str | None = None
    write_id: str | None = None
    raw: bytes = b""

    @property
    def code(self) -> str:
        """The code of its error; empty without one."""
        return str(self.body["code"]) if self.status >= http.client.BAD_REQUEST else ""

    @property
    def is_transient(self) -> bool:
        """Whether the request, or an item of a batch, failed in a way that a fault of a node explains."""
        if not self.status:
            return True
        if self.status >= http.client.BAD_REQUEST:
            return _is_transient(self.body)
        items = self.body.get("items", ()) if isinstance(self.body, dict) else ()
        return any(_is_transient(item["error"]) for item in items if "error" in item)


def _is_transient(problem: Mapping[str, Any]) -> bool:
    return bool(problem.get("retryable")) or problem.get("code") == "outcome_unknown"


def entity_path(collection: Collection, key: str) -> str:
    """Return the path of a document."""
    return f"{COLLECTIONS}/{collection.name}/entities/{quote(key, safe='')}"


def _spelled(body: Any) -> str:
    """Return JSON in one of several spellings: documents are stored as sent, and some fast paths read those bytes."""
    compact = to_json(body, ensure_ascii=False, separators=(",", ":"))
    if len(compact) % 3 == 0 or len(compact) > _RESPELLED_MAX:
        return compact
    if len(compact) % 3 == 1:
        return to_json(body, indent="\t", separators=(" ,", " : "))
    return to_json(body).replace('"kind":', '"k\\u0069nd":').replace('"group":', '"\\u0067roup":')


def resend(
    attempt: Callable[[], Response], should_repeat: Callable[[Response], bool], timeout_s: float, every_s: float
) -> Response:
    """Repeat an attempt while its response calls for that, up to a timeout; return the last response."""
    try:
        return Retrying(
            retry=retry_if_result(should_repeat), stop=stop_after_delay(timeout_s), wait=wait_fixed(every_s)
        )(attempt)
    except RetryError as error:
        last: Response = error.last_attempt.result()
        return last


def send(endpoint: str, request: Request, meanwhile: Callable[[], None] = lambda: None) -> Response:
    """Send a request once; `meanwhile` runs before the answer is read."""
    address = urlsplit(endpoint)
    connection = http.client.HTTPConnection(address.hostname or "", address.port, timeout=_TIMEOUT_S)
    body = None if request.body is None else _spelled(request.body).encode()
    headers = {**({} if body is None else {"Content-Type": "application/json"}), **request.headers}
    try:
        connection.request(request.method, request.path, body, headers)
        meanwhile()
        answer = connection.getresponse()
        raw, etag, write_id = answer.read(), answer.getheader("ETag"), answer.getheader("Themis-Write-Id")
        return Response(answer.status, from_json(raw or "null"), etag, write_id, raw)
    except (ConnectionError, http.client.HTTPException) as error:
        return Response(0, repr(error))
    except TimeoutError as error:
        raise TimeoutError(f"{error}: {request.method} {request.path} {shown(request.body)}") from error
    finally:
        connection.close()
