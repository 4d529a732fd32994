"""The questions of `differential` in SQL and in MongoDB's language."""

from __future__ import annotations

import sqlite3
from collections.abc import Sequence
from typing import Any

import psycopg
import pymongo

from clients.python.tests.databases.differential import OPERATORS, TABLES, ColumnType, Constrained, Row, Tests


class SqlSource:
    """PostgreSQL or SQLite, on a connection that commits each statement."""

    def __init__(self, connection: Any) -> None:
        self._connection, self._is_sqlite = connection, isinstance(connection, sqlite3.Connection)
        self._casts: dict[str, str] = {}

    def create(self, types: Sequence[ColumnType], constrained: Sequence[Constrained]) -> None:
        columns = "".join(f", {one.name} {one.declaration}" for one in types)
        script = [f"CREATE TABLE {table} (id int PRIMARY KEY{columns})" for table in (*TABLES, "distinct_values")]
        for one in types:
            script.append(f"CREATE INDEX by_{one.name} ON indexed ({one.name})")
            script.append(f"CREATE UNIQUE INDEX one_{one.name} ON distinct_values ({one.name})")
            self._casts[one.name] = one.declaration.partition(" COLLATE")[0]
        script += [one.definition.format(one.name) for one in constrained]
        (self._connection.executescript if self._is_sqlite else self._connection.execute)("; ".join(script))

    def select(self, table: str, type_: ColumnType, tests: Tests) -> list[int]:
        where = " AND ".join(f"{type_.name} {sign.replace('==', '=')} {self._mark(type_.name)}" for sign, _ in tests)
        bounds = [type_.bound(bound) for _, bound in tests]
        return [id_ for (id_,) in self._rows(f"SELECT id FROM {table} WHERE {where} ORDER BY id", bounds)]

    def order(self, table: str, type_: ColumnType, *, descending: bool) -> list[int]:
        direction = "DESC NULLS LAST" if descending else "NULLS FIRST"
        return [id_ for (id_,) in self._rows(f"SELECT id FROM {table} ORDER BY {type_.name} {direction}, id")]

    def groups(self, table: str, type_: ColumnType, *, by_month: bool) -> list[list[int]]:
        month = f"substr({type_.name}, 1, 7)" if self._is_sqlite else f"date_trunc('month', {type_.name})"
        rest = f"WHERE {type_.name} IS NOT NULL GROUP BY {month if by_month else type_.name} ORDER BY 1"
        return self._rows(f"SELECT min(id), count(*) FROM {table} {rest}")

    def join(self, outer: str, inner: str, type_: ColumnType) -> list[list[int]]:
        return self._rows(f"SELECT r.id, s.id FROM {outer} r JOIN {inner} s USING ({type_.name}) ORDER BY 1, 2")

    def write(self, action: str, table: str, row: Row) -> bool:
        names, marks = ", ".join(row), ", ".join(map(self._mark, row))
        sql = {
            "insert": f"INSERT INTO {table} ({names}) VALUES ({marks})",
            "update": f"UPDATE {table} SET ({names}) = ({marks}) WHERE id = {row['id']}",
            "delete": f"DELETE FROM {table} WHERE id = {row['id']}",
        }[action]
        try:
            self._connection.execute(sql, [] if action == "delete" else list(row.values()))
        except (sqlite3.IntegrityError, psycopg.IntegrityError, psycopg.DataError):
            return False
        return True

    def _mark(self, column: str) -> str:
        return "?" if self._is_sqlite else f"%s::{self._casts[column]}" if column in self._casts else "%s"

    def _rows(self, sql: str, parameters: Sequence[Any] = ()) -> list[list[Any]]:
        return list(map(list, self._connection.execute(sql, parameters)))


class MongoSource:
    """A database of MongoDB. The `definition` of a constrained collection has the arguments of its unique index."""

    def __init__(self, database: Any) -> None:
        self._database = database

    def create(self, types: Sequence[ColumnType], constrained: Sequence[Constrained]) -> None:
        for one in types:
            self._database.indexed.create_index(one.name)
            self._database.distinct_values.create_index(one.name, name=f"one_{one.name}", unique=True, sparse=True)
        for one in constrained:
            self._database[one.name].create_index(**one.definition, name="one", unique=True)

    def select(self, table: str, type_: ColumnType, tests: Tests) -> list[int]:
        wanted = {OPERATORS[sign]: type_.bound(bound) for sign, bound in tests}
        return [row["id"] for row in self._database[table].find({type_.name: {**wanted, "$nin": [None]}}).sort("id")]

    def order(self, table: str, type_: ColumnType, *, descending: bool) -> list[int]:
        rows = self._database[table].find().sort([(type_.name, -1 if descending else 1), ("id", 1)])
        return [row["id"] for row in rows]

    def groups(self, table: str, type_: ColumnType, *, by_month: bool) -> list[list[int]]:
        value = f"${type_.name}"
        key = {"year": {"$year": value}, "month": {"$month": value}} if by_month else value
        rows = self._present(table, type_, {"$group": {"_id": key, "id": {"$min": "$id"}, "n": {"$sum": 1}}})
        return sorted([row["id"], row["n"]] for row in rows)

    def join(self, outer: str, inner: str, type_: ColumnType) -> list[list[int]]:
        lookup = {"from": inner, "localField": type_.name, "foreignField": type_.name, "as": "found"}
        rows = self._present(outer, type_, {"$lookup": lookup})
        return sorted([row["id"], other["id"]] for row in rows for other in row["found"])

    def write(self, action: str, table: str, row: Row) -> bool:
        collection = self._database[table]
        try:
            if action == "insert":
                collection.insert_one(dict(row))
            elif action == "update":
                collection.replace_one({"id": row["id"]}, row)
            else:
                collection.delete_one({"id": row["id"]})
        except pymongo.errors.DuplicateKeyError:
            return False
        return True

    def _present(self, table: str, type_: ColumnType, stage: Row) -> Any:
        return self._database[table].aggregate([{"$match": {type_.name: {"$ne": None}}}, stage])
