"""Master keys, recovery keys and the keyring that they unlock."""

from __future__ import annotations

import base64
import os
import shlex
from pathlib import Path

import pytest

from themis_server.config import ConfigError, Encryption, load
from themis_server.config.encryption_sections import check_key_source
from themis_server.security.keyring import Keyring, public_key_of
from themis_server.security.master_keys import EncryptionKeyError, create_key_file, load_master_keys, read_key_file

MASTER, RECOVERY, OTHER = (bytes([byte]) * 32 for byte in b"mro")


@pytest.fixture
def keyring(tmp_path: Path) -> Keyring:
    return Keyring.create(tmp_path / "keyring.json", MASTER, public_key_of(RECOVERY), 1000)


def test_both_keys_unlock_data_keys_that_were_added_without_the_recovery_key(keyring: Keyring) -> None:
    running = Keyring.unlock(keyring.path, MASTER)
    assert running.add_data_key(2000) == 2

    for key in (MASTER, RECOVERY):
        unlocked = Keyring.unlock(keyring.path, key)
        assert unlocked.keys.by_number == running.keys.by_number
        assert (unlocked.created_ms, unlocked.is_recovering) == ({1: 1000, 2: 2000}, key == RECOVERY)
    for secret in (*running.keys.by_number.values(), MASTER, RECOVERY):
        assert base64.b64encode(secret)[:40] not in keyring.path.read_bytes()


def test_the_recovery_key_replaces_a_lost_master_key(keyring: Keyring) -> None:
    recovering = Keyring.unlock(keyring.path, RECOVERY)
    with pytest.raises(EncryptionKeyError, match="new master key first"):
        recovering.add_data_key(2000)

    recovering.set_master_key(OTHER, 3000)

    unlocked = Keyring.unlock(keyring.path, OTHER)
    assert (unlocked.keys.by_number, unlocked.master_key_since_ms) == (keyring.keys.by_number, 3000)
    with pytest.raises(EncryptionKeyError, match="wrong key"):
        Keyring.unlock(keyring.path, MASTER)


@pytest.mark.parametrize("public_key", [public_key_of(MASTER), bytes(32)])
def test_a_useless_recovery_key_is_refused(keyring: Keyring, public_key: bytes) -> None:
    with pytest.raises(EncryptionKeyError, match="keys new"):
        keyring.set_recovery_public_key(public_key)


def test_a_key_that_could_not_be_saved_is_not_used(keyring: Keyring, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(_: int) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "fsync", fail)
    with pytest.raises(EncryptionKeyError, match="No space left"):
        keyring.add_data_key(2000)

    assert keyring.keys.newest == Keyring.unlock(keyring.path, MASTER).keys.newest == 1


@pytest.mark.medium
def test_no_damage_yields_other_data_keys(keyring: Keyring) -> None:
    whole, refused = keyring.path.read_bytes(), 0
    for at in range(0, len(whole), 3):
        keyring.path.write_bytes(whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1 :])
        try:
            assert Keyring.unlock(keyring.path, MASTER).keys.by_number == keyring.keys.by_number
        except EncryptionKeyError:
            refused += 1
    assert refused > len(whole) // 6


def test_a_key_file_is_private_and_never_overwritten(tmp_path: Path) -> None:
    key = create_key_file(tmp_path / "key")

    with pytest.raises(EncryptionKeyError, match="exists"):
        create_key_file(tmp_path / "key")
    assert read_key_file(tmp_path / "key") == key
    assert (tmp_path / "key").stat().st_mode & 0o777 == 0o600


@pytest.mark.parametrize("text", [MASTER.hex(), base64.b64encode(MASTER).decode()])
def test_a_command_prints_the_key(text: str) -> None:
    assert load_master_keys(Encryption(key_command=shlex.join(["echo", text]))) == [MASTER]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_a_command_may_print_a_key_as_an_editor_saved_it(tmp_path: Path, encoding: str) -> None:
    file = tmp_path / "key"
    file.write_bytes(f" {MASTER.hex()}\r\n\r\n".encode(encoding))

    for settings in (Encryption(key_file=str(file)), Encryption(key_command=shlex.join(["cat", str(file)]))):
        assert load_master_keys(settings) == [MASTER]


@pytest.mark.parametrize(("content", "problem"), [("", "is empty"), ("\r\n", "is empty"), ("a" * 2048, "more than")])
def test_a_file_without_a_key_is_explained(tmp_path: Path, content: str, problem: str) -> None:
    (tmp_path / "key").write_text(content)
    with pytest.raises(EncryptionKeyError, match=problem):
        read_key_file(tmp_path / "key")


@pytest.mark.parametrize("text", [MASTER.hex(), base64.b64encode(MASTER).decode(), "ab//" + "c" * 39 + "="])
def test_a_key_in_place_of_a_path_or_a_command_is_not_repeated(tmp_path: Path, text: str) -> None:
    messages = check_key_source("encryption", text, "", tmp_path)
    for use in (lambda: read_key_file(Path(text)), lambda: load_master_keys(Encryption(key_command=text))):
        with pytest.raises(EncryptionKeyError) as refused:
            use()
        messages.append(str(refused.value))

    assert [("a key" in message, text[4:] in message) for message in messages] == [(True, False)] * 3


@pytest.mark.parametrize(
    ("command", "problem"),
    [
        ("true hunter2", "is empty"),
        ("echo hunter2", "is not a key of 32 bytes"),
        ("false hunter2", "exit code 1"),
        ("no-such-program hunter2", "cannot run"),
    ],
)
def test_a_failing_command_is_explained_without_its_arguments_or_output(command: str, problem: str) -> None:
    with pytest.raises(EncryptionKeyError, match=problem) as refused:
        load_master_keys(Encryption(key_command=command))
    assert "hunter2" not in str(refused.value)


def test_a_command_that_hangs_is_ended() -> None:
    with pytest.raises(EncryptionKeyError, match="did not finish"):
        load_master_keys(Encryption(key_command="tail -f /dev/null", key_command_timeout_s=0.1))


@pytest.mark.parametrize(
    ("settings", "problem"),
    [
        ({"key_file": "missing"}, "there is no file"),
        ({"key_file": "data/key"}, "inside the data directory"),
        ({"key_file": "key", "key_command": "true"}, "set only one"),
        ({"key_command": "echo 'a"}, "check its quotes"),
        ({"key_file": "key", "recovery_public_key": "abc"}, "64 hex digits"),
        ({"recovery_public_key": "a" * 64}, "needs encryption.key_file"),
    ],
)
def test_settings_that_cannot_work_are_refused(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, settings: dict[str, str], problem: str
) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "data").mkdir()
    for name in ("key", "data/key"):
        create_key_file(tmp_path / name)

    with pytest.raises(ConfigError, match=problem):
        load(None, {f"THEMIS_ENCRYPTION_{name.upper()}": value for name, value in settings.items()}, {})
