"""Reads and verifies the audit logs of all nodes.

Peer methods (MessagePack; fields may be added, with defaults):

    audit.search    a `_Search`; returns a `_Found`
    audit.verify    the heads that each chain must contain; returns a `Verdict` for each chain
"""

from __future__ import annotations

import asyncio
import heapq
from collections.abc import Awaitable, Iterator, Mapping
from typing import Final, NamedTuple, TypeAlias, TypeVar

import msgspec

from themis_server.admin.audit.chain import Head
from themis_server.admin.audit.reading import Filter, Verdict, search, verify
from themis_server.admin.audit.recorder import Recorder
from themis_server.admin.audit.records import LOGS, LogName, Record
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.peer import Handler
from themis_server.peer.identity import Identity

T = TypeVar("T")
Positions: TypeAlias = dict[str, tuple[int, int, int, int]]
"""By node: for each of `LOGS`, the sequence below which a listing goes on."""
Heads: TypeAlias = dict[LogName, list[Head]]

SEARCH: Final = "audit.search"
VERIFY: Final = "audit.verify"
_TIMEOUT_S: Final = 8.0
"""Below the ten seconds that clients wait for an attempt."""
_VERIFY_TIMEOUT_S: Final = 120.0
_PAGE_BYTES_MAX: Final = 512 << 10


class Event(NamedTuple):
    """A record, and where it is."""

    node_id: str
    log: LogName
    record: Record


class _Search(msgspec.Struct, frozen=True):
    wanted: Filter
    limit: int
    positions: Positions


class _Found(msgspec.Struct, frozen=True):
    events: list[Event]
    has_more: bool
    before: tuple[int, int, int, int]
    """Where the search began."""
    warnings: list[str]


class Page(NamedTuple):
    """Events, the latest first; `positions` is None on the last page."""

    events: list[Event]
    positions: Positions | None
    missing: list[str]
    warnings: list[str]


_encode: Final = msgspec.msgpack.Encoder().encode


class ClusterAudit:
    """Asks every node about its audit log. Event loop only."""

    def __init__(self, me: str, recorder: Recorder, topology: CurrentTopology, calls: NodeCalls) -> None:
        self._me = me
        self._recorder = recorder
        self._topology = topology
        self._calls = calls
        self._readers = asyncio.Semaphore(2)

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        async def serve_search(_: Identity, payload: bytes) -> bytes:
            return _encode(await self._search_here(msgspec.msgpack.decode(payload, type=_Search)))

        async def serve_verify(_: Identity, payload: bytes) -> bytes:
            return _encode(await self._verify_here(msgspec.msgpack.decode(payload, type=dict[str, Heads])))

        return {SEARCH: serve_search, VERIFY: serve_verify}

    async def search(self, wanted: Filter, limit: int, positions: Positions) -> Page:
        """Return the next page of a listing. It leaves out what a node has recorded since its first page."""
        request = _Search(wanted, limit, positions)
        found, missing = await self._ask(SEARCH, request, _Found, self._search_here(request), _TIMEOUT_S)
        before = {node_id: dict(zip(LOGS, one.before, strict=True)) for node_id, one in found.items()}
        left = {node_id: len(one.events) for node_id, one in found.items()}
        events = []
        for event in _latest_first(*[iter(one.events) for one in found.values()]):
            events.append(event)
            before[event.node_id][event.log] = event.record.sequence
            left[event.node_id] -= 1
            if len(events) == limit or (not left[event.node_id] and found[event.node_id].has_more):
                break
        has_more = any([left[node_id] or one.has_more for node_id, one in found.items()])
        following = positions | {node_id: _in_order(one) for node_id, one in before.items()}
        warnings = [f"{node_id}: {warning}" for node_id, one in found.items() for warning in one.warnings]
        return Page(events, following if has_more else None, missing, warnings)

    async def verify(self, heads: dict[str, Heads]) -> tuple[dict[str, dict[LogName, Verdict]], list[str]]:
        """Return the verdicts by node, and the nodes that did not respond or that `heads` names in vain."""
        verdicts, missing = await self._ask(
            VERIFY, heads, dict[LogName, Verdict], self._verify_here(heads), _VERIFY_TIMEOUT_S
        )
        return verdicts, sorted({*missing, *heads} - verdicts.keys())

    async def _ask(
        self, method: str, request: object, kind: type[T], here: Awaitable[T], timeout_s: float
    ) -> tuple[dict[str, T], list[str]]:
        others = [node for node in self._topology.current.nodes if node.node_id != self._me]
        decode = msgspec.msgpack.Decoder(kind).decode
        local, remote = await asyncio.gather(
            here, self._calls.read_each(others, method, _encode(request), decode, timeout_s=timeout_s)
        )
        responses = {self._me: local} | {node_id: one for node_id, one in remote.items() if one is not None}
        return dict(sorted(responses.items())), sorted(remote.keys() - responses.keys())

    async def _search_here(self, request: _Search) -> _Found:
        await self._recorder.flush()
        heads = {name: chain.head.sequence + 1 for name, chain in self._recorder.chains.items()}
        before = request.positions.get(self._me) or _in_order(heads)
        warnings = list(self._recorder.failures().values())

        def of_log(name: LogName, below: int) -> Iterator[Event]:
            for record in search(self._recorder.chains[name].files, request.wanted, below, warnings):
                yield Event(self._me, name, record)

        def collect() -> _Found:
            events: list[Event] = []
            size = 0
            for event in _latest_first(*map(of_log, LOGS, before)):
                if len(events) == request.limit or size > _PAGE_BYTES_MAX:
                    return _Found(events, True, before, warnings)
                events.append(event)
                size += len(_encode(event))
            return _Found(events, False, before, warnings)

        async with self._readers:
            return await asyncio.to_thread(collect)

    async def _verify_here(self, heads: Mapping[str, Heads]) -> dict[LogName, Verdict]:
        await self._recorder.flush()
        verdicts = {}
        for name, chain in self._recorder.chains.items():
            expected = heads.get(self._me, {}).get(name, [])
            async with self._readers:
                verdicts[name] = await asyncio.to_thread(verify, chain.files, expected, chain.head)
        for name, failure in self._recorder.failures().items():
            verdicts[name].problems.append(failure)
        return verdicts


def _latest_first(*sources: Iterator[Event]) -> Iterator[Event]:
    """Merge by time. Each source keeps its order, even if its clock was set back."""
    return heapq.merge(*sources, key=lambda event: event.record.time, reverse=True)


def _in_order(by_log: Mapping[LogName, int]) -> tuple[int, int, int, int]:
    return by_log["administration"], by_log["logins"], by_log["refusals"], by_log["data"]
