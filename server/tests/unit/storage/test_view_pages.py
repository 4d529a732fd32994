"""Paged reads of a view with changes on top."""

from itertools import chain
from random import Random

import pytest

from server.tests.memory_engine import MemoryEngine
from themis_server.storage.engine import Overlay
from themis_server.storage.overlaid_pages import OverlaidPages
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

        pages = OverlaidPages(ViewPages(view), overlay.pending).scan_keys(
            b"\x02", b"\x11", descends=descends, first=random.randint(1, 4)
        )

        expected = [key for key in (stored | added) - removed if b"\x02" <= key < b"\x11"]
        assert list(chain.from_iterable(pages)) == sorted(expected, reverse=descends)


def test_values_have_the_changes_across_pages():
    random, batch = Random(1), Overlay(engine := MemoryEngine())
    batch.pending = {at.to_bytes(2): b"old" for at in range(100, 2500, 2)}
    engine.write(batch)
    for count in (0, 1, 30, 2600):
        changes = {at.to_bytes(2): random.choice([b"new", b"", None]) for at in random.sample(range(2600), count)}
        pages, model = OverlaidPages(ViewPages(engine.snapshot()), changes), batch.pending | changes
        start, end = (50).to_bytes(2), (2550).to_bytes(2)

        expected = sorted([(key, value) for key, value in model.items() if value is not None and start <= key < end])
        assert list(chain.from_iterable(pages.scan(start, end))) == expected
        assert list(chain.from_iterable(pages.scan_values(start, end))) == [value for _, value in expected]
        assert pages.multi_get(list(model)) == list(model.values())
