"""Decides which definitions a backup stores, and which collections its manifest lists."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from msgspec.structs import replace

from themis_server.backup.definition_parts import join
from themis_server.backup.definitions import CollectionDefinition, Definitions, Drop
from themis_server.backup.description import Description, identity_of
from themis_server.backup.manifest import COLLECTION_KEY, Basis, CollectionContents, DropMark, File, Manifest


class Outline:
    """A backup of a catalog and its retained drops, before its rows are read."""

    def __init__(self, live: Description, drops: list[Drop], basis: Basis | None, *, may_be_sparse: bool) -> None:
        self._live, self._drops, self._may_be_sparse = live, drops, may_be_sparse
        dropped = [(one, drop) for drop in drops for one in drop.definitions.collections]
        self._marks = {one.record.id: DropMark(drop.id, drop.label, drop.dropped_ms) for one, drop in dropped}
        self._identities = live.identities | {one.record.id: identity_of(one) for one, _ in dropped}
        self.collections = [*live.definitions.collections, *[one for one, _ in dropped]]
        known = frozenset() if basis is None else basis.identities
        self.continued = {number for number, identity in self._identities.items() if identity in known}
        """The ids of the collections of which it stores only the changes."""
        self.whole = [number for number in self._identities if number not in self.continued]
        self._base = basis if may_be_sparse and self.continued and basis is not None and basis.digests else None
        """Set if it is sparse."""
        earlier = {} if self._base is None else self._base.digests
        self._changed = {key: digest for key, digest in live.digests.items() if earlier.get(key) != digest}

    def definitions(self) -> Definitions:
        """Return the content of its file of definitions."""
        if self._base is None:
            return replace(self._live.definitions, drops=self._drops)
        return replace(join({key: self._live.parts[key] for key in self._changed}), drops=self._drops)

    def listed(self, chunks: Mapping[int, list[File]]) -> list[CollectionDefinition]:
        """Return the collections that its manifest lists, given the chunks by collection id."""
        redefined = [self._live.parts[key].record.id for key in self._changed if key.startswith(COLLECTION_KEY)]
        wanted = {*redefined, *self.whole, *self._marks, *chunks}
        return [one for one in self.collections if one.record.id in wanted or self._base is None]

    def fill(
        self,
        manifest: Manifest,
        listed: Sequence[CollectionDefinition],
        chunks: Mapping[int, list[File]],
        counts: Mapping[int, int],
    ) -> None:
        """Complete its manifest. `counts` has the number of entities of each `listed` collection."""
        manifest.collections = [
            CollectionContents(
                one.label,
                self._identities[number],
                counts[number],
                number not in self.continued,
                chunks.get(number, []),
                self._marks.get(number),
            )
            for one in listed
            for number in [one.record.id]
        ]
        if self._may_be_sparse:
            manifest.digests = self._changed
        if self._base is not None:
            manifest.is_sparse = True
            manifest.removed = sorted(self._base.digests.keys() - self._live.digests.keys())
            gone = {key.removeprefix(COLLECTION_KEY) for key in manifest.removed if key.startswith(COLLECTION_KEY)}
            gone |= {one.label for one in manifest.live_collections}
            unlisted = [entities for label, (_, entities) in self._base.collections.items() if label not in gone]
            manifest.unlisted = len(unlisted), sum(unlisted)
