"""What an import has to know about the schema and the indexes of its collection."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from copy import deepcopy
from typing import Any, NamedTuple

from themis import ThemisClient
from themis._flows.primary_keys import join_key
from themis.names import InvalidName, key_of
from themis_cli.files.reader import is_list, is_object
from themis_cli.schema.definitions import SQL_TYPE, fetch_schema

__all__ = ["Constraints", "uuid_of"]


class Constraints(NamedTuple):
    """The constraints of a collection.

    Attributes:
        is_ordered: Whether they make the order of rows matter.
        self_references: The fields of each foreign key to the collection itself.
        mandatory: The attributes that every stored row has: they are required or have a default.
        nullable: Those of them that may be null, and that nothing fills in.
        generated_key: The attributes of the primary key that the server generates.
    """

    is_ordered: bool = False
    self_references: Sequence[Sequence[str]] = ()
    primary_key: Sequence[str] = ()
    mandatory: Sequence[str] = ()
    nullable: Sequence[str] = ()
    generated_key: Sequence[str] = ()
    sql_types: Mapping[str, str] = {}

    @classmethod
    def fetch(cls, client: ThemisClient, name: str) -> Constraints:
        """Fetch the constraints of a collection."""
        has_unique = any(index.unique for index in client.list_indexes(name))
        if (table := fetch_schema(client, name)) is None:
            return cls(has_unique)
        references = [key.fields for key in table.foreign_keys or () if key.references is None]
        properties: dict[str, Any] = table.schema.get("properties", {})
        defaulted = [field for field, one in properties.items() if is_object(one) and one.get("default") is not None]
        mandatory = list(dict.fromkeys([*table.schema.get("required", ()), *defaulted]))
        filled = {*defaulted, *table.generated, *table.primary_key}
        nullable = [one for one in mandatory if one not in filled and _allows_null(properties.get(one, True))]
        generated_key = [one for one in table.primary_key if one in table.generated]
        types = {field: one[SQL_TYPE] for field, one in properties.items() if is_object(one) and SQL_TYPE in one}
        is_ordered = has_unique or bool(references)
        return cls(is_ordered, references, table.primary_key, mandatory, nullable, generated_key, types)

    def parents(self, document: dict[str, Any]) -> list[str]:
        """Return the UUIDs of the rows of the same collection that a document refers to."""
        return [uuid for fields in self.self_references if (uuid := _parent(document, fields))]

    def detach(self, key: str, document: dict[str, Any], is_missing: Callable[[str], bool]) -> dict[str, Any]:
        """Return a document without its references to missing UUIDs. A mandatory one refers to the document itself."""
        detached = deepcopy(document)
        for fields in self.self_references:
            if not is_missing(_parent(document, fields)):
                continue
            for field, own in zip(fields, [document.get(one) for one in self.primary_key] or [key], strict=True):
                members, name = _locate(detached, field)
                if field in self.nullable:
                    members[name] = None
                elif field in self.mandatory and field not in self.primary_key:
                    members[name] = int(key) if own == key and key.isdecimal() and type(members[name]) is int else own
                elif field not in self.primary_key:
                    members.pop(name, None)
        return detached


def uuid_of(key: str) -> str:
    """Return the UUID of a key; empty if it is invalid, which the server reports."""
    try:
        return key_of(key).uuid
    except InvalidName:
        return ""


def _parent(document: dict[str, Any], fields: Sequence[str]) -> str:
    values = [members.get(name) for members, name in (_locate(document, field) for field in fields)]
    values = [int(value) if isinstance(value, float) and value.is_integer() else value for value in values]
    return uuid_of(join_key(list(map(str, values)))) if all(type(value) in (str, int) for value in values) else ""


def _locate(document: dict[str, Any], path: str) -> tuple[dict[str, Any], str]:
    """Return the object that holds the last attribute of a dotted path, and that attribute's name."""
    *outer, last = path.split(".")
    for name in outer:
        document = inner if is_object(inner := document.get(name)) else {}
    return document, last


def _allows_null(schema: object) -> bool:
    """Whether a JSON Schema evidently accepts null."""
    if not is_object(schema):
        return schema is True
    types = schema.get("type", "null")
    return (
        "null" in (types if is_list(types) else [types])
        and None in schema.get("enum", [schema.get("const")])
        and all(any(map(_allows_null, schema.get(choice, [True]))) for choice in ("anyOf", "oneOf"))
        and schema.keys().isdisjoint(("$ref", "allOf", "not", "if"))
    )
