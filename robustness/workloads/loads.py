"""The workloads: operation mixes that run until stopped.

Each is a coroutine of one client. They pause between requests, for the sake of the machine that runs cluster, clients
and checkers all at once, and because a history must stay short; the pause is random, to avoid lockstep.
"""

from __future__ import annotations

import asyncio
import random
from dataclasses import dataclass, field

import msgspec

from robustness.checkers.bank import Bank, Transfer
from robustness.workloads import keys
from robustness.workloads.callers import Freshness
from robustness.workloads.client import VALUE, Client

PAUSE_S = 0.02
_ACCOUNTS = 5
_OPENING = 100
_TRANSFERS_MAX = 250
"""A bank's document grows with each transfer; after so many a new one is opened."""


@dataclass
class WorkloadContext:
    """The state that a round's clients share: the stop signal, the pace, and observations outside the history."""

    stop: asyncio.Event
    pause_s: float = PAUSE_S
    banks: dict[str, dict[int, Bank]] = field(default_factory=dict)
    """By key and version: the banks that were read."""

    async def rest(self, rng: random.Random) -> None:
        """Wait a while between two requests."""
        await asyncio.sleep(rng.uniform(0.5, 1.5) * self.pause_s)


async def register(client: Client, ring: keys.KeyRing, rng: random.Random, shared: WorkloadContext) -> None:
    """Read, write, and compare-and-set a few keys that all clients use."""
    known: dict[str, int] = {}
    while not shared.stop.is_set():
        key = ring.draw()
        action = rng.random()
        if action < 0.45:
            operation, _ = await client.read(key)
        elif action < 0.75 or key not in known:
            operation = await client.write(key)
        else:
            operation = await client.cas(key, known[key])
        if operation.version is not None and (operation.ok or operation.failed_condition):
            known[key] = operation.version
        await shared.rest(rng)


async def inserts(client: Client, contended: keys.KeyRing, rng: random.Random, shared: WorkloadContext) -> None:
    """Insert keys that must not exist: most of its own, some that other clients want too."""
    while not shared.stop.is_set():
        key = contended.draw() if rng.random() < 0.2 else keys.fresh(rng)
        await client.insert(key)
        await shared.rest(rng)


async def bank(client: Client, ring: keys.KeyRing, rng: random.Random, shared: WorkloadContext) -> None:
    """Move money between accounts of one bank, by compare-and-set on what was read."""
    opening = Bank((_OPENING,) * _ACCOUNTS, (_OPENING,) * _ACCOUNTS)
    while not shared.stop.is_set():
        key = rng.choice(ring.keys)
        found, document = await client.read(key)
        if not found.ok:
            await shared.rest(rng)
            continue
        if document is None or found.version is None:
            await client.insert(key, msgspec.to_builtins(opening))
            continue
        now = msgspec.convert({name: value for name, value in document.items() if name != VALUE}, Bank)
        shared.banks.setdefault(key, {})[found.version] = now
        if len(now.transfers) >= _TRANSFERS_MAX:
            ring.retire(key)
            continue
        source, target = rng.sample(range(_ACCOUNTS), 2)
        name = client.fresh_value()
        after = now.after(Transfer(name, source, target, rng.randrange(1, 10)))
        await client.cas(key, found.version, msgspec.to_builtins(after), name)
        await shared.rest(rng)


async def session(client: Client, ring: keys.KeyRing, rng: random.Random, shared: WorkloadContext) -> None:
    """Write, and read from any replica, carrying the session."""
    loose = Freshness("eventual", session=True)
    bounded = Freshness("bounded", 1000, session=True)
    while not shared.stop.is_set():
        key = ring.draw()
        action = rng.random()
        if action < 0.3:
            await client.write(key, session=True)
        else:
            await client.read(key, loose if action < 0.8 else bounded)
        await shared.rest(rng)


async def bounded(client: Client, ring: keys.KeyRing, rng: random.Random, shared: WorkloadContext) -> None:
    """Read from any replica with a bound on its lag."""
    while not shared.stop.is_set():
        max_lag_ms = rng.choice((100, 300, 1000, 5000))
        await client.read(ring.draw(), Freshness("bounded", max_lag_ms))
        await shared.rest(rng)
