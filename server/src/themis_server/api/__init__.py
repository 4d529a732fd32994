"""The HTTP API: the only package that knows about HTTP, JSON bodies and status codes.

It turns untrusted bytes into typed calls, and results or errors into responses. Every response is one that
spec/openapi.yaml declares, and exceeding a limit returns a problem document that names it. It knows nothing about how
data is stored or replicated.

Each part imports only those below it.

    postgres/     the same access rules and SQL over the PostgreSQL protocol
    edge          the server: takes each request to its handler, and adds common headers, metrics and logging
    connections/  the client port, and the HTTP/1.1 connections on it
    handlers/     one module per family of operations
    console       the static files of the web console
    access/       who calls, whether the request is admitted, and the audit log
    parsers/      the bodies of particular operations: queries, batches, transactions
    results/      the parts of responses that handlers build: pages, previews, CSV
    calls/        a request as a call of an operation: routes, parameters, errors
    messages/     requests, responses and JSON, whatever the operation
"""
