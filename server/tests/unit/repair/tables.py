"""Rows of two shards, and damage to the file that holds them."""

from __future__ import annotations

from pathlib import Path

from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role

EVERYTHING = (b"A", b"Z")


def key(shard: int, number: int) -> bytes:
    return keys.entity_prefix(shard, 1) + number.to_bytes(16)


ROWS = {key(shard, number): b"%0200d" % number for shard in (1, 2) for number in range(3000)}


def open_state(path, binding) -> RocksEngine:
    return RocksEngine(path, Role.STATE, binding=binding, has_watermark=True)


def write(engine, pairs, ranges=()) -> None:
    overlay = Overlay(engine)
    overlay.ranges += ranges
    overlay.pending.update(pairs)
    engine.write(overlay)


def largest_table(database: Path) -> Path:
    return max(database.glob("*.sst"), key=lambda file: file.stat().st_size)


def flip(file: Path, offset: int) -> None:
    with file.open("r+b") as stream:
        stream.seek(offset)
        byte = stream.read(1)[0]
        stream.seek(offset)
        stream.write(bytes([byte ^ 1]))


def damage(database: Path, fraction: float = 0.25) -> None:
    """Flip a bit of the largest table; by default, among the `ROWS` of shard 1."""
    table = largest_table(database)
    flip(table, int(table.stat().st_size * fraction))
