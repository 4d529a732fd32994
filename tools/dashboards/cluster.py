"""The dashboard of a cluster: deploy/grafana/dashboards/themis.json."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from tools.dashboards.panels import Dashboard, Panel, Query

_ONE: Final = '{job="$job"}'
_NODES: Final = '{job="$job",instance=~"$instance"}'


def _with(labels: str) -> str:
    return f'{{job="$job",instance=~"$instance",{labels}}}'


def _each(metric: str, labels: str = "", legend: str = "{{instance}}") -> tuple[Query, ...]:
    return (Query(metric + (_with(labels) if labels else _NODES), legend),)


def _rate(metric: str, by: Sequence[str] = ("instance",), labels: str = "") -> tuple[Query, ...]:
    selected = metric + (_with(labels) if labels else _NODES)
    legend = " ".join("{{" + label + "}}" for label in by)
    return (Query(f"sum by ({', '.join(by)}) (rate({selected}[$__rate_interval]))", legend),)


def _quantile(metric: str, quantile: float, by: Sequence[str] = ("instance",), labels: str = "") -> Query:
    selected = f"{metric}_bucket" + (_with(labels) if labels else _NODES)
    legend = " ".join("{{" + label + "}}" for label in by) + f" p{quantile * 100:g}"
    grouped = ", ".join((*by, "le"))
    return Query(f"histogram_quantile({quantile:g}, sum by ({grouped}) (rate({selected}[$__rate_interval])))", legend)


def _stat(title: str, expression: str, *, bad: float | None = None, unit: str = "short", legend: str = "") -> Panel:
    return Panel(title, (Query(expression, legend),), unit, "stat", 4, bad)


_ROWS: Final[tuple[tuple[str, tuple[Panel, ...]], ...]] = (
    (
        "Cluster",
        (
            _stat("Nodes up", f"sum(up{_ONE})"),
            _stat("Nodes reported down", 'max(themis_nodes{job="$job",health="down"})', bad=1),
            _stat("Groups without a leader", f"max(themis_groups_without_leader{_ONE})", bad=1),
            _stat("Groups at risk", f"max(themis_groups_at_risk{_ONE})", bad=1),
            _stat("Groups without majority", f"min(themis_groups_without_majority{_ONE})", bad=1),
            _stat("Metadata refused", f"sum(themis_metadata_refused{_ONE})", bad=1),
            _stat("Shards", f"max(themis_shards{_ONE})"),
            _stat("Topology epoch", f"max(themis_topology_epoch{_ONE})"),
            _stat("Epoch skew", f"max(themis_topology_epoch{_ONE}) - min(themis_topology_epoch{_ONE})", bad=1),
            _stat("Degraded nodes", f"sum(themis_node_degraded{_ONE})", bad=1),
            _stat("Groups being changed", f"sum(themis_groups_unsettled{_ONE})"),
            _stat(
                "Next certificate expiry",
                f"min(themis_certificate_expires_timestamp_seconds{_ONE}) - time()",
                unit="s",
            ),
        ),
    ),
    (
        "Requests",
        (
            Panel("Requests", _rate("themis_http_requests_total", ("operation",)), "reqps"),
            Panel("Errors by status", _rate("themis_http_requests_total", ("status",), 'status=~"[45].."'), "reqps"),
            Panel(
                "Duration",
                (
                    _quantile("themis_http_request_duration_seconds", 0.5, ("operation",)),
                    _quantile("themis_http_request_duration_seconds", 0.99, ("operation",)),
                ),
                "s",
            ),
            Panel(
                "Forwarded requests",
                (
                    *_rate("themis_requests_forwarded_total"),
                    Query(f"sum(rate(themis_request_parts_repeated_total{_NODES}[$__rate_interval]))", "tried again"),
                    Query(f"sum(rate(themis_reads_hedged_total{_NODES}[$__rate_interval]))", "hedged"),
                ),
                "reqps",
            ),
            Panel("In flight", _each("themis_http_requests_in_flight")),
            Panel("Client connections", _each("themis_http_connections")),
        ),
    ),
    (
        "Writes and the log",
        (
            Panel("Log fsync, p99", (_quantile("themis_log_fsync_seconds", 0.99),), "s"),
            Panel("Entries per fsync, p50", (_quantile("themis_log_batch_entries", 0.5),)),
            Panel("Writes waiting", _each("themis_proposals_in_flight")),
            Panel("Apply time, p99", (_quantile("themis_apply_seconds", 0.99),), "s"),
            Panel("Retained log", _each("themis_log_retained_bytes"), "bytes"),
            Panel(
                "Committed, not applied",
                (Query(f"max by (instance) (themis_apply_lag_entries{_NODES})", "{{instance}}"),),
            ),
        ),
    ),
    (
        "Replication",
        (
            Panel("Groups led", _each("themis_groups", 'role="leader"')),
            Panel(
                "Hosted replicas",
                (Query(f"sum by (role) (themis_groups{_NODES})", "{{role}}"),),
            ),
            Panel("Quiescent groups", _each("themis_groups_quiesced")),
            Panel(
                "Lag of the replicas on a node",
                (Query(f"max by (peer) (themis_replication_lag_entries{_ONE})", "{{peer}}"),),
                about="In entries, as reported by the leaders.",
            ),
            Panel("Lag of replica reads, p99", (_quantile("themis_replica_read_lag_seconds", 0.99),), "s"),
            Panel("Shard sizes", (Query(f"max by (shard) (themis_shard_bytes{_ONE})", "{{shard}}"),), "bytes"),
            Panel(
                "Replica staleness bound",
                _each("themis_replica_proven_age_seconds"),
                "s",
                about="Only reads refresh it, so it grows on an unread replica.",
            ),
            Panel(
                "Elections and changes of leader",
                (
                    Query(f"increase(themis_elections_total{_NODES}[$__rate_interval])", "{{instance}} terms"),
                    Query(f"increase(themis_leader_changes_total{_NODES}[$__rate_interval])", "{{instance}} leaders"),
                ),
            ),
        ),
    ),
    (
        "Between nodes",
        (
            Panel(
                "Peers without a stream",
                (Query(f"themis_peers{_NODES} - themis_peers_connected{_NODES}", "{{instance}}"),),
            ),
            Panel("Bytes out", _rate("themis_peer_bytes_total", ("instance", "lane"), 'direction="out"'), "Bps"),
            Panel("Frames out", _rate("themis_peer_frames_total", ("instance", "lane"), 'direction="out"'), "pps"),
            Panel("Envelopes dropped", _rate("themis_peer_envelopes_dropped_total"), "pps"),
            Panel("Calls that failed", _rate("themis_peer_calls_failed_total", ("instance", "outcome"))),
            Panel(
                "Rejected connections",
                (
                    *_rate("themis_peer_refusals_total", ("instance", "by", "code")),
                    *_rate("themis_peer_connections_rejected_total", ("instance", "reason")),
                ),
            ),
        ),
    ),
    (
        "Snapshots",
        (
            Panel("Snapshots", _rate("themis_snapshots_total", ("instance", "result"))),
            Panel("Bytes of snapshots", _rate("themis_snapshot_bytes_total", ("instance", "direction")), "Bps"),
            Panel("Active and queued", _each("themis_snapshots_sending")),
        ),
    ),
    (
        "Machines",
        (
            Panel("CPU", _rate("process_cpu_seconds_total"), "percentunit"),
            Panel("Memory", _each("process_resident_memory_bytes"), "bytes"),
            Panel("Disk free", _each("themis_disk_free_bytes"), "bytes"),
            Panel("Event loop lag, p99", (_quantile("themis_event_loop_lag_seconds", 0.99),), "s"),
            Panel(
                "Entity cache hits",
                (
                    Query(
                        f"rate(themis_entity_cache_hits_total{_NODES}[$__rate_interval]) / "
                        f"(rate(themis_entity_cache_hits_total{_NODES}[$__rate_interval]) + "
                        f"rate(themis_entity_cache_misses_total{_NODES}[$__rate_interval]))"
                    ),
                ),
                "percentunit",
            ),
            Panel("Open files", _each("process_open_fds")),
            Panel("Tables on disk", _each("themis_rocksdb_sst_bytes", legend="{{instance}} {{db}}"), "bytes"),
            Panel(
                "Pending compaction",
                _each("themis_rocksdb_pending_compaction_bytes", legend="{{instance}} {{db}}"),
                "bytes",
            ),
            Panel("GC pauses, p99", (_quantile("python_gc_pause_seconds", 0.99),), "s"),
        ),
    ),
)

CLUSTER: Final = Dashboard("themisdb", "ThemisDB", "themis_build_info", _ROWS)
