"""Evaluates the filters that another node has pushed down: the `Selection` of a probe, or a search's predicate."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from random import Random
from typing import Any, Final, cast

from themis_server.query.documents.decoding import DocumentReader
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.optimizer import READ_USED_ATTRIBUTES
from themis_server.query.planning import Statement, plan_query
from themis_server.query.run import Run
from themis_server.query.scatter.probes import Selection
from themis_server.query.scatter.search_predicates import STRICT, SentPredicate
from themis_server.query.store import Collection, Comparisons, Predicate, Store
from themis_server.storage import exact_json
from themis_server.storage.pages import Pair

_RULES: Final = ("-all", f"+{READ_USED_ATTRIBUTES}", "+sort-for-limit")
_UNUSED_RANDOM: Final = Random(0)
_decode_params: Final = exact_json.decoder(list[Any])


class _Candidates:
    """As much of a `Store` as a selection uses: one collection, which has only the given documents."""

    fragment_count = 1
    has_all_data = True

    def __init__(self, namespace: str, pairs: Sequence[Pair]) -> None:
        self.namespace = namespace
        self._pairs = pairs

    def collection(self, name: str) -> Collection:
        return Collection(1, name, self.namespace, "document")

    def count(self, collection: Collection) -> int:
        return len(self._pairs)

    def scan(self, collection: Collection) -> Iterator[Sequence[Pair]]:
        yield self._pairs


def select(selection: Selection, pairs: Sequence[Pair], on_planned: Callable[[], None]) -> list[bool]:
    """Return whether each document is selected. They must be in scan order, which breaks ties.

    Raises:
        QueryError, NeedsWorker: the coordinator must see all the documents, if only to give the same warning.
    """
    params = {f"p{at}": value for at, value in enumerate(_decode_params(selection.params))}
    params["@c"] = selection.collection
    store = cast(Store, _Candidates(selection.namespace, pairs))
    run = Run(store, now_ms=0, random=_UNUSED_RANDOM, fails_on_warning=True, checks_encodings=True)
    plan = plan_query(Statement(selection.text, params, rules=_RULES, is_inline=True, is_from_plan=True), run)
    if not plan.can_inline:
        raise NeedsWorker
    on_planned()
    selected = set(plan.program(run, params))
    return [DocumentReader.key(uuid, stored) in selected for uuid, stored in pairs]


def compile_predicate(sent: SentPredicate, namespace: str) -> Predicate:
    """Return the test of a value. Like every predicate of a row mask, it never warns."""
    values, operands = _decode_params(sent.values.encode())
    params = {f"p{at}": value for at, value in enumerate(values)}
    run = Run(cast(Store, _Candidates(namespace, ())), now_ms=0, random=_UNUSED_RANDOM, checks_encodings=True)
    program = plan_query(
        Statement(sent.text, {**params, "values": [None]}, rules=_RULES, is_from_plan=True), run
    ).program
    run.rejects_mismatch = sent.text.startswith(STRICT)

    def test(value: Any) -> bool:
        return any(program(run, {**params, "values": [value]}))

    return test if operands is None else Comparisons(test, operands)
