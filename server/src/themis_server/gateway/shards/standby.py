"""The standby barrier: waits until a standby site has everything that the cluster has acknowledged, in every group.

A standby receives each Raft group separately, so a promotion can keep a step and lose the one that it relied on.
Whatever deletes data that has a successor elsewhere, or publishes data that was written elsewhere, takes the barrier
first. `node.standby.barrier` is the standby's side.

    /standby/barrier    rewritten by each barrier; its revision is the barrier's number
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from typing import Final, Protocol

from themis_server.errors import ThemisServerError, not_ready
from themis_server.metadata.stores.protocol import FREES_SPACE, MetadataStore, Put
from themis_server.metadata.topology import sites
from themis_server.metadata.topology.model import CurrentTopology, Node
from themis_server.observability.log import get_logger

KEY: Final = "/standby/barrier"
TIMEOUT_S: Final = 10.0
_RETRY_S: Final = 0.5
_log = get_logger(__name__).limited(burst=1, interval_s=60.0)


class Standby(Protocol):
    """The standby sites of a cluster, if it has any."""

    @property
    def exists(self) -> bool:
        """Whether there is one."""
        ...

    async def barrier(self) -> None:
        """Return once any promotion keeps all that was acknowledged before this call; raises `ThemisServerError`."""
        ...


class NoStandby:
    """The `Standby` of a node that is not in a cluster."""

    exists = False

    async def barrier(self) -> None:
        """Return at once."""


class StandbySites:
    """`confirm` has a standby node pass the latest barrier, within `TIMEOUT_S`, or raises. Event loop only."""

    def __init__(self, view: CurrentTopology, store: MetadataStore, confirm: Callable[[Node], Awaitable[None]]) -> None:
        self._view = view
        self._store = store
        self._confirm = confirm

    @property
    def exists(self) -> bool:
        """Whether some standby node should hold all shards."""
        return bool(self._sites())

    async def barrier(self) -> None:
        """Wait for so many nodes of each site that every promotion includes one; raises not_ready."""
        if not (awaited := self._sites()):
            return
        await self._store.transaction({}, [Put(KEY, b"{}"), FREES_SPACE])  # a drop on a full disk needs it
        for datacenter, site in awaited.items():
            if not await self._is_confirmed(site):
                _log.warning("standby.awaited", datacenter=datacenter)
                await asyncio.sleep(_RETRY_S)  # callers repeat it, and a node that is down fails at once
                raise not_ready(
                    f"the standby site {datacenter} has not caught up within {TIMEOUT_S:.0f} s, and a promotion could "
                    "lose data without that; wait for it, or if it is lost, run `themis-admin remove-node --force`"
                )

    def _sites(self) -> dict[str, list[Node]]:
        found = sites.standby_sites(self._view.current)
        return {datacenter: site for datacenter, site in found.items() if any(map(sites.holds_all_shards, site))}

    async def _is_confirmed(self, site: Sequence[Node]) -> bool:
        async def ask(node: Node) -> str:
            try:
                await self._confirm(node)
            except ThemisServerError:  # the others may suffice
                return ""
            return node.node_id

        confirmed = set[str]()
        asked = [asyncio.create_task(ask(node)) for node in site if sites.holds_all_shards(node)]
        try:
            for answer in asyncio.as_completed(asked):
                confirmed.add(await answer)
                if sites.meets_every_promotion(site, confirmed):
                    return True
        finally:
            for task in asked:
                task.cancel()
        return False
