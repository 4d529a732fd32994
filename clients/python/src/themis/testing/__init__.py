"""Test utilities for applications: a throwaway local node, and a fake transport that needs no server.

    import themis
    from themis.testing import LocalNode

    with LocalNode() as node, themis.connect(node.url) as db:
        db.collection("users").put("alice", {"name": "Alice"})

`themis.testing.fixtures` provides the same as pytest fixtures. `FakeTransport` responds from a function:

    from themis.testing import FakeTransport, json_response

    transport = FakeTransport(lambda request: json_response(200, {"name": "Alice"}, etag='"1"'))
    db = themis.connect("http://fake:8080", transport=transport)
    assert db.collection("users").get("alice")["name"] == "Alice"
    assert transport.requests[-1].method == "GET"

Nothing else in `themis` imports this package.
"""

from themis.testing.node import LocalNode
from themis.testing.transport import FakeTransport, json_response, problem_response
from themis.transport.message import FailureKind, Request, Response, TransportFailure

__all__ = [
    "FailureKind",
    "FakeTransport",
    "LocalNode",
    "Request",
    "Response",
    "TransportFailure",
    "json_response",
    "problem_response",
]
