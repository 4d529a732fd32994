"""The record of a job. A stored format.

running <--> paused
running or paused --> canceling --> canceled, or failed
running --> done
"""

from __future__ import annotations

import hashlib
from typing import Final, Literal, TypeAlias

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError

JobState: TypeAlias = Literal["running", "paused", "canceling", "done", "failed", "canceled"]
JobAction: TypeAlias = Literal["pause", "resume", "cancel"]

TEXT_CHARS_MAX: Final = 1000
"""A longer description or error is cut."""


class Job(msgspec.Struct, frozen=True, omit_defaults=True):
    """A kind sets the fields up to `payload`, and the registry the rest. Times are Unix milliseconds."""

    id: str
    kind: str
    description: str = ""
    namespace: str = ""
    """Its tenant; empty for work on the cluster."""
    collection: str = ""
    collection_id: int = 0
    """If set, `collection` follows a rename."""
    user: str = ""
    user_id: str = ""
    unit: str = ""
    """What `done` and `total` count."""
    payload: dict[str, str | int] = {}
    """The few values that its kind needs to resume it. Never a secret."""
    namespace_created_ms: int = 0
    """Tells its tenant from a later one of the same name."""
    node: str = ""
    state: JobState = "running"
    phase: str = ""
    done: int = 0
    total: int = 0
    """0 if unknown."""
    eta_s: int | None = None
    error: str = ""
    """Why it has ended early; or why its last attempt failed, until it advances again."""
    notes: str = ""
    """What to know of its result, one note on each line."""
    has_failed: bool = False
    """Whether `canceling` leads to `failed`."""
    started_ms: int = 0
    advanced_ms: int = 0
    """When its state, its phase or `done` last changed."""
    ended_ms: int = 0

    @property
    def is_active(self) -> bool:
        """Whether it has not ended."""
        return self.state in ("running", "paused", "canceling")


def counted(count: int, unit: str) -> str:
    """Return a number with a unit, which is given in the plural."""
    singular = "entity" if unit == "entities" else unit.removesuffix("s")
    return f"{count:,} {singular if count == 1 else unit}"


def job_id(kind: str, *identity: str | int | bytes) -> str:
    """Return the id that every node derives for the same work."""
    return f"{kind}-{hashlib.blake2b(msgspec.json.encode(identity), digest_size=6).hexdigest()}"


def job_not_found(unknown_id: str) -> ThemisServerError:
    """Return the error for a job that does not exist, or that the caller may not see."""
    return ThemisServerError(ErrorCode.JOB_NOT_FOUND, f"there is no job {unknown_id!r}; `themis-admin jobs` lists them")


def job_conflict(detail: str) -> ThemisServerError:
    """Return the error for a request that does not fit the state of a job."""
    return ThemisServerError(ErrorCode.JOB_CONFLICT, detail)
