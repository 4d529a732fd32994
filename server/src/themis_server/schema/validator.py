"""Validates documents against a JSON Schema (2020-12) and reports all violations.

Remote references are never fetched, and pattern matching is bounded in time (see `patterns`).
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import islice
from typing import Any, Final, TypeVar

import jsonschema_rs
import msgspec
import orjson

from themis_server.schema import patterns
from themis_server.schema.subschemas import (
    InvalidSchema,
    copy_of,
    pointer_of,
    references,
    registry_of,
    subschemas,
    targets_of,
    uri_of,
)
from themis_server.storage import exact_json

T = TypeVar("T")

VIOLATIONS_MAX: Final = 100
"""The most violations reported for one document."""
_DRAFT: Final = "https://json-schema.org/draft/2020-12/schema"
_FORMAT_ASSERTION: Final = "https://json-schema.org/draft/2020-12/vocab/format-assertion"
_BACKTRACKING: Final = "x-themis-backtracking-pattern"
"""The keyword that stands in for a `pattern` which the validator's linear engine cannot run."""
_RULES: Final = {
    "falseSchema": "additionalProperties",
    "oneOfNotValid": "oneOf",
    "oneOfMultipleValid": "oneOf",
    _BACKTRACKING: "pattern",
}
_COMPARED: Final = {"const", "enum", "exclusiveMaximum", "exclusiveMinimum", "maximum", "minimum", "multipleOf"}
_MESSAGE_MAX: Final = 300
NAME_MAX: Final = 256
"""`patternProperties` cannot be given a deadline. Where they backtrack, names and steps are limited instead."""
_STEPS_MAX: Final = 100_000


class Violation(msgspec.Struct, frozen=True):
    """One schema violation in a document."""

    column: str
    """The affected top-level attribute; empty for the document as a whole."""
    pointer: str
    """The location as a JSON pointer; for a missing attribute, where it should be."""
    rule: str
    message: str


class CompiledSchema:
    """A compiled JSON Schema. Not thread-safe."""

    def __init__(
        self,
        schema: Mapping[str, Any],
        *,
        asserts_formats: bool = False,
        system: Collection[str] = (),
        deadline: patterns.Deadline | None = None,
        exact: dict[str, Any] | None = None,
    ) -> None:
        """Compile a schema; raises `InvalidSchema`.

        Args:
            schema: JSON Schema.
            asserts_formats: whether `format` is checked even if the schema does not require it.
            system: top-level attributes that are validated only if the schema names them.
            deadline: limits the patterns that backtrack.
            exact: the schema as `exact_json` decodes it, if that differs.
        """
        draft = schema.get("$schema", _DRAFT)
        if not isinstance(draft, str) or draft.rstrip("#") != _DRAFT:
            raise InvalidSchema(f"the schema is read as JSON Schema 2020-12 ({_DRAFT}), not {draft!r}", "/$schema")
        vocabularies = schema.get("$vocabulary")
        self._asserts_formats = asserts_formats or (
            isinstance(vocabularies, dict) and _FORMAT_ASSERTION in vocabularies
        )
        self._deadline = deadline or patterns.Deadline()
        self._originals: dict[str, str] = {}
        """Patterns as the user wrote them, by their translations."""
        self._schema = copy_of(schema)
        self._hidden = _allow_system_attributes(self._schema, system)
        self._names_backtrack = any(map(patterns.needs_backtracking, _name_patterns(self._schema)))
        self._restore_digits(exact or {})
        self._translate_patterns()
        self.subschemas = dict(subschemas(self._schema))
        try:
            self.targets = targets_of(self._schema)
            """The subschemas that each one refers to."""
            self._validator = self._compile(self._schema)
        except InvalidSchema:
            raise
        except jsonschema_rs.ValidationError as error:
            raise InvalidSchema(self._readable(error.message), pointer_of(error.instance_path)) from None
        except (jsonschema_rs.ReferencingError, ValueError, RecursionError) as error:
            raise InvalidSchema(self._readable(str(error))) from None
        self._subvalidators: dict[str, jsonschema_rs.Validator] = {}
        self._name_matchers: dict[str, jsonschema_rs.Validator] = {}

    def _restore_digits(self, exact: dict[str, Any]) -> None:
        own = dict(subschemas(self._schema)) if exact else {}
        for at, subschema in subschemas(exact) if exact else ():
            for keyword in _COMPARED & subschema.keys() & own.get(at, {}).keys():
                own[at][keyword] = exact_json.with_decimals(subschema[keyword])

    def _translate_patterns(self) -> None:
        keeps_names = any("patternProperties" in reference for _, _, reference in references(self._schema))
        for at, subschema in subschemas(self._schema):
            pattern = subschema.get("pattern")
            if isinstance(pattern, str) and (self._names_backtrack or patterns.needs_backtracking(pattern)):
                try:
                    patterns.compile_backtracking(pattern)
                except ValueError as error:
                    raise InvalidSchema(
                        _truncate(f"{pattern!r} is not a usable pattern: {error}"), f"{at}/pattern"
                    ) from None
                subschema[_BACKTRACKING] = subschema.pop("pattern")
            elif isinstance(pattern, str):
                subschema["pattern"] = self._translate(pattern)
            by_pattern = subschema.get("patternProperties")
            if isinstance(by_pattern, dict) and not keeps_names:
                # An empty group keeps two patterns apart that are translated alike.
                subschema["patternProperties"] = renamed = {}
                for pattern, member in by_pattern.items():
                    name = self._translate(pattern)
                    while name in renamed:
                        name += "(?:)"
                    renamed[name] = member

    def _translate(self, pattern: str) -> str:
        translated = patterns.translate(pattern, backtracks=self._names_backtrack)
        self._originals[translated] = pattern
        return translated

    def _compile(
        self, schema: dict[str, Any], registry: jsonschema_rs.Registry | None = None
    ) -> jsonschema_rs.Validator:
        engine = jsonschema_rs.FancyRegexOptions(_STEPS_MAX) if self._names_backtrack else jsonschema_rs.RegexOptions()
        return jsonschema_rs.Draft202012Validator(
            schema,
            validate_formats=self._asserts_formats,
            offline=True,
            registry=registry,
            pattern_options=engine,
            keywords={_BACKTRACKING: _backtracking_keyword(self._deadline)},
        )

    # Documents

    def begin_document(self) -> None:
        """Reset the time budget for patterns."""
        self._deadline.reset()

    def violations(self, document: Mapping[str, Any]) -> Iterator[Violation]:
        """Yield the violations in a document."""
        if self._hidden:
            document = {name: value for name, value in document.items() if name not in self._hidden}
        if self._has_long_name(document):
            message = (
                f"with lookarounds or backreferences in patternProperties, a name has at most {NAME_MAX} characters"
            )
            yield Violation("", "", "patternProperties", message)
            return
        self.begin_document()
        if _exactly(self._validator.is_valid, document) and not self._deadline.expired:
            return
        errors = () if self._deadline.expired else self._errors(document)
        if self._deadline.expired:
            message = (
                f"patterns took more than {patterns.SECONDS_MAX:g} s on it: shorten the text, or simplify the pattern"
            )
            yield Violation("", "", "pattern", message)
            return
        for error in errors:
            yield from _violations_of(error, self._readable(error.message))

    def _errors(self, document: Mapping[str, Any]) -> list[jsonschema_rs.ValidationError]:
        self.begin_document()
        return _exactly(lambda one: list(islice(self._validator.iter_errors(one), VIOLATIONS_MAX)), document)

    def accepts(self, pointer: str, value: Any) -> bool:
        """Whether a value conforms to a subschema."""
        if pointer not in self._subvalidators:
            self._subvalidators[pointer] = self._compile({"$ref": uri_of(self._schema, pointer)}, self._registry)
        return not self._has_long_name(value) and _exactly(self._subvalidators[pointer].is_valid, value)

    def matches(self, pattern: str, name: str) -> bool:
        """Whether a name matches one of the `patternProperties` in `subschemas`."""
        if pattern not in self._name_matchers:
            self._name_matchers[pattern] = self._compile({"pattern": pattern})
        return not self._has_long_name({name: None}) and self._name_matchers[pattern].is_valid(name)

    @cached_property
    def _registry(self) -> jsonschema_rs.Registry:
        return registry_of(self._schema)

    def _has_long_name(self, document: Any) -> bool:
        pending = [document] if self._names_backtrack else []
        for value in pending:
            if isinstance(value, dict) and any(len(name) > NAME_MAX for name in value):
                return True
            pending += value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
        return False

    def _readable(self, message: str) -> str:
        for translated, original in self._originals.items():
            message = message.replace(f'"{translated}"', f'"{original}"')
            message = message.replace(orjson.dumps(translated).decode(), orjson.dumps(original).decode())
        return _truncate(message)


def _exactly(validate: Callable[[Any], T], value: Any) -> T:
    """The validator refuses the numbers of `exact_json`. They are rare, so a value is converted only then."""
    try:
        return validate(value)
    except ValueError:
        return validate(exact_json.with_decimals(value))


def _allow_system_attributes(schema: dict[str, Any], system: Collection[str]) -> set[str]:
    """Allow the system attributes that the schema names; return the others, which are hidden from it."""
    text = orjson.dumps(schema)
    named = [name for name in system if orjson.dumps(name) in text]
    # Without `properties` the validator does not report which attributes are unexpected.
    if isinstance(properties := schema.setdefault("properties", {}), dict):
        schema["properties"] = {**dict.fromkeys(named, True), **properties}
    return set(system) - set(named)


def _name_patterns(schema: dict[str, Any]) -> Iterator[str]:
    for _, subschema in subschemas(schema):
        if isinstance(by_pattern := subschema.get("patternProperties"), dict):
            yield from by_pattern


def _backtracking_keyword(deadline: patterns.Deadline) -> type[Any]:
    class Keyword:
        def __init__(self, parent_schema: dict[str, Any], value: Any, schema_path: list[str | int]) -> None:
            self._text, self._pattern = value, patterns.compile_backtracking(value)

        def validate(self, instance: Any) -> None:
            if isinstance(instance, str) and not deadline.search(self._pattern, instance):
                raise ValueError(f'{orjson.dumps(instance[:100]).decode()} does not match "{self._text}"')

    return Keyword


def _violations_of(error: jsonschema_rs.ValidationError, message: str) -> Iterator[Violation]:
    kind, path = error.kind, error.instance_path
    rule = _RULES.get(kind.name, kind.name)
    names: Sequence[str] = ()
    if isinstance(kind, jsonschema_rs.ValidationErrorKind.Required):
        names = [kind.property]
    elif isinstance(
        kind,
        jsonschema_rs.ValidationErrorKind.AdditionalProperties
        | jsonschema_rs.ValidationErrorKind.UnevaluatedProperties,
    ):
        names = kind.unexpected
    for where in [[*path, name] for name in names] or [path]:
        yield Violation(str(where[0]) if where else "", pointer_of(where), rule, message)


def _truncate(text: str) -> str:
    return text if len(text) <= _MESSAGE_MAX else f"{text[:_MESSAGE_MAX]}..."
