"""`themis-admin` passes over a node that is not serving, and repeats no request that may have run."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from themis_server.cli.admin.client import Client, ResponseError, TlsFiles

Connect = Callable[..., tuple[Client, list[str]]]


@pytest.fixture
def connect() -> Iterator[Connect]:
    """Start a node for each code, which it answers with; return their client, and the codes that it was sent."""
    sent: list[str] = []

    def serve(code: str) -> str:
        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                sent.append(code)
                self.send_response_only(200 if code == "ok" else 503)
                self.end_headers()
                self.wfile.write(
                    json.dumps({"code": code} | ({"path": self.path} if self.path != "/" else {})).encode()
                )

        server = stack.enter_context(HTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        stack.callback(server.shutdown)
        return f"127.0.0.1:{server.server_port}"

    with ExitStack() as stack:
        yield lambda *codes: (Client([serve(code) for code in codes], TlsFiles(), 30), sent)


def test_nodes_that_are_not_serving_are_passed_over_from_then_on(connect: Connect) -> None:
    client, sent = connect("not_ready", "shutting_down", "ok")

    assert [client.request("POST", "/") for _ in range(2)] == [{"code": "ok"}] * 2
    assert sent == ["not_ready", "shutting_down", "ok", "ok"]


@pytest.mark.parametrize(
    ("codes", "expected"),
    [
        (["outcome_unknown", "ok"], ["outcome_unknown"]),
        (["not_ready"], ["not_ready"]),
        (["not_ready", "shutting_down"], ["not_ready", "shutting_down", "not_ready"]),
    ],
)
def test_otherwise_the_error_of_the_first_node_is_raised(
    connect: Connect, codes: list[str], expected: list[str]
) -> None:
    client, sent = connect(*codes)

    with pytest.raises(ResponseError, match=codes[0]):
        client.request("POST", "/")
    assert sent == expected


def test_a_path_is_sent_as_it_is(connect: Connect) -> None:
    client, _ = connect("ok")

    assert client.request("POST", "/users/bob/grants/..?a=%2F")["path"] == "/users/bob/grants/..?a=%2F"


def test_proxy_variables_are_ignored(connect: Connect, monkeypatch: pytest.MonkeyPatch) -> None:
    (proxy, _), (client, sent) = connect("proxied"), connect("ok")
    monkeypatch.setenv("http_proxy", str(proxy._endpoints[0]))
    monkeypatch.setenv("no_proxy", "")

    client.request("POST", "/")

    assert sent == ["ok"]


def test_a_stream_is_read_in_pieces_of_any_size(connect: Connect) -> None:
    client, _ = connect("ok")

    with client.stream("POST", "/", b"") as read:
        assert [read(size) for size in (2, 0, 100, 1)] == [b'{"', b"", b'code": "ok"}', b""]
