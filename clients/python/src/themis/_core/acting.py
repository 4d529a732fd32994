"""Acting for an end user: the header that names one, and the path prefix that makes older nodes refuse it."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from typing import Any, Final

from themis._codec.json_codec import encode_document
from themis.errors import ConfigurationError
from themis.transport.message import Endpoint

__all__ = ["acting_header", "acting_unsupported"]

_NOT_PRINTABLE: Final = re.compile(r"[^ -~]+")


def acting_header(namespace: str, role: str | Sequence[str], user: object, attributes: Mapping[str, Any]) -> str:
    """Return the value of `Themis-Act-As`: JSON in printable ASCII. Raises ConfigurationError or EncodingError."""
    roles: Any = [role] if isinstance(role, str) else role
    if not isinstance(roles, list | tuple) or not roles or not all(isinstance(one, str) for one in roles):  # pyright: ignore
        raise ConfigurationError(f"role must be the name of a role, or a list of at least one, not {role!r:.80}")
    if not isinstance(user, str) or not user:
        raise ConfigurationError(f"user must be a non-empty string, not {user!r:.80}")
    identity: dict[str, Any] = {"namespace": namespace, "roles": roles, "user": user, "attributes": attributes}
    text = encode_document(identity, "the end user").decode()
    return _NOT_PRINTABLE.sub(lambda found: json.dumps(found[0])[1:-1], text)


def acting_unsupported(endpoint: Endpoint) -> ConfigurationError:
    """Return the error for a node that does not know the path prefix."""
    return ConfigurationError(
        f"{endpoint.url} cannot act for an end user, and has refused the request: upgrade the cluster to release 0.8, "
        "and let any proxy forward the paths under /acting/"
    )
