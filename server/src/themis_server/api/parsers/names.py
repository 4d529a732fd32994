"""Validates entity names in requests and formats the Themis-Name header."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable, Sequence
from hashlib import sha1
from typing import Final
from urllib.parse import quote

from themis_server._generated.names import NAME_BYTES_MAX, InvalidName, normalized, uuid_of_name
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.schema.keys import UUID_NAMESPACE
from themis_server.storage import values
from themis_server.storage.placement import uuid_texts

_ORDINARY: Final = re.compile(r'(?!\.|[0-9a-fA-F-]{34,38}$)[^\x00-\x1f\x7f-\x9f/"\\]+')
"""Characters that are valid in a name, are not mistaken for a folder or a uuid, and need no escape in JSON."""
_NAMESPACE: Final = UUID_NAMESPACE.bytes
_SET_VERSION: Final = bytes([byte & 0x0F | 0x50 for byte in range(256)])
_SET_VARIANT: Final = bytes([byte & 0x3F | 0x80 for byte in range(256)])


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


def unusual_names(names: Sequence[str], urns: Sequence[str]) -> list[int]:
    """Return the indexes of the names that `validate_name` may change or reject, leaving out empty ones."""
    if not any(names):
        return []
    encoded = [name.encode() for name in names]
    return [
        at
        for at, (name, uuid) in enumerate(zip(names, _uuids_of(encoded), strict=True))
        if name
        and not (
            urns[at].endswith(uuid.decode())
            and len(encoded[at]) <= NAME_BYTES_MAX
            and _ORDINARY.fullmatch(name)
            and (name.isascii() or unicodedata.is_normalized("NFC", name))
        )
    ]


def _uuids_of(names: Sequence[bytes]) -> Iterable[bytes]:
    """Like `uuid_of_name`, for ordinary names (RFC 9562, section 5.5)."""
    packed, start = bytearray(), sha1(_NAMESPACE + b'["', usedforsecurity=False)
    for name in names:
        digest = start.copy()  # faster than creating one
        digest.update(name + b'"]')
        packed += digest.digest()[:16]
    packed[6::16] = packed[6::16].translate(_SET_VERSION)
    packed[8::16] = packed[8::16].translate(_SET_VARIANT)
    return uuid_texts(bytes(packed))


def name_header(stored: bytes) -> str:
    """Return the header line with the name of a stored entity; empty if it has none."""
    name = values.name_of(stored)
    return f"Themis-Name: {quote(name, safe='')}\r\n" if name else ""
