"""Sender and receiver on a faulty network: a snapshot arrives intact or not at all."""

from __future__ import annotations

import random
from unittest.mock import Mock

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from server.tests.memory_engine import MemoryEngine
from server.tests.unit.replication.snapshot.states import GROUP, announcement, content, fill, pinned
from themis_server.clock import ManualClock
from themis_server.replication.snapshot.manifest import Response, encode
from themis_server.replication.snapshot.receiver import Receiver
from themis_server.replication.snapshot.recover import recover
from themis_server.replication.snapshot.sender import Sender
from themis_server.replication.snapshot.source import WINDOW_MAX, Source
from themis_server.replication.snapshot.staging import PendingSnapshot
from themis_server.storage import keys
from themis_server.storage.errors import ViewLost


class Wires:
    """A node that sends, one that receives, and what happens to requests between them."""

    def __init__(self, incoming_max: int = 4) -> None:
        self.sending, self.engine = MemoryEngine(), MemoryEngine()
        fill(self.sending)
        self.clock = ManualClock()
        self.delivered: list[PendingSnapshot] = []
        self.incoming_max = incoming_max
        self.pin = pinned(self.sending)
        self.requests: list[tuple[str, bytes]] = []
        self.restart()
        self.sender = self.new_sender()

    def new_sender(self) -> Sender:
        return Sender(Source(self.pin.view, self.pin.manifest, 400), announcement(self.pin.manifest))

    def restart(self) -> None:
        """The receiving process starts again: it knows nothing, and what was here is gone."""
        self.engine.crash()
        recover(MemoryEngine(), self.engine)
        self.delivered.clear()
        self.receiver = Receiver(
            self.engine, self.clock, lambda *arrived: self.delivered.append(arrived[3]), incoming_max=self.incoming_max
        )

    def step(self, *fates: str) -> None:
        """Send a request for each fate, as far as the sender allows, before any response is seen."""
        answers: list[bytes | None] = []
        for fate in fates or ["arrives"]:
            if (request := self.sender.request()) is not None:
                self.requests.append(request)
                answers.append(self._carry(*request, fate))
        for answer in answers:
            if self.sender.ended or not self.sender.in_flight:
                return
            if answer is None:
                self.sender.lost()
            else:
                self.sender.on_response(answer)

    def _carry(self, verb: str, payload: bytes, fate: str) -> bytes | None:
        if fate == "request lost":
            return None
        if fate == "damaged" and verb == "chunk":
            payload = payload[:-1] + bytes([payload[-1] ^ 1])
        answer = self.receiver.handle(verb, 1, payload)
        if fate == "repeated":
            answer = self.receiver.handle(verb, 1, payload)
        return None if fate == "answer lost" else answer

    def run(self) -> None:
        for _ in range(1000):
            if self.sender.ended:
                return
            self.step()
        raise AssertionError("it never ends")

    def verbs(self) -> list[str]:
        return [verb for verb, _ in self.requests]

    def arrived(self) -> dict[bytes, bytes]:
        for staged in self.delivered:
            for _ in self.engine.replace(keys.group_ranges(GROUP), staged.load):
                pass
        return content(self.engine, GROUP)


def test_a_content_arrives_in_order_and_ends_with_the_raft_message() -> None:
    wires = Wires()

    wires.run()

    assert wires.sender.succeeded
    assert wires.arrived() == content(wires.sending, GROUP)
    verbs = wires.verbs()
    assert (verbs[0], set(verbs[1:-1]), verbs[-1]) == ("begin", {"chunk"}, "end")
    assert wires.sender.progress == len(verbs) - 2


@pytest.mark.parametrize("fate", ["request lost", "answer lost"])
@pytest.mark.parametrize("at", [0, 1, 5, "end"])
def test_after_a_break_nothing_that_arrived_is_sent_again(fate: str, at: int | str) -> None:
    wires = Wires()
    whole = Wires()
    whole.run()
    breaks_at = len(whole.requests) - 1 if at == "end" else at
    for _ in range(int(breaks_at)):
        wires.step()

    wires.step(fate)
    wires.run()

    assert wires.sender.succeeded
    assert wires.arrived() == content(wires.sending, GROUP)
    chunks = [payload for verb, payload in wires.requests if verb == "chunk"]
    lost_chunk = fate == "request lost" and wires.requests[int(breaks_at)][0] == "chunk"
    assert len(chunks) - len(set(chunks)) == int(lost_chunk)
    assert wires.verbs()[int(breaks_at) + 1] == ("end" if at == "end" else "begin")
    assert len(wires.delivered) == 1


@pytest.mark.medium
@settings(max_examples=200)
@given(st.randoms(use_true_random=False))
def test_whatever_happens_on_the_way_what_arrives_is_what_was_sent(chance: random.Random) -> None:
    wires = Wires()
    fates = ["request lost", "answer lost", "repeated", "damaged", *["arrives"] * 6]
    for _ in range(200):
        if wires.sender.ended:
            break
        if chance.random() < 0.01:
            wires.restart()
        wires.step(*chance.choices(fates, k=chance.randint(1, WINDOW_MAX)))
    else:
        wires.run()

    assert wires.delivered if wires.sender.succeeded else wires.sender.failure in ("damaged", "unknown")
    if wires.delivered:
        assert wires.arrived() == content(wires.sending, GROUP)


@pytest.mark.parametrize("fate", ["request lost", "damaged"])
def test_a_failure_in_a_full_window_costs_only_that_window(fate: str, monkeypatch: pytest.MonkeyPatch) -> None:
    wires = Wires()
    monkeypatch.setattr(wires.pin.view, "read", read := Mock(wraps=wires.pin.view.read))
    for _ in range(6):
        wires.step()

    wires.step(fate, *["arrives"] * (WINDOW_MAX - 1))
    wires.run()

    assert wires.arrived() == content(wires.sending, GROUP)
    assert wires.verbs().count("chunk") == wires.sender.progress + WINDOW_MAX
    assert read.call_count == wires.sender.progress + WINDOW_MAX + 1  # the last read finds the end


def test_the_end_waits_until_all_chunks_are_acknowledged() -> None:
    wires = Wires()
    wires.step()

    verbs = {request[0] for request in iter(wires.sender.request, None)}

    assert verbs == {"chunk"}


def test_damage_now_and_then_does_not_end_a_long_transfer() -> None:
    wires = Wires()

    while not wires.sender.ended:
        wires.step("arrives", "damaged")

    assert wires.verbs().count("begin") > 7
    assert wires.arrived() == content(wires.sending, GROUP)


def test_a_receiver_that_lost_everything_is_sent_everything_again() -> None:
    wires = Wires()
    for _ in range(5):
        wires.step()

    wires.restart()
    wires.run()

    assert wires.sender.succeeded
    assert wires.arrived() == content(wires.sending, GROUP)


def test_a_second_sender_of_the_same_content_goes_on_where_the_first_one_ended() -> None:
    wires = Wires()
    for _ in range(5):
        wires.step()
    sent = [payload for verb, payload in wires.requests if verb == "chunk"]

    wires.sender = wires.new_sender()
    wires.run()

    assert wires.sender.succeeded
    assert wires.arrived() == content(wires.sending, GROUP)
    later = [payload for verb, payload in wires.requests[5:] if verb == "chunk"]
    assert not set(sent) & set(later)


def test_a_busy_receiver_causes_a_retry_not_a_failure() -> None:
    wires = Wires(incoming_max=0)
    verb, payload = wires.sender.request()

    why = wires.sender.on_response(wires.receiver.handle(verb, 1, payload))

    assert why
    assert not wires.sender.ended
    assert wires.sender.request() == (verb, payload)


def test_damage_again_and_again_is_a_failure() -> None:
    wires = Wires()
    wires.step()

    for _ in range(20):
        if not wires.sender.ended:
            wires.step("damaged")

    assert wires.sender.failure == "damaged"


@pytest.mark.parametrize("refusal", ["superseded", "no_space", "unwanted", "format", "of a later release"])
def test_any_other_refusal_is_final(refusal: str) -> None:
    wires = Wires()
    wires.step()
    wires.sender.request()

    wires.sender.on_response(encode(Response(0, refusal)))

    assert (wires.sender.failure, wires.sender.ended, wires.sender.succeeded) == (refusal, True, False)


def test_an_answer_that_makes_no_sense_is_a_failure() -> None:
    wires = Wires()
    wires.sender.request()

    wires.sender.on_response(b"\xc1")

    assert "cannot decode" in wires.sender.failure


def test_a_receiver_that_claims_too_much_gets_an_end_that_does_not_fit() -> None:
    wires = Wires()
    wires.step()
    wires.sender.request()
    wires.sender.on_response(encode(Response(1 << 40)))

    verb, payload = wires.sender.request()

    assert verb == "end"
    wires.sender.on_response(wires.receiver.handle(verb, 1, payload))
    assert wires.delivered == []


def test_a_lost_view_is_raised_to_the_caller() -> None:
    wires = Wires()
    wires.step()
    wires.pin.view.release()

    with pytest.raises(ViewLost):
        wires.sender.request()
