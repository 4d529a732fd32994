"""Proposals, and the possible outcomes of a proposal or a read barrier."""

from __future__ import annotations

from typing import NamedTuple

import msgspec

from themis_server.statemachine.commands.command import Result


class NotLeader(Exception):
    """This replica is not the leader; the request had no effect. `leader` is a hint, 0 if unknown."""

    def __init__(self, leader: int) -> None:
        super().__init__(f"not the leader; the leader is {leader or 'not known'}")
        self.leader = leader


class Busy(Exception):
    """The group cannot accept the request now; it had no effect."""


class OutcomeUnknown(Exception):
    """The command was proposed, and may or may not take effect."""


class Stalled(Exception):
    """The disk is full; the request had no effect."""


class DamagedStateError(Exception):
    """The command would read damaged rows; it had no effect."""


class Stopped(Exception):
    """The node is stopping; the request had no effect."""


class Proposal(msgspec.Struct, frozen=True):
    """An encoded command, and the handle under which its result is handed back."""

    command: bytes
    handle: object


class Completion(NamedTuple):
    """The outcome of a proposal or of a read barrier (whose `result` is None on success)."""

    handle: object
    result: Result | Exception | None
