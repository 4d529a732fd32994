"""Makes the outcome of a query with an idempotency key final, without running it.

A commit creates the key's record, and has no effect if there is one. So recording a failure first aborts the query,
wherever it still runs.
"""

from __future__ import annotations

import secrets
from typing import Final, NamedTuple

from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.writes.query_record import QueryRecord
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.bindings import Bindings
from themis_server.query.errors import Number
from themis_server.query.run import Stats
from themis_server.query.writes.journal import (
    SEED_BITS,
    Result,
    describe_request,
    fingerprint_of,
    finished_record,
    result_of,
)
from themis_server.storage import exact_json

_ABORTED: Final = "the query under this Idempotency-Key was aborted before its commit; use a new key to run it"


class Settlement(NamedTuple):
    """The recorded outcome of a query."""

    result: Result | None
    """None while it writes in batches."""
    was_recorded: bool
    """Whether the key had a record already."""


async def settle(gateway: Gateway, request: QueryRequest, key: str) -> Settlement:
    """Return the outcome of a query, which is a failure unless it has begun to commit. Raises `ThemisServerError`."""
    await gateway.catalog_sync.confirm_if_available()  # the place of the record depends on the namespace
    params = exact_json.decode_object(request.params)
    fingerprint = fingerprint_of(describe_request(request.namespace, request.text, params))
    record = QueryRecord(gateway, request, key, Bindings())
    failure = Result(Stats(), [], error=(int(Number.KILLED), _ABORTED, None))
    aborted = finished_record(secrets.randbits(SEED_BITS), gateway.writes.commands.now_ms(), failure)
    found = await record.read(fingerprint) or await record.swap(fingerprint, b"", aborted)
    return Settlement(result_of(found), found != aborted)
