"""Starting with the right, a wrong or no key; and converting a directory, with a kill at any step."""

from __future__ import annotations

import errno
import itertools
import json
import os
import shutil
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

import pytest

from server.tests.crash_images import crash_image
from server.tests.encryption import contents, files_below, files_with, need_extension
from themis_server import cli
from themis_server.admin.audit.chain import Chain
from themis_server.admin.audit.files import AuditFiles
from themis_server.admin.audit.records import Record, time_of
from themis_server.clock import SystemClock
from themis_server.config import Config, Encryption, Node
from themis_server.metadata.recovery.quorum_loss import RecoveryRefused
from themis_server.node.monitors.history_file import HistoryFile
from themis_server.node.recovery import quorum_loss as recovery
from themis_server.node.storage import encryption, rollback_checkpoint
from themis_server.node.storage.stores import Stores, open_stores
from themis_server.observability.instruments import Instruments
from themis_server.security.encrypted_files import data_key_number
from themis_server.security.keyring import public_key_of
from themis_server.security.master_keys import create_key_file
from themis_server.storage.directory import FORMAT, DataDirectoryError
from themis_server.storage.engine import Overlay
from tools.matrices import sample

pytestmark = pytest.mark.medium

MARKER = b"CONFIDENTIAL"
NO_KEY = Encryption()


def new_key(path: Path) -> Encryption:
    create_key_file(path)
    return Encryption(key_file=str(path))


@pytest.fixture
def key(tmp_path: Path) -> Encryption:
    need_extension()
    return new_key(tmp_path / "master.key")


@contextmanager
def started(path: Path, key: Encryption, *, confirm: bool = True) -> Iterator[Stores]:
    instruments = Instruments("0")
    stores = open_stores(Config(node=Node(data_dir=str(path)), encryption=key), SystemClock(), instruments)
    try:
        if confirm:
            stores.directory.confirm()
        yield stores
    finally:
        stores.close(instruments)


def populate(path: Path, key: Encryption) -> Path:
    """Make a directory with both databases, a finished load, a rollback checkpoint, an audit log and a history."""
    with started(path, key) as stores:
        for engine in (stores.log, stores.state):
            overlay = Overlay(engine)
            overlay.put(b"z1", MARKER)
            engine.write(overlay)
        load = stores.state.bulk_load("load")
        load.add([(b"z2", MARKER)])
        load.finish()
        rollback_checkpoint._write_checkpoint(stores, path, path / "before-0.4")
        chain = Chain(AuditFiles(path / "audit", "logins", stores.keys), 1 << 20, SystemClock())
        chain.queue.append(Record(time_of(0), "login", user=MARKER.decode()))
        chain.write()
        chain.close()
        HistoryFile(path, stores.keys).replace(MARKER)
    return path


def check_whole(path: Path, key: Encryption) -> None:
    for directory in (path / "before-0.4", path):
        with started(directory, key) as stores:
            assert stores.log.get(b"z1") == stores.state.get(b"z1") == MARKER
            if directory == path:
                list(stores.state.replace([(b"z2", b"z3")], "load", verify=True))
                assert stores.state.get(b"z2") == MARKER
                assert HistoryFile(path, stores.keys).read() == MARKER
                assert MARKER in AuditFiles(path / "audit", "logins", stores.keys).read(1)


def encrypt(path: Path, key: Encryption) -> str:
    said: list[str] = []
    encryption.encrypt(path, key, 0, said.append)
    return "\n".join(said)


def test_a_node_that_is_new_with_a_key_is_encrypted_and_so_is_its_checkpoint(tmp_path: Path, key: Encryption) -> None:
    path = populate(tmp_path / "node", key)

    assert files_with(MARKER, path) == []
    assert json.loads((path / "node.json").read_bytes())["format"] > FORMAT
    check_whole(path, key)


@pytest.mark.parametrize("confirm", [True, False], ids=["used", "interrupted at its first start"])
def test_a_missing_wrong_or_needless_key_changes_nothing(tmp_path: Path, key: Encryption, confirm: bool) -> None:
    for name, right in (("encrypted", key), ("plain", NO_KEY)):
        with started(tmp_path / name, right, confirm=confirm):
            pass
    wrong = new_key(tmp_path / "wrong.key")
    before = contents(tmp_path)

    for name, given, problem in (
        ("encrypted", NO_KEY, "is encrypted: give its master key"),
        ("encrypted", wrong, "wrong key"),
        ("encrypted", Encryption(key_command="false"), "exit code 1"),
        ("plain", key, "themis-server encrypt"),
    ):
        with pytest.raises(DataDirectoryError, match=problem), started(tmp_path / name, given):
            pass
        assert contents(tmp_path) == before
    with started(tmp_path / "encrypted", key) as stores:
        assert stores.keyring is not None


def test_a_lost_keyring_is_not_replaced(tmp_path: Path, key: Encryption) -> None:
    path = populate(tmp_path / "node", key)
    (path / "keyring.json").unlink()

    with pytest.raises(DataDirectoryError, match="restore it"), started(path, key):
        pass
    with pytest.raises(DataDirectoryError, match="restore it"):
        encrypt(path, key)


def test_a_recovery_key_is_checked_and_starts_the_node(
    tmp_path: Path, key: Encryption, capsys: pytest.CaptureFixture[str]
) -> None:
    path, spare = populate(tmp_path / "node", key), tmp_path / "recovery.key"
    assert cli.main(["keys", "new", str(spare)]) == 0
    public_key = capsys.readouterr().out.split('"')[1]
    check = ["keys", "check", "--data", str(path), "--encryption-key-file", key.key_file]
    assert cli.main([*check, "--recovery-key-file", str(spare)]) == 1
    assert "has no recovery key" in capsys.readouterr().out

    with started(path, Encryption(key_file=key.key_file, recovery_public_key=public_key)):
        assert cli.main([*check, "--recovery-key-file", str(spare)]) == 0
        assert cli.main([*check, "--recovery-key-file", key.key_file]) == 1

    assert "recovery key: unlocks 1 data key" in capsys.readouterr().out
    with started(path, Encryption(key_file=str(spare))) as stores:
        assert stores.state.get(b"z1") == MARKER


@pytest.mark.parametrize(("known", "problem"), [("", "has no recovery key"), ("ab" * 32, "has another recovery key")])
def test_checking_an_unknown_recovery_key_prints_the_setting_that_installs_it(
    tmp_path: Path, key: Encryption, capsys: pytest.CaptureFixture[str], known: str, problem: str
) -> None:
    path, spare = tmp_path / "node", new_key(tmp_path / "recovery.key")
    check = ["keys", "check", "--data", str(path), "--recovery-key-file", spare.key_file]
    with started(path, Encryption(key_file=key.key_file, recovery_public_key=known)):
        assert cli.main(check) == 1
    message = capsys.readouterr().err
    assert problem in message

    with started(path, Encryption(key_file=key.key_file, recovery_public_key=message.split('"')[1])):
        assert cli.main(check) == 0


def test_conversion_encrypts_every_file_once(tmp_path: Path, key: Encryption) -> None:
    path = populate(tmp_path / "node", NO_KEY)
    (path / "spool").mkdir()
    (path / "spool" / "upload").write_bytes(MARKER)
    assert len(files_with(MARKER, path)) >= 8
    recovery_key = Encryption(key_file=key.key_file, recovery_public_key=public_key_of(b"r" * 32).hex())

    assert "Encrypted" in encrypt(path, recovery_key)

    assert {file.name for file in files_below(path) if data_key_number(file) is None} == {
        "node.json",
        "keyring.json",
        "raft.watermark.json",
        "data.watermark.json",
    }
    before = contents(path)
    assert "already encrypted" in encrypt(path, key)
    assert contents(path) == before
    check_whole(path, Encryption(key_command=f"echo {(b'r' * 32).hex()}"))


def test_the_audit_log_prints_alike_before_and_after_a_conversion(
    tmp_path: Path, key: Encryption, capsys: pytest.CaptureFixture[str]
) -> None:
    path = populate(tmp_path / "node", NO_KEY)
    (file,) = (path / "audit").iterdir()
    lines, command = file.read_text(), ["print-audit", "logins", "--data", str(path)]
    assert (cli.main(command), capsys.readouterr().out) == (0, lines)
    encrypt(path, key)
    assert (cli.main(command), "give its master key" in capsys.readouterr().err) == (1, True)
    command += ["--encryption-key-file", key.key_file]
    assert (cli.main(command), capsys.readouterr().out) == (0, lines)
    file.write_bytes(b"X" + file.read_bytes()[1:])
    assert (cli.main(command), "is damaged" in capsys.readouterr().err) == (1, True)


def test_a_running_node_is_not_converted(tmp_path: Path, key: Encryption) -> None:
    with started(tmp_path / "node", NO_KEY), pytest.raises(DataDirectoryError, match="stop it first"):
        encrypt(tmp_path / "node", key)


def test_root_does_not_convert_or_survey_the_directory_of_another_user(
    tmp_path: Path, key: Encryption, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = populate(tmp_path / "node", NO_KEY)
    if os.geteuid() == 0:
        os.chown(path / "node.json", 12345, -1)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    before = contents(path)

    with pytest.raises(DataDirectoryError, match="run the command as that user"):
        encrypt(path, key)
    with pytest.raises(RecoveryRefused, match="run the command as that user"):
        recovery.survey(path)
    assert contents(path) == before


def test_conversion_first_cuts_a_torn_log(tmp_path: Path, key: Encryption) -> None:
    with started(tmp_path / "running", NO_KEY) as stores:
        for name, value in ((b"z1", MARKER), (b"z2", b"torn" * 10_000)):
            overlay = Overlay(stores.log)
            overlay.put(name, value)
            stores.log.write(overlay)
        path = crash_image(tmp_path / "running", tmp_path / "node")
    with max((path / "raft").glob("*.log")).open("r+b") as log:
        log.seek(8192)
        log.write(bytes(4096))

    encrypt(path, key)

    with started(path, key) as stores:
        assert stores.log.multi_get([b"z1", b"z2"]) == [MARKER, None]


@pytest.mark.slow
def test_a_kill_at_any_step_of_a_conversion_loses_nothing(
    tmp_path: Path, key: Encryption, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = populate(tmp_path / "node", NO_KEY)
    copies: list[Path] = []

    def copy_first(call: Callable[..., None], *arguments: object, **options: object) -> None:
        if not (copies and (path / "dry-run").exists()):  # all steps of the dry run are alike
            copies.append(shutil.copytree(path, tmp_path / f"killed-{len(copies)}"))
        call(*arguments, **options)

    for name in ("fsync", "replace", "unlink"):
        monkeypatch.setattr(os, name, partial(copy_first, getattr(os, name)))
    encrypt(path, key)
    monkeypatch.undo()
    monkeypatch.setattr(os, "fsync", lambda _: None)  # for speed
    outcomes = set()

    for copy in sample(copies):
        if json.loads((copy / "node.json").read_bytes())["format"] == FORMAT:
            outcomes.add("plaintext")
            with started(copy, NO_KEY) as stores:
                assert stores.state.get(b"z1") == MARKER
        elif (copy / "encrypting").exists():
            outcomes.add("refused")
            with pytest.raises(DataDirectoryError, match="partly encrypted"), started(copy, key):
                pass
        encrypt(copy, key)
        assert files_with(MARKER, copy) == []
        check_whole(copy, key)

    assert outcomes == {"plaintext", "refused"}


@pytest.mark.slow
def test_a_conversion_that_fails_at_any_step_says_so_and_is_finished_by_the_next(
    tmp_path: Path, key: Encryption, monkeypatch: pytest.MonkeyPatch
) -> None:
    original = populate(tmp_path / "original", NO_KEY)
    monkeypatch.setattr(os, "fsync", lambda _: None)  # for speed

    def convert(path: Path, failing_step: int) -> int:
        steps = itertools.count()

        def step(call: Callable[..., object], *arguments: object, **options: object) -> object:
            if next(steps) == failing_step:
                raise OSError(errno.EIO, "Input/output error")
            return call(*arguments, **options)

        with monkeypatch.context() as patch:
            for name in ("fsync", "replace", "unlink", "write"):
                patch.setattr(os, name, partial(step, getattr(os, name)))
            encrypt(path, key)
        return next(steps)

    for failing_step in sample(range(convert(shutil.copytree(original, tmp_path / "counted"), -1))):
        path = shutil.copytree(original, tmp_path / f"failed-{failing_step}")
        with pytest.raises(DataDirectoryError, match="Input/output error"):
            convert(path, failing_step)
        encrypt(path, key)
        assert files_with(MARKER, path) == []
        check_whole(path, key)
