"""Refuses the parts of an update or a patch that the handle's type could not read afterwards.

Each value is checked in its stored form, by the decoder that would read it.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import timedelta
from decimal import Decimal
from enum import EnumType
from functools import lru_cache, partial
from typing import Any, Final, Literal, NotRequired, Required, get_args, get_origin

import msgspec

from themis._codec.field_aliases import FieldTranslator
from themis._codec.field_codec import UNTYPED, FieldCodec
from themis._codec.json_codec import decode_document, encode_document
from themis._codec.mismatches import describe_item, describe_mismatch
from themis._codec.pydantic_models import ModelDecoder, is_model
from themis._codec.pydantic_schema import uses_other_fields
from themis._codec.typed_decoding import SYSTEM_ATTRIBUTES, TypedDecoder, contains_model
from themis.errors import EncodingError

__all__ = ["WriteChecker"]

_FRACTIONAL: Final = (float, Decimal, timedelta)
_RELATIVE: Final = ("inc", "push", "add_to_set", "pull")
_LIMITS: Final = (
    "ge",
    "gt",
    "le",
    "lt",
    "multiple_of",
    "min_length",
    "max_length",
    "max_digits",
    "decimal_places",
    "func",
)
_OWN_VALIDATORS: Final = ("value_error", "assertion_error")


class WriteChecker:
    """Checks one write. Its methods take stored names and values, and raise EncodingError."""

    def __init__(self, kind: Any, fields: FieldTranslator, collection: str, key: object) -> None:
        self._kind = kind
        self._fields = fields
        self._collection = collection
        self._key = None if key is None else str(key)

    def update(self, changes: Mapping[str, Any]) -> None:
        """Check update operators. A whole number that `inc` adds to an integer is replaced by that integer."""
        for path in changes.get("unset", ()):
            self._check_removal(path, self._fields.codecs_at(path))
        for operator, operands in changes.items():
            if operator in ("unset", "pull") or operands.__class__ is not dict:
                continue
            for path, value in _as_stored(operands).items():
                codecs = self._fields.codecs_at(path)
                if operator == "inc":
                    operands[path] = self._increment(path, codecs, value, operands[path])
                elif operator in ("push", "add_to_set"):
                    self._check_elements(path, codecs, value)
                else:
                    self._check(path, codecs, value)

    def depends_on_stored(self, changes: Mapping[str, Any]) -> bool:
        """Whether only the result of an update can tell if it fits, as for a minimum under `inc`."""
        for operator, operands in changes.items():
            for path in operands.keys() if hasattr(operands, "keys") else ():
                codecs = self._fields.codecs_at(path)
                if operator in _RELATIVE and any(map(_is_constrained, codecs)):
                    return True
                if operator != "pull" and self._may_create_incomplete_parent(str(path)):
                    return True
        return False

    def _may_create_incomplete_parent(self, path: str) -> bool:
        """Whether a path leads through a value that may be missing, and would then lack a required field."""
        steps, may_be_missing = path.split("."), False
        for depth in range(1, len(steps)):
            for parent in self._fields.codecs_at(".".join(steps[:depth])):
                may_be_missing |= type(None) in parent.types or (
                    parent.owner is None and not steps[depth - 1].isdigit()
                )
                others = [one for one, _ in parent.fields if steps[depth] not in (one.name, one.stored_name)]
                if may_be_missing and any(one.is_required for one in others):
                    return True
        return False

    def may_create_incomplete(
        self, patch: dict[str, Any], outer: list[FieldCodec] | None = None, *, may_be_missing: bool = False
    ) -> bool:
        """Whether a merge patch has an object that may be missing, and would then lack a required field."""
        for name, value in patch.items():
            codecs = self._fields.codecs_of(outer, name)
            if value.__class__ is dict and not any(one.is_custom for one in codecs):
                is_new = may_be_missing or any(type(None) in one.types or not _is_required(one) for one in codecs)
                lacking = [
                    one for each in codecs for one, _ in each.fields if one.is_required and one.stored_name not in value
                ]
                if (is_new and lacking) or self.may_create_incomplete(value, codecs, may_be_missing=is_new):
                    return True
        return False

    def attributes(self, document: Mapping[str, Any]) -> None:
        """Check the attributes of a whole document. Those that it lacks may be generated."""
        for name, value in _as_stored(document).items():
            if name not in SYSTEM_ATTRIBUTES and value is not None:
                self._check(name, self._fields.codecs_of(None, name), value)

    def patch(
        self, changes: dict[str, Any], outer: list[FieldCodec] | None = None, at: str = "", *, stores_null: bool = False
    ) -> dict[str, Any]:
        """Check a merge patch, and return the part of it whose nulls must be stored, since the fields are required."""
        nulls: dict[str, Any] = {}
        for name, value in changes.items():
            codecs, path = self._fields.codecs_of(outer, name), at + name
            if value.__class__ is dict and any(one.fields or one.extras for one in codecs):
                is_custom = any(one.is_custom for one in codecs)
                if not is_custom and (inner := self.patch(value, codecs, f"{path}.", stores_null=stores_null)):
                    nulls[name] = inner
            elif value is not None or stores_null or all(map(_is_required, codecs)):
                self._check(path, codecs, value)
                nulls |= {name: None} if value is None else {}
        return nulls

    def _check(self, path: str, codecs: list[FieldCodec], value: Any) -> None:
        problems = [_checker_of(one, self._kind)(value) for one in codecs]
        if all(problems):
            raise self._refusal(path, f"{problems[0]}: pass a value of the field's type")

    def _check_removal(self, path: str, codecs: list[FieldCodec]) -> None:
        if all(map(_is_required, codecs)):
            raise self._refusal(path, "it is required: set another value instead")

    def _check_elements(self, path: str, codecs: list[FieldCodec], value: Any) -> None:
        if any(one.is_untyped or one.is_custom for one in codecs):
            return
        if not (elements := [each for one in codecs for each in one.elements]):
            raise self._refusal(path, "it is no array: use set")
        several: Any = value.get("$each") if value.__class__ is dict else None
        for element in several if several.__class__ is list else [value]:
            self._check(path, elements, element)

    def _increment(self, path: str, codecs: list[FieldCodec], stored: Any, given: Any) -> Any:
        if any(one.is_untyped or one.is_custom for one in codecs):
            return given
        kinds = [each for one in codecs for kind in one.types for each in _classes(kind)]
        if stored.__class__ not in (int, msgspec.Raw):
            raise self._refusal(path, "inc needs a number")
        if any(issubclass(kind, _FRACTIONAL) for kind in kinds):
            return given
        if not any(issubclass(kind, int) and kind is not bool for kind in kinds):
            raise self._refusal(path, "it is no number: use set")
        if (number := Decimal(msgspec.json.encode(stored).decode())) != number.to_integral_value():
            raise self._refusal(path, "it is an integer: add a whole number")
        return int(number)

    def _refusal(self, path: str, reason: str) -> EncodingError:
        label = self._collection if self._key is None else f"{self._collection}/{self._key}"
        name = getattr(self._kind, "__name__", self._kind)
        error = EncodingError(f"{label} was not written, because {name} could not read its field {path!r}; {reason}")
        error.key, error.field = self._key, path
        return error


def _as_stored(values: Mapping[str, Any]) -> dict[str, Any]:
    return decode_document(encode_document(values, "an argument"), msgspec.Raw)


def _is_required(codec: FieldCodec) -> bool:
    return codec.owner is not None and codec.owner[1].is_required


def _is_constrained(codec: FieldCodec) -> bool:
    """Whether a number or an array may be refused for its value or its length."""
    if codec.owner is not None and is_model(model := codec.owner[0]):
        validators = model.__pydantic_decorators__.field_validators.values()
        if any(name in (codec.owner[1].name, "*") for one in validators for name in one.info.fields):
            return True
    return any(getattr(note, name, None) is not None for note in codec.annotations for name in _LIMITS) or any(
        get_origin(kind) is Literal
        or isinstance(kind, EnumType)
        or (get_origin(kind) is tuple and ... not in get_args(kind))
        for kind in codec.types
    )


def _classes(kind: Any) -> list[type]:
    if get_origin(kind) is Literal:
        return [value.__class__ for value in get_args(kind)]
    return [kind] if isinstance(kind, type) else []


@lru_cache(maxsize=4096)
def _checker_of(codec: FieldCodec, root: Any) -> Callable[[Any], str | None]:
    """Return a function that tells why a stored value cannot be read, if it cannot."""
    if codec.owner is not None and is_model(model := codec.owner[0]):
        return _field_checker(model, codec.owner[1].name, codec.owner[1].stored_name)
    if codec is UNTYPED or codec.is_untyped or codec.is_custom:
        return lambda _: None
    hint = get_args(codec.hint)[0] if get_origin(codec.hint) in (Required, NotRequired) else codec.hint
    try:
        decode = ModelDecoder(hint).decode if contains_model(root) else partial(TypedDecoder(hint).decode, what="it")
    except (TypeError, RuntimeError):  # only the configuration of the enclosing model allows the type
        return lambda _: None

    def check(value: Any) -> str | None:
        body = msgspec.json.encode(value)
        try:
            decode(body)
        except EncodingError as error:
            return str(error)
        except ValueError as error:
            return describe_mismatch(error, body)
        return None

    return check


def _field_checker(model: Any, name: str, stored_name: str) -> Callable[[Any], str | None]:
    """Only its model knows all constraints and validators of a field, so decode a document with only that field."""
    decoder = ModelDecoder(model)
    alias = getattr(model.model_fields.get(name), "validation_alias", None)
    spellings = [getattr(one, "path", [one])[0] for one in getattr(alias, "choices", [alias])]
    undecidable = _OWN_VALIDATORS if uses_other_fields(model.__pydantic_core_schema__) else ()

    def check(value: Any) -> str | None:
        body = msgspec.json.encode({stored_name: value})
        try:
            decoder.decode(body)
        except Exception as error:  # a validator that needs the other fields may raise anything
            for one in _errors_in(error):
                if one["loc"] and one["loc"][0] in (name, stored_name, *spellings) and one["type"] not in undecidable:
                    return describe_item({**one, "loc": one["loc"][1:]}, body)
        return None

    return check


def _errors_in(error: Any) -> list[dict[str, Any]]:
    """The items of an error of pydantic."""
    return list(error.errors()) if hasattr(error, "errors") else []
