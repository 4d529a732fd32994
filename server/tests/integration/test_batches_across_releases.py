"""Awkward batches get the responses and leave the rows of the previous release, which has recorded their keys alike."""

from __future__ import annotations

import json
import re
import subprocess
from contextlib import closing
from random import Random
from typing import Any

import httpx
import msgspec
import pytest

from server.tests.process import SERVER, Fleet, Node
from themis import ThemisClient
from themis.names import key_of
from themis_server.statemachine import events
from themis_server.statemachine.idempotency import Record
from themis_server.storage import values
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role
from tools import matrices, previous

SETTINGS = {"raft.fsync": False, "raft.entry_bytes_max": 8192, "limits.body_bytes_max": 6000}
COLLECTIONS = ["plain", "quiet", "checked", "unique"]
NAMES = [*[f"k{n}" for n in range(150)], "München", "Mu\u0308nchen", 'a"b\\c', ".hidden", "x" * 254, "f" * 40]
ODD_DOCUMENTS = [
    [],
    {"_key": "k"},
    {"n": 1 << 64},
    {"n": "text"},
    {"n": (1 << 64) - 1, "smile": "😀"},
    {"_from": "plain/Mu\u0308nchen", "_to": "plain/k1"},
    {"text": "x" * 5000},
    {"text": "x" * 6000},
    json.loads('{"a":' * 70 + "1" + "}" * 70),
]
IN_2100_S = 4_102_444_800
VERSION = re.compile(r"\b\d{15,16}\b")


class Session:
    """Sends the same random batches to any node."""

    def __init__(self, node: Node) -> None:
        self.node = node
        self.sent: list[tuple[httpx.Request, httpx.Response]] = []
        self._random = Random(matrices.SEED)
        self._versions: dict[str, int] = {}
        self._numbers: dict[str, dict[str, int]] = {}

    def run(self) -> Session:
        with ThemisClient(self.node.endpoint) as db:
            for name in COLLECTIONS:
                db.create_collection(name, "document", change_feed=name != "quiet")
            db.create_index("plain", ["n"])
            db.create_index("plain", ["seen"], type="ttl", expire_after_s=60)
            db.create_index("unique", ["n"], unique=True)
            db.set_schema("checked", {"properties": {"n": {"type": "integer"}, "added": {"default": 1}}})
        with httpx.Client(base_url=self.node.endpoint, timeout=60, trust_env=False) as http:
            for number, size in enumerate([1, 2, 40, 501, 130] * 6):
                self._send(http, "delete" if number % 3 == 2 else "put", size, f"key{number}" if number % 4 else "")
        return self

    def _send(self, http: httpx.Client, op: str, size: int, key: str) -> None:
        random = self._random
        collections, odd_share = random.sample(COLLECTIONS, random.choice([1, 2, 4])), random.choice([0, 0.1, 0.2])
        items = [self._item(op, random.choice(collections), odd_share) for _ in range(size)]
        response = http.post(f"/batch/{op}", json={"items": items}, headers={"Idempotency-Key": key} if key else {})
        assert response.status_code == 200, response.text
        self._versions |= {item["urn"]: item["version"] for item in response.json()["items"] if "version" in item}
        self.sent.append((response.request, response))

    def _item(self, op: str, collection: str, odd_share: float) -> dict[str, Any]:
        random = self._random

        def usually(usual: object, odd: list[Any]) -> object:
            return random.choice(odd) if random.random() < odd_share else usual

        name = random.choice(NAMES)
        prefix, uuid = f"urn:themis:document:default:{collection}:", key_of(name).uuid
        urn = prefix + uuid
        elsewhere = urn.replace("default", op)  # a put creates its namespace, and a delete never finds one
        odd_urns = [prefix + uuid.upper(), "URN" + urn[3:], urn[:-1], urn + "0", "", elsewhere]
        item = {"urn": usually(urn, odd_urns), "if_match": random.choice([None, None, 0, self._versions.get(urn, 7)])}
        if op == "put":
            item["doc"] = usually({"n": random.randrange(300), "seen": IN_2100_S}, ODD_DOCUMENTS)
            item["name"] = usually(name, [None, None, "other", "a/b", "ü" * 200])
        return {member: value for member, value in item.items() if value is not None}

    def masked(self, uuid: str, *found: object) -> str:
        """Replace the versions of an entity by their order of appearance."""
        numbers = self._numbers.setdefault(uuid.replace("-", ""), {})
        return VERSION.sub(lambda match: f"v{numbers.setdefault(match[0], len(numbers))}", repr(found))

    def responses(self) -> list[str]:
        return [
            self.masked(item["urn"][-36:], item, *map(response.headers.get, ["Themis-Ordered", "Idempotency-Replayed"]))
            for _, response in self.sent
            for item in response.json()["items"]
        ]

    def rows(self) -> list[str]:
        """Stop the node; return its entities, index entries, events and records of batches."""
        self.node.stop()
        with closing(RocksEngine(self.node.data / "data", Role.STATE)) as engine:
            rows = list(map(repr, engine.scan(b"A", b"B")))
            for key, row in engine.scan(b"E", b"F"):
                content = row[12:].replace(b',"load":null}', b"}")  # of an index build; release 0.6 ignores it
                rows.append(self.masked(key[-16:].hex(), key, row[:4], values.version_of(row), content))
            changes: list[Any] = [events.decode(row) for _, row in engine.scan(b"F", b"G")]
            changes.sort(key=lambda change: (change.collection, change.uuid))  # collections are written concurrently
            rows += [self.masked(change.uuid.hex(), change) for change in changes]
            for key, row in engine.scan(b"I", b"J"):
                record = msgspec.msgpack.decode(row, type=Record)
                for at, position in enumerate(record.positions):
                    uuid = record.uuids[16 * at :][:16]
                    rows.append(self.masked(uuid.hex(), key, position, uuid, record.outcomes[at]))
        return rows

    def retry_on(self, node: Node) -> None:
        with httpx.Client(base_url=node.endpoint, timeout=60, trust_env=False) as http:
            for request, first in self.sent:
                if key := request.headers.get("Idempotency-Key"):
                    headers = {"Idempotency-Key": key, "Content-Type": "application/json"}
                    again = http.post(request.url.path, content=request.content, headers=headers)
                    assert again.json()["items"] == first.json()["items"]


@pytest.mark.slow
@pytest.mark.timeout(1200)  # it may have to compile that release
@pytest.mark.usefixtures("plaintext_nodes")
def test_batches_have_the_effects_of_the_previous_release_and_its_keys_are_replayed(fleet: Fleet) -> None:
    old = Session(fleet.start(settings=SETTINGS, program=previous.prepare(previous.PREVIOUS).program)).run()
    new = Session(fleet.start(settings=SETTINGS)).run()

    assert new.responses() == old.responses()
    assert new.rows() == old.rows()
    codes = set(re.findall(r"'code': '(\w+)'", "".join(new.responses())))
    assert codes >= {"invalid_urn", "invalid_name", "precondition_failed", "entity_not_found", "document_too_large"}

    upgraded = fleet.start(settings=SETTINGS, data=old.node.data)
    old.retry_on(upgraded)
    for command in (["add-shard", "--count=1"], ["rebalance", "--mode=fast", "--wait"]):
        subprocess.run([SERVER.with_name("themis-admin"), *command, f"--endpoint={upgraded.endpoint}"], check=True)
    old.retry_on(upgraded)
