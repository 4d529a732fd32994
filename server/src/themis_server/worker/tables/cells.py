"""Splits pages of documents, each a JSON array, by attribute. Of a repeated name the last value counts."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence, Set
from itertools import chain
from typing import Any, Final, NamedTuple

import msgspec
import numpy as np
import pyarrow as pa

from themis_server.worker.tables.column_types import Array, Integers

_SEPARATOR: Final = b"\0"
"""No JSON text has it."""
_DENSE_NAMES_MAX: Final = 64
_ESCAPED: Final = re.compile(r'["\\\x00-\x1f]')
_documents: Final = msgspec.json.Decoder(list[dict[str, msgspec.Raw]]).decode


class Cells(NamedTuple):
    """The rows that have an attribute, and its JSON in each."""

    rows: Integers
    texts: Array

    def spread(self, values: Array, size: int) -> Array:
        """Return a column of `size` rows, given a value for each of these."""
        if len(self.rows) == size:
            return values
        positions = np.full(size, -1)
        positions[self.rows] = np.arange(len(self.rows))
        return values.take(pa.array(positions, mask=positions < 0))


def members_of(pages: Iterable[bytes]) -> Iterable[dict[str, msgspec.Raw]]:
    """Yield the members of each document."""
    return chain.from_iterable(map(_documents, pages))


class _Texts:
    """Texts that are joined by `_SEPARATOR`."""

    def __init__(self, joined: bytes) -> None:
        ends = np.flatnonzero(np.frombuffer(joined, np.uint8) == 0)
        offsets = np.empty(2 * len(ends) + 2, np.int32)  # every other element is a separator, which saves a copy
        offsets[0], offsets[1:-1:2], offsets[2::2], offsets[-1] = 0, ends, ends + 1, len(joined)
        self.is_present = offsets[1::2] > offsets[::2]
        self._array: Array = pa.Array.from_buffers(
            pa.string(), len(offsets) - 1, [None, pa.py_buffer(offsets.data), pa.py_buffer(joined)]
        )

    def at(self, positions: Integers) -> Array:
        return self._array.take(2 * positions)


def as_texts(values: Sequence[bytes | msgspec.Raw]) -> Array:
    """Return some JSON texts, at least one, as an array."""
    return _Texts(_SEPARATOR.join(values)).at(np.arange(len(values)))


def split_sparse(pages: Sequence[bytes], chosen: Set[str] | None) -> dict[str, Cells]:
    """Return the cells of all or some attributes. The work is by members, however many the documents lack."""
    documents = list(members_of(pages))
    names: Array = pa.array(list(chain.from_iterable(documents)), pa.string()).dictionary_encode()
    if not len(names):
        return {}
    texts = _Texts(_SEPARATOR.join(chain.from_iterable(map(dict.values, documents))))
    rows = np.repeat(np.arange(len(documents)), list(map(len, documents)))
    codes = names.indices.to_numpy()
    groups = np.split(np.argsort(codes, kind="stable"), np.cumsum(np.bincount(codes))[:-1])
    return {
        name: Cells(rows[members], texts.at(members))
        for name, members in zip(names.dictionary.to_pylist(), groups, strict=True)
        if chosen is None or name in chosen
    }


class DenseSplitter:
    """Like `split_sparse`, and three times as fast: it decodes into a struct with the attributes that it has met."""

    def __init__(self) -> None:
        self._names: list[str] = []
        self._decode: Callable[[bytes], list[Any]] | None = _decoder([])

    def split(self, pages: Sequence[bytes]) -> dict[str, Cells] | None:
        """Return the cells of all attributes; None once there are too many, or one that a struct cannot have."""
        joined: list[bytes] = []
        while self._decode is not None and len(joined) < len(pages):
            try:
                rows = self._decode(pages[len(joined)])
                joined.append(_SEPARATOR.join(chain.from_iterable(map(msgspec.structs.astuple, rows))))
            except msgspec.ValidationError:
                self._learn(pages[len(joined) :] if joined else pages[:1])
                joined.clear()
        if self._decode is None:
            return None
        texts, count, found = _Texts(_SEPARATOR.join(joined)), len(self._names), {}
        for at, name in enumerate(self._names):
            if len(present := np.flatnonzero(texts.is_present[at::count])):
                found[name] = Cells(present, texts.at(present * count + at))
        return found

    def _learn(self, pages: Sequence[bytes]) -> None:
        """The names stay in the order of the documents, in which the decoder tries them."""
        known, self._names = (
            self._names,
            list(dict.fromkeys(chain(self._names, chain.from_iterable(members_of(pages))))),
        )
        is_suitable = len(known) < len(self._names) <= _DENSE_NAMES_MAX and not any(map(_ESCAPED.search, self._names))
        self._decode = _decoder(self._names) if is_suitable else None


def _decoder(names: Sequence[str]) -> Callable[[bytes], list[Any]]:
    renamed = {f"a{at}": name for at, name in enumerate(names)}
    fields = [(one, msgspec.Raw, msgspec.Raw()) for one in renamed]
    row = msgspec.defstruct("Row", fields, rename=renamed, forbid_unknown_fields=True, gc=False)
    return msgspec.json.Decoder(list[row]).decode  # type: ignore[valid-type]
