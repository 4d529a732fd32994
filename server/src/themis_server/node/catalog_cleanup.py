"""Periodic catalog cleanup, run for the whole cluster by the node that runs the placement controller."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.gateway.catalog import CatalogChanges
from themis_server.observability.log import get_logger

_EVERY_S: Final = 60.0
_log = get_logger(__name__)


async def clean_catalog(changes: CatalogChanges, is_controller: Callable[[], bool]) -> None:
    """Finish interrupted drops and delete expired idempotency records, until canceled.

    Args:
        changes: Performs the cleanup.
        is_controller: Returns whether this node runs the placement controller.
    """
    while True:
        if is_controller():
            try:
                await changes.finish_drops()
                await changes.forget_expired()
            except ThemisServerError as error:
                _log.warning("metadata.tidy.failed", why=str(error))
        await asyncio.sleep(_EVERY_S)
