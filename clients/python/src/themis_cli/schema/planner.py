"""Orders the steps that lead from one definition of a namespace to another.

The server refuses to take away what a foreign key or a graph's integrity depends on: the parent, its primary key, and
the first index that supports the referring fields. Such a dependent is removed before, and added again afterwards. All
other constraints stay in force throughout.
"""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from themis_cli.schema import steps
from themis_cli.schema.definitions import (
    CollectionDefinition,
    GraphDefinition,
    IndexDefinition,
    NamespaceDefinition,
    SavedForeignKey,
    SchemaDefinition,
)
from themis_cli.schema.errors import SchemaError
from themis_cli.schema.steps import Step

__all__ = ["plan_changes"]


def plan_changes(current: NamespaceDefinition | None, wanted: NamespaceDefinition) -> list[Step]:
    """Plan the change of a namespace, which is None if it does not exist. Raises SchemaError if a model differs."""
    planner = _Planner(current or NamespaceDefinition({}), wanted)
    first = [steps.create_namespace()] if current is None else []
    return [*first, *planner.changes(), *planner.cleanup()]


class _Planner:
    """Yields steps, and tracks the state that they leave."""

    def __init__(self, current: NamespaceDefinition, wanted: NamespaceDefinition) -> None:
        self._wanted = wanted
        self._collections = dict(current.collections)
        self._graphs = dict(current.graphs)

    def changes(self) -> Iterator[Step]:
        collections = self._wanted.collections
        for name, wanted in collections.items():
            yield from self._ensure_collection(name, wanted)
        yield from self._remove_dependents()
        for name, wanted in collections.items():
            # New foreign keys come later: they need the primary keys of their parents, and use the declared indexes.
            linked = [(key.fields, key.references or name) for key in self._collections[name].foreign_keys]
            kept = [key for key in wanted.foreign_keys if (key.fields, key.references or name) in linked]
            yield from self._set_schema(name, wanted.schema, kept)
        for name, wanted in collections.items():
            yield from self._ensure_indexes(name, wanted)
        for name, wanted in collections.items():
            yield from self._set_schema(name, wanted.schema, wanted.foreign_keys)
        for name, graph in self._wanted.graphs.items():
            if name not in self._graphs:
                yield steps.create_graph(name, graph)

    def cleanup(self) -> Iterator[Step]:
        for name in self._wanted.collections:
            yield from (steps.drop_index(name, index.name) for index in self._obsolete_indexes(name))
        obsolete = [name for name in self._collections if name not in self._wanted.collections]
        for position, name in enumerate(obsolete):
            collection = self._collections[name]
            kept = [key for key in collection.foreign_keys if key.references not in obsolete[:position]]
            yield from self._set_schema(name, collection.schema, kept)
        yield from map(steps.drop_collection, obsolete)

    def _ensure_collection(self, name: str, wanted: CollectionDefinition) -> Iterator[Step]:
        current = self._collections.get(name)
        if current is None:
            self._collections[name] = CollectionDefinition(wanted.model)
            yield steps.create_collection(name, wanted)
        elif current.model == wanted.model:
            yield from steps.alter_options(name, current.effective_options, wanted.effective_options)
        else:
            raise SchemaError(
                f"{name} has the model {current.model}, which cannot be changed to {wanted.model}; create a collection "
                "with another name, and copy the documents",
                ("collections", name, "model"),
            )

    def _remove_dependents(self) -> Iterator[Step]:
        for name, graph in list(self._graphs.items()):
            if not self._can_keep_graph(name, graph):
                del self._graphs[name]
                yield steps.drop_graph(name)
        for name, collection in list(self._collections.items()):
            kept = [key for key in collection.foreign_keys if self._can_keep_key(name, key)]
            yield from self._set_schema(name, collection.schema, kept)

    def _can_keep_graph(self, name: str, graph: GraphDefinition) -> bool:
        edges = filter(graph.constrains, self._collections)
        loses_index = any(self._loses_index(one, [end]) for one in edges for end in ("_from", "_to"))
        return graph == self._wanted.graphs.get(name) and not loses_index

    def _can_keep_key(self, child: str, key: SavedForeignKey) -> bool:
        parent = key.references or child
        if parent in self._wanted.collections:
            old, new = self._collections[parent].primary_key, self._wanted.collections[parent].primary_key
            if old != new and (old or len(new) > 1):  # a reference to plain keys also fits a single-column key
                return False
        return not self._loses_index(child, key.fields)

    def _loses_index(self, name: str, fields: list[str]) -> bool:
        used = next((index for index in self._collections[name].indexes if index.supports(fields)), None)
        return name in self._wanted.collections and used in self._conflicting_indexes(name)

    def _set_schema(self, name: str, schema: SchemaDefinition | None, keys: list[SavedForeignKey]) -> Iterator[Step]:
        current, schema = self._collections[name], schema and replace(schema, foreign_keys=keys)
        self._collections[name] = replace(current, schema=schema)
        yield from steps.alter_schema(name, current.schema, schema)

    def _ensure_indexes(self, name: str, wanted: CollectionDefinition) -> Iterator[Step]:
        current, conflicting = self._collections[name], self._conflicting_indexes(name)
        kept = [index for index in current.indexes if index not in conflicting]
        added = [index for index in wanted.indexes if index not in kept]
        self._collections[name] = replace(current, indexes=[*kept, *added])
        yield from (steps.drop_index(name, index.name) for index in conflicting)
        yield from (steps.create_index(name, index) for index in added)

    def _obsolete_indexes(self, name: str) -> list[IndexDefinition]:
        """Return the indexes that are neither declared nor implied by a foreign key."""
        kept, existing = list(self._wanted.collections[name].indexes), self._collections[name].indexes
        names = {index.name for index in kept}
        undeclared = [index for index in existing if index.is_plain and index.name not in names]
        for implied in self._wanted.implied_indexes(name):
            if not any(index.supports(implied.fields) for index in kept):
                kept += [index for index in undeclared if index.supports(implied.fields)][:1]
        return [index for index in existing if index not in kept]

    def _conflicting_indexes(self, name: str) -> list[IndexDefinition]:
        """Return the obsolete indexes that must go early: their name is needed, or a foreign key would use them."""
        names = {index.name for index in self._wanted.collections[name].indexes}
        implied = self._wanted.implied_indexes(name)
        return [
            index
            for index in self._obsolete_indexes(name)
            if index.name in names or any(index.supports(one.fields) for one in implied)
        ]
