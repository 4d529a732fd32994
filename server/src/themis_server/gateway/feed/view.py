"""What a caller with custom roles sees of a feed: the visible forms of documents, and positions that it cannot read."""

from __future__ import annotations

import struct
from collections.abc import Iterable, Sequence
from hashlib import blake2b
from typing import Final, NamedTuple

from themis_server.gateway.feed import position as positions
from themis_server.gateway.feed.position import Position
from themis_server.gateway.request.token_cipher import TokenCipher
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.query.policies.compiled import CompiledRestriction, read_filter
from themis_server.shard.protocol.wire import FeedItem
from themis_server.statemachine.history.history_format import Remains
from themis_server.storage import exact_json, values

_PURPOSE: Final = b"feed position"
_DIGEST_BYTES: Final = 16
_PART: Final = struct.Struct(f">{_DIGEST_BYTES}sQ")


class Images(NamedTuple):
    """A document before and after a write; None where it is absent or hidden."""

    before: bytes | None
    after: bytes | None


class EncryptedPart(NamedTuple):
    """What an encrypted position has besides."""

    digest: bytes
    unlisted_version: int


class FeedRestrictions:
    """The restrictions of one caller on the collections of a feed, for one read."""

    def __init__(self, handles: Sequence[CollectionHandle] = (), *, reads_namespace: bool = True) -> None:
        """`reads_namespace`: whether the caller may read all other collections too."""
        filters = {handle.collection.id: read_filter(handle.restriction) for handle in handles}
        self._restrictions = {number: one for number, one in sorted(filters.items()) if one is not None}
        self._unlisted_version = 0
        """The greatest of the documents that the initial listing has left to their events."""
        self.hides_data = bool(self._restrictions)
        self.hides_writes = self.hides_data or not reads_namespace
        """Whether a position, or the size of a transaction, could tell of a write that the caller may not see."""
        digests = [number.to_bytes(4) + one.read_digest for number, one in self._restrictions.items()]
        self.digest = blake2b(b"".join(digests), digest_size=_DIGEST_BYTES).digest()
        """Equal for callers that see the same, on all nodes."""

    def hides_rows(self, collection: int) -> bool:
        """Whether a write can make a document visible or hidden."""
        return collection in self._restrictions and not self._restrictions[collection].policies.shows_all_rows

    def document(self, collection: int, uuid: bytes, name: str, document: bytes | None) -> bytes | None:
        """Return the visible form of a document; None if it has none."""
        if document is None or (restriction := self._restrictions.get(collection)) is None:
            return document
        shown = restriction.visible(uuid, values.pack(0, document, name))
        return None if shown is None else values.document_of(shown)

    def images(
        self,
        collection: int,
        uuid: bytes,
        name: str,
        before: bytes | None,
        after: bytes | None,
        *,
        may_lack: bool = False,
    ) -> Images | None:
        """Return the visible forms before and after a write; None if the caller must not notice it.

        `may_lack`: whether the consumer may not have got the document yet.
        """
        if (restriction := self._restrictions.get(collection)) is None:
            return Images(before, after)
        old, new = [self.document(collection, uuid, name, one) for one in (before, after)]
        if old is None or new is None:
            return Images(old, new) if old or new else None
        assert after is not None
        # Where fields are hidden, a write of the same values must look like one that changes only those.
        is_unnoticed = _hides_fields(restriction, uuid, name, after) and _canonical(old) == _canonical(new)
        return None if is_unnoticed and not may_lack else Images(old, new)

    def event_images(self, collection: int, item: FeedItem) -> Images | None:
        """Like `images`, for an event. Raises position_expired if only a lost revision could tell what to deliver."""
        before, after = [None if one is None else values.document_of(one) for one in (item.before, item.stored)]
        if collection not in self._restrictions:
            return Images(before, after)
        if before is None and not item.is_new:
            shown = self.document(collection, item.uuid, item.name, after)
            is_unnoticed = shown is None and self.hides_rows(collection)
            return (
                None if is_unnoticed and not self._showed(collection, item.uuid, item.remains) else Images(None, shown)
            )
        may_lack = item.stored is not None and values.version_of(item.stored) <= self._unlisted_version
        return self.images(collection, item.uuid, item.name, before, after, may_lack=may_lack)

    def has_left(self, collection: int, item: FeedItem) -> bool:
        """Whether a put whose document has been erased may have hidden it from the caller; raises position_expired."""
        if item.remains is None or not self.hides_rows(collection):
            return False
        is_shown = item.next_remains is not None and self._showed(collection, item.uuid, item.next_remains)
        return not is_shown and self._showed(collection, item.uuid, item.remains)

    def _showed(self, collection: int, uuid: bytes, remains: Remains | None) -> bool:
        """Whether the caller could see a revision that the history lacks."""
        restriction = self._restrictions[collection]
        if remains is None or not all(map(remains.has, restriction.policies.read_paths)):
            raise positions.position_expired("the position is older than the history, which a row policy needs")
        return restriction.hidden_fields(uuid, remains.stored) is not None

    def note_unlisted(self, versions: Iterable[int]) -> None:
        """Let the writes of some versions be delivered even if they change nothing visible."""
        if self.hides_data:
            self._unlisted_version = max([self._unlisted_version, *versions])

    async def encrypted(self, cipher: TokenCipher, position: str) -> str:
        """Encrypt a position. It names hidden documents, and has the time of the last write to any."""
        content = _PART.pack(self.digest, self._unlisted_version) + positions.to_bytes(position)
        return positions.wrap(await cipher.encrypt(content, _PURPOSE))

    def resume(self, part: EncryptedPart) -> None:
        """Raise position_expired for the position of another view: no change would bring the consumer up to date."""
        self._unlisted_version = part.unlisted_version
        if part.digest != self.digest:
            raise positions.position_expired("the position was issued under other policies or attributes of the caller")


async def open_position(cipher: TokenCipher, text: str) -> tuple[Position, EncryptedPart]:
    """Return a position and its encrypted part; raises as `positions.decode`."""
    if (encrypted := positions.unwrap(text)) is None:
        return positions.decode(text), UNENCRYPTED
    if (content := await cipher.decrypt(encrypted, _PURPOSE)) is None:
        raise positions.position_expired("the position is from another cluster")
    return positions.from_bytes(content[_PART.size :]), EncryptedPart(*_PART.unpack_from(content))


def _hides_fields(restriction: CompiledRestriction, uuid: bytes, name: str, document: bytes) -> bool:
    policies = restriction.policies
    return bool(policies.hidden_fields and restriction.hidden_fields(uuid, values.pack(0, document, name)))


def _canonical(document: bytes) -> bytes:
    return exact_json.encode(exact_json.decode(document))


EVERYTHING: Final = FeedRestrictions()
UNENCRYPTED: Final = EncryptedPart(EVERYTHING.digest, 0)
