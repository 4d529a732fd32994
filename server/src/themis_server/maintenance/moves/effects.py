"""What a mover asks for: it yields one of these effects, and is resumed with the result."""

from __future__ import annotations

from collections.abc import Callable, Generator
from typing import Any, NamedTuple, TypeAlias, TypeVar

from themis_server.maintenance.moves.tasks import Segment
from themis_server.metadata.topology.model import Topology
from themis_server.statemachine.commands.ingestion import OpenIngest
from themis_server.statemachine.commands.moves import MoveCommand
from themis_server.storage.pages import PagedReader
from themis_server.storage.runs.store import RunStore

T = TypeVar("T")


class Send(NamedTuple):
    """Propose a command to a shard. The result is a `MoveResult`, or None if the outcome is unknown."""

    group: int
    command: MoveCommand
    is_urgent: bool = False
    """Writes are waiting: give up soon."""


class StartSend(NamedTuple):
    """Like `Send`, but the mover may go on reading. It takes the result from `AwaitSend` before it sends again."""

    group: int
    command: MoveCommand


class AwaitSend(NamedTuple):
    """Wait for the result of `StartSend`."""


class ChangeTopology(NamedTuple):
    """Apply a transition. The result is the stored `Topology` after it, or None if the outcome is unknown."""

    transition: Callable[[Topology], Topology]


class ReadSource(NamedTuple):
    """Take a view of the local replica of the source. The result is a `ReadView`, valid until the next such effect."""


class AwaitFreeze(NamedTuple):
    """Wait briefly for the source to drain its locks."""


class AwaitStandby(NamedTuple):
    """Wait until a standby site has all that has happened so far, however long. No write may be waiting."""


class Rest(NamedTuple):
    """Pause after some work. The result is the `StepSize` of the next step."""

    sent_bytes: int = 0
    is_behind: bool = False
    """Clients write to the range faster than the move catches up: it must not pause."""


class RunSize(NamedTuple):
    """The limits of a sorted run, and from how many moving entities or bytes on a collection is worth one.

    Runs are large because an ingestion adds up to four files to level 0, which can make RocksDB rewrite level 1.
    """

    rows: int
    size_bytes: int
    rows_min: int = 4000
    bytes_min: int = 4 << 20
    large_move_rows: int = 0
    """A move of fewer rows purges unindexed entities by commands."""


class StepSize(NamedTuple):
    """The limits of one command, and of one run if the pace allows for runs."""

    rows: int
    size_bytes: int
    run: RunSize | None = None
    pages: int = 1
    """How many pages of entities a read on the event loop may examine, if few of them move."""

    def scaled(self, factor: int) -> StepSize:
        """Return the size of a command that takes so many times as much."""
        return self._replace(rows=self.rows * factor, size_bytes=self.size_bytes * factor)

    def halved(self) -> tuple[int, int]:
        """Return the rows and bytes of a step that reads on the event loop."""
        return -(-self.rows // 2), -(-self.size_bytes // 2)


class ProduceRun(NamedTuple):
    """Have a worker write a sorted run of the local replica. The result is the task's, or None if it failed."""

    task: Callable[[Segment, str, PagedReader, RunStore], object]
    segment: Segment


class PrepareRun(NamedTuple):
    """Say which run will probably be needed next, so that a worker can write it while the last one is ingested."""

    order: ProduceRun


class Ingest(NamedTuple):
    """Have a shard ingest that run. The result says whether it is known to have done so."""

    group: int
    request: OpenIngest


class Salvage(NamedTuple):
    """Write the source's rows in the ranges to the target again, as ordinary writes."""


Effect: TypeAlias = (
    Send
    | StartSend
    | AwaitSend
    | ChangeTopology
    | ReadSource
    | ProduceRun
    | PrepareRun
    | Ingest
    | AwaitFreeze
    | AwaitStandby
    | Rest
    | Salvage
)
Steps: TypeAlias = Generator[Effect, Any, T]


class Interrupted(Exception):
    """The move cannot go on right now; the message says why. Call `advance` again, with the latest `Move`."""
