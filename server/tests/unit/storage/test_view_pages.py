"""Paged reads of a view with changes on top."""

from itertools import chain
from random import Random

import pytest

from themis_server.storage.engine import Overlay
from themis_server.storage.memory import MemoryEngine
from themis_server.storage.view_pages import ViewPages


@pytest.mark.parametrize("descends", [False, True])
def test_keys_come_in_order_with_the_changes_of_the_overlay(descends):
    for random in map(Random, range(50)):
        stored, added, removed = [{bytes([at]) for at in random.sample(range(20), 8)} for _ in range(3)]
        batch = Overlay(engine := MemoryEngine())
        batch.pending = dict.fromkeys(stored, b"")
        engine.write(batch)
        overlay = Overlay(view := engine.snapshot())
        overlay.pending = dict.fromkeys(added, b"") | dict.fromkeys(removed)

        pages = ViewPages(view, overlay).scan_keys(b"\x02", b"\x11", descends=descends, first=random.randint(1, 4))

        expected = [key for key in (stored | added) - removed if b"\x02" <= key < b"\x11"]
        assert list(chain.from_iterable(pages)) == sorted(expected, reverse=descends)
