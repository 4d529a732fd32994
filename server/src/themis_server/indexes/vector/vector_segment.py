"""The contents of a vector index segment: the quantized vectors of one attribute and dimension, IVF list by IVF list.

    header      the IVF parameters: see `_Header`
    centroids   one record per list: see `Matrix.encode`
    lengths     one float32 per vector: NaN if the entity has no vector of this dimension, infinite if it has several or
                one that cannot be quantized
    scales      one float32 per vector
    lows        2 bytes per number, read only for the few vectors that may be the nearest
    highs       1 byte per number, which is what a search scans

The three bytes are as precise as a float32. The query reranks exactly, from the documents, what they cannot tell apart.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Any, Final

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.derived_files import Buffer
from themis_server.indexes.paths import PathReader
from themis_server.indexes.segments import Rows, SectionWriter
from themis_server.indexes.vector.ivf import Floats, partition
from themis_server.indexes.vector.ranking import Matrix

DIMENSIONS_MAX: Final = 16_384
_BATCH_BYTES: Final = 4 << 20
_FIELDS: Final = (("length", np.float32), ("scale", np.float32), ("low", np.int16), ("high", np.int8))

Records = npt.NDArray[np.void]


class _Header(msgspec.Struct, array_like=True):
    """See `ivf.IvfLists`."""

    starts: list[int] = []
    probe_counts: dict[str, list[list[int]]] = {}


_decode_header: Final = msgspec.msgpack.Decoder(_Header).decode


def vector_name(attribute: str, dimension: int) -> str:
    """Return the name of the index of an attribute's vectors of one dimension."""
    return f"{dimension}:{attribute}"


class VectorSegment:
    """The vectors of an open segment."""

    def __init__(self, sections: Sequence[Buffer], record: np.dtype[np.void]) -> None:
        header, centroids, *columns = sections
        ivf = _decode_header(header)
        self.starts = ivf.starts
        """The first row of each IVF list, and the end of the last; empty if there are no lists."""
        self.probe_counts = ivf.probe_counts
        self.columns: list[npt.NDArray[Any]] = [
            np.frombuffer(column, kind) for column, (_, kind) in zip(columns, _FIELDS, strict=True)
        ]
        self.matrix = Matrix(*self.columns)
        self.centroids = _matrix_of(np.frombuffer(centroids, record)) if ivf.starts else None
        self.codes: dict[str, tuple[object, npt.NDArray[np.uint16]]] = {}
        """A cache for pre-filters: by attribute, a column file and the dictionary code of each row in it."""


class VectorFormat:
    """A `SegmentFormat` for vectors."""

    def __init__(self, names: Sequence[str]) -> None:
        """`names` has one result of `vector_name`."""
        (name,) = names
        dimension, _, attribute = name.partition(":")
        self._dimension = int(dimension)
        self.attributes = [attribute]
        self._texts = PathReader(self.attributes).columns
        numbers = [(field, kind, (self._dimension,)) for field, kind in _FIELDS[2:]]
        self._record = np.dtype([*_FIELDS[:2], *numbers])
        self._batch_rows = _BATCH_BYTES // self._record.itemsize + 1

    def build(self, pages: Iterable[Sequence[bytes]], out: SectionWriter) -> Rows | None:
        """Quantize the vectors of entities."""
        return self._write((Matrix.encode(self._texts(page)[0], self._dimension) for page in pages), out)

    def merge(self, parts: Sequence[tuple[VectorSegment, Rows]], out: SectionWriter) -> Rows | None:
        """Copy quantized vectors, and partition them anew."""
        return self._write((records for part in parts for records in self._records(*part)), out)

    def open(self, sections: Sequence[Buffer]) -> VectorSegment:
        """Return the vectors of a segment."""
        return VectorSegment(sections, self._record)

    def _records(self, vectors: VectorSegment, rows: Rows) -> Iterator[bytes]:
        for at in range(0, len(rows), self._batch_rows):
            batch = rows[at : at + self._batch_rows]
            records = np.empty(len(batch), self._record)
            for (field, _), column in zip(_FIELDS, vectors.columns, strict=True):
                records[field] = column.reshape(-1, *self._record[field].shape)[batch]
            yield records.tobytes()

    def _write(self, chunks: Iterable[bytes], out: SectionWriter) -> Rows | None:
        records: Records = np.frombuffer(out.spool(chunks), self._record)

        def approximate(rows: Rows | slice) -> Floats:
            found: Floats = records["high"][rows] * records["scale"][rows][:, None]
            return found

        lists = partition(approximate, records["length"].copy())
        order: Rows
        if lists is None:
            order, header, centroids = np.arange(len(records)), _Header(), []
        else:
            order, header, centroids = lists.order, _Header(lists.starts, lists.probe_counts), lists.centroids.tolist()
        out.add([msgspec.msgpack.encode(header)])
        out.add([Matrix.encode([msgspec.json.encode(centroid) for centroid in centroids], self._dimension)])
        batches = [order[at : at + self._batch_rows] for at in range(0, len(order), self._batch_rows)]
        for field, _ in _FIELDS:
            out.add(records[field][batch].tobytes() for batch in batches)
        return None if lists is None else order


def _matrix_of(records: Records) -> Matrix:
    columns: list[Any] = [records[field].copy() for field, _ in _FIELDS]
    return Matrix(*columns)
