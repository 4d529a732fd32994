"""Signs feed positions, so that a reader cannot use a feed to get values that were replaced before it began to read.

Only admins may read the history. But anybody can construct a position, or ask for that of an earlier time. So any other
caller gets replaced revisions only after a signed position. The server signs the positions that follow "start", "now",
or a batch that has caught up.

    position~signature  .suffix~signature

Each signature covers the whole position up to it.
"""

from __future__ import annotations

import hmac
import re
from base64 import urlsafe_b64encode
from hashlib import blake2b
from typing import Final

from msgspec.structs import replace

from themis_server.gateway.feed.batch import Batch
from themis_server.gateway.feed.position import SUFFIX

_SIGNATURE: Final = re.compile(r"~[\w-]{12}", re.ASCII)
_SIGNATURE_BYTES: Final = 9


def unsigned(position: str) -> str:
    """Return a position without its signatures."""
    return _SIGNATURE.sub("", position)


class Signatures:
    """Those of one namespace."""

    def __init__(self, key: bytes) -> None:
        self._empty = blake2b(key=key, digest_size=_SIGNATURE_BYTES)

    def is_signed(self, position: str) -> bool:
        """Whether a position ends with its signature."""
        expected = _extended(self._empty.copy(), unsigned(position))
        return hmac.compare_digest(position[-len(expected) :].encode(), expected.encode())

    def signed(self, batch: Batch, *, with_changes: bool) -> Batch:
        """Sign the position after a batch, and `with_changes` those within it."""
        changes, state = list(batch.changes), self._empty
        for at, one in enumerate(changes if with_changes else ()):
            state = state if one.position.startswith(SUFFIX) else self._empty.copy()
            changes[at] = replace(one, position=one.position + _extended(state, one.position))
        return batch._replace(changes=changes, position=batch.position + _extended(self._empty.copy(), batch.position))


def _extended(state: blake2b, text: str) -> str:
    """Add a text to what is signed, and return the signature."""
    state.update(text.encode())
    return "~" + urlsafe_b64encode(state.digest()).decode()
