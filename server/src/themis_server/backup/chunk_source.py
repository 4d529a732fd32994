"""Decodes the chunks of a restore in a worker."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from themis_server.backup.chunks import decode_chunk
from themis_server.backup.errors import BackupError
from themis_server.gateway.loading.entity_runs import Entity, check_entity


class NeedsCommands(Exception):
    """The chunk at a position has deletes or points, which merge with what is stored."""

    def __init__(self, position: int) -> None:
        super().__init__(position)
        self.position = position


def entities_of(chunks: Sequence[bytes]) -> Iterator[list[Entity]]:
    """Yield the entities of each chunk; raises `BackupError` or `NeedsCommands`."""
    for position, chunk in enumerate(map(decode_chunk, chunks)):
        if chunk.deleted or chunk.points:
            raise NeedsCommands(position)
        try:
            for entity in chunk.entities:
                check_entity(*entity)
        except ValueError as error:
            raise BackupError(f"not a chunk of a backup: {error}") from None
        yield chunk.entities
