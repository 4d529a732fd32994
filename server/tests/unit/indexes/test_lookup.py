"""Looking up many spans at once gives what one lookup for each would."""

from random import Random

import pytest

from server.tests.memory_engine import MemoryEngine
from themis_server.indexes.secondary.entries import Span
from themis_server.indexes.secondary.lookup import _entries_by_span
from themis_server.storage.engine import Overlay


@pytest.mark.parametrize("entries", [0, 10, 60, 600])
def test_each_span_gets_its_first_entries(entries):
    random, engine = Random(entries), MemoryEngine()
    keys = sorted(b"I%c%03d" % (random.randrange(50), number) for number in range(entries))
    overlay = Overlay(engine)
    for key in keys:
        overlay.put(key, b"")
    engine.write(overlay)
    wanted = random.choices(range(50), k=40)

    found = _entries_by_span(engine, b"I", [Span(bytes([one]), bytes([one + 1])) for one in wanted], 2)

    assert found == [[key for key in keys if key[1] == one][:2] for one in wanted]
