"""Pinned storage snapshots from which Raft snapshots are sent, shared by all replicas that need the same state.

A pin keeps RocksDB from reclaiming overwritten data. The number of pins is therefore bounded, and an unused pin is
released after a while, or at once when another group needs its slot.
"""

from __future__ import annotations

import threading
from dataclasses import dataclass, field

from themis_server.clock import Clock
from themis_server.replication.ports import SnapshotOffer
from themis_server.replication.snapshot.manifest import Manifest, encode, format_of, kind_of
from themis_server.replication.snapshot.source import Source
from themis_server.statemachine.state.machine import load_state
from themis_server.storage import keys
from themis_server.storage.engine import Engine
from themis_server.worker.bulk.pinned_view import PinnedView
from themis_server.worker.bulk.pool import BulkPool

_UNUSED_S = 1.0
"""How long a new, still unused pin is safe from eviction; its Raft message follows in the same iteration."""


def pin_group(engine: Engine, bulk: BulkPool | None, group: int) -> PinnedView:
    """Pin a group's state, to send it."""
    return PinnedView(engine.snapshot()) if bulk is None else bulk.pin("send", keys.group_ranges(group))


@dataclass(eq=False, slots=True)
class Pin:
    """A state that can be sent."""

    manifest: Manifest
    provided: SnapshotOffer
    view: PinnedView
    uses: int
    idle_since_s: float
    used: bool = False
    sources: dict[int, Source] = field(default_factory=dict)
    """By receiver, so that another attempt need not read again what has arrived."""


class Pins:
    """The pinned states of a node, one per group. Thread-safe: the driver pins, transfers acquire and release."""

    def __init__(
        self,
        engine: Engine,
        clock: Clock,
        *,
        prefix: str,
        pins_max: int,
        linger_s: float = 10.0,
        bulk: BulkPool | None = None,
    ) -> None:
        """Create an empty set of pins.

        Args:
            engine: the state.
            clock: measures how long a pin is idle.
            prefix: the prefix of snapshot names, unique to this node and run; must be valid in `Manifest.name`.
            pins_max: how many groups can be pinned at once.
            linger_s: how long an idle pin is retained for another replica, unless its slot is needed.
            bulk: reads large states; None to read all in this process.
        """
        self._engine = engine
        self._bulk = bulk
        self._clock = clock
        self._prefix = prefix
        self._pins_max = pins_max
        self._linger_s = linger_s
        self._pins: dict[int, Pin] = {}
        self._outdated: list[Pin] = []
        self._evicted: list[tuple[int, bytes]] = []
        self._made = 0
        self._lock = threading.Lock()

    def request(self, group: int, lowest_index: int, membership: bytes) -> SnapshotOffer | None:
        """Return a snapshot of the group at `lowest_index` or later, pinning one if needed; None if not possible now.

        Args:
            group: the group number.
            lowest_index: the lowest acceptable applied index.
            membership: the group's members, used if the state machine records none.
        """
        with self._lock:
            pin = self._pins.get(group)
            if pin is not None and pin.provided.index >= lowest_index:
                return pin.provided
            if pin is None and not self._make_room():
                return None
            state = load_state(self._engine, group)  # only the caller's thread changes it
            if not state.applied_index or state.applied_index < lowest_index:
                return None
            view = pin_group(self._engine, self._bulk, group)
            if pin is not None:
                self._retire(self._pins.pop(group))
            self._made += 1
            name = f"{self._prefix}-{self._made}"
            manifest = Manifest(
                format_of(state.rules), group, state.applied_index, state.applied_term, kind_of(group), name
            )
            members = state.membership or membership
            provided = SnapshotOffer(state.applied_index, state.applied_term, members, encode(manifest))
            self._pins[group] = Pin(manifest, provided, view, 0, self._clock.monotonic_s())
            return provided

    def _make_room(self) -> bool:
        """Make room for another pin, evicting an idle one if necessary; return whether there is room."""
        if len(self._pins) < self._pins_max:
            return True
        now_s = self._clock.monotonic_s()
        idle = [
            (pin.idle_since_s, group)
            for group, pin in self._pins.items()
            if not pin.uses and (pin.used or now_s - pin.idle_since_s >= _UNUSED_S)
        ]
        if idle:
            self._evicted += self._release([min(idle)[1]])
        return bool(idle)

    def acquire(self, group: int, manifest: bytes) -> Pin | None:
        """Return the pin for `manifest`, which must be returned with `done`; None if it was released."""
        with self._lock:
            pin = self._pins.get(group)
            if pin is None or pin.provided.manifest != manifest:
                return None
            pin.uses += 1
            pin.used = True
            return pin

    def offers(self, group: int, manifest: bytes) -> bool:
        """Whether the snapshot for `manifest` is still available."""
        with self._lock:
            pin = self._pins.get(group)
            return pin is not None and pin.provided.manifest == manifest

    def done(self, pin: Pin) -> None:
        """Give a pin back."""
        with self._lock:
            pin.uses -= 1
            pin.idle_since_s = self._clock.monotonic_s()
            if pin.uses == 0 and pin in self._outdated:
                self._outdated.remove(pin)
                pin.view.release()

    def _retire(self, pin: Pin) -> None:
        if pin.uses:
            self._outdated.append(pin)
        else:
            pin.view.release()

    def expire(self) -> list[tuple[int, bytes]]:
        """Release the pins that have been idle for too long.

        Returns (group, manifest) of each, and of those evicted since the last call: Raft must stop offering them.
        """
        with self._lock:
            due_s = self._clock.monotonic_s() - self._linger_s
            idle = [group for group, pin in self._pins.items() if not pin.uses and pin.idle_since_s <= due_s]
            evicted, self._evicted = self._evicted, []
            return evicted + self._release(idle)

    def forget(self, group: int) -> list[tuple[int, bytes]]:
        """Stop offering a group's snapshot: its content was damaged, or the group is leaving this node."""
        with self._lock:
            return self._release([group] if group in self._pins else [])

    def _release(self, groups: list[int]) -> list[tuple[int, bytes]]:
        released = []
        for group in groups:
            pin = self._pins.pop(group)
            released.append((group, pin.provided.manifest))
            self._retire(pin)
        return released

    def release_all(self) -> None:
        """Release every view, also those in use: the store is about to be closed."""
        with self._lock:
            for pin in [*self._pins.values(), *self._outdated]:
                pin.view.release()
            self._pins.clear()
            self._outdated.clear()

    @property
    def held(self) -> int:
        """How many views are pinned."""
        with self._lock:
            return len(self._pins) + len(self._outdated)
