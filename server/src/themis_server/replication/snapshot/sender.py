"""The sending side of the snapshot protocol, as a state machine without I/O or a clock.

begin --> chunk 0 --> chunk 1 ... --> end --> done
  ^          |            |            |
  +----------+------------+------------+   after a lost response or a retryable rejection: resume with `begin`

Several chunks may be in flight. The receiver takes them only in order, so a failure voids all that follow (Go-Back-N).
"""

from __future__ import annotations

from collections import deque
from typing import Final

from themis_server.replication.snapshot.manifest import Begin, End, MalformedMessage, decode_response, encode
from themis_server.replication.snapshot.source import Source

_RESTARTS_MAX: Final = 5
"""Without getting further than before."""


class Sender:
    """Drives one transfer until it has `ended`. Each `request` gets its `on_response` or `lost`, oldest first."""

    def __init__(self, source: Source, message: bytes) -> None:
        """Start a transfer.

        Args:
            source: the content.
            message: the Raft message, sent last.
        """
        self._source = source
        self._message = message
        self._next: int | None = None
        """The next chunk to send; None if `begin` must find out."""
        self._unanswered: deque[str] = deque()
        self._restarts = 0
        self._furthest = 0
        self.succeeded = False
        self.failure = ""
        """The reason for the failure; empty if there is none."""
        self.progress = 0
        """The chunk count that the receiver reported last; the stall timeout watches it."""

    @property
    def ended(self) -> bool:
        """Whether the transfer has succeeded or failed."""
        return self.succeeded or self.failure != ""

    @property
    def in_flight(self) -> int:
        """How many requests await their response. After a failure none does, and the caller abandons them."""
        return len(self._unanswered)

    def request(self) -> tuple[str, bytes] | None:
        """Return the next request: `begin`, `chunk` or `end`, and its payload. Raises `ViewLost`.

        None if a response must come first.
        """
        source = self._source
        if self._next is not None and (chunk := source.chunk(self._next)) is not None:
            self._next += 1
            verb, payload = "chunk", encode(chunk)
        elif self._unanswered:  # an `end` that followed a lost chunk would make the receiver discard everything
            return None
        elif self._next is None:
            verb, payload = "begin", encode(Begin(encode(source.manifest)))
        else:
            verb, payload = "end", encode(End(source.manifest.name, source.totals, self._message))
        self._unanswered.append(verb)
        return verb, payload

    def lost(self) -> None:
        """Handle a lost response: resume with `begin`, or repeat `end`, which may have been received."""
        if self._unanswered.popleft() != "end":
            self._go_back()

    def _go_back(self) -> None:
        self._next = None
        self._unanswered.clear()

    def on_response(self, payload: bytes) -> str:
        """Handle the response to the oldest request; return a reason to back off, or "" to continue at once."""
        verb = self._unanswered.popleft()
        try:
            response = decode_response(payload)
        except MalformedMessage as error:
            self.failure = f"cannot decode the response: {error}"
            return ""
        if response.rejection == "busy":
            self._go_back()
            return "the receiver is at its limit of concurrent snapshots"
        if response.rejection in ("damaged", "unknown") and self._restarts < _RESTARTS_MAX:
            self._restarts += 1
            self._go_back()
        elif response.rejection:
            self.failure = response.rejection
        elif verb == "end":
            self.succeeded = True
        else:
            self._next = max(self._next or 0, response.received)
            self.progress = response.received
            if response.received > self._furthest:
                self._furthest, self._restarts = response.received, 0
        return ""
