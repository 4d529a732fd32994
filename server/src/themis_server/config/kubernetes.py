"""Recognizes the service discovery variables that Kubernetes injects into containers.

A service named themis-http adds `THEMIS_HTTP_PORT=tcp://10.96.0.17:8080` and a dozen more variables that look like
settings but must be ignored.
"""

from __future__ import annotations

import re
from typing import Final

__all__ = ["service_of"]

_PROTOCOL: Final = "(?:TCP|UDP|SCTP)"
_NAMES: Final = re.compile(
    rf"(?P<service>[A-Z0-9_]+?)_(?:SERVICE_HOST|SERVICE_PORT(?:_[A-Z0-9_]+)?|PORT_[0-9]+_{_PROTOCOL}(?:_(?:PROTO|PORT|ADDR))?)"
)
_ADDRESS: Final = re.compile(r"(?:tcp|udp|sctp)://\S+:[0-9]+", re.IGNORECASE)


def service_of(variable: str, text: str) -> str | None:
    """Return the service that Kubernetes set `variable` for, or None if it did not."""
    named = _NAMES.fullmatch(variable)
    if named is not None:
        service = named["service"]
    elif variable.endswith("_PORT") and _ADDRESS.fullmatch(text.strip()):
        service = variable.removesuffix("_PORT")
    else:
        return None
    return service.lower().replace("_", "-")
