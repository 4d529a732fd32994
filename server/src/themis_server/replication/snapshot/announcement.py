"""Checks that a Raft snapshot message describes the content that arrived with it.

The core cannot undo accepting a snapshot, and the node must stop if it then cannot be installed. So the message is
checked first.
"""

from __future__ import annotations

import themis_native
from themis_server.replication.snapshot.manifest import MalformedMessage, Manifest, decode_manifest


def announces(message: bytes, manifest: Manifest) -> bool:
    """Whether an encoded Raft message describes exactly this content; False if it cannot be decoded."""
    try:
        snapshot = themis_native.message_snapshot(message)
    except themis_native.StepError:
        return False
    return snapshot is not None and matches_manifest(snapshot, manifest)


def matches_manifest(snapshot: themis_native.Snapshot, manifest: Manifest) -> bool:
    """Whether a Raft snapshot matches this manifest."""
    if (snapshot.index, snapshot.term) != (manifest.index, manifest.term):
        return False
    try:
        return decode_manifest(snapshot.data) == manifest
    except MalformedMessage:
        return False
