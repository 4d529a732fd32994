"""Resource usage over time: whether it levels off, and its chart."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from statistics import median, quantiles
from typing import Final

from matplotlib.artist import Artist
from matplotlib.figure import Figure
from matplotlib.patches import Patch

from robustness.chart import to_svg
from robustness.checkers import Verdict, verdict

MEMORY, DESCRIPTORS, DISK = "memory, MiB", "descriptors", "disk, MiB"
_NOISE: Final = {MEMORY: (0.05, 8), DESCRIPTORS: (0.05, 8), DISK: (0.1, 8)}
"""The growth that is tolerated: a share of the earlier level, plus an amount."""
_SAMPLES_MIN: Final = 5


@dataclass(frozen=True, slots=True)
class UsageCurve:
    """One resource of a node or of the backup folder, as pairs of seconds and value."""

    owner: str
    resource: str
    points: list[tuple[float, float]] = field(default_factory=list)


def check(curves: Sequence[UsageCurve], duration_s: float) -> Verdict:
    """Compare each curve's quartiles in the last fifth of the run with those in the middle fifth.

    What comes before is warm-up. A leak raises all three, unlike compactions or workers that come and go.
    """
    problems = []
    for curve in curves:
        middle = [value for at_s, value in curve.points if 0.4 <= at_s / duration_s < 0.6]
        last = [value for at_s, value in curve.points if at_s / duration_s >= 0.8]
        share, amount = _NOISE[curve.resource]
        if min(len(middle), len(last)) < _SAMPLES_MIN:
            problems.append(f"{curve.owner}: {curve.resource}: too few samples")
        elif all(new > old * (1 + share) + amount for old, new in zip(quantiles(middle), quantiles(last), strict=True)):
            problems.append(f"{curve.owner}: {curve.resource}: grew from {median(middle):.0f} to {median(last):.0f}")
    return verdict("leveling off", problems, len(curves))


def draw(curves: Sequence[UsageCurve], duration_s: float) -> str:
    """Return an SVG document with a panel for each resource."""
    owners = list(dict.fromkeys(curve.owner for curve in curves))
    figure = Figure(figsize=(10, 8), layout="constrained")
    tooltips: dict[Artist, str] = {}
    for axes, resource in zip(figure.subplots(len(_NOISE), sharex=True), _NOISE, strict=True):
        for curve in curves:
            if curve.resource == resource:
                minutes, values = [at_s / 60 for at_s, _ in curve.points], [value for _, value in curve.points]
                (line,) = axes.plot(minutes, values, color=f"C{owners.index(curve.owner)}", linewidth=1)
                line.get_path().should_simplify = False
                tooltips[line] = curve.owner
        axes.set(title=resource, xlim=(0, duration_s / 60), ylim=(0, None))
    figure.supxlabel("minutes")
    figure.legend(
        handles=[Patch(color=f"C{at}", label=owner) for at, owner in enumerate(owners)], loc="outside right upper"
    )
    return to_svg(figure, tooltips)
