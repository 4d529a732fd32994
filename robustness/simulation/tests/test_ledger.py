"""The checks of the bank's history, on histories written by hand."""

from __future__ import annotations

import pytest

from robustness.simulation.invariants import Violation
from robustness.simulation.ledger import AccountState, BankOperation, Ledger, Report

EMPTY = AccountState()
DEBITED, CREDITED = AccountState(1, (("t", -5),)), AccountState(1, (("t", 5),))
CYCLE = "the history is strictly serializable"


def transfer(report: Report = Report.SUCCEEDED) -> BankOperation:
    return BankOperation("t", 10, amounts={0: -5, 1: 5}, report=report, end_us=20)


def read(start_us: int, end_us: int, reads: dict[int, AccountState]) -> BankOperation:
    return BankOperation(f"read at {start_us}", start_us, reads, report=Report.SUCCEEDED, end_us=end_us)


def verdict(states: tuple[AccountState, AccountState], *operations: BankOperation) -> str:
    ledger = Ledger((0, 1))
    ledger.operations += operations
    try:
        for account, state in enumerate(states):
            ledger.applied(account, state)
        ledger.check()
    except Violation as violation:
        return violation.invariant
    return ""


@pytest.mark.parametrize(
    ("report", "states", "expected"),
    [
        (Report.UNKNOWN, (EMPTY, EMPTY), ""),
        (Report.UNKNOWN, (DEBITED, CREDITED), ""),
        (Report.UNKNOWN, (DEBITED, EMPTY), "a transaction is all or nothing"),
        (Report.SUCCEEDED, (EMPTY, EMPTY), "an acknowledged commit is applied"),
        (Report.FAILED, (DEBITED, CREDITED), "a reported failure has no effect"),
        (Report.SUCCEEDED, (DEBITED, DEBITED), "the bank keeps its total"),
    ],
)
def test_the_effect_must_match_the_report(
    report: Report, states: tuple[AccountState, AccountState], expected: str
) -> None:
    assert verdict(states, transfer(report)) == expected


@pytest.mark.parametrize(
    ("reads", "expected"),
    [
        ([read(19, 30, {1: EMPTY})], ""),
        ([read(21, 30, {1: EMPTY})], CYCLE),
        ([read(1, 9, {1: CREDITED})], CYCLE),
        ([read(11, 14, {0: DEBITED}), read(13, 15, {1: EMPTY})], ""),
        ([read(11, 12, {0: DEBITED}), read(13, 15, {1: EMPTY})], CYCLE),
        ([read(11, 12, {0: DEBITED, 1: EMPTY})], "the bank keeps its total"),
    ],
)
def test_reads_must_fit_one_order_that_respects_real_time(reads: list[BankOperation], expected: str) -> None:
    assert verdict((DEBITED, CREDITED), transfer(), *reads) == expected


def test_write_skew_is_a_cycle_even_if_no_outcome_is_known() -> None:
    writes = [BankOperation(name, 1, {0: EMPTY, 1: EMPTY}, {account: 0}) for account, name in enumerate("ab")]

    assert verdict((AccountState(1, (("a", 0),)), AccountState(1, (("b", 0),))), *writes) == CYCLE
