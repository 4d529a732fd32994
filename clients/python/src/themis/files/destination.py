"""Where the rows of a file go: the collection, and the columns that name its documents."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple, cast

import msgspec

from themis import AlreadyExists, NotFound, ThemisClient
from themis._generated.models import Collection, Model
from themis.files.definition import Definition, model_of, schema_of_collection
from themis.files.guessing import schema_of
from themis.files.keys import Ends, Keys
from themis.files.opening import Input
from themis.files.piece import Piece, Rows
from themis.files.trouble import Unreadable
from themis.files.wishes import column_called

__all__ = ["Destination", "Naming", "destination_for"]

_BYTES_PER_ROW: Final = 100


class Naming(NamedTuple):
    """The columns that name documents and the ends of edges, as the file spells them."""

    key: list[str]
    edge: list[str]

    @classmethod
    def of(cls, rows: Rows, key: Iterable[str], edge: Iterable[str]) -> Naming:
        """The columns that a user means; raises Unreadable."""
        columns = [member.name for member in rows.members]
        return cls([column_called(name, columns) for name in key], [_end(name, columns) for name in edge])

    def keys(self, rows: Rows, source: Input, destination: Destination | None = None) -> Keys:
        """What names the documents, in one pass over a file."""
        count = rows.count or source.path.stat().st_size // _BYTES_PER_ROW
        if destination is None:
            return Keys(self.key, count)
        return Keys(self.key, count, primary_key=destination.primary_key, has_points=destination.model == "timeseries")

    def ends(self) -> Ends | None:
        """What makes edges of them, if they are to be."""
        return Ends(self.edge) if self.edge else None


class Destination(NamedTuple):
    """A collection that is ready for rows.

    Attributes:
        is_new: Whether it was made for them.
        definition: That of the exported collection, if it applies to a new one.
        notes: What a user should know before rows are stored.
    """

    collection: Collection
    is_new: bool
    primary_key: list[str]
    definition: Definition | None
    notes: list[str]

    @property
    def model(self) -> Model:
        """The model of the collection."""
        return cast(Model, self.collection.model)


def destination_for(
    client: ThemisClient,
    name: str,
    rows: Rows | None,
    naming: Naming,
    *,
    model: Model | None = None,
    table: bool = False,
    definition: Definition | None = None,
) -> Destination:
    """The collection, which is made if there is none; raises Unreadable.

    A new one has the model that is named, else that of the definition, else the one that the rows suggest.
    """
    notes: list[str] = []
    if definition is not None and (naming.key or naming.edge or table or model not in (None, definition.model)):
        notes.append("the definition of the exported collection is not used, as the options describe another")
        definition = None
    first = [] if rows is None else next(rows.pieces(), Piece([], [], [])).documents
    suggested = model_of(first)
    usual: Model = "graph" if naming.edge else "relational" if table else suggested
    collection, is_new = _collection(client, name, definition or Definition(model or usual))
    if table and rows is not None:
        _make_table(client, collection.name, rows, naming.key, is_new=is_new)
    if suggested != "document" and collection.model not in (suggested, model, definition and definition.model):
        what = "edges" if suggested == "graph" else "points"
        notes.append(f"its {what} are stored as plain documents, as {name} is of model {collection.model}")
    elif collection.model == "timeseries" and suggested != "timeseries" and definition is None:
        notes.append("its rows are stored as documents: points have the columns _time, tags.NAME and fields.NAME")
    schema = definition.schema if is_new and definition else schema_of_collection(client, collection.name)
    return Destination(collection, is_new, schema.primary_key if schema else [], definition, notes)


def _end(name: str, columns: Sequence[str]) -> str:
    """An end of edges as `--edge` names it: a column, which may have a collection before it."""
    collection, slash, column = name.rpartition("/")
    return f"{collection}{slash}{column_called(column, columns)}"


def _collection(client: ThemisClient, name: str, definition: Definition) -> tuple[Collection, bool]:
    """The collection, which is made if there is none, and whether it was."""
    try:
        return client.get_collection(name), False
    except NotFound:
        try:
            return client.create_collection(name, definition.model, **msgspec.to_builtins(definition.options)), True
        except AlreadyExists:  # somebody was quicker
            return client.get_collection(name), False


def _make_table(client: ThemisClient, name: str, rows: Rows, key: list[str], *, is_new: bool) -> None:
    """Give a new collection a schema; another one has to have one."""
    if is_new:
        one = key[0] if len(key) == 1 else None  # only this is written as a primary key is
        client.set_schema(name, schema_of(rows.members, one), primary_key=None if one is None else [one])
        return
    try:
        client.get_schema(name)
    except NotFound:
        raise Unreadable(f"{name} is there already, and is no table: load it without --table") from None
