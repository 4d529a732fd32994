"""What a transaction has read and written so far: its steps, and the net write of each entity. It does no I/O."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final, Literal, NamedTuple, TypeAlias

import msgspec

from themis._codec.merge_patch import apply_patch, compose_patches
from themis._codec.writer_schema import replacing
from themis._flows.keys import Address
from themis._flows.named_errors import local_error
from themis._generated.models import TransactionRetry
from themis.errors import ApiError
from themis.urn import Urn, UrnPrefix

__all__ = [
    "BYTES_MAX",
    "CHECKS_MAX",
    "WRITES_MAX",
    "CascadeTiming",
    "Operation",
    "StatementWrite",
    "TransactionBuffer",
    "operation_members",
]

CascadeTiming: TypeAlias = Literal["immediate", "deferred"]
"""When the deletes of a transaction cascade: each at its step, or all at the commit."""

WRITES_MAX: Final = 10_000
CHECKS_MAX: Final = 10_000
_OPERATIONS_MAX: Final = WRITES_MAX + CHECKS_MAX
BYTES_MAX: Final = 8 * 1024 * 1024


class Operation(NamedTuple):
    """One operation of a commit request."""

    urn: Urn
    encoded: bytes
    writer_schema: str | None = None


class StatementWrite(msgspec.Struct, frozen=True):
    """A write that a statement asks for. Its document stays encoded, so that no number is rounded."""

    op: Literal["put", "delete"]
    urn: str
    doc: msgspec.Raw = msgspec.Raw()
    name: str = ""
    is_update: bool = False


class _Read(NamedTuple):
    """An entity as it was read. An absent one has version 0 and no document."""

    version: int
    document: bytes | None


class _Write(NamedTuple):
    """A write. Only the server can merge a typed put with what is there, so a net write may be a chain.

    `merges`: the result may have more than the transaction has written. `earlier`: the write that it applies to.
    """

    op: Literal["put", "patch", "delete"]
    body: bytes = b""
    name: str = ""
    is_update: bool = False
    writer_schema: str | None = None
    merges: bool = False
    earlier: _Write | None = None

    def chain(self) -> list[_Write]:
        writes: list[_Write] = [self]
        while writes[-1].earlier is not None:
            writes.append(writes[-1].earlier)
        return writes[::-1]


class TransactionBuffer:
    """The read set and the write set of one attempt. A method that raises changes nothing."""

    __slots__ = (
        "_bytes",
        "_cached",
        "_depends_on_order",
        "_has_delete",
        "_is_deferred",
        "_names",
        "_reads",
        "_step_bytes",
        "_steps",
        "_writes",
        "may_hide_cascades",
        "read_count",
        "statement_reads",
    )

    def __init__(self, cascades: CascadeTiming = "immediate") -> None:
        self._is_deferred = cascades == "deferred"
        self._reads: dict[Urn, _Read] = {}
        self._writes: dict[Urn, _Write] = {}
        self._bytes = 0
        self._names: dict[Urn, str] = {}
        self._steps: list[tuple[Urn, _Write]] = []
        """The writes as they were made, until they exceed the limits of a request."""
        self._step_bytes = 0
        self._cached: tuple[str, int] | None = None
        """The name under which a node has cached the first steps, and their number."""
        self._has_delete = False
        self.may_hide_cascades = False
        """Whether there was a delete since the server was last asked for the cascades."""
        self._depends_on_order = False
        """Whether cascades or defaults could give the steps another effect than the net writes."""
        self.statement_reads: dict[str, None] = {}
        """What statements have read, in the server's opaque form."""
        self.read_count = 0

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
        return write is not None and write.op == "patch" and write.earlier is None

    def is_merged(self, urn: Urn, writer_schema: str | None) -> bool:
        """Whether a reader of some type may see more of an entity than `document` has."""
        write = self._writes.get(urn)
        return write is not None and write.merges and (write.op, write.writer_schema) != ("put", writer_schema)

    def chained(self) -> list[Address]:
        """The entities whose net write is a chain."""
        return [Address(urn, self._names.get(urn, "")) for urn, write in self._writes.items() if write.earlier]

    def excerpt(self, wanted: Iterable[Address]) -> TransactionBuffer:
        """A buffer with only the net writes of some entities, for a statement that reads those."""
        other = TransactionBuffer()
        other.read_count = self.read_count
        for where in wanted:
            if where.urn in self._reads:
                other._reads[where.urn] = self._reads[where.urn]
            for write in self._writes[where.urn].chain() if where.urn in self._writes else ():
                other._append(where, write, write)
        return other

    def flatten(self, where: Address, document: bytes) -> None:
        """Replace a chain with a put of its result."""
        write = self._put(where, document)._replace(is_update=self._writes[where.urn].is_update)
        self._check_room_to_write({where.urn: write})
        self._bytes += len(document) - len(self._writes[where.urn].body)
        self._writes[where.urn] = write

    def check_room_to_read(self, count: int) -> None:
        """Raise TooLarge if, after so many more reads, no commit could validate them all."""
        if len(self._reads) + count > WRITES_MAX + CHECKS_MAX:
            raise _too_large(len(self._reads) + count, "entities read", WRITES_MAX + CHECKS_MAX)

    def record_read(self, urn: Urn, version: int, document: bytes | None) -> None:
        """Record a read. Of concurrent reads of one entity the first counts, so that reads are repeatable."""
        self._reads.setdefault(urn, _Read(version, document))

    def record_statement_reads(self, reads: str | None, read_count: int) -> None:
        """Record what a statement has read."""
        if reads is not None:
            self.statement_reads[reads] = None
        self.read_count = read_count

    def record_statement_writes(self, given: Sequence[StatementWrite]) -> None:
        """Add all writes of a statement, or raise TooLarge."""
        steps = [(Urn.parse(one.urn), _Write(one.op, bytes(one.doc), one.name, one.is_update)) for one in given]
        self._check_room_to_write(dict(steps))
        for urn, write in steps:
            self._append(Address(urn, write.name), write, write)

    def record_cascade(self, urn: Urn, version: int) -> None:
        """Record that the steps so far remove an entity, provided that it keeps its version."""
        self._reads[urn] = _Read(self._reads.get(urn, _Read(version, None)).version, None)
        if urn in self._writes:
            self._bytes -= len(self._writes[urn].body)
            self._writes[urn] = _Write("delete")

    def change_model(self, namespace: str, collection: str, model: str) -> bool:
        """Give a missing collection another model. Returns False if a document was already written to it."""

        def moved(urn: Urn) -> Urn:
            is_inside = (urn.namespace, urn.collection) == (namespace, collection)
            return Urn.parse(UrnPrefix(model, namespace, collection).text + urn.uuid) if is_inside else urn

        if any(write.body and moved(urn) != urn for urn, write in (*self._steps, *self._writes.items())):
            return False
        self._reads = {moved(urn): read for urn, read in self._reads.items()}
        self._writes = {moved(urn): write for urn, write in self._writes.items()}
        self._names = {moved(urn): name for urn, name in self._names.items()}
        self._steps, self._cached = [(moved(urn), step) for urn, step in self._steps], None
        return True

    def document(self, where: Address) -> bytes | None:
        """A known entity as the transaction sees it. Raises EntityNotFound if it was patched but does not exist."""
        self._remember(where)
        return self._result(where, self._writes.get(where.urn))

    def _result(self, where: Address, write: _Write | None) -> bytes | None:
        if write is None:
            return self._reads[where.urn].document
        if write.op != "patch":
            return write.body or None
        if (stored := self._result(where, write.earlier)) is None:
            raise _nothing_to_patch(where)
        return apply_patch(stored, write.body)

    def put(self, where: Address, document: bytes, writer_schema: str | None = None, *, is_new: bool = False) -> None:
        """Add a put, which replaces any earlier write of the entity unless it is typed. `is_new`: nothing is there."""
        put, earlier = self._put(where, document), self._writes.get(where.urn)
        if writer_schema is None:
            self._store(where, put)
            return
        step = put._replace(writer_schema=writer_schema)
        if earlier is None:
            self._store(where, step._replace(merges=not is_new and self.version(where.urn) != 0))
        elif earlier.op == "delete":
            self._store(where, step._replace(writer_schema=replacing(writer_schema)))
        elif earlier.op == "put" and earlier.writer_schema in (writer_schema, replacing(writer_schema)):
            self._store(where, earlier._replace(body=document, name=put.name), step)
        else:
            self._store(where, step._replace(merges=True, earlier=earlier), step)

    def delete(self, where: Address) -> None:
        """Replace any earlier write of the entity with a delete."""
        self._store(where, _Write("delete"))

    def patch(self, where: Address, changes: bytes) -> bool:
        """Add a patch. Returns False if the entity must be read first; raises EntityNotFound."""
        earlier = self._writes.get(where.urn)
        current, step = None, _Write("patch", changes)
        if self.knows(where.urn) and (current := self.document(where)) is None:
            raise _nothing_to_patch(where)
        if earlier is None:
            self._store(where, step)
        elif earlier.op == "patch" and (composed := compose_patches(earlier.body, changes)) is not None:
            self._store(where, earlier._replace(body=composed), step)
        elif earlier.merges or earlier.writer_schema is not None:
            self._store(where, step._replace(merges=True, earlier=earlier), step)
        elif current is not None:
            self._store(where, self._put(where, apply_patch(current, changes)), step)
        else:
            return False
        return True

    def operations(self) -> list[Operation]:
        """The writes, then a check for each entity that was only read. Raises TooLarge."""
        checks = [self._operation(urn, None) for urn in self._reads if urn not in self._writes]
        if len(checks) > CHECKS_MAX:
            raise _too_large(len(checks), "entities read but not written", CHECKS_MAX)
        return [self._operation(urn, write) for urn, write in self._writes.items()] + checks

    @property
    def mode(self) -> Literal["sequential", "collapsed"] | None:
        """The mode of the commit: `steps` are sent as sequential, `operations` otherwise."""
        if not self._depends_on_order or self._is_deferred:
            return None
        count = len(self._steps) + len(self._reads.keys() - self._writes.keys())
        if count > _OPERATIONS_MAX or self._step_bytes > BYTES_MAX:
            return "collapsed"
        return "sequential"

    def steps(self) -> list[Operation]:
        """Every write in the order made, then a check for each entity that was only read."""
        checks = [self._operation(urn, None) for urn in self._reads if urn not in self._writes]
        return [self._operation(urn, step) for urn, step in self._steps] + checks

    def writes(self) -> tuple[str | None, list[Operation]]:
        """The writes that a statement must see: the name of those that a node has cached, and the others."""
        if self._is_deferred and self._depends_on_order:
            deletes_last = sorted(self._writes.items(), key=lambda each: each[1].op == "delete")
            return None, [self._operation(urn, write) for urn, last in deletes_last for write in last.chain()]
        if len(self._steps) > _OPERATIONS_MAX or self._step_bytes > BYTES_MAX:
            return None, [self._operation(urn, write) for urn, last in self._writes.items() for write in last.chain()]
        write_set, count = self._cached or (None, 0)
        return write_set, [self._operation(urn, step) for urn, step in self._steps[count:]]

    def record_write_set(self, write_set: str | None) -> None:
        """Record the name under which a node has cached all writes so far, or that none has."""
        self._cached = None if write_set is None else (write_set, len(self._steps))

    @property
    def first_written(self) -> Urn | None:
        """The entity of the first write. Statements are routed by it, so that they reach the node with the cache."""
        return next(iter(self._writes), None)

    @property
    def has_writes(self) -> bool:
        """Whether anything was written."""
        return bool(self._writes)

    @property
    def may_be_inconsistent(self) -> bool:
        """Whether the reads may have straddled another transaction's commit, which one read by key cannot."""
        return len(self._reads) > 1 or bool(self.statement_reads)

    def footprint(self, conflicts: int, duration_ms: int) -> TransactionRetry:
        """The request to reserve all that was read and written."""
        read, written = [str(urn) for urn in self._reads], [str(urn) for urn in self._writes]
        reads = list(self.statement_reads)
        return TransactionRetry(conflicts=conflicts, duration_ms=duration_ms, read=read, written=written, reads=reads)

    def address(self, urn: object) -> Address | None:
        """The entity with the URN that an error gives, if the transaction knows it by a name."""
        return next((Address(each, name) for each, name in self._names.items() if str(each) == urn), None)

    def checks(self) -> list[Operation]:
        """A check for each entity that was read."""
        return [self._operation(urn, None) for urn in self._reads]

    def _remember(self, where: Address) -> None:
        if where.name:
            self._names[where.urn] = where.name

    def _put(self, where: Address, document: bytes) -> _Write:
        earlier = self._writes.get(where.urn)
        return _Write("put", document, where.name or (earlier.name if earlier else ""))

    def _store(self, where: Address, write: _Write, step: _Write | None = None) -> None:
        """Set the net write of an entity; `step` is the write that was made, if it is another."""
        self._check_room_to_write({where.urn: write})
        self._append(where, write, step or write)

    def _check_room_to_write(self, writes: dict[Urn, _Write]) -> None:
        replaced = [len(self._writes[urn].body) for urn in writes if urn in self._writes]
        if (count := len(self._writes) + len(writes) - len(replaced)) > WRITES_MAX:
            raise _too_large(count, "writes", WRITES_MAX)
        if (size := self._bytes + sum([len(write.body) for write in writes.values()]) - sum(replaced)) > BYTES_MAX:
            raise _too_large(size, "bytes of documents", BYTES_MAX)

    def _append(self, where: Address, write: _Write, step: _Write) -> None:
        urn = where.urn
        earlier = self._writes.get(urn)
        self._writes[urn] = write
        self._bytes += len(write.body) - (len(earlier.body) if earlier else 0)
        self._remember(where)
        if len(self._steps) <= _OPERATIONS_MAX and self._step_bytes <= BYTES_MAX:
            self._steps.append((urn, step))
        self._step_bytes += len(step.body)
        self.may_hide_cascades |= step.op == "delete" and not self._is_deferred
        self._has_delete |= step.op == "delete"
        if (self._has_delete and self._step_bytes > 0) or (step.op == "patch" and earlier is not None) or write.earlier:
            self._depends_on_order = True

    def _operation(self, urn: Urn, write: _Write | None) -> Operation:
        version = self.version(urn)
        if write is None or (write.op == "delete" and version == 0 and not self._depends_on_order):
            members = b'"op":"check"'
        else:
            members = b'"op":"%b"' % write.op.encode()
            members += b',"doc":%b' % write.body if write.body else b""
            members += b',"name":%b' % msgspec.json.encode(write.name) if write.name else b""
            members += b',"is_update":true' if write.is_update else b""
        condition = b"" if version is None else b',"if_match":%d' % version
        encoded = b'{"urn":"%b",%b%b}' % (str(urn).encode(), members, condition)
        return Operation(urn, encoded, None if write is None else write.writer_schema)


def operation_members(operations: Sequence[Operation]) -> dict[str, object]:
    """The members of a request for its operations, and for their writer schemas."""
    places: dict[str, int] = {}
    encoded = [
        one.encoded
        if one.writer_schema is None
        else b'%b,"writer_schema":%d}' % (one.encoded[:-1], places.setdefault(one.writer_schema, len(places)))
        for one in operations
    ]
    members: dict[str, object] = {"operations": list(map(msgspec.Raw, encoded))}
    return members | {"writer_schemas": [msgspec.Raw(one.encode()) for one in places]} if places else members


def _nothing_to_patch(where: Address) -> ApiError:
    return local_error(404, "entity_not_found", "Entity not found", f"{where.label} is patched, but does not exist.")


def _too_large(count: int, what: str, limit: int) -> ApiError:
    detail = f"The transaction has {count:,} {what} (limit {limit:,}); split it into smaller ones."
    return local_error(413, "transaction_too_large", "Transaction too large", detail, limit=limit)
