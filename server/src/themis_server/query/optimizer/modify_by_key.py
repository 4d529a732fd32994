"""Retains only the keys of the documents that a query modifies."""

from __future__ import annotations

import msgspec

from themis_server.query.planner.steps import Modify, Scan, Step, Variable
from themis_server.query.tree import Attribute


def modify_by_key(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """Projection pushdown for writes: replace a scanned document that only identifies the target with its `_key`.

    A write buffers all its input rows, so this saves holding the documents.

    >>> explain("FOR u IN users UPDATE u WITH {seen: true} IN users")
    FOR u IN users     about 100 rows; full scan of 100 documents, only _key
      UPDATE IN users  about 100 rows; after reading all input rows

    Does not apply with `ignoreRevs: false`, which needs `_rev`, or if the target is not a scan's variable.
    """
    documents = {step.variable.id for step in steps if isinstance(step, Scan)}
    return tuple([_by_key(step, documents) if isinstance(step, Modify) else step for step in steps])


def _by_key(step: Modify, documents: set[int]) -> Modify:
    key = step.key
    if not isinstance(key, Variable) or key.id not in documents or not step.options.ignore_revisions:
        return step
    return msgspec.structs.replace(step, key=Attribute(of=key, name="_key", at=key.at))
