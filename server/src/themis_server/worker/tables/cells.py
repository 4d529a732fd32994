"""Splits stored documents by attribute. Of a repeated name the last value counts."""

from __future__ import annotations

from collections.abc import Set
from typing import Final, NamedTuple

import msgspec
import numpy as np
import pyarrow as pa

from themis_native import split_columns
from themis_server.storage import values
from themis_server.worker.tables.column_types import Array, Integers

COLUMNS_MAX: Final = 500
"""Of attributes. With more, only the common ones are columns: `SELECT *` takes DuckDB 0.3 MiB for each."""
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


class Cells(NamedTuple):
    """The rows that have an attribute, and its JSON in each."""

    rows: Integers
    texts: Array
    """Dictionary-encoded, without unused values."""

    def spread(self, values: Array, size: int) -> Array:
        """Return a column of `size` rows, given a value for each of these."""
        if len(self.rows) == size:
            return values
        positions = np.full(size, -1)
        positions[self.rows] = np.arange(len(self.rows))
        return values.take(pa.array(positions, mask=positions < 0))


def members_of(stored: bytes) -> dict[str, msgspec.Raw]:
    """Return the JSON of each member of a document."""
    return _members(values.document_of(stored))


def split(stored: list[bytes], chosen: Set[str] | None) -> tuple[Array, dict[str, Cells]]:
    """Return the documents' names, and the cells of some attributes, or else of up to one more than `COLUMNS_MAX`."""
    count_max = COLUMNS_MAX + 1 if chosen is None else len(chosen)
    names, columns = split_columns(stored, list(chosen or ()), count_max, _opened)
    return _strings(*names), {
        name: Cells(_integers(rows), pa.DictionaryArray.from_arrays(_integers(codes), _strings(*texts), safe=False))
        for name, rows, codes, texts in columns
    }


def _opened(stored: bytes) -> tuple[bytes, list[tuple[bytes, bytes]]]:
    _, name, document_at = values.parse_header(stored)
    return name.encode(), [(one.encode(), bytes(text)) for one, text in _members(stored[document_at:]).items()]


def _integers(packed: bytes) -> Integers:
    return np.frombuffer(packed, np.int32)


def _strings(offsets: bytes, data: bytes) -> Array:
    count = len(_integers(offsets)) - 1
    return pa.Array.from_buffers(pa.string(), count, [None, pa.py_buffer(offsets), pa.py_buffer(data)])
