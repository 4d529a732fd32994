"""What a patch changes that stores null, as a pydantic model does."""

from __future__ import annotations

import re
from typing import Any, Final, NamedTuple

import msgspec

from themis._codec.json_codec import decode_document, encode_document
from themis._codec.merge_patch import apply_patch
from themis._codec.pydantic_models import dump_model, obsolete_members
from themis._flows.documents import stored_fields

__all__ = ["ModelPatch"]

_OBJECT_IN_ARRAY: Final = re.compile(rb"[\[,]\{")


class ModelPatch(NamedTuple):
    """A patch in which null is a value.

    Attributes:
        values: The JSON of the fields that were set.
        removals: A merge patch that removes the fields of a union's other variants.
        writer_schema: That of the handle, if the patch is an instance of a class.
    """

    values: bytes
    removals: dict[str, Any]
    writer_schema: str | None = None

    @classmethod
    def of(cls, model: Any) -> ModelPatch:
        """Encode a model. Raises EncodingError."""
        values = stored_fields(encode_document(dump_model(model, only_set=True)))
        return cls(values, _within(obsolete_members(model), decode_document(values, msgspec.Raw)))

    @classmethod
    def keeping(cls, patch: dict[str, Any], nulls: dict[str, Any]) -> ModelPatch:
        """Convert a merge patch of whose nulls some are to be stored."""
        values, removals = _split(patch, nulls)
        return cls(msgspec.json.encode(values), removals)

    def needs_pairing(self) -> bool:
        """Whether it has an array of records, whose undeclared attributes only a typed put keeps."""
        return self.writer_schema is not None and _OBJECT_IN_ARRAY.search(self.values) is not None

    def has_unset_field(self) -> bool:
        """Whether it has a null or a default, which only a typed put accepts for a hidden field."""
        if self.writer_schema is None:
            return False
        schema = decode_document(self.writer_schema.encode())
        records = [one.get("properties", {}) for one in (schema, *schema.get("$defs", {}).values())]
        return None in self.removals.values() or any(
            value in (None, *[one.get(name, {}).get("default") for one in records])
            for name, value in decode_document(self.values).items()
        )

    def as_merge_patch(self) -> bytes | None:
        """Return the equivalent merge patch; None if there is none, because a null must be stored."""
        if _has_null(decode_document(self.values, msgspec.Raw)):
            return None
        return apply_patch(self.values, msgspec.json.encode(self.removals), keep_null=True)

    def apply(self, document: bytes) -> bytes:
        """Return the patched document."""
        return apply_patch(apply_patch(document, self.values, keep_null=True), msgspec.json.encode(self.removals))


def _split(patch: dict[str, Any], nulls: dict[str, Any]) -> tuple[dict[str, Any], dict[str, Any]]:
    values: dict[str, Any] = {}
    removals: dict[str, Any] = {}
    for name, value in patch.items():
        if value.__class__ is dict:
            values[name], inner = _split(value, nulls.get(name, {}))
            removals |= {name: inner} if inner else {}
        else:
            (removals if value is None and name not in nulls else values)[name] = value
    return values, removals


def _has_null(value: Any) -> bool:
    return any(map(_has_null, value.values())) if value.__class__ is dict else value is None


def _within(removals: dict[str, Any], values: dict[str, Any]) -> dict[str, Any]:
    """Keep the removals that contradict no value: a serializer may have given a variant another shape."""
    return {
        name: None if inner is None else _within(inner, values[name])
        for name, inner in removals.items()
        if (name not in values if inner is None else values.get(name).__class__ is dict)
    }
