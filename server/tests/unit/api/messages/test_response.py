from __future__ import annotations

import pytest
from aiohttp.http import HttpVersion, HttpVersion10, HttpVersion11

from server.tests.unit.request import request
from themis_server.api.messages.response import PROBLEM_JSON, Response


def parts(raw: bytes) -> tuple[str, dict[str, str], bytes]:
    head, _, body = raw.partition(b"\r\n\r\n")
    line, *headers = head.decode("latin-1").split("\r\n")
    return line, dict(header.split(": ", 1) for header in headers), body


def test_a_response_is_a_status_line_headers_and_a_body() -> None:
    line, headers, body = parts(*Response(200, b'{"a":1}', 'ETag: "5"\r\n').encode_pieces(request()))

    assert line == "HTTP/1.1 200 OK"
    assert headers.pop("Date").endswith(" GMT")
    assert headers == {
        "ETag": '"5"',
        "Themis-Multiplex": "64",
        "Server": "themis",
        "Cache-Control": "no-store",
        "Content-Type": "application/json",
        "Content-Length": "7",
    }
    assert body == b'{"a":1}'


def test_a_head_has_the_headers_of_the_get_and_no_body() -> None:
    line, headers, body = parts(*Response(200, b'{"a":1}').encode_pieces(request("HEAD")))

    assert (line, headers["Content-Length"], body) == ("HTTP/1.1 200 OK", "7", b"")


@pytest.mark.parametrize("status", [204, 304])
def test_a_response_without_content_has_no_content_headers(status: int) -> None:
    _, headers, body = parts(*Response(status).encode_pieces(request()))

    assert "Content-Length" not in headers
    assert "Content-Type" not in headers
    assert body == b""


def test_a_response_is_not_cacheable_by_default() -> None:
    _, headers, _ = parts(*Response(200, b"{}", "Cache-Control: private, no-cache\r\n").encode_pieces(request()))

    assert headers["Cache-Control"] == "private, no-cache"


def test_a_problem_has_its_own_media_type() -> None:
    _, headers, _ = parts(*Response(404, b"{}", media_type=PROBLEM_JSON).encode_pieces(request()))

    assert headers["Content-Type"] == "application/problem+json"


@pytest.mark.parametrize(
    ("version", "client_closes", "server_closes", "said"),
    [
        (HttpVersion11, False, False, None),
        (HttpVersion11, True, False, "close"),
        (HttpVersion11, False, True, "close"),
        (HttpVersion10, True, False, "close"),
        (HttpVersion10, False, False, "keep-alive"),
    ],
)
def test_keep_alive_unless_either_side_closes(
    version: HttpVersion, client_closes: bool, server_closes: bool, said: str | None
) -> None:
    response = Response(200)
    response.closes = server_closes

    _, headers, _ = parts(*response.encode_pieces(request(version=version, closes=client_closes)))

    assert headers.get("Connection") == said


def test_a_response_without_a_request_closes_its_connection() -> None:
    line, headers, body = parts(Response(429, b"{}").encode_standalone())

    assert (line, headers["Connection"], body) == ("HTTP/1.1 429 Too Many Requests", "close", b"{}")


def test_a_large_body_is_not_copied_and_a_head_gets_none_of_it() -> None:
    response = Response(200, bytes(1 << 20))

    head, body = response.encode_pieces(request())
    assert body is response.body
    assert parts(head)[1]["Content-Length"] == str(1 << 20)
    assert [parts(piece)[2] for piece in (head, *response.encode_pieces(request("HEAD")))] == [b"", b""]
    assert len(Response(200, b"{}").encode_pieces(request())) == 1
