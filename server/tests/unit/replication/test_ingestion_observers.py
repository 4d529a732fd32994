"""Who learns of an ingestion: the requests that wait for entries, and the watches of derived files."""

from server.tests.unit.replication.test_held_entries import COLLECTION, LOADED, Node, node, on_disk
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import ActivateRules, SetOwnership
from themis_server.statemachine.commands.ingestion import IngestRun, OpenIngest
from themis_server.statemachine.commands.moves import BeginMove, ImportRun, Tally
from themis_server.storage import keys, values
from themis_server.storage.ownership import FIRST_EPOCH, Ownership
from themis_server.storage.rewinding import ChangeLog
from themis_server.storage.watch import WriteWatch

__all__ = ["node", "on_disk"]

PREFIX = keys.entity_prefix(LOADED, COLLECTION)


def test_the_iteration_that_applies_held_entries_says_so(node):
    node.hold()
    node.state.crash()
    restarted = Node(node.log, node.state)  # like a follower, it has no proposal to complete

    list(restarted.steps())

    assert restarted.driver.applied_something


def test_new_entities_end_the_watch_of_their_collection(on_disk, tmp_path):
    (node := on_disk(tmp_path)).hold()
    node.state.watch(watch := WriteWatch([PREFIX]))

    node.finish()

    assert watch.is_lost


def test_the_run_of_a_move_is_reported_to_pinned_views_but_ends_no_watch(on_disk, tmp_path):
    node, key, value = on_disk(tmp_path), PREFIX + bytes(16), values.pack(1, b"{}")
    owned = SetOwnership(Ownership(1, FIRST_EPOCH, ((0, 5),)))
    node.propose(LOADED, ActivateRules(rules.NEWEST), owned, BeginMove(7, ((6, 2**64 - 1),), is_source=False))
    run = node.state.runs.write("tmp-a", [[(keys.without_shard(key), value)]])
    ((ticket, _),) = node.propose(LOADED, OpenIngest(COLLECTION, run, ImportRun(7, 0, b"", b"F", 0, 1, Tally(1))))
    node.state.runs.link("tmp-a", ticket.file_name)
    node.state.watch(watch := WriteWatch([PREFIX]))
    node.state.watches.add_log(changes := ChangeLog(keys.group_ranges(LOADED)))

    node.propose(LOADED, IngestRun(ticket.number))
    list(node.steps())

    assert node.state.get(key) == value
    assert not watch.is_lost
    assert changes.undo(node.state).ranges == [(key, key + b"\0")]
