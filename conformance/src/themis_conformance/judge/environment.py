"""The environment of a running case: variables, cluster (scripted or live), adapter and clients."""

from __future__ import annotations

import itertools
from dataclasses import dataclass, field
from typing import Any, Final

from themis_conformance.adapter import Subject
from themis_conformance.certificates import Authority
from themis_conformance.judge.reply import value_of
from themis_conformance.judge.wire import wire_mismatches
from themis_conformance.live.cluster import LiveCluster
from themis_conformance.live.proxy import Proxy
from themis_conformance.live.state import LiveServer
from themis_conformance.model import WireCheck
from themis_conformance.outcome import CaseFailed
from themis_conformance.scripted import ScriptedCluster
from themis_conformance.variables import Variables
from themis_conformance.wire.log import WireLog

__all__ = ["CaseEnvironment", "Certificates"]

# Keeps client and iterator handles unique across cases.
_serials: Final = itertools.count(1)
_CREDENTIALS: Final = frozenset({"token", "token_sequence", "user", "password"})


class Certificates:
    """Creates the run's certificate authority on first use."""

    def __init__(self) -> None:
        self._authority: Authority | None = None

    @property
    def authority(self) -> Authority:
        """The certificate authority."""
        if self._authority is None:
            self._authority = Authority()
        return self._authority

    def close(self) -> None:
        """Remove the certificate files."""
        if self._authority is not None:
            self._authority.close()


@dataclass
class CaseEnvironment:
    """The state of one execution of a case."""

    adapter: Subject
    mode: str
    variables: Variables
    cluster: ScriptedCluster | None
    live: LiveServer | None
    fault_cluster: LiveCluster | None = None
    proxy: Proxy | None = None
    clients: dict[str, str] = field(default_factory=dict)
    """Maps client names to adapter handles. Includes closed clients, which cases may still call."""
    left_open: set[str] = field(default_factory=set)
    iterators: dict[str, str] = field(default_factory=dict)
    texts: list[str] = field(default_factory=list)
    """Error messages and events, to be searched for leaked secrets."""

    def log(self) -> WireLog | None:
        """Return the wire log of the scripted cluster or the proxy, if there is one."""
        if self.cluster is not None:
            return self.cluster.log
        return None if self.proxy is None else self.proxy.log

    def wire_mismatches(self, check: WireCheck) -> list[str]:
        """Check the wire log. Without a log (a real server with no proxy), nothing is checked."""
        log = self.log()
        committed = None if self.cluster is None else self.cluster.committed
        return [] if log is None else wire_mismatches(check, log, self.variables, committed)

    def serial(self) -> int:
        """Return a number that is unique in this process."""
        return next(_serials)

    async def create_client(self, name: str, options: dict[str, Any], path: str) -> dict[str, Any]:
        """Send `createClient`, register the client on success, and return the reply."""
        handle = f"c{self.serial()}"
        whole = {**self._defaults(), **self.variables.resolve(options)}
        if self.live is not None and self.live.address.token and not _CREDENTIALS & whole.keys():
            whole["token"] = self.live.address.token
        whole = {option: value for option, value in whole.items() if value is not None}
        if (acting := whole.get("acting_as")) is not None:
            whole = {"acting_as": acting | {"client": self.client(acting.get("client"), path)}}
        reply = await self.adapter.ask("createClient", client=handle, mode=self.mode, options=whole)
        self.note(reply)
        if "value" in reply:
            self.clients[name] = handle
            self.left_open.add(handle)
        return reply

    def _defaults(self) -> dict[str, Any]:
        if self.fault_cluster is not None:
            endpoints = self.fault_cluster.urls
        elif self.proxy is not None:
            endpoints = [self.proxy.url]
        elif self.live is not None:
            endpoints = [self.live.url]
        else:
            assert self.cluster is not None
            endpoints = self.cluster.listening
        return {"endpoints": endpoints, "namespace": self.variables.namespace}

    def client(self, name: str | None, path: str) -> str:
        """Return a client's adapter handle. None selects the unnamed client."""
        handle = self.clients.get(name or "")
        if handle is None:
            raise CaseFailed(f"{path}: the client {name!r} was not created, or is closed")
        return handle

    async def close_client(self, handle: str, path: str) -> None:
        """Close a client by its adapter handle."""
        self.left_open.discard(handle)
        reply = await self.adapter.ask("closeClient", client=handle)
        self.note(reply)
        value_of(reply, path)

    async def close_clients(self) -> None:
        """Close all open clients."""
        for handle in sorted(self.left_open):
            await self.close_client(handle, "closing a client at the end")

    def note(self, reply: dict[str, Any]) -> None:
        """Record a reply's error for the secret check."""
        error = reply.get("error")
        if error is not None:
            self.texts.append(str(error))
