"""Derives the async variants and UUID overloads from the sync Java client's call classes.

This works because those classes contain only methods that run a flow or call one of their own overloads. The logic is
in the flows, which both clients share.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from tools.codegen.java_text import javadoc, listed
from tools.codegen.source import SpecError

__all__ = ["METHOD", "emit_java_twin", "emit_java_uuids", "future_of", "parse_method", "with_header"]

_BOXED: Final = {"boolean": "Boolean", "int": "Integer", "long": "Long", "void": "Void"}
# For each key type: its Javadoc, and its conversion to a string.
_KEY_TYPES: Final = {
    "UUID": ("the entity's UUID", "key.toString()"),
    "long": ("an integer key or primary key value", "Long.toString(key)"),
}
METHOD: Final = re.compile(
    r"^  (?P<kind>public|abstract) (?P<generic><[^(]+?> )?(?P<result>[\w<>?, ]+?) (?P<name>\w+)\((?P<taken>[^{;]*)\)"
    r"(?P<end> \{|;)$",
    re.MULTILINE,
)
_ABOUT: Final = re.compile(r"  /\*\*(?:(?!\*/).)*\*/\n\Z", re.DOTALL)
_CLASS: Final = re.compile(r"^abstract class (\w+)(?:<T>)?(?: extends [\w<>]+)? \{$", re.MULTILINE)
# A method without a result has one statement, whose future the twin returns.
_VOID: Final = re.compile(r"^   \*/\n(  public void [^{;]*\{\n    )", re.MULTILINE)
# Iterators have async classes of their own, and are not wrapped in futures.
_ITERATOR: Final = re.compile(r"\b(?=\w+Iterator\b)(?!Async)")


@dataclass(frozen=True, slots=True)
class _Method:
    kind: str
    generic: str
    result: str
    name: str
    taken: tuple[str, ...]
    end: str

    def head(self) -> str:
        return listed(f"{self.kind} {self.generic}{self.result} {self.name}(", self.taken, f"){self.end}", "  ")


def future_of(result: str) -> str:
    """Return the type of a future with this result."""
    return f"CompletableFuture<{_BOXED.get(result, result)}>"


def parse_method(found: re.Match[str]) -> _Method:
    """Read the signature that `METHOD` has matched."""
    taken = " ".join(found["taken"].split())
    # A comma between angle brackets is not the end of a parameter.
    parameters = re.split(r", (?!(?:[^<>]|<[^<>]*>)*>)", taken) if taken else []
    return _Method(
        found["kind"], found["generic"] or "", found["result"], found["name"], tuple(parameters), found["end"]
    )


def emit_java_twin(text: str) -> str:
    """Return the async twin of a class of calls: the same, answered by futures."""

    def answered(found: re.Match[str]) -> str:
        method = parse_method(found)
        if method.kind == "abstract" and not method.generic:
            return found[0]
        result = method.result
        result = _ITERATOR.sub("Async", result) if _ITERATOR.search(result) else future_of(result)
        return _Method(method.kind, method.generic, result, method.name, method.taken, method.end).head()

    name = _name_of(text)
    text = _VOID.sub(r"   * @return a future that completes with the call\n   */\n\1return ", text)
    twin = _ITERATOR.sub("Async", METHOD.sub(answered, text))
    twin = re.sub(r"\b(?=(?:\w+Calls|ThemisClient)\b)", "Async", twin)
    return with_header(name, twin, ["java.util.concurrent.CompletableFuture"])


def emit_java_uuids(name: str, below: str, texts: Sequence[str], *, integers: bool = False) -> str:
    """Return a class that overloads the methods with a `String key` for `UUID`, and with `integers` for `long`."""
    key_types = ("UUID", "long") if integers else ("UUID",)
    generic = "<T>" if f"class {below}<T>" in texts[-1] else ""
    package = re.findall(r"^package .*;$", texts[0], re.MULTILINE)[0]
    imports = sorted({line for text in texts for line in re.findall(r"^import .*;$", text, re.MULTILINE)})
    methods = "\n\n".join(overload for text in texts for kind in key_types for overload in _overloads(text, kind))
    head = f"abstract class {name}{generic} extends {below}{generic} {{\n\n  {name}() {{}}"
    summary = f"Overloads that take the key as a {' or '.join(key_types)}."
    about = javadoc(summary, tags=[("@param <T>", "the document type")] if generic else ())
    text = "\n\n".join([package, "\n".join(imports), f"{about}\n{head}", f"{methods}\n}}\n"])
    return with_header(" and ".join(f"{_name_of(each)}" for each in texts), text, ["java.util.UUID"])


def _overloads(text: str, key_type: str) -> Iterator[str]:
    description, conversion = _KEY_TYPES[key_type]
    for found in METHOD.finditer(text):
        method = parse_method(found)
        if "String key" not in method.taken:
            continue
        about = _ABOUT.search(text, 0, found.start())
        if about is None:
            raise SpecError(f"{method.name} has no comment")
        comment = re.sub(r"(@param key) .*", rf"\1 {description}", about[0])
        taken = tuple(f"{key_type} key" if each == "String key" else each for each in method.taken)
        passed = [each.rpartition(" ")[2] for each in method.taken]
        call = listed(
            f"return {method.name}(", [conversion if each == "key" else each for each in passed], ");", "    "
        )
        head = _Method(method.kind, method.generic, method.result, method.name, taken, method.end).head()
        yield f"{comment}{head}\n{call}\n  }}"


def _name_of(text: str) -> str:
    found = _CLASS.search(text)
    if found is None:
        raise SpecError("a class of calls is an abstract class")
    return found[1]


def with_header(origin: str, text: str, more: Sequence[str]) -> str:
    """The text with a mark instead of the one it has, and with the imports that it needs."""
    package, *_ = re.findall(r"^package .*;$", text, re.MULTILINE)
    imports = {*re.findall(r"^import (.*);$", text, re.MULTILINE), *more}
    body = re.split(r"^(?:import|package) .*;\n+", text, flags=re.MULTILINE)[-1]
    used = sorted(path for path in imports if re.search(rf"\b{path.rpartition('.')[2]}\b", body))
    mark = f"// Generated from {origin} by `python -m tools.codegen`: do not edit."
    return "\n\n".join([mark, package, "\n".join(f"import {path};" for path in used), body])
