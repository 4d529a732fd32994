"""Schema rollout across shards: whether all enforce it, and which existing documents violate it."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import islice
from typing import Any, Final, NamedTuple

from tenacity import (
    stop_after_attempt,
)

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.documents.validation import revision_of
from themis_server.gateway.routing.trace import untraced
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.schemas import Schema
from themis_server.polling import poll
from themis_server.query.comparisons.operands import misordered_text, misordered_type
from themis_server.query.errors import Number
from themis_server.query.policies.compiled import read_filter, visible_place
from themis_server.schema.enums import enum_mismatch
from themis_server.schema.nulls import null_paths
from themis_server.schema.outline import Path, Steps, UnknownAttribute
from themis_server.security.restrictions import Restriction
from themis_server.shard.background.schema_validation import FIRST_MAX
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.storage import exact_json

_ROLLOUT_TIMEOUT_S: Final = 10.0
_POLL_INTERVAL_S: Final = 0.05
_KEY_CHECK_INTERVAL_S: Final = 2.0
_FIRST_POLLS: Final = 30
_NULLS_CHECKED_MAX: Final = 1000
"""They are checked on the event loop."""


class SchemaStatus(NamedTuple):
    """The combined status of a schema."""

    is_active: bool
    """Whether every shard rejects writes that were not validated against it."""
    is_checked: bool
    """Whether all existing documents have been validated."""
    violations: int
    first: Sequence[str]
    """URNs of the first violations."""
    has_parents: bool = False
    """Whether all existing documents are known to satisfy the foreign keys."""


class SchemaMonitor:
    """Collects the status of a schema from all shards."""

    def __init__(self, shards: Shards) -> None:
        self._shards = shards
        self._checks: dict[int, asyncio.Task[None]] = {}
        self._first_checks: dict[Schema, asyncio.Future[None]] = {}

    async def status(self, collection: Collection) -> SchemaStatus:
        """Return the status, on which the queries of this node rely from then on.

        Raises:
            ThemisServerError: some shards are unreachable; it names them.
        """
        revision = revision_of(collection)
        is_active, is_checked, has_parents, violations = True, True, True, 0
        first: list[bytes] = []
        for _, counted in self._shards.responses(await self._shards.count([collection.id], STRONG, with_schemas=True)):
            ((enforced, found),) = counted.schemas or ((0, None),)
            is_active = is_active and enforced >= revision
            has_parents &= any([one.revision == revision and not one.violations for one in counted.references])
            if found is None or found.revision != revision:
                is_checked = False
            else:
                violations += found.violations
                first += found.first
        urns = [collection.prefix.text + uuid_from_bytes(uuid) for uuid in sorted(first)[:FIRST_MAX]]
        if (schema := collection.schema) is not None and is_active:
            schema.all_conform |= is_checked and not violations
            schema.may_have_orphans &= not has_parents
        return SchemaStatus(is_active, is_checked, violations, urns, has_parents)

    async def check_conformance(self, collection: Collection, now_s: float) -> None:
        """Find out whether every row satisfies the schema and its keys, unless that is known or was just checked."""
        if (schema := collection.schema) is None:
            return
        if not _is_check_due(collection, schema, now_s):
            if (first := self._first_checks.get(schema)) is not None:  # or a lookup by primary key would scan
                await asyncio.wait([first], timeout=_KEY_CHECK_INTERVAL_S)
            return
        if is_first := schema.conformance_checked_s == -math.inf:
            self._first_checks[schema] = asyncio.get_running_loop().create_future()
        schema.conformance_checked_s = now_s
        # Whether a misspelled attribute is refused must not depend on a race with the validation of a few documents.
        stop = stop_after_attempt(_FIRST_POLLS if is_first and schema.outline else 1)
        try:
            with untraced(), suppress(ThemisServerError):  # the read that follows reports the failure
                await poll(lambda: self.status(collection), _POLL_INTERVAL_S, stop, until=lambda one: one.is_checked)
        finally:
            if (first := self._first_checks.pop(schema, None)) is not None:
                first.set_result(None)

    async def unknown_attribute(
        self, collection: Collection, reads: Restriction | None, paths: Iterable[Steps]
    ) -> UnknownAttribute | None:
        """Find a path that the schema rules out while all documents conform, as planning does for a query."""
        if (schema := collection.schema) is None or not schema.outline:
            return None
        place = visible_place(collection.name, schema.outline, read_filter(reads))
        if (unknown := place and place.first_unknown(paths)) is None:
            return None
        await self.check_conformance(collection, asyncio.get_running_loop().time())
        return unknown if schema.all_conform else None

    async def unknown_value(self, collection: Collection, constants: Sequence[tuple[Path, Any]]) -> str | None:
        """Describe a constant that an enum rules out, unless stored documents are known to violate the schema."""
        schema = collection.schema and collection.schema.record.schema
        if not schema or (problem := enum_mismatch(schema, constants)) is None:
            return None
        with suppress(ThemisServerError):  # without its shards, the schema alone decides
            stop = stop_after_attempt(_FIRST_POLLS)
            await poll(lambda: self.status(collection), _POLL_INTERVAL_S, stop, until=lambda one: one.is_checked)
            if (await self.status(collection)).violations:
                return None
        return problem

    async def require_attributes(
        self, collection: Collection, reads: Restriction | None, paths: Iterable[Steps]
    ) -> None:
        """Raise the error of a query for an `unknown_attribute` of a read."""
        if (unknown := await self.unknown_attribute(collection, reads, paths)) is not None:
            raise ThemisServerError(ErrorCode.QUERY_INVALID, str(unknown), error_num=Number.NOT_IN_SCHEMA)

    async def require_removable(self, collection: Collection, reads: Restriction | None, patch: bytes) -> None:
        """Raise schema_violation for a null at an `unknown_attribute`, which the result of a patch does not show."""
        if collection.schema is not None and collection.schema.outline:
            paths = islice(null_paths(exact_json.decode_value(patch)), _NULLS_CHECKED_MAX)
            if (unknown := await self.unknown_attribute(collection, reads, paths)) is not None:
                raise ThemisServerError(ErrorCode.SCHEMA_VIOLATION, str(unknown), **unknown.fields)

    def check_conformance_soon(self, collection: Collection) -> None:
        """Start `check_conformance` in the background, for a caller that cannot wait."""
        schema, now_s = collection.schema, asyncio.get_running_loop().time()
        if schema is not None and _is_check_due(collection, schema, now_s) and collection.id not in self._checks:
            task = self._checks[collection.id] = asyncio.create_task(self.check_conformance(collection, now_s))
            task.add_done_callback(lambda _: self._checks.pop(collection.id))

    async def wait_until_active(self, collection: Collection) -> SchemaStatus:
        """Wait a limited time until every shard enforces the schema; return its status."""
        stop = stop_after_attempt(round(_ROLLOUT_TIMEOUT_S / _POLL_INTERVAL_S) + 1)
        return await poll(lambda: self.status(collection), _POLL_INTERVAL_S, stop, until=lambda one: one.is_active)


def misordered_bound(collection: Collection, reads: Restriction | None, path: Steps, bound: object) -> str | None:
    """Return why an attribute cannot be ordered against a value, as planning does for a query."""
    if (schema := collection.schema) is None:
        return None
    place = visible_place(collection.name, schema.outline or schema.open_outline, read_filter(reads))
    place = place and place._replace(is_lenient=True).follow(path)
    if (domain := place and place.domain()) is not None and domain.types == {"array"}:
        domain = place and place.elements().domain()
    return None if domain is None else misordered_type(domain, bound) or misordered_text(domain, bound)


def is_unsettled(collection: Collection) -> bool:
    """Whether a check of conformance may still change what queries assume of the rows."""
    if (schema := collection.schema) is None:
        return False
    has_assumptions = schema.primary_key or schema.record.foreign_keys or (collection.routes and schema.scalars)
    return schema.may_have_orphans or (bool(has_assumptions or schema.outline) and not schema.all_conform)


def _is_check_due(collection: Collection, schema: Schema, now_s: float) -> bool:
    return is_unsettled(collection) and now_s >= schema.conformance_checked_s + _KEY_CHECK_INTERVAL_S
