"""Describes an arangodump: its collections with their indexes and schemas, and its named graphs."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any, Final, NoReturn

import msgspec
from msgspec.structs import replace

from themis._generated.models import EdgeDefinition
from themis_cli.databases.source import Rows, SourceDatabase, SourceOptions, SourceTable, valid_names
from themis_cli.files.arangodump import DumpCollection, DumpReader, read_dump_collections
from themis_cli.files.errors import AmbiguousInputError, FileError
from themis_cli.files.reader import KEY, RejectedRow
from themis_cli.files.source import InputFile
from themis_cli.schema.definitions import CollectionDefinition, GraphDefinition, IndexDefinition, SchemaDefinition

__all__ = ["describe_arangodump"]

_GRAPHS: Final = "_graphs"
_EDGE_INDEXES: Final = [{"type": "persistent", "name": end, "fields": [f"_{end}"]} for end in ("from", "to")]


class _Graph(msgspec.Struct, rename="camel"):
    name: str = msgspec.field(name=KEY)
    edge_definitions: list[dict[str, Any]] = []
    orphan_collections: list[str] = []


def describe_arangodump(folder: Path, options: SourceOptions) -> SourceDatabase:
    """Read the metadata of a dump. Raises FileError."""
    database = SourceDatabase(str(folder.resolve()))
    dumped = list(read_dump_collections(folder))
    try:
        for at, name in database.select([one.name for one in dumped], options.collections).items():
            if name != dumped[at].name:  # edges would still have the old name
                raise FileError(f"{dumped[at].name} is no valid collection name: rename it to {name}, and dump again")
            if not dumped[at].files:
                database.notes.append(f"{name} has no data file in the dump, so it brings no documents")
            definition = _define(dumped[at], database.omissions)
            database.tables.append(SourceTable(name, definition, partial(_rows, dumped[at].files)))
        if not options.collections:
            _add_system_objects(folder, database)
    except (KeyError, TypeError, msgspec.DecodeError) as error:
        raise FileError(f"{folder} has an invalid index, schema or graph: {error!r}. Dump it again") from None
    return database


def _add_system_objects(folder: Path, database: SourceDatabase) -> None:
    system = {one.name: one for one in read_dump_collections(folder, system=True)}
    views = sorted(folder.glob("*.view.json"))
    database.omissions += [f"view {path.name.removesuffix('.view.json')}" for path in views]
    if _GRAPHS in system:
        graphs = [msgspec.convert(row, _Graph) for row in _rows(system.pop(_GRAPHS).files)]
        for name, graph in zip(valid_names([graph.name for graph in graphs]), graphs, strict=True):
            _add_graph(name, graph, database)
    elif any(table.definition.model == "graph" for table in database.tables):
        database.omissions.append("named graphs, if any: arangodump saves them with --include-system-collections")
    database.omissions += [f"system collection {name}" for name, one in system.items() if any(_rows(one.files))]


def _add_graph(name: str, graph: _Graph, database: SourceDatabase) -> None:
    edges = [
        EdgeDefinition(collection=one["collection"], from_=one["from"], to=one["to"]) for one in graph.edge_definitions
    ]
    members = {
        *graph.orphan_collections,
        *(member for one in edges for member in (one.collection, *one.from_, *one.to)),
    }
    if missing := members - {table.name for table in database.tables}:
        database.omissions.append(f"graph {graph.name}: the dump lacks its collection {min(missing)}")
        return
    if name != graph.name:
        database.notes.append(f"{graph.name} becomes the graph {name}")
    database.graphs[name] = GraphDefinition(edges, graph.orphan_collections)


def _define(dumped: DumpCollection, omissions: list[str]) -> CollectionDefinition:
    parameters, schema = dumped.structure.parameters, None
    if parameters.schema and parameters.schema.get("level") == "none":
        omissions.append(f"schema of {dumped.name}, which is switched off")
    elif parameters.schema:
        schema = SchemaDefinition(parameters.schema["rule"])
    omissions += [f"computed value {one['name']} of {dumped.name}" for one in parameters.computed_values or ()]
    if (generator := parameters.key_options.get("type", "uuid")) not in ("traditional", "uuid"):
        omissions.append(f"key generator {generator} of {dumped.name}: new keys are random")
    listed = [index for index in dumped.structure.indexes if index["type"] not in ("primary", "edge")]
    listed += _EDGE_INDEXES if dumped.model == "graph" else []
    indexes: list[IndexDefinition] = []
    for name, index in zip(valid_names([one.get("name", one["type"]) for one in listed]), listed, strict=True):
        if (definition := _index(name, index)) is None:
            omissions.append(f"{index['type']} index {name} of {dumped.name}: it has no equivalent")
        elif all(replace(other, name=name) != definition for other in indexes):
            indexes.append(definition)
    return CollectionDefinition(dumped.model, schema=schema, indexes=indexes)


def _index(name: str, index: Mapping[str, Any]) -> IndexDefinition | None:
    kind, fields = index["type"], index.get("fields", [])
    if kind in ("persistent", "hash", "skiplist"):
        unique, sparse = index.get("unique", False), index.get("sparse", False)
        return IndexDefinition(
            name, "persistent", fields, sparse, stored=index.get("storedValues") or None, unique=unique
        )
    if kind == "ttl":
        return IndexDefinition(name, "ttl", fields, expire_after_s=int(index["expireAfter"]))
    # Without geoJson, a single field is [latitude, longitude], which would be read the other way around.
    if kind in ("geo", "geo1", "geo2") and (len(fields) == 2 or index.get("geoJson")):
        return IndexDefinition(name, "geo", fields)
    if kind == "vector":
        return IndexDefinition(name, "vector", fields, dimensions=index["params"]["dimension"])
    return None


def _rows(files: Sequence[Path]) -> Rows:
    for path in files:
        for chunk in DumpReader(InputFile(path), _refuse).chunks():
            yield from chunk.rejects
            for row, document in zip(chunk.rows, chunk.documents, strict=True):
                document.pop("_id", None)
                document.pop("_rev", None)
                yield document if isinstance(document.get(KEY), str) else RejectedRow(row, "it has no _key", document)


def _refuse(error: AmbiguousInputError) -> NoReturn:
    raise error
