"""`poll` ends by its condition, by the clock that it is given, or by an error."""

import asyncio
from itertools import count

import pytest

from themis_server.polling import poll, poll_blocking, stop_at


async def test_an_awaitable_result_is_awaited_and_judged():
    numbers = count()

    assert await poll(lambda: asyncio.sleep(0, next(numbers)), 0, until=lambda number: number == 3) == 3


async def test_at_the_deadline_of_another_clock_the_last_result_is_returned():
    numbers, clock = count(), count(100)

    assert await poll(numbers.__next__, 0, stop_at(105, clock.__next__), until=lambda _: False) == 5


async def test_errors_and_cancellation_end_the_polling():
    with pytest.raises(ZeroDivisionError):
        await poll(lambda: 1 / 0, 0)
    with pytest.raises(TimeoutError):
        await asyncio.wait_for(poll(asyncio.Event().wait, 0), 0.001)


def test_a_command_checks_once_even_without_time():
    assert poll_blocking(lambda: "", 60, 0) == ""
