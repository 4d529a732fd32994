"""Which steps need which others. A step needs facts, such as "this parent exists", that other steps provide.

It holds no Python object for a step, since there may be millions.
"""

from __future__ import annotations

import asyncio
from array import array
from collections.abc import Iterator
from hashlib import blake2b
from typing import Final, NamedTuple

from themis_server.gateway.transactions.large.key_list import KeyList
from themis_server.query.buffers.compact import ABSENT, KeyTable

_KEY_BYTES: Final = 20
_YIELD_EVERY: Final = 5000
NEVER: Final = bytes(_KEY_BYTES)
"""A fact that no step provides."""
_MET: Final = -1
_BLOCKED: Final = -2
LEVEL_LAST: Final = 100
"""That of the steps which depend on each other, as in a swap, or on a longer chain. They are written together."""


def fact(*parts: bytes) -> bytes:
    """Return the name of a fact."""
    return blake2b(b"".join(parts), digest_size=_KEY_BYTES).digest()


class Unmet(NamedTuple):
    """A need that keeps a step from being written."""

    entity_key: bytes
    reason: int
    other: bytes


class Dependencies:
    """Steps are given by their numbers. All are added before `resolve` is called."""

    def __init__(self) -> None:
        self._numbers = KeyTable(None, _KEY_BYTES)
        self._keys = KeyList()
        self._causes = array("i")
        """For each step, the need that blocks it."""
        self._providers = KeyTable(None, _KEY_BYTES)
        self._needs = KeyList()
        """Each fact with the step that needs it."""
        self._reasons = KeyList()
        """For each need, the document that it concerns, and its caller's number for the constraint."""
        self._first_edges = array("i")
        self._next_edges = array("i")
        """These two link the needs that each step meets."""
        self._levels = bytearray()

    def add(self, entity_key: bytes) -> int:
        """Add a step, and return its number."""
        self._numbers[entity_key] = number = len(self._keys)
        self._keys.append(entity_key, 0)
        self._causes.append(_MET)
        return number

    def provide(self, step: int, provided: bytes) -> None:
        """Note a fact that holds once a step is written. Of several such steps, the first counts."""
        self._providers.put(provided, step, replaces=False)

    def provider(self, provided: bytes) -> bytes | None:
        """Return the entity key of the step that provides a fact, so far."""
        return None if (step := self._providers.get(provided)) == ABSENT else self._keys[step][0]

    def need(self, step: int, needed: bytes, reason: int, other: bytes) -> None:
        """Note that a step cannot be written before a fact holds."""
        self._needs.append(needed, step)
        self._reasons.append(other, reason)

    def block(self, step: int) -> None:
        """Exclude a step for a reason of the caller's."""
        self._causes[step] = _BLOCKED

    async def resolve(self) -> None:
        """Block the steps whose needs are not met, and then those that need them."""
        causes, self._first_edges = self._causes, array("i", [ABSENT]) * len(self._keys)
        for at in range(len(self._needs)):
            needed, step = self._needs[at]
            if (provider := self._providers.get(needed)) in (ABSENT, step):
                self._next_edges.append(ABSENT)
                if provider == ABSENT and causes[step] == _MET:
                    causes[step] = at
            else:
                self._next_edges.append(self._first_edges[provider])
                self._first_edges[provider] = at
            if not at % _YIELD_EVERY:
                await asyncio.sleep(0)
        blocked = array("i", (step for step, cause in enumerate(causes) if cause != _MET))
        for count, provider in enumerate(blocked):  # it grows meanwhile
            for at, step in self._dependents(provider):
                if causes[step] == _MET:
                    causes[step] = at
                    blocked.append(step)
            if not count % _YIELD_EVERY:
                await asyncio.sleep(0)

    def _dependents(self, provider: int) -> Iterator[tuple[int, int]]:
        at = self._first_edges[provider]
        while at != ABSENT:
            yield at, self._needs[at][1]
            at = self._next_edges[at]

    def is_blocked(self, entity_key: bytes) -> bool:
        """Whether a document has a step that must be left out."""
        return (step := self._numbers.get(entity_key)) != ABSENT and self._causes[step] != _MET

    def unblocked(self) -> Iterator[tuple[int, bytes]]:
        """Yield the number and the entity key of each step that can be written."""
        return ((step, self._keys[step][0]) for step, cause in enumerate(self._causes) if cause == _MET)

    def unmet(self) -> Iterator[Unmet]:
        """Yield why steps are blocked, except by `block`."""
        for step, cause in enumerate(self._causes):
            if cause >= 0:
                other, reason = self._reasons[cause]
                yield Unmet(self._keys[step][0], reason, other)

    async def order(self, together_max: int) -> int:
        """Give each step a level above those that it needs, until few are left; return how many have `LEVEL_LAST`."""
        causes, waiting = self._causes, array("i", [0]) * len(self._keys)
        for provider in range(len(waiting)):
            for _, step in self._dependents(provider):
                waiting[step] += 1
            if not provider % _YIELD_EVERY:
                await asyncio.sleep(0)
        self._levels = bytearray([LEVEL_LAST]) * len(waiting)
        left = causes.count(_MET)
        due = array("i", (step for step, count in enumerate(waiting) if not count and causes[step] == _MET))
        for level in range(LEVEL_LAST):
            if level and left <= together_max:
                break
            left, freed = left - len(due), array("i")
            for count, provider in enumerate(due):
                self._levels[provider] = level
                for _, step in self._dependents(provider):
                    waiting[step] -= 1
                    if not waiting[step] and causes[step] == _MET:
                        freed.append(step)
                if not count % _YIELD_EVERY:
                    await asyncio.sleep(0)
            due = freed
        return left

    def levels(self) -> list[int]:
        """Return the levels in order. There is always a level 0."""
        return sorted({0, *self._levels})

    def level_of(self, entity_key: bytes) -> int:
        """Return the level of a document; 0 if it has no step."""
        return 0 if (step := self._numbers.get(entity_key)) == ABSENT else self._levels[step]
