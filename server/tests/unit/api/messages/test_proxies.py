"""The address of a client behind trusted proxies."""

from __future__ import annotations

import pytest
from multidict import CIMultiDict, CIMultiDictProxy

from themis_server.api.messages.proxies import TrustedProxies


def _client(peer: str, *lines: str, header: str = "") -> str:
    headers = CIMultiDictProxy(CIMultiDict([line.partition(": ")[::2] for line in lines]))
    return TrustedProxies(["10.0.0.0/24", "fd00::1"], header).client_address(peer, headers)


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ([], "10.0.0.1"),
        (["X-Forwarded-For: 192.0.2.1:4711, fd00::1, 10.0.0.2"], "192.0.2.1"),
        (["X-Forwarded-For: 192.0.2.9", "X-Forwarded-For: ::ffff:192.0.2.1"], "192.0.2.1"),
        (["X-Forwarded-For: 192.0.2.9, unknown"], "10.0.0.1"),
        (["X-Forwarded-For: " + "x," * 100 + "2001:DB8::1%zone"], "2001:db8::1"),
        (["X-Forwarded-For: 192.0.2.1", "Forwarded: for=192.0.2.9"], "10.0.0.1"),
        (["X-Forwarded-For: 192.0.2.1", "Forwarded: for=192.0.2.1"], "192.0.2.1"),
        (['Forwarded: for="192.0.2.9, proto=https;For="[2001:db8::1]:4711"'], "2001:db8::1"),
        (["Forwarded: for=192.0.2.9, proto=https"], "10.0.0.1"),
    ],
)
def test_the_client_is_the_last_untrusted_address(lines: list[str], expected: str) -> None:
    assert _client("10.0.0.1", *lines) == expected


def test_only_a_trusted_proxy_is_believed() -> None:
    peers = ["10.0.1.1", "", "::ffff:10.0.0.1"]
    assert [_client(peer, "X-Forwarded-For: 192.0.2.9, 192.0.2.1") for peer in peers] == ["10.0.1.1", "", "192.0.2.1"]


def test_only_the_configured_header_is_read() -> None:
    lines = ["X-Forwarded-For: 192.0.2.1", "Forwarded: for=192.0.2.2", "X-Real-IP: 192.0.2.3"]
    found = [_client("10.0.0.1", *lines, header=name) for name in ("X-Forwarded-For", "FORWARDED", "x-real-ip", "Via")]
    assert found == ["192.0.2.1", "192.0.2.2", "192.0.2.3", "10.0.0.1"]
