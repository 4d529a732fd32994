"""Rotates the keys of this node.

A master key rotation replaces the keyring once, atomically. A data key rotation adds a key, rewrites the files, and
retires the old key. That is a job which needs no record: the keyring says that it is under way, and the headers say
what is left.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Final

from themis_server._generated import models
from themis_server.admin.encryption.checkpoints import update_checkpoints
from themis_server.admin.encryption.inventory import Inventory, take_inventory
from themis_server.admin.encryption.rewriting import FileOwners, FileRewriter
from themis_server.admin.encryption.status import node_status
from themis_server.clock import Clock
from themis_server.config import Config
from themis_server.errors import not_ready
from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, job_id
from themis_server.jobs.resumer import Resumer
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.security.encrypted_files import HeaderError
from themis_server.security.keyring import Keyring, public_key_of
from themis_server.security.master_keys import EncryptionKeyError, load_master_keys
from themis_server.storage.errors import EngineError
from themis_server.threads import finish_in_thread

_PAUSE_MIN_S: Final = 0.05
_PAUSE_MAX_S: Final = 10.0
_MEASURE_EVERY_S: Final = 300.0
_REWRITING: Final = "rewriting files"
_log = get_logger(__name__)


class PlaintextNode:
    """The `LocalEncryption` of a node without keys."""

    def __init__(self, config: Config) -> None:
        self._node = config.node

    async def status(self) -> models.NodeEncryption:
        """Describe the files."""
        inventory = await asyncio.to_thread(take_inventory, self._node.data_path, None)
        return node_status(self._node.id, inventory, None, "", None)

    async def rotate(self, kind: models.EncryptionKeyKind) -> models.NodeKeyRotation:
        """Refuse."""
        detail = f"it is not encrypted, so it has no {kind} key; stop it and run `themis-server encrypt`"
        return models.NodeKeyRotation(node_id=self._node.id, outcome="failed", detail=detail)


class DataKeyRotations(Resumer):
    """The kind `key_rotation`. A plaintext node has no `rotator`, but shows and steers the jobs of the others."""

    kind = paced_as = "key_rotation"
    affinity = Affinity.NODE
    retry_s = (_PAUSE_MIN_S, _PAUSE_MAX_S)

    def __init__(self, rotator: KeyRotator | None) -> None:
        self._rotator = rotator

    def discover(self) -> list[Job]:
        """Return the rotation that the keyring shows."""
        return [] if self._rotator is None else list(self._rotator.unfinished())

    def can_cancel(self, job: Job) -> bool:
        """New files have the new key already."""
        return False

    async def resume(self, execution: Execution) -> None:
        """Rewrite files, and wait for those that are in use, until the old key is retired."""
        pause_s = _PAUSE_MIN_S
        while self._rotator is not None and execution.job.id in [job.id for job in self.discover()]:
            if failure := await self._rotator.advance(execution):
                raise not_ready(failure)
            if self.discover():
                await execution.sleep(pause_s)
                pause_s = min(2 * pause_s, _PAUSE_MAX_S)


class KeyRotator:
    """The `LocalEncryption` of an encrypted node. Event loop only."""

    def __init__(
        self, config: Config, keyring: Keyring, owners: FileOwners, clock: Clock, instruments: Instruments
    ) -> None:
        self._node_id, self._root, self._settings = config.node.id, config.node.data_path, config.encryption
        self._keyring = keyring
        self._clock = clock
        self._instruments = instruments
        self._rewriter = FileRewriter(
            self._root, keyring.keys, owners, self._settings.rotation_bytes_per_s, config.storage.disk_reserve_bytes
        )
        self._changing = asyncio.Lock()
        self._advancing = asyncio.Lock()
        self._has_changed = asyncio.Event()
        self._activity = _REWRITING
        self._failure: str | None = None
        since = instruments.encryption_key_since
        since.labels("master").set_function(lambda: keyring.master_key_since_ms // 1000)
        since.labels("data").set_function(lambda: min(keyring.created_ms.values()) // 1000)

    async def status(self) -> models.NodeEncryption:
        """Describe the files and the keys."""
        return node_status(self._node_id, await self._measure(), self._keyring, self._activity, self._failure)

    async def rotate(self, kind: models.EncryptionKeyKind) -> models.NodeKeyRotation:
        """Set the last configured key as the master key, or add a data key for a job to rewrite the files with."""
        try:
            async with self._changing:
                detail = await finish_in_thread(self._set_master_key if kind == "master" else self._add_data_key)
        except (EncryptionKeyError, OSError) as error:
            return models.NodeKeyRotation(node_id=self._node_id, outcome="failed", detail=str(error))
        finally:
            self._has_changed.set()
        _log.info("encryption.rotated", kind=kind)
        return models.NodeKeyRotation(node_id=self._node_id, outcome="rotated", detail=detail)

    def _set_master_key(self) -> str:
        keyring, key = self._keyring, load_master_keys(self._settings)[-1]
        source = self._settings.key_file or "the output of encryption.key_command"
        is_recovery_key = public_key_of(key) == keyring.recovery_public_key
        update_checkpoints(keyring)  # fails before any change, and completes an earlier attempt
        if is_recovery_key or keyring.is_master_key(key):
            raise EncryptionKeyError(
                f"the last key in {source} is {'the recovery key' if is_recovery_key else 'already the master key'}; "
                "append a new one from `themis-server keys new` as the last line"
            )
        keyring.set_master_key(key, self._clock.unix_ms())
        try:
            update_checkpoints(keyring)
        except (EncryptionKeyError, OSError) as error:
            raise EncryptionKeyError(
                f"the node uses the new master key, but a rollback checkpoint still needs the old one: {error}"
            ) from error
        return f"the last key in {source} is the master key now; remove the others"

    def _add_data_key(self) -> str:
        keyring = self._keyring
        if keyring.is_rotating:
            raise EncryptionKeyError(
                f"the rotation to data key {keyring.keys.newest} is still under way; follow it with "
                "`themis-admin encryption status --wait`"
            )
        update_checkpoints(keyring)
        self._activity, self._failure = _REWRITING, None
        return (
            f"data key {keyring.add_data_key(self._clock.unix_ms())} encrypts new files; the others are being rewritten"
        )

    def unfinished(self) -> Iterator[Job]:
        """Yield the job of the data key rotation, if one is under way."""
        if self._keyring.is_rotating:
            number = max(self._keyring.created_ms)
            identity = job_id("key_rotation", self._node_id, number)
            yield Job(identity, "key_rotation", f"data key {number} of {self._node_id}", unit="bytes")

    async def maintain(self) -> None:
        """Keep the metrics and the keyrings of the checkpoints current, until canceled."""
        while True:
            self._has_changed.clear()
            failure = await self.advance(None)
            with suppress(TimeoutError):
                async with asyncio.timeout(_PAUSE_MAX_S if failure else _MEASURE_EVERY_S):
                    await self._has_changed.wait()

    async def advance(self, rotation: Execution | None) -> str | None:
        """Do the upkeep, and what a rotation can do now; return why that failed, if it did."""
        failure = None
        try:
            async with self._advancing:  # else the upkeep would remove the copy that a rotation is writing
                async with self._changing:  # a checkpoint must have a key before any of its files does
                    await finish_in_thread(partial(update_checkpoints, self._keyring))
                    is_rotating = self._keyring.is_rotating
                inventory = await self._measure()
                await self._rewriter.remove_copies(path for file in inventory.encrypted.values() for path in file.paths)
                if rotation is not None and is_rotating and await self._rewrite(inventory, rotation):
                    self._has_changed.set()  # the upkeep completes a retirement that fails halfway
                    await self._retire()
        except (EncryptionKeyError, EngineError, HeaderError, OSError) as error:
            if (failure := str(error)) != self._failure:
                _log.warning("encryption.rotation.failed", why=failure)
        if failure or rotation is not None or not self._keyring.is_rotating:
            self._failure = failure
        return failure

    async def _rewrite(self, inventory: Inventory, rotation: Execution) -> bool:
        """Rewrite the files under old keys; return whether none is left."""

        async def pause(written_bytes: int, at_least_s: float) -> None:
            if written_bytes:
                rotation.report(rotation.job.done + written_bytes, phase=_REWRITING)
            await rotation.checkpoint(at_least_s=at_least_s)

        rewriter, self._activity = self._rewriter, _REWRITING
        before, newest = self._old_files(inventory), self._keyring.keys.newest
        old_bytes = sum([file.size_bytes for file in inventory.encrypted.values() if file.key_number != newest])
        rotation.report(total=rotation.job.done + old_bytes)
        await rewriter.rewrite(before, pause)
        left = self._old_files(await self._measure())
        if waiting := [path for path in left if not rewriter.is_disposable(path)]:
            if stuck := set(waiting).intersection(before):
                self._activity = rewriter.explain(min(stuck))
                rotation.report(phase=self._activity)
            return False
        self._activity = "waiting for the running queries and index builds to end"
        rotation.report(phase=self._activity)
        await rewriter.release(left)
        # A file can evade one walk by being renamed or ingested, but none moves twice.
        for _ in range(2):
            inventory = await self._measure()
            if self._old_files(inventory):
                return False
        if inventory.unexamined:
            file = inventory.unexamined[0]
            raise EncryptionKeyError(f"{file.path} may need the old key ({file.reason}); fix or remove it")
        return True

    async def _retire(self) -> None:
        async with self._changing:
            await finish_in_thread(self._keyring.retire_old_data_keys)
            await finish_in_thread(partial(update_checkpoints, self._keyring))
        _log.info("encryption.rotation.finished", number=self._keyring.keys.newest)

    def _old_files(self, inventory: Inventory) -> list[Path]:
        newest = self._keyring.keys.newest
        return [path for file in inventory.encrypted.values() if file.key_number != newest for path in file.paths]

    async def _measure(self) -> Inventory:
        inventory = await asyncio.to_thread(take_inventory, self._root, self._keyring.keys)
        sizes = {
            "newest": inventory.temporary_bytes,
            "older": 0,
            "none": sum([file.size_bytes for file in inventory.plaintext]),
        }
        newest = self._keyring.keys.newest
        for file in inventory.encrypted.values():
            sizes["newest" if file.key_number == newest else "older"] += file.size_bytes
        for label, size in sizes.items():
            self._instruments.encryption_bytes.labels(label).set(size)
        return inventory
