"""The traits of a collection, the actions on it, and which pairs of the two a run has covered."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from itertools import product
from typing import Final, Literal, get_args

Trait = Literal[
    "defaults",
    "generated",
    "ttl",
    "foreign-keys",
    "unique-index",
    "global-index",
    "graph",
    "hidden-fields",
    "large-documents",
    "idempotency-keys",
    "short-disk",
]
Action = Literal["undo", "revert", "copy", "erase", "drop", "restore", "import", "migration", "split"]
TRAITS: Final[tuple[Trait, ...]] = get_args(Trait)
ACTIONS: Final[tuple[Action, ...]] = get_args(Action)


class Pairs:
    """Counts the scenarios in which a trait was checked after an action."""

    def __init__(self, traits: Sequence[Trait], actions: Sequence[Action]) -> None:
        self._traits = traits
        self._actions = actions
        self._counts: Counter[tuple[Trait, Action]] = Counter()

    def add(self, traits: Iterable[Trait], action: Action) -> None:
        """Count a scenario that has passed."""
        self._counts.update(product(traits, [action]))

    def missing(self) -> list[tuple[Trait, Action]]:
        """Return the pairs that no scenario has covered."""
        return [pair for pair in product(self._traits, self._actions) if not self._counts[pair]]

    def table(self) -> str:
        """Return a row for each trait, and a column for each action."""
        width, total = max(map(len, self._traits)), len(self._traits) * len(self._actions)
        lines = ["  ".join([" " * width, *self._actions])]
        for trait in self._traits:
            cells = [f"{self._counts[trait, action] or '-':>{len(action)}}" for action in self._actions]
            lines.append("  ".join([trait.ljust(width), *cells]))
        return "\n".join([*lines, f"{total - len(self.missing())} of {total} pairs covered"])
