"""Scripts: statements on a few related documents, between which the script reads what it has done so far."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from http import HTTPStatus
from typing import Any, Final

from robustness.model_based.client import Request
from robustness.model_based.data import Collection
from robustness.model_based.model.draft import Edits
from robustness.model_based.model.values import Document, merged
from robustness.model_based.oracle import Rows
from robustness.model_based.related import USERS
from robustness.model_based.transactions import Transactions
from robustness.model_based.writes import Write

_SCRIPT: Final = "/transactions/script"


class Scripts(Transactions):
    """Builds a script. It is not among the `kinds`, whose number decides what a seed does."""

    def script(self) -> Write:
        """Statements that each succeed after those before them, and an assertion that may undo them all."""
        random, statements, steps, seen = self._random, [], list[Edits](), dict[str, Any]()
        chosen = [(one, one.any_key(random)) for one in (USERS, USERS, *random.choices(self._others, k=2))]
        for collection, key in random.choices(chosen, k=random.choice((2, 5, 12))):
            text, new = self._statement(collection, key)
            step = {f"{collection.name}/{key}": new}
            changed = self._draft.with_cascades(step)
            if len(self._draft.edits | changed) > self._build.database.writes_max or self._draft.commit(step):
                continue
            name = f"seen{len(steps)}"
            read, seen[name] = self._read(list(changed))
            statements += [text, f"LET {name} = {read}"]
            steps.append(step)
        holds = random.random() < 0.85
        statements += [f"ASSERT({self._build.parameter(holds).text}, 'undone')", f"RETURN {{{', '.join(seen)}}}"]
        request = Request("POST", _SCRIPT, self._build.body(";\n".join(statements)))
        write = Write(self._collection, request, [], expected=Rows([[seen]]), steps=steps, kind="script")
        if not holds:
            write = replace(write, steps=(), status=HTTPStatus.BAD_REQUEST, errors=["query_failed"])
        return self.with_key(write) if random.random() < 0.7 else write

    def _statement(self, collection: Collection, key: str) -> tuple[str, Document | None]:
        """Return a write of a document, and what it leaves."""
        random, name, parameter = self._random, collection.name, self._build.parameter
        old, given = self._draft.get(f"{name}/{key}"), parameter(key).text
        document, patch = collection.document(random, key), collection.some_attributes(random)
        whole, change = parameter({"_key": key, **document}).text, parameter(patch).text
        upsert = f"UPSERT {{_key: {given}}} INSERT {whole} UPDATE {change} IN {name}"
        if old is None:
            return random.choice((f"INSERT {whole} INTO {name}", upsert)), document
        updated = merged(old, patch, keep_null=True)
        choices = [
            (upsert, updated),
            (f"UPDATE {given} WITH {change} IN {name}", updated),
            (f"REPLACE {whole} IN {name}", document),
            (f"REMOVE {given} IN {name}", None),
            (f"FOR d IN {name} FILTER POSITION([{given}], d._key) REMOVE d IN {name}", None),
        ]
        return random.choice(choices)

    def _read(self, changed: Sequence[str]) -> tuple[str, Any]:
        """Return a lookup or a count that a statement or its cascades have changed, and its value."""
        identifier = self._random.choice(changed)
        if self._random.random() < 0.6:
            found = f"DOCUMENT({self._build.parameter(identifier).text})"
            return f"{found} && UNSET({found}, '_key', '_id', '_rev')", self._draft.get(identifier)
        name = identifier.partition("/")[0]
        count = self._random.choice((f"LENGTH({name})", f"SUM(FOR d IN {name} RETURN 1)"))
        return count, self._draft.count(name)
