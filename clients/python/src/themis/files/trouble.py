"""What stands in the way of reading a file, in words that lead to the cause and to the option that helps."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Sequence
from importlib import import_module
from typing import Any, NamedTuple, TypeAlias

__all__ = ["Ask", "Choice", "FaultyRows", "Question", "Unclear", "Unreadable", "needed"]


class Unreadable(Exception):
    """A file that cannot be read as it is: the text names the cause, and what to do about it."""


class FaultyRows(Unreadable):
    """A file that can be read if some of its rows are left out: what is wrong with them, and how to say so."""

    def __init__(self, fault: str, remedy: str) -> None:
        super().__init__(f"{fault} {remedy}")
        self.fault = fault


class Choice(NamedTuple):
    """A way to read something, and the option that says so."""

    meaning: str
    option: str
    value: str

    @property
    def flag(self) -> str:
        """As it is typed."""
        return f"--{self.option} {shlex.quote(self.value)}"


class Question(NamedTuple):
    """Something that can be read in several ways."""

    text: str
    choices: Sequence[Choice]

    def __str__(self) -> str:
        return "\n".join([self.text, *(f"  {choice.flag}  {choice.meaning}" for choice in self.choices)])


class Unclear(Unreadable):
    """A file that can be read in several ways."""

    def __init__(self, *questions: Question) -> None:
        super().__init__("\n".join(map(str, questions)))
        self.questions = questions


Ask: TypeAlias = Callable[[Unclear], Choice]
"""Puts the first of the questions to a person; raises them again if there is nobody to ask."""


def needed(module: str, extra: str, what: str) -> Any:
    """A library that is not installed with the package; raises Unreadable, which says how to get it."""
    try:
        return import_module(module)
    except ImportError:
        raise Unreadable(f"{what} needs a library: pip install 'themis-python[{extra}]'") from None
