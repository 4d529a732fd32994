"""Reduces the work of sorts."""

from __future__ import annotations

from itertools import pairwise

import msgspec

from themis_server.query.planner.analysis import has_writing_subquery
from themis_server.query.planner.effects import has_effect
from themis_server.query.planner.steps import Limit, Parameter, Sort, Step
from themis_server.query.tree import Literal


def remove_constant_sort_keys(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Constant sort key elimination: drop keys that are literals or bind parameters, and a sort left with none.

    >>> explain("FOR u IN users SORT 1, u.age RETURN u")
    FOR u IN users  about 100 rows; full scan of 100 documents
      SORT u.age    about 100 rows
      RETURN u      about 100 rows

    Does not apply to other constant expressions, such as `1 + 1`.
    """
    found: list[Step] = []
    for step in steps:
        if isinstance(step, Sort):
            keys = tuple([key for key in step.keys if not isinstance(key.value, Literal | Parameter)])
            if not keys:
                continue
            if len(keys) < len(step.keys):
                step = msgspec.structs.replace(step, keys=keys)
        found.append(step)
    return tuple(found)


def use_top_k_sort(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Top-k sort: if a LIMIT directly follows a sort, retain only the first offset + count rows.

    >>> explain("FOR u IN users SORT u.age LIMIT 3 RETURN u")
    FOR u IN users  about 100 rows; full scan of 100 documents
      SORT u.age    about 3 rows; top-k sort, k = 3
      LIMIT 3       about 3 rows
      RETURN u      about 3 rows

    Does not apply if the LIMIT computes `full_count`, to keys with an assertion, or after a subquery that writes.
    """
    found = list(steps)
    for at, (step, following) in enumerate(pairwise(steps)):
        if has_writing_subquery(step):  # later rules would use the limit to skip rows, and so their writes
            break
        if (
            isinstance(step, Sort)
            and isinstance(following, Limit)
            and following.count is not None
            and not following.full_count
            and not has_effect(step)
        ):
            found[at] = msgspec.structs.replace(step, limit=following.offset + following.count)
    return tuple(found)
