"""`.help WORD`: AQL reference text, built from the server's language description."""

from __future__ import annotations

from collections.abc import Sequence
from textwrap import indent, wrap
from typing import Final

from themis import QueryLanguage
from themis._generated.models import QueryFunction, QueryOperation

__all__ = ["describe", "signature"]

_COLUMNS: Final = 78
_FOUND_MAX: Final = 40


def describe(word: str, language: QueryLanguage) -> str:
    """Return the help for an operation or function, or else search the functions for the word."""
    wanted = word.upper().rstrip("()")
    operations = [operation for operation in language.operations if operation.word == wanted]
    functions = [function for function in language.functions if wanted in (function.name, *function.aliases)]
    if not operations and not functions and wanted in language.keywords:
        operations = [operation for operation in language.operations if _has_word(operation.syntax, wanted)]
    if operations or functions:
        return "\n\n".join([*map(_operation, operations), *map(_function, functions)])
    return _search(word, language.functions)


def signature(function: QueryFunction) -> str:
    """A function with its parameters."""
    return f"{function.name}({', '.join(function.parameters)})"


def _has_word(lines: Sequence[str], word: str) -> bool:
    return any(word in line.replace("[", " ").replace("]", " ").split() for line in lines)


def _operation(operation: QueryOperation) -> str:
    examples = [f"{example.call}\ngives {example.value}" for example in operation.examples]
    return _entry(operation.syntax, operation.summary, examples)


def _function(function: QueryFunction) -> str:
    heads = [signature(function), *[f"{alias} (alias)" for alias in function.aliases]]
    return _entry(heads, function.summary, [f"{example.call} is {example.value}" for example in function.examples])


def _entry(heads: Sequence[str], summary: str, examples: Sequence[str]) -> str:
    return "\n".join([*heads, *(indent(line, "  ") for line in [*wrap(summary, _COLUMNS), *examples])])


def _search(word: str, functions: Sequence[QueryFunction]) -> str:
    """Search the names, families and summaries of the functions."""
    needle = word.lower()
    found = [
        function
        for function in functions
        if needle in f"{function.name} {' '.join(function.aliases)} {function.family} {function.summary}".lower()
    ]
    if not found:
        return f"No AQL keyword or function matches {word}."
    lines = [f"{signature(function)}\n    {function.summary}" for function in found[:_FOUND_MAX]]
    left = len(found) - len(lines)
    return "\n".join([*lines, *([f"and {left} more: use a more specific word"] if left else [])])
