"""Waits for a job that a command has started, and shows its progress."""

from __future__ import annotations

import sys
import time
from collections.abc import Callable
from typing import Final, TypeVar

from themis_server.cli.admin.client import Client, ResponseError, UnreachableError
from themis_server.cli.admin.jobs import status_of
from themis_server.cli.admin.progress import progress

T = TypeVar("T")

_POLL_S: Final = 0.2
_UNAVAILABLE: Final = 503


def follow(client: Client, job_id: str, fetch_result: Callable[[], T | None]) -> T:
    """Call `fetch_result` until it returns one."""
    try:
        with progress() as show:
            while True:
                try:
                    if (result := fetch_result()) is not None:
                        return result
                    show(f"{job_id}: {status_of(client.get(f'/jobs/{job_id}'))}")
                except (ResponseError, UnreachableError) as error:  # the job outlasts its node
                    if isinstance(error, ResponseError) and error.status != _UNAVAILABLE:
                        raise
                    show(f"{job_id}: {error.summary}")
                time.sleep(_POLL_S)
    except KeyboardInterrupt:
        print(f"The job goes on; `themis-admin jobs cancel {job_id}` stops it.", file=sys.stderr)
        raise
