"""The live catalog as backups compare it. It is worked out once for each state: most backups find it unchanged."""

from __future__ import annotations

import hashlib
import math
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

import msgspec
from msgspec.structs import replace

from themis_server.backup.definition_parts import Parts, split
from themis_server.backup.definitions import CollectionDefinition, Definitions, describe, describe_access
from themis_server.metadata.catalog.catalog import Catalog

_DIGEST_BYTES: Final = 8


class Description(NamedTuple):
    """One state of the catalog."""

    definitions: Definitions
    parts: Parts
    digests: dict[str, str]
    """Of each part."""
    digest: str
    """Of all, and the same on every node."""
    identities: dict[int, str]
    """By collection id."""
    generation: int
    expires_ms: float
    """When the first of its tokens expires."""


_last: Final = WeakKeyDictionary[Catalog, Description]()


def description_of(catalog: Catalog, now_ms: int) -> Description:
    """Return the description of a catalog as it is now. Event loop only."""
    last = _last.get(catalog)
    if last is None or last.generation != catalog.generation or now_ms >= last.expires_ms:
        access = describe_access(catalog.access, now_ms)
        definitions = replace(describe(catalog), access=access)
        parts = split(definitions)
        digests = {key: digest_of(record) for key, record in parts.items()}
        last = _last[catalog] = Description(
            definitions,
            parts,
            digests,
            digest_of(sorted(digests.items())),
            {one.record.id: identity_of(one) for one in definitions.collections},
            catalog.generation,
            min([token.expires_ms for token in access.tokens.values()], default=math.inf),
        )
    return last


def identity_of(definition: CollectionDefinition) -> str:
    """Return the `CollectionContents.identity` of a collection."""
    # Retention removes points without events, so a collection is copied whole after its retention has changed.
    record = definition.record
    return f"{record.id}-{record.created_ms}-{record.options.points_retention_days}-{record.points_expired_ms or 0}"


def digest_of(value: object) -> str:
    """Return a short digest of a value's JSON."""
    return hashlib.blake2b(msgspec.json.encode(value), digest_size=_DIGEST_BYTES).hexdigest()
