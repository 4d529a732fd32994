"""An update whose result the handle's type may refuse, depending on what is stored: it commits only if that fits."""

from __future__ import annotations

from typing import Any

from themis._core.core import Core
from themis._core.flow import Flow
from themis._flows.document_codec import DocumentCodec
from themis._flows.document_queries import UpdateOperators
from themis._flows.entities import IfMatch
from themis._flows.keys import EntityKey
from themis._transactions.attempt import CollectionRef
from themis._transactions.reruns import RerunPolicy

__all__ = ["checked_update"]


def checked_update(
    core: Core,
    name: str,
    codec: DocumentCodec,
    key: EntityKey,
    operators: UpdateOperators,
    if_match: IfMatch | None,
    upsert: bool,
) -> Flow[Any]:
    """Run the update as a transaction, and return the new document."""
    core = core.with_options(query_idempotency_key=None).until(core.clock() + core.options.timeout_s)
    collection = CollectionRef(core.options.model, core.options.namespace, name)
    policy = RerunPolicy(core, None, None, read_only=False, cascades="immediate")
    while True:
        attempt = policy.next_attempt()
        try:
            yield from attempt.update(collection, codec, key, operators, if_match, upsert)
            yield from attempt.commit()
        except Exception as error:
            if not (yield from policy.should_rerun(attempt, error)):
                yield from attempt.release()
                raise
        else:
            return (yield from attempt.committed(collection, key, codec))
