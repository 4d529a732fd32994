"""Writes and reads pydantic models. pydantic is optional, and imported only once a model has been seen."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from contextlib import suppress
from dataclasses import is_dataclass
from datetime import time, timedelta
from decimal import Decimal
from enum import Enum
from functools import lru_cache
from importlib import import_module
from typing import Any, Final, Literal, get_args, get_origin
from uuid import UUID

import msgspec

from themis._codec.pydantic_schema import DocumentTranslator, needs_translation, stored_names
from themis._codec.standard_types import RealDateTypes

__all__ = [
    "ModelDecoder",
    "changed_fields",
    "dump_field",
    "dump_model",
    "is_model",
    "model_with",
    "obsolete_members",
    "partial_members",
    "pydantic_value",
]

_SCALARS: Final = (str, int, float, type(None), bytes, Decimal, RealDateTypes.DATE, time, timedelta, UUID, Enum)
_SCALAR_SET: Final[frozenset[type]] = frozenset({*_SCALARS, bool})
_MUTABLE: Final = (list, dict, set, deque, bytearray, tuple)  # a tuple may hold the others
_decode_exactly: Final = msgspec.json.Decoder(float_hook=msgspec.Raw).decode


def is_model(value: object) -> bool:
    """Whether this is a pydantic model or its class."""
    return hasattr(value, "__pydantic_fields_set__")


def dump_model(model: Any, *, only_set: bool = False) -> Any:
    """Dump a model under its aliases. Datetimes, decimals and bytes are left to the SDK's encoder."""
    include = _included(model) if only_set else True
    return _as_stored(model, model.model_dump(by_alias=True, include=None if include is True else include))


def dump_field(model: Any, name: str) -> Any:
    """Like `dump_model`, with only one field. Its value may be of another type, as the bound of a range may."""
    return _as_stored(model, model.model_dump(by_alias=True, include={name}, warnings=False))


def model_with(kind: Any, values: dict[str, Any]) -> Any:
    """Create a model that has only these fields, without running its validators or default factories."""
    model = kind.__new__(kind)
    extra: dict[str, Any] | None = {} if kind.model_config.get("extra") == "allow" else None
    state = {"__pydantic_fields_set__": set(values), "__pydantic_extra__": extra, "__pydantic_private__": None}
    for name, value in {"__dict__": values, **state}.items():
        object.__setattr__(model, name, value)
    return model


def _as_stored(model: Any, dumped: Any) -> Any:
    kind = model.__class__
    if _has_encoded_bytes(kind):
        dumped = DocumentTranslator(is_reading=False).translate(kind.__pydantic_core_schema__, dumped)
    dumped = _with_json_serializers(dumped, _JsonDump(model), ())
    # pydantic takes a field named `_key` for a private attribute.
    if (private := model.__pydantic_private__) and private.get("_key"):
        dumped["_key"] = private["_key"]
    return dumped


def partial_members(value: Any) -> dict[str, Any]:
    """The members of a model or a mapping that `only_set` dumps in part, by stored name."""
    members: dict[Any, Any] = {}
    if is_model(value):
        if value.__pydantic_root_model__:
            return partial_members(value.root)
        aliases = {name: field.serialization_alias for name, field in value.__class__.model_fields.items()}
        members = {
            aliases.get(name) or name: getattr(value, name)
            for name in changed_fields(value)
            if not (_variants(value, name) and is_model(getattr(value, name)))
        }
    elif value.__class__ is dict:
        members = value
    return {
        str(getattr(name, "value", name)): member for name, member in members.items() if _included(member) is not True
    }


def obsolete_members(value: Any) -> dict[str, Any]:
    """A merge patch that removes, wherever a patch assigns a variant of a union, the fields of the other variants."""
    removals = {name: inner for name, member in partial_members(value).items() if (inner := obsolete_members(member))}
    if is_model(value) and not value.__pydantic_root_model__:
        for name in changed_fields(value):
            if variants := _variants(value, name):
                stored = value.__class__.model_fields[name].serialization_alias or name
                removals[stored] = _other_fields(getattr(value, name), variants)
    return removals


def _variants(model: Any, name: str) -> set[Any]:
    """The models of a field's type, if it is a union of several."""
    field = model.__class__.model_fields.get(name)
    found = set[Any]() if field is None else _models_in(field.annotation, ())
    return found if len(found) > 1 else set()


def _models_in(hint: Any, outer: tuple[Any, ...]) -> set[Any]:
    if is_model(hint) and isinstance(hint, type):
        return {hint}
    inner = [hint.__value__] if hasattr(hint, "__value__") and hint not in outer else get_args(hint)
    return {model for each in inner for model in _models_in(each, (*outer, hint))}


def _other_fields(value: Any, variants: set[Any]) -> dict[str, Any]:
    if value.__class__ is dict:
        return {str(name): _other_fields(member, variants) for name, member in value.items()}
    if not is_model(value):
        return {}
    return dict.fromkeys(
        sorted({name for kind in variants for name in _attributes(kind)} - _attributes(value.__class__))
    )


def _attributes(kind: Any) -> set[str]:
    computed = {field.alias or name for name, field in kind.model_computed_fields.items()}
    return {field.serialization_alias or name for name, field in kind.model_fields.items()} | computed


def pydantic_value(value: Any) -> Any:
    """Convert one of pydantic's own types, such as a URL or a secret. Returns any other value unchanged."""
    if not any(base.__module__.startswith("pydantic") for base in value.__class__.__mro__):
        return value
    if hasattr(value, "get_secret_value"):
        return value.get_secret_value()  # its JSON form is a row of asterisks
    try:
        return _adapter_of(value.__class__).dump_python(value, mode="json")
    except import_module("pydantic").PydanticUserError:
        return value


class ModelDecoder:
    """Decodes a model, or a type that contains models.

    Attributes:
        names: The attributes that the type has fields for.
    """

    def __init__(self, kind: Any) -> None:
        self._validate_json: Callable[..., Any]
        self._validate_python: Callable[..., Any]
        if is_model(kind):
            kind.model_rebuild()  # completes a model with forward references
            self._schema = kind.__pydantic_core_schema__
            self._validate_json, self._validate_python = kind.model_validate_json, kind.model_validate
        else:
            adapter = _adapter_of(kind)
            self._schema = adapter.core_schema
            self._validate_json, self._validate_python = adapter.validate_json, adapter.validate_python
        self._private = {"_key", "_rev"}.intersection(getattr(kind, "__private_attributes__", ()))
        self._is_plain = not (self._private or needs_translation(self._schema, is_reading=True))
        self.names = stored_names(self._schema) | self._private

    def decode(self, body: bytes) -> Any:
        """Decode a stored document. Raises ValueError."""
        try:
            if self._is_plain:
                return self._validate_json(body)
            return self._decode(body, DocumentTranslator(is_reading=True))
        except ValueError:
            # A strict timedelta rejects seconds. This comes second, because a validator may expect the number.
            return self._decode(body, DocumentTranslator(is_reading=True, converts_durations=True))

    def _decode(self, body: bytes, translator: DocumentTranslator) -> Any:
        document = _decode_exactly(body)
        private = {
            name: document.pop(name) for name in self._private if document.__class__ is dict and name in document
        }
        document = translator.translate(self._schema, document)
        if translator.needs_python_mode:
            # Outside JSON, strict fields would reject a datetime or a UUID that is given as a string.
            plain = msgspec.to_builtins(document, builtin_types=(bytes,), enc_hook=msgspec.json.decode)
            model = self._validate_python(plain, strict=False)
        else:
            model = self._validate_json(msgspec.json.encode(document))
        if private:
            model.__pydantic_private__.update(private)
        return model


class _JsonDump:
    """A model's dump in JSON mode, made on demand for the values whose serializers apply only there."""

    def __init__(self, model: Any) -> None:
        self._model = model
        self._members: dict[str, Any] = {}

    def at(self, path: tuple[Any, ...]) -> Any:
        """Return the value at a path. Raises ValueError or LookupError if it has no JSON form there."""
        if path[0] not in self._members:
            fields = self._model.__class__.model_fields.items()
            names = {name for name, field in fields if (field.serialization_alias or name) == path[0]}
            self._members |= self._model.model_dump(mode="json", by_alias=True, include=names or {path[0]})
        value: Any = self._members
        for step in path:
            value = value[step if value.__class__ is list else str(step)]
        return value


def _with_json_serializers(value: Any, dump: _JsonDump, path: tuple[Any, ...]) -> Any:
    kind = value.__class__
    if kind in _SCALAR_SET or (kind is list and _SCALAR_SET.issuperset(map(type, value))):
        return value
    if kind is dict:
        return {name: _with_json_serializers(member, dump, (*path, name)) for name, member in value.items()}
    if kind is list or kind is tuple or kind is deque:
        return [_with_json_serializers(member, dump, (*path, index)) for index, member in enumerate(value)]
    if issubclass(kind, _SCALARS) or hasattr(value, "__iter__") or hasattr(value, "get_secret_value"):
        return value
    try:
        return dump.at(path)
    except (ValueError, LookupError, TypeError):
        return value  # the encoder converts or rejects it


def _set_fields(model: Any) -> dict[str, Any]:
    """The `include` of a patch. Unlike `exclude_unset` it keeps list items whole, because a patch replaces lists."""
    names, kind = changed_fields(model), model.__class__
    # A variant of a union is one value, and a tag says which variant this model is.
    included = {name: bool(_variants(model, name)) or _included(getattr(model, name)) for name in names}
    for name, field in kind.model_fields.items():
        if get_origin(field.annotation) is Literal and len(get_args(field.annotation)) == 1:
            included[name] = True
    if included.keys() >= kind.model_fields.keys():
        return included | dict.fromkeys(kind.model_computed_fields, True)
    for computed in kind.model_computed_fields:
        # Computed from the defaults of a partial model, a value would contradict the stored fields.
        with suppress(AttributeError, KeyError, TypeError):
            if getattr(_without_defaults(model), computed) == getattr(model, computed):
                included[computed] = True
    return included


def _without_defaults(model: Any) -> Any:
    if not is_model(model) or model.__pydantic_root_model__:
        return model
    return model_with(
        model.__class__, {name: _without_defaults(getattr(model, name)) for name in changed_fields(model)}
    )


def changed_fields(model: Any) -> set[str]:
    """The fields that were set, and those whose default was changed in place, which pydantic does not record."""
    names: set[str] = {*model.model_fields_set, *(model.model_extra or ())}
    for name, field in model.__class__.model_fields.items():
        value = model.__dict__.get(name)
        if name in names or not (is_model(value) or isinstance(value, _MUTABLE) or is_dataclass(value)):
            continue
        default = _default_of(field, model)
        # A factory of random values or of the time gives nothing to compare with.
        if _differs(value, default) and not _differs(_default_of(field, model), default):
            names.add(name)
    return names


def _default_of(field: Any, model: Any) -> Any:
    if getattr(field, "default_factory_takes_validated_data", False):
        return field.default_factory(model.__dict__)
    return field.get_default(call_default_factory=True)


def _differs(value: Any, default: Any) -> bool:
    """Whether a value was changed since it was a default. `validate_default` may have converted it to another type."""
    if is_model(value):
        if not is_model(default):
            default = value.model_construct() if default is None else value.model_validate(default)
        names = changed_fields(value)
        return names != changed_fields(default) or any(
            _differs(getattr(value, name), getattr(default, name)) for name in names
        )
    return bool(value or default) and bool(value != default)


def _included(value: Any) -> Any:
    if is_model(value):
        return _included(value.root) if value.__pydantic_root_model__ else _set_fields(value)
    if value.__class__ is dict and any(map(is_model, value.values())):
        return {name: _included(member) for name, member in value.items()}
    return True


@lru_cache(maxsize=1024)
def _has_encoded_bytes(kind: Any) -> bool:
    return needs_translation(kind.__pydantic_core_schema__, is_reading=False)


@lru_cache(maxsize=1024)
def _adapter_of(kind: Any) -> Any:
    return import_module("pydantic").TypeAdapter(kind)
