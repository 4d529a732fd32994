"""Tells an Idempotency-Key that an SDK generated from one that its caller chose.

A generated key has a fixed prefix and 24 random hex digits, and a suffix if it is for a part of a batch.
"""

from __future__ import annotations

import re
from typing import Final

from themis_server.statemachine.commands.pools import KeyOrigin

_GENERATED_PREFIX: Final = "7e315db0"
_GENERATED_KEY: Final = re.compile(rf"{_GENERATED_PREFIX}[0-9a-f]{{24}}(?:\..+\.[0-9a-f]{{16}})?")


def key_origin(key: str) -> KeyOrigin:
    """Return who made the key of a request."""
    return KeyOrigin.GENERATED if _GENERATED_KEY.fullmatch(key) else KeyOrigin.CALLER
