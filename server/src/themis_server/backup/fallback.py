"""Finds the backup to use for a time that the history does not reach. Callers need not know where backups are."""

from __future__ import annotations

import asyncio
from contextlib import suppress
from typing import Final

from themis_server.backup.errors import BackupError
from themis_server.backup.lineage_store import load_lineage
from themis_server.backup.manifest import BackupId
from themis_server.backup.repository import open_repository
from themis_server.backup.schedule_state import schedule_state
from themis_server.errors import ThemisServerError
from themis_server.gateway.history.points import NO_BACKUP, format_time
from themis_server.metadata.stores.protocol import MetadataStore

_LISTING_S: Final = 5.0
_RESTORE: Final = "themis-admin backup restore DESTINATION"


async def name_backup(store: MetadataStore, destination: str, time_ms: int | None) -> str:
    """Return a clause about the last backup up to a time, or about the backups if the time is not known."""
    try:
        lineage, (state, _) = (await load_lineage(store)).lineage, await schedule_state(store)
    except ThemisServerError:
        return "use a backup: `themis-admin backup list DESTINATION` shows them"
    if not lineage.chains:
        return NO_BACKUP
    if time_ms is None:
        return "use a backup from before it: `themis-admin backup list DESTINATION` shows them"
    known = [*lineage.ends, *filter(None, [BackupId.parse(one.id) for one in state.recent])]
    if max(known).created_ms <= time_ms and state.recent and state.recent[0].id == str(max(known)):
        return _use(max(known))
    if destination:
        with suppress(BackupError, TimeoutError):  # the command then finds it
            async with asyncio.timeout(_LISTING_S):
                finished = await asyncio.to_thread(lambda: open_repository(destination).finished())
            if earlier := [one for one in finished if one.created_ms <= time_ms and one in lineage]:
                return _use(earlier[-1])
            return "the schedule has no backup that old either"
    if earlier := [one for one in known if one.created_ms <= time_ms]:
        return f"use the backup {max(earlier)} or a later one: `{_RESTORE} --to {format_time(time_ms)}`"
    return f"if a backup is that old, `{_RESTORE} --to {format_time(time_ms)}` restores it"


def _use(backup: BackupId) -> str:
    return f"use the backup of {format_time(backup.created_ms)}: `{_RESTORE} --backup {backup}`"
