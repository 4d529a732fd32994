"""Column, vector, full-text and spill files on an encrypted node: what they show, and the memory that they take."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

import numpy as np
import pytest

from server.tests.encryption import files_with, need_extension
from server.tests.integration.queries.asking import NAMESPACE, Asking, metric
from server.tests.process import Fleet, Node
from themis_server.config import Encryption
from themis_server.indexes.fulltext.terms import TermDictionary
from themis_server.node.storage.encryption import encrypt
from tools import node_keys
from tools.waiting import wait_for

COUNT = 10_000
"""Fewer documents get no columns."""
KINDS = ("columns", "vectors", "words")
TEXT = "zqxjmarker"
RANDOM = np.random.default_rng(7)
VECTORS = RANDOM.permuted(np.tile(np.arange(1, 17), (COUNT, 1)), axis=1) * RANDOM.choice([-1, 1], (COUNT, 16))
"""All have one length, which an index stores as a run of float32."""
MARKERS = {
    "columns": TEXT.encode(),
    "vectors": np.full(4, np.linalg.norm(VECTORS[0]), np.float32).tobytes(),
    "words": TermDictionary.build([f"{TEXT}{n}" for n in range(10)])[0],
}
NEAREST = "FOR p IN @@c SORT L2_DISTANCE(p.embedding, @to) LIMIT 1 RETURN p.n"
WORDED = f'FOR p IN patients SEARCH ANALYZER(p.diagnosis == "{TEXT}7", "text_en") SORT p.n RETURN p.n'
GROUPED = "FOR p IN patients COLLECT d = p.diagnosis, c = p.code WITH COUNT INTO n RETURN [d, c, n]"
UNCACHED = {"query.result_cache_bytes_max": 0}


@pytest.fixture
def key(tmp_path: Path) -> dict[str, str]:
    need_extension()
    return node_keys.settings(tmp_path, "master")


def check_all_kinds(node: Node) -> None:
    shop = Asking(node)
    for number in (5, 6):  # columns are made for the second scan
        assert shop.rows(NEAREST, params={"@c": "patients", "to": VECTORS[number].tolist()}) == [number]
        assert shop.rows(WORDED) == list(range(7, COUNT, 10))
        assert shop.rows(GROUPED) == [[f"{TEXT}{n}", TEXT.encode().hex(), COUNT // 10] for n in range(10)]
    wait_for(lambda: all(list((node.data / kind).glob("*.note")) for kind in KINDS), "the manifests")
    assert not warnings(node)


def warnings(node: Node) -> list[dict[str, Any]]:
    return [event for event in node.events() if event["event"] in ("query.files.unread", "query.index.failed")]


def mapped_files(node: Node) -> set[Path]:
    return {path for kind in KINDS for path in (node.data / kind).iterdir() if ".note" not in path.suffixes}


def exposed(node: Node) -> set[str]:
    """Return the kinds of which a file shows a marker, or an attribute's name."""
    names = (b"diagnosis", b"embedding")
    return {kind for kind in KINDS if any(files_with(one, node.data / kind) for one in (MARKERS[kind], *names))}


def test_derived_files_show_nothing_once_encrypted_and_outlast_kills(fleet: Fleet, key: dict[str, str]) -> None:
    node = fleet.start(settings={**UNCACHED, "encryption.key_file": ""})
    documents = [
        {"n": n, "diagnosis": f"{TEXT}{n % 10}", "code": TEXT.encode().hex(), "embedding": vector}
        for n, vector in enumerate(VECTORS.tolist())
    ]
    for start in range(0, COUNT, 2500):
        Asking(node).ask("FOR d IN @all INSERT d INTO patients", params={"all": documents[start : start + 2500]})
    Asking(node).wait_for_intents()
    check_all_kinds(node)
    assert metric(Asking(node), "themis_decrypted_bytes") == 0
    node.kill()
    assert all(files_with(marker, node.data / kind) for kind, marker in MARKERS.items())
    converted = mapped_files(node)

    encrypt(node.data, Encryption(key_file=key["encryption.key_file"]), 0, print)
    node.settings.update(key)
    check_all_kinds(node.start())
    node.kill()
    assert (exposed(node), mapped_files(node)) == (set(), converted)

    for path, offset in zip(sorted(converted), (20, -1, 5000), strict=True):  # a header, and contents
        damaged = bytearray(path.read_bytes())
        damaged[offset] ^= 1
        path.write_bytes(damaged)
    check_all_kinds(node.start())
    rebuilt, shop = mapped_files(node), Asking(node)
    assert (len(rebuilt), rebuilt & converted) == (3, set())
    assert metric(shop, "themis_decrypted_bytes") == sum([path.stat().st_size - 4096 for path in rebuilt])
    (status,) = shop.client.call("adminEncryptionStatus", expect=200).json()["items"]
    assert not [file for file in status["coverage"]["plaintext_files"] if file["path"].startswith(KINDS)]
    node.kill()
    assert not exposed(node)
    assert not [path for path in node.data.rglob("*") if any(name in path.name for name in ("patients", "diagnosis"))]


def test_indexes_take_turns_in_the_memory_and_one_that_is_too_large_fails(fleet: Fleet, key: dict[str, str]) -> None:
    budget = 4 << 20
    settings = {**UNCACHED, **key, "encryption.memory_bytes_max": budget, "query.workers_idle_max": 1}
    shop = Asking(fleet.start(settings=settings))
    insert = "FOR n IN 1..@count INSERT {n, embedding: APPEND([n], @rest)} INTO @@c"
    rest = [1] * 767

    def scanned(collection: str) -> int:
        answer = shop.ask(NEAREST, params={"@c": collection, "to": [7, *rest]}).json()
        assert answer["results"] == [7]
        assert metric(shop, "themis_decrypted_bytes") <= budget
        return int(answer["extra"]["stats"]["documents_scanned"])

    for collection, count in (("a", 1100), ("b", 1100), ("large", 2000)):  # 2.3 KB each
        shop.ask(insert, params={"@c": collection, "count": count, "rest": rest})
    shop.wait_for_intents()
    assert [scanned(collection) for collection in "abab"] == [0] * 4
    assert not warnings(shop.node)

    at = {"namespace": NAMESPACE, "collection": "large"}
    shop.client.call("createIndex", {"fields": ["embedding"], "type": "vector", "dimensions": 768}, at=at, expect=202)
    assert scanned("large") == 2000
    index = shop.client.call("getIndex", at={**at, "index": "embedding"}, expect=200).body.decode()
    assert "raise encryption.memory_bytes_max" in index


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_only_a_plaintext_node_spills_rows_in_clear(fleet: Fleet, key: dict[str, str], is_encrypted: bool) -> None:
    shop = Asking(fleet.start(settings=key if is_encrypted else {"encryption.key_file": ""}))
    query = f"FOR i IN 1..30000 LET text = CONCAT(REPEAT('{TEXT}', 60), i) SORT text RETURN text"

    answer = shop.ask(query, batch_size=2, options={"memory_limit": 12 << 20}).json()

    assert answer["results"] == [TEXT * 60 + "1", TEXT * 60 + "10"]
    descriptors = [path for pid in shop.workers() for path in Path(f"/proc/{pid}/fd").iterdir()]
    spilled = b"".join([path.read_bytes() for path in descriptors if f"{shop.node.data}/#" in os.path.realpath(path)])
    assert len(spilled) > 1 << 20
    assert (TEXT.encode() in spilled) != is_encrypted
