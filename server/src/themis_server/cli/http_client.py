"""How the commands use httpx. Import this module lazily: a node's start must not load httpx."""

from __future__ import annotations

import ssl

import httpx


def http_client(context: ssl.SSLContext | None, timeout_s: float) -> httpx.Client:
    """Return a client that ignores proxy variables and follows no redirect. https:// needs a context."""
    return httpx.Client(
        verify=context or ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT),  # trusts nobody, and loads no CA bundle
        timeout=timeout_s,
        trust_env=False,
        headers={"Accept-Encoding": "identity"},
    )


def cause_of(error: httpx.TransportError) -> Exception:
    """Return the error of the socket or of TLS behind one of httpx, if there is one."""
    if isinstance(error, httpx.RemoteProtocolError) and "disconnected" in str(error):
        return ConnectionResetError(str(error))
    # The cause is an error of httpcore, which holds the original.
    arguments = error.__cause__.args if error.__cause__ else ()
    return arguments[0] if arguments and isinstance(arguments[0], OSError) else error
