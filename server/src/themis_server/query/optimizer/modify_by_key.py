"""Changes of documents know them by their keys."""

from __future__ import annotations

import msgspec

from themis_server.query.planner.steps import Modify, Scan, Step, Variable
from themis_server.query.tree import Attribute


def change_by_key(steps: tuple[Step, ...], is_nested: bool) -> tuple[Step, ...]:
    """`FOR d IN c UPDATE d WITH {...} IN c`: of each document only the key is kept until all are found."""
    documents = {step.variable.id for step in steps if isinstance(step, Scan)}
    return tuple([_by_key(step, documents) if isinstance(step, Modify) else step for step in steps])


def _by_key(step: Modify, documents: set[int]) -> Modify:
    key = step.key
    if not isinstance(key, Variable) or key.id not in documents or not step.options.ignore_revisions:
        return step
    return msgspec.structs.replace(step, key=Attribute(of=key, name="_key", at=key.at))
