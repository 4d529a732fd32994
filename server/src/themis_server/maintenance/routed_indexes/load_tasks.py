"""The worker tasks that turn documents into sorted runs of claims or copies.

They decide nothing about uniqueness: a document with a duplicate value, or with too many, is left to the backfill.
"""

from __future__ import annotations

import unicodedata
from collections.abc import Iterable, Sequence
from itertools import chain, compress
from operator import itemgetter, ne
from typing import Any, Final, NamedTuple, TypeAlias

import msgspec

from themis_server._generated.names import looks_like_uuid
from themis_server._generated.placement import TokenTable
from themis_server.gateway.loading.entity_runs import ShardRun, write_stored
from themis_server.indexes.secondary.digests import digests_of
from themis_server.indexes.secondary.entries import Index
from themis_server.indexes.secondary.routes import Holder
from themis_server.query.indexing.copies import CopyExtractor
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.schema.backfill import AttributeBackfill
from themis_server.storage import attributes, exact_json, values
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

_Values: TypeAlias = tuple[list[Pair], Sequence[Sequence[Any]], list[Gap]]
"""The document of each value, a column for each field, and the documents with too many values."""


class _Entries(NamedTuple):
    """The uuid and the stored form of each entry, and the uuid of its document."""

    uuids: list[bytes]
    stored: list[bytes]
    sources: list[bytes]


_stored_of: Final = itemgetter(1)
_decode_rows: Final = msgspec.msgpack.Decoder(list[Pair]).decode
_decode_entries: Final = msgspec.msgpack.Decoder(_Entries).decode
_encode_json: Final = msgspec.json.Encoder().encode


class Extracted(NamedTuple):
    """The entries of some documents."""

    encoded: bytes
    """`_Entries`, which only workers decode."""
    entries: int
    gaps: Sequence[Gap] = ()
    spellings: Sequence[int] = ()


class BatchReport(NamedTuple):
    """How many runs a batch has, how many of its values are duplicates, and the documents that it leaves out."""

    runs: int
    duplicates: int
    gaps: list[Gap]


def extract_claims(
    index: Index, namespace: str, pages: Sequence[bytes], _: Workspace, *, backfill: AttributeBackfill | None = None
) -> Extracted:
    """Return the claims of the documents in some encoded pages."""
    rows = _sorted_rows(pages)
    if backfill is None and msgspec.structs.replace(index, stored=()).is_plain:
        holders, columns, gaps = _plain_values(index, rows)
    else:
        holders, columns, gaps = _derived_values(index, namespace, rows, backfill)
    sources, names = list(map(key_of, holders)), values.encoded_names(map(_stored_of, holders))
    claims = values.pack_unnamed(map(_encode_json, map(Holder, sources, map(bytes.decode, names))))
    encoded = msgspec.msgpack.encode(_Entries(digests_of(columns, index.is_legacy), claims, sources))
    return Extracted(encoded, len(claims), coalesce(gaps), list(map(spellings_of, columns)))


def _plain_values(index: Index, rows: list[Pair]) -> _Values:
    """Read top-level attributes by column, without decoding the rest of the documents."""
    names = list(dict.fromkeys(index.fields))
    texts = dict(zip(names, attributes.text_reader(names).scan().columns(map(_stored_of, rows)), strict=True))
    columns = [list(map(exact_json.decode_value, texts[name])) for name in index.fields]
    if index.sparse and any([None in column for column in columns]):
        is_indexed = [None not in parts for parts in zip(*columns, strict=True)]
        return list(compress(rows, is_indexed)), [list(compress(column, is_indexed)) for column in columns], []
    return rows, columns, []


def _derived_values(index: Index, namespace: str, rows: list[Pair], backfill: AttributeBackfill | None) -> _Values:
    field_values = EntryExtractor(index, namespace).field_values
    holders, claimed, gaps = list[Pair](), list[tuple[Any, ...]](), list[Gap]()
    for row in rows:
        parsed = exact_json.decode_value(values.document_of(row[1]))
        if backfill is not None and (parsed := backfill.indexed(parsed, index.fields)) is None:
            continue
        if (found := field_values(parsed)) is None:
            gaps.append((row[0], row[0]))
            continue
        claimed += found
        holders += [row] * len(found)
    return holders, list(zip(*claimed, strict=True)), gaps


def extract_copies(index: Index, namespace: str, pages: Sequence[bytes], _: Workspace) -> Extracted:
    """Return the copies of the documents in some encoded pages."""
    copy_of = CopyExtractor(index, namespace).copy_of
    copies = _Entries([], [], [])
    for uuid, stored in _sorted_rows(pages):
        version, name, at = values.parse_header(stored)
        if (copy := copy_of(uuid, stored[at:])) is not None:
            copies.uuids.append(copy.uuid)
            copies.stored.append(values.pack(0, copy.encode(version), name))
            copies.sources.append(uuid)
    return Extracted(msgspec.msgpack.encode(copies), len(copies.uuids))


def write_batch(
    batch: Sequence[bytes], hidden_id: int, table: TokenTable, prefix: str, workspace: Workspace
) -> list[tuple[ShardRun, BatchReport]]:
    """Write extracted entries as a run for each shard. Of equal values, the first document gets the claim."""
    kept, duplicates, gaps = dict[bytes, bytes](), set[bytes](), list[Gap]()
    for uuids, stored, sources in map(_decode_entries, batch):
        if (first := list(map(kept.setdefault, uuids, stored))) != stored:
            for uuid, source in compress(zip(uuids, sources, strict=True), map(ne, first, stored)):
                duplicates.add(uuid)
                gaps.append((source, source))
    runs = write_stored(kept, hidden_id, table, prefix, workspace)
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
    return sorted(chain.from_iterable(map(_decode_rows, pages)), key=key_of)
