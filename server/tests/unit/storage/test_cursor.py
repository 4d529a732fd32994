"""The cursor of a RocksDB engine, against a sorted list."""

from __future__ import annotations

from contextlib import closing
from itertools import chain, product, zip_longest
from pathlib import Path
from random import Random

import pytest

from themis_server.storage.engine import Overlay
from themis_server.storage.errors import EngineError
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role

pytestmark = [pytest.mark.medium, pytest.mark.usefixtures("binding")]


def _write(engine: RocksEngine, changes: dict[bytes, bytes | None]) -> None:
    overlay = Overlay(engine)
    overlay.pending = changes
    engine.write(overlay)


def test_interleaved_reads_show_the_state_at_the_creation_of_the_cursor(tmp_path: Path) -> None:
    random = Random(1)
    stored = {b"key-%04d" % number: b"%d" % number * (number % 300) for number in range(0, 3000, 2)}
    with closing(RocksEngine(tmp_path, Role.STATE)) as engine:
        _write(engine, {**stored})
        cursor = engine.cursor()
        _write(engine, {b"key-%04d" % number: b"later" if number % 3 else None for number in range(3000)})
        ranges = [(b"key-%04d" % random.randrange(3100), b"key-%04d" % random.randrange(3100)) for _ in range(100)]
        expected = [[key for key in stored if start <= key < end] for start, end in ranges]
        assert list(chain(*cursor.scan_ranges(ranges))) == list(chain(*expected))
        for bounds, keys in zip(ranges, expected, strict=True):
            scans = cursor.scan_keys(*bounds, first=3), cursor.scan_keys(*bounds, descends=True), cursor.scan(*bounds)
            pages = list(zip_longest(*scans, fillvalue=[]))
            up, down, pairs = [[row for turn in pages for row in turn[at]] for at in range(3)]
            assert (up, down, pairs) == (keys, keys[::-1], [(key, stored[key]) for key in keys])
            assert cursor.multi_get(list(bounds)) == list(map(stored.get, bounds))
        prefixes = [b"a", b"key-00", b"key-29", b"key-30"]
        for start, end, count, descends in product(
            [b"", b"10", b"98"], [b"10", b"15", b"z"], [1, 3, 60], [False, True]
        ):
            within = [[key for key in stored if prefix + start <= key < prefix + end] for prefix in prefixes]
            first = [sorted(keys, reverse=descends)[:count] for keys in within if keys]
            assert cursor.first_keys(prefixes, start, end, count, descends) == first
        cursor.release()


def test_a_long_run_of_tombstones_is_an_error_and_not_an_early_end(tmp_path: Path) -> None:
    with closing(RocksEngine(tmp_path, Role.STATE)) as engine:
        _write(engine, {b"key-%05d" % number: None for number in range(20_000)} | {b"last": b""})
        cursor = engine.cursor()
        for pages in (cursor.scan(b"a", b"z"), cursor.scan_keys(b"a", b"z"), cursor.scan_ranges([(b"a", b"z")])):
            with pytest.raises(EngineError):
                list(pages)
        cursor.release()
