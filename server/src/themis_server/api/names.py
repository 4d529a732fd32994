"""Validates entity names in requests and formats the Themis-Name header."""

from __future__ import annotations

from urllib.parse import quote

from themis_server._generated.names import InvalidName, normalized, uuid_of_name
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.storage import values


def validate_name(text: str, uuid: str) -> str:
    """Return a name in NFC; raise invalid_name if it is invalid or does not hash to `uuid` (lower case)."""
    name = normalized(text)
    try:
        found = uuid_of_name(name)
    except InvalidName as error:
        raise ThemisServerError(ErrorCode.INVALID_NAME, str(error)) from None
    if found != uuid:
        raise ThemisServerError(ErrorCode.INVALID_NAME, f"{name!r} does not match the uuid in the URN")
    return name


def name_header(stored: bytes) -> str:
    """Return the header line with the name of a stored entity; empty if it has none."""
    name = values.name_of(stored)
    return f"Themis-Name: {quote(name, safe='')}\r\n" if name else ""
