"""The worker tasks that turn documents into sorted runs of claims or copies.

They decide nothing about uniqueness: a document with a duplicate value, or with too many, is left to the backfill.
"""

from __future__ import annotations

import unicodedata
from collections.abc import Iterable, Sequence
from typing import Any, Final, NamedTuple, TypeAlias

import msgspec

from themis_server._generated.names import looks_like_uuid
from themis_server._generated.placement import TokenTable
from themis_server.gateway.loading.entity_runs import Entity, ShardRun, write_runs
from themis_server.indexes.secondary.digests import digest_of
from themis_server.indexes.secondary.entries import Index
from themis_server.indexes.secondary.routes import Holder
from themis_server.query.indexing.copies import CopyExtractor
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.schema.backfill import Backfill
from themis_server.storage import exact_json, values
from themis_server.storage.pages import Pair
from themis_server.storage.references import UUID_CHARACTERS
from themis_server.storage.runs.pages import key_of
from themis_server.storage.runs.workspace import Workspace

Gap: TypeAlias = tuple[bytes, bytes]
"""A range of document uuids, with both ends."""
EVERYTHING: Final[Gap] = (bytes(16), b"\xff" * 16)
GAPS_MAX: Final = 256

_NUMBER, _NAME, _UUID = 1, 2, 4
_IRREGULAR: Final = _NAME | _UUID

_decode_rows: Final = msgspec.msgpack.Decoder(list[Pair]).decode
_decode_entries: Final = msgspec.msgpack.Decoder(tuple[list[Entity], list[bytes]]).decode
_encode_json: Final = msgspec.json.Encoder().encode


class Extracted(NamedTuple):
    """The entries of some documents."""

    encoded: bytes
    """The entries, and the uuid of each one's document. Only workers decode them."""
    entries: int
    gaps: Sequence[Gap] = ()
    spellings: Sequence[int] = ()


class BatchReport(NamedTuple):
    """How many runs a batch has, how many of its values are duplicates, and the documents that it leaves out."""

    runs: int
    duplicates: int
    gaps: list[Gap]


def extract_claims(
    index: Index, namespace: str, pages: Sequence[bytes], _: Workspace, *, backfill: Backfill | None = None
) -> Extracted:
    """Return the claims of the documents in some encoded pages."""
    field_values = EntryExtractor(index, namespace).field_values
    claims, sources, claimed, gaps = list[Entity](), list[bytes](), list[tuple[Any, ...]](), list[Gap]()
    for uuid, name, document in values.unpack_all(_sorted_rows(pages)):
        parsed = exact_json.decode_value(document)
        if backfill is not None and (parsed := backfill.indexed(parsed, index.fields)) is None:
            continue
        if (found := field_values(parsed)) is None:
            gaps.append((uuid, uuid))
            continue
        claimed += found
        for parts in found:
            claims.append((digest_of(parts, index.is_legacy), "", _encode_json(Holder(uuid, name))))
            sources.append(uuid)
    spellings = list(map(spellings_of, zip(*claimed, strict=True)))
    return Extracted(msgspec.msgpack.encode((claims, sources)), len(claims), coalesce(gaps), spellings)


def extract_copies(index: Index, namespace: str, pages: Sequence[bytes], _: Workspace) -> Extracted:
    """Return the copies of the documents in some encoded pages."""
    copy_of = CopyExtractor(index, namespace).copy_of
    copies, sources = list[Entity](), list[bytes]()
    for uuid, stored in _sorted_rows(pages):
        version, name, at = values.parse_header(stored)
        if (copy := copy_of(uuid, stored[at:])) is not None:
            copies.append((copy.uuid, name, copy.encode(version)))
            sources.append(uuid)
    return Extracted(msgspec.msgpack.encode((copies, sources)), len(copies))


def write_batch(
    batch: Sequence[bytes], hidden_id: int, table: TokenTable, prefix: str, workspace: Workspace
) -> list[tuple[ShardRun, BatchReport]]:
    """Write extracted entries as a run for each shard. Of equal values, the first document gets the claim."""
    kept, duplicates, gaps = dict[bytes, Entity](), set[bytes](), list[Gap]()
    for entries, sources in map(_decode_entries, batch):
        for entry, source in zip(entries, sources, strict=True):
            if kept.setdefault(entry[0], entry) != entry:
                duplicates.add(entry[0])
                gaps.append((source, source))
    runs = write_runs(lambda: [list(kept.values())], hidden_id, table, prefix, workspace)
    report = BatchReport(len(runs), len(duplicates), coalesce(gaps))
    return [(run, report) for run in runs]


def spellings_of(column: Iterable[Any]) -> int:
    """Return a bit for each way in which some values would spell a key. With one way, none is an alias of another."""
    found = 0
    for value in column:
        if value.__class__ is not str:
            found |= 0 if value is None else _NUMBER
        elif len(value) == UUID_CHARACTERS and looks_like_uuid(value):
            found |= _UUID if value == value.lower() else _IRREGULAR
        else:
            found |= _NAME if unicodedata.is_normalized("NFC", value) else _IRREGULAR
    return found


def coalesce(gaps: Iterable[Gap]) -> list[Gap]:
    """Return at most `GAPS_MAX` sorted, disjoint ranges that cover some gaps, by joining the closest."""
    merged: list[Gap] = []
    for first, last in sorted(gaps):
        if merged and first <= merged[-1][1]:
            merged[-1] = merged[-1][0], max(merged[-1][1], last)
        else:
            merged.append((first, last))
    if len(merged) <= GAPS_MAX:
        return merged
    widest = sorted(
        range(1, len(merged)), key=lambda n: int.from_bytes(merged[n - 1][1]) - int.from_bytes(merged[n][0])
    )
    cuts = sorted(widest[: GAPS_MAX - 1])
    return [(merged[start][0], merged[end - 1][1]) for start, end in zip([0, *cuts], [*cuts, len(merged)], strict=True)]


def _sorted_rows(pages: Sequence[bytes]) -> list[Pair]:
    return sorted([row for page in pages for row in _decode_rows(page)], key=key_of)
