from __future__ import annotations

from collections.abc import Iterator
from unittest import mock

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.memory_engine import MemoryEngine
from server.tests.unit.statemachine.harness import DOCUMENT_BYTES_MAX, NOW_MS, SHARD, MachineHarness, delete, put
from themis_server.statemachine.commands.command import (
    CompareAndSwap,
    KeyReused,
    Mutate,
    MutateResult,
    Result,
    Status,
    Write,
    WriteOp,
)
from themis_server.statemachine.idempotency import expiry_queue, idempotency
from themis_server.storage import keys
from themis_server.storage.engine import Overlay

DIGEST = b"d" * 16
HOUR_MS = 3_600_000


def send(
    fed: MachineHarness,
    *writes: Write,
    digest: bytes = DIGEST,
    fingerprint: bytes = b"same",
    expires_ms: int = NOW_MS + HOUR_MS,
    records_max: int = 100,
) -> Result:
    (result,) = fed.entry(Mutate(writes, DOCUMENT_BYTES_MAX, digest, fingerprint, expires_ms, records_max))
    return result


def records(fed: MachineHarness) -> set[bytes]:
    """Return the digests that are remembered, having checked that both ways to them agree with the count."""
    by_digest = {key[3:] for key, _ in fed.engine.scan(keys.idempotency(SHARD, b""), keys.idempotency(SHARD + 1, b""))}
    by_expiry = [key[11:] for key, _ in fed.engine.scan(*keys.idempotency_expiry_range(SHARD))]
    assert sorted(by_digest) == sorted(by_expiry)
    assert fed.machine.state.records == len(by_digest)
    return by_digest


def test_a_repeated_request_is_answered_as_the_first_and_writes_nothing() -> None:
    fed = MachineHarness()
    first = send(fed, put(1), delete(2))
    before = fed.content()

    again = send(fed, put(1), delete(2))

    assert isinstance(first, MutateResult)
    assert again == first._replace(replayed=True)
    ignored = keys.machine_state(SHARD)
    assert {**fed.content(), ignored: b""} == {**before, ignored: b""}


def test_a_request_that_failed_fails_the_same_way_again() -> None:
    fed = MachineHarness()
    send(fed, delete(1))
    fed.one(put(1))

    again = send(fed, delete(1))

    assert isinstance(again, MutateResult)
    assert (again.replayed, again.outcomes[0].status) == (True, Status.NOT_FOUND)


def test_another_request_under_the_same_key_is_refused_and_writes_nothing() -> None:
    fed = MachineHarness()
    send(fed, put(1))

    other = send(fed, put(2), fingerprint=b"other")

    assert other == KeyReused()
    assert fed.engine.get(keys.entity_prefix(SHARD, 1) + (2).to_bytes(16)) is None


def test_a_retry_in_the_very_same_entry_is_a_retry() -> None:
    fed = MachineHarness()
    command = Mutate((put(1),), DOCUMENT_BYTES_MAX, DIGEST, b"f", NOW_MS + HOUR_MS)

    first, again = fed.entry(command, command)

    assert isinstance(first, MutateResult)
    assert again == first._replace(replayed=True)


def test_a_restart_forgets_no_request() -> None:
    fed = MachineHarness()
    send(fed, put(1))

    again = send(MachineHarness(fed.engine), put(1))

    assert isinstance(again, MutateResult)
    assert again.replayed


def test_a_record_is_retained_exactly_until_it_expires() -> None:
    fed = MachineHarness()
    send(fed, put(1), expires_ms=NOW_MS + 10)

    fed.now_ms = NOW_MS + 9
    before = send(fed, put(1), expires_ms=NOW_MS + 20)
    fed.now_ms = NOW_MS + 10
    after = send(fed, put(1), expires_ms=NOW_MS + 20)

    assert isinstance(before, MutateResult)
    assert isinstance(after, MutateResult)
    assert (before.replayed, after.replayed) == (True, False)
    assert after.outcomes[0].status == Status.REPLACED
    assert records(fed) == {DIGEST}


def test_expired_records_are_removed_two_a_write() -> None:
    fed = MachineHarness()
    for number in range(6):
        send(fed, digest=number.to_bytes(16), expires_ms=NOW_MS + 10)

    fed.now_ms = NOW_MS + 10
    counts = []
    for number in range(6, 10):
        send(fed, digest=number.to_bytes(16), expires_ms=NOW_MS + HOUR_MS)
        counts.append(len(records(fed)))

    assert counts == [5, 4, 3, 4]


def test_beyond_the_greatest_number_of_records_the_first_to_expire_goes() -> None:
    fed = MachineHarness()
    for number in (3, 1, 2):
        send(fed, digest=number.to_bytes(16), expires_ms=NOW_MS + number, records_max=3)

    send(fed, digest=(4).to_bytes(16), expires_ms=NOW_MS + 4, records_max=3)

    assert records(fed) == {number.to_bytes(16) for number in (2, 3, 4)}


def test_a_lowered_limit_is_reached_step_by_step() -> None:
    fed = MachineHarness()
    for number in range(10):
        send(fed, digest=number.to_bytes(16))

    counts = []
    for number in range(10, 17):
        send(fed, digest=number.to_bytes(16), records_max=5)
        counts.append(len(records(fed)))

    assert counts == [9, 8, 7, 6, 5, 5, 5]


class CountingEngine(MemoryEngine):
    """An engine that counts how often something was searched for."""

    scans = 0

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        self.scans += 1
        return super().scan(start, end, limit)


@pytest.mark.medium
def test_records_that_make_room_are_not_searched_for_each_time() -> None:
    fed = MachineHarness(CountingEngine())
    for number in range(3000):
        send(fed, digest=number.to_bytes(16), expires_ms=NOW_MS + number, records_max=100)

    assert isinstance(fed.engine, CountingEngine)
    assert fed.engine.scans < 30
    assert records(fed) == {number.to_bytes(16) for number in range(2900, 3000)}


class ScanningExpiryQueue(expiry_queue.ExpiryQueue):
    """What `Expiries` stands for: a search from the beginning, each time."""

    def first(self, overlay: Overlay, count: int) -> list[bytes]:
        return [key for key, _ in overlay.scan(*keys.idempotency_expiry_range(SHARD), count)]


@pytest.mark.medium
@given(
    st.lists(st.tuples(st.integers(0, 30), st.integers(1, 40), st.integers(0, 9), st.integers(0, 12)), max_size=80),
    st.integers(0, 80),
)
def test_the_records_that_expire_next_are_the_same_as_by_a_search(
    history: list[tuple[int, int, int, int]], restart_at: int
) -> None:
    with mock.patch.object(expiry_queue, "_PREFETCH", 3):
        feds = MachineHarness(), MachineHarness()
        feds[1].machine._records._unpooled = ScanningExpiryQueue(b"", b"")  # type: ignore[attr-defined]
        for at, (number, kept_ms, passed_ms, records_max) in enumerate(history):
            if at == restart_at:
                feds = MachineHarness(feds[0].engine), feds[1]
                feds[0].now_ms = feds[1].now_ms
            for fed in feds:
                fed.now_ms += passed_ms
                send(fed, digest=number.to_bytes(16), expires_ms=fed.now_ms + kept_ms, records_max=records_max)

            assert feds[0].content() == feds[1].content()


def test_without_a_key_nothing_is_recorded() -> None:
    fed = MachineHarness()

    fed.mutate(put(1))

    assert records(fed) == set()


requests = st.tuples(
    st.integers(0, 3).map(lambda n: n.to_bytes(16)),  # digest
    st.sampled_from([b"f", b"g"]),  # fingerprint
    st.integers(1, 40),  # how long it is kept
    st.integers(0, 15),  # how much time passes before it
)


@pytest.mark.medium
@given(st.lists(requests, max_size=25))
def test_requests_are_answered_as_by_a_dictionary_with_expiry(history: list[tuple[bytes, bytes, int, int]]) -> None:
    fed = MachineHarness()
    model: dict[bytes, tuple[bytes, int, MutateResult]] = {}

    for digest, fingerprint, kept_ms, passed_ms in history:
        fed.now_ms += passed_ms
        result = send(fed, put(1), digest=digest, fingerprint=fingerprint, expires_ms=fed.now_ms + kept_ms)
        known = model.get(digest)
        if known is not None and known[1] > fed.now_ms:
            replay = MutateResult(known[2].outcomes, True, fed.machine.state.last_version)
            assert result == (replay if known[0] == fingerprint else KeyReused())
        else:
            assert isinstance(result, MutateResult)
            assert not result.replayed
            model[digest] = (fingerprint, fed.now_ms + kept_ms, result)
        living = {digest for digest, (_, expires_ms, _) in model.items() if expires_ms > fed.now_ms}
        assert living <= records(fed) <= model.keys()


@pytest.mark.medium
@given(st.lists(st.tuples(st.integers(0, 9), st.integers(0, 50)), max_size=30), st.integers(0, 4))
def test_there_are_never_more_records_than_allowed(history: list[tuple[int, int]], records_max: int) -> None:
    fed = MachineHarness()

    for number, kept_ms in history:
        send(fed, digest=number.to_bytes(16), expires_ms=NOW_MS + 1 + kept_ms, records_max=records_max)

        assert len(records(fed)) <= records_max


def swap(
    fed: MachineHarness, expected: bytes, value: bytes, fingerprint: bytes = b"same"
) -> tuple[int, bytes] | KeyReused:
    check, change = Write(WriteOp.CHECK, 0, DIGEST, b""), CompareAndSwap(idempotency.checksum(expected), value)
    (result,) = fed.entry(Mutate((check,), DOCUMENT_BYTES_MAX, DIGEST, fingerprint, NOW_MS + HOUR_MS, swap=change))
    assert isinstance(result, MutateResult | KeyReused)
    return result if isinstance(result, KeyReused) else (result.outcomes[0].status, result.value)


def test_a_record_is_swapped_only_from_the_value_that_it_has() -> None:
    fed = MachineHarness()
    assert swap(fed, b"other", b"one") == (Status.PRECONDITION_FAILED, b"")
    assert records(fed) == set()
    assert swap(fed, b"", b"one") == (Status.CHECKED, b"")
    assert swap(fed, b"", b"two") == (Status.PRECONDITION_FAILED, b"one")
    assert swap(fed, b"one", b"two", b"another request") == KeyReused()
    assert swap(fed, b"one", b"two") == (Status.CHECKED, b"")
    assert swap(MachineHarness(fed.engine), b"one", b"three") == (Status.PRECONDITION_FAILED, b"two")
    assert records(fed) == {DIGEST}


def test_no_record_is_swapped_while_replicas_may_be_of_the_release_before() -> None:
    fed = MachineHarness(by_rules=2)
    assert swap(fed, b"", b"one") == (Status.RULES_TOO_OLD, b"")
    assert records(fed) == set()
