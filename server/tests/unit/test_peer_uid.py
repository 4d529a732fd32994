"""The user at the other end of a loopback connection is known while its socket is open, and never guessed."""

from __future__ import annotations

import errno
import os
import socket
import struct
from collections.abc import Iterator

import pytest

from server.tests.local_users import OTHER_UID, connect_as
from themis_server import portability

UID = OTHER_UID if os.geteuid() == 0 else os.geteuid()
Ends = tuple[socket.socket, socket.socket]


@pytest.fixture(params=["netlink", "proc"], autouse=True)
def _lookup(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    def forbidden(*_: object) -> None:
        raise OSError(errno.EAFNOSUPPORT, "forbidden")

    if request.param == "proc":
        monkeypatch.setattr(portability, "_diagnose_socket", forbidden)


@pytest.fixture(params=["127.0.0.1", "127.77.0.2", "::1", "::ffff:127.0.0.1"])
def ends(request: pytest.FixtureRequest) -> Iterator[Ends]:
    host = request.param.removeprefix("::ffff:")
    try:
        server = socket.create_server((host, 0), family=socket.AF_INET6 if ":" in host else socket.AF_INET)
    except OSError as error:
        pytest.skip(f"this machine lacks {host}: {error}")
    with server, connect_as(UID, request.param, server.getsockname()[1]) as client, server.accept()[0] as accepted:
        yield client, accepted


def test_the_user_is_known_until_its_socket_is_closed(ends: Ends) -> None:
    client, accepted = ends
    assert portability.peer_uid(accepted) == UID
    client.shutdown(socket.SHUT_WR)
    assert accepted.recv(1) == b""
    assert portability.peer_uid(accepted) == UID

    client.close()  # the kernel lists what is left of it as root's

    assert portability.peer_uid(accepted) is None


def test_a_reset_connection_has_no_user(ends: Ends) -> None:
    client, accepted = ends
    client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    client.close()

    assert portability.peer_uid(accepted) is None


def test_users_outside_a_container_are_unknown(ends: Ends, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(portability, "_unmapped_uid", lambda: UID)

    assert portability.peer_uid(ends[1]) is None
