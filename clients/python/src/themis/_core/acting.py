"""Acting for an end user: the header that names one, and the path prefix that makes older nodes refuse it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import msgspec

from themis._codec.json_codec import ascii_json, decode_document, encode_document
from themis.errors import ConfigurationError
from themis.transport.message import Endpoint

__all__ = ["acting_header", "acting_unsupported", "end_user", "is_same_identity"]


def acting_header(namespace: str, role: str | Sequence[str], user: object, attributes: Mapping[str, Any]) -> str:
    """Return the value of `Themis-Act-As`: JSON in printable ASCII. Raises ConfigurationError or EncodingError."""
    roles: Any = [role] if isinstance(role, str) else role
    if not isinstance(roles, list | tuple) or not roles or not all(isinstance(one, str) for one in roles):  # pyright: ignore
        raise ConfigurationError(f"role must be the name of a role, or a list of at least one, not {role!r:.80}")
    if not isinstance(user, str) or not user:
        raise ConfigurationError(f"user must be a non-empty string, not {user!r:.80}")
    identity: dict[str, Any] = {"namespace": namespace, "roles": roles, "user": user, "attributes": attributes}
    return ascii_json(encode_document(identity, "the end user"))


def is_same_identity(one: str | None, other: str | None) -> bool:
    """Whether two headers name the same end user, roles and attributes, in whatever order. None is the client's own."""
    return one == other or (one is not None and other is not None and _canonical(one) == _canonical(other))


def _canonical(header: str) -> bytes:
    identity = decode_document(header.encode(), msgspec.Raw)
    return msgspec.json.encode({**identity, "roles": sorted(set(identity["roles"]))}, order="sorted")


def end_user(header: str) -> str:
    """Return the name of the end user."""
    return str(decode_document(header.encode())["user"])


def acting_unsupported(endpoint: Endpoint) -> ConfigurationError:
    """Return the error for a node that does not know the path prefix."""
    return ConfigurationError(
        f"{endpoint.url} cannot act for an end user, and has refused the request: upgrade the cluster to release 0.8, "
        "and let any proxy forward the paths under /acting/"
    )
