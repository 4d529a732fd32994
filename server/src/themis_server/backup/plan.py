"""What a restore is to bring back, as `themis-admin` works it out from a chain of backups and sends it to a node."""

from __future__ import annotations

import hashlib
import itertools
import re
from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server import __version__
from themis_server._generated.urn import InvalidUrn, UrnPrefix, parse_prefix
from themis_server.backup import definition_parts
from themis_server.backup.chunks import decode_json
from themis_server.backup.definitions import Access, CollectionDefinition, Definitions, Relationships
from themis_server.backup.errors import BackupError, DamagedBackupError
from themis_server.backup.manifest import BackupId, Basis, CollectionContents, File, Manifest, basis_of
from themis_server.backup.repository import Repository
from themis_server.backup.selection import Selection, select
from themis_server.indexes.fulltext.analyzers import ANALYZERS
from themis_server.indexes.secondary.entries import FIELDS_MAX, InvalidField, parse_path
from themis_server.indexes.vector.vector_segment import DIMENSIONS_MAX
from themis_server.metadata.catalog.records import FULLTEXT, VECTOR
from themis_server.metadata.catalog.schemas import CHECKS_MAX
from themis_server.metadata.ddl.indexes import INDEXES_MAX
from themis_server.metadata.topology import releases
from themis_server.query.indexing.expressions import inputs_of
from themis_server.query.policies.conditions import InvalidPolicy, validate_policy
from themis_server.security.restrictions import Policy
from themis_server.security.role_history import read_policy
from themis_server.shard.background.ttl import TTL
from themis_server.storage.references import EDGE_ENDPOINTS

_ID_BYTES: Final = 8
_NUMBER_MAX: Final = 0xFFFF_FFFF
_NEWER_DEFAULTS: Final = re.compile(
    rb',"(key_fields":\[]|is_staged":false|backfill":null|is_implicit":false'
    rb'|is_legacy":true|predecessor":0|stays_legacy":false|successor":null|is_checked":true|checks_days":false'
    rb'|history":true|roles":\{}|nested_types":\[])'
)
"""The fields that records have gained since release 0.6, at their defaults. They must not change the id of a plan."""


class Expectation(msgspec.Struct, frozen=True):
    """How many chunks a collection gets, and how many entities it must have afterwards."""

    chunks: int
    entities: int


class Plan(msgspec.Struct, frozen=True):
    """The definitions to restore, and an expectation for each of their collections."""

    backup: str
    release: str
    definitions: Definitions
    expectations: list[Expectation]
    is_partial: bool
    """Whether it is of one collection; the options of its namespace then stay as they are."""
    is_of_namespace: bool = False
    with_access: bool | msgspec.UnsetType = msgspec.UNSET
    """See `Selection`. It is unset rather than false, so that a restore that release 0.5 began keeps its id."""
    files_digest: str | msgspec.UnsetType = msgspec.UNSET
    """Lets the restore go on without its command. It proves that the caller could read the backup, so a node may take
    the same files from its own destination. The commands of release 0.5 leave it out."""
    relationships: Relationships | msgspec.UnsetType = msgspec.UNSET
    """Those of the first collection, whose schema then has no foreign keys. A node of release 0.8 ignores them."""
    read_policies: dict[str, dict[str, Policy]] | msgspec.UnsetType = msgspec.UNSET
    """What roles could read in the backup, by the label of a collection and the role; see `exposure`."""
    former_namespace: str | msgspec.UnsetType = msgspec.UNSET
    """Set if its namespace gets another name."""

    @property
    def id(self) -> str:
        """The same for the same plan, so that repeating a restore resumes it, also after an upgrade."""
        essence = replace(self, files_digest=msgspec.UNSET, relationships=msgspec.UNSET)
        essence = replace(essence, read_policies=msgspec.UNSET, former_namespace=msgspec.UNSET)
        encoded = _NEWER_DEFAULTS.sub(b"", msgspec.json.encode(essence))
        return hashlib.sha256(encoded).digest()[:_ID_BYTES].hex()


class PlannedRestore(NamedTuple):
    """A plan, the chunks of each of its collections as (backup, file) in order, and what the operator should know."""

    plan: Plan
    chunks: list[list[tuple[str, File]]]
    notes: list[str]


def check_release(backup_release: str, release: str) -> None:
    """Raise `BackupError` if a backup may have definitions that a release would ignore."""
    if not releases.at_least(release, backup_release):
        raise BackupError(f"the backup was taken by release {backup_release}; restore it with that or a later one")


def plan_restore(repository: Repository, backup: BackupId, selection: Selection) -> PlannedRestore:
    """Plan the restore of a backup; raises `BackupError`."""
    manifest, chain, whole, by_id = _read(repository, backup)
    notes: list[str] = []
    definitions, relationships = select(whole, selection, backup, notes)
    collections = definitions.collections
    pairs = [(one, by_id[one.record.id]) for one in collections]
    notes += [note for one in collections for note in _expiry_notes(one, is_left_out=selection.without_expiry)]
    if selection.without_expiry:
        collections = [without_expiry(one) for one in collections]

    chunks = _chunks(manifest.id, chain, [contents.identity for _, contents in pairs])
    expectations = [Expectation(len(files), one.entities) for files, (_, one) in zip(chunks, pairs, strict=True)]
    definitions = replace(definitions, collections=collections)
    is_partial, is_of_namespace = selection.collection is not None, selection.namespace is not None
    plan = Plan(manifest.id, manifest.release, definitions, expectations, is_partial, is_of_namespace)
    plan = replace(plan, files_digest=_digest(chunks))
    if selection.namespace is not None and selection.new_name not in (None, selection.namespace):
        plan = replace(plan, former_namespace=selection.namespace)
    elif policies := _read_policies(collections, definitions.access or whole.access):
        plan = replace(plan, read_policies=policies)
    if relationships != Relationships():
        plan = replace(plan, relationships=relationships)
    return PlannedRestore(replace(plan, with_access=True) if selection.with_access else plan, chunks, notes)


def _read_policies(collections: Sequence[CollectionDefinition], access: Access | None) -> dict[str, dict[str, Policy]]:
    found: dict[str, dict[str, Policy]] = {}
    for one in collections:
        for name, role in ({} if access is None else access.roles.get(one.namespace, {})).items():
            if (policy := read_policy(role, one.name)) is not None and (policy.where or policy.hide):
                found.setdefault(one.label, {})[name] = policy
    return found


def find_chunks(repository: Repository, plan: Plan) -> list[list[tuple[str, File]]]:
    """Return the chunks of a plan that was made elsewhere; raises `BackupError` unless the repository has them."""
    if (backup := BackupId.parse(plan.backup)) is None:
        raise BackupError("the plan names no backup")
    _, chain, _, by_id = _read(repository, backup)
    wanted = [by_id[one.record.id].identity for one in plan.definitions.collections if one.record.id in by_id]
    chunks = _chunks(plan.backup, chain, wanted)
    if _digest(chunks) != plan.files_digest or list(map(len, chunks)) != [one.chunks for one in plan.expectations]:
        raise BackupError(f"backup {backup} at {repository.storage.location} has other files than the command had")
    return chunks


def _read(
    repository: Repository, backup: BackupId
) -> tuple[Manifest, Iterator[Manifest], Definitions, dict[int, CollectionContents]]:
    """Return the manifest of a backup, its chain from it on, all its definitions, and its `contents_by_id`."""
    chain = repository.chain(backup)
    manifests = [manifest := next(chain)]
    check_release(manifest.release, __version__)
    while manifests[-1].is_sparse:
        manifests.append(next(chain))
    parts: definition_parts.Parts = {}
    for earlier in reversed(manifests[1:]):
        is_needed = definition_parts.is_needed_later(earlier)
        parts = definition_parts.updated(parts, earlier, _stored(repository, earlier) if is_needed else None)
    stored = _stored(repository, manifest)
    definitions = definition_parts.completed(definition_parts.updated(parts, manifest, stored), manifest, stored)
    by_id = contents_by_id(definitions, manifest, basis_of(manifests[::-1]))
    return manifest, itertools.chain(manifests, chain), definitions, by_id


def _stored(repository: Repository, manifest: Manifest) -> Definitions:
    return decode_json(repository.read(manifest.id, manifest.definitions), Definitions)


def all_contents(manifest: Manifest, basis: Basis) -> list[CollectionContents]:
    """Return the collections that a manifest lists, and then the unchanged ones, given the basis after it."""
    listed = {one.label for one in manifest.live_collections}
    unlisted = [(label, *facts) for label, facts in basis.collections.items() if label not in listed]
    return [*manifest.collections, *[CollectionContents(*facts, is_whole=False) for facts in unlisted]]


def contents_by_id(definitions: Definitions, manifest: Manifest, basis: Basis) -> dict[int, CollectionContents]:
    """Pair all definitions of a backup with `all_contents`; raises `DamagedBackupError`."""
    live = {one.label: one for one in all_contents(manifest, basis) if one.drop is None}
    paired = [live[one.label] for one in definitions.collections if one.label in live]
    paired += [one for one in manifest.collections if one.drop is not None]
    if len(live) != len(definitions.collections) or len(paired) != len(definitions.all_collections):
        raise DamagedBackupError(f"the definitions of backup {manifest.id} are not those of its collections")
    return dict(zip([one.record.id for one in definitions.all_collections], paired, strict=True))


def _digest(chunks: list[list[tuple[str, File]]]) -> str:
    return hashlib.sha256(msgspec.json.encode(chunks)).hexdigest()


def _chunks(backup: str, chain: Iterator[Manifest], identities: Sequence[str]) -> list[list[tuple[str, File]]]:
    """Return the chunks of some collections of a backup. `chain` yields it, and the backups that it builds on."""
    newest_first: dict[str, list[tuple[str, File]]] = {identity: [] for identity in identities}
    unfinished = set(newest_first)
    while unfinished:
        current = next(chain)
        found = [contents for contents in current.collections if contents.identity in unfinished]
        is_missing = len(found) != len(unfinished) and not current.is_sparse
        if is_missing or (current.parent is None and not all([one.is_whole for one in found])):
            raise DamagedBackupError(f"backup {current.id} lacks a collection that {backup} builds on")
        for contents in found:
            newest_first[contents.identity] += [(current.id, file) for file in reversed(contents.chunks)]
        unfinished -= {contents.identity for contents in found if contents.is_whole}
    return [files[::-1] for files in newest_first.values()]


def _expiry_notes(definition: CollectionDefinition, *, is_left_out: bool) -> Iterator[str]:
    causes = [f"the TTL index {index.name}" for index in definition.indexes.indexes if index.type == TTL]
    if days := definition.record.options.points_retention_days:
        causes.append(f"the retention of {days} days")
    effect = "is left out" if is_left_out else "will delete what has expired by now; --without-expiry leaves it out"
    return (f"{cause} of {definition.label} {effect}" for cause in causes)


def without_expiry(definition: CollectionDefinition) -> CollectionDefinition:
    """Return a definition without its TTL indexes and its retention."""
    record, indexes = definition.record, definition.indexes
    return replace(
        definition,
        record=replace(record, options=replace(record.options, points_retention_days=0)),
        indexes=replace(indexes, indexes=tuple([index for index in indexes.indexes if index.type != TTL])),
    )


def check_definitions(plan: Plan) -> None:
    """Raise `BackupError` for a plan that would leave the catalog with records that nodes cannot use."""
    definitions = plan.definitions
    used = {one.namespace for one in definitions.collections}
    used |= {one.namespace for one in definitions.graphs} | {one.namespace for one in definitions.queries}
    is_complete = len({one.label for one in definitions.collections}) == len(definitions.collections)
    is_complete &= len(plan.expectations) == len(definitions.collections)
    is_complete &= bool(definitions.collections) or not plan.relationships
    if not is_complete or not used <= definitions.namespaces.keys():
        raise BackupError("the plan's namespaces, collections and expectations do not match")
    for graph in definitions.graphs:
        if graph.record.integrity and any([len(edges.indexes) != len(EDGE_ENDPOINTS) for edges in graph.record.edges]):
            raise BackupError(f"the graph {graph.name} has integrity, but no indexes on the ends of its edges")
    for one in definitions.collections:
        _check_counts(one)
        try:
            parse_prefix(UrnPrefix(one.record.model, one.namespace, one.name).text)
            for index in one.indexes.indexes:
                if not (0 < index.number < one.indexes.next_number <= _NUMBER_MAX and index.fields):
                    raise BackupError(f"the index {index.name[:64]!r} of {one.label} has no valid number or no fields")
                if (index.type == VECTOR and not 0 < index.dimensions <= DIMENSIONS_MAX) or (
                    index.type == FULLTEXT and index.analyzer not in ANALYZERS
                ):
                    raise BackupError(f"the index {index.name[:64]!r} of {one.label} has invalid options")
                if index.inputs != inputs_of(index.fields, index.where):
                    raise BackupError(f"the index {index.name[:64]!r} of {one.label} has invalid expressions")
                for field in index.stored:
                    parse_path(field)
            for policy in (plan.read_policies or {}).get(one.label, {}).values():
                validate_policy(policy)
        except (InvalidUrn, InvalidField, InvalidPolicy) as error:
            raise BackupError(f"the definition of {one.label} is invalid: {error}") from None


def _check_counts(definition: CollectionDefinition) -> None:
    """Refuse more than any release has let a collection have."""
    indexes, schema = definition.indexes.indexes, definition.schema
    counts = [("indexes", len(indexes), 2 * (INDEXES_MAX + 1))]  # each, and the implicit one, may have a successor
    counts += [
        ("fields in an index", max(len(one.fields), len(one.stored)), FIELDS_MAX)
        for one in indexes
        if not one.is_implicit
    ]
    if schema is not None:
        counts += [("checks", len(schema.checks), CHECKS_MAX), ("generators", len(schema.generated), CHECKS_MAX)]
    for what, count, most in counts:
        if count > most:
            raise BackupError(f"{definition.label} has {count:,} {what} (limit {most}); restore another backup")
