"""Histograms that the node reads back, for the quantiles of its history and of the admin API.

prometheus_client's own histogram can be read only by a scrape, and takes a lock, on which the garbage collector's
callback could deadlock. So the buckets are plain numbers, which are exported as a `HistogramMetricFamily`.
"""

from __future__ import annotations

from bisect import bisect_left
from dataclasses import dataclass

__all__ = ["Distribution", "Histogram"]


@dataclass(frozen=True, slots=True)
class Distribution:
    """A snapshot of a histogram: `counts[i]` observations fell into bucket `i`; the last bucket is unbounded."""

    bounds: tuple[float, ...]
    counts: tuple[int, ...]
    sum: float

    @property
    def count(self) -> int:
        """Number of observations."""
        return sum(self.counts)

    def __add__(self, other: Distribution) -> Distribution:
        """Return both together; they must have the same bounds."""
        return self._combine(other, 1)

    def __sub__(self, earlier: Distribution) -> Distribution:
        """Return the observations since `earlier`, a snapshot of the same histogram."""
        return self._combine(earlier, -1)

    def _combine(self, other: Distribution, sign: int) -> Distribution:
        if self.bounds != other.bounds:
            raise ValueError("these distributions have different buckets")
        counts = tuple(mine + sign * theirs for mine, theirs in zip(self.counts, other.counts, strict=True))
        return Distribution(self.bounds, counts, self.sum + sign * other.sum)

    def quantile(self, q: float) -> float | None:
        """Estimate the `q` quantile (0..1), linear within a bucket as Prometheus' histogram_quantile does.

        Returns None without observations. An estimate never leaves its bucket, so its error is at most the bucket's
        width; beyond the last bound that bound is returned.
        """
        if not 0 <= q <= 1:
            raise ValueError(f"a quantile lies within 0..1: {q}")
        total = self.count
        if total == 0:
            return None
        rank = q * total
        below = 0
        for index, count in enumerate(self.counts):
            if count and below + count >= rank:
                if index == len(self.bounds):
                    return self.bounds[-1]
                upper = self.bounds[index]
                lower = self.bounds[index - 1] if index else min(0.0, upper)
                return lower + (upper - lower) * max(0.0, rank - below) / count
            below += count
        return self.bounds[-1]


class Histogram:
    """Counts observations by size. `bounds`, `counts` and `sum` are public for hot paths that inline `observe`."""

    __slots__ = ("bounds", "counts", "sum")

    def __init__(self, bounds: tuple[float, ...]) -> None:
        self.bounds = bounds
        self.counts = [0] * (len(bounds) + 1)
        self.sum: float = 0.0

    def observe(self, value: float) -> None:
        """Count `value`, in the unit of the metric's name."""
        self.counts[bisect_left(self.bounds, value)] += 1
        self.sum += value

    def snapshot(self) -> Distribution:
        """Return the current contents."""
        return Distribution(self.bounds, tuple(self.counts), self.sum)
