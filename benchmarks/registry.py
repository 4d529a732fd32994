"""The scenarios and their groups, by name."""

from __future__ import annotations

from typing import Final

from benchmarks.bench import Scenario
from benchmarks.features import scenario as features
from benchmarks.models import first_hits, graphs, memory, relevance, search, search_box, series, tasks, vectors
from benchmarks.scenarios import (
    application,
    availability,
    capacity,
    cluster_overload,
    cluster_put,
    cluster_rebalance,
    encryption,
    growth,
    history,
    large,
    move_impact,
    peers,
    points,
    query_tpch,
    row_policies,
    scale_out,
    secured,
    sql,
    sql_latency,
    sql_memory,
    sql_results,
    standby,
    tpcc,
    transfers,
    zone_loss,
)

_PUBLISHED: Final[dict[str, Scenario]] = {
    "features": features.run,
    "peers": peers.run,
    "cluster-put": cluster_put.run,
    "secured": secured.run,
    "query-tpch": query_tpch.run,
    "sql": sql.run,
    "application": application.run,
    "tpcc": tpcc.run,
    "transfers": transfers.run,
    "points": points.run,
    "encryption": encryption.run,
    "large": large.run,
    "scale-out": scale_out.run,
    "models-search": search.run,
    "models-search-box": search_box.run,
    "models-vectors": vectors.run,
    "models-graphs": graphs.run,
    "models-series": series.run,
    "models-relevance": relevance.run,
    "models-first-hits": first_hits.run,
    "models-memory": memory.run,
}
"""The main workloads, most important first."""
_TARGETS: Final[dict[str, Scenario]] = {
    "row-policies": row_policies.run,
    "history": history.run,
    "sql-latency": sql_latency.run,
    "sql-results": sql_results.run,
}
"""Each tracks the target of one code path."""
SCENARIOS: Final[dict[str, Scenario]] = {
    **_PUBLISHED,
    **_TARGETS,
    "availability": availability.run,
    "capacity": capacity.run,
    "cluster-overload": cluster_overload.run,
    "cluster-rebalance": cluster_rebalance.run,
    "growth": growth.run,
    "move-impact": move_impact.run,
    "sql-memory": sql_memory.run,
    "standby": standby.run,
    "zone-loss": zone_loss.run,
}
FIXED_ROUNDS: Final = {
    "features": features.ROUNDS,
    "scale-out": scale_out.ROUNDS,
    **dict.fromkeys(
        ("models-search", "models-search-box", "models-vectors", "models-graphs", "models-series"), tasks.ROUNDS
    ),
    **dict.fromkeys(("large", "models-memory", "sql-memory", "availability", "capacity", "growth"), 1),
    **dict.fromkeys(("models-relevance", "models-first-hits"), 1),
    **dict.fromkeys(("cluster-overload", "cluster-rebalance", "move-impact"), 1),
}
"""The scenarios whose number of rounds does not follow the effort."""
GROUPS: Final = {
    "published": tuple(_PUBLISHED),
    "targets": tuple(_TARGETS),
    **{
        group: tuple(name for name in SCENARIOS if name.startswith(f"{group}-"))
        for group in ("query", "cluster", "models")
    },
}
