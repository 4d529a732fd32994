"""Generates the missing primary key values of one new row. Requests with the same idempotency key get the same values.

The values decide the row's shard. A retry with other values would reach a shard that has no record of the request.
"""

from __future__ import annotations

from typing import Any
from uuid import uuid4

import orjson

from themis_server.gateway.documents.commands import CommandBuilder, digest
from themis_server.gateway.request.idempotency_keys import origin_of, write_pool_id
from themis_server.gateway.transactions.records import Records
from themis_server.metadata.catalog.catalog import Collection
from themis_server.schema.generated import generate_value, sequence_of, with_values
from themis_server.storage.placement import slot_of


class GeneratedKeys:
    """Completes primary keys. Event loop only."""

    def __init__(self, commands: CommandBuilder, records: Records) -> None:
        self._commands = commands
        self._records = records

    async def complete(self, collection: Collection, document: bytes, idempotency_key: str | None) -> bytes:
        """Return a document with the generated attributes of its primary key; raises `ThemisServerError`."""
        schema = collection.schema
        if schema is None or not schema.key_generators or schema.generates_keys:
            return document
        given, values = orjson.loads(document), dict[str, Any]()
        for attribute, kind in schema.key_generators:
            if given.get(attribute) is not None:
                continue
            if sequence := sequence_of(kind):
                values[attribute] = await self._commands.take_numbers(collection.namespace, sequence, 1)
            else:
                values[attribute] = generate_value(kind, self._commands.now_ms(), uuid4)
        if values and idempotency_key is not None:
            name = f"generated key\n{idempotency_key}\n{collection.id}"
            pool = write_pool_id(origin_of(idempotency_key), collection.namespace)
            fingerprint, slot = digest(document.decode()), slot_of(collection.id)
            values = orjson.loads(await self._records.swap(name, fingerprint, b"", orjson.dumps(values), slot, pool))
        return with_values(document, values) if values else document
