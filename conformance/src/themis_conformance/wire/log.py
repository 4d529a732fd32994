"""The wire log: all requests in order of arrival."""

from __future__ import annotations

import asyncio
import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Final
from urllib.parse import parse_qsl, unquote

from themis_conformance._generated.requests import REQUESTS
from themis_conformance.matching import HeaderText
from themis_conformance.names import InvalidUrn, parse_urn
from themis_conformance.operations import Route, find_route

__all__ = ["LoggedRequest", "WireLog", "held_table"]

_PATHS: Final = [
    (method, re.compile(re.sub(r"\\{\w+\\}", "[^/]*", re.escape(path))), operation)
    for operation, (method, path) in REQUESTS.items()
]


def _operation_of(method: str, path: str) -> str:
    return next((name for verb, pattern, name in _PATHS if verb == method and pattern.fullmatch(path)), "")


def held_table(headers: Mapping[str, str]) -> str | None:
    """The `token-table` parameter of a request's Accept header, if it has one."""
    found = re.search(r";\s*token-table=(\w+)", headers.get("accept", ""))
    return None if found is None else found[1]


@dataclass
class LoggedRequest:
    """A received request and its outcome."""

    node: int
    connection: int
    method: str
    target: str
    headers: dict[str, str]
    body: bytes
    outcome: str = ""
    path: str = field(init=False)
    query: str = field(init=False)
    operation: str = field(init=False)
    """The operationId, "" when no operation has this method and path."""
    route: Route | None = field(init=False)

    def __post_init__(self) -> None:
        self.path, _, self.query = self.target.partition("?")
        self.operation = _operation_of(self.method, self.path.removeprefix("/acting"))
        self.route = find_route(self.method, self.path)

    @property
    def urn(self) -> str | None:
        """The URN in the path, normalised; None if there is none."""
        text = self.route.parameters.get("urn") if self.route else None
        if text is None:
            return None
        text = unquote(text)
        try:
            return str(parse_urn(text))
        except InvalidUrn:
            return text

    def content(self) -> Any:
        """Return the body as JSON if it parses, otherwise as text; None if it is empty."""
        if not self.body:
            return None
        try:
            return json.loads(self.body)
        except ValueError:
            return self.body.decode("utf-8", "replace")

    def to_wire(self) -> dict[str, Any]:
        """Return the form that wire assertions are matched against."""
        return {
            "node": self.node,
            "connection": self.connection,
            "operation": self.operation,
            "method": self.method,
            "target": self.target,
            "path": self.path,
            "query": dict(parse_qsl(self.query, keep_blank_values=True)),
            "urn": self.urn,
            "headers": {name: HeaderText(value) for name, value in self.headers.items()},
            "body": self.content(),
        }

    def __str__(self) -> str:
        return f"node {self.node}: {self.method} {self.target} -> {self.outcome or 'not answered'}"


class WireLog:
    """Records requests and counts connections."""

    def __init__(self) -> None:
        self.seen: list[LoggedRequest] = []
        self.connections = 0
        self._arrived = asyncio.Event()

    def note(self, seen: LoggedRequest) -> None:
        """Record a request."""
        self.seen.append(seen)
        self._arrived.set()

    async def wait_for_request(self, timeout_s: float) -> None:
        """Wait for the next request or the timeout."""
        self._arrived.clear()
        try:
            await asyncio.wait_for(self._arrived.wait(), timeout_s)
        except TimeoutError:
            return

    def requests(self) -> list[LoggedRequest]:
        """Return all requests except topology fetches, which the SDK schedules itself."""
        return [seen for seen in self.seen if seen.operation != "getTopology"]

    def tables_held(self) -> int:
        """Count the topology requests that named a cached token table."""
        return sum(held_table(seen.headers) not in (None, "none") for seen in self.seen)

    def topology_fetches(self) -> int:
        """Count the topology requests."""
        return len(self.seen) - len(self.requests())
