"""Splits definitions into single records, so that a sparse increment stores only those that have changed.

A record's key is KIND/NAME, such as `collection/shop/orders`. A format.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from typing import Any, TypeAlias

from msgspec.structs import replace

from themis_server.backup.definitions import Access, Definitions
from themis_server.backup.errors import DamagedBackupError
from themis_server.backup.manifest import COLLECTION_KEY, Manifest

Parts: TypeAlias = Mapping[str, Any]


def split(definitions: Definitions) -> Parts:
    """Return all records but the drops, by key."""
    parts: dict[str, Any] = {f"namespace/{name}": record for name, record in definitions.namespaces.items()}
    parts |= {COLLECTION_KEY + one.label: one for one in definitions.collections}
    parts |= {f"graph/{one.namespace}/{one.name}": one for one in definitions.graphs}
    parts |= {f"query/{one.namespace}/{one.name}": one for one in definitions.queries}
    if (access := definitions.access) is not None:
        parts |= {f"user/{name}": user for name, user in access.users.items()}
        parts |= {f"token/{token_id}": token for token_id, token in access.tokens.items()}
        parts |= {f"role/{space}/{name}": one for space, named in access.roles.items() for name, one in named.items()}
        parts |= {f"removed/{name}": name for name in access.removed}
        parts["access/mode"] = access.mode
    return parts


def join(parts: Parts) -> Definitions:
    """Return the definitions that have these records."""
    kinds = defaultdict[str, dict[str, Any]](dict)
    for key in sorted(parts):
        kind, _, name = key.partition("/")
        kinds[kind][name] = parts[key]
    roles: dict[str, dict[str, Any]] = {}
    for label, role in kinds["role"].items():
        namespace, _, name = label.partition("/")
        roles.setdefault(namespace, {})[name] = role
    access = Access(kinds["user"], kinds["token"], list(kinds["removed"]), kinds["access"].get("mode", "open"), roles)
    collections = sorted(kinds["collection"].values(), key=lambda one: one.record.id)
    return Definitions(kinds["namespace"], collections, [*kinds["graph"].values()], [*kinds["query"].values()], access)


def is_needed_later(manifest: Manifest) -> bool:
    """Whether the sparse increments that build on a backup need its file of definitions."""
    return not manifest.is_sparse or bool(manifest.digests)


def updated(earlier: Parts, manifest: Manifest, stored: Definitions | None) -> Parts:
    """Return the records as of a backup, given its parent's and its own file. That is None unless `is_needed_later`."""
    own = {} if stored is None else split(stored)
    if not manifest.is_sparse:
        return own
    if not own.keys() >= manifest.digests.keys():
        raise DamagedBackupError(f"backup {manifest.id} lacks a definition that its manifest lists")
    parts = {**earlier, **{key: own[key] for key in manifest.digests}}
    for key in manifest.removed:
        parts.pop(key, None)
    return parts


def completed(parts: Parts, manifest: Manifest, stored: Definitions) -> Definitions:
    """Return all definitions of a backup, given its records and its own file."""
    return replace(join(parts), drops=stored.drops) if manifest.is_sparse else stored
