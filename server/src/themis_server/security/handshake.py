"""An in-memory TLS handshake, used to find certificate problems before any peer connects."""

from __future__ import annotations

import ssl
from typing import Any, Final

__all__ = ["handshake_in_memory"]

_STEPS_MAX: Final = 16


def handshake_in_memory(client: ssl.SSLContext, server: ssl.SSLContext, host: str | None = None) -> dict[str, Any]:
    """Run a handshake between two contexts; return the server's certificate in `getpeercert()` form.

    Args:
        client: Must verify the server.
        server: Presents a certificate.
        host: The host name for the client to verify, if it checks names.

    Raises ssl.SSLError if the handshake fails; SSLCertVerificationError if a certificate is the cause.
    """
    to_server, to_client = ssl.MemoryBIO(), ssl.MemoryBIO()
    ends = (
        client.wrap_bio(to_client, to_server, server_side=False, server_hostname=host),
        server.wrap_bio(to_server, to_client, server_side=True),
    )
    done: set[ssl.SSLObject] = set()
    for step in range(_STEPS_MAX):
        end = ends[step % 2]
        if end in done:
            continue
        try:
            end.do_handshake()
            done.add(end)
        except ssl.SSLWantReadError:
            continue
    if len(done) < len(ends):
        raise ssl.SSLError("the handshake did not complete")
    certificate = ends[0].getpeercert()
    assert certificate, "the client verifies"
    return certificate
