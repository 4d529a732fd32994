"""Makes SQL tables of collections: Parquet files, and a query over them (docs/internals/sql.md).

Invariant: every value fits the type of its column exactly. A worker imports this package, and Arrow, on first use.

    builder        a table of one state: a table file without its changed rows, and a file with all other rows
    views          the columns of a table, and its query
    table_file     writes and reads one file
    chunks         splits documents and points by attribute
    column_types   classifies values, chooses a type for them, and converts them
"""

import os

# Arrow's own allocator reserves a gigabyte, which the memory limit of a query would count.
os.environ["ARROW_DEFAULT_MEMORY_POOL"] = "system"
