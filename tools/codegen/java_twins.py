"""Derives the async classes and the UUID overloads from the blocking Java client.

This works because its classes contain only methods that run a flow or call one of their own overloads. The logic is in
the flows, which both clients share.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Final

from tools.codegen.java_text import listed
from tools.codegen.source import SpecError

__all__ = ["emit_java_twin", "emit_java_uuids"]

_BOXED: Final = {"boolean": "Boolean", "int": "Integer", "long": "Long", "void": "Void"}
_METHOD: Final = re.compile(
    r"^  (?P<kind>public|default|private) (?P<generic><[^(]+?> )?(?!static )(?P<result>[\w<>?,. ]+? |)(?P<name>\w+)"
    r"\((?P<taken>[^{;]*)\) \{$",
    re.MULTILINE,
)
_ABOUT: Final = re.compile(r"  /\*\*(?:(?!\*/).)*\*/\n\Z", re.DOTALL)
_COMMENT: Final = re.compile(r"(/\*\*.*?\*/)", re.DOTALL)
_TYPE: Final = re.compile(r"^public (?:final class|sealed interface) (\w+)", re.MULTILINE)
_INTERFACES: Final = re.compile(r"^    implements (.*) \{$", re.MULTILINE)
_HAS_TWIN: Final = re.compile(
    r"\b(?=(?:Admin|ChangeFeed|Database|DatabaseTransaction|DocumentCollection|DocumentFeed|FlowRunner|ThemisClient"
    r"|[A-Z][a-z]+(?:Calls|Iterator))\b)"
)
# These wait for no request, so they return no future.
_LOCAL: Final = frozenset(
    {"name", "namespace", "endpoints", "sessionToken", "mergeSession", "forgetSession"}
    | {"rollback", "close", "toString", "core"}
)
# The last statement of a method without a result gives the future that its twin returns.
_VOID: Final = re.compile(r"^   \*/\n(  public CompletableFuture<Void> [^{;]*\{\n(?:    .*\n)*?    )(?=.*\n  \})", re.M)
# An interface of blocking reads.
_BLOCKING_ONLY: Final = " implements CollectionHandle"
# An asynchronous transaction's function always returns a stage, which may be one of Void.
_WITHOUT_TWIN: Final = re.compile(r"  /\*\*\n(?:   \*.*\n)+  public void transactionWithoutResult\((?s:.*?)\n  \}\n\n")


@dataclass(frozen=True, slots=True)
class _Method:
    kind: str
    generic: str
    result: str
    """Empty for a constructor."""
    name: str
    taken: tuple[str, ...]

    def head(self) -> str:
        words = " ".join(word for word in (self.kind, self.generic, self.result, self.name) if word)
        return listed(f"{words}(", self.taken, ") {", "  ")


def _parse(found: re.Match[str]) -> _Method:
    taken = " ".join(found["taken"].split())
    # A comma between angle brackets is not the end of a parameter.
    parameters = re.split(r", (?!(?:[^<>]|<[^<>]*>)*>)", taken) if taken else []
    return _Method(
        found["kind"], (found["generic"] or "").strip(), found["result"].strip(), found["name"], tuple(parameters)
    )


def emit_java_twin(text: str) -> str:
    """Return the type whose requests return futures. Comments stay, so that their line breaks remain right."""

    def asynchronous(found: re.Match[str]) -> str:
        method = _parse(found)
        if method.result and method.name not in _LOCAL and (method.name == "rename" or "Async" not in method.result):
            method = replace(method, result=f"CompletableFuture<{_BOXED.get(method.result, method.result)}>")
        return method.head()

    def interfaces(found: re.Match[str]) -> str:
        return "    implements " + found[1].replace(", ", ",\n        ") + " {"

    parts = _COMMENT.split(_WITHOUT_TWIN.sub("", text))
    code = "".join(part if part.startswith("/**") else _HAS_TWIN.sub("Async", part) for part in parts)
    code = code.replace("Transaction, T>", "Transaction, ? extends CompletionStage<T>>")
    if _BLOCKING_ONLY in code:
        code = code.replace(_BLOCKING_ONLY, "").replace("  @Override\n", "")
    code = _INTERFACES.sub(interfaces, _METHOD.sub(asynchronous, code))
    code = _VOID.sub(r"   *\n   * @return a future that completes with the call\n   */\n\1return ", code)
    futures = ["java.util.concurrent.CompletableFuture", "java.util.concurrent.CompletionStage"]
    return _with_header(text, code, futures)


def emit_java_uuids(text: str) -> str:
    """Return `UuidCalls`, which extends an interface by a `UUID` overload of each method with a `String key`."""
    head = f"public sealed interface UuidCalls extends {_name_of(text)} permits ThemisClient {{"
    methods = "\n\n".join(_overloads(text))
    return _with_header(
        text, f"/** Overloads that take the key as a UUID. */\n{head}\n\n{methods}\n}}\n", ["java.util.UUID"]
    )


def _overloads(text: str) -> Iterator[str]:
    for found in _METHOD.finditer(text):
        method = _parse(found)
        if "String key" not in method.taken:
            continue
        about = _ABOUT.search(text, 0, found.start())
        if about is None:
            raise SpecError(f"{method.name} has no comment")
        comment = re.sub(r"(@param key) .*", r"\1 the entity's UUID", about[0])
        taken = tuple("UUID key" if each == "String key" else each for each in method.taken)
        passed = ["key.toString()" if each == "String key" else each.rpartition(" ")[2] for each in method.taken]
        call = listed(f"return {method.name}(", passed, ");", "    ")
        yield f"{comment}{replace(method, taken=taken).head()}\n{call}\n  }}"


def _name_of(text: str) -> str:
    found = _TYPE.search(text)
    if found is None:
        raise SpecError("only a public final class or a public sealed interface has a twin")
    return found[1]


def _with_header(origin: str, text: str, more: Iterable[str]) -> str:
    """The text with the package of its origin, a mark that names that, and the imports that it needs."""
    package, *_ = re.findall(r"^package .*;$", origin, re.MULTILINE)
    imports = {*re.findall(r"^import (.*);$", origin, re.MULTILINE), *more}
    body = re.split(r"^(?:import|package) .*;\n+", text, flags=re.MULTILINE)[-1]
    used = sorted(path for path in imports if re.search(rf"\b{path.rpartition('.')[2]}\b", body))
    mark = f"// Generated from {_name_of(origin)} by `python -m tools.codegen`: do not edit."
    return "\n\n".join(part for part in (mark, package, "\n".join(f"import {path};" for path in used), body) if part)
