"""Checker of a feed with change images: complete, in real-time order, and in whole transactions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby
from typing import Any, NamedTuple

from robustness.checkers import Verdict, verdict

NAME = "revisions"
Document = Mapping[str, Any]


class Commit(NamedTuple):
    """A request that writes atomically. Each document that it puts has its `tag`, which no other request uses."""

    tag: int
    entities: frozenset[str]
    """The entities that the request puts."""
    began: int
    acknowledged: int | None
    """On the clock of `began`; None if the outcome is unknown."""


class Image(NamedTuple):
    """A change that an unfiltered feed of all collections delivered."""

    entity: str
    before: Document | None
    after: Document | None
    transaction: str
    transaction_size: int
    ends_transaction: bool


def check(
    commits: Sequence[Commit], images: Sequence[Image], initial: Mapping[str, Document], final: Mapping[str, Document]
) -> Verdict:
    """Check a feed, given every request that may have committed. `checked` counts the changes."""
    transactions = [list(group) for _, group in groupby(images, lambda image: image.transaction)]
    problems = [*_broken_chains(images, initial, final), *_torn(transactions), *_misplaced(commits, transactions)]
    return verdict(NAME, problems, len(images))


def _broken_chains(
    images: Sequence[Image], initial: Mapping[str, Document], final: Mapping[str, Document]
) -> Iterator[str]:
    state: dict[str, Document | None] = dict(initial)
    for image in images:
        if image.before != state.get(image.entity):
            yield f"gap: {image.entity} changes from {image.before}, but was {state.get(image.entity)}"
        state[image.entity] = image.after
    for entity in sorted(state.keys() | final.keys()):
        if state.get(entity) != final.get(entity):
            yield f"gap: {entity} ends as {state.get(entity)}, but is {final.get(entity)}"


def _torn(transactions: Sequence[Sequence[Image]]) -> Iterator[str]:
    previous = ""
    for images in transactions:
        name, marks = images[0].transaction, [(image.transaction_size, image.ends_transaction) for image in images]
        if name <= previous:
            yield f"torn: transaction {name} follows {previous}"
        if marks != [(len(images), False)] * (len(images) - 1) + [(len(images), True)]:
            yield f"torn: transaction {name} has the sizes and ends {marks}"
        previous = name


def _misplaced(commits: Sequence[Commit], transactions: Sequence[Sequence[Image]]) -> Iterator[str]:
    undelivered = {commit.tag: commit for commit in commits}
    latest: Commit | None = None
    for images in transactions:
        written: dict[int, set[str]] = {}
        for image in images:
            if image.after is not None and image.after["tag"] != (image.before or {}).get("tag"):  # else a cascade
                written.setdefault(image.after["tag"], set()).add(image.entity)
        for tag, entities in written.items():
            if (commit := undelivered.pop(tag, None)) is None:
                yield f"phantom: write {tag} was refused, or is delivered twice"
                continue
            if entities != commit.entities:
                yield f"torn: write {tag} put {sorted(commit.entities)}, but the feed has {sorted(entities)}"
            if latest is not None and commit.acknowledged is not None and commit.acknowledged < latest.began:
                yield f"order: write {tag} was acknowledged before write {latest.tag} began, but follows it"
            if latest is None or commit.began > latest.began:
                latest = commit
    for commit in undelivered.values():
        if commit.acknowledged is not None:
            yield f"lost: write {commit.tag} was acknowledged, but is not in the feed"
