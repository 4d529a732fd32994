"""Makes SQL tables of collections: Parquet files, and a query over them (docs/internals/sql.md).

Invariant: every value fits the type of its column exactly. A worker imports this package, and Arrow, on first use.

    builder        a table of one state: a table file without its changed rows, and a file with all other rows
    merging        one file of both, for a caller from whom something is hidden
    views          the columns of a table, and its query
    series         a table of points: only its columns, or those points that a statement reads
    points         makes columns of the arrays of points
    table_file     writes and reads one file
    chunks         reads documents, some thousand at a time
    cells          splits documents by attribute
    column_types   classifies values, chooses a type for them, and converts them
    arrow_import   imports Arrow as a worker needs it
"""
