"""The dashboard of machines whose time series are kept in ThemisDB: deploy/grafana/dashboards/machines.json.

The series are those of Prometheus's node_exporter. Grafana asks Prometheus for them, and that asks ThemisDB.
"""

from __future__ import annotations

from typing import Final

from tools.dashboards.panels import Dashboard, Panel, Query

_SOME: Final = 'job="$job",instance=~"$instance"'
_IDLE: Final = f'{_SOME},mode="idle"'
_LINES: Final = f'{_SOME},device!="lo"'
_DISKS: Final = f'{_SOME},fstype!~"tmpfs|overlay|squashfs"'


def _rate(metric: str, labels: str = _SOME) -> str:
    return f"rate({metric}{{{labels}}}[$__rate_interval])"


def _used(free: str, size: str, labels: str = _SOME) -> str:
    return f"1 - {free}{{{labels}}} / {size}{{{labels}}}"


def _sent(way: str) -> str:
    return f"sum by (instance) ({_rate(f'node_network_{way}_bytes_total', _LINES)})"


_CPU: Final = f"1 - avg by (instance) ({_rate('node_cpu_seconds_total', _IDLE)})"
_DISK: Final = _used("node_filesystem_avail_bytes", "node_filesystem_size_bytes", _DISKS)

MACHINES: Final = Dashboard(
    "themisdb-machines",
    "Machines, from ThemisDB",
    "node_load1",
    (
        (
            "Now",
            (
                Panel("Machines", (Query(f"count(node_load1{{{_SOME}}})", ""),), "short", "stat", 6),
                Panel("Busiest CPU", (Query(f"max({_CPU})", ""),), "percentunit", "stat", 6, 0.9),
                Panel("Fullest disk", (Query(f"max({_DISK})", ""),), "percentunit", "stat", 6, 0.9),
                Panel(
                    "Time until a disk is full",
                    (
                        Query(
                            f"min((node_filesystem_avail_bytes{{{_DISKS}}} / "
                            f"-deriv(node_filesystem_avail_bytes{{{_DISKS}}}[1h])) > 0)",
                            "",
                        ),
                    ),
                    "s",
                    "stat",
                    6,
                    about="At the rate of the last hour; empty if no disk is filling up.",
                ),
            ),
        ),
        (
            "Over time",
            (
                Panel("CPU", (Query(_CPU),), "percentunit"),
                Panel("Load", (Query(f"node_load1{{{_SOME}}}"),)),
                Panel(
                    "Memory in use",
                    (Query(_used("node_memory_MemAvailable_bytes", "node_memory_MemTotal_bytes")),),
                    "percentunit",
                ),
                Panel("Disk in use", (Query(_DISK, "{{instance}} {{mountpoint}}"),), "percentunit"),
                Panel(
                    "Disk busy",
                    (Query(_rate("node_disk_io_time_seconds_total"), "{{instance}} {{device}}"),),
                    "percentunit",
                ),
                Panel(
                    "Network",
                    (
                        Query(_sent("receive"), "{{instance}} in"),
                        Query(_sent("transmit"), "{{instance}} out"),
                    ),
                    "Bps",
                ),
            ),
        ),
    ),
)
