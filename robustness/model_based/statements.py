"""Writes whose rows or steps depend on each other. With low thresholds the statements exceed one transaction."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import Final

from robustness.model_based.client import Request
from robustness.model_based.model.constraints import UNIQUE
from robustness.model_based.model.draft import Edits
from robustness.model_based.model.values import Document, merged
from robustness.model_based.related import ORDERS, USERS, fresh
from robustness.model_based.transactions import TRANSACTIONS, Transactions, operation_of
from robustness.model_based.writes import Write

_ROWS: Final = (4, 10, 14)
_REPLACE: Final = 'OPTIONS {overwriteMode: "replace"}'


class Statements(Transactions):
    """Adds those kinds, for the related collections."""

    def kinds(self) -> Mapping[str, Callable[[], Write]]:
        """Return the builder of each kind of write, by name; only one of them may be called."""
        kinds = (self.aql_move, self.aql_purge, self.aql_shift, self.aql_tree, self.aql_edits, self.aql_failing_late)
        return {**super().kinds(), **{kind.__name__: kind for kind in kinds}}

    def aql_move(self) -> Write:
        """Each row leaves its collection for another, where it may meet a unique index."""
        target, keys = USERS if self._collection is ORDERS else ORDERS, self._existing()
        new_keys = map(target.key, self._random.sample(range(target.size), len(keys)))
        moves = {key: [new, fresh(self._random)] for key, new in zip(keys, new_keys, strict=True)}
        rows: list[Edits] = [
            {f"{self._name}/{key}": None, f"{target.name}/{new}": {"code": code, "email": self._email(key)}}
            for key, (new, code) in moves.items()
        ]
        move = f"{self._build.parameter(moves).text}[d._key]"
        insert = f"INSERT {{_key: {move}[0], code: {move}[1], email: OLD.email}} INTO {target.name} {_REPLACE}"
        return self._of_rows(f"{self._loop(keys)} REMOVE d IN {self._name} {insert}", rows)

    def aql_purge(self) -> Write:
        """REMOVE of parents together with some of their children, all of which it must return."""
        keys = self._existing()
        for key in keys:
            self._change(key, None)
        return self._aql(f"{self._loop(keys)} REMOVE d IN {self._name} RETURN OLD._key", keys)

    def aql_shift(self) -> Write:
        """Each row takes the unique value of another; the last takes a new one, the first's, or one that is kept."""
        keys = self._existing()
        values = [self._email(key) for key in keys]
        last = self._random.choice([fresh(self._random), *values[:2]])
        taken = dict(zip(keys, [*values[1:], last], strict=False))
        for key, value in taken.items():
            self._change(key, (self._current(key) or {}) | {"email": value})
        update = f"UPDATE d WITH {{email: {self._build.parameter(taken).text}[d._key]}} IN {self._name}"
        return self._aql(f"{self._loop(keys)} {update} OPTIONS {{mergeObjects: false}}")

    def aql_tree(self) -> Write:
        """INSERT of users that refer to each other, in any order. The boss of the first may be missing."""
        random = self._random
        keys = list(map(USERS.key, random.sample(range(USERS.size), random.choice(_ROWS))))
        bosses = [random.choice(keys[:at] or [None, USERS.any_key(random)]) for at in range(len(keys))]
        users = [(key, {"boss": boss, "code": fresh(random)}) for key, boss in zip(keys, bosses, strict=True)]
        random.shuffle(users)
        given = self._build.parameter([{"_key": key, **user} for key, user in users]).text
        return self._of_rows(f"FOR x IN {given} INSERT x INTO users {_REPLACE}", [{f"users/{k}": v} for k, v in users])

    def aql_edits(self) -> Write:
        """Several UPDATEs of each document, of which `ignoreErrors` skips only those that violate a constraint.

        Constraints hold at the commit, so no later row may remove the reason for a violation.
        """
        keys, given, errors, settled = self._existing(), [], [], set[str]()
        for key in self._random.sample(keys * 2, 2 * len(keys)):
            patch = {"n": self._collection.value(self._random, "n")}
            if key not in settled:
                patch = self._random.choice((self._some_attributes(), {"email": self._email(keys[0])}, patch))
            new = merged(self._current(key) or {}, patch, keep_null=True)
            given.append({"_key": key, **patch})
            if violations := self._draft.commit({f"{self._name}/{key}": new}):
                errors.append(min(one.code for one in violations))
                settled |= {key, *[one.other for one in violations if one.code == UNIQUE]}
            else:
                self._changes.append((key, new))
        update = f"UPDATE x IN {self._name} OPTIONS {{ignoreErrors: true}} RETURN NEW._key"
        write = self._aql(f"FOR x IN {self._build.parameter(given).text} {update}", [key for key, _ in self._changes])
        return replace(write, errors=errors)

    def aql_failing_late(self) -> Write:
        """UPDATE that fails in its last row; the error must say how many rows stay written."""
        keys, value = self._existing(), self._random.getrandbits(30)
        for key in keys:
            self._change(key, (self._current(key) or {}) | {"n": value})
        given = self._build.parameter([*keys, None]).text
        return self._failing(f"FOR k IN {given} UPDATE k || FAIL('late') WITH {{n: {value}}} IN {self._name}")

    def sequential_transaction(self) -> Write:
        """Steps on a few documents, each of which succeeds by itself after those before it."""
        random, operations, steps = self._random, [], list[Edits]()
        chosen = [(one, one.any_key(random)) for one in (USERS, USERS, *random.choices(self._others, k=2))]
        for collection, key in random.choices(chosen, k=12):
            old, op = self._draft.get(f"{collection.name}/{key}"), random.choice(("put", "put", "patch", "delete"))
            given: Document = collection.some_attributes(random) if op == "patch" else collection.document(random, key)
            new = {"put": given, "patch": merged(old or {}, given, keep_null=False), "delete": None}[op]
            step = {f"{collection.name}/{key}": new}
            if (op != "patch" or old is not None) and not self._draft.commit(step):
                operations.append(operation_of(op, collection, key, given))
                steps.append(step)
        request = Request("POST", TRANSACTIONS, {"mode": "sequential", "operations": operations})
        return self.with_key(Write(self._collection, request, [], steps=steps, kind="sequential_transaction"))

    def _existing(self) -> list[str]:
        keys = sorted(self._build.database.documents(self._name))
        return self._random.sample(keys, min(self._random.choice(_ROWS), len(keys)))

    def _email(self, key: str) -> object:
        return (self._current(key) or {}).get("email")

    def _loop(self, keys: Sequence[str]) -> str:
        """Return a FOR over some documents: by key, by a scan, or sorted."""
        given = self._build.parameter(list(keys)).text
        found = (f"d._key IN {given}", f"POSITION({given}, d._key)", f"d._key IN {given} SORT d.n")
        return f"FOR d IN {self._name} FILTER {self._random.choice(found)}"

    def _of_rows(self, text: str, rows: Sequence[Edits]) -> Write:
        edits = {identifier: document for row in rows for identifier, document in row.items()}
        return replace(self._aql(text), further=edits, source_rows=rows)
