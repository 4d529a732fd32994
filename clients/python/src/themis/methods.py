"""What groups of methods stand on: the state of a client, and somebody who runs a flow.

A group is a class of methods without state of its own; `ThemisClient` is made of them. The groups of
`AsyncThemisClient` are generated: what is written by hand from its sync twin (`tools/codegen/python_twins.py`). So are
those of a handle, which knows a client and what its methods would be told each time.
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

__all__ = ["AsyncMethods", "AsyncOfCollection", "Methods", "OfCollection"]

_T = TypeVar("_T")


class Methods(ABC):
    """A group of methods of `ThemisClient`."""

    _core: Core

    @abstractmethod
    def _run(self, flow: Flow[_T]) -> _T:
        """Drive a flow to its end."""


class AsyncMethods(ABC):
    """A group of methods of `AsyncThemisClient`."""

    _core: Core

    @abstractmethod
    async def _run(self, flow: Flow[_T]) -> _T:
        """Drive a flow to its end."""


class _Handle:
    """What a handle holds.

    Attributes:
        name: The collection's name.
        model: Its model, as far as the handle knows: the first call finds out.
        namespace: The namespace it is in.
    """

    def __init__(self, name: str, model: Model, namespace: str, finds_model: bool) -> None:
        self.name = name
        self.model: Model = model
        self.namespace = namespace
        self._finds_model = finds_model
        # Refuses what can be no collection.
        keys_in(model, namespace, name)

    def _keys(self, key: object = None) -> CollectionKeys:
        """The keys of the collection. A `key` that is a URN of it tells the model."""
        if self._finds_model and (isinstance(key, Urn) or (isinstance(key, str) and is_urn(key))):
            # What is no URN is refused where it is read.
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


class OfCollection(_Handle):
    """A group of methods of `CollectionHandle`."""

    def __init__(
        self, client: ThemisClient, name: str, model: Model, namespace: str, *, finds_model: bool = False
    ) -> None:
        super().__init__(name, model, namespace, finds_model)
        self._client = client

    def _run(self, call: Callable[[ThemisClient, Model], _T], key: object = None) -> _T:
        """Make a call that needs the model. A wrong one is refused before anything is done, so it can be made again."""
        self._keys(key)
        try:
            result = call(self._client, self.model)
            if (mismatch := self._mismatch(result)) is None:
                return result
        except ModelMismatch as error:
            if not self._finds_model:
                raise
            mismatch = error
        # The answer to a HEAD has no body that would say it.
        expected: Any = mismatch.problem.get("expected")
        self.model = cast("Model", expected or self._client.get_collection(self.name, namespace=self.namespace).model)
        return call(self._client, self.model)


class AsyncOfCollection(_Handle):
    """A group of methods of `AsyncCollectionHandle`."""

    def __init__(
        self, client: AsyncThemisClient, name: str, model: Model, namespace: str, *, finds_model: bool = False
    ) -> None:
        super().__init__(name, model, namespace, finds_model)
        self._client = client

    async def _run(self, call: Callable[[AsyncThemisClient, Model], Awaitable[_T]], key: object = None) -> _T:
        """The twin of `OfCollection._run`."""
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
