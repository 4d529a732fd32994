"""Finds valid OpenAPI that stock client generators refuse, omit or get wrong.

tools/spec/tests runs the generators themselves, which takes too long for every change.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any, Final

from tools.codegen.bundle import operations_of
from tools.codegen.references import resolve
from tools.codegen.spec_rules import schemas_in

__all__ = ["portability_faults"]

_BINARY: Final = ("application/octet-stream", "application/x-protobuf")
_SENDABLE: Final = ("application/json", "application/x-www-form-urlencoded", "application/octet-stream")
"""What openapi-python-client can send."""


def portability_faults(document: dict[str, Any]) -> list[str]:
    """Return the findings in the bundled document, each as a sentence."""
    return [*_schemas(document), *_operations(document), *_name_clashes(document)]


def _schemas(document: dict[str, Any]) -> Iterator[str]:
    for name, schema in document["components"]["schemas"].items():
        if "properties" in schema and "oneOf" in schema:
            yield f"{name}: generators drop the properties beside a oneOf; write `if: {{}}, then: {{oneOf: ...}}`"
        for where, node in schemas_in(schema, name):
            if isinstance(node.get("items"), bool):
                yield f"{where}: items: false or true stops openapi-python-client; use maxItems"


def _operations(document: dict[str, Any]) -> Iterator[str]:
    for _, _, item, operation in operations_of(document):
        name = operation["operationId"]
        for raw in (*item.get("parameters", ()), *operation["parameters"]):
            parameter = resolve(document, raw)
            if "const" in resolve(document, parameter["schema"]):
                yield f"{name}: {parameter['name']} has a const, so openapi-python-client omits it; use an enum"
        body = operation.get("requestBody", {})
        if body and body["content"].keys().isdisjoint(_SENDABLE):
            yield f"{name}: its body needs one of {', '.join(_SENDABLE)}, or openapi-python-client omits it"
        for message in (body, *operation["responses"].values()):
            for media_type, media in message.get("content", {}).items():
                if media_type in _BINARY and resolve(document, media["schema"]).get("format") != "binary":
                    yield f"{name}: {media_type} needs format: binary, or clients treat it as text"


def _name_clashes(document: dict[str, Any]) -> Iterator[str]:
    owners: dict[str, str] = {}
    for words, owner in _go_types(document):
        name = "".join(word[:1].upper() + word[1:] for word in re.split(r"[-_ ]", words))
        if owners.setdefault(name, owner) != owner:
            yield f"in oapi-codegen, {name} names both {owners[name]} and {owner}; rename one, or give it an x-go-name"


def _go_types(document: dict[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield the words of each type name that oapi-codegen declares in its one package, and what it names."""
    components = document["components"]
    for kind in ("schema", "parameter"):
        for name, component in components[f"{kind}s"].items():
            yield component.get("x-go-name", name), f"the {kind} {name}"
    for name, schema in components["schemas"].items():
        for member, child in schema.get("properties", {}).items():
            if "enum" in child:
                yield f"{name} {member}", f"the enum {name}.{member}"
    for _, _, _, operation in operations_of(document):
        name = operation["operationId"]
        yield f"{name} response", f"the response of {name}"
        yield f"{name} params", f"the parameters of {name}"
