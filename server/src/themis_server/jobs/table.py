"""The records at `/jobs/{id}` in the metadata store, and this node's copy of them."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from typing import Final

import msgspec

from themis_server.errors import ThemisServerError
from themis_server.jobs.record import Job
from themis_server.metadata.stores.protocol import FREES_SPACE, Compacted, Delete, MetadataStore, Put
from themis_server.observability.log import get_logger

ROOT: Final = "/jobs/"
BATCH_JOBS: Final = 50
"""The records in one transaction: within etcd's default limits on operations and bytes."""
_RETRY_S: Final = 0.5

_decode: Final = msgspec.json.Decoder(Job).decode
_log: Final = get_logger(__name__).limited(burst=3, interval_s=60.0)


class JobTable:
    """`on_change` gets each new version of a record. The methods raise the errors of the store. Event loop only."""

    def __init__(self, store: MetadataStore, on_change: Callable[[Job], None]) -> None:
        self._store = store
        self._on_change = on_change
        self.jobs: dict[str, Job] = {}
        self.active: dict[str, Job] = {}
        self.load_attempted = asyncio.Event()
        self._revisions: dict[str, int] = {}
        self._complete_at = 0
        """The copy has every change before this revision."""

    async def follow(self) -> None:
        """Keep the copy current until canceled. It stays as it is while the store is unreachable."""
        while True:
            try:
                revision = await self.load(stale=True)
                async for event in self._store.watch(ROOT, revision):
                    if event.revision >= self._complete_at:
                        self._apply(event.key.removeprefix(ROOT), event.data, event.revision)
                        self._complete_at = event.revision
            except Compacted:
                continue
            except ThemisServerError as error:
                _log.warning("jobs.follow.failed", why=str(error))
                await asyncio.sleep(_RETRY_S)

    async def load(self, *, stale: bool = False) -> int:
        """Read all records; return the revision of the store."""
        try:
            listing = await self._store.list(ROOT, stale=stale)
        finally:
            self.load_attempted.set()
        if listing.revision >= self._complete_at:
            for gone in [one for one in self._revisions if ROOT + one not in listing.values]:
                self._apply(gone, None, listing.revision)
            for key, value in listing.values.items():
                self._apply(key.removeprefix(ROOT), value.data, value.revision)
            self._complete_at = listing.revision
        return listing.revision

    async def confirm(self, job_id: str) -> None:
        """Bring the copy of one record up to date."""
        if (value := await self._store.get(ROOT + job_id)) is not None:
            self._apply(job_id, value.data, value.revision)

    async def swap(self, jobs: Sequence[Job], removed: Sequence[str] = ()) -> bool:
        """Store and remove records if the copy of each is current; else bring it up to date, and return False."""
        changes = {job.id: msgspec.json.encode(job) for job in jobs} | dict.fromkeys(removed)
        ops = [Delete(ROOT + one) if data is None else Put(ROOT + one, data) for one, data in changes.items()]
        if any([job.state != self.jobs.get(job.id, job).state or job.state == "canceling" for job in jobs]):
            ops.append(FREES_SPACE)  # an operator must be able to stop the job that has filled the disk
        revision = await self._store.transaction({ROOT + one: self._revisions.get(one, 0) for one in changes}, ops)
        if revision is None:
            await self.load()
            return False
        for one, data in changes.items():
            self._apply(one, data, revision)
        return True

    def _apply(self, job_id: str, data: bytes | None, revision: int) -> None:
        if revision <= self._revisions.get(job_id, 0):
            return
        self.active.pop(job_id, None)
        if data is None:
            self.jobs.pop(job_id, None)
            self._revisions.pop(job_id, None)
            return
        job = self.jobs[job_id] = _decode(data)
        self._revisions[job_id] = revision
        if job.is_active:
            self.active[job_id] = job
        self._on_change(job)
