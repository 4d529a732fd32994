"""Followers of the change feed. Each keeps a copy of a collection, which must equal the model once it has caught up."""

from __future__ import annotations

import json
from http import HTTPStatus
from random import Random
from typing import Any
from urllib.parse import urlencode

from robustness.model_based.client import COLLECTIONS, Request
from robustness.model_based.data import Collection
from robustness.model_based.model.values import Document
from robustness.model_based.oracle import Rows
from robustness.model_based.session import Mismatch, Session, judge


class Follower:
    """Follows all documents of a collection, or with `is_filtered` those whose `flag` is true."""

    def __init__(self, session: Session, collection: Collection, *, is_filtered: bool) -> None:
        self._session = session
        self._collection = collection
        self._is_filtered = is_filtered
        self._start_over()

    def read_some(self, random: Random) -> None:
        """Handle only the first changes of a batch, as a program that is stopped; this may be amid the listing."""
        request, batch = self._read(random.choice((1, 5, 20)))
        for change in batch["changes"][: random.randint(1, 20)]:
            self._handle(request, change)

    def catch_up(self) -> None:
        """Read to the end, and compare the copy."""
        while True:
            request, batch = self._read(max(self._collection.size // 2, 10))
            for change in batch["changes"]:
                self._handle(request, change)
            self._position = batch["position"]
            if batch["caught_up"]:
                break
        database, name = self._session.database, self._collection.name
        stored = {key: database.stored(name, key) or {} for key in database.documents(name)}
        wanted = [[key, one] for key, one in stored.items() if not self._is_filtered or one.get("flag") is True]
        judge(request, [list(item) for item in self._copy.items()], Rows([wanted]))
        self._session.counts["feed checkpoints"] += 1

    def _start_over(self) -> None:
        self._position = "start"
        self._copy: dict[str, Document] = {}
        self._versions: dict[str, int] = {}
        self._drops = self._session.database.drops[self._collection.name]

    def _request(self, limit: int) -> Request:
        query = {"since": self._position, "limit": limit, "wait_ms": 0}
        query |= {"filter": json.dumps({"flag": True})} if self._is_filtered else {}
        return Request("GET", f"{COLLECTIONS}/{self._collection.name}/changes?{urlencode(query)}")

    def _read(self, limit: int) -> tuple[Request, Any]:
        if self._drops != self._session.database.drops[self._collection.name]:
            if self._position != "start":
                self._session.demand(self._request(limit), HTTPStatus.GONE)
                self._session.note("feed: position_expired")
            self._start_over()
        request = self._request(limit)
        return request, self._session.demand(request).body

    def _handle(self, request: Request, change: Any) -> None:
        key = change["key"]
        if change["urn"] != self._collection.urn(key):
            raise Mismatch("a change names another key", request, change, self._collection.urn(key))
        if change["version"] < self._versions.get(key, 0):
            raise Mismatch("a change is older than the one before it", request, change, self._versions[key])
        self._versions[key], self._position = change["version"], change["position"]
        if change["type"] == "put":
            self._copy[key] = change["document"]
        else:
            self._copy.pop(key, None)
        self._session.note(f"feed: {change['type']}")
