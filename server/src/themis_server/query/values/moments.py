"""Variance from mergeable partial statistics."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Any, NamedTuple

from themis_server.query.errors import WarningSink
from themis_server.query.values.numbers import finite


class Moments(NamedTuple):
    """The count, mean and sum of squared deviations of some numbers.

    Partial results are merged by the difference of their means (Chan, Golub and LeVeque, 1979); a plain sum of squares
    would lose all precision for large numbers that are close together.
    """

    numbers: int = 0
    mean: float = 0.0
    squares: float = 0.0
    """The sum of squared deviations from the mean."""

    @classmethod
    def of(cls, numbers: Sequence[float]) -> Moments:
        """Compute the moments of some numbers."""
        if not numbers:
            return cls()
        try:
            mean = math.fsum(numbers) / len(numbers)
            return cls(len(numbers), mean, math.fsum([(number - mean) * (number - mean) for number in numbers]))
        except OverflowError:
            return cls(len(numbers), 0.0, math.inf)

    def merged_with(self, other: Moments) -> Moments:
        """Return the moments of both sets of numbers together."""
        count = self.numbers + other.numbers
        if not self.numbers or not other.numbers:
            return self if self.numbers else other
        delta = other.mean - self.mean
        return Moments(
            count,
            self.mean + delta * other.numbers / count,
            self.squares + other.squares + delta * delta * self.numbers * other.numbers / count,
        )

    def variance(self, run: WarningSink, ddof: int, function: str) -> Any:
        """Return the variance; null for too few numbers.

        Args:
            run: receives warnings.
            ddof: 0 for a population, 1 for a sample.
            function: the function to name in a warning.
        """
        return finite(run, self.squares / (self.numbers - ddof), function) if self.numbers > ddof else None
