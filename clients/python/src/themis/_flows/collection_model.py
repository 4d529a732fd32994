"""Finds the model of a handle's collection, which every URN contains, without a request of its own."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import TypeVar

from themis._core.core import Core
from themis._core.flow import Flow
from themis._flows.batch_result import BatchResult
from themis._flows.keys import CollectionKeys, as_urn, is_urn, keys_in
from themis.errors import ModelMismatch
from themis.urn import InvalidUrn, Urn

__all__ = ["ModelDetector"]

_T = TypeVar("_T")


class ModelDetector:
    """Assumes the client's `model`, else document, until a URN or a rejection tells another. Raises InvalidUrn."""

    def __init__(self, core: Core, name: str) -> None:
        self._core = core
        self._name = name
        self._keys = self._keys_of(core.options.model or "document")
        self._may_be_graph = core.options.model is None

    def keys(self, key: object = None) -> CollectionKeys:
        """Return the collection's key parser. If `key` is a URN of this collection, adopt its model."""
        if isinstance(key, Urn) or (isinstance(key, str) and is_urn(key)):
            # An invalid URN is reported later, when the key is parsed.
            with suppress(InvalidUrn):
                urn = as_urn(key)
                if (urn.namespace, urn.collection) == (self._core.options.namespace, self._name):
                    self._adopt(urn.model)
        return self._keys

    def call(self, call: Callable[[CollectionKeys], Flow[_T]], key: object = None, *, edges: bool = False) -> Flow[_T]:
        """Make a call that needs the model. A wrong model is rejected without effect, so retry with the right one.

        A write of `edges` first tries the model `graph`, which a missing collection then gets.
        """
        keys = self.keys(key)
        if edges and self._may_be_graph:
            keys = self._keys_of("graph")
        try:
            result = yield from call(keys)
            if (mismatch := _mismatch_of(result)) is None:
                return result
        except ModelMismatch as error:
            mismatch = error
        if not (expected := mismatch.problem.get("expected")):
            raise mismatch
        self._adopt(expected)
        return (yield from call(self._keys))

    def _adopt(self, model: str) -> None:
        self._keys, self._may_be_graph = self._keys_of(model), False

    def _keys_of(self, model: str) -> CollectionKeys:
        return keys_in(model, self._core.options.namespace, self._name, may_have_primary_key=True)


def _mismatch_of(result: object) -> ModelMismatch | None:
    """The error of a batch that did nothing because the collection has another model."""
    if not isinstance(result, BatchResult) or len(result.failed) != result.asked:
        return None
    return next((failure.error for failure in result.failed if isinstance(failure.error, ModelMismatch)), None)
