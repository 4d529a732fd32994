"""Translates the field names and operands of a request to what a handle's type stores (see `field_codec`)."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from datetime import time, timedelta
from decimal import Decimal
from typing import Any, Final, TypeAlias
from uuid import UUID

import msgspec

from themis._codec.field_codec import UNTYPED, FieldCodec, codec_of
from themis._codec.filters import RANGE_OPERATORS
from themis._codec.standard_types import RealDateTypes
from themis.errors import ConfigurationError

__all__ = ["FieldTranslator"]

_Codecs: TypeAlias = list[FieldCodec]
"""The codecs that a value may have: several in a union."""

_SYSTEM: Final = ("_key", "_id", "_rev", "_from", "_to")
_ARRAYS: Final = (list, tuple, set, frozenset)
_JSON_SCALARS: Final = (str, int, float, bool, type(None))
_PARSED: Final = (RealDateTypes.DATETIME, time, timedelta, Decimal, UUID)
_ARRAY_DEPTH_MAX: Final = 4


class FieldTranslator:
    """Translates for one type of documents. Every method raises ConfigurationError."""

    def __init__(self, kind: Any) -> None:
        self._root = [codec_of(kind)]

    def request(self, members: dict[str, Any]) -> dict[str, Any]:
        """Translate the filter, sort and projection of a request."""
        stored = dict(members)
        for name in members.keys() & {"sort", "fields", "projection"}:
            stored[name] = self.paths(members[name])
        if "filter" in members:
            stored["filter"] = self.filter(members["filter"])
        return stored

    def changes(self, operators: Mapping[str, Any]) -> dict[str, Any]:
        """Translate update operators."""
        return {name: self._changes(name, paths) for name, paths in operators.items()}

    def filter(self, filter: Any) -> Any:
        """Translate a filter."""
        return self._filter(self._root, filter, "")

    def document(self, document: Any) -> Any:
        """Translate a document or a merge patch."""
        return self._value(self._root, document, "")

    def paths(self, paths: Any, codecs: _Codecs | None = None) -> Any:
        """Translate a path with an optional minus sign, a list of them, or the names of a mapping."""
        if isinstance(paths, str):
            sign = "-" if paths.startswith("-") else ""
            return sign + self._path(codecs or self._root, paths.removeprefix(sign))[0]
        if paths.__class__ in _ARRAYS:
            return [self.paths(path, codecs) for path in paths]
        return _mapped(paths, lambda path, member: (self.paths(path, codecs), member))

    def codecs_at(self, path: Any) -> _Codecs:
        """Return the codecs of the value at a path."""
        return self._path(self._root, path)[1]

    def codecs_of(self, outer: _Codecs | None, name: Any) -> _Codecs:
        """Return the codecs of a member of a value, or of the document."""
        return self._member(outer or self._root, name)[1]

    # Names

    def _path(self, codecs: _Codecs, path: Any) -> tuple[str, _Codecs]:
        names: list[str] = []
        for step in str(path).split("."):
            name = step.removesuffix("[*]")
            stored, codecs = self._member(codecs, name)
            if "." in stored:
                raise ConfigurationError(
                    f"the field {name!r} is stored as {stored!r}, which no path can address: use AQL"
                )
            names.append(stored + step.removeprefix(name))
        return ".".join(names), codecs

    def _member(self, outer: _Codecs, name: Any) -> tuple[Any, _Codecs]:
        """Return the stored name of a member, and its codecs. A path looks through arrays."""
        if str(name).isdigit() and any(codec.elements for codec in outer):
            return name, _elements(outer, int(name))
        codecs, level = list(outer), outer
        for _ in range(_ARRAY_DEPTH_MAX):
            level = [element for codec in level for element in codec.elements]
            codecs += level
        fields = [field for codec in codecs for field in codec.fields]
        found = [one for one in fields if one[0].stored_name == name] or [one for one in fields if one[0].name == name]
        names = sorted({field.stored_name for field, _ in found})
        if len(names) > 1:
            raise ConfigurationError(f"the field {name!r} is stored as {' or '.join(names)}: use one of these names")
        if found:
            return names[0], [codec for _, codec in found]
        if not (outer is self._root and name in _SYSTEM):
            if extras := [extra for codec in codecs for extra in codec.extras]:
                return name, extras
            known = ", ".join(dict.fromkeys(field.name for field, _ in fields)) or "none"
            raise ConfigurationError(
                f"unknown field {name!r:.80} (the fields there are: {known}): declare it, or use an untyped handle"
            )
        return name, [UNTYPED]

    # Operators

    def _filter(self, codecs: _Codecs, filter: Any, at: str) -> Any:
        def translate(name: Any, operand: Any) -> tuple[Any, Any]:
            if str(name).startswith("$"):
                return name, self._operator(codecs, name, operand, at)
            stored, inner = self._path(codecs, name)
            return stored, (self._filter if _has_operators(operand) else self._value)(inner, operand, name)

        return _mapped(filter, translate)

    def _operator(self, codecs: _Codecs, name: str, operand: Any, at: str) -> Any:
        if name in ("$elemMatch", "$has", "$all"):
            codecs = _elements(codecs)
        if name in ("$not", "$elemMatch"):
            return self._filter(codecs, operand, at)
        if name in ("$eq", "$ne", "$has"):
            return self._value(codecs, operand, at)
        if name in RANGE_OPERATORS:
            return self._bound(codecs, operand, at)
        if name == "$sort":
            return self.paths(operand, codecs)
        if hasattr(operand, "__iter__") and not issubclass(operand.__class__, str | bytes | Mapping):
            if name in ("$and", "$or", "$nor"):
                return [self._filter(codecs, each, at) for each in operand]
            if name in ("$in", "$nin", "$all", "$each"):
                return [self._value(codecs, each, at) for each in operand]
        return operand

    def _changes(self, operator: str, paths: Any) -> Any:
        def translate(path: Any, operand: Any) -> tuple[Any, Any]:
            stored, codecs = self._path(self._root, path)
            if operator in ("push", "add_to_set", "pull"):
                codecs = _elements(codecs)
                if _has_operators(operand) or (operator == "pull" and _is_mapping(operand)):
                    return stored, self._filter(codecs, operand, path)
            return stored, (self._bound if operator in ("min", "max") else self._value)(codecs, operand, path)

        return self.paths(paths) if operator == "unset" else _mapped(paths, translate)

    # Values

    def _bound(self, codecs: _Codecs, value: Any, at: str) -> Any:
        value = _parsed(codecs, value)
        stored = self._value(codecs, value, at)
        if isinstance(stored, str) and isinstance(value, int | float | Decimal | timedelta | RealDateTypes.DATE):
            # A date sorts as text if it begins with its year and month. No time zone moves this one out of them.
            probe = self._value(codecs, value.replace(2001, 2, 15), at) if isinstance(value, RealDateTypes.DATE) else ""
            if not re.match(r"2001\D?02", probe):
                raise ConfigurationError(
                    f"the field {at!r} is stored as text such as {stored!r:.80}, which does not sort by value: "
                    "store a number or an ISO 8601 time, or convert it in AQL"
                )
        return stored

    def _value(self, codecs: _Codecs, value: Any, at: str) -> Any:
        if value is None or value.__class__ in (re.Pattern, msgspec.Raw) or codecs == [UNTYPED]:
            return value
        if _is_mapping(value):
            if not any(codec.is_custom and codec.extras and not codec.fields for codec in codecs):
                return _mapped(value, lambda name, member: self._entry(codecs, name, member))
        elif value.__class__ in _ARRAYS:
            is_vector = all(each.__class__ is float for each in value)
            if not is_vector and (not any(codec.is_custom for codec in codecs) or any(map(_is_mapping, value))):
                return [self._value(_elements(codecs, index), each, at) for index, each in enumerate(value)]
        elif all(codec.is_array for codec in codecs) and not getattr(value, "ndim", 0):
            codecs = _elements(codecs)  # a comparison also matches an element
        return self._dump(codecs, _parsed(codecs, value), at)

    def _entry(self, codecs: _Codecs, name: Any, value: Any) -> tuple[Any, Any]:
        if len(codecs) == 1 and name in codecs[0].verbatim_fields and _is_json(value):
            return name, value
        stored, inner = self._member(codecs, name)
        return stored, self._value(inner, value, name)

    def _dump(self, codecs: _Codecs, value: Any, at: str) -> Any:
        forms: list[Any] = []
        failure = None
        for codec in [codec for codec in codecs if value.__class__ in codec.types] or codecs:
            try:
                forms.append(value if codec.dump is None else codec.dump(value))
            except Exception as error:  # the application's serializer may raise anything
                failure = error
        if len(forms) == 1 or len(set(map(repr, forms))) == 1:
            return forms[0]
        reason = "the members of its union store it differently" if forms else repr(failure)
        raise ConfigurationError(
            f"a {value.__class__.__name__} cannot be encoded for the field {at!r} ({reason}): "
            "pass a value of the field's type, or its stored form to an untyped handle"
        ) from failure


def _elements(codecs: _Codecs, index: int | None = None) -> _Codecs:
    return [element for codec in codecs for element in codec.elements_at(index)] or [UNTYPED]


def _parsed(codecs: _Codecs, value: Any) -> Any:
    """Read a string as the field's type, whose stored form may be another."""
    if value.__class__ is str:
        types = [kind for codec in codecs for kind in codec.types if kind is not type(None)]
        if types and types[0] in _PARSED and types.count(types[0]) == len(types):
            with suppress(msgspec.ValidationError):  # a bound such as "2026-03" is compared as text
                return msgspec.convert(value, types[0])
    return value


def _mapped(members: Any, translate: Callable[[Any, Any], tuple[Any, Any]]) -> Any:
    if not _is_mapping(members):
        return members
    translated: dict[Any, Any] = {}
    for name, member in members.items():
        stored, value = translate(name, member)
        if stored in translated:
            raise ConfigurationError(f"{stored!r} is given both by its field name and by its alias: use one of them")
        translated[stored] = value
    return translated


def _is_mapping(value: Any) -> bool:
    return isinstance(value, Mapping)


def _has_operators(value: Any) -> bool:
    return _is_mapping(value) and any(str(name).startswith("$") for name in value)


def _is_json(value: Any) -> bool:
    return all(map(_is_json, value)) if value.__class__ in _ARRAYS else value.__class__ in _JSON_SCALARS
