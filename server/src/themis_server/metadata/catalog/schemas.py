"""Collection schemas: the stored record, and validation of documents against it.

    /catalog/schemas/{id}    SchemaRecord of the collection with that id; an empty record once the schema is dropped

Shards reject a document that was validated against an older schema revision than theirs. Writes therefore keep naming
the revision, and the record stays for the lifetime of its collection.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cached_property
from itertools import islice
from typing import Any, Final, NamedTuple

import msgspec

from themis_server._generated.names import Key
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.query.check_constraints import (
    COMPILE_US,
    Check,
    InvalidCheck,
    check_cost,
    check_mentions,
    compile_check,
    has_loops,
    is_transition,
    referenced_attributes,
)
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.schema.backfill import AttributeBackfill
from themis_server.schema.cascades import OnDelete
from themis_server.schema.cost import Cost, SchemaCost, estimate, total
from themis_server.schema.defaults import Defaults, TooLarge, without_default
from themis_server.schema.enums import enum_mismatch
from themis_server.schema.generated import (
    UUID,
    extend_patch,
    generate_attributes,
    sequence_of,
    value_in_key,
    with_additions,
    with_values,
)
from themis_server.schema.keys import InvalidPrimaryKey, KeyField, key_of_text, key_parts, key_text, row_key
from themis_server.schema.nulls import NULL_REMOVES, null_paths, nulls_to_store
from themis_server.schema.outline import Place as OutlinePlace
from themis_server.schema.outline import Steps, open_outline_of, outline_of
from themis_server.schema.patterns import Deadline
from themis_server.schema.precision import NUMERIC, parse_declaration
from themis_server.schema.sql_types import KEYWORD, Location, Place, cast_attributes, refusals, unconverted
from themis_server.schema.subschemas import InvalidSchema, pointer_of, subschemas, targets_of
from themis_server.schema.type_declarations import nested_types, top_level_types
from themis_server.schema.validator import VIOLATIONS_MAX, CompiledSchema, Violation
from themis_server.statemachine.contents import patch
from themis_server.statemachine.contents.text_patch import splice
from themis_server.storage import exact_json
from themis_server.storage.references import EDGE_ENDPOINTS

SCHEMAS: Final = "/catalog/schemas/"
PRIMARY_KEY: Final = "primary_key"
"""The name of the constraint that a document's key matches its primary key values."""
CHECK_FAILED: Final = "check failed: "
"""Precedes the text of a check in its violation."""
CHECKS_MAX: Final = 64
_RENAMES_MAX: Final = 64
_COMPILE_US_MAX: Final = 150_000
_CAST_US: Final = 20.0


class ForeignKeyRecord(msgspec.Struct, frozen=True):
    """A foreign key as stored (see `metadata.catalog.foreign_keys`)."""

    name: str
    fields: tuple[str, ...]
    references: str
    """The parent collection, in the same namespace."""
    referenced_fields: tuple[str, ...] = ()
    """The parent's primary key; empty if it had none."""
    on_delete: OnDelete = OnDelete.RESTRICT
    index: int = 0
    """The number of the index on `fields`."""


class SchemaRecord(msgspec.Struct, frozen=True):
    """A schema as stored."""

    schema: dict[str, Any] | None = None
    """JSON Schema; None: it was dropped."""
    primary_key: tuple[str, ...] = ()
    checks: dict[str, str] = {}
    generated: dict[str, str] = {}
    created_ms: int = 0
    asserts_formats: bool = True
    """Whether `format` is asserted by default; true for schemas stored by release 0.3."""
    foreign_keys: tuple[ForeignKeyRecord, ...] = ()
    is_fenced: bool = False
    """Whether the collection has or had foreign keys, so that each revision needs a write fence."""
    exact_schema: str = ""
    """The JSON of `schema`, if it has numbers whose digits a double does not keep."""
    primary_key_index: bool | msgspec.UnsetType = msgspec.UNSET
    """As it was declared; `key_index.fields_for` decides."""
    nested_types: tuple[tuple[Place, str], ...] = ()
    """The SQL types beyond the `top_level_types`, as found when it was set. Before release 0.9 there were none."""

    @property
    def sql_types(self) -> dict[Place, str]:
        """All its SQL types."""
        return top_level_types(self.schema) | dict(self.nested_types)

    @property
    def has_times_in_key(self) -> bool:
        """Whether the primary key has a `date-time` that no SQL type gives a single spelling."""
        schema, typed = self.schema or {}, self.sql_types
        pending = [pointer_of(["properties", name]) for name in self.primary_key if name not in typed]
        times = [at for at, one in subschemas(schema) if one.get("format") == "date-time"] if pending else []
        references = targets_of(schema) if times else {}
        while times and pending:
            start = f"{pending.pop()}/"
            if any([f"{at}/".startswith(start) for at in times]):
                return True
            for at in [one for one in references if f"{one}/".startswith(start)]:
                pending += references.pop(at)
        return False


class _Check(NamedTuple):
    name: str
    text: str
    column: str
    holds: Check

    @staticmethod
    def of(name: str, text: str) -> _Check:
        return _Check(name, text, next(iter(referenced_attributes(text)), ""), compile_check(text))

    @property
    def violation(self) -> Violation:
        return Violation(self.column, f"/{self.column}" if self.column else "", self.name, CHECK_FAILED + self.text)


class PreparedDocument(NamedTuple):
    """A new document with defaults and generated values added, its primary key name, and its violations."""

    document: bytes
    """The attributes sent by the client are preserved byte for byte."""
    name: str
    violations: list[Violation]


class PreparedPatch(NamedTuple):
    """A merge patch with the defaults of the objects that it creates, and the violations of its result."""

    changes: bytes
    violations: list[Violation]
    is_document: bool = False
    """Whether `changes` is the result itself, because that has nulls which no merge patch can store."""


def _type_violations(messages: Mapping[Location, str]) -> list[Violation]:
    return [Violation(str(at[0]), pointer_of(at), KEYWORD, one) for at, one in islice(messages.items(), VIOLATIONS_MAX)]


def _key_fields(record: SchemaRecord) -> tuple[KeyField, ...]:
    found = [KeyField((name,), is_part=len(record.primary_key) > 1) for name in record.primary_key]
    for key in record.foreign_keys:
        found += [KeyField(tuple(path.split(".")), key.references, len(key.fields) > 1) for path in key.fields]
    return tuple(found)


def _dangling(fields: tuple[KeyField, ...]) -> tuple[KeyField, ...]:
    return tuple([one._replace(may_dangle=True) for one in fields])


def _is_integer(schema: Any, path: tuple[str, ...]) -> bool:
    """Whether a JSON Schema admits only integers and null at a path. Older drafts ignore the siblings of `$ref`."""
    if not isinstance(schema, dict) or "$ref" in schema:
        return False
    if path:
        return isinstance(members := schema.get("properties"), dict) and _is_integer(members.get(path[0]), path[1:])
    return schema.get("type") in ("integer", ["integer"], ["integer", "null"], ["null", "integer"])


def _scalars(schema: Any) -> tuple[str, ...]:
    """Return the attributes whose `type` admits no array. Older drafts ignore the siblings of `$ref`."""
    if not isinstance(schema, dict) or "$ref" in schema or not isinstance(members := schema.get("properties"), dict):
        return ()
    typed = {name: one for name, one in members.items() if isinstance(one, dict) and "$ref" not in one}
    return tuple([name for name, one in typed.items() if "array" not in one.get("type", "array")])


class Schema:
    """Validates documents and fills in defaults and generated values. The node does so through `schema_calls`."""

    def __init__(self, record: SchemaRecord, revision: int) -> None:
        self.record = record
        self.is_edge_schema = False
        """Whether the collection holds edges, whose endpoints need not be declared. Set by the catalog before use."""
        self.revision = revision
        """Sent with each write and compared by the shard."""
        self.validates_since = revision
        """All revisions from this one on accept the same documents, apart from foreign keys, as far as the node saw."""
        self.renamed_revisions: tuple[int, ...] = ()
        """The revisions before this one that differ only by renames of its parents, likewise."""
        self.may_have_orphans = bool(record.foreign_keys)
        """False once the shards have reported that every document has its parents."""
        self.all_conform = False
        """Whether every stored document is known to conform; once true, it stays true."""
        self.conformance_checked_s = -math.inf
        """When the shards were last polled for conformance."""
        self.deadline = Deadline()
        self.recent_load = 0, -math.inf
        """How many documents large batches have had since the last lull, and when the latest came."""
        self.sequences = {name: sequence for name, kind in record.generated.items() if (sequence := sequence_of(kind))}
        """By the attribute that gets their numbers (see `gateway.documents.sequence_defaults`)."""
        self.key_generators = tuple(
            [(one, record.generated[one]) for one in record.primary_key if one in record.generated]
        )
        """The generated attributes of the primary key, each with its generator."""
        self.sql_types = record.sql_types
        self._rounded_numbers = {
            name: declared
            for name, declared in self.sql_types.items()
            if (found := parse_declaration(declared)).scale is not None and found.name in (NUMERIC, "interval")
        }
        self.scalars = _scalars(record.schema)
        """The attributes that are never arrays, if all documents conform."""
        self._key_fields = _key_fields(record)
        self._typed_key_fields = tuple(
            [one._replace(is_integer=_is_integer(record.schema, one.path)) for one in self._key_fields]
        )

    def succeed(self, old: Schema, was_renamed: Callable[[str], bool]) -> None:
        """Note which validations of the revision just before this one still hold."""
        replace, keys, old_keys = msgspec.structs.replace, self.record.foreign_keys, old.record.foreign_keys
        if keys == old_keys:
            return
        rest = replace(
            old.record, foreign_keys=keys, is_fenced=self.record.is_fenced, created_ms=self.record.created_ms
        )
        if msgspec.json.encode(rest) != self.encoded:  # as values, true would equal 1
            return
        self.validates_since = old.validates_since
        if len(keys) == len(old_keys) and all(
            key == (replace(before, references=key.references) if was_renamed(before.references) else before)
            for key, before in zip(keys, old_keys, strict=True)
        ):
            self.renamed_revisions = (*old.renamed_revisions, old.revision)[-_RENAMES_MAX:]

    def key_fields(self, *, all_conform: bool) -> tuple[KeyField, ...]:
        """Return the attributes of the primary key and the foreign keys. Their types hold if all documents conform."""
        fields = self._typed_key_fields if all_conform else self._key_fields
        return _dangling(fields) if self.may_have_orphans else fields

    @property
    def is_enforced(self) -> bool:
        """Whether there is a schema to enforce; false once it is dropped."""
        return self.record.schema is not None

    @property
    def accepts_everything(self) -> bool:
        """Whether it neither checks nor changes a document, as one that only declares foreign keys."""
        record = self.record
        return not (record.schema or record.checks or record.primary_key or record.generated)

    @property
    def primary_key(self) -> tuple[str, ...]:
        """The attributes that a key is made of."""
        return self.record.primary_key

    @property
    def generates_keys(self) -> bool:
        """Whether the server generates the key of a new document, because the primary key is a generated UUID."""
        key = self.record.primary_key
        return len(key) == 1 and self.record.generated.get(key[0]) == UUID

    @property
    def has_defaults(self) -> bool:
        """Whether it adds defaults or generated values to documents, or casts their values."""
        return self.is_enforced and bool(self.record.generated or self.sql_types or self._defaults.relevant)

    # Compiled on first use: a node caches all schemas but writes to few collections.

    @cached_property
    def encoded(self) -> bytes:
        """The record as stored."""
        return msgspec.json.encode(self.record)

    @cached_property
    def key_defaults(self) -> dict[str, str | int]:
        """The constant defaults of the primary key's attributes, which the SDKs also derive keys from."""
        members = (self.record.schema or {}).get("properties")
        described = {name: members.get(name) for name in self.primary_key} if isinstance(members, dict) else {}
        return {
            name: one["default"]
            for name, one in described.items()
            if isinstance(one, dict) and type(one.get("default")) in (str, int) and name not in self.record.generated
        }

    @cached_property
    def cost(self) -> SchemaCost | None:
        """The longest time that validating takes; None if even compiling may take too long for the event loop."""
        shape, checks = estimate(self.record.schema or {}), self.record.checks.values()
        if shape.compile_us + sum(map(len, checks)) * COMPILE_US > _COMPILE_US_MAX:
            return None
        casts = Cost(per_value=_CAST_US + len(self.record.nested_types)) if self.record.nested_types else Cost()
        return shape._replace(root=total([shape.root, casts, *map(check_cost, checks)]))

    @cached_property
    def outline(self) -> str:
        """Which attributes it allows; empty unless it closes an object."""
        return self._outline(self.record.generated)

    @cached_property
    def open_outline(self) -> str:
        """In place of an empty `outline`: which values its attributes can have."""
        is_needed = not self.outline and b'"properties"' in self.encoded
        return open_outline_of(self.record.schema or {}, {*SYSTEM_ATTRIBUTES, *EDGE_ENDPOINTS}) if is_needed else ""

    def _outline(self, known: Iterable[str] = ()) -> str:
        if b'Properties":false' not in self.encoded:
            return ""
        implicit = {*SYSTEM_ATTRIBUTES, *(EDGE_ENDPOINTS if self.is_edge_schema else ()), *known}
        is_cheap = b'"patternProperties"' in self.encoded and self.cost is not None
        return outline_of(self.record.schema or {}, implicit, has_cheap_patterns=is_cheap)

    @cached_property
    def _shape(self) -> CompiledSchema:
        return CompiledSchema(
            self.record.schema or {},
            asserts_formats=self.record.asserts_formats,
            system=EDGE_ENDPOINTS if self.is_edge_schema else (),
            deadline=self.deadline,
            exact=self._exact_schema,
        )

    @cached_property
    def _checks(self) -> list[_Check]:
        return [_Check.of(name, text) for name, text in self.record.checks.items() if not is_transition(text)]

    @cached_property
    def _transitions(self) -> list[_Check]:
        return [_Check.of(name, text) for name, text in self.record.checks.items() if is_transition(text)]

    @cached_property
    def has_transitions(self) -> bool:
        """Whether a check refers to OLD. Only `transition_violations` evaluates those."""
        return any(map(is_transition, self.record.checks.values()))

    @property
    def has_loops(self) -> bool:
        """Whether a check looks into an array."""
        return any(map(has_loops, self.record.checks.values()))

    @cached_property
    def _defaults(self) -> Defaults:
        return Defaults(self._shape, self._exact_schema)

    @cached_property
    def _exact_schema(self) -> dict[str, Any]:
        return exact_json.decode_object((self.record.exact_schema or "{}").encode())

    def compile(self) -> SchemaRecord:
        """Compile a new schema, and return its record with its types; raises `InvalidSchema` with a pointer into it."""
        try:
            _ = self._shape, self._defaults
            types = nested_types(self.record.schema or {})
        except InvalidSchema as error:
            raise InvalidSchema(str(error), f"/schema{error.pointer}") from None
        for name, text in self.record.checks.items():
            try:
                compile_check(text)
            except InvalidCheck as error:
                raise InvalidSchema(str(error), f"/checks/{name}") from None
            if problem := enum_mismatch(self.record.schema or {}, check_mentions(text).constants):
                raise InvalidSchema(problem, f"/checks/{name}")
        self._require_declared()
        return msgspec.structs.replace(self.record, nested_types=types)

    def _require_declared(self) -> None:
        """Under a closed schema, a misspelled generator would fail every write, and a misspelled check none."""
        if not (outline := self._outline()):
            return
        named: dict[str, Sequence[Steps]] = {f"/generated/{one}": [(one,)] for one in self.record.generated}
        named |= {f"/checks/{name}": check_mentions(text).paths for name, text in self.record.checks.items()}
        for pointer, paths in named.items():
            if (unknown := OutlinePlace("the collection", outline).first_unknown(paths)) is not None:
                raise InvalidSchema(str(unknown), pointer)

    def requires(self, path: Sequence[str]) -> bool:
        """Whether the attribute at a path must be present wherever its enclosing object is."""
        without: dict[str, Any] = {}
        for name in reversed(path[:-1]):
            without = {name: without}
        missing = {violation.pointer for violation in self._shape.violations(without) if violation.rule == "required"}
        return pointer_of(path) in missing or (len(path) == 1 and path[0] in self.primary_key)

    # Documents

    def prepare_document(
        self, document: bytes, uuid: str, now_ms: int, bytes_max: int, *, name: str = "", is_update: bool = False
    ) -> PreparedDocument:
        """Fill in and validate a new document with the given lowercase UUID and name.

        It must have its `lacking_numbers`. A generated attribute of the primary key takes its value from the key.
        With `is_update` it was derived from the stored one, and a reference that `set_null` may have removed stays so.

        Raises:
            TooLarge: the completed document would exceed `bytes_max`.
        """
        given = exact_json.decode_value(document)
        if self.key_generators and (in_key := self._values_in_key(given, uuid, name)):
            if in_key.keys() & given.keys():
                document = with_values(document, in_key)
            else:
                document = with_additions(document, given, given | in_key)
            if len(document) > bytes_max:
                raise TooLarge
            given |= in_key
        generated_values = generate_attributes(self.record.generated, given, now_ms)
        parsed = self._defaults.apply({**given, **generated_values} if generated_values else given, bytes_max)
        for key in self.record.foreign_keys if is_update else ():
            for path in key.fields if key.on_delete == OnDelete.SET_NULL else ():
                parsed = without_default(parsed, given, path.split("."))
        if parsed is not given:
            document = with_additions(document, given, parsed)
            if len(document) > bytes_max:
                raise TooLarge
        casts, overflows = self._casts(document, parsed) if self.sql_types else ({}, [])
        if casts:
            document, parsed = with_values(document, casts), parsed | casts
            if len(document) > bytes_max:
                raise TooLarge
        if self.sequences and not self.sequences.keys() <= given.keys():
            return PreparedDocument(document, "", self._without_numbers(given, parsed, uuid))
        violations = self.violations(parsed, uuid) or overflows
        name = row_key(parsed, self.primary_key).name if self.primary_key and not violations else ""
        return PreparedDocument(document, name, violations)

    def _casts(self, document: bytes, parsed: Mapping[str, Any]) -> tuple[dict[str, Any], list[Violation]]:
        """Return the attributes that their types change, and the violations that only exact digits show."""
        if not any(
            [not isinstance(one, str) or isinstance(parsed.get(one), float | str) for one in self._rounded_numbers]
        ):
            casts = cast_attributes(self.sql_types, parsed)
            if not self.record.nested_types or not casts:  # or else the numbers beside a cast must keep their digits
                return casts, []
        casts = cast_attributes(self.sql_types, exact := exact_json.decode_object(document))
        return casts, _type_violations(refusals(self._rounded_numbers, exact | casts, is_exact=True))

    def _values_in_key(self, given: Mapping[str, Any], uuid: str, name: str) -> dict[str, Any]:
        """Return the generated primary key values that a document lacks, as far as its key spells them."""
        lacking = [(attribute, kind) for attribute, kind in self.key_generators if given.get(attribute) is None]
        if self.generates_keys:
            return {attribute: uuid for attribute, _ in lacking}
        if not lacking or len(parts := key_parts(name)) != len(self.primary_key):
            return {}
        values = {one: value_in_key(kind, parts[self.primary_key.index(one)]) for one, kind in lacking}
        return {attribute: value for attribute, value in values.items() if value is not None}

    def lacking_numbers(self, document: bytes, uuid: str, name: str) -> list[str]:
        """Return the attributes of a document that must get the next number of their sequence.

        A row without a name gets those of its primary key, which tell its writer the key to use. It gets the others
        only under that key, or each insert would use up two.
        """
        if name and self.sequences.keys() <= set(self.primary_key):
            return []
        given = exact_json.decode_value(document)
        given |= self._values_in_key(given, uuid, name)
        if of_key := [attribute for attribute, _ in self.key_generators if given.get(attribute) is None]:
            return [attribute for attribute in of_key if attribute in self.sequences and not name]
        lacking = [attribute for attribute in self.sequences if attribute not in given]
        key = self._key_of(given) if lacking else None
        return lacking if key is None or key.uuid == uuid else []

    def _without_numbers(self, given: Mapping[str, Any], parsed: Mapping[str, Any], uuid: str) -> list[Violation]:
        wrong_key = self._key_violations(parsed, uuid, set()) if self.primary_key else []
        return wrong_key or [
            Violation(attribute, f"/{attribute}", "generated", f"it needs a number of the sequence {sequence}")
            for attribute, sequence in self.sequences.items()
            if attribute not in given
        ]

    def prepare_patch(self, stored: bytes, changes: bytes, uuid: str, bytes_max: int) -> PreparedPatch:
        """Complete and validate a merge patch. For nulls see `schema.nulls`.

        Raises:
            TooLarge: the defaults exceed `bytes_max`.
        """
        merged = exact_json.decode_value(result := patch.merge(stored, changes))
        filled = self._defaults.apply(merged, bytes_max)
        if filled is not merged:
            given = exact_json.decode_value(changes)
            extended = extend_patch(given, exact_json.decode_value(stored), filled)
            if extended != given:
                changes = with_additions(changes, given, extended)
                merged = exact_json.decode_value(result := patch.merge(stored, changes))
        # Nested values are cast within the patch, since its objects are merged with the stored ones.
        if self.record.nested_types and (casts := cast_attributes(self.sql_types, exact_json.decode_object(changes))):
            changes = with_values(changes, casts)
            merged = exact_json.decode_value(result := patch.merge(stored, changes))
        casts, overflows = self._casts(result, merged) if self.sql_types else ({}, [])
        if casts := {name: one for name, one in casts.items() if not isinstance(one, dict | list)}:
            changes, merged = with_values(changes, casts), merged | casts
        violations = self.violations(merged, uuid) or overflows
        if b"null" not in changes or (self.record.schema or {}).get(NULL_REMOVES) is True:
            return PreparedPatch(changes, violations)
        keys = [key for key in self.record.foreign_keys if key.on_delete == OnDelete.SET_NULL]
        references = {tuple(field.split(".")) for key in keys for field in key.fields}  # they stay cleared anyway
        nulls, violations = nulls_to_store(
            [path for path in null_paths(exact_json.decode_value(changes)) if path not in references],
            self.record.generated | filled,
            violations,
            lambda paths: self.violations(exact_json.decode_value(splice(stored, changes, paths)), uuid) or overflows,
        )
        if not nulls:
            return PreparedPatch(changes, violations)
        if len(document := splice(stored, changes, nulls)) > bytes_max:
            raise TooLarge
        return PreparedPatch(document, violations, is_document=True)

    def violations(self, parsed: Mapping[str, Any], uuid: str, name: str = "") -> list[Violation]:
        """Return up to `VIOLATIONS_MAX` violations of a document with a lowercase UUID. Its name saves a hash."""
        found = list(islice(self._shape.violations(parsed), VIOLATIONS_MAX))
        if len(found) == VIOLATIONS_MAX:
            return found
        if self.sql_types:
            found += self.type_violations(parsed)
        found += self._check_violations(parsed)
        if self.primary_key:
            found += self._key_violations(parsed, uuid, {violation.pointer for violation in found}, name)
        return found[:VIOLATIONS_MAX]

    def violations_by_kind(self, parsed: Mapping[str, Any], uuid: str) -> tuple[list[Violation], ...]:
        """Return those of the JSON Schema, of the checks and of the primary key, so that none hides another."""
        key = self._key_violations(parsed, uuid, set()) if self.primary_key else []
        shape = [*islice(self._shape.violations(parsed), VIOLATIONS_MAX), *self.type_violations(parsed)]
        return shape, self._check_violations(parsed), key

    def type_violations(self, parsed: Mapping[str, Any]) -> list[Violation]:
        """Return the values that their SQL types refuse, and those that were stored before they got them."""
        casts = unconverted(self.sql_types, parsed)
        stale = {at: f"it must be {value!r:.100}; first convert it with TO_SQL_TYPE" for at, value in casts.items()}
        return _type_violations(refusals(self.sql_types, parsed, is_exact=False) | stale)

    def _check_violations(self, parsed: Mapping[str, Any]) -> list[Violation]:
        return [one.violation for one in self._checks if not one.holds(parsed, None)]

    def transition_violations(
        self, before: bytes | None, after: bytes, backfill: AttributeBackfill | None
    ) -> list[Violation]:
        """Return the checks with OLD that a change fails. OLD has what a pending backfill would give it."""
        old, new = None if before is None else exact_json.decode_value(before), exact_json.decode_value(after)
        if old is not None and backfill is not None:
            old = {**backfill.values, **{name: new[name] for name in backfill.distinct if name in new}, **old}
        return [one.violation for one in self._transitions if not one.holds(new, old)][:VIOLATIONS_MAX]

    def stored_violations(self, document: bytes, uuid: str) -> list[Violation]:
        """Return the `violations` of a stored document."""
        return self.violations(exact_json.decode_value(document), uuid)

    def conforms(self, document: bytes, uuid: str) -> bool:
        """Whether a stored document has no violations."""
        return not self.stored_violations(document, uuid)

    def _key_violations(
        self, document: Mapping[str, Any], uuid: str, known: set[str], name: str = ""
    ) -> list[Violation]:
        try:
            text = key_text(document, self.primary_key)
        except InvalidPrimaryKey as error:
            pointer = f"/{error.column}"
            return [] if pointer in known else [Violation(error.column, pointer, PRIMARY_KEY, str(error))]
        if (name and text == name) or (key := key_of_text(text)).uuid == uuid:
            return []
        column = self.primary_key[0]
        expected = key.name or key.uuid
        message = f"the document's primary key gives it the key {expected!r}; write it under that key"
        if self.key_generators and not (key.name or self.generates_keys):
            message += ", with all those values, since they make no valid name"
        return [Violation(column, f"/{column}", PRIMARY_KEY, message)]

    def key(self, document: bytes) -> Key | None:
        """Return the key derived from a new document's primary key; None if there is none or it is incomplete."""
        return self._key_of(exact_json.decode_value(document)) if self.primary_key else None

    def _key_of(self, given: Mapping[str, Any]) -> Key | None:
        casts = cast_attributes(self.sql_types, given)
        try:
            return row_key({**self.key_defaults, **given, **casts}, self.primary_key) if self.primary_key else None
        except InvalidPrimaryKey:
            return None


def require_schema(collection: str, schema: Schema | None) -> Schema:
    """Return the schema of a collection, or raise schema_not_found."""
    if schema is None or not schema.is_enforced:
        raise ThemisServerError(ErrorCode.SCHEMA_NOT_FOUND, f"the collection {collection!r} has no schema")
    return schema


def require_supported(model: str) -> None:
    """Raise collection_model_mismatch unless a collection of a model can have a schema."""
    if model == "timeseries":
        detail = "a time series collection cannot have a schema: it generates its own documents"
        raise ThemisServerError(ErrorCode.COLLECTION_MODEL_MISMATCH, detail)


_decoder: Final = msgspec.json.Decoder(SchemaRecord)


def decode(data: bytes, revision: int) -> Schema:
    """Return a stored schema."""
    return Schema(_decoder.decode(data), revision)
