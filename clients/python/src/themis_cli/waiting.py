"""Polls for what the server cannot be asked to wait for."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from tenacity import Retrying, retry_if_result, wait_exponential

__all__ = ["wait_while"]

_PAUSES: Final = wait_exponential(multiplier=0.02, exp_base=1.15, max=0.5)
"""They grow slowly, so that the last one adds only a small part to the whole wait."""


def wait_while(is_pending: Callable[[], bool]) -> None:
    """Call a function until it returns False or raises."""
    Retrying(retry=retry_if_result(bool), wait=_PAUSES)(is_pending)
