"""The commands that ingest a sorted run; see docs/internals/ingestion.md. Formats: fields are only ever appended."""

from __future__ import annotations

from typing import Final, NamedTuple, TypeAlias

import msgspec

from themis_server.statemachine.commands.moves import MoveRun
from themis_server.storage.runs.pages import RunInfo

FILE_PREFIX: Final = "ingest-"


class NewEntities(msgspec.Struct, array_like=True, frozen=True, tag="n"):
    """The run has entities that the shard lacks, of a collection that no client uses yet. They get new versions."""

    size_bytes: int
    """Of their stored forms."""
    ranges_since: int
    """The epoch of the shard's ranges by which they were routed."""
    catalog_revision: int = 0
    schema: int = 0
    """Both as in `Mutate`."""


Purpose: TypeAlias = NewEntities | MoveRun


class OpenIngest(msgspec.Struct, array_like=True, frozen=True, tag="io"):
    """Take a ticket for a run of one collection, whose keys lack the shard. It voids the shard's earlier ticket."""

    collection: int
    run: RunInfo
    purpose: Purpose

    @property
    def is_new(self) -> bool:
        """Whether its keys must be absent, and its entities get new versions."""
        return isinstance(self.purpose, NewEntities)


class IngestRun(msgspec.Struct, array_like=True, frozen=True, tag="ir"):
    """Use up a ticket, and ingest its run unless the shard has changed. It takes effect first in its entry."""

    ticket: int


class CancelIngest(msgspec.Struct, array_like=True, frozen=True, tag="ic"):
    """Void a ticket."""

    ticket: int


IngestCommand = OpenIngest | IngestRun | CancelIngest


class Ticket(msgspec.Struct, array_like=True, frozen=True):
    """The permission to ingest a run once. Together with the run it determines every row that is written."""

    shard: int
    number: int
    """The first of the versions that it has reserved."""
    request: OpenIngest
    layout: bytes | None
    """The collection's stored index layout."""
    statistics: bytes | None
    """Its stored statistics, which every write changes."""

    @property
    def file_name(self) -> str:
        """What each replica calls the run, and the bulk load that it builds from it."""
        return f"{FILE_PREFIX}{self.shard}-{self.number}-{self.request.run.digest.hex()}"


def parse_file_name(name: str) -> tuple[int, int]:
    """Return the shard and the number of the ticket that has a `file_name`."""
    _, shard, number, _ = name.split("-")
    return int(shard), int(number)


class IngestResult(NamedTuple):
    """The ticket that a command took, ingested or voided (None: it was rejected), and the shard's last version."""

    ticket: Ticket | None
    version: int
