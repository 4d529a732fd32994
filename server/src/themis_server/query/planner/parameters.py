"""Validates bind parameters: each one used is supplied, each one supplied is used, and types fit."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Mapping
from typing import Any, TypeVar

from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.steps import Parameter
from themis_server.query.tree import Bind, BindCollection, Literal

T = TypeVar("T", bound=Hashable)
Guard = Callable[[Mapping[str, Any]], Hashable]

_SCALARS = (bool, int, float, str, type(None))


class Parameters:
    """Supplies bind parameters during planning, and records which values the plan depends on."""

    def __init__(self, values: Mapping[str, Any]) -> None:
        self._values = values
        self._used: set[str] = set()
        self.fixed: set[str] = set()
        """Parameters whose values are embedded in the plan, which is valid only for those values."""
        self.path_positions: set[int] = set()
        """Where the text has a parameter for an attribute path."""
        self.guards: dict[Hashable, Guard] = {}
        """The functions of the parameters on whose results the plan relies (see `query.guards`)."""

    def decide(self, name: Hashable, guard: Callable[[Mapping[str, Any]], T]) -> T:
        """Return the result of a guard. Within one statement, equal names must stand for the same function."""
        self.guards[name] = guard
        return guard(self._values)

    def peek(self, name: str) -> Any:
        """Return the value of a parameter, of which the plan may rely only on the type."""
        return self._values[name]

    def value(self, bind: Bind) -> Parameter:
        """Return the plan node for a parameter in an expression."""
        return Parameter(name=bind.name, kind=self._take(bind, bind.name).__class__.__name__, at=bind.at)

    def literal(self, bind: Bind, what: str) -> Literal:
        """Embed a scalar parameter in the plan; `what` names its purpose in error messages."""
        value = self._take(bind, bind.name)
        if not isinstance(value, _SCALARS):
            raise QueryError(
                Number.BIND_PARAMETER_TYPE, f"@{bind.name} cannot be {what}: it is not a scalar value", bind.at
            )
        self.fixed.add(bind.name)
        return Literal(value=value, at=bind.at)

    def path(self, bind: Bind) -> tuple[str, ...]:
        """Return the attribute path of `document.@name`: a string or an array of strings."""
        value = self._take(bind, bind.name)
        names = [value] if isinstance(value, str) else value
        if not isinstance(names, list) or not names or not all(isinstance(name, str) and name for name in names):
            raise QueryError(
                Number.BIND_PARAMETER_TYPE,
                f"@{bind.name} must be an attribute name or an array of attribute names",
                bind.at,
            )
        self.fixed.add(bind.name)
        return tuple(names)

    def raw(self, bind: Bind) -> Any:
        """Embed a parameter of any type in the plan."""
        self.fixed.add(bind.name)
        return self._take(bind, bind.name)

    def collection(self, bind: BindCollection) -> str:
        """Return the name of the collection that `@@name` stands for."""
        key = f"@{bind.name}"
        value = self._take(bind, key)
        if not isinstance(value, str) or not value:
            raise QueryError(Number.BIND_PARAMETER_TYPE, f"@@{bind.name} must be a collection name", bind.at)
        self.fixed.add(key)
        return value

    def check_all_used(self, implicit: str | None = None) -> None:
        """Raise an error for a supplied parameter that the query does not use, other than an `implicit` one."""
        for name in self._values:
            if name not in self._used and name != implicit:
                raise QueryError(
                    Number.BIND_PARAMETER_UNDECLARED,
                    f"the query has no parameter @{name}, but a value was given for it",
                )

    def _take(self, bind: Bind | BindCollection, key: str) -> Any:
        if key not in self._values:
            raise QueryError(Number.BIND_PARAMETER_MISSING, f"no value was given for the parameter @{key}", bind.at)
        self._used.add(key)
        return self._values[key]
