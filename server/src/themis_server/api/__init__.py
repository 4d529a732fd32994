"""The HTTP API: the only package that knows about HTTP, JSON bodies and status codes.

It turns untrusted bytes into typed calls, and results or errors into responses. Every response is one that
spec/openapi.yaml declares, and exceeding a limit returns a problem document that names it. It knows nothing about how
data is stored or replicated.

    listener.py        accepts connections, up to the file descriptor limit
    connection.py      one HTTP/1.1 connection: timeouts, header limits, flow control
    edge.py            the server: dispatch, common headers, metrics and logging
    dispatcher.py      what a connection needs of the edge
    overload.py        queues and refuses requests while the node is overloaded
    routes.py          maps paths to the operations of the spec and their handlers
    request.py         a parsed request
    call.py            a handler's input: validated parameters and body
    response.py        a handler's output
    problems.py        errors as problem+json
    codec.py           JSON documents, ETags and cursors
    validation.py      readable messages for invalid bodies
    query_requests.py  parses and caches query request bodies
    points.py          time series request bodies
    catalog.py         pagination and idempotency for catalog operations
    consistency.py     consistency parameters and session headers
    names.py           entity names in requests and headers
    previews.py        shortened documents for listings
    encodings.py       gzip request bodies
    cors.py, hosts.py  protection against cross-origin requests and DNS rebinding
    console.py         static files of the web console
    postgres/          the same access rules and SQL over the PostgreSQL protocol
    handlers/          one module per family of operations
"""
