"""HTTP requests and responses, and the JSON in them.

Must not know: routes, handlers or connections.

    request, response  a parsed request; a handler's output
    proxies            the address of a client behind reverse proxies
    encodings          gzip request bodies
    codec              JSON documents, request bodies, ETags and cursors
    null_members       treats an optional member that is null as absent
    validation         readable messages for invalid bodies
"""
