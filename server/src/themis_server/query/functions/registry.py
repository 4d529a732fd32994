"""The registry of AQL functions: their names, arity, and entries in the manual."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterable
from typing import Any, Final, NamedTuple, TypeVar

_FunctionT = TypeVar("_FunctionT", bound=Callable[..., Any])


class Example(NamedTuple):
    """An example in the manual, run by a test: an expression and its expected value."""

    call: str
    value: str


class Function(NamedTuple):
    """A function of AQL."""

    name: str
    aliases: tuple[str, ...]
    family: str
    """Its section in the manual: the first line of its module's docstring."""
    call: Callable[..., Any]
    """Called with the run and the arguments."""
    parameters: tuple[str, ...]
    arguments_min: int
    arguments_max: int | None
    """None if there is no limit."""
    is_pure: bool
    """Whether the same arguments always give the same value."""
    collections: tuple[int, ...]
    """Arguments that may name a collection without quotes; the function is given its name."""
    summary: str
    """The first paragraph of its description."""
    details: tuple[str, ...]
    """The others, in Markdown."""
    introduction: str
    """What holds for its whole family: the rest of its module's docstring."""
    examples: tuple[Example, ...]
    iterate: Callable[..., Iterable[Any] | None] | None = None
    """Called in place of `call` as the source of a loop; returns the elements lazily, or None for null.

    After the run, it is told whether a LIMIT may end the loop early, and comparisons (attribute, operator, value)
    without which the loop discards an element.
    """


FUNCTIONS: Final[dict[str, Function]] = {}
"""Every function by each of its names, in upper case."""


def function(
    *names: str,
    pure: bool = True,
    collections: tuple[int, ...] = (),
    examples: dict[str, str] | None = None,
    iterate: Callable[..., Iterable[Any] | None] | None = None,
) -> Callable[[_FunctionT], _FunctionT]:
    """Register a Python function as an AQL function.

    Its parameters after `run` are the AQL parameters: those with a default are optional, and `*rest` is variadic. Its
    docstring is its description in the manual.

    Args:
        names: its upper-case name and aliases.
        pure: whether the same arguments always give the same value.
        collections: positions of arguments that may be a bare collection name.
        examples: expressions and their values, for the manual.
        iterate: a lazy variant of a function that returns an array.
    """

    def add(call: _FunctionT) -> _FunctionT:
        parameters = list(inspect.signature(call).parameters.values())[1:]
        fixed = [parameter for parameter in parameters if parameter.kind is not parameter.VAR_POSITIONAL]
        needed = [parameter for parameter in fixed if parameter.default is parameter.empty]
        summary, *details = (inspect.getdoc(call) or "").split("\n\n")
        family, _, introduction = (inspect.getdoc(inspect.getmodule(call)) or "").partition("\n")
        entry = Function(
            names[0],
            names[1:],
            family.rstrip("."),
            call,
            tuple([_format_parameter(parameter) for parameter in parameters]),
            len(needed),
            len(fixed) if len(fixed) == len(parameters) else None,
            pure,
            collections,
            " ".join(summary.split()),
            tuple(details),
            introduction.strip(),
            tuple([Example(*pair) for pair in (examples or {}).items()]),
            iterate,
        )
        for name in names:
            if name in FUNCTIONS:
                raise ValueError(f"the function {name} is already registered")
            FUNCTIONS[name] = entry
        return call

    return add


def _format_parameter(parameter: inspect.Parameter) -> str:
    name = parameter.name.rstrip("_")
    if parameter.kind is parameter.VAR_POSITIONAL:
        return f"{name}..."
    return name if parameter.default is parameter.empty else f"{name}?"
