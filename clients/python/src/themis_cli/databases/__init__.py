"""Copies a whole database into a namespace: `themis import` with a URL, an SQLite file or a dump.

A source describes itself as a `SourceDatabase`: definitions, rows, and what it has to leave out.

- `postgres` (with `postgres_catalog`, `postgres_scan`, `postgres_types`) and `sqlite` (with `sqlite_catalog`) fill in
  the tables of `relational`, which turns them into definitions. `sql_expressions` translates their expressions.
- `mongodb` and `mongodump` share `mongo_collection`, `mongo_fields`, `mongo_indexes` and `bson_values`.
- `differences` has the reasons why a copy may answer otherwise.
  `earlier_copy` finds the encoding of a copy that the namespace has already.
- `arangodump` adds definitions and graphs to the reader in `themis_cli.files`.

`command` opens the source and runs the steps: `existing` checks the namespace, `target` stages and publishes the
collections as a schema change, and `transfer` loads and compares the rows. `in_place` is the target of an arangodump
that adds to a namespace. `publication` has the changes that follow a load.

Invariants: nothing writes to the source or shows its password. No type is guessed from a value's appearance. Whatever
is not copied is named. A collection has its name only when it has all its rows, or is marked as incomplete.
"""
