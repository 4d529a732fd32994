"""Parses the data modification operations: INSERT, UPDATE, REPLACE, REMOVE and UPSERT."""

from __future__ import annotations

from themis_server.query.parser.clauses import options
from themis_server.query.parser.expressions import expression
from themis_server.query.parser.names import collection
from themis_server.query.parser.token_stream import TokenStream
from themis_server.query.tree import BindCollection, Expression, Insert, Name, Operation, Remove, Update, Upsert


def insert(reader: TokenStream) -> list[Operation]:
    """Parse `INSERT document INTO collection`."""
    at = reader.advance()
    document = expression(reader, before_in=True)
    return [Insert(document=document, collection=_into(reader), options=options(reader), at=at)]


def update(reader: TokenStream) -> list[Operation]:
    """Parse `UPDATE key WITH document IN collection` or `UPDATE document IN collection`, and REPLACE likewise."""
    replaces = reader.kind == "REPLACE"
    at = reader.advance()
    key: Expression | None = None
    document = expression(reader, before_in=True)
    if reader.accept("WITH"):
        key, document = document, expression(reader, before_in=True)
    return [
        Update(key=key, document=document, collection=_into(reader), replaces=replaces, options=options(reader), at=at)
    ]


def remove(reader: TokenStream) -> list[Operation]:
    """Parse `REMOVE key IN collection`."""
    at = reader.advance()
    key = expression(reader, before_in=True)
    return [Remove(key=key, collection=_into(reader), options=options(reader), at=at)]


def upsert(reader: TokenStream) -> list[Operation]:
    """Parse `UPSERT example INSERT document UPDATE document IN collection`, which may also FILTER or REPLACE."""
    at = reader.advance()
    example = where = None
    if reader.accept("FILTER"):
        reader.current_scopes += 1
        where = expression(reader)
        reader.current_scopes -= 1
    else:
        example = expression(reader)
    reader.expect("INSERT", "INSERT and the document to insert")
    inserted = expression(reader)
    replaces = reader.accept("REPLACE")
    if not replaces:
        reader.expect("UPDATE", "UPDATE or REPLACE and the change to an existing document")
    updated = expression(reader, before_in=True)
    return [
        Upsert(
            example=example, where=where, insert=inserted, update=updated, collection=_into(reader), replaces=replaces,
            options=options(reader), at=at,
        )
    ]  # fmt: skip


def _into(reader: TokenStream) -> Name | BindCollection:
    if not reader.accept("INTO"):
        reader.expect("IN", "INTO or IN, and a collection")
    return collection(reader)
