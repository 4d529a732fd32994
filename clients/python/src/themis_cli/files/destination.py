"""Resolves the destination of an import: the collection, and the columns that supply keys and edge endpoints."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from typing import Final, NamedTuple, cast

import msgspec

from themis import AlreadyExists, CollectionNotFound, NamespaceNotFound, NotFound, ThemisClient
from themis._generated.models import Collection, Model
from themis_cli.files.constraints import Constraints
from themis_cli.files.definition import Sidecar, infer_model
from themis_cli.files.errors import FileError
from themis_cli.files.identity import identity_of
from themis_cli.files.import_options import find_column
from themis_cli.files.keys import EdgeBuilder, FileIdentity, KeyExtractor, no_identity
from themis_cli.files.loading import Batch, build_batch
from themis_cli.files.reader import RowChunk, RowReader
from themis_cli.files.records import TypedTableReader
from themis_cli.files.schema_inference import infer_schema
from themis_cli.files.source import InputFile
from themis_cli.files.timestamps import TimestampEncoder
from themis_cli.schema.definitions import CollectionDefinition, SchemaDefinition, fetch_schema, set_schema

__all__ = ["Destination", "KeyColumns", "prepare_destination"]

_BYTES_PER_ROW: Final = 100
_STORED_SHARE_MIN: Final = 0.9
"""Of the first rows of a file that was imported before. The others were rejected, or have been deleted."""


class KeyColumns(NamedTuple):
    """The key columns and the edge endpoint columns, spelled as in the file."""

    key: list[str]
    edge: list[str]
    is_primary: bool = False
    """Whether the key columns must be the primary key."""

    @classmethod
    def resolve(cls, rows: RowReader, key: Iterable[str], edge: Iterable[str]) -> KeyColumns:
        """Match the user's column names to those of the file. Raises FileError."""
        columns = [member.name for member in rows.columns]
        found: list[str] = []
        for name in key:
            if (column := find_column(name, columns)) in found:
                raise FileError(f"The key has the column {column} twice. Name it once.")
            found.append(column)
        return cls(found, [_resolve_endpoint(name, columns) for name in edge])

    def batches(self, rows: RowReader, source: InputFile, destination: Destination | None = None) -> Iterator[Batch]:
        """Read a file once, and yield its documents with their keys. A preview has no destination."""
        is_identified = destination is not None and not destination.has_earlier_keys
        keys = KeyExtractor(
            self.key,
            rows.count or source.size // _BYTES_PER_ROW,
            identity_of(source, rows) if is_identified else no_identity,
            primary_key=() if destination is None else destination.primary_key,
            has_points=destination is not None and destination.model == "timeseries",
        )
        edges, timestamps = self.edge_builder(), TimestampEncoder(rows)
        for chunk in rows.chunks() if destination is None else destination.chunks(rows):
            yield build_batch(chunk, keys, edges, timestamps)

    def edge_builder(self) -> EdgeBuilder | None:
        """Create the edge builder, if the rows are imported as edges."""
        return EdgeBuilder(self.edge) if self.edge else None


class Destination(NamedTuple):
    """The collection that an import writes to.

    Attributes:
        is_new: Whether the import created it.
        definition: The definition of the exported collection, if it applies to a new one.
        notes: Remarks to show before rows are stored.
        is_repeatable: Whether a row that is stored again gets the same key.
        has_earlier_keys: Whether it has the file's rows under the keys of a release before 0.8.
    """

    collection: Collection
    is_new: bool
    primary_key: list[str]
    definition: Sidecar | None
    notes: list[str]
    constraints: Constraints
    is_repeatable: bool = True
    has_earlier_keys: bool = False

    @property
    def model(self) -> Model:
        """The model of the collection."""
        return cast(Model, self.collection.model)

    def chunks(self, rows: RowReader) -> Iterator[RowChunk]:
        """Yield the rows of a file. An empty cell of an export is null where it cannot be a missing attribute."""
        known = {*self.constraints.nullable, *(self.definition.null_columns if self.definition else ())}
        nulls = [name for name in rows.names if name in known] if isinstance(rows, TypedTableReader) else []
        for chunk in rows.chunks():
            for name in nulls:
                for document in chunk.documents:
                    document.setdefault(name, None)
            yield chunk


def prepare_destination(
    client: ThemisClient,
    name: str,
    rows: RowReader | None,
    key_columns: KeyColumns,
    *,
    model: Model | None = None,
    table: bool = False,
    definition: Sidecar | None = None,
    stage: Callable[[CollectionDefinition], str | None] | None = None,
) -> Destination:
    """Return the destination, creating the collection if needed. Raises FileError.

    A new collection gets the explicit model, else that of the definition, else the one inferred from the rows.
    `stage` may create a collection to use in its place, which is to get the given schema, and return the name.
    """
    notes: list[str] = []
    if definition is not None and (
        key_columns.key or key_columns.edge or table or model not in (None, definition.model)
    ):
        notes.append("the exported collection definition is ignored because it conflicts with the options")
        definition = None
    first = [] if rows is None else next(rows.chunks(), RowChunk([], [], [])).documents
    suggested = infer_model(first)
    default_model: Model = "graph" if key_columns.edge else "relational" if table else suggested
    wanted = definition or Sidecar(model or default_model)
    schema = _schema_of_options(rows, key_columns, table=table)
    _refuse_undeclared(client, name)
    if staging_name := stage and stage(CollectionDefinition(wanted.model, wanted.options, schema)):
        collection, is_new = client.get_collection(staging_name), True
    else:
        collection, is_new = _ensure_collection(client, name, wanted)
        if is_new and schema is not None:
            set_schema(client, name, schema)
        elif table and rows is not None and fetch_schema(client, name) is None:
            raise FileError(f"{name} already exists and is not a table: import without --table")
    if suggested != "document" and collection.model not in (suggested, model, definition and definition.model):
        what = "edges" if suggested == "graph" else "points"
        notes.append(f"its {what} are stored as plain documents because {name} has model {collection.model}")
    elif collection.model == "timeseries" and suggested != "timeseries" and definition is None:
        notes.append("its rows are stored as documents: points need the columns _time, tags.NAME and fields.NAME")
    constraints = Constraints.fetch(client, collection.name)
    if lacking := [one for one in constraints.generated_key if any(row.get(one) is None for row in first)]:
        notes.append(f"its rows lack {lacking[0]}, so they get new keys: importing it again stores them twice")
    primary_key = ((schema or wanted.schema or constraints) if is_new else constraints).primary_key
    if key_columns.is_primary and key_columns.key != list(primary_key):
        found = f"with the primary key ({', '.join(primary_key)})" if primary_key else "without a primary key"
        raise FileError(f"{name} already exists {found}: import into a new collection, or without --primary-key")
    destination = Destination(collection, is_new, list(primary_key), definition, notes, constraints, not lacking)
    if rows is None or is_new or key_columns.key or not _has_earlier_keys(client, destination, rows, key_columns):
        return destination
    notes.append(f"{name} has its rows from an import before release 0.8, so they keep their keys")
    return destination._replace(has_earlier_keys=True)


def _has_earlier_keys(client: ThemisClient, destination: Destination, rows: RowReader, columns: KeyColumns) -> bool:
    """Whether the first rows without keys are stored under those that are derived from nothing but the rows."""

    def first_keys(identity: FileIdentity) -> frozenset[str]:
        chunk = next(destination.chunks(rows), RowChunk([], [], []))
        has_points = destination.model == "timeseries"
        keys = KeyExtractor([], len(chunk.rows), identity, primary_key=destination.primary_key, has_points=has_points)
        return build_batch(chunk, keys, columns.edge_builder(), TimestampEncoder(rows)).keys

    if not (derived := sorted(first_keys(no_identity) - first_keys(lambda: b"any file"))):
        return False
    found = client.batch_get(destination.model, destination.collection.name, derived)
    return sum(found[at] is not None for at in range(len(derived))) >= _STORED_SHARE_MIN * len(derived)


def _resolve_endpoint(name: str, columns: Sequence[str]) -> str:
    """Resolve an `--edge` argument: a column name, optionally prefixed with a collection."""
    collection, slash, column = name.rpartition("/")
    return f"{collection}{slash}{find_column(column, columns)}"


def _refuse_undeclared(client: ThemisClient, name: str) -> None:
    """Raise the server's error, which has the nearest name, if a managed namespace lacks a collection."""
    try:
        client.get_collection(name)
    except CollectionNotFound:
        with suppress(CollectionNotFound):
            client.count_collection(name)
    except NamespaceNotFound:
        pass


def _ensure_collection(client: ThemisClient, name: str, definition: Sidecar) -> tuple[Collection, bool]:
    """Get or create the collection, and return whether it was created."""
    try:
        return client.get_collection(name), False
    except NotFound:
        try:
            return client.create_collection(name, definition.model, **msgspec.to_builtins(definition.options)), True
        except AlreadyExists:  # created concurrently
            return client.get_collection(name), False


def _schema_of_options(rows: RowReader | None, columns: KeyColumns, *, table: bool) -> SchemaDefinition | None:
    """Return the schema that `--table` or `--primary-key` gives a new collection."""
    if table and rows is not None:
        # Only a single-column --key is encoded like a primary key.
        key = columns.key if columns.is_primary or len(columns.key) == 1 else []
        return SchemaDefinition(infer_schema(rows.columns, key), key)
    return SchemaDefinition({}, columns.key) if columns.is_primary else None
