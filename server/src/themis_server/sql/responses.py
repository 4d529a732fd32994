"""The encoding of a statement's batches for HTTP."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

import msgspec

from themis_server.sql.messages import Batch, Format

_NO_STATS: Final = dict.fromkeys(
    ("writes_executed", "writes_ignored", "documents_scanned", "documents_looked_up", "memory_bytes_max"), 0
)


def encode_response(
    query_id: str, batch: Batch, encoding: Format, cursor: str | None, stats: Mapping[str, float]
) -> bytes:
    """Return a `QueryResult` as JSON. Rows are copied unparsed."""
    result: dict[str, object] = {"query_id": query_id, "columns": batch.columns}
    if cursor is not None:
        result["cursor"] = cursor
    if encoding == "arrow":
        result |= {"results": (), "arrow": {"rows": batch.rows, "data": batch.data}}
    else:
        result["results"] = msgspec.Raw(b"[%b]" % batch.data)
    result["extra"] = {"warnings": (), "stats": {**_NO_STATS, **stats}}
    return msgspec.json.encode(result)
