"""Lets a document hold the version that another document gets in the same transaction.

A shard assigns a version when it prepares a write. So such a transaction prepares in rounds: a document waits until the
versions that it holds are known, and has a placeholder for each until then.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from os.path import commonprefix

from msgspec.structs import replace

from themis_server.statemachine.commands.command import Outcome, Write


class Placeholders:
    """The placeholders of one transaction."""

    def __init__(self, entities: Mapping[bytes, bytes]) -> None:
        """`entities` has an entity key for each placeholder. All are numerals of one length, with a random prefix."""
        self._entities = entities
        prefix = commonprefix(list(entities)) or b""  # noqa: RUF071 - these are no paths
        self._pattern = re.compile(rb"%b\d{%d}" % (prefix, len(next(iter(entities))) - len(prefix)))

    def entities_in(self, json: bytes) -> set[bytes]:
        """Return the entities whose versions some JSON holds."""
        return {self._entities[found] for found in self._pattern.findall(json) if found in self._entities}

    def rounds(self, writes: Mapping[bytes, Write]) -> Iterator[list[bytes]]:
        """Yield the entities whose versions are needed, each after those that it needs itself."""
        needs = {key: self.entities_in(write.document) for key, write in writes.items()}
        waiting = set[bytes]().union(*needs.values())
        while waiting:
            ready = sorted([key for key in waiting if needs[key].isdisjoint(waiting)])
            assert ready, "a write set has no cycle of revisions"
            yield ready
            waiting.difference_update(ready)

    def fill(self, write: Write, outcomes: Mapping[bytes, Outcome]) -> Write:
        """Return a write with the versions in place of its placeholders."""

        def version(found: re.Match[bytes]) -> bytes:
            key = self._entities.get(found[0])
            return found[0] if key is None else b"%d" % outcomes[key].version

        return replace(write, document=self._pattern.sub(version, write.document))
