"""Version compatibility within a cluster, and the cluster-wide release that gates new formats. Pure.

A release is `major.minor.patch`; patches of one minor release are equivalent. `Topology.release` is the newest
`major.minor` that all nodes have run at the same time, and it never decreases. Raising it finalizes an upgrade: that
release's additions to log entries, state and metadata may be used, and nodes that cannot read them are refused.

Nodes that run together must be on adjacent minor releases. This does not apply to data on disk: a cluster that was
stopped completely can be restarted on any later release.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import lru_cache

from themis_server.statemachine.rules import FIRST, SINCE


def compatible(ours: str, theirs: str) -> bool:
    """Return whether two releases can run in one cluster: the same major and adjacent minor versions."""
    first, second = _numbers(ours), _numbers(theirs)
    if first is None or second is None:
        return ours == theirs
    return first[0] == second[0] and abs(first[1] - second[1]) <= 1


@lru_cache(maxsize=256)
def at_least(release: str, minimum: str) -> bool:
    """Return whether a release is `minimum` or newer; an unparsable release is older than any other."""
    return (_numbers(release) or (0, 0)) >= (_numbers(minimum) or (0, 0))


def common(releases: Iterable[str]) -> str:
    """Return the newest `major.minor` that all of these have reached; empty if one of them is unparsable."""
    numbers = [_numbers(release) for release in releases]
    known = [number for number in numbers if number is not None]
    if not known or len(known) < len(numbers):
        return ""
    major, minor = min(known)
    return f"{major}.{minor}"


def downgrade_error(reached: str, release: str) -> str:
    """Return why `release` cannot read the data of a cluster that has reached `reached`; empty if it can."""
    if _numbers(reached) is None or _numbers(release) is None or at_least(release, reached):
        return ""
    return (
        f"it runs release {release}, but all nodes of the cluster have already run {reached}; it cannot be downgraded"
    )


def skew_error(reached: str, ours: str, theirs: str) -> str:
    """Return why two running nodes of a cluster that has reached `reached` are too far apart; empty if they are not.

    Nodes of the same minor release never are: all of them may have been restarted on it, whatever they ran before.
    """
    if _numbers(theirs) in (None, _numbers(ours)):
        return ""
    far = next((known for known in (reached, ours) if _numbers(known) and not compatible(known, theirs)), None)
    if far is None:
        return ""
    return f"it runs release {theirs}, and others run {far}; upgrade running nodes one minor release at a time"


def rules_version(reached: str) -> int:
    """Return the newest rules version that all nodes of a cluster at release `reached` support."""
    return max((number for number, release in SINCE.items() if at_least(reached, release)), default=FIRST)


def _numbers(release: str) -> tuple[int, int] | None:
    parts = release.split(".")
    if len(parts) < 2 or not (parts[0].isdigit() and parts[1].isdigit()):
        return None
    return int(parts[0]), int(parts[1])
