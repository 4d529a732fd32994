"""Periodic catalog cleanup, run for the whole cluster by the node that runs the placement controller."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from itertools import count
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.observability.log import get_logger

_EVERY_S: Final = 10.0
_FORGET_EVERY_ROUNDS: Final = 6
_log = get_logger(__name__)


async def clean_catalog(changes: CatalogChanges, is_controller: Callable[[], bool]) -> None:
    """Finish interrupted drops and delete expired idempotency records, until canceled.

    Args:
        changes: Performs the cleanup.
        is_controller: Returns whether this node runs the placement controller.
    """
    for number in count():
        if is_controller():
            try:
                await changes.finish_drops()
                if number % _FORGET_EVERY_ROUNDS == 0:
                    await changes.forget_expired()
            except ThemisServerError as error:
                _log.warning("metadata.tidy.failed", why=str(error))
        await asyncio.sleep(_EVERY_S)
