"""The PostgreSQL protocol, version 3.0, on the SQL sessions that HTTP uses too.

The rows of a result pass through as a SQL process has encoded them, and the node keeps none that were not asked for.

    port         accepts connections within the limits, negotiates TLS, and routes cancel requests
    login        who connects, by the rules of the HTTP port
    connection   the simple and the extended query protocol
    session      runs statements; `portals` runs a query, and `copy_out` makes the rows of COPY
    transaction  blocks, savepoints and the values of `settings`
    parser       reads the `commands` that the node answers itself, through a `token_reader`
    messages     the bytes; `errors` has the SQLSTATEs
"""
