"""Carries out conversions on the elected controller. It keeps nothing in memory, so any node can take over."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Final

from msgspec.structs import replace

from themis_server.conversion.converter import Converter
from themis_server.conversion.records import ConversionRecords
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.maintenance.min_version import MinVersion
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger

_PARALLEL_MAX: Final = 4
_POLL_S: Final = 0.2
_RETRY_S: Final = 1.0
_FINAL: Final = (ErrorCode.CONVERSION_CONFLICT, ErrorCode.QUOTA_EXCEEDED, ErrorCode.DISK_FULL)
"""Waiting would only keep the namespace read-only."""
_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


class ConversionRunner:
    """Runs on every node, and acts while `is_elected`."""

    def __init__(
        self,
        gateway: Gateway,
        converter: Converter,
        records: ConversionRecords,
        versions: MinVersion,
        is_elected: Callable[[], bool],
    ) -> None:
        self._catalog = gateway.catalog_sync.catalog
        self._topology = gateway.routing.topology
        self._converter = converter
        self._records = records
        self._versions = versions
        self._is_elected = is_elected

    async def run(self) -> None:
        """Drive conversions until canceled."""
        running: dict[str, asyncio.Task[None]] = {}
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(self._restore_min_version())
            while True:
                running = {name: task for name, task in running.items() if not task.done()}
                for name in sorted(self._catalog.converting - running.keys()):
                    if self._is_elected() and (len(running) < _PARALLEL_MAX or self._state(name) == "canceling"):
                        running[name] = tasks.create_task(self._drive(name), name="conversion")
                await asyncio.sleep(_POLL_S)

    async def _restore_min_version(self) -> None:
        """Once after a start: a recovery may have set back a shard or the topology."""
        while True:
            converted = [one.record.converted for one in self._catalog.by_id.values()]
            version = max([self._topology.current.min_version, *[one.min_version for one in converted if one]])
            try:
                if version:
                    await self._versions.advance_to(version)
                    await self._versions.require(version)
                return
            except ThemisServerError as error:
                _log.warning("conversion.versions.delayed", why=describe_error(error))
                await asyncio.sleep(_RETRY_S)

    def _state(self, name: str) -> str:
        namespace = self._catalog.namespaces.get(name)
        return "" if namespace is None or namespace.record.conversion is None else namespace.record.conversion.state

    async def _drive(self, name: str) -> None:
        while name in self._catalog.converting and self._is_elected():
            try:
                await self._step(name)
            except ThemisServerError as error:
                is_race = error.code == ErrorCode.METADATA_CONFLICT
                if not is_race:
                    _log.warning("conversion.delayed", namespace=name, why=describe_error(error))
                await asyncio.sleep(_POLL_S if is_race else _RETRY_S)

    async def _step(self, name: str) -> None:
        state = self._state(name)
        try:
            await self._converter.step(name)
        except ThemisServerError as error:
            if error.code in _FINAL and self._state(name) in ("copying", "indexing"):
                await self._records.cancel(name, error.detail)
            elif error.code != ErrorCode.METADATA_CONFLICT:
                await self._note_delay(name, error.detail)
            raise
        await self._note_delay(name, "")
        if self._state(name) == state == "indexing":
            await asyncio.sleep(_POLL_S)

    async def _note_delay(self, name: str, why: str) -> None:
        if name in self._catalog.converting:
            namespace = self._catalog.namespace(name)
            if (progress := await self._records.progress(name)).delay != why:
                await self._records.checkpoint(namespace, replace(progress, delay=why))
