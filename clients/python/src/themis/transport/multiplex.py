"""Sans-I/O multiplexing: several requests for single entities in one `POST /multiplex`.

The node handles each part as a request of its own, and sends each response as a frame when it is ready. So the retry
loop above sees the same responses and failures as without multiplexing.
"""

from __future__ import annotations

import re
import threading
import time
from collections.abc import Callable
from typing import Final, TypeAlias

import msgspec

from themis.transport.http1 import RESPONSE_BYTES_MAX
from themis.transport.message import (
    ACTING_HEADER,
    ACTING_PREFIX,
    Endpoint,
    FailureKind,
    Request,
    Response,
    TransportFailure,
)

__all__ = ["Batch", "NodeQueue", "Outcome", "Part", "may_share"]

_PART_HEADERS: Final = frozenset(
    {
        ACTING_HEADER,
        "Content-Type",
        "Idempotency-Key",
        "If-Match",
        "If-None-Match",
        "Themis-Placement",
        "Themis-Session",
        "Themis-Writer-Schema",
        "X-Request-Id",
    }
)
"""All other headers are those of the HTTP request, so only calls that agree on them share one."""
_ENTITY_PATHS: Final = ("/entity/", f"{ACTING_PREFIX}/entity/")
_PART_BYTES_MAX: Final = 8 << 10
_BATCH_BYTES_MAX: Final = 60 << 10
_PARTS_MAX: Final = 64
_PAUSE_S: Final = 60.0
"""How long calls go alone after a proxy or a node has refused a batch."""
_TRANSIENT_STATUSES: Final = frozenset({401, 429, 502, 503, 504})

Outcome: TypeAlias = Response | Exception | None
"""None: the request was not carried out, and its caller must send it alone."""

_encode: Final = msgspec.json.Encoder().encode
_FRAME: Final = re.compile(rb"(\d{1,9}) (\d{3}) (\d{1,9}) (\d{1,9})\n")
"""The index of a part, its status, and the sizes of the headers and the body that follow."""
_PREFIX_BYTES_MAX: Final = 40


def may_share(request: Request) -> bool:
    """Whether a request is a small one for a single entity."""
    return request.target.startswith(_ENTITY_PATHS) and len(request.body) < _PART_BYTES_MAX


class Part(msgspec.Struct, eq=False):
    """One call's request in a batch. `settle` gets its outcome once, unless it is withdrawn before."""

    encoded: bytes
    settle: Callable[[Outcome], object]
    batch: Batch
    is_sent: bool = False

    def timeout(self) -> TransportFailure:
        """Return the failure of a part that was withdrawn at its deadline."""
        awaited = "the response" if self.is_sent else f"a free connection to {self.batch.head.endpoint.url}"
        return TransportFailure(FailureKind.TIMEOUT, f"timed out waiting for {awaited}", sent=self.is_sent)


class NodeQueue:
    """The calls for one node that wait to be sent. The caller serializes `add` and `take`."""

    def __init__(self, endpoint: Endpoint) -> None:
        self._endpoint = endpoint
        self._parts_max = 0
        self._paused_until = 0.0
        self.in_flight = 0
        """The calls that `may_share`, queued or sent."""
        self.sharing = 0
        """The threads among them that are in batches."""
        self.has_shared = False
        """Whether calls went together last time. The first of them to come back then probably has company again."""
        self.batches: list[Batch] = []
        self._open: dict[tuple[tuple[str, str], ...], Batch] = {}

    def observe(self, response: Response) -> Response:
        """Learn from a response how many parts the node takes; a proxy may drop that header."""
        limit = response.headers.get("themis-multiplex", "")
        self._parts_max = min(int(limit[:9]), _PARTS_MAX) if limit.isdecimal() else 0
        return response

    @property
    def is_supported(self) -> bool:
        """Whether the node is expected to take a batch."""
        return self._parts_max > 0 and time.monotonic() >= self._paused_until

    @property
    def expects_company(self) -> bool:
        """Whether a call that has just begun should be queued."""
        return (self.in_flight > 1 or self.has_shared) and self.is_supported

    def pause(self) -> None:
        """Send calls alone for a while."""
        self._paused_until = time.monotonic() + _PAUSE_S

    def add(self, request: Request, timeout: float, settle: Callable[[Outcome], object]) -> Part | None:
        """Queue a request; None if it must go alone."""
        if not self.is_supported:
            return None
        shared = request.headers.copy()
        own = {name: shared.pop(name) for name in _PART_HEADERS.intersection(shared)}
        try:
            body = request.body.decode()
        except UnicodeDecodeError:
            return None
        encoded = _encode({"method": request.method, "target": request.target, "headers": own, "body": body})
        if len(encoded) > _PART_BYTES_MAX:
            return None
        key = tuple(shared.items())
        batch = self._open.get(key)
        if batch is None or len(batch.waiting) >= self._parts_max or batch.size_bytes + len(encoded) > _BATCH_BYTES_MAX:
            head = Request("POST", self._endpoint, "/multiplex", shared | {"Content-Type": "application/json"})
            batch = self._open[key] = Batch(head, self.pause)
            self.batches.append(batch)
        part = Part(encoded, settle, batch)
        batch.add(part, time.monotonic() + timeout)
        return part

    def take(self) -> list[Batch]:
        """Return the batches to send, which no later call can join. A call without company goes alone."""
        batches, self.batches, self._open = self.batches, [], {}
        for batch in batches:
            if len(batch.waiting) == 1:
                batch.settle_rest(None)
        shared = [batch for batch in batches if batch.waiting]
        self.has_shared = bool(shared)
        return shared


class Batch:
    """The parts of one HTTP request. Thread-safe."""

    def __init__(self, head: Request, on_refused: Callable[[], None]) -> None:
        self.head = head
        """The request without its body."""
        self.waiting: dict[Part, None] = {}
        self.size_bytes = 0
        self.deadline = 0.0
        """The latest of its parts, on `time.monotonic`."""
        self.abort: Callable[[], object] = lambda: None
        """Ends the exchange, to free its connection."""
        self._on_refused = on_refused
        self._lock = threading.RLock()
        self._sent: dict[int, Part] = {}
        """By index: those without a response."""
        self._buffer = bytearray()

    def add(self, part: Part, deadline: float) -> None:
        """Add a part, before the batch is taken from its queue."""
        with self._lock:
            self.waiting[part] = None
            self.size_bytes += len(part.encoded)
            self.deadline = max(self.deadline, deadline)

    def withdraw(self, part: Part) -> None:
        """Stop waiting for a part. If it is not sent yet, it never will be."""
        with self._lock:
            if part in self.waiting:
                del self.waiting[part]
                if not self.waiting:
                    self.abort()

    def seal(self) -> Request:
        """Return the request, once a connection is ready for it."""
        with self._lock:
            self._sent = dict(enumerate(self.waiting))
            for part in self.waiting:
                part.is_sent = True
            body = b'{"requests":[%b]}' % b",".join([part.encoded for part in self.waiting])
        return msgspec.structs.replace(self.head, body=body)

    def feed(self, data: bytes) -> None:
        """Take a piece of a successful response, and settle the parts that it completes. Raises TransportFailure."""
        buffer, start, responses = self._buffer, 0, list[tuple[Part, Response]]()
        buffer += data
        while prefix := _FRAME.match(buffer, start):
            index, status, head_bytes, body_bytes = map(int, prefix.groups())
            if index not in self._sent or head_bytes + body_bytes > RESPONSE_BYTES_MAX:
                raise self._malformed()
            body_start = prefix.end() + head_bytes
            if len(buffer) < body_start + body_bytes:
                break
            headers, start = _headers(buffer[prefix.end() : body_start]), body_start + body_bytes
            responses.append((self._sent.pop(index), Response(status, headers, bytes(buffer[body_start:start]))))
        del buffer[:start]
        if prefix is None and len(buffer) > _PREFIX_BYTES_MAX:
            raise self._malformed()
        with self._lock:
            for part, response in responses:
                if part in self.waiting:
                    del self.waiting[part]
                    part.settle(response)
            if self._sent and not self.waiting:
                self.abort()

    def finish(self, response: Response) -> None:
        """Settle the parts that are left when the response has ended."""
        if not self.waiting:
            return
        if response.status < 300:
            self.settle_rest(self._malformed())
            return
        # A proxy that has no backend for this path answers 502 or 503 every time.
        if response.status not in _TRANSIENT_STATUSES or "themis-multiplex" not in response.headers:
            self._on_refused()
        # After a 5xx the parts may have been carried out, and a 429 asks for a pause: the retry loop decides.
        self.settle_rest(response if response.status >= 500 or response.status == 429 else None)

    def settle_rest(self, outcome: Outcome) -> None:
        """Give all waiting parts the same outcome."""
        with self._lock:
            parts, self.waiting = self.waiting, {}
            for part in parts:
                part.settle(_own_copy(outcome))

    def _malformed(self) -> TransportFailure:
        self._on_refused()
        return TransportFailure(FailureKind.PROTOCOL, "the multiplexed response is malformed", sent=True)


def _headers(head: bytearray) -> dict[str, str]:
    headers: dict[str, str] = {}
    for field in head.decode("latin-1").split("\r\n"):
        name, _, value = field.partition(": ")
        headers[name.lower()] = value
    return headers


def _own_copy(outcome: Outcome) -> Outcome:
    """Copy an error, because each call adds its traceback and its own attributes."""
    if not isinstance(outcome, Exception):
        return outcome
    error = type(outcome).__new__(type(outcome))
    error.args, error.__cause__ = outcome.args, outcome.__cause__
    vars(error).update(vars(outcome))
    return error
