"""A bank with one entity per account: transfers between shards, and audits that read all accounts."""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Mapping
from typing import Any, Final

from robustness.history import Audit, Step, Transfer
from robustness.workloads.transactions import Method, TransactionClient
from themis import AsyncDatabaseTransaction, AsyncThemisClient

_OPENING_BALANCE: Final = 1000
_AMOUNT_MAX: Final = 100
_WHOLE_LEVELS: Final = ("strong", "strong", "snapshot")
_TRANSFER: Final = """
    LET moved = (
        FOR account IN @@accounts
            FILTER account._key IN [@source, @target]
            LET change = account._key == @source ? -@amount : @amount
            UPDATE account WITH {balance: account.balance + change} IN @@accounts
    )
    INSERT {_key: @name, amount: @amount} INTO @@receipts
"""
_AUDITS: Final = (
    "FOR account IN @@accounts RETURN account.balance",
    "FOR account IN @@accounts COLLECT AGGREGATE total = SUM(account.balance) RETURN total",
)


class BankWorkload:
    """The methods of the bank's clients, by their names in the history."""

    def __init__(self, accounts: str, receipts: str, keys: Iterable[str]) -> None:
        """Use two collections, and these keys for the accounts."""
        self._accounts = accounts
        self._receipts = receipts
        self._numbers = itertools.count(1)
        self.opening = dict.fromkeys(keys, _OPENING_BALANCE)
        self.transfers: Mapping[str, Method] = {
            "transfer by transaction": self._transfer_by_transaction,
            "transfer by AQL": self._transfer_by_query,
        }
        self.audits: Mapping[str, Method] = {
            "audit by transaction": self._audit_by_transaction,
            "audit by snapshot query": self._audit_by_query,
            "audit by snapshot batch": self._audit_by_batch,
        }

    async def open(self, db: AsyncThemisClient) -> None:
        """Create the accounts."""
        documents = {key: {"balance": balance} for key, balance in self.opening.items()}
        await db.collection(self._accounts).put_many(documents)

    def _draw(self, client: TransactionClient, steps: list[Step]) -> Transfer:
        source, target = client.rng.sample(list(self.opening), 2)
        transfer = Transfer(f"t{next(self._numbers)}", source, target, client.rng.randint(1, _AMOUNT_MAX))
        steps.append(transfer)
        return transfer

    async def _transfer_by_transaction(self, client: TransactionClient, steps: list[Step]) -> None:
        transfer = self._draw(client, steps)

        async def move(tx: AsyncDatabaseTransaction) -> None:
            accounts = tx.collection(self._accounts)
            for key, change in ((transfer.source, -transfer.amount), (transfer.target, transfer.amount)):
                await accounts.patch(key, {"balance": _balance(await accounts.get(key)) + change})
            # Unconditional, so that a transfer that is applied twice shows in the balances.
            await tx.collection(self._receipts).put(transfer.name, {"amount": transfer.amount})

        await client.db.run_transaction(move)

    async def _transfer_by_query(self, client: TransactionClient, steps: list[Step]) -> None:
        transfer = self._draw(client, steps)
        params = {
            "name": transfer.name,
            "source": transfer.source,
            "target": transfer.target,
            "amount": transfer.amount,
        }
        await client.write_by_query(_TRANSFER, {"@accounts": self._accounts, "@receipts": self._receipts, **params})

    async def _audit_by_transaction(self, client: TransactionClient, steps: list[Step]) -> None:
        async def read(tx: AsyncDatabaseTransaction) -> Audit:
            return Audit(tuple(map(_balance, await tx.collection(self._accounts).get_many(list(self.opening)))))

        # With retries, because a single attempt conflicts with any transfer.
        steps.append(await client.db.run_transaction(read))

    async def _audit_by_query(self, client: TransactionClient, steps: list[Step]) -> None:
        db = client.db.with_options(consistency=client.rng.choice(_WHOLE_LEVELS))
        steps.append(Audit(tuple(await db.query(client.rng.choice(_AUDITS), {"@accounts": self._accounts}))))

    async def _audit_by_batch(self, client: TransactionClient, steps: list[Step]) -> None:
        db = client.db.with_options(consistency=client.rng.choice(_WHOLE_LEVELS))
        steps.append(Audit(tuple(map(_balance, await db.collection(self._accounts).get_many(list(self.opening))))))


def _balance(account: Mapping[str, Any] | None) -> int:
    if account is None:
        raise LookupError("an account was read as absent, although none is ever deleted")
    return int(account["balance"])
