"""Heads, bodies and connections that come slowly, or not at all."""

from __future__ import annotations

import json
import socket
import time
from contextlib import suppress

import pytest

from server.tests.conformance import check_problem
from server.tests.integration.hostile.wire import ENTITY, JSON, MIB, entity_urn
from server.tests.process import Node
from server.tests.rawhttp import Closed, RawConnection, exchange, request


def _is_timed_out(connection: RawConnection) -> None:
    """Expect the configured limit of 1 s, not a default."""
    reply = connection.reply()
    check_problem(reply, "request_timeout")
    assert reply.json()["limit"] == 1


class TestTimes:
    def test_a_head_that_trickles_in_is_cut_off_and_told_why(self, node: Node) -> None:
        with RawConnection(node.port) as connection:
            for byte in b"GET /version HTTP/1.1\r\nHost: localhost\r\nX-Slow: " + b"1" * 1000 + b"\r\n\r\n":
                try:
                    connection.send(bytes([byte]))
                except OSError:
                    break
                connection.socket.settimeout(0.05)
                try:
                    if connection.socket.recv(1, socket.MSG_PEEK):
                        break
                except TimeoutError:
                    continue
            connection.socket.settimeout(60)
            _is_timed_out(connection)

    def test_the_second_head_of_a_connection_has_the_same_limit(self, node: Node) -> None:
        with RawConnection(node.port) as connection:
            connection.send(request("GET", "/version"))
            assert connection.reply().status == 200
            connection.send(b"GET /ver")
            _is_timed_out(connection)

    def test_half_a_head_behind_a_whole_request_has_the_same_limit(self, node: Node) -> None:
        with RawConnection(node.port) as connection:
            connection.send(request("GET", "/version") + b"GET /ver")
            assert connection.reply().status == 200
            with suppress(Closed):
                _is_timed_out(connection)

    @pytest.mark.parametrize("framing", ["Content-Length: 100", "Transfer-Encoding: chunked"])
    def test_a_body_that_does_not_come_is_a_time_out(self, node: Node, framing: str) -> None:
        with RawConnection(node.port) as connection:
            head = f"PUT {ENTITY} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n{framing}\r\n\r\n"
            connection.send(head.encode())
            _is_timed_out(connection)
            connection.closed_within(30)

    def test_a_trickling_body_is_a_time_out_in_all(self, node: Node) -> None:
        with RawConnection(node.port) as connection:
            connection.send(request("PUT", ENTITY, headers={**JSON, "Content-Length": "1000"}))
            connection.socket.settimeout(0.1)
            for _ in range(1000):  # without a limit, the body would arrive
                connection.send_tolerantly(b" ")
                try:
                    connection.socket.recv(1, socket.MSG_PEEK)
                    break
                except TimeoutError:
                    continue
            connection.socket.settimeout(60)
            _is_timed_out(connection)

    def test_a_body_that_nobody_asked_for_does_not_hold_the_connection(self, node: Node) -> None:
        with RawConnection(node.port) as connection:
            connection.send(request("GET", "/version", headers={"Content-Length": "1000"}))
            assert connection.reply().status == 200
            connection.closed_within(30)

    def test_an_idle_connection_is_closed(self, node: Node) -> None:
        with RawConnection(node.port) as connection:
            connection.send(request("GET", "/version"))
            assert connection.reply().status == 200
            assert connection.closed_within(30) > 1

    def test_a_connection_that_says_nothing_is_closed(self, node: Node) -> None:
        with RawConnection(node.port) as connection:
            _is_timed_out(connection)
            connection.closed_within(30)

    def test_a_client_that_does_not_read_holds_up_nobody(self, node: Node) -> None:
        with RawConnection(node.port) as connection:
            connection.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
            connection.socket.settimeout(0.5)
            pipelined = request("GET", "/openapi.json") * 50
            try:
                for _ in range(20):
                    connection.send(pipelined)
            except OSError:
                pass
            assert exchange(node.port, request("GET", ENTITY)).status == 200

    def test_an_answer_that_is_taken_slowly_arrives_whole(self, node: Node) -> None:
        name, pieces = entity_urn(77), 24
        document = b'{"a":"' + b"x" * (MIB - 100) + b'"}'
        assert exchange(node.port, request("PUT", f"/entity/{name}", document)).status == 201
        with RawConnection(node.port) as connection:
            connection.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
            connection.send(request("POST", "/batch/get", json.dumps({"urns": [name] * pieces}).encode()))
            received = 0
            while received < pieces * len(document):  # 6 s, three times as long as it may stand still
                connection.socket.settimeout(5)
                data = connection.socket.recv(MIB)
                assert data, f"it broke off after {received} bytes"
                received += len(data)
                time.sleep(6 * len(data) / (pieces * MIB))
