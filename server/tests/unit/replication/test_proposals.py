"""The outcome of a pending proposal, and when it is decided."""

from __future__ import annotations

from themis_server.replication.outcome import NotLeader, OutcomeUnknown
from themis_server.replication.proposals import PendingProposals
from themis_server.statemachine.commands.command import MutateResult, Result

DONE: Result = MutateResult(())


def test_an_entry_that_its_own_leader_has_overwritten_may_still_be_committed_by_another() -> None:
    proposals = PendingProposals()
    proposals.expect(3, 1, [["old"]])
    proposals.expect(3, 3, [["new"]])  # after another leader of term 2 had cut the log, and this node was elected again

    done, (handle, why) = proposals.applied(3, 1, [DONE], 2)  # whom term 2 did not reach was elected in term 4

    assert done == ("old", DONE)
    assert (handle, type(why)) == ("new", NotLeader)
    assert not proposals


def test_an_entry_of_a_later_term_decides_all_that_was_proposed_before_it() -> None:
    proposals = PendingProposals()
    proposals.expect(5, 1, [[number] for number in range(10)])

    ended = proposals.applied(5, 2, [], 2)

    assert [handle for handle, _ in ended] == list(range(10))
    assert all(isinstance(why, NotLeader) for _, why in ended)


def test_of_what_a_snapshot_goes_past_nothing_is_known_and_the_rest_goes_on_waiting() -> None:
    proposals = PendingProposals()
    proposals.expect(8, 1, [["late"]])
    proposals.expect(4, 2, [["early"], ["next"]])

    ((handle, why),) = proposals.skipped_by_snapshot(4)

    assert (handle, type(why)) == ("early", OutcomeUnknown)
    assert len(proposals) == 2
