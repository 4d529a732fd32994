"""Change feed checker: a copy built from the feed equals the collection, and no entity in it ever goes back."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from robustness.checkers import Verdict, verdict

NAME = "feed"


class Revision(NamedTuple):
    """An entity as one write left it. After a delete it has no document."""

    key: str
    version: int
    document: Mapping[str, Any] | None


class Delivery(NamedTuple):
    """All changes that one follower received from one collection, in order."""

    follower: str
    collection: str
    changes: Sequence[Revision]


def check(deliveries: Iterable[Delivery], final: Mapping[str, Mapping[str, Revision]]) -> Verdict:
    """Check the followers, given the entities at the end by collection and key. `checked` counts the changes.

    Rules: the versions of an entity never decrease; a version that is delivered again, to any follower, has the same
    document; applying a follower's changes gives the final documents and versions.
    """
    problems: list[str] = []
    checked = 0
    known: dict[tuple[str, str, int], Revision] = {}
    for follower, collection, changes in deliveries:
        who = f"follower {follower} of {collection}"
        copy: dict[str, Revision] = {}
        for change in changes:
            if (before := copy.get(change.key)) is not None and change.version < before.version:
                problems.append(f"{who} got {change.key} at version {change.version} after {before.version}")
            if (first := known.setdefault((collection, change.key, change.version), change)) != change:
                problems.append(f"{who} got {_show(change)} for {change.key}, which was {first.document} before")
            copy[change.key] = change
        live = {key: revision for key, revision in copy.items() if revision.document is not None}
        problems += _differences(who, live, final[collection])
        checked += len(changes)
    return verdict(NAME, problems, checked)


def _differences(who: str, copy: Mapping[str, Revision], final: Mapping[str, Revision]) -> Iterator[str]:
    for key in sorted(copy.keys() | final.keys()):
        if copy.get(key) != final.get(key):
            yield f"{who} ends with {_show(copy.get(key))} for {key}, the collection with {_show(final.get(key))}"


def _show(revision: Revision | None) -> str:
    return "nothing" if revision is None else f"{revision.document} at version {revision.version}"
