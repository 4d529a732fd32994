"""Reads documents as chunks of some thousand rows."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from itertools import chain
from typing import Final, NamedTuple

import msgspec
import pyarrow as pa

from themis_server.indexes.segments import KEY_BYTES
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import Pair, bytes_of
from themis_server.storage.references import EDGE_ENDPOINTS, canonical_reference
from themis_server.storage.values import unpack_all
from themis_server.worker.tables.cells import Cells, DenseSplitter, members_of, split_sparse
from themis_server.worker.tables.column_types import Array

KEY, NAME, REST, TIME = "key", "name", "rest", "time"
"""The fixed columns of files. An edge also has its `EDGE_ENDPOINTS` there, in canonical form."""

_CHUNK_ROWS: Final = 16_384
_CHUNK_BYTES: Final = 4 << 20
_PIECE_BYTES: Final = _CHUNK_BYTES // 4
_COUNTED_MAX: Final = 200_000
"""Beyond this many attributes, the rarer half is forgotten."""
_NO_PREFIX: Final = bytes(KEY_BYTES - UUID_BYTES)
_encode: Final = msgspec.json.Encoder().encode


class Chunk(NamedTuple):
    """Some rows."""

    size: int
    fixed: dict[str, Array]
    cells: dict[str, Cells]


def with_keys(pages: Iterable[Sequence[Pair]]) -> Iterator[Sequence[Pair]]:
    """Give uuids the length of storage keys."""
    return ([(_NO_PREFIX + uuid, stored) for uuid, stored in page] for page in pages)


class Documents:
    """Rows that can be read again and again, from pages of storage keys and stored forms."""

    def __init__(self, scan: Callable[[], Iterable[Sequence[Pair]]], edges_of: str | None) -> None:
        """`edges_of` is the namespace of a collection of edges."""
        self._scan = scan
        self._edges_of = edges_of

    def schema(self, *, has_rest: bool) -> Mapping[str, pa.DataType]:
        """Return the fixed columns."""
        texts = [NAME, *(() if self._edges_of is None else EDGE_ENDPOINTS), *([REST] if has_rest else [])]
        return {KEY: pa.binary(KEY_BYTES)} | dict.fromkeys(texts, pa.string())

    def chunks(self, chosen: Set[str] | None) -> Iterator[Chunk]:
        """Yield all rows. If some attributes are `chosen`, the others go to the column `REST`."""
        dense = DenseSplitter()
        for keys, names, pages in self._batches():
            fixed: dict[str, Array] = {
                KEY: pa.Array.from_buffers(pa.binary(KEY_BYTES), len(keys), [None, pa.py_buffer(b"".join(keys))]),
                NAME: pa.array(names, pa.string()),
            }
            cells = dense.split(pages) if chosen is None else None
            if cells is None:
                cells = split_sparse(pages, chosen)
            if chosen is not None:
                others = [{name: one[name] for name in one if name not in chosen} for one in members_of(pages)]
                fixed[REST] = pa.array([_encode(one) if one else None for one in others], pa.string())
            if self._edges_of is not None:
                fixed |= {end: _references(cells.get(end), len(keys), self._edges_of) for end in EDGE_ENDPOINTS}
            yield Chunk(len(keys), fixed, cells)

    def count_attributes(self) -> tuple[int, Counter[str]]:
        """Return the number of rows, and how many have each attribute."""
        rows, counts = 0, Counter[str]()
        for keys, _, pages in self._batches():
            rows += len(keys)
            counts.update(chain.from_iterable(members_of(pages)))
            if len(counts) > _COUNTED_MAX:
                counts = Counter(dict(counts.most_common(_COUNTED_MAX // 2)))
        if self._edges_of is not None:  # they must be among the chosen ones, however many others every edge has
            counts.update(EDGE_ENDPOINTS)
        return rows, counts

    def _batches(self) -> Iterator[tuple[list[bytes], list[str], list[bytes]]]:
        """Yield keys, names, and the documents as JSON arrays."""
        keys, names, pages, size = list[bytes](), list[str](), list[bytes](), 0
        for page in chain.from_iterable(map(_pieces, self._scan())):
            page_keys, page_names, documents = zip(*unpack_all(page), strict=True)
            keys += page_keys
            names += page_names
            pages.append(b"[%b]" % b",".join(documents))
            size += len(pages[-1])
            if len(keys) >= _CHUNK_ROWS or size >= _CHUNK_BYTES:
                yield keys, names, pages
                keys, names, pages, size = [], [], [], 0
        if keys:
            yield keys, names, pages


def _pieces(page: Sequence[Pair]) -> list[Sequence[Pair]]:
    """A chunk is copied several times, so a page of large documents is cut up."""
    step = max(len(page) * _PIECE_BYTES // max(bytes_of(page), 1), 1)
    return [page[start : start + step] for start in range(0, len(page), step)]


def _references(ends: Cells | None, size: int, namespace: str) -> Array:
    if ends is None:
        return pa.nulls(size, pa.string())
    encoded = ends.texts.dictionary_encode()
    values = msgspec.json.decode(f"[{','.join(encoded.dictionary.to_pylist())}]")
    found = [canonical_reference(one, namespace) if isinstance(one, str) else None for one in values]
    return ends.spread(pa.array(found, pa.string()).take(encoded.indices), size)
