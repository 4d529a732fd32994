"""A command that waits polls less and less often, and keeps to its timeout."""

from unittest.mock import Mock

from themis_server.cli.admin.waiting import wait_growing


def _pauses(wait, elapsed_s=0):
    return [wait(Mock(attempt_number=number, seconds_since_start=elapsed_s)) for number in (*range(1, 20), 100_000)]


def test_pauses_grow_to_two_seconds():
    pauses = _pauses(wait_growing(0.5))

    assert pauses == sorted(pauses)
    assert (pauses[0], pauses[-1]) == (0.5, 2)


def test_no_pause_ends_after_the_deadline():
    assert max(_pauses(wait_growing(0.5, 1), elapsed_s=0.9)) <= 0.1
    assert max(_pauses(wait_growing(0.5, 1), elapsed_s=2)) == 0
