"""Estimates the longest time that validating a document can take, without compiling the schema.

The validator cannot be interrupted, and references, `uniqueItems` or counted repetitions make it take far more than
linear time. The estimate only chooses where a document is validated, never with what result. Times are in microseconds,
and assume that every keyword fails, which costs much more than passing.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterable
from typing import Any, Final, NamedTuple

import jsonschema_rs
import orjson

from themis_server.schema import patterns
from themis_server.schema.subschemas import POINTER_MARK, pointer_of, subschemas, targets_of

_ERROR_US: Final = 8.0
_COPY_US: Final = 0.1
"""Per byte. An error holds a copy of its value and of its keyword."""
_STATE_US: Final = 0.04
"""Per byte of text and state of a pattern."""
_COMPARISON_US: Final = 0.4
_DIVISION_US: Final = 40.0
_COMPILE_US: Final = 20.0
"""Per keyword, and per state of a pattern."""
_UNICODE_STATES: Final = 25
_UNICODE: Final = re.compile(r"\\[pP]|\(\?[a-z]*i")
_REVISITS: Final = 3
"""How often branches are evaluated to choose their defaults, or to find what they leave unevaluated."""
_LEVELS_MAX: Final = 16
"""How deep into a document a schema is followed."""
_STEPS_MAX: Final = 2000
_SIZE_MAX: Final = 50_000_000
"""The bytes of a schema times its members: resolving its references takes that long."""

_ANNOTATIONS: Final = frozenset({"title", "description", "examples", "$comment", "$defs", "definitions", "$schema"})
_CONJUNCTS: Final = ("allOf", "not", "dependentSchemas", "dependencies")
_BRANCHES: Final = ("anyOf", "oneOf", "if", "then", "else")
_UNEVALUATED: Final = ("unevaluatedProperties", "unevaluatedItems")
_WILDCARDS: Final = (
    "items", "additionalItems", "contains", "additionalProperties", "patternProperties", "propertyNames", *_UNEVALUATED,
)  # fmt: skip
_BY_NAME: Final = ("properties", "patternProperties", "dependentSchemas", "dependencies")
_NAME_LISTS: Final = ("required", "dependentRequired", "dependencies")


class Cost(NamedTuple):
    """The time to apply a subschema to a value."""

    fixed: float = 0.0
    per_value: float = 0.0
    """For each value nested in it."""
    per_pair: float = 0.0
    per_byte: float = 0.0
    added_bytes: float = 0.0
    """What defaults may add to each object in it."""
    default_bytes: float = 0.0
    default_objects: float = 0.0
    """These two describe the subschema's own default."""
    per_value_byte: float = 0.0
    """For each value times each byte, as in a check that reads the whole document for each element."""


def total(costs: Iterable[Cost]) -> Cost:
    """Return the cost of applying several subschemas to one value."""
    return Cost(*map(sum, zip(*costs, strict=True)))


class SchemaCost(NamedTuple):
    """The time to compile a schema, and to apply it to documents of up to `containers_max` arrays and objects."""

    compile_us: float
    root: Cost = Cost()
    containers_max: float = math.inf

    def of_document(self, text: bytes) -> float:
        """Return the time for a document."""
        objects = text.count(b"{")
        containers = objects + text.count(b"[")
        if containers > self.containers_max:
            return math.inf
        fixed, per_value, per_pair, per_byte, added_bytes, _, _, per_value_byte = self.root
        added = objects * added_bytes
        values = text.count(b",") + containers + added / 8
        return (
            fixed
            + (per_value + per_pair * values) * values
            + (per_byte + per_value_byte * values) * (len(text) + added)
        )


UNBOUNDED: Final = SchemaCost(math.inf)


def estimate(schema: dict[str, Any]) -> SchemaCost:
    """Return the cost of a schema, which need not be valid."""
    try:
        text = orjson.dumps(schema)
    except orjson.JSONEncodeError:
        return SchemaCost(0.0)  # it is nested too deeply, which is the first thing that compiling finds
    if POINTER_MARK.encode() in text or len(text) * (text.count(b",") + text.count(b"{")) > _SIZE_MAX:
        return UNBOUNDED
    try:
        return _Estimator(schema).run()
    except (jsonschema_rs.ReferencingError, ValueError, RecursionError):
        return UNBOUNDED


class _Estimator:
    """Its methods raise ValueError or RecursionError where they find no bound."""

    def __init__(self, schema: dict[str, Any]) -> None:
        self._subschemas = dict(subschemas(schema))
        self._targets = targets_of(schema)
        if any([self._leads_elsewhere(at) for at in self._subschemas]):
            raise ValueError("a reference leads into data, such as `examples`")
        self._own = {at: _own_cost(subschema) for at, subschema in self._subschemas.items()}
        self._known: dict[tuple[str, int, bool], Cost] = {}
        self._steps = 0
        self._is_cut_off = False
        self._compiled_apart: set[str] = set()
        """The branches that choose between defaults."""

    def _leads_elsewhere(self, at: str) -> bool:
        return "$ref" in self._subschemas[at] and at not in self._targets

    def run(self) -> SchemaCost:
        root = self._cost("", 0, is_repeated=False)
        if self._is_cut_off and any([cost.default_objects for cost in self._own.values()]):
            raise ValueError("defaults may deepen the document")
        size = sum(map(_compiled_size, self._subschemas.values())) * (1 + len(self._compiled_apart))
        return SchemaCost(size * _COMPILE_US, root, _LEVELS_MAX if self._is_cut_off else math.inf)

    def _cost(self, at: str, level: int, *, is_repeated: bool) -> Cost:
        """`is_repeated`: whether the subschema may apply to any number of values."""
        self._steps += 1
        if self._steps > _STEPS_MAX:
            raise ValueError("the schema is too large")
        self._is_cut_off |= level > _LEVELS_MAX
        if at not in self._subschemas or level > _LEVELS_MAX:
            return Cost(_ERROR_US, per_byte=_COPY_US)
        key = at, level, is_repeated
        if key not in self._known:
            conjuncts = [*self._targets.get(at, ()), *self._children(at, _CONJUNCTS)]
            parts = [self._cost(child, level, is_repeated=is_repeated) for child in conjuncts]
            parts += [self._own[at], self._members(at, level + 1, is_repeated=is_repeated)]
            children = self._children(at, _BRANCHES)
            branches = total([self._cost(child, level, is_repeated=is_repeated) for child in children])
            if branches.added_bytes or branches.default_bytes or "if" in self._subschemas[at]:
                self._compiled_apart.update(children)
            parts += [branches] * (_REVISITS if branches.added_bytes else 1)
            self._known[key] = total(parts * (_REVISITS if self._children(at, _UNEVALUATED) else 1))
        return self._known[key]

    def _members(self, at: str, level: int, *, is_repeated: bool) -> Cost:
        """Return the cost of the subschemas for members. Each gets one of the named ones, and any wildcard."""
        children = self._children(at, ("properties", "prefixItems"))
        named = [self._cost(child, level, is_repeated=is_repeated) for child in children]
        largest = Cost(*map(max, zip(*named, strict=True)))
        wildcards = total([self._cost(child, level, is_repeated=True) for child in self._children(at, _WILDCARDS)])
        added = [
            len(child.rpartition("/")[2]) + cost.default_bytes + cost.default_objects * cost.added_bytes
            for child, cost in zip(children, named, strict=True)
            if cost.default_bytes
        ]
        per_named = max(largest.per_value, largest.fixed if is_repeated else 0)
        return Cost(
            fixed=len(named) if is_repeated else total(named).fixed,
            per_value=per_named + max(wildcards.fixed, wildcards.per_value),
            per_pair=largest.per_pair + wildcards.per_pair,
            per_byte=largest.per_byte + wildcards.per_byte,
            added_bytes=max(sum(added), largest.added_bytes + wildcards.added_bytes),
        )

    def _children(self, at: str, keywords: Iterable[str]) -> list[str]:
        children = []
        for keyword in keywords:
            value = self._subschemas[at].get(keyword)
            if isinstance(value, list):
                children += [f"{at}/{keyword}/{number}" for number in range(len(value))]
            elif isinstance(value, dict) and keyword in _BY_NAME:
                children += [at + pointer_of([keyword, name]) for name in value]
            elif value is not None:
                children.append(f"{at}/{keyword}")
        return children


def _own_cost(subschema: dict[str, Any]) -> Cost:
    """Return the cost of a subschema without those that it contains or refers to."""
    if "$dynamicRef" in subschema or "$recursiveRef" in subschema:
        raise ValueError("the target depends on the document")
    if any(map(patterns.needs_backtracking, _name_patterns(subschema))):
        raise ValueError("patterns of names have no deadline")
    errors = 1 + len(subschema.keys() - _ANNOTATIONS)
    errors += orjson.dumps([subschema[name] for name in _NAME_LISTS if name in subschema]).count(b",")
    copied = len(orjson.dumps([subschema[name] for name in ("enum", "const", "not", "pattern") if name in subschema]))
    default = b"" if subschema.get("default") is None else orjson.dumps(subschema["default"])
    return Cost(
        fixed=errors * _ERROR_US + copied * _COPY_US + ("multipleOf" in subschema) * _DIVISION_US,
        per_pair=_COMPARISON_US if subschema.get("uniqueItems") else 0.0,
        per_byte=errors * _COPY_US + sum(map(patterns.automaton_size, _patterns(subschema))) * _STATE_US,
        default_bytes=len(default),
        default_objects=default.count(b"{"),
    )


def _compiled_size(subschema: dict[str, Any]) -> int:
    return len(subschema) + sum(
        (len(pattern) + patterns.automaton_size(pattern)) * (_UNICODE_STATES if _UNICODE.search(pattern) else 1)
        for pattern in _patterns(subschema)
    )


def _patterns(subschema: dict[str, Any]) -> list[str]:
    pattern = subschema.get("pattern")
    return [*_name_patterns(subschema), *([pattern] if isinstance(pattern, str) else [])]


def _name_patterns(subschema: dict[str, Any]) -> Iterable[str]:
    by_pattern = subschema.get("patternProperties")
    return by_pattern if isinstance(by_pattern, dict) else ()
