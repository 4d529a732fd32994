"""The allowed outcomes of a write that exceeds a small transaction. Only one in batches has partial results."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from robustness.model_based.builder import AQL
from robustness.model_based.model.database import Database
from robustness.model_based.model.draft import Draft, Edits
from robustness.model_based.model.values import identity
from robustness.model_based.writes import Prediction, Write


class OversizedWrite:
    """Checks such a write against the state before it."""

    def __init__(self, database: Database, write: Write, prediction: Prediction) -> None:
        self._database = database
        self._write = write
        self.in_batches = write.request.path == AQL and "options" in write.request.body
        self._final = Draft(database).with_cascades({key: new for row in write.source_rows for key, new in row.items()})
        self._final |= prediction.edits or Draft(database).with_cascades(write.transactions[0])
        self.ids = list(self._final)
        """All documents that it may change."""

    @property
    def applies(self) -> bool:
        """Whether the write is that large. Rows that `ignoreErrors` skips count at first."""
        return len(self.ids) + len(self._write.errors) > self._database.writes_max

    @property
    def may_be_refused(self) -> bool:
        """False for a plain delete, which becomes a job, and for a statement, which becomes a large transaction."""
        return self._write.request.method != "DELETE" and self._write.request.path != AQL

    def discrepancy(self, found: Edits, problem: Mapping[str, Any] | None) -> str | None:
        """Say what is wrong with the documents after an error; `problem` is None if the outcome is unknown."""
        draft, rows = Draft(self._database), self._write.source_rows
        changed = {one for one in found if identity(found[one]) != identity(draft.get(one))}
        if not self.in_batches:
            is_complete = problem is None and all(identity(found[one]) == identity(self._final[one]) for one in found)
            if changed and not is_complete:
                return f"the write is atomic, but has changed {sorted(changed)} and failed or left the rest"
            return None if problem is None else self._wrong_report(problem, {})
        done = {
            one: new
            for row in rows
            for one, new in row.items()
            if one in changed and identity(found[one]) in (identity(new), identity(self._final[one]))
        }
        for row in rows:
            lacking = [one for one, new in row.items() if one not in done and identity(new) != identity(found[one])]
            if lacking and not done.keys().isdisjoint(row):
                return f"of the writes of one source row, {sorted(done.keys() & row)} were made and {lacking} not"
        if violations := draft.commit(done):
            return f"the rows that were written violate {min(violations).constraint}"
        if wrong := [one for one in found if identity(found[one]) != identity(draft.get(one))]:
            return f"no source row explains the state of {wrong}"
        return None if problem is None else self._wrong_report(problem, done)

    def _wrong_report(self, problem: Mapping[str, Any], done: Edits) -> str | None:
        if done and problem["code"] == "transaction_too_large":
            return "the write was refused after its first part"
        if done and "nothing was written" in problem["detail"]:
            return f"the error says that nothing was written, but {sorted(done)} were"
        before, writes = Draft(self._database), [edit for row in self._write.source_rows for edit in row.items()]
        invisible = {one for one, new in writes if identity(new) == identity(before.get(one))}
        most = sum(one in done or one in invisible for one, _ in writes)
        if not len(done) <= problem.get("writes_executed", 0) <= most:
            return f"writes_executed is wrong: {sorted(done)} were written"
        return None
