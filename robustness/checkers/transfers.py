"""Transfer checker: money that moves between accounts in different shards is conserved, and moves exactly once.

A transfer stores a receipt in the same transaction, which tells whether one of unknown outcome committed.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from robustness.checkers import Verdict, verdict
from robustness.history import Audit, Transaction, Transfer

AUDITS = "audits"
TRANSFERS = "transfers"


def check_audits(transactions: Iterable[Transaction], opening: Mapping[str, int]) -> Verdict:
    """Every successful audit must find the sum of the opening balances. `checked` counts those audits."""
    total = sum(opening.values())
    audits = [(each, step) for each in transactions if each.ok for step in each.steps if isinstance(step, Audit)]
    problems = [
        f"{each.method} (client {each.client}, invoked {each.invoked}) found a sum of {sum(audit.balances)}, "
        f"not {total}: {list(audit.balances)}"
        for each, audit in audits
        if sum(audit.balances) != total
    ]
    return verdict(AUDITS, problems, len(audits))


def check_transfers(
    transactions: Iterable[Transaction], opening: Mapping[str, int], final: Mapping[str, int], receipts: Collection[str]
) -> Verdict:
    """Check the balances and the names of the receipts at the end. `checked` counts acknowledged transfers.

    Rules: every acknowledged transfer has a receipt, and no refused one; each balance follows exactly from the
    acknowledged transfers and the unknown ones with a receipt.
    """
    transfers = [(each, step) for each in transactions for step in each.steps if isinstance(step, Transfer)]
    unclaimed = set(receipts)
    expected = dict(opening)
    problems = []
    for each, transfer in transfers:
        has_receipt = transfer.name in unclaimed
        unclaimed.discard(transfer.name)
        if each.ok and not has_receipt:
            problems.append(f"{each.method} {transfer.name} was acknowledged, but has no receipt")
        elif each.outcome == "refused" and has_receipt:
            problems.append(f"{each.method} {transfer.name} was refused ({each.code}), but has a receipt")
        if each.ok or has_receipt:
            expected[transfer.source] -= transfer.amount
            expected[transfer.target] += transfer.amount
    problems += [f"the receipt {name} belongs to no transfer" for name in sorted(unclaimed)]
    problems += [
        f"account {account} ends with {final.get(account)}, but its transfers make {expected.get(account)}"
        for account in sorted(expected.keys() | final.keys())
        if final.get(account) != expected.get(account)
    ]
    return verdict(TRANSFERS, problems, sum(each.ok for each, _ in transfers))
