"""Makes one file of a restricted caller's table file and its delta.

With a mask, the order of the rows would tell when a hidden field was written or the table file was built, and its
statistics would have rows that are hidden by now. The merged file is what the visible documents alone would give.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import numpy as np
import pyarrow as pa

from themis_server.worker.tables import column_types
from themis_server.worker.tables.chunks import KEY
from themis_server.worker.tables.column_types import Array, Integers
from themis_server.worker.tables.table_file import Layout, TableFile, column_name, keys_of


def merged(base: TableFile, removed: Integers, delta: TableFile) -> Iterator[list[Array]]:
    """Yield the columns of both files in the order of their keys, and in the delta's layout. Raises `OSError`."""
    layout = delta.summary.layout
    sources = [_batches(base, layout, removed), _batches(delta, layout, removed[:0])]
    heads = {source: first for source in sources if (first := next(source, None)) is not None}
    while heads:
        # No later batch has a key up to this one.
        last, parts = min([batch[KEY][-1].as_py() for batch in heads.values()]), []
        for source, batch in list(heads.items()):
            if count := int(np.searchsorted(keys_of(batch[KEY]), last, "right")):
                parts.append(batch.slice(0, count))
            if (rest := batch.slice(count) if count < len(batch) else next(source, None)) is None:
                del heads[source]
            else:
                heads[source] = rest
        rows = parts[0]
        if len(parts) > 1:
            rows = pa.Table.from_batches(parts).combine_chunks().to_batches()[0]
            rows = rows.take(np.argsort(keys_of(rows[KEY]), kind="stable"))
        yield rows.columns


def _batches(file: TableFile, layout: Layout, removed: Integers) -> Iterator[Any]:
    """Yield the rows of a file but some, with the columns of a layout. None is empty."""
    own = {attribute: column_name(at) for at, attribute in enumerate(file.summary.layout.items())}
    fixed, start = set(file.fixed_columns), 0
    for batch in file.batches():
        columns = {name: batch[name] for name in batch.schema.names if name in fixed}
        for at, (name, sql_type) in enumerate(layout.items()):
            stored, kind = own.get((name, sql_type)), column_types.stored_as(sql_type)
            columns[column_name(at)] = pa.nulls(len(batch), kind) if stored is None else batch[stored].cast(kind)
        is_kept = ~np.isin(np.arange(start, start + len(batch)), removed)
        start += len(batch)
        if is_kept.any():
            yield pa.record_batch(columns) if is_kept.all() else pa.record_batch(columns).filter(is_kept)
