"""Lists the fields of a pydantic model, Struct, dataclass or TypedDict."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable
from functools import lru_cache
from typing import Any, NamedTuple, TypeVar, get_args, get_origin, get_type_hints

import msgspec

from themis._codec.pydantic_models import is_model

__all__ = ["DeclaredField", "declared_fields", "default_of"]


class DeclaredField(NamedTuple):
    """A field of a model, Struct, dataclass or TypedDict."""

    name: str
    stored_name: str
    type: Any
    is_required: bool


@lru_cache(maxsize=1024)
def declared_fields(kind: Any, *, annotated: bool = False) -> tuple[DeclaredField, ...]:
    """Return the fields of a type; none unless it is a record. With `annotated`, their types keep `Annotated`."""
    record: Any = get_origin(kind) or kind
    if is_model(record):
        record.model_rebuild()  # resolves forward references
        fields = [
            DeclaredField(
                name,
                field.serialization_alias or name,
                field.rebuild_annotation() if annotated else field.annotation,
                field.is_required(),
            )
            for name, field in record.model_fields.items()
        ]
        for name, field in record.model_computed_fields.items():
            fields.append(DeclaredField(name, field.alias or name, field.return_type, False))
        return (*fields, *[DeclaredField(name, name, Any, False) for name in record.__private_attributes__])
    if hasattr(record, "__struct_fields__"):
        return tuple(
            DeclaredField(one.name, one.encode_name, one.type, one.required) for one in msgspec.structs.fields(kind)
        )
    if hasattr(record, "__dataclass_fields__"):
        required = {one.name for one in dataclasses.fields(record) if one.default is one.default_factory}
    elif hasattr(record, "__required_keys__"):
        # With postponed annotations, `__required_keys__` overlooks NotRequired.
        required = {
            name for name in record.__required_keys__ if "NotRequired[" not in str(record.__annotations__[name])
        }
    else:
        return ()
    bound = dict(zip(getattr(record, "__parameters__", ()), get_args(kind), strict=False))
    return tuple(
        DeclaredField(name, name, _bind(hint, bound), name in required)
        for name, hint in _hints(record, annotated).items()
    )


def default_of(kind: Any, name: str) -> tuple[Any, Callable[[], Any] | None]:
    """Return the default of a field, which is None if it has none, and its factory, if it has one without arguments."""
    record: Any = get_origin(kind) or kind
    field: Any
    if is_model(record):
        field = record.model_fields.get(name)
        if field is None or field.is_required() or getattr(field, "default_factory_takes_validated_data", False):
            return None, None
        return (field.default, None) if field.default_factory is None else (None, field.default_factory)
    if hasattr(record, "__struct_fields__"):
        field = next(one for one in msgspec.structs.fields(kind) if one.name == name)
    elif (field := getattr(record, "__dataclass_fields__", {}).get(name)) is None:
        return None, None
    default, factory = (
        None if one is dataclasses.MISSING or one is msgspec.NODEFAULT or one is msgspec.UNSET else one
        for one in (field.default, field.default_factory)
    )
    return default, factory


def _hints(record: Any, annotated: bool) -> dict[str, Any]:
    try:
        return get_type_hints(record, include_extras=annotated)
    except NameError:  # a local class, which only the enclosing pydantic model can resolve
        return dict(record.__annotations__)


def _bind(hint: Any, bound: dict[Any, Any]) -> Any:
    """Substitute the type arguments of a generic record."""
    if hint.__class__ is TypeVar:
        return bound.get(hint, Any)
    parameters = getattr(hint, "__parameters__", ()) if bound and get_origin(hint) else ()
    return hint[tuple(bound.get(each, Any) for each in parameters)] if parameters else hint
