"""Sockets of another user of the machine, for tests that run as root."""

from __future__ import annotations

import ctypes
import os
import socket

import pytest

OTHER_UID = 65534
needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can act as another user")


def connect_as(uid: int, host: str, port: int) -> socket.socket:
    """Connect from a socket that belongs to a user."""
    set_owner = ctypes.CDLL(None).setfsuid  # unlike seteuid, it leaves the other threads alone
    before = set_owner(uid)
    try:
        sock = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET)
    finally:
        set_owner(before)
    sock.settimeout(30)
    sock.connect((host, port))
    return sock
