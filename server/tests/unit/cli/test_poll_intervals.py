"""A command that waits polls less and less often, and keeps to its timeout."""

import time
from itertools import islice

from themis_server.cli.admin.waiting import poll_intervals


def test_pauses_grow_to_two_seconds():
    pauses = list(islice(poll_intervals(0.5), 20))

    assert pauses == sorted(pauses)
    assert (pauses[0], pauses[-1]) == (0.5, 2)


def test_no_pause_ends_after_the_deadline():
    assert max(islice(poll_intervals(0.5, time.monotonic() + 0.1), 20)) <= 0.1
    assert next(poll_intervals(0.5, time.monotonic() - 1)) == 0
