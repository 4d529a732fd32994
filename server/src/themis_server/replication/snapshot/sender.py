"""The sending side of the snapshot protocol, as a state machine without I/O or a clock.

begin --> chunk 0 --> chunk 1 ... --> end --> done
  ^          |            |            |
  +----------+------------+------------+   after a lost response or a retryable rejection: resume with `begin`
"""

from __future__ import annotations

from typing import Final

from themis_server.replication.snapshot.manifest import Begin, End, MalformedMessage, decode_response, encode
from themis_server.replication.snapshot.source import Source

_RESTARTS_MAX: Final = 5


class Sender:
    """Drives one transfer: call `request`, then `on_response` or `lost`, until `ended`."""

    def __init__(self, source: Source, message: bytes) -> None:
        """Start a transfer.

        Args:
            source: the content.
            message: the Raft message, sent last.
        """
        self._source = source
        self._message = message
        self._next: int | None = None
        """The next chunk that the receiver needs; None if `begin` must find out."""
        self._verb = "begin"
        self._restarts = 0
        self.succeeded = False
        self.failure = ""
        """The reason for the failure; empty if there is none."""
        self.progress = 0
        """The highest chunk count that the receiver has reported; the stall timeout watches it."""

    @property
    def ended(self) -> bool:
        """Whether the transfer has succeeded or failed."""
        return self.succeeded or self.failure != ""

    def request(self) -> tuple[str, bytes]:
        """Return the next request: `begin`, `chunk` or `end`, and its payload. Raises `ViewLost`."""
        if self._next is None:
            self._source.prepare()
            self._verb = "begin"
            return "begin", encode(Begin(encode(self._source.manifest)))
        chunk = self._source.chunk(self._next)
        if chunk is not None:
            self._verb = "chunk"
            return "chunk", encode(chunk)
        self._verb = "end"
        return "end", encode(End(self._source.manifest.name, self._source.totals, self._message))

    def lost(self) -> None:
        """Handle a lost response: resume with `begin`, or repeat `end`, which may have been received."""
        if self._verb != "end":
            self._next = None

    def on_response(self, payload: bytes) -> str:
        """Handle the response to the last request; return a reason to back off, or "" to continue at once."""
        try:
            response = decode_response(payload)
        except MalformedMessage as error:
            self.failure = f"cannot decode the response: {error}"
            return ""
        if response.rejection == "busy":
            self._next = None
            return "the receiver is at its limit of concurrent snapshots"
        if response.rejection in ("damaged", "unknown") and self._restarts < _RESTARTS_MAX:
            self._restarts += 1
            self._next = None
        elif response.rejection:
            self.failure = response.rejection
        elif self._verb == "end":
            self.succeeded = True
        else:
            self._next = response.received
            self.progress = max(self.progress, response.received)
        return ""
