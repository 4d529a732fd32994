"""What a transaction has read and written so far, collapsed to one operation per entity. It does no I/O."""

from __future__ import annotations

from typing import Final, Literal, NamedTuple

import msgspec

from themis.errors import ApiError, api_error
from themis.keys import Address
from themis.merge_patch import apply_patch, compose_patches
from themis.urn import Urn

__all__ = ["BYTES_MAX", "CHECKS_MAX", "WRITES_MAX", "Operation", "TransactionBuffer", "local_error"]

WRITES_MAX: Final = 10_000
CHECKS_MAX: Final = 10_000
BYTES_MAX: Final = 8 * 1024 * 1024


class Operation(NamedTuple):
    """One operation of a commit request."""

    urn: Urn
    encoded: bytes


class _Read(NamedTuple):
    """An entity as it was read. An absent one has version 0 and no document."""

    version: int
    document: bytes | None


class _Write(NamedTuple):
    op: Literal["put", "patch", "delete"]
    body: bytes = b""
    name: str = ""


class TransactionBuffer:
    """The read set and the write set of one attempt. A method that raises changes nothing."""

    __slots__ = ("_bytes", "_reads", "_writes")

    def __init__(self) -> None:
        self._reads: dict[Urn, _Read] = {}
        self._writes: dict[Urn, _Write] = {}
        self._bytes = 0

    def version(self, urn: Urn) -> int | None:
        """The version that was read: 0 if there was no entity, None if it was not read."""
        read = self._reads.get(urn)
        return None if read is None else read.version

    def knows(self, urn: Urn) -> bool:
        """Whether `document` can answer without a read."""
        return urn in self._reads or (urn in self._writes and not self.is_patched(urn))

    def is_patched(self, urn: Urn) -> bool:
        """Whether the write of the entity is a patch, which needs it to exist."""
        write = self._writes.get(urn)
        return write is not None and write.op == "patch"

    def check_room_to_read(self, count: int) -> None:
        """Raise TooLarge if, after so many more reads, no commit could validate them all."""
        if len(self._reads) + count > WRITES_MAX + CHECKS_MAX:
            raise _too_large(len(self._reads) + count, "entities read", WRITES_MAX + CHECKS_MAX)

    def record_read(self, urn: Urn, version: int, document: bytes | None) -> None:
        """Record a read. Of concurrent reads of one entity the first counts, so that reads are repeatable."""
        self._reads.setdefault(urn, _Read(version, document))

    def document(self, where: Address) -> bytes | None:
        """A known entity as the transaction sees it. Raises EntityNotFound if it was patched but does not exist."""
        write = self._writes.get(where.urn)
        if write is not None and write.op != "patch":
            return write.body or None
        stored = self._reads[where.urn].document
        if write is None:
            return stored
        if stored is None:
            raise _nothing_to_patch(where)
        return apply_patch(stored, write.body)

    def put(self, where: Address, document: bytes) -> None:
        """Replace any earlier write of the entity with a put."""
        earlier = self._writes.get(where.urn)
        self._store(where.urn, _Write("put", document, where.name or (earlier.name if earlier else "")))

    def delete(self, where: Address) -> None:
        """Replace any earlier write of the entity with a delete."""
        self._store(where.urn, _Write("delete"))

    def patch(self, where: Address, changes: bytes) -> bool:
        """Add a patch. Returns False if the entity must be read first; raises EntityNotFound."""
        earlier = self._writes.get(where.urn)
        current = None
        if self.knows(where.urn) and (current := self.document(where)) is None:
            raise _nothing_to_patch(where)
        if earlier is None:
            self._store(where.urn, _Write("patch", changes))
        elif earlier.op == "patch" and (composed := compose_patches(earlier.body, changes)) is not None:
            self._store(where.urn, _Write("patch", composed))
        elif current is not None:
            self.put(where, apply_patch(current, changes))
        else:
            return False
        return True

    def operations(self) -> list[Operation]:
        """The writes, then a check for each entity that was only read. Raises TooLarge."""
        checks = [self._operation(urn, None) for urn in self._reads if urn not in self._writes]
        if len(checks) > CHECKS_MAX:
            raise _too_large(len(checks), "entities read but not written", CHECKS_MAX)
        return [self._operation(urn, write) for urn, write in self._writes.items()] + checks

    def checks(self) -> list[Operation]:
        """A check for each entity that was read."""
        return [self._operation(urn, None) for urn in self._reads]

    def _store(self, urn: Urn, write: _Write) -> None:
        earlier = self._writes.get(urn)
        if earlier is None and len(self._writes) >= WRITES_MAX:
            raise _too_large(len(self._writes) + 1, "writes", WRITES_MAX)
        size = self._bytes + len(write.body) - (len(earlier.body) if earlier else 0)
        if size > BYTES_MAX:
            raise _too_large(size, "bytes of documents", BYTES_MAX)
        self._writes[urn], self._bytes = write, size

    def _operation(self, urn: Urn, write: _Write | None) -> Operation:
        version = self.version(urn)
        if write is None or (write.op == "delete" and version == 0):
            members = b'"op":"check"'
        else:
            members = b'"op":"%b"' % write.op.encode()
            members += b',"doc":%b' % write.body if write.body else b""
            members += b',"name":%b' % msgspec.json.encode(write.name) if write.name else b""
        condition = b"" if version is None else b',"if_match":%d' % version
        return Operation(urn, b'{"urn":"%b",%b%b}' % (str(urn).encode(), members, condition))


def local_error(status: int, code: str, title: str, detail: str, **members: object) -> ApiError:
    """The error that the server would respond with, for a problem found before the commit."""
    problem = {"code": code, "status": status, "title": title, "detail": detail, **members}
    return api_error(status, problem, attempts=0, request_id="-")


def _nothing_to_patch(where: Address) -> ApiError:
    return local_error(404, "entity_not_found", "Entity not found", f"{where.label} is patched, but does not exist.")


def _too_large(count: int, what: str, limit: int) -> ApiError:
    detail = f"The transaction has {count:,} {what} (limit {limit:,}); split it into smaller ones."
    return local_error(413, "transaction_too_large", "Transaction too large", detail, limit=limit)
