"""The manifest of a backup: what it holds, and the checksum of every file. A format: fields are only ever added.

    themisdb-backup FORMAT SHA-256-OF-THE-REST
    JSON, which is encrypted in formats 2 and 4

A change that an older release must not ignore needs a new format; readers keep accepting all earlier formats.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from typing import Annotated, Final, NamedTuple

import msgspec
from msgspec import Meta

from themis_server.backup.errors import BackupError

PLAINTEXT_FORMAT: Final = 1
ENCRYPTED_FORMAT: Final = 2
SPARSE_PLAINTEXT_FORMAT: Final = 3
SPARSE_ENCRYPTED_FORMAT: Final = 4
SPARSE_RELEASE: Final = "0.9"
"""The first that reads those two."""
COLLECTION_KEY: Final = "collection/"
"""With a label after it, the key of a collection's definition (see `definition_parts`)."""
CLOCK_SKEW_MS: Final = 60_000
"""Clocks that differ by more than this cannot both be right."""
CHAINS_MAX: Final = 500
"""How many chains a lineage names."""
_HEAD: Final = re.compile(rb"themisdb-backup ([1-9][0-9]{0,5}) ([0-9a-f]{64})")
_ID: Final = re.compile(r"(\d{8}T\d{6}\.\d{3})Z-([0-9a-f]{8})", re.ASCII)
_TIME: Final = "%Y%m%dT%H%M%S.%f"
_EPOCH: Final = datetime.fromtimestamp(0, UTC)
_MILLISECOND: Final = timedelta(milliseconds=1)


class BackupId(NamedTuple):
    """When a backup was taken, and its chain: a full backup and the incremental ones that build on it."""

    created_ms: int
    chain: str

    def __str__(self) -> str:
        return f"{self.time.strftime(_TIME)[:-3]}Z-{self.chain}"

    @property
    def time(self) -> datetime:
        """The backup has no write that was made after this time."""
        return _EPOCH + self.created_ms * _MILLISECOND

    @classmethod
    def parse(cls, text: str) -> BackupId | None:
        """Return the id that a text spells, or None."""
        if (found := _ID.fullmatch(text)) is None:
            return None
        try:
            time = datetime.strptime(found[1], _TIME).replace(tzinfo=UTC)
        except ValueError:
            return None
        return cls((time - _EPOCH) // _MILLISECOND, found[2])


class Lineage(msgspec.Struct, frozen=True):
    """The backups that a cluster has begun, at any destination, in an order that no clock affects."""

    id: str = ""
    """Random. A cluster begins another lineage when a shard has lost writes."""
    sequence: int = 0
    """The number of the last backup."""
    chains: dict[str, tuple[int, int]] = {}
    """The `created_ms` and the number of the last backup of each chain, by ascending number."""

    def __contains__(self, backup: BackupId) -> bool:
        return backup.chain in self.chains and backup.created_ms <= self.chains[backup.chain][0]

    @property
    def ends(self) -> list[BackupId]:
        """The last backup of each chain, in the order in which they were taken."""
        return [BackupId(created_ms, chain) for chain, (created_ms, _) in self.chains.items()]

    def has_forgotten(self, backup: BackupId, sequence: int) -> bool:
        """Whether the backup with this number is from before all chains that there is room for."""
        is_full = len(self.chains) >= CHAINS_MAX
        return is_full and backup.chain not in self.chains and sequence < next(iter(self.chains.values()))[1]

    def extended(self, backup: BackupId) -> Lineage:
        """Return the lineage after one more backup."""
        chains = dict(self.chains)
        created_ms, _ = chains.pop(backup.chain, (0, 0))
        chains[backup.chain] = max(created_ms, backup.created_ms), self.sequence + 1
        return Lineage(self.id, self.sequence + 1, dict(list(chains.items())[-CHAINS_MAX:]))


class File(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """A file of a backup. Its number is its name; its size and checksum are those before encryption."""

    number: int
    size_bytes: int
    sha256: str

    @classmethod
    def of(cls, number: int, data: bytes) -> File:
        """Describe a file with this content."""
        return cls(number, len(data), hashlib.sha256(data).hexdigest())


class DropMark(msgspec.Struct, frozen=True):
    """Names one of the drops in a backup's definitions."""

    id: int
    label: str
    dropped_ms: int


class CollectionContents(msgspec.Struct):
    """What a backup has of one collection."""

    label: str
    """NAMESPACE/NAME."""
    identity: str
    """Equal in two backups if the later one can be stored as changes to the earlier one."""
    entities: int
    """How many the collection had."""
    is_whole: bool
    """Otherwise the chunks are the changes since the parent backup."""
    chunks: list[File] = []
    drop: DropMark | None = None
    """Set if the collection had been dropped, and this is its last state."""


class ShardPosition(msgspec.Struct, frozen=True):
    """The last version of a shard in a backup."""

    version: Annotated[int, Meta(ge=0, lt=1 << 53)]
    has_event: bool
    """Whether a change event has this version. If the shard later lacks it, the shard has lost writes."""
    ranges_since: int = 0
    """The epoch that last changed its key ranges; 0 if it has none."""
    last_event: Annotated[int, Meta(ge=0, lt=1 << 53)] = 0
    """The version of its last change event; 0 if none was retained, and before release 0.5."""
    horizon: int = 0
    """The version from which its change events were retained."""


class Basis(msgspec.Struct, frozen=True):
    """What a node must know of a backup to take the next one incrementally."""

    id: str
    shards: dict[str, ShardPosition]
    identities: frozenset[str]
    cluster: str = ""
    deleted_shards: frozenset[int] = frozenset()
    has_lineage: bool = False
    removed_nodes: int = 0
    collections: dict[str, tuple[str, int]] = {}
    """The identity and the number of entities of each live collection, by label."""
    digests: dict[str, str] = {}
    """Of all its definitions. Without them the next backup is not sparse."""


class Manifest(msgspec.Struct, kw_only=True):
    """A finished backup. Its collections are in the order of its definitions."""

    id: str
    parent: str | None
    """The backup that an incremental one builds on."""
    release: str
    """The release that all nodes had reached, and that a restore needs."""
    cluster: str = ""
    """The id of its cluster."""
    shards: dict[str, ShardPosition]
    deleted_shards: tuple[int, ...] = ()
    """The numbers of the shards that the cluster no longer had."""
    removed_nodes: int = 0
    """How many nodes had been removed from the cluster."""
    lineage: Lineage | None = None
    """It ends with this backup. None before release 0.5, and if the cluster could not record the backup."""
    idle_until_ms: int = 0
    """Until when nothing had changed since the schedule's previous backup; 0 if that is not known."""
    definitions: File
    collections: list[CollectionContents]
    is_sparse: bool = False
    """Whether it leaves out the definitions and the collections that are as in its parent."""
    digests: dict[str, str] = {}
    """Of the definitions that it stores, by key. Empty before `SPARSE_RELEASE`."""
    removed: list[str] = []
    """If it is sparse: the keys of the definitions that only its parent has."""
    unlisted: tuple[int, int] = (0, 0)
    """How many collections it leaves out, and their entities."""

    @property
    def backup_id(self) -> BackupId:
        """Its parsed id."""
        backup = BackupId.parse(self.id)
        assert backup is not None, "ids are checked when a manifest is read or written"
        return backup

    @property
    def live_collections(self) -> list[CollectionContents]:
        """Those of the listed ones that had not been dropped."""
        return [collection for collection in self.collections if collection.drop is None]

    @property
    def totals(self) -> tuple[int, int]:
        """How many collections and entities the cluster had."""
        (collections, entities), listed = self.unlisted, self.live_collections
        return collections + len(listed), entities + sum([one.entities for one in listed])

    @property
    def identities(self) -> frozenset[str]:
        """Those of the listed collections."""
        return frozenset([collection.identity for collection in self.collections])

    @property
    def drop_ids(self) -> set[int]:
        """The drops whose collections it has."""
        return {collection.drop.id for collection in self.collections if collection.drop is not None}

    @property
    def files(self) -> list[File]:
        """All its files."""
        return [self.definitions, *[chunk for collection in self.collections for chunk in collection.chunks]]

    @property
    def size_bytes(self) -> int:
        """The size of its files."""
        return sum([file.size_bytes for file in self.files])


def basis_of(manifests: Sequence[Manifest], earlier: Basis | None = None) -> Basis:
    """Return the basis after some backups, each the parent of the next. `earlier` is that of the first's parent."""
    collections, digests = ({}, {}) if earlier is None else (dict(earlier.collections), dict(earlier.digests))
    for manifest in manifests:
        if not manifest.is_sparse:
            collections, digests = {}, {}
        for key in manifest.removed:
            digests.pop(key, None)
            if key.startswith(COLLECTION_KEY):
                collections.pop(key.removeprefix(COLLECTION_KEY), None)
        digests |= manifest.digests
        collections |= {one.label: (one.identity, one.entities) for one in manifest.live_collections}
    last = manifests[-1]
    return Basis(
        last.id,
        last.shards,
        last.identities.union([identity for identity, _ in collections.values()]),
        last.cluster,
        frozenset(last.deleted_shards),
        last.lineage is not None,
        last.removed_nodes,
        collections,
        digests,
    )


def add_header(format_number: int, body: bytes) -> bytes:
    """Return the file of a manifest."""
    return f"themisdb-backup {format_number} {hashlib.sha256(body).hexdigest()}\n".encode() + body


def split_header(data: bytes) -> tuple[int, bytes]:
    """Return the format and the body of a manifest's file; raises `BackupError` with a predicate, as "is damaged"."""
    head, _, body = data.partition(b"\n")
    found = _HEAD.fullmatch(head)
    if found is None or found[2].decode() != hashlib.sha256(body).hexdigest():
        raise BackupError("is damaged: its checksum does not match")
    if (number := int(found[1])) > SPARSE_ENCRYPTED_FORMAT:
        limit = f"this release reads up to {SPARSE_ENCRYPTED_FORMAT}"
        raise BackupError(f"has format {number}, and {limit}; use a newer release")
    return number, body


def encode_manifest(manifest: Manifest) -> bytes:
    """Return the body of a manifest, before encryption."""
    return msgspec.json.encode(manifest) + b"\n"


def decode_manifest(body: bytes) -> Manifest:
    """Parse the result of `encode_manifest`; raises as `split_header`."""
    try:
        return msgspec.json.decode(body, type=Manifest)
    except (msgspec.MsgspecError, UnicodeDecodeError) as error:
        raise BackupError(f"is not a manifest: {error}") from None
