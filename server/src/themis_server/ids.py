"""Identifiers for requests, nodes and entities.

A request id must be cheap and unique across restarts; a Raft id must be stable across restarts of a node; a UUID must
be in the lower-case form on which URNs and the hash ring are defined.
"""

from __future__ import annotations

import itertools
import os
import re
import uuid
from typing import Final

import xxhash

__all__ = [
    "PROCESS_LABEL",
    "RequestIds",
    "machine_of",
    "named_uuid",
    "new_uuid",
    "process_label",
    "process_name",
    "raft_id",
]

PROCESS_LABEL: Final = re.compile(r"process-([0-9]+)")
_RAFT_ID_MASK: Final = (1 << 63) - 1
_BOOT_BYTES: Final = 6


class RequestIds:
    """Generates request ids: a random per-process prefix, then a hex counter (`9f3c52ab01d4-1a`).

    Two prefixes collide with probability 2^-48. `next` is atomic in CPython (one call into `itertools.count`), so
    threads may share an instance.
    """

    __slots__ = ("_counter", "_prefix")

    def __init__(self, boot: bytes | None = None) -> None:
        """Use `boot` (1..32 bytes) as the prefix, for the simulator and tests; by default it is random."""
        chosen = os.urandom(_BOOT_BYTES) if boot is None else boot
        if not 1 <= len(chosen) <= 32:
            raise ValueError(f"a boot prefix has 1 to 32 bytes, this one has {len(chosen)}")
        self._prefix = chosen.hex() + "-"
        self._counter = itertools.count(1)

    def next(self) -> str:
        """Return the next id; always a valid `X-Request-Id` (`[A-Za-z0-9._-]{1,128}`)."""
        return f"{self._prefix}{next(self._counter):x}"


def raft_id(node_name: str, instance: str = "") -> int:
    """Return the Raft id of a node: XXH64 (seed 0) of its UTF-8 name, truncated to 63 bits, never 0.

    Raft reserves 0 for "none", and 63 bits fit every signed integer type on the way (etcd, JSON in other languages,
    SQL). Ids must be unique within a cluster; that is checked when a node joins.

    With the `instance` of a data directory, the id is that directory's alone. A successor of the same name then cannot
    be taken for the voter whose log and votes were lost. Releases before 0.6 reject such ids.
    """
    text = f"{node_name}/{instance}" if instance else node_name
    return (xxhash.xxh64_intdigest(text.encode()) & _RAFT_ID_MASK) or 1


def process_label(number: int) -> str:
    """Return what names a further process of a machine: its directory, and the end of its node id."""
    return f"process-{number}"


def process_name(machine: str, number: int) -> str:
    """Return the node id of a process. The first has the name of its machine."""
    return machine if number == 1 else f"{machine}.{process_label(number)}"


def machine_of(node_name: str) -> str:
    """Return the machine of a node: the failure domain, and the name in its certificate."""
    machine, _, label = node_name.rpartition(".")
    return machine if machine and PROCESS_LABEL.fullmatch(label) else node_name


def new_uuid() -> str:
    """Return a fresh UUID v4 as 36 lower-case characters."""
    return str(uuid.uuid4())


def named_uuid(namespace: uuid.UUID, name: str) -> str:
    """Return the UUID v5 of `name` in `namespace`: the same key for the same natural key, at every load."""
    return str(uuid.uuid5(namespace, name))
