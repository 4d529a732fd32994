"""The checkers of transfers, feeds and locks fail on a violation of each of their rules."""

from __future__ import annotations

import pytest

from robustness.checkers import feed, load, locks, transfers
from robustness.checkers.feed import Delivery, Revision
from robustness.history import Audit, Transaction, Transfer

OPENING = {"a": 100, "b": 100}


def transaction(step, outcome="ok"):
    return Transaction(0, "test", 0, 1, outcome, (step,))


TRANSFERS = [
    transaction(Transfer("ok", "a", "b", 1)),
    transaction(Transfer("unknown", "a", "b", 10), "unknown"),
    transaction(Transfer("refused", "b", "a", 50), "refused"),
]


def test_an_audit_counts_only_if_it_succeeded():
    audits = [transaction(Audit((90, 110))), transaction(Audit((200,))), transaction(Audit((90, 100)), "refused")]
    verdict = transfers.check_audits(audits, OPENING)
    assert (verdict.result, verdict.checked) == ("pass", 2)
    assert transfers.check_audits(audits[2:], OPENING).result == "void"
    assert "a sum of 190, not 200" in str(transfers.check_audits([transaction(Audit((90, 100)))], OPENING))


@pytest.mark.parametrize(("a", "b", "receipts"), [(99, 101, ["ok"]), (89, 111, ["ok", "unknown"])])
def test_a_transfer_of_unknown_outcome_may_have_happened_or_not(a, b, receipts):
    assert transfers.check_transfers(TRANSFERS, OPENING, {"a": a, "b": b}, receipts).passed


@pytest.mark.parametrize(
    ("final", "receipts", "problem"),
    [
        ({"a": 100, "b": 100}, [], "was acknowledged, but has no receipt"),
        ({"a": 149, "b": 51}, ["ok", "refused"], "was refused"),
        ({"a": 99, "b": 101}, ["ok", "other"], "belongs to no transfer"),
        ({"a": 98, "b": 102}, ["ok"], "a ends with 98, but its transfers make 99"),
        ({"a": 89, "b": 111}, ["ok"], "a ends with 89"),
        ({"a": 89, "b": 101}, ["ok", "unknown"], "b ends with 101"),
        ({"a": 99}, ["ok"], "b ends with None"),
    ],
    ids=["lost", "refused", "invented", "twice", "no receipt", "half", "no account"],
)
def test_a_wrong_final_state_of_the_bank_fails(final, receipts, problem):
    verdict = transfers.check_transfers(TRANSFERS, OPENING, final, receipts)
    assert verdict.result == "fail"
    assert problem in str(verdict)


A1, A3, B2, B4 = Revision("a", 1, {"n": 1}), Revision("a", 3, {"n": 3}), Revision("b", 2, {}), Revision("b", 4, None)


def check_feed(*changes):
    return feed.check([Delivery("1", "c", changes)], {"c": {"a": A3}})


@pytest.mark.parametrize("changes", [[A1, B2, A3, B4], [B2, B4, A1, A1, A3], [A3]])
def test_a_feed_may_repeat_a_change_and_skip_an_overwritten_one(changes):
    assert check_feed(*changes).passed


@pytest.mark.parametrize(
    ("changes", "problem"),
    [
        ([], "ends with nothing for a"),
        ([A1, B2, B4], "ends with {'n': 1} at version 1 for a"),
        ([A3, B2], "for b, the collection with nothing"),
        ([A3, A1, A3], "got a at version 1 after 3"),
        ([A3._replace(version=5)], "at version 5 for a"),
        ([A1, A1._replace(document={"n": 2}), A3], "which was {'n': 1} before"),
    ],
    ids=["empty", "missed put", "missed delete", "out of order", "wrong version", "two documents"],
)
def test_a_wrong_feed_fails(changes, problem):
    verdict = check_feed(*changes)
    assert verdict.result == "fail"
    assert problem in str(verdict)


@pytest.mark.parametrize(("second", "result"), [(0, "pass"), (1, "fail"), (None, "fail")])
def test_every_node_must_report_that_it_has_no_intent(second, result):
    assert locks.check({"node-1": 0, "node-2": second}).result == result


@pytest.mark.parametrize(("audits", "result"), [({"audit": 5}, "pass"), ({"audit": 4}, "void"), ({}, "void")])
def test_many_commits_do_not_make_up_for_too_few_snapshots(audits, result):
    assert load.check_kinds({"transfer": 1000, **audits}, ["transfer", "audit"], 5).result == result
