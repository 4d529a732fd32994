"""A lookup beside or across more deleted keys than a short read may skip."""

from contextlib import closing

from themis_server.storage.engine import Overlay
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role


def test_a_lookup_finds_all_keys_around_a_run_of_tombstones(binding, tmp_path):
    with closing(RocksEngine(tmp_path / "data", Role.STATE, binding=binding)) as engine:
        overlay = Overlay(engine)
        overlay.pending = {b"b%05d" % n: None for n in range(11_000)} | dict.fromkeys([b"a", b"c", b"d"], b"")
        engine.write(overlay)

        assert engine.keys_within([(b"d", b"e"), (b"a", b"b"), (b"b", b"b00001")], 9) == [b"d", b"a"]
        assert engine.keys_within([(b"a", b"e")], 9) == [b"a", b"c", b"d"]
        assert engine.keys_within([(b"a", b"e")], 2) == [b"a", b"c"]
