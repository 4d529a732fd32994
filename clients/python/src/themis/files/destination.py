"""Where the rows of a file go: the collection, and the columns that name its documents."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from themis import AlreadyExists, NotFound, ThemisClient
from themis._generated.models import Collection, Model
from themis.files.guessing import schema_of
from themis.files.keys import Ends, Keys
from themis.files.opening import Input
from themis.files.piece import Rows
from themis.files.trouble import Unreadable
from themis.files.wishes import column_called

__all__ = ["Naming", "collection_for", "usual_model"]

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

    def keys(self, rows: Rows, source: Input) -> Keys:
        """What names the documents, in one pass over a file."""
        return Keys(self.key, rows.count or source.path.stat().st_size // _BYTES_PER_ROW)

    def ends(self) -> Ends | None:
        """What makes edges of them, if they are to be."""
        return Ends(self.edge) if self.edge else None


def usual_model(*, edges: bool, table: bool) -> Model:
    """The model of a new collection, if nobody names one."""
    return "graph" if edges else "relational" if table else "document"


def collection_for(
    client: ThemisClient, name: str, model: Model, rows: Rows, key: list[str], *, table: bool
) -> Collection:
    """The collection, which is made if there is none, as a table if that is wished; raises Unreadable."""
    collection, is_new = _collection(client, name, model)
    if table:
        _make_table(client, collection.name, rows, key, is_new=is_new)
    return collection


def _end(name: str, columns: Sequence[str]) -> str:
    """An end of edges as `--edge` names it: a column, which may have a collection before it."""
    collection, slash, column = name.rpartition("/")
    return f"{collection}{slash}{column_called(column, columns)}"


def _collection(client: ThemisClient, name: str, model: Model) -> tuple[Collection, bool]:
    """The collection, which is made if there is none, and whether it was."""
    try:
        return client.get_collection(name), False
    except NotFound:
        try:
            return client.create_collection(name, model), True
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
