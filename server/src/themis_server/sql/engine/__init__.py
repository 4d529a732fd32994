"""A SQL process. Three layers confine it, each of which suffices against files, sockets and writes.

    statements   admits one SELECT, by DuckDB's parser
    database     DuckDB with locked settings, over the descriptors in `files`
    sandbox      Landlock and seccomp
    parameters   decodes those that come as JSON
    exact/       rewrites a statement for exact decimals and times; `decimals` has the arithmetic
    misuses      refuses to sort or compare JSON, which DuckDB does as text, and to round text or decimals
    results      encodes rows; `json_rows` makes JSON of them
    prepared     keeps the plans of constant statements
    tables       gets the tables of a statement from the node, over the `channel`
    pushdown     finds in its plan which points of time series it reads
    queries      statements that come over HTTP; remembers their checks and encodings, by `plan_inputs`
    postgres/    statements that come by the PostgreSQL protocol
    recursion    lets Python follow deep syntax trees
    main_loop    serves the node; `failures` are its errors

Once confined, it can import nothing: `__main__` imports all that it needs.
"""
