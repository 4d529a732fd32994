"""A change of a JSON Schema in which no keyword counts as lost admits no further document."""

from __future__ import annotations

from copy import deepcopy
from random import Random
from typing import Any

import pytest
from jsonschema_rs import Draft202012Validator

from themis_cli.schema.weakenings import lost_keywords
from themis_cli.schema.yaml_text import YamlDocument
from tools.matrices import is_sampled, seeds

NULLABLE = "{anyOf: [%s, {type: 'null'}]}"
LINES = "{items: {$ref: '#/$defs/Line'}, $defs: {Line: {additionalProperties: false, properties: {%s}}}}"
TREE = "{properties: {child: {$ref: '#'}, %s}}"


@pytest.mark.parametrize(
    ("old", "new", "lost"),
    [
        ("{type: integer, minimum: 0}", "{type: integer}", "minimum"),
        ("{type: integer, minimum: 0}", "{type: number, minimum: -1}", "type minimum"),
        ("{type: [number, string], minimum: 0, maximum: 9}", "{type: integer, exclusiveMinimum: 0, maximum: 8}", ""),
        ("{exclusiveMinimum: 0}", "{minimum: 0}", "exclusiveMinimum"),
        ("{maximum: 0.1234567890123456789012}", "{maximum: 0.1234567890123456789013}", "maximum"),
        ("{multipleOf: 0.01}", "{multipleOf: 0.05}", ""),
        ("{enum: [a, b]}", "{enum: [a, b, c]}", "enum"),
        ("{enum: [a, b]}", "{const: b}", ""),
        ("{const: 1}", "{const: true}", "const"),
        ("{required: [a, b]}", "{required: [c, b]}", "required.a"),
        ("{pattern: '^a', format: date}", "{pattern: '^ab'}", "pattern format"),
        ("{dependencies: {a: [b]}}", "{}", "dependencies"),
        ("{default: 1, x-themis-type: date}", "{}", "default x-themis-type"),
        ("{default: 1, title: a, x-own: 1, minLength: 0, additionalProperties: true}", "{default: 2}", ""),
        ("{properties: {title: {type: string}}}", "{}", "properties.title"),
        ("{additionalProperties: false}", "{additionalProperties: false, properties: {a: {}}}", ""),
        ("{unevaluatedProperties: false}", "{unevaluatedProperties: false, properties: {a: {}}}", ""),
        (
            "{additionalProperties: false}",
            "{additionalProperties: false, patternProperties: {a: {}}}",
            "additionalProperties",
        ),
        ("{items: {type: string}}", "{items: {type: string}, prefixItems: [{}]}", "items.type"),
        ("{contains: {const: 1}}", "{contains: {const: 1}, minContains: 0}", "contains"),
        ("{type: string}", NULLABLE % "{type: string}", "type"),
        ("{type: [string, 'null']}", NULLABLE % "{type: string}", ""),
        (NULLABLE % "{type: string}", "{type: string}", ""),
        (NULLABLE % "{maxLength: 3}", NULLABLE % "{maxLength: 4}", "anyOf.0.maxLength"),
        (LINES % "n: {minimum: 1}", LINES % "n: {minimum: 1}, note: {}", ""),
        (LINES % "n: {minimum: 1}", LINES % "n: {}", "$defs.Line.properties.n.minimum"),
        (TREE % "n: {minimum: 1}", TREE % "n: {minimum: 2}", ""),
        (TREE % "n: {minimum: 1}", TREE % "n: {minimum: 0}", "properties.n.minimum"),
        ("{not: {$ref: '#/$defs/a'}, $defs: {a: {}}}", "{not: {$ref: '#/$defs/a'}, $defs: {a: {const: 1}}}", "not"),
        ("{$ref: '#a', $defs: {a: {$anchor: a, const: 1}}}", "{$ref: '#a', $defs: {a: {$anchor: a}}}", "$ref"),
    ],
)
def test_each_lost_keyword_is_named_and_a_tighter_one_is_not(old: str, new: str, lost: str) -> None:
    found = lost_keywords(YamlDocument("old", old).value, YamlDocument("new", new).value)

    assert [".".join(place) for place in found] == lost.split()


SCALARS = [None, True, False, -1, 0, 1, 1.5, 2, 4, "", "a", "ab", "b"]
NAMES = ["a", "b", "ab"]
TYPES = ["null", "boolean", "integer", "number", "string", "array", "object"]
GROUPS = [
    "minimum maximum exclusiveMinimum exclusiveMaximum multipleOf type enum const",
    "minLength maxLength pattern type enum",
    "items prefixItems contains minContains maxContains minItems maxItems uniqueItems unevaluatedItems",
    "properties patternProperties additionalProperties unevaluatedProperties required",
    "properties propertyNames dependentRequired dependentSchemas minProperties maxProperties",
    "allOf anyOf anyOf oneOf not $ref $ref",
    "if then else",
]


class Generator:
    """Makes schemas over few values and related keywords, so that documents tell them apart."""

    def __init__(self, seed: int) -> None:
        self.random = random = Random(seed)
        self.keywords = " ".join(random.sample(GROUPS, 3)).split()
        self.made: list[tuple[dict[str, Any], int]] = []

    def schema(self, depth: int) -> Any:
        if self.random.random() < 0.15:
            return self.random.random() < 0.4
        self.made.append((schema := {}, depth))
        for _ in range(self.random.randint(1, depth + 2)):
            self.set_keyword(schema, depth)
        return schema

    def set_keyword(self, schema: dict[str, Any], depth: int, keyword: str = "") -> None:
        random, keyword = self.random, keyword or self.random.choice(self.keywords)
        names = random.sample(NAMES, random.randint(1, 2))
        plain = {
            "type": random.sample(TYPES, random.randint(1, 3)),
            "enum": random.sample(SCALARS, 3),
            "const": random.choice(SCALARS),
            "multipleOf": random.choice([0.5, 1, 2]),
            "pattern": random.choice(["a", "^a$", "b"]),
            "uniqueItems": random.random() < 0.5,
            "required": names,
            "dependentRequired": {random.choice(NAMES): names},
        }
        if keyword in plain or keyword.startswith(("min", "max", "exclusive")):
            schema[keyword] = plain.get(keyword, random.randint(0, 2))
        elif depth == 0:
            schema["type"] = plain["type"]
        elif keyword == "$ref":
            schema[keyword] = f"#/$defs/{depth - 1}"
        elif keyword in ("properties", "patternProperties", "dependentSchemas"):
            schema[keyword] = {name: self.schema(depth - 1) for name in names}
        elif keyword in ("allOf", "anyOf", "oneOf", "prefixItems"):
            schema[keyword] = [self.schema(depth - 1) for _ in names]
        else:
            schema[keyword] = self.schema(depth - 1)

    def versions(self) -> tuple[dict[str, Any], dict[str, Any]]:
        """Return a schema, and that schema after an edit or two at any depth."""
        root = {"allOf": [self.schema(2)], "$defs": {str(depth): self.schema(depth) for depth in range(2)}}
        old = deepcopy(root)
        for schema, depth in self.random.choices(self.made, k=self.random.randint(1, 2)) if self.made else ():
            present = self.random.choice([*schema] or ["type"])
            if self.random.random() < 0.25:
                schema.pop(present, None)
            else:
                self.set_keyword(schema, depth, self.random.choice(["", present]))
        return old, root


def document(random: Random, depth: int) -> Any:
    kind = random.randrange(3) if depth else 0
    if kind == 1:
        return [document(random, depth - 1) for _ in range(random.randint(0, 3))]
    if kind == 2:
        return {name: document(random, depth - 1) for name in random.sample([*NAMES, "c"], random.randint(0, 3))}
    return random.choice(SCALARS)


def paths(value: Any, at: tuple[object, ...] = ()) -> set[tuple[object, ...]]:
    members = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    return {at}.union(*(paths(member, (*at, key)) for key, member in members))


@pytest.mark.medium
@pytest.mark.parametrize("seed", seeds(1 if is_sampled() else 20))
def test_a_change_without_a_lost_keyword_admits_nothing_new_but_the_properties_that_it_adds(seed: int) -> None:
    random = Random(seed)
    documents = [document(random, 2) for _ in range(300)]
    attributes = [{key for path in paths(one) for key in path} for one in documents]
    proofs = weakenings = 0
    for _ in range(2000):
        old, new = Generator(random.getrandbits(64)).versions()
        added = {path[-1] for path in paths(new) - paths(old) if path[-2] == "properties"}
        was_valid, is_valid = Draft202012Validator(old).is_valid, Draft202012Validator(new).is_valid
        others = (one for one, names in zip(documents, attributes, strict=True) if not names & added)
        admitted = [one for one in others if is_valid(one) and not was_valid(one)]
        lost = lost_keywords(old, new)

        assert lost or not admitted, (old, new, admitted[0])
        proofs += old != new and not lost
        weakenings += bool(admitted)
    assert min(proofs, weakenings) > 100
