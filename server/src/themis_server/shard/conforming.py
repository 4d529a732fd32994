"""Every shard is told by which schemas its collections are checked, and what was there before is looked at.

The leader of a shard does both. New documents conform as soon as the shard was told. What it has found in old ones it
keeps in memory: whoever leads next looks at them again.
"""

from __future__ import annotations

from contextlib import suppress
from itertools import islice
from typing import Final

import msgspec
import orjson

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog import Catalog
from themis_server.metadata.schemas import Schema
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.shard.wire import Conformity
from themis_server.statemachine.command import SetSchema, encode_command
from themis_server.statemachine.rules import SCHEMAS
from themis_server.storage import keys, values
from themis_server.storage.keys import METADATA_GROUP

FIRST_MAX: Final = 100
"""So many documents that violate a schema are named."""
_ENTITIES: Final = 200
"""So many are checked at once: about 2 ms."""
_BYTES: Final = 256 << 10
"""Large ones are fewer."""
_AGAIN_S: Final = 5.0
"""Where documents do not conform, they are looked at again after so long, if anything was written."""
_UUID_BYTES: Final = 16


class _Pass(msgspec.Struct):
    """One look at all documents of a collection in one shard."""

    revision: int
    version: int
    """What was last written when it began."""
    after: bytes = b""
    violations: int = 0
    first: list[bytes] = []
    ended_s: float | None = None


class Conforming:
    """Belongs to the event loop."""

    def __init__(self, replicas: Replicas, catalog: Catalog) -> None:
        self._replicas = replicas
        self._catalog = catalog
        self._passes: dict[tuple[int, int], _Pass] = {}

    async def look(self, now_s: float) -> bool:
        """Do one step for each schema and shard led here that lacks something; return whether there is more to do.

        What does not work now is left for the next time.
        """
        if not self._catalog.schemas:
            return False
        led = [
            replica
            for replica in self._replicas.by_group.values()
            if replica.view.is_leader and replica.view.rules >= SCHEMAS and replica.group != METADATA_GROUP
        ]
        wanted = [
            (replica, number, schema)
            for number, schema in self._catalog.schemas.items()
            if number in self._catalog.by_id
            for replica in led
        ]
        places = {(replica.group, number) for replica, number, _ in wanted}
        self._passes = {place: made for place, made in self._passes.items() if place in places}
        goes_on = False
        for replica, number, schema in wanted:
            with suppress(ThemisServerError):
                if replica.schema(number) < schema.revision:
                    await replica.propose(encode_command(SetSchema(number, schema.revision)))
                    goes_on = True
                elif schema.is_enforced:
                    goes_on |= self._check(replica, number, schema, now_s)
        return goes_on

    def _check(self, replica: Replica, number: int, schema: Schema, now_s: float) -> bool:
        """Look at the next documents; return whether there may be more."""
        place = replica.group, number
        made = self._passes.get(place)
        if made is None or made.revision != schema.revision or _is_old(made, replica, number, now_s):
            made = self._passes[place] = _Pass(schema.revision, replica.tally(number).version, first=[])
        if made.ended_s is not None:
            return False
        start, end = keys.entity_range(replica.group, number)
        looked_at = size = 0
        for key, stored in islice(replica.engine.scan(start + made.after, end, _ENTITIES), _ENTITIES):
            uuid = key[-_UUID_BYTES:]
            if schema.violations(orjson.loads(values.document_of(stored)), uuid_from_bytes(uuid)):
                made.violations += 1
                if len(made.first) < FIRST_MAX:
                    made.first.append(uuid)
            made.after, looked_at, size = uuid + b"\0", looked_at + 1, size + len(stored)
            if size >= _BYTES:
                break
        if looked_at == _ENTITIES or size >= _BYTES:
            return True
        made.ended_s = now_s
        replica.conformity[number] = Conformity(schema.revision, made.violations, made.first)
        return False


def _is_old(made: _Pass, replica: Replica, number: int, now_s: float) -> bool:
    """Whether documents that did not conform may do so by now."""
    return (
        made.violations > 0
        and made.ended_s is not None
        and now_s - made.ended_s >= _AGAIN_S
        and replica.tally(number).version != made.version
    )
