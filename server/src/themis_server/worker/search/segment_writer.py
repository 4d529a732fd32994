"""Writes the segment files of search indexes, as background jobs that `derived.segment_jobs` gives to a worker."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Final

import numpy as np

from themis_server.indexes import segments
from themis_server.indexes.derived_files import DerivedFiles
from themis_server.indexes.formats import FORMATS
from themis_server.storage import keys
from themis_server.storage.pages import Pair
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.messages import (
    BuildSegment,
    MergeSegments,
    ReportProgress,
    SegmentWritten,
    WriteSegment,
)
from themis_server.worker.reads.snapshot import Snapshot
from themis_server.worker.search.segment_reader import pages_at

_REPORT_ROWS: Final = 10_000


def write_segment(
    command: WriteSegment, files: DerivedFiles, channel: Channel, open_snapshot: Callable[[], Snapshot | None]
) -> SegmentWritten | None:
    """Write a segment file; None if one of its shards cannot be read now. Raises `OSError`."""
    form, path, job = FORMATS[command.kind](command.names), Path(command.path), command.job
    older = [segments.open_file(form, files, Path(one)) for one in command.older]
    path.parent.mkdir(parents=True, exist_ok=True)
    with files.create(path) as file:
        out = segments.FileWriter(file, files, path.parent)
        if isinstance(job, MergeSegments):
            merged = [segments.open_file(form, files, Path(one)) for one in job.paths]
            deleted = segments.present_in(older, np.concatenate([segment.deleted for segment in merged]))
            segments.merge(form, segments.stack(merged), deleted, out)
        elif (snapshot := open_snapshot()) is None or snapshot.shards != frozenset(command.shards):
            return None
        elif isinstance(job, BuildSegment):
            segments.build(form, _scan(snapshot, command.collection, channel), segments.NO_KEYS, out)
        else:
            logged = np.unique(segments.key_array(job.keys))
            stored = pages_at(snapshot, segments.key_list(logged))
            changed = segments.outdated(form, segments.stack(older, logged), logged, stored)
            segments.build(
                form, pages_at(snapshot, segments.key_list(changed)), segments.present_in(older, changed), out
            )
        return SegmentWritten(*out.finish(), file.tell())


def _scan(snapshot: Snapshot, collection: int, channel: Channel) -> Iterator[Sequence[Pair]]:
    """Yield all entities under their storage keys, and report the progress."""
    rows = reported = 0
    for shard in sorted(snapshot.shards):
        prefix = keys.entity_prefix(shard, collection)
        for page in snapshot.scan(collection, shard):
            yield [(prefix + uuid, stored) for uuid, stored in page]
            rows += len(page)
            if rows >= reported + _REPORT_ROWS:
                channel.notify(ReportProgress(channel.next_number(), reported := rows))
