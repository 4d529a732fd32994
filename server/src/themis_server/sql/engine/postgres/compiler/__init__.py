"""Compiles a SELECT in PostgreSQL's dialect to DuckDB's, or refuses it. It is pure, and knows no connection.

statement     the entry point: a syntax tree, tables and types of parameters give SQL and the types of its result
queries       set operations and VALUES; `with_queries` has WITH, and `unions` the type that several columns share
selects       the clauses of one SELECT; `grouping` has GROUP BY, and `ordering` the keys of any clause
sources       FROM
expressions   constants, casts and conditionals; `operators`, `functions` and `subqueries` have the other nodes
operands      operators and functions on parameters, columns of nulls and nested columns
vectors       the arrays of the catalog, which start at 0
stored        the columns of tables as PostgreSQL's types
scopes        the names in reach; `context` has all the state of a compilation
syntax        parses, and admits only the nodes that `grammar` lists; `names` tells what a column is called
"""
