"""The definitions that some traits call for: as the nodes get them, and as constraints of the model.

`items` has the traits. Foreign keys give it the parent `owners` and the child `parts`, and a graph the edges `links`.
"""

from __future__ import annotations

from collections.abc import Sequence, Set
from typing import Any, Final

from robustness.model_based.model.constraints import ForeignKey, UniqueIndex
from robustness.model_based.model.database import Database
from robustness.model_based.model.values import Document
from robustness.model_based.traits.pairs import Trait

ITEMS: Final = "items"
DEFAULTS: Final[Document] = {"status": "new"}
GENERATORS: Final = {"token": "uuid", "serial": "sequence:serials", "created": "now"}
HIDDEN: Final = ("secret", "renamed")

_INDEXES: Final[dict[Trait, Document]] = {
    "ttl": {"name": "by_expiry", "fields": ["expires"], "type": "ttl", "expire_after_s": 0},
    "unique-index": {"name": "by_code", "fields": ["code"], "unique": True},
    "global-index": {"name": "by_group", "fields": ["group"], "scope": "global"},
}
_FOREIGN_KEYS: Final = (
    ForeignKey(ITEMS, "of_owner", ("owner",), ("owners",), "cascade"),
    ForeignKey("parts", "of_item", ("item",), (ITEMS,), "cascade"),
    ForeignKey("parts", "of_spare", ("spare",), (ITEMS,), "set_null"),
)
_ENDS: Final = tuple(ForeignKey("links", "net", (end,), (ITEMS,), "cascade", str) for end in ("_from", "_to"))


def collections(traits: Set[Trait]) -> list[str]:
    """Return the names of the collections, parents first."""
    has_keys = "foreign-keys" in traits
    return [*["owners"] * has_keys, ITEMS, *["parts"] * has_keys, *["links"] * ("graph" in traits)]


def indexes(traits: Set[Trait]) -> list[Document]:
    """Return the indexes of `items`."""
    return [index for trait, index in _INDEXES.items() if trait in traits]


def schema(traits: Set[Trait], collection: str) -> Document:
    """Return the schema of a collection, with its generators and foreign keys; empty if it needs none."""
    found: Document = {}
    properties: Document = {}  # Their types exclude null, so that a patch can remove them.
    if collection == ITEMS and "defaults" in traits:
        properties |= {name: {"type": "string", "default": value} for name, value in DEFAULTS.items()}
    if collection == ITEMS and "generated" in traits:
        properties |= {name: {"type": ["string", "integer"]} for name in GENERATORS}
        found["generated"] = GENERATORS
    if properties:
        found["schema"] = {"properties": properties}
    if "foreign-keys" in traits and (keys := [key for key in _FOREIGN_KEYS if key.collection == collection]):
        found["foreign_keys"] = [
            {"name": key.name, "fields": key.fields, "references": key.parents[0], "on_delete": key.on_delete}
            for key in keys
        ]
    return found and {"schema": {}, **found}


def graphs(traits: Set[Trait]) -> list[Document]:
    """Return the graphs."""
    edges = {"collection": "links", "from": [ITEMS], "to": [ITEMS]}
    return [{"name": "net", "edge_definitions": [edges], "integrity": True}] * ("graph" in traits)


def role(hidden: Sequence[str] = HIDDEN) -> Document:
    """Return the role `clerk`."""
    return {"collections": {ITEMS: {"allow": ["read", "insert", "update"], "hide": hidden}}}


def schema_change(traits: Set[Trait]) -> Document:
    """Return the schema change that creates everything."""
    changes: list[Document] = []
    for name in collections(traits):
        change: Document = {"name": name, "model": _model(name)}
        change |= {"schema": found} if (found := schema(traits, name)) else {}
        changes.append(change | ({"indexes": indexes(traits)} if name == ITEMS else {}))
    return {"collections": changes, "graphs": graphs(traits)}


def schema_file(traits: Set[Trait]) -> Document:
    """Return a partial schema file that describes `items`."""
    items = {"model": _model(ITEMS), "indexes": _by_name(indexes(traits)), **schema(traits, ITEMS)}
    return {"collections": {ITEMS: items | {"foreign_keys": _by_name(items.get("foreign_keys", ()))}}}


def constrain(database: Database, traits: Set[Trait]) -> None:
    """Give a model the constraints of some traits, and no others."""
    database.unique_indexes = [UniqueIndex(ITEMS, "by_code", ("code",))] * ("unique-index" in traits)
    database.foreign_keys = [*_FOREIGN_KEYS * ("foreign-keys" in traits), *_ENDS * ("graph" in traits)]


def _model(collection: str) -> str:
    return "graph" if collection == "links" else "document"


def _by_name(definitions: Any) -> Document:
    return {one["name"]: {key: value for key, value in one.items() if key != "name"} for one in definitions}
