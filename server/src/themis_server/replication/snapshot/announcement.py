"""Whether a Raft message speaks of the content that came with it.

What the core has taken it cannot give back: if that cannot be installed, the node cannot go on. So it is looked at
before.
"""

from __future__ import annotations

import themis_native
from themis_server.replication.snapshot.manifest import Malformed, Manifest, decode_manifest


def announces(message: bytes, manifest: Manifest) -> bool:
    """Tell whether an encoded Raft message is about just this content. It is not if it cannot be read."""
    try:
        snapshot = themis_native.message_snapshot(message)
    except themis_native.StepError:
        return False
    return snapshot is not None and is_of(snapshot, manifest)


def is_of(snapshot: themis_native.Snapshot, manifest: Manifest) -> bool:
    """Tell whether a snapshot, as Raft has it, is this content."""
    if (snapshot.index, snapshot.term) != (manifest.index, manifest.term):
        return False
    try:
        return decode_manifest(snapshot.data) == manifest
    except Malformed:
        return False
