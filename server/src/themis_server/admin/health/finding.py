"""A problem of the cluster, in words for an operator."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import UTC, datetime
from typing import Final, Literal, TypeAlias

import msgspec

Severity: TypeAlias = Literal["failing", "at_risk", "notice"]

_NAMED_MAX: Final = 5


class Finding(msgspec.Struct, frozen=True):
    """`HealthFinding` in the spec describes the fields. Sent between nodes."""

    severity: Severity
    problem: str
    remedy: str = ""
    since_ms: int | None = None

    def __str__(self) -> str:
        return f"{self.problem}; {self.remedy}" if self.remedy else self.problem


def counted(count: int, noun: str) -> str:
    """Return a number with its noun."""
    return f"{count} {noun}{'' if count == 1 else 's'}"


def format_names(names: Iterable[str]) -> str:
    """Return the first few names, and how many more there are."""
    every = list(names)
    return ", ".join(every[:_NAMED_MAX]) + (f" and {len(every) - _NAMED_MAX} more" if every[_NAMED_MAX:] else "")


def format_groups(shard_ids: Iterable[str], kind: str) -> str:
    """Return how many groups there are, and the first few."""
    names = list(shard_ids)
    return f"{counted(len(names), kind)} ({format_names(names)})"


def format_time(unix_ms: int) -> str:
    """Return a time with its zone."""
    return f"{datetime.fromtimestamp(unix_ms / 1000, UTC):%Y-%m-%dT%H:%M:%SZ}"
