"""The fast paths and caches that a run has to reach, and the evidence from the nodes that it has.

There are three kinds of evidence: a probe on a function of the server that has returned something (probes/), a counter
in `/metrics`, and the rules in the profile of a query that was judged.
A run must also have judged each of the `OUTCOMES`.
"""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Iterable, Mapping
from itertools import product
from pathlib import Path
from typing import Any, Final, Literal, NamedTuple

from robustness.model_based import thresholds
from robustness.placement import Placement
from tools import tree

Trait = Literal["hashed", "local", "split", "complete", "partial", "forwarded"]
"""A property of a run that some paths need; see `_traits`."""
_REPLICAS: Final = 3


def _traits(nodes: int, placement: Placement) -> Mapping[Trait, bool]:
    is_hashed = placement == "hashed"
    is_split, is_partial = is_hashed and nodes > 1, is_hashed and nodes > _REPLICAS
    return {
        "hashed": is_hashed,
        "local": not is_split,  # one node leads all shards of a query
        "split": is_split,
        "complete": not is_partial,  # the node of a query has replicas of them all
        "partial": is_partial,
        "forwarded": not is_hashed and nodes > 1,
    }


class FastPath(NamedTuple):
    """A path of the server.

    Attributes:
        evidence: The function, the metric or the rule that shows it.
        family: The family of queries that is run again while it was not reached.
        needs: In which runs it exists; None: in all.
    """

    name: str
    kind: Literal["probe", "metric", "rule"]
    evidence: str
    family: str
    needs: Trait | None = None


def _probe(name: str, function: str, family: str, needs: Trait | None = None) -> FastPath:
    return FastPath(name, "probe", f"themis_server.{function}", family, needs)


def _rule(name: str, family: str, needs: Trait | None = None) -> FastPath:
    return FastPath(f"rule {name}", "rule", name, family, needs)


PATHS: Final = (
    FastPath("inline execution", "metric", 'themis_queries_total{end="brief"}', "by_key"),
    FastPath("result cache", "metric", 'themis_queries_total{end="remembered"}', "grouping"),
    FastPath("entity cache", "metric", "themis_entity_cache_hits_total", "by_key"),
    _probe("inline key look-up", "coordinator.inline.store:InlineStore.fetch", "by_key", "local"),
    _probe("inline index look-up", "coordinator.inline.store:InlineStore.index_scan", "by_value", "local"),
    _probe("inline index look-up", "gateway.reads.read_session:ReadSession.may_read_local", "by_value", "complete"),
    _probe("inline top-k", "coordinator.inline.store:InlineStore.ordered_index_scan", "top_by_index", "local"),
    _probe("index look-up", "worker.reads.secondary_indexes:IndexReader.lookup", "by_index"),
    _probe("covering index", "worker.reads.secondary_indexes:IndexReader.lookup_covered", "covered"),
    _probe("top-k by index", "worker.reads.secondary_indexes:IndexReader.scan_ordered", "top_by_index"),
    _probe("hash join", "query.execution.hash_join:HashTable.__call__", "join"),
    _probe("column file", "worker.reads.columns:MergedColumns.batches", "columns"),
    _probe("distributed fragments", "query.execution.gather:gather_rows", "scan", "split"),
    _probe("query forwarding", "coordinator.forwarding:QueryForwarder._forward", "by_key", "forwarded"),
    _probe("inline scatter-gather", "coordinator.inline.scatter:evaluate_in_rounds", "by_value", "partial"),
    _probe("remote index read", "query.scatter.store:ScatterStore.index_scan", "by_index", "partial"),
    _probe("remote top-k", "shard.reads.probe_reader:ProbeReader._first", "top_by_index", "partial"),
    _probe("distributed search", "query.distributed.searches:ClusterSearch._batches", "best_texts", "partial"),
    _probe("edges by scan", "query.graph.edges:ScannedEdges.neighbors", "traversal"),
    _probe("edges by index", "query.graph.indexed_edges:IndexedEdges.neighbors", "traversal"),
    _probe("adjacency cache", "query.graph.cached_edges:CachedEdges.neighbors", "long_traversal", "complete"),
    _probe(
        "breadth-first search by arrays",
        "query.graph.search_operators:TraversalOperator._frontier_rows",
        "long_reachable",
        "complete",
    ),
    _probe("paths by arrays", "query.graph.path_arrays:PathArrays._extensions", "long_path_ends", "complete"),
    _probe("merged paths", "query.graph.merged_paths:MergedTraversal.across_rows", "path_ends"),
    _probe("visited vertices", "query.graph.search_operators:TraversalOperator._to_new_vertices", "path_ends"),
    _probe("vector file", "worker.search.neighbor_search:NeighborSearch.pages", "nearest"),
    _probe("inline vector search", "coordinator.inline.vectors:InlineVectorSearch.nearest", "nearest", "local"),
    _probe("inline vector_search", "coordinator.inline.store:InlineStore.vector_search", "vector_search", "local"),
    _probe("text file", "worker.search.text_operator:_Operator.run", "text_search"),
    _probe("text file, best first", "worker.search.text_operator:_Operator._first", "best_texts"),
    _probe("scores from postings", "worker.search.fulltext:MergedTextIndex.scores", "best_texts"),
    _probe("search mask on codes", "worker.search.match_columns:Column.passing", "search_page"),
    _probe("facets on codes", "worker.search.match_columns:MatchColumns.counted", "search_page"),
    _probe("search order on codes", "worker.search.match_columns:Column.ranks", "search_page"),
    _probe("projected vertices", "query.documents.scan:known_keys", "traversal"),
    _probe("geo index", "query.execution.geo_search:geo_radius_scan", "within_distance"),
    _probe("geo index, nearest first", "query.execution.geo_search:geo_nearest_scan", "nearest_places"),
    _probe("projection pushdown", "query.documents.decoding:FieldReader.scan", "scan"),
    _rule("ask-once", "uncorrelated"),
    _rule("choose-by-cost", "selective_join"),
    _rule("count-by-index", "count_by_index"),
    _rule("count-groups", "grouping"),
    _rule("project-groups", "grouping"),
    _rule("count-without-reading", "count"),
    _rule("distinct-by-index", "skip_scan"),
    _rule("evaluate-late", "late_let"),
    _rule("filter-before-joining", "join"),
    _rule("filter-early", "join_three"),
    _rule("first-by-index", "top_by_index"),
    _rule("follow-by-index", "traversal"),
    _rule("follow-matching-edges", "traversal"),
    _rule("join-by-value", "join"),
    _rule("largest-first", "join", "local"),
    _rule("look-up-by-index", "by_index"),
    _rule("look-up-by-key", "by_key"),
    _rule("look-up-by-place", "within_distance"),
    _rule("match-before-joining", "join"),
    _rule("merge-paths", "path_ends"),
    _rule("nearest-first", "nearest"),
    _rule("nearest-places-first", "nearest_places"),
    _rule("normalize", "by_either_index"),
    _rule("look-up-by-key-or-index", "by_either_index"),
    _rule("push-down-limits", "limited_subquery"),
    _rule("route-by-index", "by_value", "hashed"),
    _rule("run-at-the-data", "scan", "split"),
    _rule("search-by-words", "text_search"),
    _rule("search-once", "search_page"),
    _rule("sort-by-index", "all_by_index"),
    _rule("sort-for-limit", "top_by_index"),
    _rule("sort-without-constants", "running"),
)
OTHER_RULES: Final = frozenset({"change-by-key", "write-directly", "read-used-attributes"})
"""The first two apply only to writes. Profiles do not name the third; the probe of projection pushdown shows it."""

_PUTS: Final = (
    *("put", "patch", "batch_put", "transaction", "aql_insert", "aql_update", "aql_replace", "aql_upsert"),
    *("aql_by_key", "aql_statement", "aql_upsert_by_value"),
)
_DELETES: Final = ("delete", "batch_delete", "transaction", "aql_remove", "aql_statement")
WRITE_OUTCOMES: Final = (
    *product(_PUTS, ("done", "unique_violation", "foreign_key_violation")),
    *product(_DELETES, ("foreign_key_violation", "cascade", "set_null", "edge removal")),
    *product(["conditional_transaction"], ("done", "transaction_conflict", "entity_not_found")),
    ("delete", "cascade in one collection"),
    *product(("swap", "batch_of_family"), ["done"]),
)
"""The kinds of writes, each with an outcome that a run must cover."""
OUTCOMES: Final = (
    *dict.fromkeys(f"{kind}: {outcome}" for kind, outcome in WRITE_OUTCOMES),
    *("replay: /transactions", "replay: /query/aql", "replay: /batch/put", "replay: failure"),
    *("unique build: ready", "unique build: failed", "unique index dropped"),
    *("schema: valid", "schema: violated", "graph: valid", "graph: violated"),
    *("drop: done", "drop: required_by_constraint", "snapshot: query", "snapshot: cursor"),
    *("feed: put", "feed: delete", "feed: leave", "feed: position_expired"),
)
LARGE_OUTCOMES: Final = (
    *product(("aql_move", "aql_shift", "aql_edits"), ("done", "unique_violation")),
    *product(("aql_move", "aql_purge"), ("cascade", "cascade in one collection", "set_null", "foreign_key_violation")),
    *product(("aql_tree", "aql_edits"), ["foreign_key_violation"]),
    ("aql_tree", "done"),
    ("aql_failing_late", "query_failed"),
)
"""The outcomes of statements larger than one transaction that a run with low thresholds must cover."""

PLANTED_FAULTS: Final[Mapping[str, Mapping[str, Any]]] = {
    "stale-files": {"themis_server.storage.watch:WriteWatch.between": []},
    "incomplete-index": {"themis_server.worker.reads.secondary_indexes:IndexReader.lookup_keys": []},
}
"""Faults that the tester must find: functions of the server, with what they return instead."""
PLANTED_WRITE_FAULTS: Final[Mapping[str, Mapping[str, Any]]] = {
    "unclaimed-values": {"themis_server.gateway.transactions.unique.constraint:_Ledger.apply": []},
    "forgotten-children": {"themis_server.metadata.catalog.foreign_keys:ForeignKeys.referring_to": []},
    "applied-twice": {"themis_server.gateway.transactions.service:_identity": None},
    "silent-feed": {"themis_server.shard.reads.feed:_item": None},
    "moving-snapshot": {
        "themis_server.api.calls.consistency:level_of": 0,
        "themis_server.query.planning:reads_several": False,  # or a single node shows one state at any level
    },
}
"""Those that a run without the families of queries finds."""
PLANTED_LARGE_FAULTS: Final[Mapping[str, Mapping[str, Any]]] = {
    "streamed-moves": {"themis_server.query.executors.writes:WriteExecutor._has_independent_writes": True},
    "forgotten-parents": {"themis_server.gateway.transactions.large.references:DeferredReferences.record": None},
    "unordered-parts": {"themis_server.query.constraint_check.dependencies:Dependencies._order": None},
}
"""Those that only a run with low thresholds finds."""
PLANTED_SCRIPT_FAULTS: Final[Mapping[str, Mapping[str, Any]]] = {
    "late-script-cascades": {"themis_server.query.execution.script_cascades:ScriptCascades._apply": None},
}
"""Those that only a run with scripts finds."""
MODEL_FAULTS: Final = {**PLANTED_FAULTS, **PLANTED_WRITE_FAULTS, **PLANTED_LARGE_FAULTS, **PLANTED_SCRIPT_FAULTS}
PLANTED_RANGE_FAULTS: Final[Mapping[str, Mapping[str, Any]]] = {
    "no-range-validation": {"themis_server.indexes.secondary.range_reads:version_digest": 0},
    "no-range-locks": {"themis_server.statemachine.commands.read_checks:ReadChecks.range_locks": {}},
}
"""Those that need concurrent transactions, which the chaos suite `predicates` finds."""
PLANTED_TRAIT_FAULTS: Final[Mapping[str, Mapping[str, Any]]] = {
    "refilled-undo": {"themis_server.gateway.transactions.large.transaction:LargeTransaction.write_verbatim": None},
    "expired-undo": {"themis_server.undo.obstacles:Obstacles._expiring": ""},
    "exposing-revert": {"themis_server.undo.obstacles:describe_exposure": ""},
    "endless-disk": {"themis_server.storage.space:DiskSpace.is_low": False},
}
"""Those that show only where an action meets a trait."""
ALL_FAULTS: Final = {**MODEL_FAULTS, **PLANTED_RANGE_FAULTS, **PLANTED_TRAIT_FAULTS}


class Coverage:
    """Collects the evidence of one run."""

    def __init__(self, directory: Path, nodes: int, placement: Placement = "hashed") -> None:
        self._directory = directory
        self._hits = directory / "hits"
        self._paths = [path for path in PATHS if path.needs is None or _traits(nodes, placement)[path.needs]]
        self._seen: set[str] = set()

    def instrumented_server(
        self, planted: str | None, other: Path | None = None, *, low_thresholds: bool = False
    ) -> Path:
        """Write a program that runs this tree's server with the probes and a named fault, or another without them."""
        self._hits.touch()
        settings, program = self._directory / "probes.json", self._directory / "themis-server"
        probes = [path.evidence for path in PATHS if path.kind == "probe" and other is None]
        faults = ALL_FAULTS[planted] if planted else {}
        constants = thresholds.CONSTANTS if low_thresholds else {}
        content = {"hits": str(self._hits), "probes": probes, "faults": faults, "constants": constants}
        settings.write_text(json.dumps(content), encoding="utf-8")
        variables = (f"PYTHONPATH={Path(__file__).parent / 'probes'}", f"ROBUSTNESS_PROBES={settings}")
        command = shlex.join(
            ["env", *variables, str(other.absolute() if other else tree.VENV / "bin" / "themis-server")]
        )
        program.write_text(f'#!/bin/sh\nexec {command} "$@"\n', encoding="utf-8")
        program.chmod(0o755)
        return program

    def add_rules(self, rules: Iterable[str]) -> None:
        """Note the rules in a profile."""
        self._seen.update(rules)

    def add_outcome(self, outcome: str) -> None:
        """Record an outcome on which the nodes and the model agreed."""
        self._seen.add(outcome)

    def missing_outcomes(self) -> list[str]:
        """Return the outcomes that have not occurred so far."""
        return [outcome for outcome in OUTCOMES if outcome not in self._seen]

    def missing_large_outcomes(self) -> list[tuple[str, str]]:
        """Return those of `LARGE_OUTCOMES` that have not occurred so far."""
        return [(kind, outcome) for kind, outcome in LARGE_OUTCOMES if f"large {kind}: {outcome}" not in self._seen]

    def add_metrics(self, exposition: str) -> None:
        """Note the counters of a node that are above zero."""
        self._seen.update(name for name, value in re.findall(r"(?m)^(themis_\S+) (\S+)$", exposition) if float(value))

    def missing(self) -> list[FastPath]:
        """Return the paths for which there is no evidence so far."""
        seen = self._seen.union(self._hits.read_text(encoding="utf-8").split())
        return [path for path in self._paths if path.evidence not in seen]

    def report(self) -> str:
        """Return a line for each path."""
        missing = self.missing()
        return "\n".join(
            f"{'NOT REACHED' if path in missing else 'reached':<12}{path.name:<32}{path.kind} {path.evidence}"
            for path in self._paths
        )
