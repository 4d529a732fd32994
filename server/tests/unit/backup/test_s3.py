"""Backups through boto3 to a local S3 imitation that throttles, breaks downloads and withholds permissions."""

from __future__ import annotations

import base64
import hashlib
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit

import pytest

from server.tests.seaweed import use_only
from server.tests.unit.backup.transfer import back_up
from server.tests.unit.inprocess import InProcess
from server.tests.unit.inprocess_cluster import put
from themis_server.backup import s3
from themis_server.backup.errors import DamagedBackupError, StorageUnavailableError
from themis_server.backup.repository import open_repository
from themis_server.backup.schedule import BackupSchedule
from themis_server.backup.schedule_state import schedule_state
from themis_server.backup.verification import verify_backups
from themis_server.config import Backup
from themis_server.observability.instruments import Instruments

pytestmark = pytest.mark.medium

_URL = "s3://bucket"


class Store(ThreadingHTTPServer):
    """Like many real stores, it refuses boto3's checksums; like one with Object Lock, it requires Content-MD5."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.objects: dict[str, bytes] = {}
        self.denied: set[str] = set()
        self.faults: list[str] = []
        """What happens to the next downloads."""


class _Handler(BaseHTTPRequestHandler):
    server: Store
    protocol_version = "HTTP/1.1"

    def _serve(self) -> None:
        url, objects = urlsplit(self.path), self.server.objects
        key, body = url.path[len("/bucket/") :], self.rfile.read(int(self.headers["Content-Length"] or 0))
        action = self.command if key else "LIST"
        if action in self.server.denied:
            self._error(403, "AccessDenied")
        elif any("checksum" in header.lower() for header in self.headers):
            self._error(501, "NotImplemented")
        elif action == "LIST":
            (prefix,) = parse_qs(url.query)["prefix"]
            names = {one[len(prefix) :].split("/")[0] for one in list(objects) if one.startswith(prefix)}
            listed = "".join(f"<Contents><Key>{prefix}{name}</Key></Contents>" for name in names)
            self._send(200, f"<ListBucketResult>{listed}</ListBucketResult>".encode())
        elif action == "PUT":
            assert base64.b64decode(self.headers["Content-MD5"]) == hashlib.md5(body).digest()
            objects[key] = body
            self._send(200)
        elif key not in objects:
            self._error(404, "NoSuchKey")
        elif action == "DELETE":
            del objects[key]
            self._send(204)
        elif (fault := self.server.faults.pop() if self.server.faults else "").isdecimal():
            self._error(int(fault), "SlowDown" if fault == "503" else "Other")
        else:
            self._send(200, objects[key][::-1] if fault == "garbled" else objects[key], missing=fault == "cut")

    do_GET = do_PUT = do_DELETE = _serve  # noqa: N815

    def _error(self, status: int, code: str) -> None:
        self._send(status, f"<Error><Code>{code}</Code></Error>".encode())

    def _send(self, status: int, body: bytes = b"", missing: int = 0) -> None:
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body[: len(body) - missing])


@pytest.fixture
def bucket(monkeypatch: pytest.MonkeyPatch) -> Iterator[Store]:
    with Store() as server:
        use_only(server.server_port, monkeypatch)
        monkeypatch.setenv("AWS_MAX_ATTEMPTS", "1")
        monkeypatch.setattr(s3, "BACKOFF_S", (0, 0))
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        yield server
        server.shutdown()


def _schedule(node: InProcess, **settings: int) -> BackupSchedule:
    config = Backup(destination=_URL, **settings)
    return BackupSchedule("node-1", config, node.gateway, node.store, node.clock, Instruments("test"))


async def test_a_failed_download_is_repeated_and_never_counts_as_damage(bucket: Store) -> None:
    repository = open_repository(_URL)
    async with InProcess() as node:
        await put(node, 1)
        manifest = await back_up(node, repository)
    for fault in ("cut", "429", "500", "503"):
        bucket.faults = [fault, fault, "garbled"]
        assert repository.read(manifest.id, manifest.definitions) == bucket.objects[f"data/{manifest.id}/00000000"]
        bucket.faults = [*[fault] * 20, ""]
        (found,) = verify_backups(repository, [manifest.backup_id])[manifest.id]
        assert isinstance(found, StorageUnavailableError)
        assert ("throttling" in str(found)) == (fault in ("429", "503"))


async def test_throttling_does_not_end_a_chain(bucket: Store) -> None:
    async with InProcess() as node:
        schedule = _schedule(node)
        for bucket.faults in ([], ["503"] * 3, []):
            await put(node, 1)
            await schedule.run_once()
            node.clock.advance(60)
        assert [one.is_full for one in (await schedule_state(node.store))[0].recent] == [False, True]


@pytest.mark.slow
@pytest.mark.parametrize("denied", ["DELETE", "DELETE GET", "DELETE GET LIST"])
async def test_a_schedule_needs_only_the_permission_to_write(denied: str, bucket: Store) -> None:
    bucket.denied = set(denied.split())
    async with InProcess() as node:
        schedule = _schedule(node, retention_s=0, full_interval_s=180)
        for number in range(5):
            await put(node, number)
            await schedule.run_once()
            node.clock.advance(60)
        state, _ = await schedule_state(node.store)
        assert (state.failure, sum(not one.is_full for one in state.recent) >= 2) == ("", True)
        await put(node, 5)
        await _schedule(node, retention_s=1).run_once()
        assert "set backup.retention_s = 0" in (await schedule_state(node.store))[0].failure
    bucket.denied.clear()
    repository = open_repository(_URL)
    finished = repository.finished()
    assert list(verify_backups(repository, finished).values()) == [[]] * 6
    del bucket.objects[f"manifests/{finished[-1]}"]
    with pytest.raises(DamagedBackupError, match="is missing"):
        repository.manifest(repository.finished()[-1])
    repository.delete(finished)
    assert bucket.objects == {}
