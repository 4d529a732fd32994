"""Writes whose result the handle's type may refuse, depending on what is stored. They commit only if it fits."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from themis._codec.json_codec import Document
from themis._core.core import Core
from themis._core.flow import Flow
from themis._flows.document_codec import DocumentCodec
from themis._flows.document_queries import UpdateOperators
from themis._flows.entities import IfMatch, WriteResult
from themis._flows.keys import EntityKey
from themis._flows.model_patch import ModelPatch
from themis._transactions.attempt import Attempt, CollectionRef
from themis._transactions.reruns import RerunPolicy

__all__ = ["CheckedWrites"]


class CheckedWrites:
    """Runs one write to one document as a transaction."""

    def __init__(self, core: Core, name: str, codec: DocumentCodec, key: EntityKey) -> None:
        self._core = core.with_options(query_idempotency_key=None).until(core.clock() + core.options.timeout_s)
        self._collection = CollectionRef(core.options.model, core.options.namespace, name)
        self._codec = codec
        self._key = key

    def update(self, operators: UpdateOperators, if_match: IfMatch | None, upsert: bool) -> Flow[Any]:
        """Update the document, and return it."""
        result = yield from self._commit(
            lambda attempt: attempt.update(self._collection, self._codec, self._key, operators, if_match, upsert)
        )
        return self._codec.decode_entity(result.document, result.key, result.version)

    def patch(self, changes: Document | ModelPatch, if_match: IfMatch | None) -> Flow[WriteResult]:
        """Merge changes into the document."""

        def write(attempt: Attempt) -> Flow[Any]:
            yield from attempt.patch(self._collection, self._key, changes, if_match)
            yield from attempt.get(self._collection, self._key, self._codec)

        return self._commit(write)

    def _commit(self, write: Callable[[Attempt], Flow[Any]]) -> Flow[WriteResult]:
        policy = RerunPolicy(self._core, None, None, read_only=False, cascades="immediate")
        while True:
            attempt = policy.next_attempt()
            try:
                yield from write(attempt)
                yield from attempt.commit()
            except Exception as error:
                if not (yield from policy.should_rerun(attempt, error)):
                    yield from attempt.release()
                    raise
            else:
                return (yield from attempt.result_for(self._collection, self._key))
