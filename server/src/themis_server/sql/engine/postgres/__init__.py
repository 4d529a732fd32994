"""Runs the statements that come by the PostgreSQL protocol.

statements   the entry point: describes or starts one, and caches what it has compiled
failures     gives each error PostgreSQL's SQLSTATE
parameters   makes literals of parameters
rows         has DuckDB encode values; `data_rows` joins them into DataRow messages
catalog/     pg_catalog and information_schema
compiler/    turns PostgreSQL's SELECT into DuckDB's
values/      PostgreSQL's types, casts, operators and functions
"""
