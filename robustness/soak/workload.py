"""The soak's clients: transfers, documents, queries and a change feed, on a fixed set of keys."""

from __future__ import annotations

import random
import threading
import time
from collections import Counter
from collections.abc import Callable
from typing import Any, Final

import themis
from robustness.checkers import Verdict, verdict
from tools.waiting import wait_for

_ACCOUNTS: Final = 200
_BALANCE: Final = 1000
_NOTES: Final = 3000
_TOPICS: Final = 300
_FAILED_SHARE_MAX: Final = 0.02
_FEED_TIMEOUT_S: Final = 60.0
_TRANSIENT: Final = (
    themis.TransportError,
    themis.TimeoutError,
    themis.Unavailable,
    themis.OutcomeUnknown,
    themis.TransactionConflict,
)


class SoakWorkload:
    """Sends the requests, and checks their results. `send` and `follow` each take a thread."""

    def __init__(self, db: themis.ThemisClient, seed: int) -> None:
        self._db = db
        self._random = random.Random(seed)
        self._notes = db.collection("notes")
        self._expected: dict[str, Any] = {f"n{number}": self._note() for number in range(_NOTES)}
        """Each note, or None after its deletion. A key is missing while the outcome of its write is unknown."""
        self._mirror: dict[str | None, int] = {}
        """The balances according to the feed."""
        self._problems: list[str] = []
        self._operations: dict[str, tuple[Callable[[], None], int]] = {
            "reads": (self._read, 40),
            "writes": (self._write, 30),
            "transfers": (self._transfer, 22),
            "queries": (self._query, 5),
            "audits": (self._audit, 3),
        }
        self.counts = Counter[str]()
        db.create_collection("accounts", "document", change_images=True)
        db.collection("accounts").put_many({f"a{number}": {"balance": _BALANCE} for number in range(_ACCOUNTS)})
        self._notes.put_many(self._expected)
        db.create_index("notes", ["topic"])

    def send(self, rate_per_s: float, stop: threading.Event) -> None:
        """Run operations at up to the given rate."""
        names, weights = list(self._operations), [weight for _, weight in self._operations.values()]
        due_s = time.monotonic()
        while not stop.wait(due_s - time.monotonic()):
            due_s = max(due_s + 1 / rate_per_s, time.monotonic())
            (name,) = self._random.choices(names, weights)
            try:
                self._operations[name][0]()
                self.counts[name] += 1
            except _TRANSIENT:
                self.counts["failed"] += 1
            except themis.ThemisError as error:
                self._problems.append(f"{name}: {error!r}")

    def follow(self) -> None:
        """Mirror the accounts through one feed, until the client is closed."""
        try:
            for change in self._db.changes("accounts", since="start", timeout=_FEED_TIMEOUT_S):
                balance = (change.document or {})["balance"]
                if change.before is not None and change.before["balance"] != self._mirror.get(change.key):
                    self._problems.append(f"the feed skipped or repeated a revision of {change.key}")
                self._mirror[change.key] = balance
                self.counts["changes"] += 1
        except themis.ThemisError as error:
            self._problems.append(f"the feed ended: {error!r}")

    def check(self) -> Verdict:
        """Judge the run and the final data, after `send` has returned."""
        self._audit()
        problems, balances = self._problems, "FOR a IN accounts RETURN [a._key, a.balance]"
        try:
            wait_for(lambda: self._mirror == dict(self._db.query(balances)), "the feed's copy", _FEED_TIMEOUT_S, 1)
        except TimeoutError:
            problems.append("the feed's copy differs from the accounts")
        stored = zip(self._expected.items(), self._db.batch_get("document", "notes", list(self._expected)), strict=True)
        problems += [f"{key} differs from its last write" for (key, note), found in stored if found != note]
        problems += [f"no {name} succeeded" for name in self._operations if not self.counts[name]]
        succeeded = sum(self.counts[name] for name in self._operations)
        if self.counts["failed"] > succeeded * _FAILED_SHARE_MAX:
            problems.append(f"{self.counts['failed']} operations failed, and {succeeded} succeeded")
        return verdict("clients", list(problems), succeeded)

    def _note(self) -> dict[str, Any]:
        return {"topic": self._random.randrange(_TOPICS), "text": self._random.randbytes(500).hex()}

    def _read(self) -> None:
        key = f"n{self._random.randrange(_NOTES)}"
        found = self._db.get("document", "notes", key)
        if found != self._expected.get(key, found):
            self._problems.append(f"a read of {key} missed its last write")

    def _write(self) -> None:
        key, note = f"n{self._random.randrange(_NOTES)}", self._note() if self._random.randrange(10) else None
        self._expected.pop(key, None)
        if note is None:
            self._notes.delete(key)
        else:
            self._notes.put(key, note)
        self._expected[key] = note

    def _query(self) -> None:
        topic = self._random.randrange(_TOPICS)
        found = self._db.query("FOR n IN notes FILTER n.topic == @topic RETURN n._key", topic=topic)
        expected = {key for key, note in self._expected.items() if note and note["topic"] == topic}
        if self._expected.keys() & found != expected:
            self._problems.append(f"the notes of topic {topic} are {sorted(found)} instead of {sorted(expected)}")

    def _transfer(self) -> None:
        keys = [f"a{number}" for number in self._random.sample(range(_ACCOUNTS), 2)]

        def transfer(tx: themis.DatabaseTransaction) -> None:
            accounts = tx.collection("accounts")
            for key, account, amount in zip(keys, accounts.get_many(keys), (-1, 1), strict=True):
                accounts.put(key, {"balance": (account or {})["balance"] + amount})

        self._db.run_transaction(transfer)

    def _audit(self) -> None:
        total = self._db.run_transaction(lambda tx: sum(tx.query("FOR a IN accounts RETURN a.balance")), read_only=True)
        if total != _ACCOUNTS * _BALANCE:
            self._problems.append(f"the balances add up to {total} instead of {_ACCOUNTS * _BALANCE}")
