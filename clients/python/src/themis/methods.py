"""Base classes of the mixins that make up the clients and the collection handles.

A mixin is a stateless class of methods that runs flows through `_run`. The async mixins are generated from the
hand-written sync ones (`tools/codegen/python_twins.py`). Handle mixins hold a client and the collection's name, model
and namespace.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Any, Literal, TypeVar, cast

from themis._generated.models import Collection, EntityList
from themis.arguments import read_options
from themis.batch_result import BatchResult
from themis.calls import call_operation, timeout_of
from themis.core import Core
from themis.document_queries import DocumentQueries
from themis.entities import Entity
from themis.errors import ModelMismatch
from themis.flow import Flow
from themis.keys import CollectionKeys, as_urn, is_urn, keys_in
from themis.listing import ListedEntity, check_listing, list_page
from themis.options import Consistency, IdempotencyKey
from themis.typed_decoding import decoder_of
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

    def __init__(
        self, core: Core, name: str, model: Model, namespace: str, finds_model: bool, kind: type[Any] | None
    ) -> None:
        self._core = core if kind is None else core.with_options(fill_keys=True)
        self._type = kind
        self.name = name
        self.model: Model = model
        self.namespace = namespace
        self._finds_model = finds_model
        self._is_model_assumed = finds_model
        # Validates the names.
        keys_in(model, namespace, name)

    def _keys(self, key: object = None) -> CollectionKeys:
        """Return the collection's key parser. If `key` is a URN of this collection, adopt its model."""
        if self._finds_model and (isinstance(key, Urn) or (isinstance(key, str) and is_urn(key))):
            # An invalid URN is reported later, when the key is parsed.
            with suppress(InvalidUrn):
                urn = as_urn(key)
                if (urn.namespace, urn.collection) == (self.namespace, self.name):
                    self.model, self._is_model_assumed = cast("Model", urn.model), False
        return keys_in(self.model, self.namespace, self.name, may_have_primary_key=True)

    def _queries(
        self,
        timeout: float | None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        *,
        idempotency_key: IdempotencyKey = False,
    ) -> DocumentQueries:
        """Return the operations by filter, with the options of one call."""
        core = self._core
        if (timeout, consistency, max_lag_ms) != (None, None, None):
            core = core.with_options(
                timeout_s=timeout_of(core, timeout),
                has_default_timeout=core.options.has_default_timeout and timeout is None,
                read=read_options(core, consistency, max_lag_ms),
            )
        return DocumentQueries(core, self.namespace, self.name, self._type, idempotency_key)

    @property
    def _bulk_core(self) -> Core:
        """The core for reading many documents, which `_with_key` then decodes."""
        return self._core if self._type is None else self._core.with_raw_numbers()

    def _page_reader(
        self,
        page_size: int = 500,
        include: Literal["doc", "version"] = "doc",
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> Callable[[str | None], Flow[EntityList]]:
        """Validate the options of a listing, and return a function that reads the page at a cursor."""
        check_listing(page_size, include)
        core, read = self._bulk_core, read_options(self._core, consistency, max_lag_ms)
        return lambda cursor: list_page(core, self.namespace, self.name, page_size, include, cursor, read, timeout)

    def _with_key(self, entity: Entity | ListedEntity) -> Any:
        """Return an entity's document with its `_key`, as the handle's type."""
        row = {"_key": entity.key, **(entity.doc or {})}
        return row if self._type is None else decoder_of(self._type).convert(row, self.name, entity.version)

    def _with_model(self, call: Callable[[CollectionKeys], Flow[_T]], key: object, edges: bool) -> Flow[_T]:
        """Make a call that needs the model. A wrong model is rejected without effect, so retry with the right one.

        A write of `edges` first tries the model `graph`, which a missing collection then gets.
        """
        keys = self._keys(key)
        if edges and self._is_model_assumed:
            keys = keys_in("graph", self.namespace, self.name, may_have_primary_key=True)
        try:
            result = yield from call(keys)
            if (mismatch := self._mismatch(result)) is None:
                return result
        except ModelMismatch as error:
            if not self._finds_model:
                raise
            mismatch = error
        expected = mismatch.problem.get("expected")
        if not expected:  # a HEAD response has no body
            path = {"namespace": self.namespace, "collection": self.name}
            expected = (yield from call_operation(self._core, "getCollection", Collection, None, path=path)).model
        self.model, self._is_model_assumed = cast("Model", expected), False
        return (yield from call(self._keys()))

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
        self,
        client: ThemisClient,
        name: str,
        model: Model,
        namespace: str,
        *,
        finds_model: bool = False,
        type: type[Any] | None = None,
    ) -> None:
        core, self._drive = client._core, client._run  # pyright: ignore[reportPrivateUsage]
        super().__init__(core, name, model, namespace, finds_model, type)
        self._client = client

    def _run(self, call: Callable[[CollectionKeys], Flow[_T]], key: object = None, *, edges: bool = False) -> _T:
        return self._drive(self._with_model(call, key, edges))


class AsyncHandleMethods(_Handle):
    """The base of the mixins of `AsyncCollectionHandle`."""

    def __init__(
        self,
        client: AsyncThemisClient,
        name: str,
        model: Model,
        namespace: str,
        *,
        finds_model: bool = False,
        type: type[Any] | None = None,
    ) -> None:
        core, self._drive = client._core, client._run  # pyright: ignore[reportPrivateUsage]
        super().__init__(core, name, model, namespace, finds_model, type)
        self._client = client

    async def _run(self, call: Callable[[CollectionKeys], Flow[_T]], key: object = None, *, edges: bool = False) -> _T:
        return await self._drive(self._with_model(call, key, edges))
