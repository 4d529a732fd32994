"""Waiting for a condition on applied state."""

import asyncio

from themis_server.shard.consistency.apply_notifier import ApplyNotifier


async def test_a_waiter_wakes_at_the_first_notification_after_its_condition_holds():
    notifier, applied = ApplyNotifier(asyncio.get_running_loop()), []
    waiter = notifier.watch(lambda: len(applied) == 2, 60)
    applied.append(1)
    notifier.notify()
    assert notifier.has_waiters
    assert not waiter.done()
    applied.append(2)
    notifier.notify()
    assert await waiter
    await asyncio.sleep(0)
    assert not notifier.has_waiters


async def test_a_waiter_that_times_out_or_is_cancelled_is_unregistered():
    notifier = ApplyNotifier(asyncio.get_running_loop())
    assert notifier.watch(lambda: True, 60).result()
    notifier.watch(lambda: False, 60).cancel()
    assert not await notifier.watch(lambda: False, 0)
    assert not notifier.has_waiters
