"""Translates the field names of a handle's type to the names that they are stored under.

Stored names, and names that the type does not declare, stay as they are.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from functools import lru_cache
from typing import Annotated, Any, Literal, NamedTuple, TypeAlias, TypeVar, get_args, get_origin, get_type_hints

import msgspec

from themis.errors import ConfigurationError
from themis.pydantic_models import is_model

__all__ = ["DeclaredField", "declared_fields", "stored_patch", "stored_request"]

_Types: TypeAlias = tuple[Any, ...]
"""The types that a value may have."""


class DeclaredField(NamedTuple):
    """A field of a model, Struct, dataclass or TypedDict."""

    name: str
    stored_name: str
    type: Any
    is_required: bool


def stored_request(kind: Any, members: dict[str, Any]) -> dict[str, Any]:
    """Translate the filter, sort, projection and update operators of a request."""
    if kind is None:
        return members
    types, stored = _alternatives(kind), dict(members)
    for name in members.keys() & {"filter", "sort", "fields", "projection"}:
        stored[name] = _paths(types, members[name])
    if "changes" in members:
        stored["changes"] = {operator: _paths(types, paths) for operator, paths in members["changes"].items()}
    return stored


def stored_patch(kind: Any, changes: Any) -> Any:
    """Translate a merge patch that is a mapping. A typed one is encoded under its aliases anyway."""
    return changes if kind is None else _value(_alternatives(kind), changes, has_paths=False)


@lru_cache(maxsize=1024)
def declared_fields(kind: Any) -> tuple[DeclaredField, ...]:
    """Return the fields of a type; none unless it is a record."""
    record: Any = get_origin(kind) or kind
    if is_model(record):
        record.model_rebuild()  # resolves forward references
        fields = [
            DeclaredField(name, field.serialization_alias or name, field.annotation, field.is_required())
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
        DeclaredField(name, name, _bind(hint, bound), name in required) for name, hint in _hints(record).items()
    )


def _hints(record: Any) -> dict[str, Any]:
    try:
        return get_type_hints(record)
    except NameError:  # a local class, which only the enclosing pydantic model can resolve
        return dict(record.__annotations__)


def _bind(hint: Any, bound: dict[Any, Any]) -> Any:
    """Substitute the type arguments of a generic record."""
    if hint.__class__ is TypeVar:
        return bound.get(hint, Any)
    parameters = getattr(hint, "__parameters__", ()) if bound and get_origin(hint) else ()
    return hint[tuple(bound.get(each, Any) for each in parameters)] if parameters else hint


def _alternatives(kind: Any, outer: _Types = ()) -> _Types:
    """The records and mappings in a type. A path looks through unions, aliases and arrays."""
    origin = get_origin(kind)
    if origin is Literal or kind in outer:
        return ()
    inner: _Types = get_args(kind)
    if origin is Annotated:
        inner = inner[:1]
    elif getattr(kind, "__pydantic_root_model__", False):
        inner = (kind.model_fields["root"].annotation,)
    elif (target := getattr(kind, "__value__", None) or getattr(kind, "__supertype__", None)) is not None:
        inner = (target, *inner)
    elif _is_mapping(kind) or (isinstance(record := origin or kind, type) and declared_fields(record)):
        return (kind,)
    return tuple(found for each in inner for found in _alternatives(each, (*outer, kind)))


def _is_mapping(kind: Any) -> bool:
    origin = get_origin(kind)
    return isinstance(origin, type) and issubclass(origin, Mapping) and len(get_args(kind)) == 2


def _member(types: _Types, name: str) -> tuple[str, _Types]:
    """Return the stored name of a member, and the types of its value."""
    values = [get_args(kind)[1] for kind in types if _is_mapping(kind)]
    fields = [field for kind in types if not _is_mapping(kind) for field in declared_fields(kind)]
    found = [field for field in fields if field.stored_name == name] or [
        field for field in fields if field.name == name
    ]
    if not found and not values:
        return name, types if name.isdigit() else ()  # a position in an array
    names = sorted({field.stored_name for field in found} or {name})
    if len(names) > 1:
        raise ConfigurationError(f"the field {name!r} is stored as {' or '.join(names)}: use one of these names")
    return names[0], tuple(each for kind in values + [field.type for field in found] for each in _alternatives(kind))


def _path(types: _Types, path: str) -> tuple[str, _Types]:
    names: list[str] = []
    for name in path.split("."):
        stored, types = _member(types, name)
        if "." in stored:
            raise ConfigurationError(f"the field {name!r} is stored as {stored!r}, which no path can address: use AQL")
        names.append(stored)
    return ".".join(names), types


def _paths(types: _Types, paths: Any) -> Any:
    """Translate a list of paths, each with an optional minus sign, or a mapping by path."""
    if isinstance(paths, str):
        sign = "-" if paths.startswith("-") else ""
        return sign + _path(types, paths.removeprefix(sign))[0]
    if paths.__class__ in (list, tuple):
        return [_paths(types, path) for path in paths]
    return _value(types, paths, has_paths=True)


def _value(types: _Types, value: Any, *, has_paths: bool) -> Any:
    if types and value.__class__ in (list, tuple):
        return [_value(types, element, has_paths=has_paths) for element in value]
    if not types or not issubclass(value.__class__, Mapping):
        return value
    translated: dict[Any, Any] = {}
    for name, member in value.items():
        is_operator = isinstance(name, str) and name.startswith("$")
        if is_operator:
            stored, inner = name, types
        elif not isinstance(name, str):
            stored, inner = name, _member(types, "")[1]
        else:
            stored, inner = _path(types, name) if has_paths or "." in name else _member(types, name)
        if stored in translated:
            raise ConfigurationError(f"{stored!r} is given both by its field name and by its alias: use one of them")
        translated[stored] = _value(inner, member, has_paths=is_operator)
    return translated
