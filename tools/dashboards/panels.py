"""Builds Grafana dashboard JSON from short panel definitions.

A panel is defined by a title, a unit and its expressions.

Source: the dashboard JSON model, https://grafana.com/docs/grafana/latest/dashboards/build-dashboards/
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Final, Literal

_WIDTH: Final = 24
_STAT_HEIGHT: Final = 4
_GRAPH_HEIGHT: Final = 8
_SOURCE: Final = {"type": "prometheus", "uid": "${datasource}"}


@dataclass(frozen=True)
class Query:
    """One expression of a panel, and what its lines are called."""

    expression: str
    legend: str = "{{instance}}"


@dataclass(frozen=True)
class Panel:
    """A panel: `unit` is one of Grafana's; of a stat, from `bad` on (upwards) it is red."""

    title: str
    queries: tuple[Query, ...]
    unit: str = "short"
    kind: Literal["timeseries", "stat"] = "timeseries"
    width: int = 8
    bad: float | None = None
    about: str = ""


@dataclass(frozen=True)
class Dashboard:
    """A dashboard; of the jobs and instances that `known_by` has, some are chosen above it."""

    uid: str
    title: str
    known_by: str
    rows: Sequence[tuple[str, Sequence[Panel]]]

    def expressions(self) -> tuple[str, ...]:
        """Return every expression, with Grafana's variables in it."""
        return tuple(query.expression for _, panels in self.rows for panel in panels for query in panel.queries)

    def render(self) -> str:
        """Return the dashboard as Grafana's JSON."""
        dashboard = {
            "uid": self.uid,
            "title": self.title,
            "tags": ["themisdb"],
            "schemaVersion": 39,
            "editable": True,
            "refresh": "30s",
            "time": {"from": "now-1h", "to": "now"},
            "templating": {"list": list(_variables(self.known_by))},
            "panels": list(_panels(self.rows)),
        }
        return json.dumps(dashboard, indent=1) + "\n"


def _variables(metric: str) -> Iterator[dict[str, Any]]:
    yield {"name": "datasource", "type": "datasource", "query": "prometheus", "label": "Prometheus"}
    for name, series, many in (("job", metric, False), ("instance", f'{metric}{{job="$job"}}', True)):
        # Not label_values(): Prometheus answers that from its own series alone, never by remote_read.
        query = f"query_result(count by ({name}) (count_over_time({series}[$__range])))"
        yield {
            "name": name,
            "type": "query",
            "datasource": _SOURCE,
            "query": {"query": query, "refId": name},
            "regex": '/="(.*)"/',
            "sort": 1,
            "refresh": 2,
            "includeAll": many,
            "multi": many,
            **({"current": {"text": "All", "value": "$__all"}} if many else {}),
        }


def _panels(rows: Sequence[tuple[str, Sequence[Panel]]]) -> Iterator[dict[str, Any]]:
    number = y = 0
    for title, panels in rows:
        number += 1
        yield {
            "id": number,
            "type": "row",
            "title": title,
            "collapsed": False,
            "panels": [],
            "gridPos": {"x": 0, "y": y, "w": _WIDTH, "h": 1},
        }
        y += 1
        x = 0
        height = _STAT_HEIGHT if panels[0].kind == "stat" else _GRAPH_HEIGHT
        for panel in panels:
            if x + panel.width > _WIDTH:
                x, y = 0, y + height
            number += 1
            yield _panel(panel, number, {"x": x, "y": y, "w": panel.width, "h": height})
            x += panel.width
        y += height


def _panel(panel: Panel, number: int, place: dict[str, int]) -> dict[str, Any]:
    steps: list[dict[str, Any]] = [{"color": "green", "value": None}]
    if panel.bad is not None:
        steps.append({"color": "red", "value": panel.bad})
    return {
        "id": number,
        "type": panel.kind,
        "title": panel.title,
        **({"description": panel.about} if panel.about else {}),
        "datasource": _SOURCE,
        "gridPos": place,
        "fieldConfig": {
            "defaults": {"unit": panel.unit, "min": 0, "thresholds": {"mode": "absolute", "steps": steps}},
            "overrides": [],
        },
        "targets": [
            {
                "refId": chr(ord("A") + place),
                "datasource": _SOURCE,
                "expr": query.expression,
                "legendFormat": query.legend,
            }
            for place, query in enumerate(panel.queries)
        ],
    }
