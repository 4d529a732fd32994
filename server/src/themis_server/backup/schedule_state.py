"""What the nodes share about the backup schedule, at `/backups/state` in the metadata store."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.metadata.stores.protocol import MetadataStore, Put

STATE: Final = "/backups/state"
CANCELED: Final = ": it was canceled"
_RECENT: Final = 10


class TakenBackup(msgspec.Struct, frozen=True):
    """A backup that the schedule has taken."""

    id: str
    began_ms: int
    is_full: bool
    size_bytes: int
    destination: str = ""
    """This and the following are empty if a node of release 0.7 has stored the state."""
    key_id: str = ""
    key_file: str = ""


class ScheduleState(msgspec.Struct, frozen=True):
    """What the nodes know of the schedule. Stored."""

    attempted_ms: int = 0
    succeeded_ms: int = 0
    """When the last attempt that succeeded began."""
    failure: str = ""
    """Why the last attempt that ended has failed, if it did."""
    recent: tuple[TakenBackup, ...] = ()
    """The last few, newest first, and the last full one."""
    canceled_ms: int = 0
    """When the last attempt that an operator canceled began. It is not retried before the next backup is due."""
    covered: str = ""
    """The `Idleness.digest` from before the last backup. While the cluster still has it, nothing is taken."""
    full_ms: int = 0
    """When the full backup of the last one's chain was taken."""
    anchor: str = ""
    """The last backup of that chain that is full or builds on an earlier anchor (see `chains`)."""
    steps: int = 0
    """How many increments have followed it."""
    survey_ms: int = 0
    """From when the destination is to be listed again, to check the chain and to expire old ones."""

    @property
    def has_failed(self) -> bool:
        """Whether the last attempt that ended went wrong, rather than being canceled."""
        return bool(self.failure) and not self.failure.endswith(CANCELED)


async def schedule_state(store: MetadataStore) -> tuple[ScheduleState, int]:
    """Return the state of the schedule, and its revision."""
    value = await store.get(STATE)
    if value is None:
        return ScheduleState(), 0
    return msgspec.json.decode(value.data, type=ScheduleState), value.revision


def put_state(state: ScheduleState) -> Put:
    """Return the operation that stores a state."""
    return Put(STATE, msgspec.json.encode(state))


def still_listed(backups: tuple[TakenBackup, ...]) -> tuple[TakenBackup, ...]:
    """Return the newest backups, and the last full one even if it is older."""
    last_full = next((one for one in backups if one.is_full), None)
    return tuple([one for age, one in enumerate(backups) if age < _RECENT or one is last_full])
