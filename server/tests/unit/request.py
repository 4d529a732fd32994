"""Requests as the parser would hand them over."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from aiohttp import StreamReader
from aiohttp.http import HttpVersion, HttpVersion11, RawRequestMessage
from aiohttp.streams import EMPTY_PAYLOAD
from multidict import CIMultiDict, CIMultiDictProxy
from yarl import URL

from themis_server.api.messages.request import Request


def request(
    method: str = "GET",
    headers: Mapping[str, str] | Sequence[tuple[str, str]] = (),
    content: StreamReader = EMPTY_PAYLOAD,
    version: HttpVersion = HttpVersion11,
    *,
    closes: bool = False,
) -> Request:
    """Return a request for `/`; with `closes` the client wants the connection closed after it."""
    fields = CIMultiDictProxy(CIMultiDict(headers))
    return Request(RawRequestMessage(method, "/", version, fields, (), closes, None, False, False, URL("/")), content)
