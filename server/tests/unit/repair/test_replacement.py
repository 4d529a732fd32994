"""A database is exchanged for its copy without losing a write, whenever the process dies."""

from __future__ import annotations

import gc
import random
import shutil
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest

from server.tests.unit.repair.tables import EVERYTHING, ROWS, damage, key, largest_table, open_state, write
from themis_server.storage import file_swap, keys
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import CorruptionError
from themis_server.storage.read_only_instance import ReadOnlyInstance
from themis_server.storage.replacement import Replacement

pytestmark = pytest.mark.medium

SECOND = {one: value for one, value in ROWS.items() if one >= key(2, 0)}


def copy_second_shard(state) -> Replacement:
    file_swap.mark_damaged(state.path)
    replacement = Replacement(state)
    start, end = keys.entity_range(2, 1)
    while pairs := replacement.copy_slice(start, end):
        start = pairs[-1][0] + b"\0"
    return replacement


def test_writes_during_the_copy_and_the_swap_are_kept(state):
    damage(state.path)
    model, began, done, draw = dict(SECOND), threading.Event(), threading.Event(), random.Random(1)

    def keep_writing():
        while not done.is_set():
            first, (one, value) = draw.randrange(3000), (key(2, draw.randrange(3000)), draw.randbytes(8))
            write(state, {one: value}, [(key(2, first), key(2, first + 1))])
            model.pop(key(2, first), None)
            model[one] = value
            state.sync()
            began.set()

    with ThreadPoolExecutor(1) as pool:
        writer = pool.submit(keep_writing)
        try:
            assert began.wait(60)
            with closing(copy_second_shard(state)) as replacement:
                assert any(replacement.swap(Overlay(state)) for _ in range(100))
        finally:
            done.set()
        writer.result()

    state.close()
    with closing(open_state(state.path, state.binding)) as reopened:
        assert dict(reopened.scan(*EVERYTHING)) == model
    assert [path for path in state.path.iterdir() if path.is_dir()] == []


def test_the_swap_waits_for_ranges_that_a_snapshot_has_replaced(state):
    with closing(copy_second_shard(state)) as replacement:
        load = state.bulk_load("snapshot")
        load.add([(key(2, 7), b"installed")])
        load.finish()
        list(state.replace([keys.entity_range(2, 1)], "snapshot"))

        assert not replacement.swap(Overlay(state))
        replacement.copy_slice(*replacement.stale_ranges.popleft())
        assert replacement.swap(Overlay(state))

    assert dict(state.scan(*EVERYTHING)) == {key(2, 7): b"installed"}


def test_a_deleted_table_is_rescued_while_it_is_open(state):
    largest_table(state.path).unlink()

    with closing(copy_second_shard(state)) as replacement:
        assert replacement.swap(Overlay(state))

    assert dict(state.scan(*EVERYTHING)) == SECOND


def test_the_swap_frees_a_read_that_failed_while_the_node_froze_its_heap(state):
    damage(state.path)
    state.reopen()
    cycle = []
    try:
        list(state.scan(*EVERYTHING))
    except CorruptionError as error:
        cycle += [error, cycle]
    assert cycle
    gc.freeze()
    del cycle

    try:
        with closing(copy_second_shard(state)) as replacement:
            assert replacement.swap(Overlay(state))
        assert gc.get_freeze_count()
    finally:
        gc.unfreeze()

    assert dict(state.scan(*EVERYTHING)) == SECOND


def test_a_worker_follows_the_swap(state, tmp_path):
    worker = ReadOnlyInstance(state.path, tmp_path / "logs", binding=state.binding)
    for value in (b"first", b"second"):  # both replacements have a manifest of the same name
        with closing(copy_second_shard(state)) as replacement:
            replacement.put([(key(1, 0), value)])
            assert replacement.swap(Overlay(state))

        assert worker.catch_up(state.sequence_number())
        assert worker.multi_get([key(1, 0), key(1, 1)]) == [value, None]


def test_a_crash_during_the_swap_leaves_the_old_or_the_new_database(state, tmp_path_factory, monkeypatch):
    images, rename = [], Path.rename

    def take_image_first(source, target):
        images.append(shutil.copytree(state.path.parent, tmp_path_factory.mktemp("image") / "node"))
        return rename(source, target)

    with closing(copy_second_shard(state)) as replacement, monkeypatch.context() as patch:
        patch.setattr(Path, "rename", take_image_first)
        assert replacement.swap(Overlay(state))

    assert len(images) > 10
    for is_committed, image in enumerate(images):
        with closing(open_state(image / "data", state.binding)) as restarted:
            assert dict(restarted.scan(*EVERYTHING)) == (SECOND if is_committed else ROWS)
        assert file_swap.is_marked_damaged(image / "data") == (not is_committed)
