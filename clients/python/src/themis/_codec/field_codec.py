"""Describes how the value at one path of a type is stored: under which name, and through which serializers.

An operand is put into an otherwise empty pydantic model, which is dumped as for a write. So the two cannot disagree.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from functools import cache, cached_property, lru_cache, partial
from importlib import import_module
from types import UnionType
from typing import Annotated, Any, Final, NotRequired, Required, TypeAlias, TypeVar, Union, get_args, get_origin

import msgspec

from themis._codec.declared_fields import DeclaredField, declared_fields
from themis._codec.pydantic_models import dump_field, is_model, model_with

__all__ = ["UNTYPED", "FieldCodec", "codec_of"]

_Dump: TypeAlias = Callable[[Any], Any]


class FieldCodec:
    """The codec of a document, or of a value in it.

    Attributes:
        hint: Its type as it was declared.
        annotations: What `Annotated` and `Field` add to it, such as limits.
        types: The alternatives of its type, without unions, aliases and annotations.
        dump: Serializes a value, and raises whatever a serializer does. None outside pydantic models.
        is_custom: Whether a serializer of the application covers it, or a value around it.
        owner: The record and the field that it is the value of; None for an element or a member of a mapping.
    """

    owner: tuple[Any, DeclaredField] | None = None

    def __init__(self, hint: Any, dump: _Dump | None = None, *, is_custom: bool = False) -> None:
        annotations: list[Any] = []
        self.types = tuple(_alternatives(hint, annotations, ()))
        self.hint = hint
        self.annotations = [each for one in annotations for each in (one, *getattr(one, "metadata", ()))]
        self.dump = dump
        self.is_custom = is_custom or (dump is not None and any(hasattr(one, "when_used") for one in annotations))

    @cached_property
    def is_untyped(self) -> bool:
        """Whether it may be any value."""
        return any(kind in (Any, object, msgspec.Raw) or kind.__class__ is TypeVar for kind in self.types)

    @cached_property
    def is_array(self) -> bool:
        """Whether it can only be an array, or null."""
        return bool(self.elements) and all(_is_array(kind) or kind is type(None) for kind in self.types)

    @cached_property
    def elements(self) -> list[FieldCodec]:
        """The codecs of its elements, if it may be an array."""
        return [
            self._inner(hint, partial(_array_of, kind), 0)
            for kind in self.types
            if _is_array(kind)
            for hint in get_args(kind) or (Any,)
            if hint is not ...
        ]

    @cached_property
    def fields(self) -> list[tuple[DeclaredField, FieldCodec]]:
        """Its declared fields, if it may be a record."""
        found: list[tuple[DeclaredField, FieldCodec]] = []
        for kind in self.types:
            if _is_subclass(kind, object) and declared_fields(get_origin(kind) or kind):
                for field in declared_fields(kind, annotated=True):
                    found.append((field, codec := self._field(kind, field)))
                    codec.owner = kind, field
            if tag := getattr(getattr(get_origin(kind) or kind, "__struct_config__", None), "tag_field", None):
                found.append((DeclaredField(tag, tag, Any, True), UNTYPED))
        return found

    @cached_property
    def extras(self) -> list[FieldCodec]:
        """The codecs of the members that it allows under any name."""
        found = [UNTYPED] if self.is_untyped else []
        for kind in self.types:
            if _is_subclass(kind, Mapping) and not declared_fields(get_origin(kind) or kind):
                found.append(self._inner((*get_args(kind), Any, Any)[1], lambda value: {"": value}, ""))
            elif is_model(kind) and kind.model_config.get("extra") == "allow":
                found.append(UNTYPED)
        return found

    @cached_property
    def verbatim_fields(self) -> frozenset[str]:
        """The stored names of the fields that keep JSON's scalars, and arrays of them, as they are."""
        converted = {field.stored_name for field, codec in self.fields if not codec._is_verbatim()}
        return frozenset(field.stored_name for field, _ in self.fields) - converted

    def elements_at(self, index: int | None) -> list[FieldCodec]:
        """The codecs of one element, which in a tuple of fixed length depend on its position."""
        if index is None or len(self.elements) <= 1 or sum(map(_is_array, self.types)) > 1:
            return self.elements
        return self.elements[index : index + 1]

    def _is_verbatim(self) -> bool:
        types = [kind for codec in (self.elements if self.is_array else [self]) for kind in codec.types]
        return self.dump is None and all(kind in (str, int, float, bool, type(None)) for kind in types)

    def _field(self, record: Any, field: DeclaredField) -> FieldCodec:
        if not is_model(record):
            return self._inner(field.type, lambda value: {field.name: value}, field.stored_name)
        if field.name not in record.model_fields:  # computed or private
            return FieldCodec(field.type, _dump_as(field.type))
        if self.is_custom:
            return self._inner(field.type, partial(_model_of, record, field.name), field.stored_name)
        decorators = record.__pydantic_decorators__
        serialized = {name for each in decorators.field_serializers.values() for name in each.info.fields}
        return FieldCodec(
            field.type,
            lambda value: dump_field(_model_of(record, field.name, value), field.name)[field.stored_name],
            is_custom=bool(decorators.model_serializers or serialized & {field.name, "*"}),
        )

    def _inner(self, hint: Any, enclose: _Dump, at: int | str) -> FieldCodec:
        """The codec of a part. A serializer of the whole gets a whole that has only this part."""
        if (dump := self.dump) is None:
            return FieldCodec(hint)
        if not self.is_custom:
            return FieldCodec(hint, _dump_as(hint))
        return FieldCodec(hint, lambda value: _part_of(dump(enclose(value)), at), is_custom=True)


def _alternatives(hint: Any, annotations: list[Any], outer: tuple[Any, ...]) -> Iterator[Any]:
    if hint in outer:
        return
    origin, inner = get_origin(hint), get_args(hint)
    if origin is Annotated:
        annotations += inner[1:]
        inner = inner[:1]
    elif getattr(hint, "__pydantic_root_model__", False):
        inner = (hint.model_fields["root"].rebuild_annotation(),)
    elif (target := getattr(hint, "__value__", None) or getattr(hint, "__supertype__", None)) is not None:
        inner = (target[inner] if inner and get_origin(target) else target,)
    elif origin not in (Union, UnionType, Required, NotRequired, Final):
        # An annotation that could not be resolved says nothing.
        yield Any if isinstance(hint, str) or hasattr(hint, "__forward_arg__") else hint
        return
    for each in inner:
        yield from _alternatives(each, annotations, (*outer, hint))


def _is_subclass(kind: Any, bases: Any) -> bool:
    origin = get_origin(kind) or kind
    return isinstance(origin, type) and issubclass(origin, bases)


def _is_array(kind: Any) -> bool:
    return _is_subclass(kind, Collection) and not _is_subclass(kind, (Mapping, str, bytes, bytearray, int))


def _array_of(kind: Any, element: Any) -> Any:
    origin: Any = get_origin(kind) or kind
    return origin([element]) if _is_subclass(kind, (set, frozenset, tuple)) else [element]


def _model_of(model: Any, name: str, value: Any) -> Any:
    """A model with one field. A serializer that needs another fails, rather than use a default."""
    return model_with(model, {name: value})


def _part_of(whole: Any, at: int | str) -> Any:
    if isinstance(at, str):
        return whole[at]
    if whole.__class__ not in (list, tuple, set, frozenset) or len(whole) != 1:
        raise ValueError("it is not stored as an array of its elements")
    return next(iter(whole))


def _dump_as(hint: Any) -> _Dump:
    @cache
    def holder() -> Any:
        config = {"arbitrary_types_allowed": True}
        bare = get_args(hint)[0] if get_origin(hint) in (Required, NotRequired) else hint
        return import_module("pydantic").create_model("Operand", __config__=config, value=(bare, ...))

    return lambda value: dump_field(_model_of(holder(), "value", value), "value").popitem()[1]


UNTYPED: Final = FieldCodec(Any)
codec_of: Final[Callable[[Any], FieldCodec]] = lru_cache(maxsize=1024)(FieldCodec)
