"""Whether cached metadata may be written back to a restored store, and what is written."""

from __future__ import annotations

import dataclasses

import msgspec

from server.tests.unit.metadata.world import node
from themis_server.metadata.catalog.collection_ids import IDS_SKIPPED, SKIPPED
from themis_server.metadata.recovery.writeback import (
    EPOCHS_SKIPPED,
    REVISIONS_SKIPPED,
    CachedMetadata,
    Comparison,
    PeerState,
    StoreState,
    load_cached,
)
from themis_server.metadata.stores.local_cache import InMemoryCache, fingerprint
from themis_server.metadata.stores.protocol import Delete, Listing, Put, Value
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology import transitions
from themis_server.metadata.topology.model import Topology

_OLD = topologies.initial(node(1), 2, 1, cluster="c1", embedded=False)
_NEW = transitions.admit(transitions.admit(_OLD, node(2)), node(3))
_CATALOG = {"/catalog/next_id": b"7", "/catalog/collections/app/late": b"late", "/catalog/namespaces/app": b"app"}
_BACKUP = {"/catalog/next_id": b"3", "/catalog/collections/app/old": b"old", "/catalog/namespaces/app": b"app"}


def other(name: str, epoch: int = _NEW.epoch, revision: int = 90, last_change: int = 80, **of: str) -> PeerState:
    return PeerState(name, epoch, revision, last_change, of.get("catalog", fingerprint(_CATALOG)))


def comparison(
    others: tuple[PeerState, ...] = (other("n002"), other("n003")),
    *,
    topology: Topology | None = _OLD,
    revision: int = 40,
    last_change: int = 30,
    without: frozenset[str] = frozenset(),
) -> Comparison:
    entries = Listing({key: Value(data, 1) for key, data in _BACKUP.items()}, revision)
    stored = StoreState(topology, 10 if topology else 0, entries, revision, last_change)
    return Comparison(CachedMetadata(_NEW, _CATALOG, 95, 80), stored, others, without)


def test_an_older_store_gets_the_catalog_and_the_topology_with_the_next_epoch() -> None:
    made = comparison()

    assert made.needed
    assert made.rejection_reason() == ""
    assert made.topology() == msgspec.structs.replace(_NEW, epoch=_NEW.epoch + 1)
    ops = made.catalog()
    assert Delete("/catalog/collections/app/old") in ops
    assert Put("/catalog/collections/app/late", b"late") in ops
    assert Put("/catalog/namespaces/app", b"app") in ops  # unchanged, but rewritten at a revision that no node has seen
    assert Put("/catalog/next_id", b"%d" % (7 + IDS_SKIPPED)) in ops
    assert made.differences() == (1, 0, 1)


def test_no_counter_of_a_slot_goes_back() -> None:
    made = comparison()
    made.stored.catalog.values.update({f"/catalog/slots/{slot}": Value(b"10", 1) for slot in (1, 2, 3)})
    cached = made.cached._replace(catalog={"/catalog/slots/1": b"9", "/catalog/slots/2": b"11", SKIPPED: b"1000"})

    ops = Comparison(cached, made.stored, made.others, made.without).catalog()

    assert [op.data for op in ops if "/slots/" in op.key] == [b"10", b"11", b"10"]
    assert Put(SKIPPED, b"2000") in ops


def test_the_revision_is_raised_above_what_any_node_has_seen() -> None:
    assert comparison().revision == 95 + REVISIONS_SKIPPED
    assert comparison((other("n002", revision=500),)).revision == 500 + REVISIONS_SKIPPED
    assert comparison(revision=10_000).revision == 10_000


def test_a_store_that_lacks_nothing_is_left_alone() -> None:
    assert not comparison(topology=_NEW, revision=95, last_change=80).needed
    assert comparison(topology=_NEW, revision=95, last_change=79).needed
    assert comparison(topology=_NEW, revision=94, last_change=80).needed
    assert comparison(topology=None, revision=95, last_change=80).needed
    assert comparison((other("n002", revision=96),), topology=_NEW, revision=95, last_change=80).needed


def test_write_back_is_rejected_if_another_node_has_newer_metadata() -> None:
    assert "n002 has newer metadata" in comparison((other("n002", epoch=_NEW.epoch + 1),)).rejection_reason()
    assert "n002 has newer metadata" in comparison((other("n002", last_change=81, catalog="other"),)).rejection_reason()


def test_a_later_change_outside_the_catalog_does_not_block_write_back() -> None:
    assert comparison((other("n002", last_change=81),)).rejection_reason() == ""
    assert comparison((other("n002", last_change=79, catalog="other"),)).rejection_reason() == ""


def test_an_unresponsive_node_must_be_excluded_explicitly() -> None:
    silent = (PeerState("n002"), other("n003"))

    assert "n002 is not responding" in comparison(silent).rejection_reason()
    made = comparison(silent, without=frozenset({"n002"}))
    assert made.rejection_reason() == ""
    assert made.topology().epoch == _NEW.epoch + EPOCHS_SKIPPED
    assert "no other node n009" in comparison(without=frozenset({"n009"})).rejection_reason()


def test_a_store_of_another_cluster_and_a_newer_one_are_not_written_to() -> None:
    foreign = msgspec.structs.replace(_OLD, cluster="c2")
    newer = msgspec.structs.replace(_NEW, epoch=_NEW.epoch + 1)

    assert "another cluster: c2" in comparison(topology=foreign).rejection_reason()
    assert "newer than this node's" in comparison(topology=newer).rejection_reason()


def test_cached_metadata_is_loaded_from_disk() -> None:
    local = InMemoryCache()
    assert load_cached(local, (0, 0)) is None
    local.save("topology", topologies.encode(_NEW))
    assert load_cached(local, (9, 8)) == CachedMetadata(_NEW, {}, 9, 8)
    copy = {"revision": 5, "values": {"/catalog/next_id": [b"7", 4]}}
    local.save("catalog", msgspec.msgpack.encode(copy))
    made = load_cached(local, (9, 8))
    assert made is not None
    assert made.catalog == {"/catalog/next_id": b"7"}


def after_a_stale_node_wrote(**written: bytes) -> tuple[Comparison, Comparison]:
    """Return the views of n001, which saw the lost changes, and of n002, which followed the restored store."""
    raised = msgspec.structs.replace(_NEW, epoch=_NEW.epoch + 2)
    values = {key: Value(data, 20) for key, data in _BACKUP.items()}
    values |= {f"/catalog/collections/app/{name}": Value(data, 490) for name, data in written.items()}
    stored = StoreState(raised, 480, Listing(values, 500), 500, 500, {"n001": 21, "n002": 495})
    current = PeerState("n001", _NEW.epoch, 95, 80, fingerprint(_CATALOG), 71, 70)
    stale = PeerState("n002", raised.epoch, 500, 500, fingerprint(_BACKUP), 495, 490)
    return (
        Comparison(CachedMetadata(_NEW, _CATALOG, 95, 80, 71, 70), stored, [stale], frozenset(), "n001"),
        Comparison(CachedMetadata(raised, _BACKUP, 500, 500, 495, 490), stored, [current], frozenset(), "n002"),
    )


def test_higher_revisions_from_the_restored_store_do_not_make_a_node_newer() -> None:
    current, stale = after_a_stale_node_wrote()

    assert (current.needed, stale.needed) == (True, True)
    assert current.rejection_reason() == ""
    assert current.topology().epoch == _NEW.epoch + 3
    assert "n001 has newer metadata" in stale.rejection_reason()


def test_the_operator_chooses_between_two_histories_that_both_changed_the_catalog() -> None:
    current, stale = after_a_stale_node_wrote(forked=b"new")

    assert "app/forked" in current.rejection_reason()
    assert dataclasses.replace(current, without=frozenset({"n002"})).rejection_reason() == ""
    assert dataclasses.replace(stale, without=frozenset({"n001"})).rejection_reason() == ""


def test_a_copy_of_the_catalog_that_lags_behind_its_mark_does_not_win() -> None:
    cached = CachedMetadata(_NEW, _BACKUP, 95, 80, 80, catalog_revision=60)

    assert cached.is_behind(other("n002", last_change=79)._replace(catalog_revision=70))
    assert not cached.is_behind(other("n002", last_change=81)._replace(catalog_revision=50))
