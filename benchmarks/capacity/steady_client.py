"""A client that sends 100 requests a second. It has its own process, so that the benchmark's work cannot delay it."""

from __future__ import annotations

import contextlib
import itertools
import multiprocessing
import random
import signal
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from multiprocessing.connection import Connection
from typing import Any, Final, Generic, Protocol, TypeVar

from benchmarks.capacity import mails
from themis import ThemisClient, ThemisError

_INTERVAL_S: Final = 0.01
_WRITE_EVERY: Final = 10
_COUNTERS: Final = 100
_FAULTS_PRINTED: Final = 3


class WrongReadError(Exception):
    """A read did not return what was written."""


class Mix(Protocol):
    """The requests of the client. It is the only writer, so it knows what each read must return."""

    def prepare(self, db: ThemisClient) -> None:
        """Do what must precede the first request."""

    def write(self, db: ThemisClient, turn: int) -> None:
        """Send one write."""

    def read(self, db: ThemisClient) -> None:
        """Send one read; raises `WrongReadError`."""


MixT = TypeVar("MixT", bound=Mix)


class Counters:
    """Requests by key to a small collection. With a `mail_count`, half go to the mails, which stay as they are."""

    def __init__(self, mail_count: int = 0) -> None:
        self._mail_count = mail_count
        self._known = {f"c{number}": {"n": 0} for number in range(_COUNTERS)}

    def prepare(self, db: ThemisClient) -> None:
        """Reset the counters."""
        db.collection("counters").put_many(self._known)

    def write(self, db: ThemisClient, turn: int) -> None:
        """Change a counter, or store a mail again."""
        name, key, document = self._choose()
        if name == mails.NAME:
            db.collection(name).put(key, document)
            return
        self._known.pop(key, None)  # unknown if the write fails
        db.collection(name).put(key, {"n": turn})
        self._known[key] = {"n": turn}

    def read(self, db: ThemisClient) -> None:
        """Get a counter or a mail."""
        name, key, expected = self._choose()
        if db.get("document", name, key) != expected and expected:
            raise WrongReadError(f"{name}/{key}")

    def _choose(self) -> tuple[str, str, dict[str, Any]]:
        if self._mail_count and random.getrandbits(1):
            number = random.randrange(0, self._mail_count, mails.KINDS)  # of a kind that is never removed
            return mails.NAME, mails.key(number), mails.document(number)
        key = f"c{random.randrange(_COUNTERS)}"
        return "counters", key, self._known.get(key, {})


@dataclass(slots=True)
class ClientReport:
    """The latencies of its calls, retries included, and its failed calls and wrong reads."""

    reads_ms: list[float] = field(default_factory=list)
    writes_ms: list[float] = field(default_factory=list)
    failures: list[str] = field(default_factory=list)
    wrong_reads: list[str] = field(default_factory=list)

    @property
    def longest_ms(self) -> float:
        """The latency of its slowest call."""
        return max(self.reads_ms + self.writes_ms)


class SteadyClient(Generic[MixT]):
    """Controls the process of a client, which keeps its connections and its view of the cluster while it rests."""

    def __init__(self, child: Connection, mix: MixT) -> None:
        self._child = child
        self.mix = mix
        """As it was when the client last stopped sending."""

    def start(self) -> None:
        """Let it send requests."""
        self._child.send("start")

    def stop(self) -> ClientReport:
        """Let it rest, and return what it has seen since it started."""
        self._child.send("stop")
        report: ClientReport
        report, self.mix = self._child.recv()
        return report


@contextlib.contextmanager
def running(endpoints: Sequence[str], mix: MixT) -> Iterator[SteadyClient[MixT]]:
    """Run its process during the block."""
    context = multiprocessing.get_context("spawn")
    ours, theirs = context.Pipe()
    child = context.Process(target=_serve, args=(theirs, endpoints, mix))
    with ours:
        with theirs:
            child.start()
        try:
            ours.recv()
            yield SteadyClient(ours, mix)
        finally:
            child.kill()
            child.join()


def _serve(parent: Connection, endpoints: Sequence[str], mix: Mix) -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # Ctrl-C is for the benchmark, which then kills this process
    turns = itertools.count()
    with ThemisClient(endpoints) as db:
        mix.prepare(db)
        mails.document(0)  # generates the text before the first request is due
        parent.send("ready")
        while parent.recv():
            report = ClientReport()
            for turn in turns:
                took_s = _request(db, mix, turn, report)
                if parent.poll(max(_INTERVAL_S - took_s, 0)):
                    break
            parent.recv()
            parent.send((report, mix))


def _request(db: ThemisClient, mix: Mix, turn: int, report: ClientReport) -> float:
    is_write, began_s = turn % _WRITE_EVERY == 0, time.monotonic()
    try:
        if is_write:
            mix.write(db, turn)
        else:
            mix.read(db)
    except (ThemisError, WrongReadError) as error:
        faults = report.wrong_reads if isinstance(error, WrongReadError) else report.failures
        faults.append(repr(error))
        if len(faults) <= _FAULTS_PRINTED:
            print(f"      {time.strftime('%X')} the client got {error!r}", file=sys.stderr, flush=True)
    took_s = time.monotonic() - began_s
    (report.writes_ms if is_write else report.reads_ms).append(took_s * 1000)
    return took_s
