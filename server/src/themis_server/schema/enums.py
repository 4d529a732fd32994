"""Finds a constant that an attribute's `enum` rules out. Compared with that, a condition would never or always hold."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from typing import Any, Final

from themis_server.schema.outline import Path, suggestion
from themis_server.schema.sql_types import KEYWORD, cast_operand, is_type
from themis_server.schema.subschemas import pointer_of, subschemas, targets_of

_VALUES_SHOWN: Final = 10


def enum_mismatch(schema: dict[str, Any], constants: Sequence[tuple[Path, Any]]) -> str | None:
    """Describe the first of some constants that no valid document has at its path. Null stands for a missing value."""
    found = dict(subschemas(schema)) if constants else {}
    if not any(["enum" in one for one in found.values()]):
        return None
    targets, entered = targets_of(schema), set[tuple[str, Path]]()

    @cache
    def allowed(at: str, path: Path) -> list[Any] | None:
        """Return all values that a subschema admits at a path, and maybe more; None if it does not list them."""
        if (one := found.get(at)) is None or (at, path) in entered:  # a cycle of references
            return None
        entered.add((at, path))
        if one.get("type") == "null":
            return []
        if not path and isinstance(listed := one.get("enum", [one["const"]] if "const" in one else None), list):
            return listed + (cast_operand(listed, one[KEYWORD]) if is_type(one.get(KEYWORD)) else [])

        def branches(keyword: str) -> list[list[Any] | None]:
            return [allowed(f"{at}/{keyword}/{number}", path) for number in range(len(one.get(keyword, ())))]

        limits = branches("allOf") + [allowed(to, path) for to in targets.get(at, ()) if "$dynamicRef" not in one]
        if path and (path[0] is not None or "prefixItems" not in one):
            limits.append(allowed(at + pointer_of(["items"] if path[0] is None else ["properties", path[0]]), path[1:]))
        for union in map(branches, ("anyOf", "oneOf")):
            if union and None not in union:
                limits.append([value for some in union for value in some or ()])
        return min([some for some in limits if some is not None], key=len, default=None)

    for path, constant in constants:
        try:
            values = None if constant is None else allowed("", path)
        except RecursionError:  # a chain of hundreds of references
            return None
        if values and constant not in values:
            name = "".join(["[*]" if step is None else f".{step}" for step in path])[1:]
            near = suggestion(str(constant), [one for one in values if isinstance(one, str)])
            remedy = near or f"use one of them, such as {values[:_VALUES_SHOWN]!r:.200}, or add it to the schema"
            return f"{constant!r:.80} is not among the values in the enum of {name:.200}; {remedy}"
    return None
