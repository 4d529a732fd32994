"""Markers go through every model and feature of a node, which is then killed. Only plaintext files show them.

With `-s`, the test prints which kinds of file hold which markers.
"""

from __future__ import annotations

import json
import os
import signal
import ssl
import subprocess
import sys
from collections import Counter, defaultdict
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from functools import cache
from pathlib import Path
from random import Random
from string import ascii_lowercase

import httpx
import numpy as np
import pytest
import zstandard

from server.tests.encryption import files_below, need_extension
from server.tests.integration.queries.asking import children
from server.tests.integration.test_first_start import exposed
from server.tests.process import SERVER, Fleet, Node
from server.tests.uploads import ended, sent
from themis import Conflict, ThemisClient, TlsOptions
from themis_server.indexes.fulltext.terms import TermDictionary
from themis_server.security.certificates import issue_node, load_ca
from themis_server.security.master_keys import create_key_file
from themis_server.security.private_files import write_private
from tools import node_keys, ports
from tools.waiting import wait_for

STORED = {"raft", "data", "snapshots", "backup"}
EXPECTED = {
    "row": STORED,
    "document": STORED,
    "key": STORED,
    "edge": STORED,
    "vector": STORED | {"vectors"},
    "series": STORED,
    "indexed": STORED,
    "word": STORED | {"words"},
    "column": STORED | {"columns"},
    "transaction": STORED,
    "imported": STORED | {"spool"},
    "rejected": {"spool"},
    "schema": {"raft", "data", "backup"},
    "saved query": {"raft", "data", "backup"},
    "user": {"raft", "data", "audit", "log"},
    "slow query": {"log"},
    "spilled": {"unnamed"},
    "exported": {"unnamed"},
    "password": set(),
    "first password": {"first-login"},
    "CA key": {"tls"},
    "TLS key": {"tls"},
    "metrics": {"history"},
    "overwritten": {"raft", "data"},
}
"""For each marker, the kinds of file that must show it on a plaintext node."""

_RANDOM = Random(31)
TEXTS = {name: "".join(_RANDOM.choices(ascii_lowercase, k=20)) + "q" for name in EXPECTED}
"""Random, so that no compression shortens them, and with an end that no stemmer cuts."""
VECTOR = [127, *_RANDOM.sample(range(-126, 127), 23)]
"""A vector index scales the largest number to 127, so it stores these as they are, in one byte each."""
DOCUMENTS = 10_000
"""Fewer get no columns."""
LARGE = "FOR i IN 1..30000 LET text = CONCAT(REPEAT('x', 600), @marker, i * 7919 % 20011)"
ZSTD_FRAME = b"\x28\xb5\x2f\xfd"

KILLED_BEFORE_INSTALLING = """
import os, signal, sys
from themis_server.cli import main
from themis_server.replication.snapshot import transfer
install = transfer.install
def kill_at_a_shard(log, state, group, *rest):
    return os.kill(os.getpid(), signal.SIGKILL) if group else install(log, state, group, *rest)
transfer.install = kill_at_a_shard
main(sys.argv[2:])
"""


@cache
def in_term_dictionary(word: str) -> list[bytes]:
    """Return the states for the middle of a long word, which it shares with no other word."""
    states = TermDictionary.build([word])[0][16:-20]  # without header and footer
    return [states[6:-4]] if len(word) >= 20 else []


def forms_of(marker: str | list[int]) -> list[bytes]:
    """Return a marker as text, and as a full-text index or an array of numbers holds it; and each of those in hex."""
    if isinstance(marker, str):
        forms = [marker.encode(), *in_term_dictionary(marker)]
    else:
        forms = [json.dumps(marker, separators=(",", ":")).encode()]
        forms += [np.array(marker, kind).tobytes() for kind in ("<f4", ">f4", "<f8", "i1")]
    return forms + [text.encode() for form in forms for text in (form.hex(), form.hex().upper())]


def with_decompressed(content: bytes) -> bytes:
    """Append the content of all zstd frames, which backups and RocksDB's cold files consist of."""
    pieces, at = [content], -1
    while (at := content.find(ZSTD_FRAME, at + 1)) >= 0:
        with suppress(zstandard.ZstdError):  # four bytes that only look like a frame
            pieces.append(zstandard.ZstdDecompressor().decompressobj().decompress(memoryview(content)[at:]))
    return b"".join(pieces)


@dataclass
class Findings:
    """Which markers each kind of file shows."""

    markers: dict[str, str | list[int]] = field(
        default_factory=lambda: {**TEXTS, "vector": VECTOR, "metrics": "p99_ms"}
    )
    shown: defaultdict[str, set[str]] = field(default_factory=lambda: defaultdict(set))
    files: Counter[str] = field(default_factory=Counter)

    def search(self, kind: str, content: bytes) -> None:
        content = with_decompressed(content)
        self.files[kind] += 1
        self.shown[kind] |= {
            name for name, one in self.markers.items() if any(map(content.__contains__, forms_of(one)))
        }

    def search_folder(self, folder: Path, kind: str | None = None) -> None:
        """Search contents and names. By default, a file's kind is the first part of its path."""
        self.files.update({kind: 0} if kind else {})  # an empty folder gets its row too
        for file in files_below(folder):
            self.search(kind or file.relative_to(folder).parts[0], file.read_bytes())
        self.search("names", b"\n".join([os.fsencode(path.relative_to(folder)) for path in folder.rglob("*")]))


def run(*command: object, **environment: str) -> str:
    done = subprocess.run(
        list(map(str, command)), capture_output=True, text=True, env=os.environ | environment, check=False
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def unnamed_files(pid: int) -> Iterator[Path]:
    """Yield the links to the deleted files on disk that a process and its descendants hold open."""
    with suppress(FileNotFoundError, ProcessLookupError):  # an idle worker has ended
        for link in Path(f"/proc/{pid}/fd").iterdir():
            with suppress(FileNotFoundError):
                target = str(link.readlink())
                if target.endswith("(deleted)") and not target.startswith("/memfd:"):
                    yield link
        for child in children(pid):
            yield from unnamed_files(child)


class Scenario:
    """A node beyond loopback that gets the markers, and is joined by a second one."""

    def __init__(self, fleet: Fleet, folder: Path, *, is_encrypted: bool) -> None:
        self.fleet, self.folder, self.is_encrypted = fleet, folder, is_encrypted
        self.findings = Findings()
        self.temporary = folder / "tmp"
        self.temporary.mkdir(parents=True)
        self.node = self._new_node("node-1")
        self.ca = self.node.data / "tls" / "ca.pem"
        self.token = ""

    def _new_node(self, name: str) -> Node:
        settings = {"node.id": name, "query.slow_s": 0.001, "query.workers_idle_max": 0, "audit.data_access": "all"}
        keys = node_keys.settings(self.folder, name) if self.is_encrypted else {}
        return exposed(
            self.fleet, settings | keys | {"log.level": "debug"}, environment={"TMPDIR": str(self.temporary)}
        )

    def server(self, *arguments: object) -> str:
        key = ["--encryption-key-file", self.node.settings["encryption.key_file"]] if self.is_encrypted else []
        return run(SERVER, *arguments, "--data", self.node.data, *key)

    def admin(self, *arguments: object) -> str:
        connection = {"THEMIS_ENDPOINT": self.endpoint, "THEMIS_CA": str(self.ca), "THEMIS_TOKEN": self.token}
        return run(SERVER.with_name("themis-admin"), *arguments, **connection)

    @property
    def endpoint(self) -> str:
        return f"https://127.0.0.1:{self.node.port}"

    def client(self) -> ThemisClient:
        return ThemisClient(self.endpoint, token=self.token or None, tls=TlsOptions(ca_file=self.ca), timeout=60)

    def http(self) -> httpx.Client:
        context, headers = ssl.create_default_context(cafile=self.ca), {"Authorization": f"Bearer {self.token}"}
        return httpx.Client(base_url=self.endpoint, verify=context, headers=headers, timeout=60)

    def check_coverage(self) -> None:
        coverage = json.loads(self.admin("encryption", "status", "-o", "json"))["items"][0]["coverage"]
        assert (coverage["percent"], coverage["plaintext_files"]) == (100, [])

    def play(self) -> Findings:
        self.node.start()
        with self.client() as db:
            once = self.server("print-secret", "first-login").strip()
            self.token = db.log_in("admin", once, new_password=TEXTS["password"]).token
        with self.client() as db:
            self.token = db.create_token().token
            db.create_user(TEXTS["user"], password=TEXTS["password"])
            db.grant_role(TEXTS["user"], "reader", namespace="default")
            db.query(f"FOR i IN 1..100000 FILTER i == '{TEXTS['slow query']}' RETURN i")
            self.write_models(db)
            self.derive_files(db)
        assert self.node.stop() == 0  # saves the metrics history and the keys of the cache's hot set
        self.findings.search("recover", self.server("recover", "survey").encode())
        joiner = self.add_peer_ports()
        self.node.start()
        with self.client() as db, ExitStack() as unfinished:
            self.server("reset-admin")
            self.findings.markers["first password"] = self.server("print-secret", "first-login").strip()
            self.import_rows(db)
            self.back_up()
            self.send_snapshot(db, joiner)
            self.begin_large_results(db, unfinished)
            unnamed = [unfinished.enter_context(link.open("rb")) for link in unnamed_files(self.node.pid)]
            if self.is_encrypted:
                self.check_coverage()
            self.node.kill()
            for file in unnamed:
                self.findings.search("unnamed", file.read())
        for node in (self.node, joiner):
            self.findings.search_folder(node.data)
            self.findings.search("log", node.log.read_bytes())
        self.findings.search_folder(self.temporary, "TMPDIR")
        self.findings.search_folder(self.folder / "backups", "backup")
        return self.findings

    def write_models(self, db: ThemisClient) -> None:
        db.create_collection("rows", "relational")
        db.set_schema("rows", {"properties": {"value": {"type": "string", "description": TEXTS["schema"]}}})
        db.put("relational", "rows", "one", {"value": TEXTS["overwritten"]})  # it stays in the history
        db.put("relational", "rows", "one", {"value": TEXTS["row"]})
        db.put("document", "people", TEXTS["key"], {"secret": TEXTS["document"], "mail": TEXTS["indexed"]})
        db.create_index("people", ["mail"], unique=True)
        db.put("graph", "knows", "one", {"_from": f"people/{TEXTS['key']}", "_to": "people/b", "why": TEXTS["edge"]})
        db.put("vector", "pictures", "one", {"embedding": VECTOR})
        db.append_points(
            "load", [{"time": datetime.now(UTC) - timedelta(hours=1), "value": 1.5}], tags={"host": TEXTS["series"]}
        )
        with db.transaction() as transaction:
            for key in "ab":
                transaction.collection("people").put(key, {"mail": key, "secret": TEXTS["transaction"]})
        db.save_query("saved", f"RETURN '{TEXTS['saved query']}'")
        for _ in range(3):  # into the hot set
            assert db.get("document", "people", TEXTS["key"])

    def derive_files(self, db: ThemisClient) -> None:
        db.create_collection("articles", "document")
        fill = """FOR n IN 1..@count
            INSERT {n, kind: n % 2 ? @column : 'other', body: n == 1 ? @word : 'other'} INTO articles"""
        db.query(fill, count=DOCUMENTS, column=TEXTS["column"], word=TEXTS["word"])
        db.create_index("articles", ["body"], type="fulltext", analyzer="text_en", wait=True)
        db.create_index("pictures", ["embedding"], type="vector", dimensions=len(VECTOR), wait=True)
        for _ in range(3):  # the second scan makes columns, and the third is answered by the result cache
            counts = db.query("FOR a IN articles COLLECT kind = a.kind WITH COUNT INTO n RETURN [kind, n]")
            assert dict(counts) == {TEXTS["column"]: DOCUMENTS / 2, "other": DOCUMENTS / 2}
        for kind in ("columns", "vectors", "words"):
            wait_for(lambda folder=self.node.data / kind: list(folder.glob("*.note")), f"the files in {kind}", 60)

    def add_peer_ports(self) -> Node:
        """Issue peer certificates from the generated CA, as the manual says; return a node that is yet to join."""
        certs, joiner = self.folder / "certs", self._new_node("node-2")
        certs.mkdir()
        key = self.server("print-secret", "tls/ca-key.pem")
        write_private(certs / "ca-key.pem", key.encode())
        write_private(certs / "ca.pem", self.ca.read_bytes())
        self.findings.markers |= {"CA key": key.splitlines()[2], "TLS key": "PRIVATE KEY"}
        for node in (self.node, joiner):
            files = issue_node(
                load_ca(certs), str(node.settings["node.id"]), ["127.0.0.1"], certs, now=datetime.now(UTC)
            )
            node.settings |= {"peer.tls_cert": files.certificate, "peer.tls_key": files.key, "peer.tls_ca": files.ca}
            node.settings["peer.port"] = ports.single()
        return joiner

    def import_rows(self, db: ThemisClient) -> None:
        rows = [{"_key": "good", "value": TEXTS["imported"]}, {"_key": "not/allowed", "value": TEXTS["rejected"]}]
        file = sent(db, "\n".join(map(json.dumps, rows)).encode(), "rows.jsonl")
        assert ended(db, db.start_import(file, "imported")).state == "done"
        (rejected,) = db.list_import_rejects(file)
        assert TEXTS["rejected"] in rejected.record

    def back_up(self) -> None:
        create_key_file(key := self.folder / "backup.key")
        self.admin(
            "backup", "create", self.folder / "backups", *(["--backup-key-file", key] if self.is_encrypted else [])
        )

    def send_snapshot(self, db: ThemisClient, joiner: Node) -> None:
        """Leave a whole snapshot of the shard in the joiner's `snapshots/`."""
        write_private(token := self.folder / "token", db.admin_create_join_token().token.encode())
        joiner.settings |= {
            "cluster.join": f"127.0.0.1:{self.node.settings['peer.port']}",
            "cluster.join_token_file": token,
        }
        joiner.wrapper = [sys.executable, "-c", KILLED_BEFORE_INSTALLING]
        joiner.start()

        def move_replica() -> object:
            with suppress(Conflict):  # the first node has yet to see that the joiner is up
                return db.admin_replace_replica("shard_001", "node-1", "node-2")
            return None

        wait_for(move_replica, "the joiner to be given a replica", 60, every_s=0.2)
        assert joiner.wait(60) == -signal.SIGKILL, joiner.output()

    def begin_large_results(self, db: ThemisClient, unfinished: ExitStack) -> None:
        """Leave a sort and a CSV export half read, so that their temporary files stay open."""
        http = unfinished.enter_context(self.http())
        # The rows carry the text too, because a search does not recognize it in a normalized sort key.
        sort = {"query": f"{LARGE} SORT text RETURN text", "params": {"marker": TEXTS["spilled"]}, "batch_size": 1}
        page = http.post("/query/aql", json=sort | {"options": {"memory_limit": 12 << 20}})
        assert "cursor" in page.json(), page.text
        export = db.create_export(f"{LARGE} RETURN {{text}}", params={"marker": TEXTS["exported"]}, format="csv")
        uncompressed = {"Accept-Encoding": "identity"}  # else all of it fits in the sockets' buffers
        pieces = unfinished.enter_context(http.stream("GET", export.url, headers=uncompressed)).iter_bytes(4096)
        self.download = pieces  # dropping it would end the download
        assert TEXTS["exported"].encode() in next(pieces)


def table(plaintext: Findings, encrypted: Findings) -> str:
    rows = [f"{'':<13}{'without a key':>18}{'with a key':>18}", f"{'kind of file':<13}" + "   files  markers " * 2]
    for kind in sorted({*plaintext.files, *encrypted.files}):
        counts = "".join([f"{one.files[kind]:>8}{len(one.shown[kind]):>9} " for one in (plaintext, encrypted)])
        rows.append(f"{kind:<13}{counts}  {', '.join(sorted(plaintext.shown[kind]))}".rstrip())
    return "\n".join(rows)


def test_only_a_node_without_a_key_shows_the_markers(
    fleet: Fleet, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    need_extension()
    monkeypatch.delenv(node_keys.VARIABLE, raising=False)
    without_key, with_key = (Scenario(fleet, tmp_path / str(is_on), is_encrypted=is_on) for is_on in (False, True))
    plaintext, encrypted = without_key.play(), with_key.play()
    print(f"\n{table(plaintext, encrypted)}")

    assert [
        (name, kind) for name, kinds in EXPECTED.items() for kind in kinds if name not in plaintext.shown[kind]
    ] == []
    assert {kind: names for kind, names in encrypted.shown.items() if names} == {}
    assert encrypted.files.keys() >= plaintext.files.keys()
    assert encrypted.files["unnamed"] == plaintext.files["unnamed"]

    check_conversion_and_rotation(without_key)


def check_conversion_and_rotation(scenario: Scenario) -> None:
    """A conversion leaves no marker. The secrets and an upload then outlast the data key."""
    node, markers = scenario.node, scenario.findings.markers
    node.settings |= node_keys.settings(scenario.folder, "converted")
    scenario.is_encrypted = True
    assert "Encrypted" in scenario.server("encrypt")
    converted = Findings(markers)
    converted.search_folder(node.data)
    assert {kind: names for kind, names in converted.shown.items() if names} == {}

    node.start()
    with scenario.client() as db:
        file = sent(db, b"n\n1\n")
        scenario.admin("encryption", "rotate", "data-key", "--node", "node-1", "--wait", "--timeout", 60)
        assert ended(db, db.start_import(file, "rotated")).state == "done"
    scenario.check_coverage()
    assert scenario.server("print-secret", "first-login").strip() == markers["first password"]
    assert str(markers["CA key"]) in scenario.server("print-secret", "tls/ca-key.pem")


@pytest.mark.parametrize(
    "stored",
    [np.array(VECTOR, np.float32).tobytes(), TEXTS["row"].encode().hex().upper().encode()],
    ids=["float32", "hex"],
)
def test_the_search_finds_other_forms_also_when_compressed(stored: bytes) -> None:
    findings = Findings()
    findings.search(
        "file", b"before" + zstandard.compress(bytes(Random(1).choices(stored, k=4000)) + stored) + b"after"
    )
    assert len(findings.shown["file"]) == 1
