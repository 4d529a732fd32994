"""The pressure rises before RocksDB stalls."""

from __future__ import annotations

from contextlib import closing
from pathlib import Path

import pytest

from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role, write_pressure

MIB, GIB = 1 << 20, 1 << 30


@pytest.mark.parametrize(
    ("properties", "expected"),
    [
        ({"num-files-at-level0": 10, "cur-size-active-mem-table": 100 * MIB}, 0.0),
        ({"num-files-at-level0": 14}, 0.5),
        ({"num-files-at-level0": 19}, 1.0),
        ({"num-files-at-level0": 12, "estimate-pending-compaction-bytes": 84 * GIB}, 0.75),
        ({"num-immutable-mem-table": 1, "cur-size-active-mem-table": 70 * MIB}, 0.5),
    ],
)
def test_the_pressure_is_that_of_the_nearest_stall(properties: dict[str, int], expected: float) -> None:
    found = write_pressure(lambda name: properties.get(name.removeprefix("rocksdb."), 0), 100 * MIB)

    assert found == pytest.approx(expected)


def test_rocksdb_has_every_property_that_the_pressure_needs(tmp_path: Path) -> None:
    with closing(RocksEngine(tmp_path / "data", Role.STATE)) as engine:
        found: list[int | None] = []
        write_pressure(lambda name: found.append(engine.property(name)) or 1, MIB)

        assert len(found) == 4
        assert None not in found
        assert engine.write_pressure() == 0
    assert engine.write_pressure() == 0, "a closed database holds nobody back"
