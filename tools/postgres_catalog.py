"""Records what the catalog of the PostgreSQL port has in common with every PostgreSQL 15.

That is the columns of the catalog's own tables, and the built-in objects that clients know by their oids.
Run `python -m tools.postgres_catalog`.
"""

from __future__ import annotations

import json
import tempfile
import textwrap
from pathlib import Path
from typing import Any, Final

import psycopg

from benchmarks.peers import postgres
from tools import tree

FILE: Final = tree.ROOT / "server/src/themis_server/sql/engine/postgres/catalog/builtin.json"
NAMES_FILE: Final = FILE.parents[1] / "compiler/builtin_names.txt"

_RELATIONS: Final = """
    SELECT c.oid, c.relnamespace::regnamespace::text, c.relname, c.relkind, c.relisshared,
        json_agg(json_build_array(a.attname, a.atttypid::bigint, a.attnotnull) ORDER BY a.attnum)
    FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0
    WHERE c.relkind IN ('r', 'v') AND c.oid < 16384 AND c.relname !~ '^_|^pg_statistic_ext_data$'
    GROUP BY c.oid ORDER BY c.oid
"""
_TYPES: Final = "oid < 16384 AND typtype <> 'c' AND typelem NOT IN (SELECT reltype FROM pg_class WHERE reltype <> 0)"
_OF_TYPES: Final = "typinput, typoutput, typreceive, typsend, typmodin, typmodout, typanalyze, typsubscript"
_CLASSES: Final = "opcmethod = 403 AND opcdefault"
_CONDITIONS: Final = {
    "pg_am": "amname IN ('heap', 'btree')",
    "pg_collation": "collname IN ('default', 'C', 'POSIX', 'ucs_basic')",
    "pg_language": "lanname IN ('internal', 'c', 'sql')",
    "pg_namespace": "nspname IN ('pg_catalog', 'information_schema', 'public')",
    "pg_opclass": _CLASSES,
    "pg_opfamily": f"oid IN (SELECT opcfamily FROM pg_opclass WHERE {_CLASSES})",
    "pg_proc": f"oid IN (SELECT unnest(ARRAY[{_OF_TYPES}]) FROM pg_type UNION SELECT amhandler FROM pg_am"
    " WHERE amname IN ('heap', 'btree') UNION SELECT lanvalidator FROM pg_language WHERE oid < 100"
    " UNION SELECT unnest(ARRAY[rngcanonical, rngsubdiff]) FROM pg_range)",
    "pg_range": "true",
    "pg_tablespace": "true",
    "pg_type": _TYPES,
}
_COLUMNS: Final = """
    SELECT attname, atttypid::regtype::text FROM pg_attribute
    WHERE attrelid = %s::regclass AND attnum > 0 AND attname !~ 'owner$|acl$|^typdefault' ORDER BY attnum
"""
_NAMES: Final = f"""
    SELECT proname || '()' FROM pg_proc WHERE NOT 'internal'::regtype = ANY (proargtypes)
        AND obj_description(oid) !~ '^(implementation of|I/O|aggregate|hash|less-equal-greater|window RANGE|for use by)'
    UNION SELECT typname::text FROM pg_type WHERE {_TYPES} AND typname !~ '^_' ORDER BY 1
"""
_AS_NUMBERS: Final = {"regproc": "{}::oid", "oidvector": "string_to_array({}::text, ' ')::oid[]"}


def recorded(connection: psycopg.Connection[Any]) -> str:
    """Return the text of the file for a server."""
    parts = {
        "relations": connection.execute(_RELATIONS).fetchall(),
        "keywords": connection.execute("SELECT word, catcode, barelabel FROM pg_get_keywords()").fetchall(),
    }
    for table, condition in _CONDITIONS.items():
        columns = dict(connection.execute(_COLUMNS, [table]).fetchall())
        values = ", ".join([_AS_NUMBERS.get(kind, "{}").format(name) for name, kind in columns.items()])
        rows = connection.execute(f"SELECT {values} FROM {table} WHERE {condition} ORDER BY 1").fetchall()
        parts[table] = [tuple(columns), *rows]
    lines = {name: ",\n".join([json.dumps(row, separators=(",", ":")) for row in rows]) for name, rows in parts.items()}
    return "{\n" + ",\n".join([f'"{name}": [\n{text}\n]' for name, text in lines.items()]) + "\n}\n"


def recorded_names(connection: psycopg.Connection[Any]) -> str:
    """Return the names of the types, and of the functions that statements call."""
    return textwrap.fill(" ".join([name for (name,) in connection.execute(_NAMES.encode())]), 120) + "\n"


def main() -> None:
    """Write the files from a new PostgreSQL."""
    with (
        tempfile.TemporaryDirectory() as folder,
        postgres.started(Path(folder)) as server,
        psycopg.connect(server.url()) as connection,
    ):
        FILE.write_text(recorded(connection))
        NAMES_FILE.write_text(recorded_names(connection))


if __name__ == "__main__":
    main()
