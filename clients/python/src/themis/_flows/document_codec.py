"""Converts between the values of a collection handle and stored documents."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any, Final, get_origin

import msgspec

from themis._codec.declared_fields import declared_fields
from themis._codec.field_aliases import FieldTranslator
from themis._codec.field_codec import codec_of
from themis._codec.json_codec import encode_document
from themis._codec.pydantic_models import changed_fields, is_model, partial_members
from themis._codec.typed_decoding import SYSTEM_ATTRIBUTES, decoder_of
from themis._core.core import Core
from themis._flows.documents import stored_fields
from themis._flows.model_patch import ModelPatch
from themis._flows.query_result import Rows, emit_warnings
from themis.errors import ConfigurationError

__all__ = ["UNTYPED_CODEC", "DocumentCodec"]

_UPDATE_OPERATOR: Final = re.compile(
    r"\$(set|unset|inc|mul|min|max|push|pull|pullAll|pop|rename|currentDate|add_?to_?set|set_?on_?insert)",
    re.IGNORECASE,
)


class _Partial(dict[str, Any]):
    """The fields that were set in a nested model."""


class DocumentCodec:
    """The codec of one handle, or of the rows of one query. Raises ConfigurationError and EncodingError.

    Attributes:
        kind: The type of the documents; None for dicts.
        fields: Translates field names and operands.
    """

    def __init__(self, kind: Any, collection: str = "") -> None:
        self.kind = kind
        self.fields = FieldTranslator(Any if kind is None else kind)
        self._collection = collection
        self._decoder = None if kind is None else decoder_of(kind)

    # Reading

    def reading(self, core: Core) -> Core:
        """Return the core whose results this can decode."""
        return core if self.kind is None else core.with_raw_numbers()

    def decode(self, row: dict[str, Any]) -> Any:
        """Decode a document as AQL returns it."""
        row.pop("_id", None)
        if self._decoder is None:
            return row
        return self._decoder.convert(row, self._collection)

    def decode_entity(self, document: dict[str, Any] | None, key: str, version: int | None) -> Any:
        """Decode a document as it is stored; None stays None."""
        if document is None:
            return None
        return self.decode({"_key": key, "_rev": str(version), **document} if version else {"_key": key, **document})

    def decode_row(self, row: Any) -> Any:
        """Decode any row of a query."""
        return row if self._decoder is None else self._decoder.convert_row(row)

    def decode_rows(self, rows: Rows) -> Rows:
        """Decode the result of a query in place, and issue its warnings."""
        emit_warnings(rows.warnings)
        if self._decoder is not None:
            rows[:] = map(self.decode_row, rows)
        return rows

    # Writing

    def encode(self, document: Any) -> Any:
        """Prepare a document that is stored under its own `_key`."""
        if not issubclass(document.__class__, dict | Mapping):
            if self._is_foreign(document):
                document = _members(document, only_set=False)
            else:
                return msgspec.Raw(encode_document(document))
        for name in document:
            if name.__class__ is str and name[:1] == "$" and _UPDATE_OPERATOR.fullmatch(name):
                raise _operator_error(name)
        return document if self.kind is None else self.fields.document(document)

    def encode_body(self, document: Any) -> msgspec.Raw:
        """Encode a document that is stored under a given key, whatever its own is."""
        return msgspec.Raw(stored_fields(encode_document(self.encode(document))))

    def encode_item(self, item: Any) -> Any:
        """Prepare an item of `put_many`: a document, or a key and a document."""
        if not issubclass(item.__class__, tuple):
            return self.encode(item)
        if len(item) != 2:
            raise ConfigurationError("each item must be a document or a (key, document) tuple")
        return item[0], self.encode_body(item[1])

    def encode_patch(self, changes: Any) -> Any:
        """Prepare a patch."""
        if is_model(changes):
            if not self._is_foreign(changes):
                return changes
            return ModelPatch(bytes(self.encode_body(_members(changes, only_set=True))), {})
        if issubclass(changes.__class__, Mapping):
            for name in changes:
                if str(name).startswith("$"):
                    raise _operator_error(name)
        return self.encode_body(changes)

    def assignments(self, values: Any, *, only_set: bool) -> Any:
        """Prepare the operand of `set`, so that an object of another type than the handle's uses its fields' codecs."""
        if not self._is_foreign(values):
            return values
        members = _by_path(_members(values, only_set=only_set))
        return {path: value for path, value in members if self.fields.paths(path) not in SYSTEM_ATTRIBUTES}

    def _is_foreign(self, value: Any) -> bool:
        """Whether this is a record of another class than the handle's, such as the model of a request body."""
        if self.kind is None or value.__class__ is self.kind or not declared_fields(value.__class__):
            return False
        codec = codec_of(self.kind)
        return bool(codec.fields) and not any(
            (get_origin(one) or one) in value.__class__.__mro__ for one in codec.types
        )


UNTYPED_CODEC: Final = DocumentCodec(None)


def _members(record: Any, *, only_set: bool) -> dict[str, Any]:
    """The unencoded values of a record by field name. With `only_set`, nested models are partial too."""
    if not is_model(record):
        values = {field.name: getattr(record, field.name) for field in declared_fields(record.__class__)}
        return {name: value for name, value in values.items() if value is not msgspec.UNSET}
    fields, nested = record.__class__.model_fields, partial_members(record) if only_set else {}
    names = (changed_fields(record) if only_set else dict(record).keys()) - {n for n in fields if fields[n].exclude}
    return {
        name: _Partial(_members(value, only_set=True))
        if is_model(value) and any(value is each for each in nested.values())
        else value
        for name, value in record
        if name in names
    }


def _by_path(members: dict[str, Any], prefix: str = "") -> Iterator[tuple[str, Any]]:
    for name, value in members.items():
        yield from _by_path(value, f"{prefix}{name}.") if isinstance(value, _Partial) else [(prefix + name, value)]


def _operator_error(name: str) -> ConfigurationError:
    return ConfigurationError(
        f"{name!r:.80} would be stored as an attribute: for operators call update, such as update(key, set={{...}})"
    )
