"""Finds unknown keywords in a JSON Schema. The standard ignores them, so `requird` would silently enforce nothing."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final, cast

from themis_cli.schema.errors import Location
from themis_cli.schema.json_values import members_of

__all__ = ["KEYWORDS", "WITH_NAMED_SCHEMAS", "WITH_SCHEMAS", "unknown_keywords"]

WITH_SCHEMAS: Final = frozenset({
    "additionalProperties", "allOf", "anyOf", "contains", "contentSchema", "else", "if", "items", "not", "oneOf",
    "prefixItems", "propertyNames", "then", "unevaluatedItems", "unevaluatedProperties",
})  # fmt: skip
WITH_NAMED_SCHEMAS: Final = frozenset({"$defs", "definitions", "dependentSchemas", "patternProperties", "properties"})
KEYWORDS: Final = WITH_SCHEMAS | WITH_NAMED_SCHEMAS | {
    "$anchor", "$comment", "$dynamicAnchor", "$dynamicRef", "$id", "$ref", "$schema", "$vocabulary", "const",
    "contentEncoding", "contentMediaType", "default", "dependentRequired", "deprecated", "description", "enum",
    "examples", "exclusiveMaximum", "exclusiveMinimum", "format", "maxContains", "maxItems", "maxLength",
    "maxProperties", "maximum", "minContains", "minItems", "minLength", "minProperties", "minimum", "multipleOf",
    "pattern", "readOnly", "required", "title", "type", "uniqueItems", "writeOnly",
}  # fmt: skip


def unknown_keywords(schema: object, location: Location = ()) -> Iterator[Location]:
    """Yield the location of each keyword that is not in JSON Schema 2020-12 and does not begin with `x-`."""
    if isinstance(schema, list):
        for at, item in enumerate(cast("list[object]", schema)):
            yield from unknown_keywords(item, (*location, str(at)))
        return
    for keyword, value in members_of(schema).items():
        if keyword in WITH_SCHEMAS:
            yield from unknown_keywords(value, (*location, keyword))
        elif keyword in WITH_NAMED_SCHEMAS:
            for name, inner in members_of(value).items():
                yield from unknown_keywords(inner, (*location, keyword, name))
        elif keyword not in KEYWORDS and not keyword.startswith("x-"):
            yield (*location, keyword)
