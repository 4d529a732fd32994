"""A node's data keys in memory: the keys from which each encrypted file derives its own."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Mapping
from typing import Final

__all__ = ["KEY_BYTES", "THROWAWAY", "DataKeys"]

KEY_BYTES: Final = 32
THROWAWAY: Final = 0
"""The number of a key that is never stored."""


class DataKeys:
    """Data keys by number, starting at 1. The one with the highest number encrypts new files.

    Any thread may read; only one at a time may add keys or subscribe.
    """

    def __init__(self, keys: Mapping[int, bytes]) -> None:
        self.by_number: Mapping[int, bytes] = dict(keys)
        """Replaced, never changed, when the keys change."""
        self._subscribers: list[Callable[[int, bytes], None]] = []
        self._throwaway = secrets.token_bytes(KEY_BYTES)

    @property
    def throwaway(self) -> DataKeys:
        """The key for files that need not outlive this process. It is only in memory, so no rotation waits for them."""
        return DataKeys({THROWAWAY: self._throwaway})

    @property
    def newest(self) -> int:
        """The number of the key for new files."""
        return max(self.by_number)

    def add(self, number: int, key: bytes) -> None:
        """Start using a key, which must already be durable in the keyring."""
        self.by_number = {**self.by_number, number: key}
        for subscriber in self._subscribers:
            subscriber(number, key)

    def forget_old(self) -> None:
        """Drop all keys but the newest. Subscribers keep theirs."""
        self.by_number = {self.newest: self.by_number[self.newest]}

    def subscribe(self, subscriber: Callable[[int, bytes], None]) -> None:
        """Call `subscriber` with every present and future key."""
        self._subscribers.append(subscriber)
        for number, key in self.by_number.items():
            subscriber(number, key)
