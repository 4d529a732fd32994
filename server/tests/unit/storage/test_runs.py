"""A sorted run is read as it was finished, or not at all; merging and sorting agree with a dictionary."""

from __future__ import annotations

import tracemalloc
from itertools import chain
from random import Random
from unittest.mock import AsyncMock

import pytest

from server.tests.encryption import files_with
from server.tests.memory_engine import MemoryEngine
from themis_server.admin.encryption.rewriting import FileOwners, FileRewriter
from themis_server.storage.errors import CorruptRun, DiskFull, EngineError
from themis_server.storage.runs import sorting, store
from themis_server.storage.runs.files import RunDirectory
from themis_server.storage.runs.pages import RunDigest, encode_page
from themis_server.storage.runs.sorting import ExternalSort, merge, merge_runs
from themis_server.storage.runs.store import RunStore

ROWS = [(b"", b""), *[(b"key%02d" % n, None if n % 5 == 0 else b"secret" * (n % 3)) for n in range(20)]]


def rows_of(batches):
    return list(chain.from_iterable(batches))


@pytest.fixture
def small_pages(monkeypatch):
    monkeypatch.setattr(store, "PAGE_BYTES", 600)


@pytest.fixture
def runs(binding, tmp_path, small_pages):
    return RunStore(RunDirectory(tmp_path / "runs", binding.keys))


@pytest.mark.parametrize("rows", [[], ROWS[:1], ROWS])
def test_pages_travel_undecoded_to_a_node_with_other_keys(runs, rows):
    info, there, position = runs.write("run", [rows[:7], [], rows[7:]]), MemoryEngine().runs, 0
    with there.create("copy") as writer:
        while position is not None:
            pages, position = runs.read_pages("run", position, 100)
            assert len(pages) <= 2
            for page in pages:
                writer.add_page(page)
        assert there.info("copy") is None
        writer.finish(info)

    assert rows_of(there.read("copy", info)) == rows_of(runs.read("run")) == rows
    assert (runs.names(), runs.info("run"), info.rows) == (["run"], info, len(rows))


@pytest.mark.medium
def test_the_digest_depends_on_the_rows_and_not_on_the_pages():
    def info(rows, per_page):
        digest = RunDigest()
        for at in range(0, len(rows), per_page):
            digest.add(encode_page(rows[at : at + per_page]))
        return digest.info()

    rows = [(n.to_bytes(3), b"") for n in range(66_000)]
    assert len({info(rows, per_page) for per_page in (15, 16, 65_535, 65_536)}) == 1
    assert len({info([row], 1).digest for row in [(b"ab", b""), (b"a", b"b"), (b"ab", None)]}) == 3


@pytest.mark.medium
def test_every_flipped_byte_and_every_cut_is_found(runs, binding, tmp_path):
    runs.write("run", [ROWS])
    file = tmp_path / "runs" / "run.run"
    whole = file.read_bytes()
    for at in [0, 20, *range(binding.header_bytes, len(whole))]:
        for damaged in (whole[:at], whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1 :]):
            file.unlink()
            file.write_bytes(damaged)
            for read in (runs.verify, runs.read_pages):
                with pytest.raises(CorruptRun):
                    read("run")


def test_a_lost_run_another_run_and_lost_pages_are_refused(runs, tmp_path):
    info = runs.write("run", [ROWS])
    with pytest.raises(CorruptRun, match="instead of 21"), runs.create("copy") as writer:
        writer.finish(info)
    runs.write("run", [ROWS[1:]])
    with pytest.raises(CorruptRun, match="instead of 21"):
        next(runs.read("run", info))
    runs.remove("run")
    with pytest.raises(CorruptRun, match="cannot be read"):
        next(runs.read("run"))
    assert list((tmp_path / "runs").iterdir()) == []


def test_keys_ascend(runs):
    for batches in ([ROWS[::-1]], [ROWS, ROWS[-1:]]):
        with pytest.raises(EngineError, match="must ascend"):
            runs.write("run", batches)
    with runs.create("run") as writer:
        writer.add_page(encode_page(ROWS))
        writer.add_page(encode_page(ROWS[-1:]))
        writer.finish()
    with pytest.raises(CorruptRun, match="out of order"):
        rows_of(runs.read("run"))


def test_a_name_is_not_a_path(runs):
    with pytest.raises(ValueError, match="must match"):
        runs.create("../run")


def test_no_run_spill_or_unsealed_file_of_an_encrypted_node_is_readable(runs, binding, tmp_path):
    runs.write("run", [ROWS])
    with runs.create("unfinished") as writer, ExternalSort(runs, 1) as sort:
        writer.add(ROWS)
        sort.add(ROWS)
        assert len(files_with(b"secret", tmp_path)) == (3 if binding.keys is None else 0)
        RunDirectory(tmp_path / "runs", None).remove_temporary()
        assert [file.name for file in (tmp_path / "runs").iterdir()] == ["run.run"]


@pytest.mark.parametrize("binding", ["encrypted"], indirect=True)
async def test_a_key_rotation_rewrites_a_run_once_it_is_sealed(runs, binding, tmp_path):
    owners = FileOwners(databases={}, audit_chains=[], replace_workers=AsyncMock())
    rewriter = FileRewriter(tmp_path, binding.keys, owners, 1 << 30, 0)
    with runs.create("run") as writer:
        writer.add(ROWS)
        binding.keys.add(2, bytes(32))
        (unfinished,) = (tmp_path / "runs").iterdir()
        await rewriter.rewrite([unfinished], AsyncMock())
        assert not rewriter.is_disposable(unfinished)
        writer.finish()
    await rewriter.rewrite([tmp_path / "runs" / "run.run"], AsyncMock())
    binding.keys.forget_old()
    assert rows_of(runs.read("run")) == ROWS


def test_a_full_disk_leaves_the_earlier_run_of_that_name():
    engine = MemoryEngine()
    engine.runs.write("run", [ROWS])
    engine.full = True
    with pytest.raises(DiskFull):
        engine.runs.write("run", [ROWS[:1]])
    assert rows_of(engine.runs.read("run")) == ROWS


@pytest.mark.parametrize("count", [0, 1, 3, 4, 10, 29])
def test_duplicates_are_resolved_in_input_order_through_several_passes(count, small_pages, monkeypatch):
    def joined(key, earlier, later):
        return earlier + later

    monkeypatch.setattr(sorting, "FAN_IN_MAX", 3)
    random, runs, model = Random(count), MemoryEngine().runs, {}
    batches = [[(bytes([key]), bytes([n])) for key in random.sample(range(99), n * 7 % 40)] for n in range(count)]
    names = [f"{n:02}" for n in range(count)]
    for key, value in rows_of(batches):
        model[key] = model.get(key, b"") + value
    with ExternalSort(runs, 3000, joined) as sort:
        for name, batch in zip(names, batches, strict=True):
            sort.add(batch)
            runs.write(name, [sorted(batch)])
        assert rows_of(sort.sorted()) == rows_of(merge_runs(runs, names, joined)) == sorted(model.items())
    assert rows_of(merge([[[], sorted(batch)] for batch in batches])) == sorted(dict(rows_of(batches)).items())
    assert runs.names() == names


@pytest.mark.medium
def test_the_memory_of_a_sort_is_bounded(tmp_path, monkeypatch):
    monkeypatch.setattr(sorting, "FAN_IN_MAX", 4)
    random = Random(1)
    tracemalloc.start()
    try:
        with ExternalSort(RunStore(RunDirectory(tmp_path, None)), 1 << 20) as sort:
            for _ in range(200):
                sort.add([(random.randbytes(8), bytes(20_000)) for _ in range(10)])
            assert sum(map(len, sort.sorted())) == 2000
        assert tracemalloc.get_traced_memory()[1] < 8 << 20
    finally:
        tracemalloc.stop()
