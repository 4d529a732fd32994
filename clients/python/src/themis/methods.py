"""Base classes of the mixins that make up the clients and the collection handles.

A mixin is a stateless class of methods that runs flows through `_run`. The async mixins are generated from the
hand-written sync ones (`tools/codegen/python_twins.py`). Handle mixins hold a client and the collection's name, model
and namespace.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Any, TypeVar, cast

from themis.batch_result import BatchResult
from themis.core import Core
from themis.errors import ModelMismatch
from themis.flow import Flow
from themis.keys import CollectionKeys, as_urn, is_urn, keys_in
from themis.urn import InvalidUrn, Urn

if TYPE_CHECKING:
    from themis._generated.models import Model
    from themis.async_client import AsyncThemisClient
    from themis.client import ThemisClient

__all__ = ["AsyncHandleMethods", "AsyncMethods", "HandleMethods", "Methods"]

_T = TypeVar("_T")


class Methods(ABC):
    """The base of the mixins of `ThemisClient`."""

    _core: Core

    @abstractmethod
    def _run(self, flow: Flow[_T]) -> _T:
        """Drive a flow to its end."""


class AsyncMethods(ABC):
    """The base of the mixins of `AsyncThemisClient`."""

    _core: Core

    @abstractmethod
    async def _run(self, flow: Flow[_T]) -> _T:
        """Drive a flow to its end."""


class _Handle:
    """The state of a collection handle.

    Attributes:
        name: The collection's name.
        model: Its model, as far as known; the first call detects it.
        namespace: Its namespace.
    """

    def __init__(self, name: str, model: Model, namespace: str, finds_model: bool) -> None:
        self.name = name
        self.model: Model = model
        self.namespace = namespace
        self._finds_model = finds_model
        # Validates the names.
        keys_in(model, namespace, name)

    def _keys(self, key: object = None) -> CollectionKeys:
        """Return the collection's key parser. If `key` is a URN of this collection, adopt its model."""
        if self._finds_model and (isinstance(key, Urn) or (isinstance(key, str) and is_urn(key))):
            # An invalid URN is reported later, when the key is parsed.
            with suppress(InvalidUrn):
                urn = as_urn(key)
                if (urn.namespace, urn.collection) == (self.namespace, self.name):
                    self.model = cast("Model", urn.model)
        return keys_in(self.model, self.namespace, self.name)

    def _mismatch(self, result: object) -> ModelMismatch | None:
        """The error of a batch that did nothing because the collection has another model."""
        if not self._finds_model or not isinstance(result, BatchResult):
            return None
        errors = (failure.error for failure in result.failed)
        is_untouched = len(result.failed) == result.asked
        return next((error for error in errors if isinstance(error, ModelMismatch)), None) if is_untouched else None


class HandleMethods(_Handle):
    """The base of the mixins of `CollectionHandle`."""

    def __init__(
        self, client: ThemisClient, name: str, model: Model, namespace: str, *, finds_model: bool = False
    ) -> None:
        super().__init__(name, model, namespace, finds_model)
        self._client = client

    def _run(self, call: Callable[[ThemisClient, Model], _T], key: object = None) -> _T:
        """Make a call that needs the model. A wrong model is rejected without effect, so retry with the right one."""
        self._keys(key)
        try:
            result = call(self._client, self.model)
            if (mismatch := self._mismatch(result)) is None:
                return result
        except ModelMismatch as error:
            if not self._finds_model:
                raise
            mismatch = error
        # A HEAD response has no body with the expected model.
        expected: Any = mismatch.problem.get("expected")
        self.model = cast("Model", expected or self._client.get_collection(self.name, namespace=self.namespace).model)
        return call(self._client, self.model)


class AsyncHandleMethods(_Handle):
    """The base of the mixins of `AsyncCollectionHandle`."""

    def __init__(
        self, client: AsyncThemisClient, name: str, model: Model, namespace: str, *, finds_model: bool = False
    ) -> None:
        super().__init__(name, model, namespace, finds_model)
        self._client = client

    async def _run(self, call: Callable[[AsyncThemisClient, Model], Awaitable[_T]], key: object = None) -> _T:
        """The twin of `HandleMethods._run`."""
        self._keys(key)
        try:
            result = await call(self._client, self.model)
            if (mismatch := self._mismatch(result)) is None:
                return result
        except ModelMismatch as error:
            if not self._finds_model:
                raise
            mismatch = error
        expected: Any = mismatch.problem.get("expected")
        self.model = cast(
            "Model", expected or (await self._client.get_collection(self.name, namespace=self.namespace)).model
        )
        return await call(self._client, self.model)
