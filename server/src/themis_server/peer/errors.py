"""The ways in which a call to another node can fail.

PeerFailed
├── PeerUnreachable   definitely not delivered: no effect
│   └── PeerBusy      not accepted: too much is in flight
└── PeerLost          unknown whether it was delivered or executed
PeerRefused           delivered, and the other node's handler returned an error
"""

from __future__ import annotations

from collections.abc import Mapping

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.peer.hello import Rejection

__all__ = ["PeerBusy", "PeerFailed", "PeerLost", "PeerRefused", "PeerUnreachable"]


class PeerFailed(Exception):
    """A call got no response; the subclass tells whether it may have been executed."""


class PeerUnreachable(PeerFailed):
    """The call was definitely not delivered, so it is safe to retry anywhere.

    Args:
        detail: a human-readable reason.
        rejection: set if either node rejected the handshake.
    """

    def __init__(self, detail: str, rejection: Rejection | None = None) -> None:
        super().__init__(detail)
        self.rejection = rejection


class PeerBusy(PeerUnreachable):
    """The call was not accepted, because this node or the peer is at its in-flight limit. It had no effect."""


class PeerLost(PeerFailed):
    """No response arrived, and it is unknown whether the call was executed."""


class PeerRefused(Exception):
    """The other node's handler returned an error.

    Args:
        code: an error code from spec/errors.yaml, possibly of a newer release.
        detail: a human-readable message.
        fields: the error's additional fields.
    """

    def __init__(self, code: str, detail: str, fields: Mapping[str, object]) -> None:
        super().__init__(f"{code}: {detail}")
        self.code = code
        self.detail = detail
        self.fields = dict(fields)

    def as_error(self) -> ThemisServerError | None:
        """Return it as the error that the handler raised; None if this release does not know the code."""
        try:
            code = ErrorCode(self.code)
        except ValueError:
            return None
        return ThemisServerError(code, self.detail, **self.fields)
