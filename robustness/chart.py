"""Renders the timeline as an SVG chart: operations per second, fault intervals and shard leaders.

Top: completed operations per interval in blue (failed conditions in pale blue), with rejected ones in orange and
unknown outcomes in red stacked above, always tall enough to be visible. Bottom: one lane per shard, colored by leader.
"""

from __future__ import annotations

import io
import re
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from html import escape
from typing import Final

import matplotlib as mpl
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.patches import Patch

from robustness.history import NEVER, Entry
from robustness.timeline import Timeline

_SECOND: Final = 1_000_000_000
_COLORS: Final = {"ok": "#4c78a8", "conflict": "#9ecae9", "refused": "#f58518", "unknown": "#d62728"}
_RARE: Final = frozenset({"refused", "unknown"})
_RARE_SHARE_MIN: Final = 0.012
_LEADERS: Final = ("#1b9e77", "#7570b3", "#e7298a", "#66a61e", "#e6ab02", "#a6761d", "#1f78b4", "#b15928", "#6a3d9a")
_NO_LEADER: Final = "#dddddd"
_FAULT, _SETTLING = "#f3d9d9", "#f3efd9"


def draw(timeline: Timeline, history: Sequence[Entry]) -> str:
    """Return the picture as an SVG document."""
    ends = [_time_of(each) for each in history] + [band.ended for band in timeline.bands]
    span_s = max((max(ends, default=0) - timeline.begun) / _SECOND, 1)
    lanes_inches = 0.15 * max(len(timeline.changes()), 1)
    figure = Figure(figsize=(14, 4.5 + lanes_inches), layout="constrained")
    rates, lanes = figure.subplots(2, sharex=True, height_ratios=(3, lanes_inches))
    leaders = sorted({leader for lane in timeline.changes().values() for _, leader in lane if leader is not None})
    colors = {leader: _LEADERS[number % len(_LEADERS)] for number, leader in enumerate(leaders)}
    tooltips = _bands(rates, timeline) | _columns(rates, history, timeline.begun, span_s)
    tooltips |= _lanes(lanes, timeline, colors, span_s)
    rates.set(xlim=(0, span_s), ylabel="operations/s")
    lanes.set(xlabel="seconds")
    legend = _COLORS | {f"{leader} leads": color for leader, color in colors.items()}
    legend |= {"nobody": _NO_LEADER, "fault": _FAULT, "reverted, settling": _SETTLING}
    handles = [Patch(color=color, label=label) for label, color in legend.items()]
    figure.legend(handles=handles, loc="outside lower center", ncols=10, frameon=False)
    return to_svg(figure, tooltips)


def to_svg(figure: Figure, tooltips: Mapping[Artist, str]) -> str:
    """Return a figure as an SVG document whose text can be searched."""
    for number, artist in enumerate(tooltips):
        artist.set_gid(f"tooltip{number}")
    with io.StringIO() as file, mpl.rc_context({"svg.fonttype": "none"}):
        figure.savefig(file, format="svg")
        svg = file.getvalue()
    titles = [f"<title>{escape(text)}</title>" for text in tooltips.values()]
    return re.sub(r'<g id="tooltip(\d+)">', lambda group: group[0] + titles[int(group[1])], svg)


def _time_of(entry: Entry) -> int:
    return entry.invoked if entry.completed == NEVER else entry.completed


def _bands(axes: Axes, timeline: Timeline) -> dict[Artist, str]:
    tooltips: dict[Artist, str] = {}
    for number, band in enumerate(timeline.bands):
        begun, healed, ended = [(at - timeline.begun) / _SECOND for at in (band.begun, band.healed, band.ended)]
        tooltips[axes.axvspan(begun, healed, color=_FAULT)] = f"{band.name}: {'; '.join(filter(None, band.notes))}"
        tooltips[axes.axvspan(healed, ended, color=_SETTLING)] = f"{band.name}: reverted"
        axes.text(begun, 1.02 + 0.06 * (number % 3), band.name, transform=axes.get_xaxis_transform(), fontsize=8)
    return tooltips


def _columns(axes: Axes, history: Sequence[Entry], begun: int, span_s: float) -> dict[Artist, str]:
    step_s = 1 if span_s > 90 else 0.25
    counts: dict[str, Counter[float]] = {outcome: Counter() for outcome in _COLORS}
    for each in history:
        counts[each.display_outcome][max(_time_of(each) - begun, 0) / _SECOND // step_s * step_s] += 1
    highest = max(sum(counts.values(), Counter[float]()).values(), default=1)
    tooltips: dict[Artist, str] = {}
    tops = defaultdict[float, float](float)
    for outcome, found in counts.items():
        lowest = highest * _RARE_SHARE_MIN if outcome in _RARE else 0
        heights = [max(count, lowest) / step_s for count in found.values()]
        bottoms = [tops[at_s] for at_s in found]
        bars = axes.bar(list(found), heights, 0.9 * step_s, bottoms, align="edge", color=_COLORS[outcome])
        for bar, (at_s, count) in zip(bars, found.items(), strict=True):
            tops[at_s] += bar.get_height()
            tooltips[bar] = f"{at_s:g} s: {count} {outcome}"
    return tooltips


def _lanes(axes: Axes, timeline: Timeline, colors: Mapping[str, str], span_s: float) -> dict[Artist, str]:
    tooltips: dict[Artist, str] = {}
    for shard, lane in sorted(timeline.changes().items(), reverse=True):
        starts = [(at - timeline.begun) / _SECOND for at, _ in lane]
        for start_s, end_s, (_, leader) in zip(starts, [*starts[1:], span_s], lane, strict=False):
            (bar,) = axes.barh(shard, end_s - start_s, left=start_s, color=colors.get(leader or "", _NO_LEADER))
            tooltips[bar] = f"{shard}: {leader}"
    axes.tick_params("y", labelsize=7)
    return tooltips
