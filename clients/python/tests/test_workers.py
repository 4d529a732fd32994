"""The threads of shared requests."""

import threading
from queue import SimpleQueue

import pytest

from themis.transport import workers


def test_a_task_reuses_an_idle_thread_and_never_waits_for_a_busy_one(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(workers, "_IDLE_S", 600)
    pool, release, ran_in = workers.WorkerPool("test"), threading.Event(), SimpleQueue()
    pool.submit(release.wait)
    threads = set()
    for _ in range(5):
        pool.submit(lambda: ran_in.put(threading.current_thread()))
        threads.add(ran_in.get(timeout=60))
        while not pool._idle:
            release.wait(0.001)
    (thread,) = threads
    release.set()
    pool.close()
    thread.join(60)
    assert not thread.is_alive()
