"""Tells which stored element of an array each element of a typed put stands for.

Equal elements are paired first, by hashing. The others are paired by how many leaves they share, and then by how well
those leaves tell elements apart. An inverted index finds the candidates, so the work is near-linear.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Sequence, Set
from itertools import accumulate, groupby
from operator import itemgetter
from typing import Final, NamedTuple

_CANDIDATES_MAX: Final = 20_000
"""For one attribute of all elements together. A value that would exceed its share suggests no candidates."""
_OWNERS_MIN: Final = 4

Leaf = tuple[tuple[str, ...], Hashable]
"""A path without array positions, and its value."""


class Element(NamedTuple):
    """An element, divided by what its writer's type declares."""

    declared: Hashable
    undeclared: Hashable
    """None if there is nothing."""


class AmbiguousError(Exception):
    """It is open where the undeclared attributes of a stored element belong."""

    def __init__(self, position: int) -> None:
        super().__init__(position)
        self.path = [str(position)]


def pair(sent: Sequence[Element], stored: Sequence[Element], leaves: Callable[[Hashable], Set[Leaf]]) -> dict[int, int]:
    """Return the stored position for each sent one that has one; raises `AmbiguousError`."""
    pairs = _pair_equal(sent, stored)
    if len(pairs) < min(len(sent), len(stored)):
        new, old = [[leaves(one.declared) for one in side] for side in (sent, stored)]
        _pair_similar(pairs, new, old, [one.undeclared for one in stored])
        _refuse_moved_edits(pairs, sent, stored)
    return pairs


def _refuse_moved_edits(pairs: dict[int, int], sent: Sequence[Element], stored: Sequence[Element]) -> None:
    """An element that was both changed and moved past another may as well be a new one, beside a removed one."""
    ordered = sorted(pairs.items())
    origins = [was for _, was in ordered]
    highest, lowest = accumulate(origins, max), reversed(list(accumulate(reversed(origins), min)))
    for (at, was), before, after in zip(ordered, highest, lowest, strict=True):
        if before != after and stored[was].undeclared is not None and sent[at].declared != stored[was].declared:
            raise AmbiguousError(was)


def _pair_equal(sent: Sequence[Element], stored: Sequence[Element]) -> dict[int, int]:
    groups = defaultdict[Hashable, tuple[list[int], list[int]]](lambda: ([], []))
    for side, elements in enumerate((sent, stored)):
        for at, element in enumerate(elements):
            groups[element.declared][side].append(at)
    pairs: dict[int, int] = {}
    for new, old in groups.values():
        if 0 < len(new) < len(old) and len({stored[at].undeclared for at in old}) > 1:
            raise AmbiguousError(next(at for at in old if stored[at].undeclared is not None))
        unmoved = set[int]() if len(new) == len(old) else set(new).intersection(old)
        pairs.update(zip(unmoved, unmoved, strict=True))
        pairs.update(zip(*[[at for at in side if at not in unmoved] for side in (new, old)], strict=False))
    return pairs


def _pair_similar(
    pairs: dict[int, int], new: Sequence[Set[Leaf]], old: Sequence[Set[Leaf]], undeclared: Sequence[Hashable]
) -> None:
    free = set(range(len(old))).difference(pairs.values())
    for _, level in groupby(_candidates(pairs, free, new, old), itemgetter(0)):
        tied = [(at, was) for _, at, was in level if at not in pairs and was in free]
        choices, claims = Counter([at for at, _ in tied]), Counter([was for _, was in tied])
        outcomes = Counter([at for at, _ in {(at, undeclared[was]) for at, was in tied}])
        for at, was in tied:
            if undeclared[was] is not None and (outcomes[at] > 1 or claims[was] > choices[at]):
                raise AmbiguousError(was)
            if at not in pairs and was in free:
                pairs[at] = was
                free.remove(was)
    # What is left counts as removed and added, unless it may as well have been edited.
    if added := set(range(len(new))).difference(pairs):
        shared = set[Leaf]().union(*[new[at] for at in added])
        for was in sorted(free):
            if undeclared[was] is not None and (was in added or len(old[was]) < 2 or not shared.isdisjoint(old[was])):
                raise AmbiguousError(was)


def _candidates(
    pairs: dict[int, int], free: Set[int], new: Sequence[Set[Leaf]], old: Sequence[Set[Leaf]]
) -> list[tuple[tuple[int, int], int, int]]:
    """Return (similarity, sent position, stored position) of the elements without a pair, the most similar first."""
    # An attribute that identifies elements has many values, and they survive the put.
    weights = Counter([path for path, _ in set[Leaf]().union(*new) & set[Leaf]().union(*old)])

    def similarity(shared: Iterable[Leaf]) -> tuple[int, int]:
        weighed = [weights[path] for path, _ in shared]
        return len(weighed), sum(weighed)

    owners = defaultdict[Leaf, list[int]](list)
    for was in free:
        for leaf in old[was]:
            owners[leaf].append(was)
    found, owners_max = [], max(_CANDIDATES_MAX // (len(new) - len(pairs)), _OWNERS_MIN)
    for at in set(range(len(new))).difference(pairs):
        common = {leaf for leaf in new[at] if len(owners[leaf]) > owners_max}
        unseen = similarity(common)  # the most that an element can have which is no candidate
        candidates = {was for leaf in new[at] - common for was in owners[leaf]}
        found += [(score, at, was) for was in candidates if (score := similarity(new[at] & old[was])) > unseen]
    return sorted(found, reverse=True)
