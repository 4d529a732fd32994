"""Where `themis-admin` finds the cluster without --url: in the variables that `themis` and the SDKs read."""

from __future__ import annotations

import os
import re
from typing import Final

from themis_server.cli.admin.client import AdminError, parse_endpoint
from themis_server.quotes import strip_quotes

__all__ = ["DEFAULT_URL", "default_urls"]

DEFAULT_URL: Final = "http://127.0.0.1:8080"
_LOGIN: Final = re.compile(r"(?<=://)[^/]*@")


def default_urls(node_address: str | None) -> list[str]:
    """Return the nodes in THEMIS_URL or THEMIS_ENDPOINT, else the node that the command names by its address.

    Raises:
        AdminError: the variables may name different clusters, and a command must not change the wrong one.
    """
    urls, endpoints = _listed("THEMIS_URL"), _listed("THEMIS_ENDPOINT")
    if urls and endpoints and set(map(parse_endpoint, urls)).isdisjoint(map(parse_endpoint, endpoints)):
        raise AdminError(f"THEMIS_URL names {urls[0]}, but THEMIS_ENDPOINT {endpoints[0]}; unset one, or pass --url")
    return urls or endpoints or [node_address if node_address and ":" in node_address else DEFAULT_URL]


def _listed(variable: str) -> list[str]:
    """Return the URLs without an application's login. In `https://a:8080,b:8080` both have the scheme."""
    urls, scheme = list[str](), "http"
    for part in _LOGIN.sub("", strip_quotes(os.environ.get(variable, ""))).split(","):
        given, _, address = strip_quotes(part).strip().rpartition("://")
        scheme = given or scheme
        if address:
            urls.append(f"{scheme}://{address}")
    return urls
