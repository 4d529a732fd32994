"""Follows the change feeds of a caller, and keeps the copy that they describe."""

from __future__ import annotations

import json
from typing import Final

from robustness.noninterference.client import Client
from robustness.noninterference.policies import Document

FOLLOWED: Final = ("notes", "orders")
"""One ordinary feed, and one with change images."""


class Follower:
    """One consumer of one collection."""

    def __init__(self, collection: str) -> None:
        self.copy: dict[str, Document] = {}
        self._collection, self._position = collection, "start"

    def catch_up(self, send: Client) -> list[str] | None:
        """Read to the end; return the changes in a fixed order, or None if the feed is refused."""
        changes: list[Document] = []
        is_caught_up = False
        while not is_caught_up:
            if self._position == "start":
                batch = send("readChanges", None, {"since": "start", "limit": 7}, collection=self._collection)
            else:
                batch = send("pollChanges", {"since": self._position}, {"limit": 7}, collection=self._collection)
            if batch is None:
                return None
            self._position, is_caught_up = batch["position"], batch["caught_up"]
            changes += send.answers[-1].body["changes"]
            for change in batch["changes"]:
                if change["type"] == "put":
                    self.copy[change["key"]] = {k: v for k, v in change["document"].items() if k not in _SYSTEM}
                else:
                    self.copy.pop(change["key"], None)
        # The last change of a transaction is any of them.
        return sorted([json.dumps(change | {"ends_transaction": None}, sort_keys=True) for change in changes])


_SYSTEM: Final = ("_key", "_id", "_rev")
