"""pg_catalog and information_schema, with the tables, columns and types of PostgreSQL 15.

The catalog describes what the caller may read, and nothing else: it is made from the descriptions that the node sends.
It has one role, the caller, and one database, the namespace. Importing it adds its types and functions to `values`.

    tables          the entry point: shows the tables to the compiler, and fills those that a statement names
    system_rows     the rows of pg_catalog; `standard_rows` has those of information_schema
    functions       its rows of the table of signatures
    types           oid, name, regclass and the like
    lookups         the Python functions behind both
    objects         the caller's tables, indexes and keys, with their oids
    type_names      how SQL spells each type
    builtin         what was recorded from a real PostgreSQL
"""
