"""Background jobs of shard leaders: finish the transactions of failed coordinators, and delete old records."""

from __future__ import annotations

import asyncio
from typing import Final

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.coordinator import abort_orphan, recover
from themis_server.gateway.transactions.driver import Driver
from themis_server.metadata.topology.model import shard_id
from themis_server.observability.log import get_logger
from themis_server.shard.replica import Replica
from themis_server.statemachine.commands.command import ExpireTransactions
from themis_server.statemachine.state.intents import Intent
from themis_server.statemachine.transactions.participant import load_horizon
from themis_server.storage import keys

_RECOVER_EVERY_S: Final = 0.2
"""An intent that two rounds in a row have seen is looked up in its home shard."""
_LARGE_QUIET_S: Final = 1.5
"""A large one is looked up once it has not been renewed for so long."""
_RECOVER_TIMEOUT_S: Final = 1.0
_EXPIRE_EVERY_S: Final = 30.0
"""A transaction that runs for longer than this may be refused, and is then retried."""
_MS_PER_S: Final = 1000
_log = get_logger(__name__).limited()


class TransactionRecovery:
    """Cleans up after transactions in the shards that this node leads. Event loop only."""

    def __init__(self, shards: Shards, driver: Driver, clock: Clock, reservation_max_s: float) -> None:
        self._reservation_max_s = reservation_max_s
        self._shards = shards
        self._driver = driver
        self._now_s = clock.monotonic_s
        self._seen_s: dict[tuple[int, int], float] = {}
        """When each open intent was first seen, by shard and version."""
        self._renewed_s: dict[tuple[int, int, int], float] = {}
        """The same for the latest renewal of each, by its number too."""
        self.recovered = 0
        """How many intents were resolved without their coordinator so far."""

    async def resolve_intents(self) -> None:
        """Resolve abandoned intents, forever."""
        while True:
            await self.resolve_once()
            await asyncio.sleep(_RECOVER_EVERY_S)

    async def expire_records(self) -> None:
        """Delete old transaction records, forever."""
        while True:
            await asyncio.sleep(_EXPIRE_EVERY_S)
            try:
                await self.expire_once()
            except ThemisServerError as error:  # the records stay until every shard can be reached
                _log.warning("transactions.expiry.postponed", why=error.detail)

    async def resolve_once(self) -> None:
        """Resolve the intents that the last round saw too. Transactions are aborted once their lease has run out."""
        now_s, earlier = self._now_s(), self._seen_s
        intents = {(replica.group, one.version): one for replica in self._led() for one in replica.view.intents}
        self._seen_s = {key: earlier.get(key, now_s) for key in intents}
        renewals = [(*key, intent.renewals) for key, intent in intents.items()]
        self._renewed_s = {key: self._renewed_s.get(key, now_s) for key in renewals}
        lingering = [
            (key[0], intent, now_s - self._renewed_s[*key, intent.renewals])
            for key, intent in intents.items()
            if key in earlier and not (intent.is_reservation and now_s < self._reserved_until_s(key, intent))
        ]
        due = [(shard, one, age_s) for shard, one, age_s in lingering if not one.is_large or age_s >= _LARGE_QUIET_S]
        await asyncio.gather(*[self._recover(*found) for found in due])

    def _reserved_until_s(self, key: tuple[int, int], intent: Intent) -> float:
        lease_end_s = self._renewed_s[*key, intent.renewals] + intent.lease_ms / _MS_PER_S
        return min(lease_end_s, self._seen_s[key] + self._reservation_max_s)

    async def _recover(self, shard: int, intent: Intent, age_s: float) -> None:
        topology = self._shards.routing.topology
        if intent.is_reservation or intent.home in topology.current.deleted_shards:
            exchange = abort_orphan(shard, intent)
        elif shard_id(intent.home) in topology.groups:
            exchange = recover(shard, intent, abort=age_s * _MS_PER_S >= intent.lease_ms)
        else:
            return  # this node has not learned of the home shard yet
        is_resolved = await self._driver.run(exchange, None, _RECOVER_TIMEOUT_S)
        self.recovered += is_resolved

    async def expire_once(self) -> None:
        """Delete the records behind each horizon, and advance it.

        Transactions behind a horizon can no longer commit, so those that did have all their intents in place. Once
        every intent that exists now is resolved, nothing will ask for their records again.

        Raises:
            ThemisServerError: some shard cannot be reached, or it or a standby site still has those intents.
        """
        commands = {
            replica.group: ExpireTransactions(load_horizon(replica.engine, replica.group).expired_us)
            for replica in self._led()
            if any(True for _ in replica.engine.scan(*keys.transaction_records_range(replica.group), 1))
        }
        if not commands:
            return
        await self._shards.await_intents()
        await self._shards.standby.barrier()  # there too, or a promotion would abort a part of a committed transaction
        for reply in (await self._driver.send(commands)).values():
            if isinstance(reply, ThemisServerError):
                raise reply

    def _led(self) -> list[Replica]:
        return [replica for replica in self._shards.routing.replicas.by_shard.values() if replica.view.is_leader]
