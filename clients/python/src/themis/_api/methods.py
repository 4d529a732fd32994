"""Base classes of the mixins that make up the clients.

A mixin is a stateless class of methods that runs flows through `_run`. The async mixins are generated from the
hand-written sync ones (`tools/codegen/python_twins.py`).
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from contextlib import AbstractContextManager
from typing import TypeVar

from themis._core.async_driver import AsyncDriver
from themis._core.core import Core
from themis._core.flow import Flow
from themis._core.sync_driver import SyncDriver

__all__ = ["AsyncMethods", "Methods"]

_T = TypeVar("_T")


class Methods(ABC):
    """The base of the mixins of `ThemisClient`."""

    _core: Core
    _driver: SyncDriver

    def _span(self) -> AbstractContextManager[None]:
        return self._driver.span()

    @abstractmethod
    def _run(self, flow: Flow[_T]) -> _T:
        """Drive a flow to its end."""


class AsyncMethods(ABC):
    """The base of the mixins of `AsyncThemisClient`."""

    _core: Core
    _driver: AsyncDriver

    def _span(self) -> AbstractContextManager[None]:
        return self._driver.span()

    @abstractmethod
    async def _run(self, flow: Flow[_T]) -> _T:
        """Drive a flow to its end."""
