"""One node or three with every kind of file: prepared once, and copied back into place for each damage."""

from __future__ import annotations

import hashlib
import os
import shutil
import ssl
import subprocess
from collections import Counter
from pathlib import Path
from typing import Any

import httpx

from server.tests.cluster.harness import ADMIN, Cluster
from server.tests.crash.damage_matrix.forked import ForkedNode
from server.tests.crash.damage_matrix.kinds import DERIVED
from server.tests.crash_images import crash_image
from server.tests.process import SERVER
from server.tests.uploads import sent
from themis import ThemisClient, TlsOptions
from themis_server import __version__
from themis_server.metadata.topology import releases
from tools import node_keys, ports
from tools.waiting import wait_for

_SETTINGS = {"storage.write_buffer_bytes": str(1 << 20), "log.format": "json"}
_ARTICLES = 10_000
"""Fewer get no columns."""
TEXTS = "FOR a IN articles RETURN [a.n, a.text]"
_BY_KIND = "FOR a IN articles COLLECT kind = a.kind WITH COUNT INTO n RETURN [kind, n]"


class Deployment:
    """Nodes, what they have acknowledged, and images of their directories. The first node is the one to damage.

    In the image `killed` the last node of three lacks the last writes, so those depend on the first node's log.
    """

    def __init__(self, folder: Path, size: int, *, is_encrypted: bool) -> None:
        self.folder, self.is_encrypted = folder, is_encrypted
        self.articles: dict[int, str] = {}
        self.token = ""
        self.authority = folder / "ca.pem" if size == 1 else None
        self.older = [folder / "earlier-in-the-run", folder / "earlier-run"]
        self.nodes = [self._single_node()] if size == 1 else self._cluster(size)
        self.victim = self.nodes[0]

    def _single_node(self) -> ForkedNode:
        port = ports.single()
        # This spelling of loopback counts as a network address, so the node generates a CA and a password.
        settings = {"http.host": "127.1", "http.port": port, "http.advertise": f"https://127.0.0.1:{port}"}
        settings |= node_keys.settings(self.folder, "node") if self.is_encrypted else {}
        return ForkedNode(self.folder / "node", self.folder / "node.log", {**settings, **_SETTINGS, "shards.count": 2})

    def _cluster(self, size: int) -> list[ForkedNode]:
        with Cluster.formed(self.folder / "cluster", nodes=size, shards=2, encrypted=self.is_encrypted) as cluster:
            self.cluster = cluster
        return [ForkedNode(Path(node.data), Path(node.log), node.settings | _SETTINGS) for node in cluster.nodes]

    def prepare(self) -> None:
        """Write through three runs of the nodes, and keep the images `killed` and `stopped`."""
        self._start()
        if self.authority:
            self._log_in()
        with self.client() as db:
            db.create_collection("articles", "document")
            self._insert(db, _ARTICLES)
            db.put("vector", "pictures", "far", {"embedding": [0, 1, 0], "name": "far"})
            db.create_index("articles", ["kind"], type="fulltext", analyzer="text_en", wait=True)
            db.create_index("pictures", ["embedding"], type="vector", dimensions=3, wait=True)
            self._derive_files(db)
        self._stop()
        shutil.copytree(self.victim.data, self.older[1])
        for name in DERIVED:  # so that those of the copy become older ones
            shutil.rmtree(self.victim.data / name)
        self._start()
        if self.is_encrypted:
            self.admin("encryption", "rotate", "data-key", "--node", "node-1", "--wait", "--timeout", "120")
        with self.client() as db:
            db.create_user("second-run", password="a long enough password")
            self._insert(db, 50)
            self._derive_files(db)
        self._stop()
        self._start()
        self._last_run()
        self._keep("killed")
        self._start()
        with self.client() as db:
            self.check_documents(db)
        self._stop()
        self._keep("stopped")

    def _log_in(self) -> None:
        shutil.copy(self.victim.data / "tls" / "ca.pem", self.authority)
        with self.client() as db:
            once = self._server("print-secret", "first-login").strip()
            self.token = db.log_in("admin", once, new_password="a long enough password").token
        with self.client() as db:
            self.token = db.create_token().token
        self._server("reset-admin")

    def _derive_files(self, db: ThemisClient) -> None:
        def are_derived() -> bool:
            self._insert(db, 1)  # or the result cache would answer
            self._query_replica(_BY_KIND)
            self._count_in_sql()
            notes = [len(list((self.victim.data / name).glob("*.note"))) for name in DERIVED]
            return all(notes) and notes[0] > 1  # the table file is beside the column file

        wait_for(are_derived, "the derived files", 120, every_s=0.5)

    def _last_run(self) -> None:
        data = self.victim.data
        with self.client() as db:
            db.create_user("third-run", password="a long enough password")
            self._insert(db, 10)
            crash_image(data, self.older[0])
            logs = list(data.glob("*/*.log"))
            while any(log.exists() for log in logs):  # until both manifests have recorded a flush
                self._insert(db, 100, repeats=60)
            sent(db, b"n\n1\n")
            if self.authority:
                self._server("reset-admin")
            else:
                self.nodes[-1].stop()
            db.put("vector", "pictures", "near", {"embedding": [1, 0, 0], "name": "near"})
            for _ in range(20):
                self._insert(db, 1)
        self.kill()
        # What an upgrade leaves, and a kill during a start, a snapshot transfer or a sort.
        shutil.copytree(self.older[0] / "data", data / "snapshots" / "orphan")
        shutil.copytree(self.older[0] / "data", data / "dry-run" / "data")
        (data / "runs").mkdir(exist_ok=True)
        shutil.copyfile(max((data / "data").glob("*.sst")), data / "runs" / "tmp-orphan")
        if not self.is_encrypted:
            (data / "sql-spill" / "1").mkdir(parents=True, exist_ok=True)
            (data / "sql-spill" / "1" / "orphan.tmp").write_bytes(b"spilled rows")
        if self.authority:
            checkpoint = data / f"before-{releases.common([__version__])}"
            shutil.copytree(self.older[0], checkpoint, ignore=shutil.ignore_patterns("queries", "spool"))

    def _insert(self, db: ThemisClient, count: int, repeats: int = 1) -> None:
        numbers = range(len(self.articles), len(self.articles) + count)
        texts = {n: hashlib.shake_128(b"%d" % n).hexdigest(16 * repeats) for n in numbers}
        documents = {f"a{n}": {"n": n, "kind": _kind(n), "text": text} for n, text in texts.items()}
        db.collection("articles").put_many(documents)
        self.articles |= texts

    def check_documents(self, db: ThemisClient) -> None:
        """Compare the leaders' documents with those that were acknowledged."""
        wrong = len({n for n, _ in dict(db.query(TEXTS)).items() ^ self.articles.items()})
        assert wrong == 0, f"{wrong} of {len(self.articles)} documents are missing or wrong"

    def check_replica(self) -> None:
        """Likewise for the first node's own documents, columns, table file, full-text index and vector index."""
        wait_for(lambda: dict(self._query_replica(TEXTS)) == self.articles, "a complete replica", every_s=1)
        assert dict(self._query_replica(_BY_KIND)) == self._count_in_sql() == Counter(map(_kind, self.articles))
        search = "FOR a IN articles SEARCH ANALYZER(a.kind == 'fox', 'text_en') SORT a.n RETURN a.n"
        assert self._query_replica(search) == [n for n in self.articles if _kind(n) == "fox"]
        nearest = "FOR p IN pictures SORT COSINE_SIMILARITY(p.embedding, [1, 0, 0]) DESC LIMIT 2 RETURN p.name"
        assert self._query_replica(nearest) == ["near", "far"]

    def ask_replica(self, query: str) -> httpx.Response:
        """Run a query on the first node's own copy; its rows are the one result."""
        body = {"query": f"RETURN ({query})", "options": {"consistency": "eventual"}}
        return self.request("POST", "/query/aql", json=body)

    def _query_replica(self, query: str) -> list[Any]:
        response = self.ask_replica(query)
        assert response.status_code == 200, response.text
        return response.json()["results"][0]

    def _count_in_sql(self) -> dict[str, int]:
        body = {"query": "SELECT kind, count(*) AS n FROM articles GROUP BY 1", "options": {"consistency": "eventual"}}
        response = self.request("POST", "/query/sql", json=body)
        assert response.status_code == 200, response.text
        return {row["kind"]: row["n"] for row in response.json()["results"]}

    def request(self, method: str, path: str, **options: Any) -> httpx.Response:
        """Ask the first node itself; an SDK may choose another."""
        verify = ssl.create_default_context(cafile=self.authority) if self.authority else False
        headers = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        return httpx.request(method, self.endpoint() + path, headers=headers, verify=verify, timeout=60, **options)

    def restore(self, image: str) -> None:
        """Put the directories of an image in place."""
        for number, node in enumerate(self.nodes):
            shutil.rmtree(node.data)
            shutil.copytree(self.folder / image / str(number), node.data)

    def _keep(self, image: str) -> None:
        for number, node in enumerate(self.nodes):
            shutil.copytree(node.data, self.folder / image / str(number))

    def _start(self) -> None:
        for node in self.nodes:
            node.spawn()
        for node in self.nodes:
            node.wait_ready()

    def _stop(self) -> None:
        for node in self.nodes:
            assert node.stop() == 0

    def kill(self) -> None:
        """Kill the nodes that run."""
        for node in self.nodes:
            node.kill()

    def endpoint(self, node: ForkedNode | None = None) -> str:
        return f"{'https' if self.authority else 'http'}://127.0.0.1:{(node or self.victim).port}"

    def client(self, node: ForkedNode | None = None) -> ThemisClient:
        tls = TlsOptions(ca_file=self.authority) if self.authority else None
        return ThemisClient(self.endpoint(node), token=self.token or None, tls=tls, timeout=60, max_retries=20)

    def admin(self, *arguments: str, node: ForkedNode | None = None) -> str:
        login = {"THEMIS_CA": str(self.authority), "THEMIS_TOKEN": self.token} if self.authority else {}
        return _run(ADMIN, *arguments, THEMIS_ENDPOINT=self.endpoint(node), **login)

    def _server(self, *arguments: str) -> str:
        key = ["--encryption-key-file", self.victim.settings["encryption.key_file"]] if self.is_encrypted else []
        return _run(SERVER, *arguments, "--data", self.victim.data, *key)


def _kind(number: int) -> str:
    return "dog" if number % 50 else "fox"


def _run(*command: object, **environment: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, env=os.environ | environment, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout
