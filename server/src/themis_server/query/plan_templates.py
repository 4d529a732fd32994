"""Adapts a compiled plan to another namespace whose collections have the same definitions.

Tenants send the same texts. Planning each takes milliseconds, and keeping each plan tens of kilobytes. A template
copies only the parts of a plan that lead to a collection; the code and everything else is shared.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from enum import Enum
from functools import cached_property
from types import FunctionType, NoneType
from typing import Any, Final, Generic, TypeAlias, TypeVar

import msgspec

from themis_server.query.codegen.compiler import SOURCE_NAME
from themis_server.query.documents.decoding import DocumentReader, FieldReader
from themis_server.query.expressions.operators import ValueSet
from themis_server.query.store import Collection
from themis_server.storage import attributes

T = TypeVar("T")

_Builder: TypeAlias = Callable[[Mapping[str, Collection]], Any]
"""Builds a part of a plan for other collections, which are given by name."""


class SharedPlanPart:
    """Marks a part of a plan that holds no data, and reads only the collections that its caller passes."""


_SHARED: Final = (SharedPlanPart, str, bytes, int, float, NoneType, Enum, DocumentReader, FieldReader, ValueSet)
"""Values that are known not to depend on the namespace."""
_ATTRIBUTE_READER: Final = type(attributes.reader(["a"]))
_replace: Final = msgspec.structs.replace


class _OpaqueValueError(Exception):
    """A plan holds a value that may refer to a collection. Sharing it could show one tenant's data to another."""


class PlanTemplate(Generic[T]):
    """A plan, and the collections that it was made for."""

    def __init__(self, plan: T, collections: Mapping[str, Collection | None]) -> None:
        self.plan = plan
        self._collections = collections

    def instantiate(self, find: Callable[[str], Collection | None]) -> T | None:
        """Return the plan for the collections that `find` has under the same names; None if they need another."""
        found = {}
        for name, old in self._collections.items():
            new = find(name)
            if old is None or new is None or _replace(new, id=old.id, namespace=old.namespace) != old:
                return None
            found[name] = new
        plan: T | None = self._build(found)
        return plan

    @cached_property
    def _build(self) -> _Builder:
        try:
            return _builder(self.plan) or (lambda _: self.plan)
        except _OpaqueValueError:
            return lambda _: None


def _builder(value: Any) -> _Builder | None:
    """Return how to build a value for other collections; None if it has none."""
    if isinstance(value, _SHARED) or isinstance(getattr(value, "__self__", None), _ATTRIBUTE_READER):
        return None
    if isinstance(value, Collection):
        return lambda found: found[value.name]
    if isinstance(value, msgspec.Struct):
        return _with_members(msgspec.structs.asdict(value), lambda new: _replace(value, **new))
    if isinstance(value, dict):
        return _with_members(value, lambda new: value | new)
    if isinstance(value, tuple | list | frozenset):
        members, make = dict(enumerate(value)), getattr(value, "_make", type(value))
        return _with_members(members, lambda new: make((members | new).values()))
    if isinstance(value, FunctionType) and value.__code__.co_filename == SOURCE_NAME:
        names = value.__globals__
        constants = {name: one for name, one in names.items() if not name.startswith(("__", "f_"))}  # f_: AQL functions
        return _with_members(constants, lambda new: FunctionType(value.__code__, names | new))
    if isinstance(value, FunctionType) and value.__closure__ is None:
        return None
    raise _OpaqueValueError


def _with_members(members: Mapping[Any, Any], make: Callable[[dict[Any, Any]], Any]) -> _Builder | None:
    builders = [(key, build) for key, member in members.items() if (build := _builder(member)) is not None]
    return (lambda found: make({key: build(found) for key, build in builders})) if builders else None
