"""Translates the indexes of a MongoDB collection.

MongoDB does not declare which fields hold arrays, so the definitions depend on the documents that were observed.
"""

from __future__ import annotations

import json
import math
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain
from typing import Any, Final

from msgspec.structs import replace

from themis_cli.databases.differences import UniqueDifference, unique_note
from themis_cli.databases.mongo_fields import MongoFields
from themis_cli.databases.source import RESERVED_ATTRIBUTES, SourceDatabase, substitute_attribute, valid_names
from themis_cli.files.reader import is_list, is_object
from themis_cli.schema.definitions import IndexDefinition

__all__ = ["MongoIndexes"]

_LANGUAGES: Final = {
    "dutch": "nl",
    "english": "en",
    "finnish": "fi",
    "french": "fr",
    "german": "de",
    "italian": "it",
    "norwegian": "no",
    "portuguese": "pt",
    "russian": "ru",
    "spanish": "es",
    "swedish": "sv",
}
_RANGES: Final = {"$gt": ">", "$gte": ">=", "$lt": "<", "$lte": "<="}
_TYPE_TESTS: Final = {"string": "IS_STRING", "number": "IS_NUMBER", "bool": "IS_BOOL"}


class _UnsupportedIndexError(Exception):
    """An index has no equivalent; the argument says why."""


class MongoIndexes:
    """The indexes of a collection, as `listIndexes` describes them."""

    def __init__(self, collection: str, indexes: Sequence[Mapping[str, Any]], fields: MongoFields) -> None:
        self._collection, self._fields = collection, fields
        self._indexes = [one for one in indexes if list(one["key"]) != ["_id"]]
        self._paths = {field: field.split(".") for index in self._indexes for field in index["key"]}
        self._spellings: defaultdict[str, set[str]] = defaultdict(set)
        """For each field, the paths to its values, such as `parts[*].number`."""
        self._undated: set[str] = set()

    def observe(self, document: dict[str, Any]) -> None:
        """Note where the indexed fields of a decoded document are."""
        for field, names in self._paths.items():
            for path, value in _values(document, names, ""):
                self._spellings[field].add(path)
                if type(value).__name__ != "DatetimeMS":
                    self._undated.add(field)

    def define(self, database: SourceDatabase) -> list[IndexDefinition]:
        """Return the definitions, and name the indexes that have none or differ."""
        found: list[IndexDefinition] = []
        omissions = database.omissions
        for name, index in zip(valid_names([one["name"] for one in self._indexes]), self._indexes, strict=True):
            what = f"{'unique ' if index.get('unique') else ''}index {index['name']} of {self._collection}"
            try:
                definitions = self._translate(name, index)
            except _UnsupportedIndexError as reason:
                omissions.append(f"{what}: {reason}")
                continue
            if index.get("unique") and "_id" not in index["key"]:
                database.notes += unique_note(what, self._unique_differences(index, definitions[0]))
            if "collation" in index:
                omissions.append(f"collation of {what}: strings compare by code point")
            if len(set(index.get("weights", {}).values())) > 1:
                omissions.append(f"weights of {what}: use BOOST in queries")
            if twin := next((other for other in found if [replace(other, name=name)] == definitions), None):
                omissions.append(f"{what}: {twin.name} serves the same queries")
            else:
                found += definitions
        return found

    def _translate(self, name: str, index: Mapping[str, Any]) -> list[IndexDefinition]:
        kinds = {kind for kind in index["key"].values() if isinstance(kind, str)} - {"hashed"}
        if any("$**" in field for field in [*index["key"], *index.get("weights", ())]):
            raise _UnsupportedIndexError("it has a wildcard")
        if kinds == {"text"} and not index.get("unique"):
            return [_text_index(name, index)]
        if kinds == {"2dsphere"} and len(index["key"]) == 1 and not index.get("unique"):
            return [IndexDefinition(name=name, type="geo", fields=list(index["key"]))]
        if kinds:
            raise _UnsupportedIndexError(f"this form of a {min(kinds)} index has no equivalent")
        definition = IndexDefinition(
            name=name,
            type="persistent",
            fields=[self._field(field) for field in index["key"]],
            unique=bool(index.get("unique")),
            sparse=bool(index.get("sparse")),
            where=_condition(index.get("partialFilterExpression", {})) or None,
        )
        if definition.unique and definition.sparse and len(definition.fields) > 1:
            # MongoDB leaves a document out if it lacks all the fields, and a sparse index here if it lacks any.
            present = [f"{_quoted(field.partition('[*]')[0])} != null" for field in definition.fields]
            definition = replace(
                definition, sparse=False, where=None if "_id" in index["key"] else " || ".join(present)
            )
        if "expireAfterSeconds" not in index:
            return [definition]
        if not self._undated.isdisjoint(index["key"]) or definition.fields != list(index["key"]):
            raise _UnsupportedIndexError("its field holds more than dates, so other documents would expire")
        ttl = replace(
            definition, type="ttl", unique=False, sparse=False, expire_after_s=int(index["expireAfterSeconds"])
        )
        return [definition, replace(ttl, name=valid_names([name], [name])[0])] if definition.unique else [ttl]

    def _unique_differences(self, index: Mapping[str, Any], definition: IndexDefinition) -> Iterator[UniqueDifference]:
        tests = list(_filter_tests(index.get("partialFilterExpression", {})))
        if index.get("sparse") or any(is_object(wanted) and "$exists" in wanted for _, wanted in tests):
            yield UniqueDifference.NULLS
        if tests:
            yield UniqueDifference.FILTERED_ARRAYS
        for field, path in zip(index["key"], definition.fields, strict=True):
            types = self._fields.types(field)
            yield UniqueDifference.ONLY_ARRAYS if "[*]" in path else UniqueDifference.NEW_ARRAYS
            if "dict" in types:
                yield UniqueDifference.NESTED
            if types >= {"Decimal128", "float"}:
                yield UniqueDifference.DECIMALS_AND_DOUBLES
            if self._fields.is_mixed(field):
                yield UniqueDifference.MIXED_TYPES

    def _field(self, field: str) -> str:
        if field == "_id":
            return "_key"
        if any(map(str.isdecimal, self._paths[field])):
            raise _UnsupportedIndexError(f"{field} may be a position in an array")
        path, *others = self._spellings.get(field) or [field]
        if others or path.count("[*]") > 1:
            raise _UnsupportedIndexError(f"{field} has nested arrays, or arrays in only some documents")
        first = self._paths[field][0]
        return substitute_attribute(first, {}) + path.removeprefix(first) if first in RESERVED_ATTRIBUTES else path


def _values(value: Any, names: Sequence[str], path: str) -> Iterator[tuple[str, Any]]:
    if is_list(value):
        for item in value:
            yield from _values(item, names, f"{path}[*]")
    elif not names:
        if value is not None:
            yield path[1:], value
    elif is_object(value):
        yield from _values(value.get(names[0]), names[1:], f"{path}.{names[0]}")


def _text_index(name: str, index: Mapping[str, Any]) -> IndexDefinition:
    language, fields = index.get("default_language", "english"), list(index["weights"])
    if (code := _LANGUAGES.get(language, language)) not in _LANGUAGES.values():
        raise _UnsupportedIndexError(f"there is no analyzer for the language {language}")
    if any("." in field for field in fields):
        raise _UnsupportedIndexError("a full-text index takes only top-level attributes")
    return IndexDefinition(name=name, type="fulltext", fields=fields, analyzer=f"text_{code}")


def _quoted(path: str) -> str:
    return ".".join(f"`{name}`" for name in path.split("."))


def _filter_tests(query: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
    for field, wanted in query.items():
        if field in ("$and", "$or"):
            yield from chain.from_iterable(map(_filter_tests, wanted))
        else:
            yield field, wanted


def _condition(query: Mapping[str, Any]) -> str:
    tests: list[str] = []
    for field, wanted in query.items():
        if field in ("$and", "$or"):
            tests.append(f"({(' && ' if field == '$and' else ' || ').join(map(_condition, wanted))})")
        else:
            path = _quoted(field)
            tests += [
                _test(path, *test) for test in (wanted if is_object(wanted) and wanted else {"$eq": wanted}).items()
            ]
    return " && ".join(tests)


def _test(path: str, operator: str, value: Any) -> str:
    is_number = isinstance(value, int | float) and not isinstance(value, bool) and math.isfinite(value)
    if operator == "$eq" and (is_number or isinstance(value, str | bool | None)):
        return f"{path} == {json.dumps(value, ensure_ascii=False)}"
    if operator == "$in" and is_list(value) and value:
        return f"({' || '.join(_test(path, '$eq', item) for item in value)})"
    if operator in _RANGES and is_number:
        return f"IS_NUMBER({path}) && {path} {_RANGES[operator]} {json.dumps(value)}"
    if operator == "$exists" and value:
        return f"{path} != null"
    if operator == "$type" and isinstance(value, str) and value in _TYPE_TESTS:
        return f"{_TYPE_TESTS[value]}({path})"
    raise _UnsupportedIndexError(f"its filter with {operator} has no equivalent")
