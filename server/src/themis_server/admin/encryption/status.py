"""Turns the inventory of a data directory into a node's report, and the nodes' reports into the cluster's."""

from __future__ import annotations

import heapq
from collections.abc import Callable, Iterable, Sequence
from datetime import UTC, datetime
from typing import Final

from themis_server._generated import models
from themis_server.admin.encryption.inventory import Inventory, OtherFile
from themis_server.security.keyring import Keyring

_NAMED_FILES_MAX: Final = 20


def node_status(
    node_id: str, inventory: Inventory, keyring: Keyring | None, activity: str, failure: str | None
) -> models.NodeEncryption:
    """Describe a node; `activity` and `failure` are those of its data key rotation."""
    encrypted = sum([file.size_bytes for file in inventory.encrypted.values()]) + inventory.temporary_bytes
    total = encrypted + sum([file.size_bytes for file in inventory.plaintext])
    is_complete = keyring is not None and not inventory.plaintext
    coverage = models.EncryptionCoverage(
        percent=_percent(encrypted, total, is_complete=is_complete),
        total_bytes=total,
        encrypted_bytes=encrypted,
        plaintext_file_count=len(inventory.plaintext),
        plaintext_files=_files(heapq.nlargest(_NAMED_FILES_MAX, inventory.plaintext, lambda file: file.size_bytes)),
        readable_files=_files(inventory.readable),
    )
    if keyring is None:
        return models.NodeEncryption(node_id=node_id, state="plaintext", coverage=coverage)
    return models.NodeEncryption(
        node_id=node_id,
        state="encrypted" if is_complete else "partial",
        coverage=coverage,
        keys=_keys(inventory, keyring, activity, failure),
    )


def _keys(inventory: Inventory, keyring: Keyring, activity: str, failure: str | None) -> models.EncryptionKeys:
    usage = []
    for number, created_ms in sorted(keyring.created_ms.items()):
        sizes = [file.size_bytes for file in inventory.encrypted.values() if file.key_number == number]
        usage.append(
            models.DataKeyUsage(number=number, created_at=_time(created_ms), files=len(sizes), size_bytes=sum(sizes))
        )
    *older, newest = usage
    remaining = sum([key.size_bytes for key in older])
    rotation = models.DataKeyRotation(
        percent=_percent(newest.size_bytes, newest.size_bytes + remaining, is_complete=not remaining),
        remaining_files=sum([key.files for key in older]),
        remaining_bytes=remaining,
        activity=activity,
        failure=failure,
    )
    return models.EncryptionKeys(
        master_key_since=_time(keyring.master_key_since_ms),
        has_recovery_key=keyring.recovery_public_key is not None,
        is_recovering=keyring.is_recovering,
        data_keys=usage,
        rotation=rotation if older else None,
    )


def cluster_status(nodes: Sequence[models.NodeEncryption]) -> models.EncryptionStatus:
    """Describe a cluster, with a warning for each kind of gap."""
    warnings = []

    def warn(message: str, applies: Callable[[models.NodeEncryption], object]) -> None:
        if names := [node.node_id for node in nodes if applies(node)]:
            warnings.append(message.format(", ".join(names)))

    if any([node.keys for node in nodes]):
        warn(
            "The cluster is only partly encrypted: replicas on {} are plaintext.",
            lambda node: node.state == "plaintext",
        )
    warn("The coverage of {} is unknown.", lambda node: node.state == "unreachable")
    warn("There are plaintext files on {}.", lambda node: node.state == "partial")
    warn("The recovery key started {}: set a new master key.", lambda node: node.keys and node.keys.is_recovering)
    is_complete = all([node.state == "encrypted" for node in nodes])
    return models.EncryptionStatus(complete=is_complete, warnings=warnings, items=list(nodes))


def _percent(part: int, whole: int, *, is_complete: bool) -> float:
    """Round down to a tenth, so that 100 means everything."""
    return 100.0 if is_complete else min(1000 * part // max(whole, 1), 999) / 10


def _files(files: Iterable[OtherFile]) -> list[models.UnencryptedFile]:
    return [models.UnencryptedFile(path=file.path, size_bytes=file.size_bytes, reason=file.reason) for file in files]


def _time(unix_ms: int) -> datetime:
    return datetime.fromtimestamp(unix_ms // 1000, UTC)
