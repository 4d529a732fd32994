"""What a patch changes that stores null, as a pydantic model does."""

from __future__ import annotations

from typing import Any, NamedTuple

import msgspec

from themis._codec.json_codec import decode_document, encode_document
from themis._codec.merge_patch import apply_patch
from themis._codec.pydantic_models import dump_model, obsolete_members
from themis._flows.documents import stored_fields

__all__ = ["ModelPatch"]


class ModelPatch(NamedTuple):
    """A patch in which null is a value.

    Attributes:
        values: The JSON of the fields that were set.
        removals: A merge patch that removes the fields of a union's other variants.
    """

    values: bytes
    removals: dict[str, Any]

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
