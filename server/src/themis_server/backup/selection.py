"""The part of a backup that is to be restored: everything, a namespace or a collection, which may have been dropped."""

from __future__ import annotations

import math
from collections.abc import Sequence
from datetime import UTC, datetime
from typing import NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server.backup.definitions import Access, CollectionDefinition, Definitions, Drop, Name, Relationships
from themis_server.backup.errors import BackupError, listed
from themis_server.backup.manifest import BackupId, Manifest
from themis_server.backup.repository import Repository
from themis_server.metadata.catalog.collection import SEQUENCES


class Selection(NamedTuple):
    """Which part of a backup to restore, and how."""

    collection: str | None = None
    """NAMESPACE/NAME."""
    new_name: str | None = None
    without_expiry: bool = False
    namespace: str | None = None
    without_access: bool = False
    dropped: bool = False
    """Whether to take what was dropped although its name is in use again."""
    dropped_until_ms: float = math.inf
    """Later drops are ignored."""
    with_access: bool = False
    """Whether restored grants on all namespaces may also cover data that is not from the backup."""

    @property
    def is_everything(self) -> bool:
        """Whether it names neither a collection nor a namespace."""
        return self.collection is None and self.namespace is None

    @property
    def title(self) -> str:
        """What a message calls it."""
        return f"namespace {self.namespace}" if self.collection is None else f"collection {self.collection}"

    def names(self, label: str) -> bool:
        """Whether it names a collection, or its namespace."""
        return label == self.collection or label.partition("/")[0] == self.namespace

    def names_dropped(self, label: str, drop_label: str, dropped_ms: int) -> bool:
        """Like `names`, for a collection that went with a drop."""
        return dropped_ms <= self.dropped_until_ms and (label == self.collection or drop_label == self.namespace)


def locate(repository: Repository, backups: Sequence[BackupId], chosen: BackupId, selection: Selection) -> BackupId:
    """Return `chosen`, or the one of `backups` (oldest first) that has the selection as it was dropped.

    Raises:
        BackupError: only an earlier backup has it, and writes may have followed that one.
    """
    if selection.is_everything:
        return chosen
    if not selection.dropped and any(map(selection.names, repository.basis(chosen).collections)):
        return chosen
    for backup in backups[backups.index(chosen) :: -1]:
        manifest = repository.manifest(backup)
        # A sparse backup that does not list it has it as it was in an earlier one.
        if not selection.dropped and any([selection.names(one.label) for one in manifest.live_collections]):
            raise BackupError(
                f"backup {chosen} has no data of the {selection.title}; "
                f"the last data that was backed up is restored with --backup {backup}"
            )
        if has_dropped(manifest, selection):
            return backup
    return chosen


def has_dropped(manifest: Manifest, selection: Selection) -> bool:
    """Whether a backup has a selection as it was dropped."""
    return any(
        one.drop is not None and selection.names_dropped(one.label, one.drop.label, one.drop.dropped_ms)
        for one in manifest.collections
    )


def select(
    definitions: Definitions, selection: Selection, backup: BackupId, notes: list[str]
) -> tuple[Definitions, Relationships]:
    """Return the selected part of a backup, and what joins it to the rest. Appends to `notes`; raises `BackupError`."""
    source = _source(definitions, selection, backup, notes)
    if selection.collection is not None:
        alone, relationships = _collection(source, selection, notes)
        if not selection.collection.endswith(f"/{SEQUENCES}"):
            alone = replace(alone, collections=[*alone.collections, *_sequences_for(alone, definitions)])
        return alone, relationships
    source = replace(source, drops=[])
    if selection.namespace is not None:
        source = _namespace(source, selection.namespace, selection.new_name, notes)
    if definitions.access is None:
        notes.append("the backup has no users, grants or access mode, which need release 0.5 on all nodes")
    return replace(source, access=None) if selection.without_access else source, Relationships()


def _source(definitions: Definitions, selection: Selection, backup: BackupId, notes: list[str]) -> Definitions:
    """Return the live definitions, or those of the last drop of the selection."""
    drops = [
        drop
        for drop in definitions.drops
        if any(
            [selection.names_dropped(one.label, drop.label, drop.dropped_ms) for one in drop.definitions.collections]
        )
    ]
    is_live = any([selection.names(one.label) for one in definitions.collections])
    if drops and (selection.dropped or not is_live):
        time = datetime.fromtimestamp(drops[-1].dropped_ms / 1000, UTC).isoformat(timespec="milliseconds")
        notes.append(f"the {selection.title} is restored as it was when it was dropped, at {time}")
        return replace(drops[-1].definitions, access=_access_at(drops[-1], definitions.access), drops=drops[-1:])
    if selection.dropped or not (is_live or selection.is_everything or selection.namespace in definitions.namespaces):
        spelling = "check the name" if selection.collection is None else "give it as NAMESPACE/NAME"
        raise BackupError(
            f"backup {backup} has no {'dropped ' * selection.dropped}{selection.title}; {spelling}, "
            "or choose another backup with --backup ID"
        )
    if left := [drop.label for drop in definitions.drops if selection.is_everything or selection.names(drop.label)]:
        notes.append(f"truncated or dropped just before the backup, and restored only with --dropped: {listed(left)}")
    return definitions


def _access_at(drop: Drop, access: Access | None) -> Access | None:
    """Return the users that are left, with the grants and roles that a drop took."""
    if access is None or drop.definitions.access is None:
        return None
    users = {
        name: replace(now, grants=then.grants)
        for name, then in drop.definitions.access.users.items()
        if (now := access.users.get(name)) is not None and now.id == then.id
    }
    return replace(access, users=users, roles=drop.definitions.access.roles)


def _collection(source: Definitions, selection: Selection, notes: list[str]) -> tuple[Definitions, Relationships]:
    (definition,) = [one for one in source.collections if one.label == selection.collection]
    name = definition.name if selection.new_name is None else _checked(selection.new_name, "collection")
    relationships = _relationships(source, definition)
    if name != definition.name:
        relationships = _of_copy(relationships, definition.name, name, notes)
    if name != definition.name and definition.record.downsampling is not None:
        notes.append(f"the copy {name} has no downsampling rule, so it stays as it was")
        definition = replace(definition, record=replace(definition.record, downsampling=None))
    namespaces = {definition.namespace: source.namespaces[definition.namespace]}
    schema = definition.schema and replace(definition.schema, foreign_keys=())
    return Definitions(namespaces, [replace(definition, name=name, schema=schema)]), relationships


def _relationships(source: Definitions, definition: CollectionDefinition) -> Relationships:
    incoming = source.referrers_of(definition.namespace, definition.name)
    for drop in source.drops:
        incoming |= drop.referrers if drop.id == definition.record.id else {}
    graphs = {one.name: one.record for one in source.graphs_of(definition.namespace, definition.name)}
    return Relationships(() if definition.schema is None else definition.schema.foreign_keys, incoming, graphs)


def _of_copy(original: Relationships, old_name: str, name: str, notes: list[str]) -> Relationships:
    """A copy keeps only the keys to itself: others would block the deletes of live parents, or cascade into it."""
    left = [
        f"the foreign key {key.name} to {key.references}" for key in original.outgoing if key.references != old_name
    ]
    left += [f"the foreign key {key.name} of {child}" for child, keys in original.incoming.items() for key in keys]
    left += [f"the graph {graph}" for graph in original.graphs]
    if left:
        notes.append(f"the copy {name} is independent of the live collections, so it is left out of {listed(left)}")
    return Relationships(
        tuple([replace(key, references=name) for key in original.outgoing if key.references == old_name])
    )


def _sequences_for(alone: Definitions, backup: Definitions) -> list[CollectionDefinition]:
    """Return the latest sequences of a collection's namespace, if it had any: its documents may use their numbers."""
    ((name, namespace),) = alone.namespaces.items()
    found = [
        one
        for source in (*[drop.definitions for drop in backup.drops if drop.label == name], backup)
        for one in source.collections
        if (one.namespace, one.name) == (name, SEQUENCES) and source.namespaces[name].created_ms == namespace.created_ms
    ]
    return [] if alone.collections[0].name == SEQUENCES else found[-1:]


def _namespace(source: Definitions, name: str, new_name: str | None, notes: list[str]) -> Definitions:
    target = name if new_name is None else _checked(new_name, "namespace")
    record, access = source.namespaces[name], source.access and source.access.in_namespace(name)
    collections = [replace(one, namespace=target) for one in source.collections if one.namespace == name]
    if target != name:
        record, access = replace(record, created_ms=0), None  # the restore gives it an identity of its own
        notes.append(
            f"the copy {target} gets no grants or roles, and URNs still name {name}, except at the ends of edges"
        )
    graphs = [replace(one, namespace=target) for one in source.graphs if one.namespace == name]
    queries = [replace(one, namespace=target) for one in source.queries if one.namespace == name]
    return Definitions({target: record}, collections, graphs, queries, access)


def _checked(name: str, kind: str) -> str:
    try:
        msgspec.convert(name, Name)
    except msgspec.ValidationError:
        raise BackupError(f"{name!r} is not a {kind} name: up to 63 letters, digits, _, . and -") from None
    return name
