"""Reads the constraints of an SQLite table: from pragmas, and from its statements where no pragma has them."""

from __future__ import annotations

import sqlite3
from collections.abc import Mapping, Sequence
from itertools import groupby, pairwise

import sqlglot
from sqlglot.errors import TokenError

from themis_cli.databases.relational import Check, ForeignKey, Index, Table, quote

__all__ = ["add_checks", "add_foreign_keys", "add_indexes", "primary_key", "tokenize"]


def tokenize(sql: str) -> list[str]:
    """Split a statement into tokens as it spells them, without comments. Raises sqlite3.Error."""
    closed = f"{sql} /**/"  # SQLite lets a comment stay open
    try:
        return [sql[token.start : token.end + 1] for token in sqlglot.tokenize(closed, dialect="sqlite")]
    except TokenError as error:
        raise sqlite3.DatabaseError(error) from None


def primary_key(connection: sqlite3.Connection, name: str) -> list[str]:
    """Return the columns of a table's primary key."""
    return [row[0] for row in connection.execute("SELECT name FROM pragma_table_info(?) WHERE pk ORDER BY pk", [name])]


def add_checks(table: Table, statement: str, omissions: list[str]) -> None:
    """Add the checks and collations of a CREATE TABLE, which lists its columns before its other constraints."""
    tokens = tokenize(statement)
    for column, definition in zip(table.columns.values(), _split_list(tokens, tokens.index("("))[0], strict=False):
        collation = dict(pairwise(token.upper().strip('"') for token in definition)).get("COLLATE", "BINARY")
        column.ignores_case = collation == "NOCASE"
        if collation not in ("BINARY", "NOCASE"):
            column.kind = ""
            omissions.append(f"collation {collation} of {table.name}.{column.name}")
    for at, token in enumerate(tokens):
        if token.upper() == "CHECK":
            name = tokens[at - 1].strip("\"`[]'") if tokens[at - 2].upper() == "CONSTRAINT" else "check"
            table.checks.append(Check(name, " ".join(_split_list(tokens, at + 1)[0][0])))
        elif token.upper() == "ON" and tokens[at + 1].upper() == "CONFLICT":
            omissions.append(f"ON CONFLICT {tokens[at + 2]} of {table.name}")


def add_indexes(table: Table, connection: sqlite3.Connection, name: str) -> None:
    """Add the indexes and unique constraints."""
    listed = """SELECT i.name, i."unique", origin, m.sql FROM pragma_index_list(?) i
        LEFT JOIN sqlite_master m ON m.name = i.name AND m.type = 'index' ORDER BY i.name"""
    for index, is_unique, origin, statement in connection.execute(listed, [name]).fetchall():
        columns = connection.execute(
            "SELECT name, upper(coll) FROM pragma_index_xinfo(?) WHERE key", [index]
        ).fetchall()
        tokens = tokenize(statement or "()")
        expressions, end = _split_list(tokens, tokens.index("("))
        keys: list[str] = []
        for at, (column, collation) in enumerate(columns):
            if column is None:
                keys.append(" ".join(token for token in expressions[at] if token.upper() not in ("ASC", "DESC")))
            elif not is_unique or collation == ("NOCASE" if table.columns[column].ignores_case else "BINARY"):
                keys.append(quote(column))
            else:
                keys.append(f"lower({quote(column)})" if collation == "NOCASE" else f"{column} COLLATE {collation}")
        if origin == "pk" and keys == list(map(quote, table.primary_key)):  # it has no collation of its own
            continue
        own_name = index if statement else "_".join([*(column for column, _ in columns), "key"])
        table.indexes.append(Index(own_name, keys, bool(is_unique), " ".join(tokens[end + 1 :]) or None))


def add_foreign_keys(
    tables: Mapping[str, Table], connection: sqlite3.Connection, name: str, omissions: list[str]
) -> None:
    """Add the foreign keys that hold. SQLite enforces them only on request, and ignores the case of names."""
    table, parents = tables[name], {source.lower(): table for source, table in tables.items()}
    listed = 'SELECT id, "table", on_delete, on_update, "from", "to" FROM pragma_foreign_key_list(?) ORDER BY id, seq'
    rows = connection.execute(listed, [name]).fetchall()
    for (_, parent_name, on_delete, on_update), group in groupby(rows, lambda row: row[:4]):
        columns, referenced = map(list[str], zip(*(row[4:] for row in group), strict=True))
        parent = parents.get(parent_name.lower())
        spellings = {column.lower(): column for column in parent.columns} if parent else {}
        if all(referenced):
            referenced = [spellings.get(column.lower(), column) for column in referenced]
        else:
            referenced = primary_key(connection, parent_name)
        key = ForeignKey("_".join(["fk", *columns]), columns, parent, referenced, on_delete, on_update)
        is_checkable = parent is not None and len(referenced) == len(columns) and {*referenced} == {*parent.primary_key}
        if is_checkable and (orphans := _count_orphans(connection, name, parent_name, key)):
            omissions.append(f"foreign key {key.name} of {table.name}: {orphans:,} of its rows have no parent")
        else:
            table.foreign_keys.append(key)


def _count_orphans(connection: sqlite3.Connection, child: str, parent: str, key: ForeignKey) -> int:
    pairs = zip(key.referenced, key.columns, strict=True)
    join = " AND ".join(f"p.{quote(referenced)} = +c.{quote(column)}" for referenced, column in pairs)
    refers = " AND ".join(f"c.{quote(column)} IS NOT NULL" for column in key.columns)
    orphans = f"{quote(child)} c WHERE {refers} AND NOT EXISTS (SELECT 1 FROM {quote(parent)} p WHERE {join})"
    return int(connection.execute(f"SELECT count(*) FROM {orphans}").fetchone()[0])


def _split_list(tokens: Sequence[str], start: int) -> tuple[list[list[str]], int]:
    """Split the list in the parentheses that open at `start`. Also returns the position after them."""
    items: list[list[str]] = [[]]
    depth, at = 0, start + 1
    while depth or tokens[at] != ")":
        depth += (tokens[at] == "(") - (tokens[at] == ")")
        if tokens[at] == "," and not depth:
            items.append([])
        else:
            items[-1].append(tokens[at])
        at += 1
    return items, at + 1
