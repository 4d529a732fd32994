"""The stored state of a restore. The command, the job and operators change it by compare-and-swap, so only one wins.

These are stored formats:

/restore-states/{restore id}            RestoreState
/restore-inputs/{restore id}/plan/{n}   the plan in parts. It has password hashes, so it is not in the job's record
/restore-inputs/{restore id}/heartbeat  rewritten while the command is at work: the percentage of its indexes

paused <--> loading --> publishing --> done
paused or loading --> canceling --> canceled
loading or publishing --> failed, which keeps the staging collections
"""

from __future__ import annotations

import asyncio
from typing import Final, Literal, NamedTuple, TypeAlias

import msgspec
from msgspec.structs import replace

from themis_server.backup.chunks import decode_json, encode_json
from themis_server.backup.plan import Plan
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.stores.protocol import FREES_SPACE, Delete, MetadataStore, Put

Phase: TypeAlias = Literal["loading", "paused", "publishing", "canceling", "done", "failed", "canceled"]

_STATES: Final = "/restore-states/"
_INPUTS: Final = "/restore-inputs/"
_PART_BYTES: Final = 128 << 10
_ENDED_MAX: Final = 100
_NOTES_MAX: Final = 50


class RestoreState(msgspec.Struct, frozen=True):
    """The last attempt at a restore."""

    job_id: str
    description: str
    chunks: int
    overwrite: bool
    replaced: list[int]
    """The live collections that the command meant to replace. Without the command, no others are."""
    phase: Phase = "loading"
    plan_parts: int = 0
    """0 unless the whole plan is stored."""
    notes: tuple[str, ...] = ()
    """Of its result, or why it failed."""
    ended_ms: int = 0
    done_before: tuple[str, ...] = ()
    """The jobs of the last few attempts that succeeded, which may not have seen that yet."""
    is_resumed: bool = False
    """Whether an operator has ended a pause since the plan was stored."""
    is_published: bool = False
    """Whether only the validation of foreign keys is left. Publishing again would restart that."""
    user: str = ""


class StoredRestore(NamedTuple):
    """A state as it was read."""

    restore_id: str
    state: RestoreState
    revision: int

    @property
    def fence(self) -> dict[str, int]:
        """The comparison that holds while the state is unchanged."""
        return {_STATES + self.restore_id: self.revision}


_decode: Final = msgspec.json.Decoder(RestoreState).decode


def changed_meanwhile() -> ThemisServerError:
    """Return the error for a step whose fence does not hold."""
    return ThemisServerError(ErrorCode.METADATA_CONFLICT, "the state of the restore has just changed; try again")


def _bounded(notes: list[str]) -> tuple[str, ...]:
    more = [f"and {len(notes) - _NOTES_MAX:,} more"] if len(notes) > _NOTES_MAX else []
    return *notes[:_NOTES_MAX], *more


class RestoreStates:
    """Reads and changes the states. A change raises metadata_conflict if its `StoredRestore` is outdated."""

    def __init__(self, store: MetadataStore) -> None:
        self._store = store

    async def get(self, restore_id: str) -> StoredRestore | None:
        """Return the state of a restore."""
        value = await self._store.get(_STATES + restore_id)
        return None if value is None else StoredRestore(restore_id, _decode(value.data), value.revision)

    async def put(self, restore: StoredRestore, state: RestoreState, *ops: Delete) -> StoredRestore:
        """Replace a state."""
        revision = await self._commit(restore, Put(_STATES + restore.restore_id, msgspec.json.encode(state)), *ops)
        return StoredRestore(restore.restore_id, state, revision)

    async def enter(self, restore: StoredRestore, phase: Phase) -> StoredRestore:
        """Change the phase; also on a full disk, which a cancellation relieves."""
        return (
            restore
            if restore.state.phase == phase
            else await self.put(restore, replace(restore.state, phase=phase), FREES_SPACE)
        )

    async def resume(self, restore: StoredRestore) -> StoredRestore:
        """End a pause."""
        return await self.put(restore, replace(restore.state, phase="loading", is_resumed=True), FREES_SPACE)

    async def mark_published(self, restore: StoredRestore, notes: list[str]) -> StoredRestore:
        """Keep the notes of a publication, while its foreign keys are validated."""
        return await self.put(restore, replace(restore.state, is_published=True, notes=_bounded(notes)), FREES_SPACE)

    async def end(self, restore: StoredRestore, phase: Phase, notes: list[str], now_ms: int) -> StoredRestore:
        """End a restore, and remove its inputs."""
        inputs = (await self._store.list(f"{_INPUTS}{restore.restore_id}/")).values
        state = replace(restore.state, phase=phase, plan_parts=0, notes=_bounded(notes), ended_ms=now_ms)
        return await self.put(restore, state, *map(Delete, inputs), FREES_SPACE)

    async def expire(self) -> None:
        """Remove the oldest states of ended restores."""
        stored = (await self._store.list(_STATES)).values
        ended = sorted([(value.revision, key) for key, value in stored.items() if _decode(value.data).ended_ms])
        for revision, key in ended[:-_ENDED_MAX]:
            await self._store.transaction({key: revision}, [Delete(key)])

    async def save_plan(self, restore: StoredRestore, plan: Plan) -> StoredRestore:
        """Store the plan, so that the job can go on alone."""
        data = await asyncio.to_thread(encode_json, plan)
        starts = range(0, len(data), _PART_BYTES)
        for number, start in enumerate(starts):
            await self._commit(
                restore, Put(f"{_INPUTS}{restore.restore_id}/plan/{number}", data[start : start + _PART_BYTES])
            )
        return await self.put(restore, replace(restore.state, plan_parts=len(starts), is_resumed=False))

    async def plan(self, restore: StoredRestore) -> Plan:
        """Return the stored plan."""
        prefix = f"{_INPUTS}{restore.restore_id}/plan/"
        stored = (await self._store.list(prefix)).values
        if await self.get(restore.restore_id) != restore:
            raise changed_meanwhile()
        data = b"".join([stored[f"{prefix}{number}"].data for number in range(restore.state.plan_parts)])
        return await asyncio.to_thread(decode_json, data, Plan)

    async def beat(self, restore: StoredRestore, indexed: float) -> None:
        """Note that the command is at work, unless the state has changed."""
        await self._store.transaction(
            restore.fence, [Put(f"{_INPUTS}{restore.restore_id}/heartbeat", b"%d" % (100 * indexed))]
        )

    async def last_beat(self, restore: StoredRestore) -> tuple[int, float]:
        """Return the revision of the last heartbeat, and the fraction of the indexes that it reported."""
        value = await self._store.get(f"{_INPUTS}{restore.restore_id}/heartbeat")
        return (0, 0.0) if value is None else (value.revision, int(value.data) / 100)

    async def _commit(self, restore: StoredRestore, *ops: Put | Delete) -> int:
        if (revision := await self._store.transaction(restore.fence, ops)) is None:
            raise changed_meanwhile()
        return revision
