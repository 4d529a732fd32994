"""Converts between the values of a collection handle and stored documents."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from functools import cached_property
from typing import Any, Final, get_origin

import msgspec

from themis._codec.declared_fields import declared_fields
from themis._codec.field_aliases import FieldTranslator
from themis._codec.field_codec import codec_of
from themis._codec.json_codec import decode_document, encode_document
from themis._codec.pydantic_models import changed_fields, is_model, partial_members
from themis._codec.typed_decoding import SYSTEM_ATTRIBUTES, decoder_of
from themis._codec.write_checks import WriteChecker
from themis._codec.writer_schema import varying_defaults, writer_schema_of
from themis._core.core import Core
from themis._flows.documents import stored_fields
from themis._flows.model_patch import ModelPatch
from themis._flows.query_result import Rows, emit_warnings, note_write
from themis.errors import ConfigurationError, EncodingError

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
        self._is_mapping = hasattr(get_origin(kind) or kind, "keys") and not is_model(kind)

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
            try:
                rows[:] = map(self.decode_row, rows)
            except EncodingError as error:
                note_write(error, rows.stats)
                raise
        return rows

    # Writing

    @cached_property
    def writer_schema(self) -> str | None:
        """What the server is told about the type with each write."""
        return None if self.kind is None else writer_schema_of(self.kind)

    def checker(self, key: object) -> WriteChecker:
        """Return the checks of a write to a document of the type."""
        return WriteChecker(self.kind, self.fields, self._collection, key)

    def encode(self, document: Any, key: object = None) -> Any:
        """Prepare a document that is stored under its own `_key`. One that is not of the handle's type is checked."""
        if document.__class__ is self.kind and not self._is_mapping:
            return msgspec.Raw(encode_document(document))
        stored = self._translated(document)
        if self.kind is not None and stored.__class__ is dict and not self._is_mapping:
            self.checker(key or stored.get("_key")).attributes(stored)
        return stored

    def _translated(self, document: Any) -> Any:
        if not issubclass(document.__class__, dict | Mapping):
            if self._is_foreign(document):
                document = _members(document, only_set=False)
            else:
                return msgspec.Raw(encode_document(document))
        for name in document:
            if name.__class__ is str and name[:1] == "$" and _UPDATE_OPERATOR.fullmatch(name):
                raise _operator_error(name)
        return document if self.kind is None else self.fields.document(document)

    def encode_body(self, document: Any, key: object) -> msgspec.Raw:
        """Encode a document that is stored under a given key, whatever its own is."""
        return msgspec.Raw(stored_fields(encode_document(self.encode(document, key))))

    def encode_item(self, item: Any) -> Any:
        """Prepare an item of `put_many`: a document, or a key and a document."""
        if not issubclass(item.__class__, tuple):
            return self.encode(item)
        if len(item) != 2:
            raise ConfigurationError("each item must be a document or a (key, document) tuple")
        return item[0], self.encode_body(item[1], item[0])

    def encode_patch(self, changes: Any, key: object) -> Any:
        """Prepare a patch. That of an instance keeps what a put would keep."""
        patch = self._patch(changes, key)
        if self.kind is None or issubclass(changes.__class__, Mapping | msgspec.Raw):
            return patch
        if is_model(patch):
            patch = ModelPatch.of(patch)
        elif not isinstance(patch, ModelPatch):
            patch = ModelPatch.keeping(decode_document(bytes(patch), msgspec.Raw), {})
        return patch._replace(writer_schema=self.writer_schema)

    def _patch(self, changes: Any, key: object) -> Any:
        if is_model(changes):
            if not self._is_foreign(changes):
                return changes
            values = stored_fields(encode_document(self._translated(_members(changes, only_set=True))))
            self.checker(key).patch(decode_document(values, msgspec.Raw), stores_null=True)
            return ModelPatch(values, {})
        if issubclass(changes.__class__, Mapping):
            for name in changes:
                if str(name).startswith("$"):
                    raise _operator_error(name)
        encoded = stored_fields(encode_document(self._translated(changes)))
        if self.kind is not None:
            members = decode_document(encoded, msgspec.Raw)
            if nulls := self.checker(key).patch(members):
                return ModelPatch.keeping(members, nulls)
        return msgspec.Raw(encoded)

    def patch_needs_check(self, changes: Any, patch: Any) -> bool:
        """Whether a prepared patch may create an object that lacks a required field."""
        if self.kind is None or (is_model(changes) and not self._is_foreign(changes)):
            return False
        encoded = patch.values if isinstance(patch, ModelPatch) else bytes(patch)
        return b":{" in encoded and self.checker(None).may_create_incomplete(decode_document(encoded))

    def with_varying_defaults(self, changes: dict[str, Any]) -> dict[str, Any]:
        """Add to the stored operators of an upsert the defaults that the writer schema cannot hold."""
        touched = {str(path).partition(".")[0] for operands in changes.values() for path in operands}
        made = {name: make() for name, make in varying_defaults(self.kind).items() if name not in touched}
        return (
            {**changes, "set_on_insert": self.fields.document(made) | changes.get("set_on_insert", {})}
            if made
            else changes
        )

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
