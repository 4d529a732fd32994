"""Encrypted backups: their format, what they hide, and every way of tampering with them."""

from __future__ import annotations

import hashlib
import hmac
import json
import shlex
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import cramjam
import msgspec
import pytest
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes

from server.tests.unit.backup.transfer import back_up, frames_of, id_of, restore, store
from server.tests.unit.inprocess import InProcess
from server.tests.unit.inprocess_cluster import document, get, put
from themis_server.backup.encryption import BackupKey
from themis_server.backup.errors import BackupError, BackupKeyError
from themis_server.backup.manifest import Manifest, add_header
from themis_server.backup.repository import open_repository
from themis_server.backup.schedule import BackupSchedule
from themis_server.backup.schedule_state import schedule_state
from themis_server.backup.stream import Frame
from themis_server.backup.verification import verify_backups
from themis_server.config import Backup, Encryption
from themis_server.config.backup_sections import check_backup
from themis_server.observability.instruments import Instruments
from themis_server.security.master_keys import create_key_file

pytestmark = pytest.mark.medium

SECRET = bytes(range(32))
KEY, OTHER_KEY = BackupKey(SECRET), BackupKey(bytes(32))
DOCUMENTS = 12


class Chain(NamedTuple):
    """A full backup and an increment in `folder`, and the frames of the increment."""

    folder: Path
    full: Manifest
    last: Manifest
    frames: list[Frame]

    def chunk(self, number: int, manifest: Manifest | None = None) -> Path:
        return self.folder / "data" / (manifest or self.last).id / f"{number:08}"

    def manifest(self, manifest: Manifest | None = None) -> Path:
        return self.folder / "manifests" / (manifest or self.last).id

    def written_again(self, *keys: BackupKey) -> Chain:
        """Write the increment once more, elsewhere: with the same id, positions and content."""
        other = self._replace(folder=self.folder.with_name("again"))
        store(open_repository(str(other.folder), keys), self.frames)
        return other


@pytest.fixture
async def chain(tmp_path: Path) -> Chain:
    repository = open_repository(str(tmp_path / "backups"), [KEY])
    async with InProcess() as node:
        for number in range(DOCUMENTS):
            await put(node, number, b'{"v":"old"}')
        full = await back_up(node, repository)
        for number in range(DOCUMENTS):
            await put(node, number, b'{"v":"new"}')
        frames = await frames_of(node, full)
    return Chain(tmp_path / "backups", full, store(repository, frames), frames)


def _hkdf(salt: bytes, info: bytes) -> bytes:
    return hmac.digest(hmac.digest(salt, SECRET, "sha256"), info + b"\x01", "sha256")


def _decrypt(key: bytes, path: str, stored: bytes) -> bytes:
    decryptor = Cipher(algorithms.AES(key), modes.GCM(stored[:12], stored[-16:])).decryptor()
    decryptor.authenticate_additional_data(path.encode())
    return decryptor.update(stored[12:-16]) + decryptor.finalize()


def test_the_documented_format_decrypts_a_backup(chain: Chain) -> None:
    head, _, body = chain.manifest().read_bytes().partition(b"\n")
    assert head.decode() == f"themisdb-backup 4 {hashlib.sha256(body).hexdigest()}"
    assert body[:8] == _hkdf(b"", b"themisdb backup key id")[:8]
    key = _hkdf(body[8:40], b"themisdb backup data key")
    manifest = json.loads(_decrypt(key, f"manifests/{chain.last.id}", body[40:]))

    def content(number: int, size: int, checksum: str) -> bytes:
        path = f"data/{manifest['id']}/{number:08}"
        data = _decrypt(key, path, (chain.folder / path).read_bytes())
        assert (len(data), hashlib.sha256(data).hexdigest()) == (size, checksum)
        return bytes(cramjam.zstd.decompress(data[4:]))

    assert json.loads(content(*manifest["definitions"]))["collections"] == [], "they are as in its parent"
    chunks = [msgspec.msgpack.decode(content(*file)) for file in manifest["collections"][0]["chunks"]]
    assert [entity[2] for _, entities, _ in chunks for entity in entities] == [b'{"v":"new"}'] * DOCUMENTS


def test_a_retry_shares_no_key_nonce_or_checksum_with_the_first_attempt(chain: Chain) -> None:
    attempts = (chain, chain.written_again(KEY))
    bodies = [one.manifest().read_bytes().partition(b"\n")[2] for one in attempts]
    assert bodies[0][8:40] != bodies[1][8:40]
    files = [one.chunk(file.number).read_bytes() for one in attempts for file in chain.last.files]
    nonces = [data[:12] for data in files] + [body[40:52] for body in bodies]
    assert len(set(nonces)) == len(nonces) > 6
    stored = b"".join([*files, *[one.manifest().read_bytes() for one in attempts]])
    assert not [file for file in chain.last.files if file.sha256.encode() in stored]


def _rewrite_manifest(chain: Chain, change: Callable[[bytes], bytes], format_number: int = 2) -> None:
    """Change the body, and repair the checksum."""
    body = chain.manifest().read_bytes().partition(b"\n")[2]
    chain.manifest().write_bytes(add_header(format_number, change(body)))


def _flipped(data: bytes, at: int) -> bytes:
    return data[:at] + bytes([data[at] ^ 1]) + data[at + 1 :]


def _swap(one: Path, other: Path) -> None:
    data = one.read_bytes()
    one.write_bytes(other.read_bytes())
    other.write_bytes(data)


_FORGED = "fails authentication"
_TAMPERING: dict[str, tuple[Callable[[Chain], object], str]] = {
    "bit of a chunk": (lambda c: c.chunk(2).write_bytes(_flipped(c.chunk(2).read_bytes(), 20)), _FORGED),
    "bit of the definitions": (lambda c: c.chunk(0).write_bytes(_flipped(c.chunk(0).read_bytes(), 0)), _FORGED),
    "truncated chunk": (lambda c: c.chunk(2).write_bytes(c.chunk(2).read_bytes()[:-1]), _FORGED),
    "empty chunk": (lambda c: c.chunk(2).write_bytes(b""), _FORGED),
    "missing chunk": (lambda c: c.chunk(2).unlink(), "is missing"),
    "swapped chunks": (lambda c: _swap(c.chunk(1), c.chunk(2)), _FORGED),
    "chunk of the parent": (lambda c: shutil.copy(c.chunk(2, c.full), c.chunk(2)), _FORGED),
    "chunk of another attempt": (lambda c: shutil.copy(c.written_again(KEY).chunk(2), c.chunk(2)), _FORGED),
    "plaintext chunk": (lambda c: shutil.copy(c.written_again().chunk(2), c.chunk(2)), _FORGED),
    "bit of the manifest": (lambda c: _rewrite_manifest(c, lambda body: _flipped(body, 60)), _FORGED),
    "bit of the salt": (lambda c: _rewrite_manifest(c, lambda body: _flipped(body, 8)), _FORGED),
    "bit of the key id": (lambda c: _rewrite_manifest(c, lambda body: _flipped(body, 0)), f"not with {KEY.id}"),
    "truncated manifest": (lambda c: _rewrite_manifest(c, lambda body: body[:4]), _FORGED),
    "manifest of the parent": (lambda c: shutil.copy(c.manifest(c.full), c.manifest()), _FORGED),
    "missing parent": (lambda c: c.manifest(c.full).unlink(), "is missing"),
    "lowered format": (lambda c: _rewrite_manifest(c, bytes, 1), "is not encrypted"),
    "plaintext manifest": (lambda c: shutil.copy(c.written_again().manifest(), c.manifest()), "is not encrypted"),
    "plaintext backup": (
        lambda c: shutil.copytree(c.written_again().folder, c.folder, dirs_exist_ok=True),
        "is not encrypted",
    ),
}


@pytest.mark.parametrize("kind", _TAMPERING)
async def test_tampering_is_found_and_leaves_the_live_data_alone(kind: str, chain: Chain) -> None:
    tamper, message = _TAMPERING[kind]
    tamper(chain)
    repository = open_repository(str(chain.folder), [KEY])
    assert message in str(verify_backups(repository, [id_of(chain.last)]))
    async with InProcess() as node:
        await put(node, 1, b'{"v":"live"}')
        with pytest.raises(BackupError, match=message):
            await restore(node, repository, chain.last, overwrite=True)
        assert document(await get(node, 1)) == b'{"v":"live"}'


async def test_a_restore_needs_the_key_among_those_given(chain: Chain) -> None:
    async with InProcess() as node:
        for keys, message in (([], "no key was given"), ([OTHER_KEY], f"is {KEY.id}, not with {OTHER_KEY.id}")):
            with pytest.raises(BackupKeyError, match=message):
                await restore(node, open_repository(str(chain.folder), keys), chain.last)
        await restore(node, open_repository(str(chain.folder), [OTHER_KEY, KEY]), chain.last)
        assert [document(await get(node, number)) for number in range(DOCUMENTS)] == [b'{"v":"new"}'] * DOCUMENTS


async def test_the_schedule_begins_a_chain_for_each_new_key_and_takes_nothing_without_it(tmp_path: Path) -> None:
    folder, key_file, keys = str(tmp_path / "backups"), tmp_path / "backup.key", []
    config = Backup(destination=folder, key_command=shlex.join(["cat", str(key_file)]))
    async with InProcess() as node:
        await put(node, 1)
        await back_up(node, open_repository(folder))
        schedule = BackupSchedule("node-1", config, node.gateway, node.store, node.clock, Instruments("test"))

        async def attempt() -> None:
            await put(node, 1)
            node.clock.advance(config.interval_s)
            await schedule.run_once()

        for _ in range(2):
            keys.append(BackupKey(create_key_file(key_file)))
            await attempt()
            await attempt()
            key_file.unlink()
        await attempt()
        assert "backup.key_command (cat) failed" in (await schedule_state(node.store))[0].failure
    repository = open_repository(folder, keys)
    found = [
        (repository.key_id(str(one)), repository.manifest(one).parent is None) for one in repository.finished()[1:]
    ]
    assert found == [(key.id, is_full) for key in keys for is_full in (True, False)]


def test_settings_that_would_expose_or_lock_the_backups_are_refused(tmp_path: Path) -> None:
    master, key, data = str(tmp_path / "master.key"), str(tmp_path / "backup.key"), tmp_path / "data"
    for file in (master, key):
        create_key_file(Path(file))
    encryption = Encryption(key_file=master)
    for allowed in (Backup(), Backup(destination="s3://b", key_file=key), Backup(destination="/b", key_command="kms")):
        assert check_backup(allowed, encryption, data) == []
    for settings, problem in (
        (Backup(destination="s3://b"), "takes no plaintext backups; create a key"),
        (Backup(destination="s3://b", key_file=master), "is also encryption.key_file"),
        (Backup(destination=str(tmp_path), key_file=key), "is inside backup.destination"),
        (Backup(key_file=key, key_command="kms"), "set only one"),
        (Backup(key_file=f"{key}.typo"), "there is no file"),
    ):
        (found,) = check_backup(settings, encryption, data)
        assert problem in found
