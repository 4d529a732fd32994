"""Tells the requests of jobs from those of clients, so that a job does not give way to itself.

Shard requests and log commands copy the mark when they are created, which carries it to other nodes. Nothing but
admission control may depend on it.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Final

_mark: Final = ContextVar("is_background", default=False)

in_background: Final = _mark.get
"""Whether the current task works for a job."""


@contextmanager
def as_background(is_background: bool = True) -> Iterator[None]:
    """Mark the work of a block, and of the tasks and connections that begin in it."""
    token = _mark.set(is_background)
    try:
        yield
    finally:
        _mark.reset(token)
