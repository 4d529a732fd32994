"""Converts Arrow record batches to documents. The caller converts the values that are not nested."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeAlias
from uuid import UUID

import msgspec

from themis._codec.arrow_fields import JSON, NULLS, SPARSE, flags_of

__all__ = ["batch_to_documents"]

ScalarReader: TypeAlias = Callable[[str, Any], list[Any]]
"""Returns the values of an array that is not nested, given the name of its column."""


def batch_to_documents(
    pyarrow: Any, batch: Any, scalars: ScalarReader, decode: Callable[[str], Any]
) -> list[dict[str, Any]]:
    """Convert a batch to documents, omitting nulls. `decode` parses the values of JSON columns."""
    documents: list[dict[str, Any]] = [{} for _ in range(batch.num_rows)]
    for field, column in zip(batch.schema, batch.columns, strict=True):
        flags, name = flags_of(field), field.name
        converter = _Converter(pyarrow, name, scalars, decode, is_sparse=SPARSE in flags)
        for document, value in zip(documents, converter.values(column), strict=True):
            if value is not None:
                document[name] = decode(value) if JSON in flags else value
            elif NULLS in flags:
                document[name] = None
    return documents


class _Converter:
    """Converts a column by its Arrow type, level by level: Python's own types lack nanoseconds and distant years."""

    def __init__(
        self, pyarrow: Any, name: str, scalars: ScalarReader, decode: Callable[[str], Any], *, is_sparse: bool
    ) -> None:
        self._name, self._scalars, self._decode = name, scalars, decode
        self._pyarrow, self._types, self._is_sparse = pyarrow, pyarrow.types, is_sparse

    def values(self, array: Any) -> list[Any]:
        types, type_ = self._types, array.type
        if isinstance(type_, self._pyarrow.BaseExtensionType):
            return self._extension(array)
        if types.is_dictionary(type_):
            return self.values(array.dictionary_decode())
        if types.is_struct(type_):
            return self._structs(array)
        if types.is_map(type_):
            entries = self._pyarrow.list_(self._pyarrow.struct([type_.key_field, type_.item_field]))
            return [None if pairs is None else _mapping(pairs) for pairs in self.values(array.cast(entries))]
        if types.is_nested(type_) and hasattr(array, "value_lengths"):
            items = iter(self.values(array.flatten()))
            lengths = array.value_lengths().to_pylist()
            return [None if length is None else [next(items) for _ in range(length)] for length in lengths]
        return self._scalars(self._name, array)

    def _extension(self, array: Any) -> list[Any]:
        name = array.type.extension_name
        if name == "arrow.uuid":
            return [None if data is None else str(UUID(bytes=data)) for data in array.storage.to_pylist()]
        if name == "arrow.json":
            return [None if text is None else self._decode(text) for text in array.storage.to_pylist()]
        return self.values(array.storage if name != "arrow.bool8" else array.storage.cast(self._pyarrow.bool_()))

    def _structs(self, array: Any) -> list[Any]:
        members = [(field.name, self.values(child)) for field, child in zip(array.type, array.flatten(), strict=True)]
        return [
            {name: values[at] for name, values in members if not self._is_sparse or values[at] is not None}
            if is_valid
            else None
            for at, is_valid in enumerate(array.is_valid().to_pylist())
        ]


def _mapping(entries: list[dict[str, Any]]) -> Any:
    """A map as an object; as a list of pairs if a key occurs twice."""
    pairs = [list(entry.values()) for entry in entries]
    found = {
        key if isinstance(key, str) else msgspec.json.encode(key).decode().strip('"'): value for key, value in pairs
    }
    return found if len(found) == len(pairs) else pairs
