"""Emits, for each SDK, the release that added each operation and option, so that an old server's refusal can name it.

An addition is `operation`, `operation?parameter`, `operation?parameter=value`, or `operation/path/to/member` in the
body, where array indexes are omitted and the last segment may be a value of an enumeration.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Final, TypeAlias

from tools.codegen.python_text import format_python

Additions: TypeAlias = Mapping[str, list[str]]
"""By release."""
_Node: TypeAlias = Mapping[str, Any]

_ABOUT: Final = "What each release added to the API"
_NOTICE: Final = "Generated from spec/ by `python -m tools.codegen`: do not edit."


def find_additions(released: Mapping[int, _Node], current: _Node) -> Additions:
    """Compare each release with those before. What came together with its parent is left out."""
    known: set[str] = set()
    additions: dict[str, list[str]] = {}
    for minor, document in {**released, max(released) + 1: current}.items():
        parents = dict(_inputs(document))
        if added := sorted(name for name, parent in parents.items() if name not in known and parent in known):
            additions[f"0.{minor}"] = added
        known |= {"", *parents}
    return additions


def _inputs(document: _Node) -> Iterator[tuple[str, str]]:
    """Yield everything that a request may have, each with its parent."""
    for item in document["paths"].values():
        for operation in item.values():
            if not isinstance(operation, dict) or not (name := operation.get("operationId")):
                continue
            yield name, ""
            for reference in [*item.get("parameters", ()), *operation.get("parameters", ())]:
                parameter = _resolve(document, reference)
                if parameter["in"] == "query":
                    path = f"{name}?{parameter['name']}"
                    yield path, name
                    for value in _resolve(document, parameter["schema"]).get("enum", ()):
                        yield f"{path}={value}", path
            for media in _resolve(document, operation.get("requestBody", {})).get("content", {}).values():
                yield from _members(document, media.get("schema", {}), name, ())


def _members(document: _Node, reference: _Node, path: str, enclosing: tuple[int, ...]) -> Iterator[tuple[str, str]]:
    schema = _resolve(document, reference)
    if id(schema) in enclosing:
        return
    enclosing = (*enclosing, id(schema))
    for value in schema.get("enum", ()):
        yield f"{path}/{value}", path
    for name, member in schema.get("properties", {}).items():
        yield f"{path}/{name}", path
        yield from _members(document, member, f"{path}/{name}", enclosing)
    for inner in [schema.get("items"), *schema.get("allOf", ()), *schema.get("anyOf", ()), *schema.get("oneOf", ())]:
        if isinstance(inner, dict):
            yield from _members(document, inner, path, enclosing)


def _resolve(document: _Node, node: _Node) -> _Node:
    while "$ref" in node:
        _, _, kind, name = node["$ref"].split("/")
        node = document["components"][kind][name]
    return node


def emit_python_additions(additions: Additions) -> str:
    """Return additions.py."""
    text = f'"""{_ABOUT}. {_NOTICE}"""\n\nfrom typing import Final\n\nADDITIONS: Final = {dict(additions)!r}\n'
    return format_python(text, "additions.py")
