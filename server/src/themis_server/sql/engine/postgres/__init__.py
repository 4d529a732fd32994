"""Runs the statements that come by the PostgreSQL protocol.

statements       the entry point: describes or starts one
rewriting        points its text at our catalog, and puts its parameters in
catalog          pg_catalog and information_schema; `catalog_objects` defines them, `catalog_rows` fills them
parameters       makes literals of parameters; `inference` finds their types
rows             has DuckDB encode DataRow messages
"""
