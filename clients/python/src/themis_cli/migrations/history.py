"""The records of migrations: one document each in `_migrations`, with the number as its key."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime
from typing import Literal

import msgspec

from themis import CollectionNotFound, NamespaceNotFound, PreconditionFailed, ThemisClient
from themis_cli.migrations.directory import Migration
from themis_cli.migrations.lease import LEASE_KEY
from themis_cli.schema.definitions import MIGRATIONS
from themis_cli.schema.errors import SchemaError

__all__ = ["History", "Record"]


class Record(msgspec.Struct, frozen=True, omit_defaults=True):
    """How far a migration has come.

    Attributes:
        state: `partial` while a schema file runs or between two statements, and `running` while one may have written.
        completed: Until it is applied, the checksums of the statements that are complete.
        statement: The checksum of the running statement.
        query_id: Its query.
    """

    number: int
    file: str
    checksum: str
    changed_at: str
    state: Literal["applied", "partial", "running"]
    completed: list[str] = []
    statement: str = ""
    query_id: str = ""

    @classmethod
    def applied(cls, migration: Migration) -> Record:
        """Return the record of a migration that ends now."""
        now = datetime.now(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")
        return cls(migration.number, migration.path.name, migration.checksum, now, "applied")


class History:
    """The records as they were read. Saving one fails if another run has changed it since."""

    def __init__(self, client: ThemisClient) -> None:
        self._client = client
        self._versions: dict[int, int] = {}
        self.records: dict[int, Record] = {}
        with suppress(NamespaceNotFound, CollectionNotFound):
            for entity in client.iterate(MIGRATIONS):
                if entity.name == LEASE_KEY:
                    continue
                try:
                    record = msgspec.convert(entity.doc, Record)
                except msgspec.ValidationError as error:
                    raise SchemaError(f"{entity.urn} is not the record of a migration ({error}); remove it") from None
                self.records[record.number], self._versions[record.number] = record, entity.version

    def save(self, record: Record) -> None:
        """Store a record. Raises SchemaError."""
        version = self._versions.get(record.number)
        try:
            written = self._client.put(
                "document",
                MIGRATIONS,
                str(record.number),
                msgspec.to_builtins(record),
                if_match=version,
                if_none_match="*" if version is None else None,
            )
        except PreconditionFailed:
            raise SchemaError(f"another run has taken over {record.file}; run the command again") from None
        self.records[record.number], self._versions[record.number] = record, written.version

    def remove(self, number: int) -> None:
        """Forget a migration that has written nothing."""
        self._client.delete("document", MIGRATIONS, str(number), if_match=self._versions.pop(number))
        del self.records[number]

    def has_applied(self, migrations: Sequence[Migration]) -> bool:
        """Whether all these files are applied as they are now."""
        applied = {number: record.checksum for number, record in self.records.items() if record.state == "applied"}
        return all(migration.matches(applied.get(migration.number, "")) for migration in migrations)

    def pending(self, migrations: Sequence[Migration]) -> list[Migration]:
        """Return the migrations that are not applied. Raises SchemaError if the files contradict the records."""
        pending: list[Migration] = []
        for migration in migrations:
            record = self.records.get(migration.number)
            if record is None or record.state != "applied":
                self._check_order(migration, migrations)
                pending.append(migration)
            elif not migration.matches(record.checksum):
                raise SchemaError(
                    f"{migration.path} differs from {record.file} as it was applied at {record.changed_at}. Restore "
                    f"it and add a new file, or accept the edit without running it: --mark-applied {record.number}"
                    f"\nTo accept it in every database, add the line: {migration.keeping(record.checksum)}"
                )
        return pending

    def _check_order(self, migration: Migration, migrations: Sequence[Migration]) -> None:
        numbers = {one.number for one in migrations}
        for record in self.records.values():
            if record.number > migration.number:
                raise SchemaError(
                    f"{migration.path} is not applied, but the later {record.file} has run. Give it a number above "
                    f"{max(self.records)}, or skip it: --mark-applied {migration.number}"
                )
            if record.number not in numbers and (record.state != "applied" or migration.matches(record.checksum)):
                raise SchemaError(f"{record.file} has run or begun, and was then renumbered or removed; restore it")
