"""What both the node (`api/postgres`) and a SQL process (`sql/engine/postgres`) know of PostgreSQL.

tokens   splits SQL into tokens and statements
types    the PostgreSQL type of each of DuckDB's
"""
