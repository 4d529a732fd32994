"""Connection URLs, and keeping their secrets out of messages."""

from __future__ import annotations

import re
from typing import Final
from urllib.parse import unquote

from themis_cli.files.errors import FileError

__all__ = ["SourceUrl", "is_url"]

_SCHEME: Final = re.compile(r"[A-Za-z][A-Za-z0-9+:_-]+://")
_PARTS: Final = re.compile(r"(?:[^:@/]*(?::(?P<password>[^@/]*))?@)?(?P<place>[^@?]*)(?:\?(?P<query>[^@]*))?")
_SECRET_PARAMETER: Final = re.compile(r"(?:password|secret|properties)=([^&]*)", re.IGNORECASE)


def is_url(argument: str) -> bool:
    """Whether an argument is a URL rather than a path."""
    return _SCHEME.match(argument) is not None


class SourceUrl:
    """A connection URL. Raises FileError.

    Attributes:
        address: All that follows the scheme, including credentials.
        label: The scheme, the hosts and the database.
    """

    def __init__(self, text: str) -> None:
        scheme, _, self.address = text.partition("://")
        self.scheme = scheme.lower()
        parts = _PARTS.fullmatch(self.address)
        # A driver would take a part of the password for the host, look it up, and quote it in its error.
        if parts is None or ("@" in self.address and "?" in self.address.partition("@")[0]):
            raise FileError(
                "The URL is ambiguous. In its user name, password and options, write @ as %40, / as %2F and ? as %3F."
            )
        self.label = f"{self.scheme}://{parts['place']}"
        secrets: list[str] = [parts["password"] or "", *_SECRET_PARAMETER.findall(parts["query"] or "")]
        self._secrets = sorted({*secrets, *map(unquote, secrets)} - {""}, key=len, reverse=True)

    def failure(self, error: Exception, remedy: str = "") -> FileError:
        """Translate an error of the driver, which may quote the URL."""
        message = str(error)
        for secret in self._secrets:
            message = message.replace(secret, "***")
        return FileError(" ".join(f"{self.label} cannot be read: {message} {remedy}".split()))
