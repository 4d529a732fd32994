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
    rounds = count()
    while True:
        steps = [changes.key_ages.follow]
        if is_controller():
            steps += [changes.forget_expired] * (next(rounds) % _FORGET_EVERY_ROUNDS == 0) + [changes.finish_drops]
        for step in steps:
            try:
                await step()
            except ThemisServerError as error:
                _log.warning("metadata.tidy.failed", why=str(error))
        await asyncio.sleep(_EVERY_S)
