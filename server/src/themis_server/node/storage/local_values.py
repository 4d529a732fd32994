"""The values that a node keeps for itself, such as the last topology that it saw."""

from __future__ import annotations

from contextlib import suppress

import msgspec

from themis_server.storage import keys
from themis_server.storage.engine import Engine, Overlay
from themis_server.storage.errors import CorruptionError, DiskFull


class DiskMetadataCache:
    """A `metadata.stores.local_cache.LocalCache` in the node's state database.

    Every save is synced: fencing depends on it surviving a power failure. No peer has these values, and a repair needs
    them to find the peers, so a spare copy is kept in memory and in the log database.
    """

    def __init__(self, state: Engine, log: Engine | None = None) -> None:
        self._state = state
        self._log = log
        self._stored = {} if log is None else _spare_copy(log)
        self._values = dict(self._stored)
        for name in self._stored:  # offline commands change only the originals
            self.load(name)

    def load(self, name: str) -> bytes | None:
        """Return what was saved under a name, None if nothing was."""
        try:
            self._values[name] = self._state.get(_key(name))
        except CorruptionError:
            if name not in self._values:
                raise
        return self._values[name]

    def save(self, name: str, data: bytes) -> None:
        """Durably replace a value."""
        self._values[name] = data  # first: a repair may swap in these values at any moment
        overlay = Overlay(self._state)
        overlay.put(_key(name), data)
        self._state.write(overlay)
        self._state.sync()

    def pairs(self) -> list[tuple[bytes, bytes | None]]:
        """Return the storage keys and values from memory. Any thread."""
        return [(_key(name), value) for name, value in self._values.copy().items()]

    @property
    def is_spare_copy_stale(self) -> bool:
        """Whether `write_spare_copy` has work to do."""
        return self._values != self._stored

    def write_spare_copy(self) -> None:
        """Update the copy in the log database. Call on the thread that writes the log."""
        values = self._values.copy()
        if self._log is not None and values != self._stored:
            overlay = Overlay(self._log)
            overlay.put(keys.LOCAL_COPY_KEY, msgspec.msgpack.encode(values))
            with suppress(DiskFull):  # it stays stale, and is tried again
                self._log.write(overlay)
                self._log.sync()
                self._stored = values


def restore_spare_copy(state: Engine, log: Engine) -> DiskMetadataCache:
    """Put the spare copy into an empty state database, and return its values."""
    overlay = Overlay(state)
    overlay.pending.update({_key(name): value for name, value in _spare_copy(log).items()})
    state.write(overlay)
    return DiskMetadataCache(state, log)


def _spare_copy(log: Engine) -> dict[str, bytes | None]:
    stored = log.get(keys.LOCAL_COPY_KEY)
    return {} if stored is None else msgspec.msgpack.decode(stored, type=dict[str, bytes | None])


def _key(name: str) -> bytes:
    return keys.TOPOLOGY_KEY + name.encode()
