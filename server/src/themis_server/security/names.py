"""The identity of a certificate's holder: one URI among its subject alternative names.

    themis://CLUSTER/node/NODE_ID      a node; accepted on the peer port
    themis://CLUSTER/client/NAME       a client of the HTTP port; not accepted on the peer port

Nodes are identified by these URIs and not by host names: addresses may change or be shared, and control of DNS must not
grant cluster membership.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final, Literal, NamedTuple, TypeAlias

from themis_server._generated.patterns import USER_NAME
from themis_server.ids import machine_of

__all__ = ["CertificateName", "InvalidName", "Kind", "certificate_name", "parse_uri"]

Kind: TypeAlias = Literal["node", "client"]

_PART: Final = r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}"
_URI: Final = re.compile(rf"themis://({_PART})/(node(?=/{_PART}\Z)|client)/({USER_NAME})", re.ASCII)
_PART_ONLY: Final = re.compile(_PART, re.ASCII)
_SCHEME: Final = "themis:"


class InvalidName(ValueError):
    """A certificate does not identify exactly one holder, or a name is not valid in a certificate."""


class CertificateName(NamedTuple):
    """The holder of a certificate; `name` is a node id or a client name."""

    cluster: str
    kind: Kind
    name: str

    @property
    def uri(self) -> str:
        """The subject alternative name."""
        return f"themis://{self.cluster}/{self.kind}/{self.name}"

    def covers(self, cluster: str, node_id: str) -> bool:
        """Return whether a node may present this name: its own, or that of its machine."""
        return (self.cluster, self.kind) == (cluster, "node") and self.name in (node_id, machine_of(node_id))

    def checked(self) -> CertificateName:
        """Return this name; raises InvalidName unless its parts are valid names of a cluster, node or user."""
        is_user = self.kind == "client" and re.fullmatch(USER_NAME, self.name)
        for part in (self.cluster,) if is_user else (self.cluster, self.name):
            if not _PART_ONLY.fullmatch(part):
                raise InvalidName(
                    f"{part!r} cannot be named in a certificate: letters, digits, '_', '.', '-', 63 at most"
                )
        return self


def parse_uri(uri: str) -> CertificateName:
    """Read a subject alternative name. Raises InvalidName for anything else than the two forms above."""
    match = _URI.fullmatch(uri)
    if match is None:
        raise InvalidName(f"{uri[:200]!r} does not name a node or a client of a cluster")
    return CertificateName(match[1], "node" if match[2] == "node" else "client", match[3])


def certificate_name(certificate: Mapping[str, object]) -> CertificateName:
    """Return the holder of a certificate.

    Args:
        certificate: The result of `ssl.SSLSocket.getpeercert()` after the chain was verified.

    Raises InvalidName unless the certificate has exactly one name with the scheme `themis`.
    """
    names = certificate.get("subjectAltName", ())
    assert isinstance(names, tuple)
    uris = [value for kind, value in names if kind == "URI" and value.lower().startswith(_SCHEME)]
    if len(uris) != 1:
        raise InvalidName(f"the certificate has {len(uris)} names of the form themis://CLUSTER/node/NODE, not one")
    return parse_uri(uris[0])
