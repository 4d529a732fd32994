"""Turns the only write of a statement into one put, merge patch or delete (see `optimizer.direct_write`).

It covers only success. For invalid input, and after any refusal by the shard, the statement is evaluated again with a
`Writer`, so errors and `ignoreErrors` have one implementation.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Final

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.errors import QueryError
from themis_server.query.execution.new_keys import derived_key, random_uuid
from themis_server.query.execution.writer import Writer, target_key, without_system
from themis_server.query.planner.steps import Modify, ModifyOptions
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.writes.context import writing_store
from themis_server.query.writes.pending_write import Document, Row
from themis_server.query.writes.placeholders import first_placeholder, random_prefix
from themis_server.query.writes.tracking_store import TrackingStore
from themis_server.schema.keys import InvalidPrimaryKey
from themis_server.storage import exact_json
from themis_server.storage.writes import Write, WriteOp

_ABSENT: Final = (0,)
_PRESENT: Final = (-1,)
_REVISION: Final = re.compile(r"[1-9][0-9]{0,17}")


class NotDirectError(Exception):
    """With these values the write needs the stored document, or it fails."""


class DirectWrite(msgspec.Struct):
    """A write for the caller to make."""

    collection: Collection
    write: Write
    prefix: bytes = b""
    """Of the placeholder for its revision, if the rows may have one."""


def staged_writes(run: Run) -> list[DirectWrite]:
    """Return the list to which `write_document` adds its write."""
    return run.shared(DirectWrite, list)


def write_document(run: Run, step: Modify, row: Row, *, returns_rows: bool) -> Iterable[Row]:
    """Write one input row of a `Writer`, and return (old, new). It is direct unless the run has a write set."""
    if isinstance(store := run.unrestricted, TrackingStore) and store.writes is not None:
        writer = Writer(run, step.collection, step.options, returns_rows=returns_rows)
        rows = RowBuffer(run).extend([row])
        if step.kind == "insert":
            return writer.insert(rows)
        if step.kind == "remove":
            return writer.remove(rows, are_distinct=False)
        return writer.update(rows, are_distinct=False, replaces=step.kind == "replace")
    try:
        write, document = _prepare(run, step, row)
    except (QueryError, InvalidPrimaryKey):
        raise NotDirectError from None
    staged_writes(run).append(direct := DirectWrite(step.collection, write))
    run.stats.writes_executed += 1
    if not returns_rows:
        return ()
    return [(None, None if document is None else _new_document(run, direct, document))]


def _prepare(run: Run, step: Modify, row: Row) -> tuple[Write, Document | None]:
    collection, options, target = step.collection, step.options, row[0]
    if step.kind == "remove":
        return Write(WriteOp.DELETE, collection.id, target_key(target)[0], b"", _required_version(row, options)), None
    if row[-1].__class__ is not dict:
        raise NotDirectError
    document = without_system(row[-1])
    expect: tuple[int, ...] | None
    if step.kind == "insert":
        uuid, name = _new_key(run, collection, target) if target.get("_key") is None else target_key(target)
        expect = None if options.overwrite == "replace" and options.ignore_revisions else _ABSENT
    else:
        (uuid, name), expect = target_key(target), _required_version(row, options)
    if step.kind != "update":
        return Write(WriteOp.PUT, collection.id, uuid, exact_json.encode(document), expect, name=name), document
    if not _is_merge_patch(document, options):
        raise NotDirectError
    return Write(WriteOp.PATCH, collection.id, uuid, exact_json.encode(document), expect, name=name), {}


def _new_key(run: Run, collection: Collection, document: Document) -> tuple[bytes, str]:
    return derived_key(collection, document) or (random_uuid(run.key_random.getrandbits(128)), "")


def _required_version(row: Row, options: ModifyOptions) -> tuple[int, ...]:
    if options.ignore_revisions:
        return _PRESENT
    revisions = [one["_rev"] for one in row if one.__class__ is dict and one.get("_rev") is not None]
    if not revisions:
        return _PRESENT
    if revisions[0] != revisions[-1] or revisions[0].__class__ is not str or not _REVISION.fullmatch(revisions[0]):
        raise NotDirectError
    return (int(revisions[0]),)


def _is_merge_patch(change: Document, options: ModifyOptions) -> bool:
    """Whether RFC 7396, which removes nulls and merges objects, does what the options ask for."""
    for value in change.values():
        if value is None and options.keep_null:
            return False
        if value.__class__ is dict and not (options.merge_objects and _is_merge_patch(value, options)):
            return False
    return True


def _new_document(run: Run, direct: DirectWrite, document: Document) -> Document:
    collection, write = direct.collection, direct.write
    if not write.name and write.expect != _ABSENT:
        raise NotDirectError  # the document may have a name, which is its `_key`
    if collection.has_schema:
        (completed,) = writing_store(run).inspector.apply_schema(collection, [write], frozenset())
        if completed:
            direct.write, document = (
                msgspec.structs.replace(write, document=completed),
                exact_json.decode_object(completed),
            )
    prefix = random_prefix(run.key_random)
    direct.prefix, key = b"%d" % prefix, write.name or uuid_from_bytes(write.uuid)
    return {"_key": key, "_id": f"{collection.name}/{key}", "_rev": str(first_placeholder(prefix)), **document}
