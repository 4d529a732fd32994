"""Snapshots between two RocksDB databases, whose rows only real bulk workers touch."""

from __future__ import annotations

import asyncio
import os
import shutil
import sys
import threading
from contextlib import ExitStack, closing
from itertools import count
from random import Random
from unittest.mock import Mock

import pytest
import uvloop

from server.tests.crash_images import crash_image
from server.tests.encryption import encrypting_binding, files_with
from server.tests.memory_engine import MemoryEngine
from server.tests.unit.peer.cluster import Certificates, PeerNode
from server.tests.unit.replication.snapshot.states import GROUP, MEMBERS, announcement, content, fill
from themis_server.clock import SystemClock
from themis_server.replication.snapshot.manifest import decode_manifest
from themis_server.replication.snapshot.pins import Pins
from themis_server.replication.snapshot.receiver import Receiver
from themis_server.replication.snapshot.recover import recover
from themis_server.replication.snapshot.sender import Sender
from themis_server.replication.snapshot.source import Source
from themis_server.replication.snapshot.transfer import SnapshotTransfers, TransferLimits
from themis_server.storage import keys, rewinding
from themis_server.storage.binding import PLAINTEXT
from themis_server.storage.engine import Overlay
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.rocks_load import RocksLoad
from themis_server.storage.rocks_view import RocksView
from themis_server.storage.tuning import Role
from themis_server.worker.bulk.pool import BulkPool

pytestmark = pytest.mark.medium

STEPS = ["begin", "chunk", "chunk", "chunk", "end"]
"""The receiver's worker takes over at the second chunk."""


class Node:
    def __init__(self, path, binding, stack):
        self.state = stack.enter_context(closing(RocksEngine(path / "data", Role.STATE, binding=binding)))
        self.bulk = stack.enter_context(closing(BulkPool(self.state, idle_timeout_s=600)))
        self.staged = []

    def load(self, documents):
        random, write = Random(1), Overlay(self.state)
        for _ in range(documents):
            write.put(keys.entity_prefix(GROUP, 1) + random.randbytes(16), b"secret" + random.randbytes(1000))
        self.state.write(write)
        fill(self.state)
        return self

    def deliver(self, group, sender, message, staged):
        self.staged.append(staged)

    def installed(self):
        (staged,), self.staged = self.staged, []
        list(self.state.replace(keys.group_ranges(GROUP), staged.load, verify=True))
        self.state.discard_load(staged.load)
        assert self.state.bulk_loads() == {}
        return content(self.state, GROUP)

    def kill_workers(self):
        assert self.bulk.pids
        for worker in list(self.bulk._workers):
            worker.process.kill()


@pytest.fixture(params=["plaintext", pytest.param("encrypted", marks=pytest.mark.slow)])
def node(request, tmp_path):
    """Creates nodes, each with keys of its own."""
    with ExitStack() as stack:
        yield lambda name: Node(
            tmp_path / name, PLAINTEXT if request.param == "plaintext" else encrypting_binding(), stack
        )


def transfer(here, there, fault=lambda step, payload: payload):
    """Pin, write, and send; return the pinned state, the verbs and the failure. A fault may change or lose requests."""
    pins = Pins(here.state, SystemClock(), prefix="a", pins_max=1, bulk=here.bulk)
    pin, expected = pins.acquire(GROUP, pins.request(GROUP, 0, MEMBERS).manifest), content(here.state, GROUP)
    fill(here.state, entities=60, index=pin.manifest.index + 1, mark=f"after {pin.manifest.index}")
    pin.view.prepare()
    sender, verbs = Sender(Source(pin.view, pin.manifest, 800_000), announcement(pin.manifest)), []
    receiver = Receiver(there.state, SystemClock(), there.deliver, incoming_max=1, bulk=there.bulk)
    while not sender.ended:
        verb, payload = sender.request()
        payload = fault(len(verbs), payload)
        verbs.append(verb)
        sender.lost() if payload is None else sender.on_response(receiver.handle(verb, 1, payload))
    pins.release_all()
    return expected, verbs, sender.failure


def at_step(wanted, action):
    def fault(step, payload):
        if step == wanted:
            action()
        return payload

    return fault


def test_lost_and_corrupt_chunks_are_sent_again_and_a_killed_receiver_is_unchanged(node, tmp_path):
    here, there, images = node("here").load(2000), node("there"), []

    def fault(step, payload):
        images.append(crash_image(tmp_path / "there", tmp_path / f"image{step}"))
        return {2: None, 5: payload[:-1] + bytes([payload[-1] ^ 1])}.get(step, payload)

    expected, verbs, _ = transfer(here, there, fault)

    assert (there.installed(), verbs.count("begin")) == (expected, 3)
    assert bool(files_with(b"secret", *images, tmp_path / "there")) == (there.state.binding.keys is None)
    for image in images:
        with closing(RocksEngine(image / "data", Role.STATE, binding=there.state.binding)) as restarted:
            recover(MemoryEngine(), restarted)
            assert (content(restarted), restarted.bulk_loads()) == ({}, {})


def test_a_transfer_outlives_a_worker_that_dies_at_any_step(node):
    here, there = node("here").load(2000), node("there")
    for victim, step in [(here, 0), (here, 1), (here, 3), (there, 3), (there, 4)]:
        expected, verbs, _ = transfer(here, there, at_step(step, victim.kill_workers))
        assert there.installed() == expected
        assert verbs == (STEPS if victim is here else STEPS[: step + 1] + STEPS)


def test_the_nodes_do_the_work_if_no_worker_starts_or_too_much_has_changed(node, monkeypatch, tmp_path):
    here, there = node("here").load(2000), node("there")
    for obstacle in [(sys, "executable", str(tmp_path / "missing")), (rewinding, "CHANGES_MAX", 10)]:
        with monkeypatch.context() as patch:
            patch.setattr(*obstacle)
            expected, verbs, _ = transfer(here, there)
        assert (there.installed(), verbs) == (expected, STEPS)


def test_a_table_that_only_the_node_still_has_open_is_sent_too(node):
    here, there = node("here").load(2000), node("there")
    here.state.flush()
    next(here.state.path.glob("*.sst")).unlink()
    expected, _, _ = transfer(here, there)
    assert there.installed() == expected


def test_a_small_snapshot_starts_no_worker(node):
    here, there = node("here").load(900), node("there")
    expected, _, _ = transfer(here, there)
    assert (there.installed(), here.bulk.pids, there.bulk.pids) == (expected, [], [])


def test_a_full_disk_under_the_worker_ends_the_transfer_and_leaves_nothing(small_disk, node):
    here, there, ballast = node("here").load(2000), node(small_disk), small_disk / "ballast"

    def fill_disk():
        with ballast.open("wb") as file:
            os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(small_disk).free)

    assert transfer(here, there, at_step(3, fill_disk))[2] == "no_space"
    assert (there.staged, there.state.bulk_loads(), there.state.damage.cause) == ([], {}, None)
    ballast.unlink()
    expected, _, _ = transfer(here, there)
    assert there.installed() == expected


def test_both_nodes_together_spend_at_most_one_python_call_per_document_over_tls(node, tmp_path, monkeypatch):
    documents, certificates, calls = 30_000, Certificates(tmp_path), count()
    here, there = node("here").load(documents), node("there")
    rows_read, page = [], RocksView.page
    monkeypatch.setattr(RocksView, "page", lambda *given: rows_read.append(page(*given)) or rows_read[-1])
    monkeypatch.setattr(RocksLoad, "add", Mock(side_effect=AssertionError("the node has written rows")))

    def profile(frame, event, argument):
        if event == "call":
            next(calls)

    async def send():
        sent = asyncio.Queue()
        async with PeerNode("a", certificates.tls("a")) as a, PeerNode("b", certificates.tls("b")) as b:
            sending, receiving = [
                SnapshotTransfers(
                    *(MemoryEngine(), one.state, a.calls, lambda _: b.address, SystemClock()),
                    TransferLimits(call_timeout_s=300, stall_s=300),
                    name_prefix="a",
                    sent=lambda group, to, succeeded: sent.put_nowait(succeeded),
                    released=Mock(),
                    deliver=one.deliver,
                    bulk=one.bulk,
                )
                for one in (here, there)
            ]
            b.handlers.update(receiving.handlers())
            threading.setprofile(profile)
            sys.setprofile(profile)
            try:
                manifest = sending.request(GROUP, 2, 0, MEMBERS).manifest
                sending.outgoing(GROUP, 2, announcement(decode_manifest(manifest)), manifest)
                assert await sent.get()
                return next(calls)
            finally:
                sys.setprofile(None)
                threading.setprofile(None)
                await asyncio.gather(sending.close(), receiving.close())

    assert 0 < uvloop.run(send()) <= documents
    assert sum(map(len, rows_read)) < 1200, "the node reads only enough to tell that the state is large"
    assert there.installed() == content(here.state, GROUP)
