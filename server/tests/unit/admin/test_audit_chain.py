"""The files of the audit log: tampering, rotation, a full disk and floods."""

from __future__ import annotations

import errno
from collections.abc import Callable
from pathlib import Path

import pytest

from themis_server.admin.audit import recorder as limits
from themis_server.admin.audit.chain import Chain, Head
from themis_server.admin.audit.files import AuditFiles
from themis_server.admin.audit.reading import Filter, Verdict, search, verify
from themis_server.admin.audit.recorder import Recorder
from themis_server.admin.audit.records import Record, decode_line, encode_line, time_of
from themis_server.clock import ManualClock
from themis_server.observability.instruments import Instruments
from themis_server.observability.metrics import value_of
from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import HEADER_BYTES, EncryptedWriter, data_key_number

BYTES_MAX = 1 << 16
TIME = time_of(1_700_000_000_123)


class SmallDisk(AuditFiles):
    """Takes `free` more bytes."""

    free = 1 << 40

    def append(self, number: int, data: bytes) -> None:
        taken = data[: self.free]
        self.free -= len(taken)
        super().append(number, taken)
        if taken != data:
            raise OSError(errno.ENOSPC, "No space left on device")


def _keys() -> DataKeys:
    return DataKeys({1: bytes(32)})


def _chain(files: AuditFiles, users: range = range(0)) -> Chain:
    chain = Chain(files, BYTES_MAX, ManualClock())
    _add(chain, users)
    return chain


def _add(chain: Chain, users: range) -> None:
    chain.queue.extend([Record(TIME, "login", user=str(user)) for user in users])
    chain.write()


def _records(files: AuditFiles, kind: str) -> list[Record]:
    return list(search(files, Filter(kind=kind), 1 << 53, []))[::-1]


def _users(files: AuditFiles) -> list[int]:
    return [int(record.user) for record in _records(files, "login")]


def _verify(chain: Chain) -> Verdict:
    return verify(chain.files, [], chain.head)


def _rehashed(line: bytes) -> bytes:
    record = decode_line(line)
    assert record is not None
    return encode_line(Record(TIME, "login", user="eve"), record.sequence, record.previous)[0]


TAMPERING: dict[str, Callable[[list[bytes], int], list[bytes]]] = {
    "edit": lambda lines, at: [lines[at].replace(b'"user":"', b'"user":"9')],
    "edit and hash again": lambda lines, at: [_rehashed(lines[at])],
    "append to the line": lambda lines, at: [lines[at].replace(b'"}\n', b'","user":"eve"}\n')],
    "remove": lambda lines, at: [],
    "repeat": lambda lines, at: [lines[at]] * 2,
    "garble": lambda lines, at: [b"\xff\n"],
    "replace by a neighbor": lambda lines, at: [lines[at - 1]],
}


@pytest.mark.parametrize("how", [*TAMPERING, "swap"])
def test_every_tampering_with_any_line_is_found(tmp_path: Path, how: str) -> None:
    chain = _chain(AuditFiles(tmp_path, "log"), range(6))
    assert _verify(chain) == Verdict(6, chain.head)
    (path,) = tmp_path.iterdir()
    lines = path.read_bytes().splitlines(keepends=True)
    for at in range(6):
        changed = list(lines)
        if how == "swap":
            changed[at], changed[at - 1] = lines[at - 1], lines[at]
        else:
            changed[at : at + 1] = TAMPERING[how](lines, at)
        path.write_bytes(b"".join(changed))
        assert _verify(chain).problems, at


def test_a_log_that_was_cut_while_the_node_was_stopped_lacks_a_kept_head(tmp_path: Path) -> None:
    files = AuditFiles(tmp_path, "log")
    kept = _chain(files, range(6)).head
    (path,) = tmp_path.iterdir()
    path.write_bytes(b"".join(path.read_bytes().splitlines(keepends=True)[:4]))
    chain = _chain(files, range(6, 12))
    assert not _verify(chain).problems
    assert "lacks the given head 6" in verify(files, [kept], chain.head).problems[0]


@pytest.mark.medium
@pytest.mark.parametrize("is_encrypted", [False, True])
def test_rotation_keeps_the_limit_and_explains_every_deletion(tmp_path: Path, is_encrypted: bool) -> None:
    files, header = AuditFiles(tmp_path, "log", _keys() if is_encrypted else None), HEADER_BYTES * is_encrypted
    chain = _chain(files)
    for start in range(0, 1500, 50):
        chain = _chain(files) if start % 200 == 0 else chain  # a restart
        _add(chain, range(start, start + 50))
        assert sum([path.stat().st_size - header for path in tmp_path.iterdir()]) <= BYTES_MAX
        assert not _verify(chain).problems
    users = _users(files)
    assert users == list(range(users[0], 1500))
    assert 150 < len(users) < 400
    assert "deleted by rotation" in _verify(chain).notes[0]
    for path in tmp_path.iterdir():
        content = path.read_bytes()
        path.unlink()
        assert _verify(chain).problems, path
        path.write_bytes(content)
    chain.close()


@pytest.mark.medium
@pytest.mark.parametrize("before", [0, 30, 260])
def test_a_disk_that_fills_anywhere_loses_and_repeats_nothing(tmp_path: Path, before: int) -> None:
    for free in (0, 1, 150, 151, 152, 153, 154, 155, 700, 5000, 9000):
        files = SmallDisk(tmp_path / str(free), "log")
        chain = _chain(files, range(before))
        files.free = free
        _add(chain, range(before, before + 60))
        files.free = 3  # a second torn line
        _add(chain, range(before + 60, before + 62))
        assert chain.failure == "No space left on device"
        files.free = 1 << 40
        chain.write()
        verdict, users = _verify(chain), _users(files)
        assert (chain.failure, verdict.problems) == ("", [])
        assert users == list(range(users[0] if before > 100 else 0, before + 62))
        assert any("torn line of 3 bytes" in note for note in verdict.notes)


def test_restarts_do_not_shorten_an_encrypted_log(tmp_path: Path) -> None:
    for user in range(40):  # their headers alone exceed the limit
        _chain(AuditFiles(tmp_path, "log", _keys()), range(user, user + 1)).close()
    assert _users(AuditFiles(tmp_path, "log", _keys())) == list(range(40))


@pytest.mark.parametrize("before", [0, 3])
def test_an_encrypted_log_loses_nothing_wherever_a_write_fails(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, before: int
) -> None:
    append, free = EncryptedWriter._append, 0

    def append_while_free(writer: EncryptedWriter, raw: bytes) -> None:
        nonlocal free
        taken = raw[:free]
        free -= len(taken)
        append(writer, taken)
        if taken != raw:
            raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(EncryptedWriter, "_append", append_while_free)
    line = len(encode_line(Record(TIME, "login", user="0"), 1, "0" * 64 if before else "")[0])
    header = 0 if before else HEADER_BYTES
    for room in {0, 1, header, header + 1, header + line - 1, header + line, header + line + 1}:
        free = 1 << 40
        chain = _chain(AuditFiles(tmp_path / str(room), "log", _keys()), range(before))
        free = room
        _add(chain, range(before, 8))
        assert chain.failure == "No space left on device"
        free = 1 << 40
        _add(chain, range(8, 10))
        assert (chain.failure, _verify(chain).problems, _users(chain.files)) == ("", [], list(range(10)))
        chain.close()


def test_zeros_from_a_power_failure_are_a_torn_line_also_under_a_new_key(tmp_path: Path) -> None:
    keys = _keys()
    _chain(AuditFiles(tmp_path, "log", keys), range(3)).close()
    (path,) = tmp_path.iterdir()
    path.write_bytes(path.read_bytes() + bytes(8192))  # some of them decrypt to line breaks
    chain = _chain(AuditFiles(tmp_path, "log", keys), range(3, 5))
    verdict = _verify(chain)
    assert (verdict.problems, _users(chain.files)) == ([], list(range(5)))
    assert "torn line of 8192 bytes" in verdict.notes[0]
    keys.add(2, b"2" * 32)
    chain.reencrypt(1)
    assert _verify(chain) == verdict
    chain.close()


def test_a_new_data_key_ends_the_open_file_and_replaces_the_old_one(tmp_path: Path) -> None:
    keys = _keys()
    chain = _chain(AuditFiles(tmp_path, "log", keys), range(3))
    keys.add(2, b"2" * 32)
    _add(chain, range(3, 6))
    assert [data_key_number(path) for path in sorted(tmp_path.iterdir())] == [1, 2]
    keys.add(3, b"3" * 32)
    for number in (1, 2, 3):  # closed, open, and missing
        chain.reencrypt(number)
    _add(chain, range(6, 9))
    chain.close()
    files = AuditFiles(tmp_path, "log", DataKeys({3: b"3" * 32}))
    assert (verify(files, [], chain.head).problems, _users(files)) == ([], list(range(9)))


def test_a_damaged_header_is_reported_and_does_not_stop_the_log(tmp_path: Path) -> None:
    _chain(AuditFiles(tmp_path, "log", _keys()), range(3)).close()
    (path,) = tmp_path.iterdir()
    path.write_bytes(b"X" + path.read_bytes()[1:])
    chain = _chain(AuditFiles(tmp_path, "log", _keys()), range(3, 5))
    chain.close()
    assert (chain.failure, _users(chain.files)) == ("", [3, 4])
    assert path.name in _verify(chain).problems[0]


def test_events_wait_while_their_file_cannot_be_opened(tmp_path: Path) -> None:
    chain = _chain(AuditFiles(tmp_path, "log"))
    (tmp_path / chain.files.name_of(1)).mkdir()
    _add(chain, range(3))
    assert (chain.failure, chain.head) == ("Is a directory", Head())
    (tmp_path / chain.files.name_of(1)).rmdir()
    chain.write()
    assert _users(chain.files) == [0, 1, 2]


@pytest.mark.medium
async def test_a_flood_of_refusals_is_counted_and_displaces_nothing(tmp_path: Path) -> None:
    clock, instruments = ManualClock(), Instruments("test")
    recorder = Recorder(tmp_path, BYTES_MAX, clock, instruments)
    recorder.record(Record(TIME, "administration", status=200))
    for _ in range(5):
        clock.advance(1)
        for _ in range(3000):
            recorder.record(Record(TIME, "refused", address="flood"))
            recorder.record(Record(TIME, "administration", address="flood", status=404))
        recorder.record(Record(TIME, "refused", address="another"))
        await recorder.flush()
    refusals = recorder.chains["refusals"].files
    assert _records(refusals, "refused")[-1].address == "another"
    assert _records(refusals, "notice")[-1].details["message"].startswith("5,900 events were dropped")
    assert value_of(instruments.audit_dropped.labels("refusals")) == 5 * 5900
    assert _verify(recorder.chains["administration"]).events == 1


async def test_a_failing_disk_is_visible_and_its_losses_are_recorded(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(limits, "QUEUED_MAX", 3)
    instruments = Instruments("test")
    recorder = Recorder(tmp_path, BYTES_MAX, ManualClock(), instruments)
    chain = recorder.chains["logins"]
    chain.files = disk = SmallDisk(tmp_path, "logins")
    disk.free = 0
    for user in range(10):
        recorder.record(Record(TIME, "login", user=str(user)))
        await recorder.flush()
    assert "No space left on device" in recorder.failures()["logins"]
    assert (value_of(instruments.audit_failing), chain.head) == (1, Head())
    disk.free = 1 << 40
    await recorder.flush()
    assert (value_of(instruments.audit_failing), _users(disk)) == (0, [0, 1, 2, 3])
    assert "6 events were dropped" in _verify(chain).notes[0]
