"""Applies the `default` values of a JSON Schema to every object in a document that lacks the attribute.

Defaults come from every subschema that applies to the object. For `anyOf` and `oneOf` that is the first branch that the
object matches as is, or else with that branch's defaults.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, Final

from themis_server.schema.subschemas import pointer_of, subschemas
from themis_server.schema.validator import CompiledSchema
from themis_server.storage import exact_json

_NESTED_MAX: Final = 32
"""Maximum nesting of defaults within defaults."""


class TooLarge(ValueError):
    """Applying the defaults would make a document too large or too deep."""


class Defaults:
    """The defaults of one schema."""

    def __init__(self, schema: CompiledSchema, exact: dict[str, Any] | None = None) -> None:
        """`exact` is the schema as `exact_json` decodes it, if that differs."""
        self._exact = {at: one["default"] for at, one in subschemas(exact or {}) if "default" in one}
        self.schema = schema
        self.relevant = self._leading_to_defaults()
        """The subschemas from which a default can be reached."""
        self.of_properties = {
            at: {
                name: (child, value)
                for name in self.keyword(at, "properties", dict)
                if (value := self._default(child := at + pointer_of(["properties", name]))) is not None
            }
            for at in self.relevant & schema.subschemas.keys()
        }
        """For each of them, by the attribute's name: its subschema and its default."""

    def apply(self, document: dict[str, Any], bytes_max: int) -> dict[str, Any]:
        """Return the document with defaults (the same object if none apply); raises `TooLarge` beyond `bytes_max`."""
        if not self.relevant:
            return document
        self.schema.begin_document()
        try:
            filled: dict[str, Any] = _Pass(self, bytes_max).fill(document, "")
        except RecursionError:
            raise TooLarge from None
        return filled

    def accepts(self, at: str, value: Any) -> bool:
        """Whether a value, which may have got defaults, conforms to a subschema."""
        return self.schema.accepts(at, value)

    def keyword(self, at: str, name: str, kind: type) -> Any:
        """Return the array or object that a subschema has under a keyword; an empty one if there is none."""
        value = self.schema.subschemas.get(at, {}).get(name)
        return value if isinstance(value, kind) else kind()

    def branches(self, at: str, name: str) -> list[str]:
        """Return the subschemas in the array under a keyword."""
        return [f"{at}/{name}/{number}" for number in range(len(self.keyword(at, name, list)))]

    def conjuncts(self, at: str) -> list[str]:
        """Return the subschemas that always apply together with one."""
        return [*self.schema.targets.get(at, ()), *self.branches(at, "allOf")]

    def _default(self, start: str) -> Any:
        queue = [start]
        for at in queue:
            if "default" in self.schema.subschemas.get(at, ()):
                return self._exact.get(at, self.schema.subschemas[at]["default"])
            queue += [conjunct for conjunct in self.conjuncts(at) if conjunct not in queue]
        return None

    def _leading_to_defaults(self) -> set[str]:
        referrers: dict[str, list[str]] = {}
        for at, targets in self.schema.targets.items():
            for target in targets:
                referrers.setdefault(target, []).append(at)
        found: set[str] = set()
        pending = [at for at, subschema in self.schema.subschemas.items() if subschema.get("default") is not None]
        while pending:
            at = pending.pop()
            if at not in found:
                found.add(at)
                pending += [at.rpartition("/")[0], *referrers.get(at, ())]
        return found


def without_default(filled: Any, given: Any, path: Sequence[str]) -> Any:
    """Return a document that has got its defaults, less the one at a path. `given` is the document before."""
    name, *rest = path
    if filled is given or not isinstance(given, dict) or name not in filled:
        return filled
    if rest:
        return {**filled, name: without_default(filled[name], given.get(name), rest)}
    return filled if name in given else {other: value for other, value in filled.items() if other != name}


class _Pass:
    """Fills one document. Values are never changed: what gets a default is copied."""

    def __init__(self, defaults: Defaults, bytes_max: int) -> None:
        self._defaults = defaults
        self._schema = defaults.schema
        self._left = bytes_max
        self._expanding: list[str] = []
        self._open: set[str] = set()
        """The subschemas being applied to the current value, to break reference cycles."""
        self._memo: dict[tuple[int, str], tuple[Any, Any, int]] = {}
        """Memo of value (held to keep its id valid), result and added bytes; avoids exponential time in nested
        branches.
        """

    def fill(self, value: Any, at: str) -> Any:
        """Return a member of a document, or the document, with the defaults of a subschema."""
        if at not in self._defaults.relevant or not isinstance(value, dict | list):
            return value
        known = self._memo.get((id(value), at))
        if known is not None:
            self._spend(known[2])
            return known[1]
        left, outer, self._open = self._left, self._open, set()
        filled = self._apply(value, at)
        self._open = outer
        self._memo[id(value), at] = value, filled, left - self._left
        return filled

    def _spend(self, size: int) -> None:
        self._left -= size
        if self._left < 0 or len(self._expanding) > _NESTED_MAX:
            raise TooLarge

    def _apply(self, value: Any, at: str) -> Any:
        if at not in self._defaults.of_properties or at in self._open:
            return value
        self._open.add(at)
        value = self._object(value, at) if isinstance(value, dict) else self._array(value, at)
        for conjunct in self._defaults.conjuncts(at):
            value = self._apply(value, conjunct)
        if "if" in self._schema.subschemas[at]:
            value = self._apply(value, f"{at}/then" if self._defaults.accepts(f"{at}/if", value) else f"{at}/else")
        for name in self._defaults.keyword(at, "dependentSchemas", dict):
            if isinstance(value, dict) and name in value:
                value = self._apply(value, at + pointer_of(["dependentSchemas", name]))
        for keyword in ("anyOf", "oneOf"):
            if f"{at}/{keyword}" in self._defaults.relevant:
                value = self._choose(value, self._defaults.branches(at, keyword))
        self._open.remove(at)
        return value

    def _choose(self, value: Any, branches: list[str]) -> Any:
        for branch in branches:
            if self._defaults.accepts(branch, value):
                return self._apply(value, branch)
        left = self._left
        for branch in branches:
            filled = self._apply(value, branch)
            if filled is not value and self._defaults.accepts(branch, filled):
                return filled
            self._left = left
        return value

    def _object(self, value: dict[str, Any], at: str) -> dict[str, Any]:
        changed = {}
        for name, member in value.items():
            if isinstance(member, dict | list):
                filled = member
                for child in self._of_member(at, name):
                    filled = self.fill(filled, child)
                if filled is not member:
                    changed[name] = filled
        for name, (child, default) in self._defaults.of_properties[at].items():
            if name not in value and child not in self._expanding:
                self._expanding.append(child)
                self._spend(len(name) + len(exact_json.encode(default)))
                changed[name] = self.fill(default, child)
                self._expanding.pop()
        return {**value, **changed} if changed else value

    def _of_member(self, at: str, name: str) -> Iterator[str]:
        """Yield the subschemas of an object's member."""
        is_named = name in self._defaults.keyword(at, "properties", dict)
        if is_named:
            yield at + pointer_of(["properties", name])
        for pattern in self._defaults.keyword(at, "patternProperties", dict):
            if self._schema.matches(pattern, name):
                is_named = True
                yield at + pointer_of(["patternProperties", pattern])
        if not is_named:
            yield f"{at}/additionalProperties"

    def _array(self, value: list[Any], at: str) -> list[Any]:
        first, rest = self._defaults.branches(at, "prefixItems"), f"{at}/items"
        filled = [self.fill(item, first[number] if number < len(first) else rest) for number, item in enumerate(value)]
        return value if all(new is old for new, old in zip(filled, value, strict=True)) else filled
