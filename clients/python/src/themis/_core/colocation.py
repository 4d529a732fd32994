"""The client's cache of colocated namespaces, whose requests are routed by a placement key instead of a UUID.

Requests echo the key that they were routed by (`Themis-Placement: acme=<uuid>`). If it is wrong or missing, the server
still answers correctly, and responds with the right key or with `acme=hashed`. So entries need no expiry. A key stays
the same when its namespace moves to another shard: only the token table changes.
"""

from __future__ import annotations

import re
import threading
from collections import OrderedDict
from typing import Final, NamedTuple

from themis.placement import key_hash

__all__ = ["NAMESPACES_MAX", "PLACEMENT_HEADER", "PlacementCache"]

PLACEMENT_HEADER: Final = "Themis-Placement"
NAMESPACES_MAX: Final = 16_384
"""Beyond this the oldest entry is evicted, which costs its namespace one forwarded request."""

_ENTRY: Final = re.compile(
    r"([A-Za-z0-9_][A-Za-z0-9_.-]{0,62})=(?:hashed|([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}))"
)


class PlacementKey(NamedTuple):
    """A colocated namespace's key: its hash, and its entry in the header."""

    hash: int
    echo: str


class PlacementCache:
    """The placement keys by namespace. Thread-safe."""

    __slots__ = ("_keys", "_lock")

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._keys: OrderedDict[str, PlacementKey] = OrderedDict()

    def get(self, namespace: str) -> PlacementKey | None:
        """Return the key of a namespace; None if it is hashed or unknown."""
        return self._keys.get(namespace)

    def note(self, text: str) -> None:
        """Apply the placement header of a response, ignoring malformed entries."""
        for part in text.split(","):
            entry = _ENTRY.fullmatch(part.strip(" \t"))
            if entry is None:
                continue
            namespace, key = entry.groups()
            with self._lock:
                if key is None:
                    self._keys.pop(namespace, None)
                else:
                    self._keys[namespace] = PlacementKey(key_hash(key), entry[0])
                if len(self._keys) > NAMESPACES_MAX:
                    self._keys.popitem(last=False)
