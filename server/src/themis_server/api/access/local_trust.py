"""Decides who needs no credentials on a loopback port while access is not enforced: the node's user, and root.

Both can read the node's files anyway. A proxy that one of them runs speaks for others, so it gets no such trust.
"""

from __future__ import annotations

import os
from typing import Final

from themis_server.api.messages.proxies import PROXY_HEADERS
from themis_server.api.messages.request import Request
from themis_server.config import Http
from themis_server.portability import HAS_PROC, is_from_owner

_GET_TOKEN: Final = (
    "Have that user run `themis-admin user add NAME --no-password`, `themis-admin grant NAME writer --namespace "
    "default` and `themis-admin token create --user NAME`, and send the token (THEMIS_TOKEN, or Authorization: Bearer)"
)
_UNKNOWN_USERS: Final = (
    "this system does not tell the node which user connects, so everybody needs a token (THEMIS_TOKEN, or "
    "Authorization: Bearer); `themis-server reset-admin --data DIR` says how to log in"
)


class LocalTrust:
    """Tells the node's owner from other callers."""

    def __init__(self, http: Http) -> None:
        self._trusts_all = not http.trusts_only_owner
        self._proxy_headers = (*PROXY_HEADERS, *filter(None, [http.trusted_proxy_header]))

    def covers(self, request: Request) -> bool:
        """Whether the modes open and observe apply to a request."""
        origin = request.origin
        if origin.delegate is not None:
            return not origin.delegate.is_untrusted
        if self._trusts_all:
            return True
        if origin.is_owner is None:
            connection = None if request.transport is None else request.transport.get_extra_info("socket")
            origin.is_owner = connection is not None and is_from_owner(connection)
        return origin.is_owner and request.headers.keys().isdisjoint(self._proxy_headers)

    def refusal(self, request: Request) -> str:
        """Return why a request that it does not cover needs a token, and how to get one."""
        if not (request.origin.is_owner or HAS_PROC):
            return _UNKNOWN_USERS
        how = ", and not through a proxy" if request.origin.is_owner else ""
        return f"without a token, only the node's user (uid {os.geteuid()}) and root get in{how}. {_GET_TOKEN}"
