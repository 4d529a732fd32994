"""Decides whether a request may reach its handler, and records what was decided (docs/internals/access.md).

Must not know: the handlers. Access to single collections and rows is checked where the data is reached.

    hosts, cors           protection against DNS rebinding and cross-origin requests
    gate                  admits a request to its operation, before the body is read
    authentication        finds the principal of a request
    local_trust           who needs no credentials on a loopback port
    operation_privileges  the privilege that each operation needs
    overload              queues and refuses requests while the node is overloaded
    auditor               turns requests into audit records
    named_namespaces      the namespaces that such a record concerns
"""
