"""The stored form of audit events: one line of JSON each, which ends with a hash.

    {"time":…,"kind":…,"sequence":17,"previous":"HASH OF 16",…,"hash":"HASH"}

The hash is the SHA-256 of the line up to `,"hash"`. Fields may be added, with defaults.
"""

from __future__ import annotations

import hashlib
import re
from datetime import UTC, datetime
from typing import Final, Literal, TypeAlias, get_args
from urllib.parse import unquote

import msgspec

from themis_server._generated.models import AuditKind

LogName: TypeAlias = Literal["administration", "logins", "refusals", "data"]
LOGS: Final[tuple[LogName, ...]] = get_args(LogName)

_SUFFIX_BYTES: Final = len(b',"hash":""}') + 64
_COLLECTION: Final = re.compile(r"^(?:/namespaces/[^/]*/collections/|(?:/entity/)?urn:themis:[^:]*:[^:]*:)([^/:?]+)")
_COLLECTION_DETAILS: Final = ("collection", "into", "read", "written")
_NAMING_OPERATIONS: Final = ("createCollection", "renameCollection")


class Record(msgspec.Struct, frozen=True, omit_defaults=True):
    """An event; `AuditEvent` in the spec describes the fields. The chain sets `sequence` and `previous`."""

    time: datetime
    kind: AuditKind
    sequence: int = 0
    user: str = ""
    token_id: str = ""
    acting_for: str = ""
    acting_roles: tuple[str, ...] = ()
    acting_attributes: str = ""
    address: str = ""
    request_id: str = ""
    operation: str = ""
    namespace: str = ""
    namespace_created_ms: int | None = None
    """Of the `NamespaceId`; release 0.4 did not record it."""
    target: str = ""
    status: int = 0
    role: str = ""
    details: dict[str, str] = {}
    urns: tuple[str, ...] = ()
    kept_from: int = 0
    """In the notice of a rotation: the first event that was not deleted."""
    previous: str = ""
    hash: str = ""


_encode: Final = msgspec.json.Encoder().encode
_decode: Final = msgspec.json.Decoder(Record).decode


def time_of(unix_ms: int) -> datetime:
    """Return the time of a record."""
    return datetime.fromtimestamp(unix_ms / 1000, UTC)


def notice(time: datetime, message: str, kept_from: int = 0) -> Record:
    """Return an event about the log itself."""
    return Record(time, "notice", details={"message": message}, kept_from=kept_from)


def collections_of(record: Record) -> set[str]:
    """Return the collections that an event names."""
    keys = (*_COLLECTION_DETAILS, "name") if record.operation in _NAMING_OPERATIONS else _COLLECTION_DETAILS
    listed = {name for key in keys for name in record.details.get(key, "").split(", ") if name}
    return listed | {found[1] for text in (unquote(record.target), *record.urns) if (found := _COLLECTION.match(text))}


def encode_line(record: Record, sequence: int, previous: str) -> tuple[bytes, str]:
    """Return a record as the line that follows the hash `previous`, with its line break, and its own hash."""
    body = _encode(msgspec.structs.replace(record, sequence=sequence, previous=previous))[:-1]
    digest = hashlib.sha256(body).hexdigest()
    return b'%b,"hash":"%b"}\n' % (body, digest.encode()), digest


def decode_line(line: bytes) -> Record | None:
    """Return the record in a line; None if it is none."""
    try:
        record = _decode(line)
    except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError):
        return None
    return record if record.time.tzinfo is not None and 0 < record.sequence < 1 << 53 else None


def is_intact(line: bytes, record: Record) -> bool:
    """Whether a line, without its line break, has the hash that it states."""
    digest = hashlib.sha256(line[:-_SUFFIX_BYTES]).hexdigest()
    return record.hash == digest and line[-_SUFFIX_BYTES:] == b',"hash":"%b"}' % digest.encode()
