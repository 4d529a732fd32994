"""Requests to the provider follow HTTPS_PROXY and NO_PROXY."""

import asyncio
import base64
import os
import ssl
from contextlib import closing, suppress
from types import SimpleNamespace

import pytest
from aiohttp import test_utils, web

from server.tests.integration.certificates import Authority
from themis_server.admin import oidc_provider
from themis_server.clock import ManualClock
from themis_server.config.oidc_sections import Oidc


async def _copy(reader, writer):
    with closing(writer), suppress(ConnectionError):
        while data := await reader.read(4096):
            writer.write(data)


@pytest.fixture
async def network(tmp_path, monkeypatch):
    """A provider with TLS, and a proxy that tunnels only to it."""
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    monkeypatch.setattr(oidc_provider, "TIMEOUT_S", 60)
    authority, tls = Authority(tmp_path, "ca"), ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    tls.load_cert_chain(*authority.issue("server"))
    heads, tunnels = [], []

    async def respond(_):
        urls = dict.fromkeys(("issuer", "jwks_uri", "authorization_endpoint", "token_endpoint"), issuer)
        return web.json_response(urls | {"keys": [], "id_token": "signed"})

    async def tunnel(reader, writer):
        tunnels.append(asyncio.current_task())
        heads.append(await reader.readuntil(b"\r\n\r\n"))
        from_server, to_server = await asyncio.open_connection("127.0.0.1", server.port)
        writer.write(b"HTTP/1.1 200 OK\r\n\r\n")
        await asyncio.gather(_copy(reader, to_server), _copy(from_server, writer))

    server = test_utils.RawTestServer(respond)
    await server.start_server(ssl=tls)
    issuer = f"https://127.0.0.1:{server.port}"
    settings = Oidc(issuer=issuer, client_id="console", ca_file=str(authority.certificate))
    async with await asyncio.start_server(tunnel, "127.0.0.1", 0) as proxy:
        yield SimpleNamespace(settings=settings, heads=heads, proxy=f"127.0.0.1:{proxy.sockets[0].getsockname()[1]}")
        await server.close()
        await asyncio.gather(*tunnels)


@pytest.mark.parametrize(
    ("variables", "tunnels"),
    [
        ({"HTTPS_PROXY": "http://ann:p%40ss@{}"}, 3),
        ({"https_proxy": "ann:p%40ss@{}", "no_proxy": ".internal"}, 3),
        ({"HTTPS_PROXY": "http://{}", "NO_PROXY": ".internal, 127.0.0.1"}, 0),
        ({"HTTP_PROXY": "http://{}"}, 0),
    ],
)
async def test_discovery_keys_and_logins_use_the_proxy(network, monkeypatch, variables, tunnels):
    for name, value in variables.items():
        monkeypatch.setenv(name, value.format(network.proxy))
    provider = oidc_provider.OidcProvider(network.settings, ManualClock())

    assert await provider.exchange("code", "verifier", "https://127.0.0.1/console/") == "signed"

    login = base64.b64encode(b"ann:p@ss")
    assert [head.startswith(b"CONNECT ") and login in head for head in network.heads] == [True] * tunnels
