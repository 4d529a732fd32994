"""The ways in which a request to a replica can fail, distinguished by what the caller may do next.

Rejected             nothing happened; another replica, or this one later, may serve the request
ResponseLost         the request was sent, and its outcome is unknown
ThemisServerError    the request failed, and would fail the same way elsewhere
"""

from __future__ import annotations

from enum import StrEnum

from themis_server.errors import ErrorCode, ThemisServerError, data_damaged


class Reason(StrEnum):
    """Why a replica rejects a request. Sent to other nodes: values may only be added."""

    NOT_LEADER = "not_leader"
    NOT_HOSTED = "not_hosted"
    """The node has no replica of the shard."""
    STALE_EPOCH = "stale_epoch"
    """The caller routed the keys by an outdated token table."""
    BUSY = "busy"
    """Leadership is changing."""
    STOPPING = "stopping"
    UNREACHABLE = "unreachable"
    """The node could not be reached."""
    TOO_OLD = "too_old"
    """The replica cannot confirm that it is fresh enough."""
    UNSEEN = "unseen"
    """The replica has not applied the session's version."""
    DAMAGED = "damaged"
    """The replica's files are damaged."""
    DISK_FULL = "disk_full"
    """The node accepts no writes and will soon give up leadership. Not sent: derived from the error code."""
    APPLYING = "applying"
    """A large transaction is being applied to the data. Any replica would wait for it."""


_CODES = {
    Reason.NOT_HOSTED: ErrorCode.WRONG_SHARD,
    Reason.STALE_EPOCH: ErrorCode.STALE_EPOCH,
    Reason.STOPPING: ErrorCode.SHUTTING_DOWN,
    Reason.UNREACHABLE: ErrorCode.NODE_UNREACHABLE,
    Reason.TOO_OLD: ErrorCode.LAG_EXCEEDED,
    Reason.UNSEEN: ErrorCode.SESSION_NOT_REACHED,
    Reason.DAMAGED: ErrorCode.DATA_DAMAGED,
    Reason.DISK_FULL: ErrorCode.DISK_FULL,
    Reason.APPLYING: ErrorCode.LOCK_TIMEOUT,
}


class Rejected(ThemisServerError):
    """The request had no effect here, and may succeed elsewhere or later.

    Args:
        reason: why it was rejected.
        detail: the message for the user, in case no other replica serves the request.
        leader: the Raft id of the replica to try next, 0 if unknown.
        fields: the error's additional fields.
    """

    __slots__ = ("leader", "reason")

    def __init__(self, reason: Reason, detail: str, /, leader: int = 0, **fields: object) -> None:
        super().__init__(_CODES.get(reason, ErrorCode.NO_LEADER), detail, **fields)
        self.reason = reason
        self.leader = leader


class ResponseLost(Exception):
    """A request was sent to a node and no response arrived: its outcome is unknown."""


def unreachable(node_id: str, cause: object) -> Rejected:
    """Return the rejection for a node that could not be reached."""
    return Rejected(Reason.UNREACHABLE, f"node {node_id} cannot be reached ({cause})", retry_after_s=1)


def still_applying() -> Rejected:
    """Return the rejection of a read that has waited for a large transaction."""
    detail = "the time ran out while a large transaction was applied to the data; nothing was written, so retry"
    return Rejected(Reason.APPLYING, detail, retry_after_s=1)


def damaged(shard_id: str) -> Rejected:
    """Return the rejection of a replica whose files are damaged."""
    return Rejected(Reason.DAMAGED, data_damaged(f"the data of {shard_id}").detail, retry_after_s=1)
