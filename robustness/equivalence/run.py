"""Sends every form of some random statements to real nodes, and collects their differences."""

from __future__ import annotations

import contextlib
import itertools
import tempfile
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from http import HTTPStatus
from pathlib import Path
from random import Random
from typing import Final

from robustness.checkers import logs
from robustness.equivalence.differences import Difference, Outcome, compare
from robustness.equivalence.rewrites import TRANSACTION, WRITING_SCRIPT, Form, forms_of, rewritten
from robustness.equivalence.schemas import MODEL_COLLECTIONS, OWN_COLLECTIONS
from robustness.equivalence.statements import FAMILIES, MODEL_FAMILIES, Statement
from robustness.model_based import nodes as cluster
from robustness.model_based.client import Request, entity_path
from robustness.model_based.coverage import Coverage
from robustness.model_based.data import Collection
from robustness.model_based.model.values import Document
from robustness.model_based.oracle import shown
from robustness.model_based.session import Session
from robustness.model_based.writes import put_many
from robustness.placement import Placement
from tools import tree
from tools.cluster.state import ClusterError

_COSTS: Final = ("documents", "shards")
_BATCH: Final = 500


@dataclass
class Report:
    """The result of a seed."""

    seed: int
    forms: int = 0
    differences: list[Difference] = field(default_factory=list)
    justified: Counter[str] = field(default_factory=Counter)
    """The number of other differences, by their reason."""

    def add(self, difference: Difference) -> None:
        """Record a difference, or count it if it is justified."""
        if reason := difference.reason:
            self.justified[reason] += 1
        else:
            self.differences.append(difference)

    def __str__(self) -> str:
        summary = f"seed {self.seed}: {self.forms} forms, {len(self.differences)} differences"
        justified = [f"  {count} more, because {reason}" for reason, count in self.justified.items()]
        return "\n".join([*map(str, self.differences), summary, *justified])


class EquivalenceTester:
    """Runs statements on data that is the same for all seeds, and undoes their writes."""

    def __init__(self, session: Session, nodes: cluster.Nodes) -> None:
        self._nodes = nodes
        self._session = session
        self._numbers = itertools.count()
        self._filled: dict[str, Collection] = {}

    def run(self, seed: int, families: Sequence[str], *, has_outage: bool = False) -> Report:
        """Compare the forms of one statement of each family. It does not depend on the other families.

        `has_outage`: on five nodes, a shard that the colocated namespace does not need is down meanwhile.
        """
        self._fill(MODEL_COLLECTIONS if MODEL_FAMILIES.keys() & families else ())
        statements = {name: FAMILIES[name](self._session.database, Random(f"{seed} {name}")) for name in families}
        texts = str([rewritten(one, WRITING_SCRIPT) for one in statements.values()])
        self._fill([one for one in OWN_COLLECTIONS if one.name in texts])
        report = Report(seed)
        all_nodes = contextlib.nullcontext(list(range(len(self._nodes.all))))
        with self._nodes.without_another_shard() if has_outage else all_nodes as numbers:
            for family, statement in statements.items():
                self._session.node = (random := Random(f"{family} {seed}")).choice(numbers)
                for difference in self._differences(family, statement, random, report):
                    report.add(difference)
        return report

    def _fill(self, collections: Sequence[Collection]) -> None:
        session = self._session
        for collection in [one for one in collections if one.name not in self._filled]:
            session.create(collection)
            for index in collection.indexes:
                session.create_index(collection, index)
            session.wait_for_indexes(collection)
            documents = list(collection.filling(Random(collection.name)).items())
            for start in range(0, len(documents), _BATCH):
                session.write(put_many(collection, documents[start : start + _BATCH]))
            self._filled[collection.name] = collection

    def _differences(self, family: str, statement: Statement, random: Random, report: Report) -> Iterator[Difference]:
        original: Outcome | None = None
        for form in (rewritten(statement), *forms_of(statement, random)):
            found = self._outcome(statement, form)
            original = original or found
            report.forms += 1
            differences = list(compare(family, form, found, original))
            if any(one.aspect in _COSTS and not one.reason for one in differences):
                # Costs also depend on caches and on whether a time slice has sufficed, so they must differ twice.
                original = self._outcome(statement, rewritten(statement))
                yield from [one for one in differences if one.aspect not in _COSTS]
                yield from compare(family, rewritten(statement), original, original)
                differences = list(compare(family, form, self._outcome(statement, form), original))
            yield from differences

    def _outcome(self, statement: Statement, form: Form) -> Outcome:
        response = self._session.retry(form.request(next(self._numbers)))
        if response.status != HTTPStatus.OK:
            return Outcome(error=shown(response.body))
        page, rows = response.body, response.body["results"]
        while page.get("cursor"):
            page = self._session.demand(Request("POST", f"/query/cursor/{page['cursor']}", {})).body
            rows += page["results"]
        stats = page["extra"]["stats"]
        wrong_writes = "" if TRANSACTION in form.rewrites else self._check_and_undo(statement.writes)
        return Outcome(
            "it wrote in parts" if stats.get("writes_in_parts") else "",
            statement.expected.discrepancy(rows) or wrong_writes,
            stats["documents_scanned"] + stats["documents_looked_up"],
            stats["routing"]["shards"] if self._nodes.all[1:] else 0,  # one node reads all shards in a single view
        )

    def _check_and_undo(self, writes: Mapping[str, Document | None]) -> str:
        """Restore some documents, and describe those that were not as expected."""
        session, wrong = self._session, []
        for identifier, expected in writes.items():
            name, _, key = identifier.partition("/")
            path = entity_path(self._filled[name], key)
            response = session.demand(Request("GET", path), HTTPStatus.OK, HTTPStatus.NOT_FOUND)
            if (found := None if response.code else response.body) != expected:
                wrong.append(f"{identifier} is {found} instead of {expected}")
            if found != (before := session.database.stored(name, key)):
                undo = Request("DELETE" if before is None else "PUT", path, before)
                session.demand(undo, HTTPStatus.OK, HTTPStatus.CREATED, HTTPStatus.NO_CONTENT)
        return "; ".join(wrong)


@contextlib.contextmanager
def started(
    count: int = 1, placement: Placement = "hashed", program: Path | None = None
) -> Iterator[EquivalenceTester]:
    """Form a cluster of this tree's server or another; raises `ClusterError`, also if a node logs an error."""
    tree.CACHE.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="equivalence-", dir=tree.CACHE) as name:
        coverage, server = Coverage(Path(name), count, placement), program or tree.VENV / "bin" / "themis-server"
        with cluster.started(Path(name) / "cluster", count, server.absolute(), coverage, {}, placement) as nodes:
            yield EquivalenceTester(Session(nodes, coverage, (*OWN_COLLECTIONS, *MODEL_COLLECTIONS)), nodes)
            if errors := logs.check(nodes.logs(), ()).problems:
                raise ClusterError("\n".join(["the nodes have logged errors:", *errors]))
