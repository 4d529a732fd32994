"""A client that sends 100 requests a second. It has its own process, so that the benchmark's work cannot delay it."""

from __future__ import annotations

import contextlib
import itertools
import multiprocessing
import random
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from multiprocessing.connection import Connection
from typing import Final

from benchmarks.capacity import mails
from themis import ThemisClient, ThemisError

_INTERVAL_S: Final = 0.01
_WRITE_EVERY: Final = 10
_COUNTERS: Final = 100


@dataclass(slots=True)
class ClientReport:
    """The latencies of its calls, retries included, and its failed calls and wrong reads."""

    reads_ms: list[float] = field(default_factory=list)
    writes_ms: list[float] = field(default_factory=list)
    failures: list[str] = field(default_factory=list)
    wrong_reads: list[str] = field(default_factory=list)


@contextlib.contextmanager
def running(endpoints: Sequence[str], mail_count: int) -> Iterator[ClientReport]:
    """Run it during the block, and fill the report afterwards. Half of its requests go to the mails, if any."""
    context, report = multiprocessing.get_context("spawn"), ClientReport()
    ours, theirs = context.Pipe()
    child = context.Process(target=_run, args=(theirs, endpoints, mail_count))
    with ours:
        with theirs:
            child.start()
        try:
            ours.recv()
            yield report
            ours.send("stop")
            report.reads_ms, report.writes_ms, report.failures, report.wrong_reads = ours.recv()
        finally:
            child.kill()
            child.join()


def _run(parent: Connection, endpoints: Sequence[str], mail_count: int) -> None:
    report = ClientReport()
    with ThemisClient(endpoints) as db:
        counters = {f"c{number}": {"n": 0} for number in range(_COUNTERS)}
        db.collection("counters").put_many(counters)
        mails.document(0)  # generates the text before the first request is due
        parent.send("ready")
        for turn in itertools.count():
            is_write = turn % _WRITE_EVERY == 0
            if mail_count and random.getrandbits(1):
                number = random.randrange(0, mail_count, mails.KINDS)  # of a kind that is never removed
                name, key, expected = mails.NAME, mails.key(number), mails.document(number)
            else:
                name, key = "counters", f"c{random.randrange(_COUNTERS)}"
                expected = counters[key] = {"n": turn} if is_write else counters.get(key, {})
            began_s = time.monotonic()
            try:
                if is_write:
                    db.collection(name).put(key, expected)
                elif db.get("document", name, key) != expected and expected:
                    report.wrong_reads.append(f"{name}/{key}")
            except ThemisError as error:
                report.failures.append(repr(error))
                if is_write:
                    counters.pop(key, None)  # unknown until the next write
            took_s = time.monotonic() - began_s
            (report.writes_ms if is_write else report.reads_ms).append(took_s * 1000)
            if parent.poll(max(_INTERVAL_S - took_s, 0)):
                break
    parent.send((report.reads_ms, report.writes_ms, report.failures, report.wrong_reads))
