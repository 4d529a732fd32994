"""The PostgreSQL protocol, version 3.0, on the SQL sessions that HTTP uses too.

The rows of a result pass through as a SQL process has encoded them, and the node keeps none that were not asked for.

    port         accepts connections within the limits, negotiates TLS, and routes cancel requests
    login        who connects, by the rules of the HTTP port
    connection   the simple and the extended query protocol
    session      statements, portals and transactions; `portals` runs a query, `settings` has SET
    commands     parses the statements that do not go to DuckDB
    messages     the bytes; `errors` has the SQLSTATEs
"""
