"""The files through which `themis-server recover promote` talks to the running node of a data directory.

Whoever can write there may promote the node. The API could not tell who may: a login needs the metadata's quorum.
"""

from __future__ import annotations

from pathlib import Path
from typing import Final, Literal

import msgspec

REQUEST_LIFETIME_S: Final = 5.0
"""The command rewrites its request while it waits, so one that it left behind cannot promote the node later."""


class Request(msgspec.Struct, frozen=True):
    """Asks what a promotion would lose, asks for one, or asks how the last one ended."""

    id: str
    action: Literal["preview", "promote", "outcome"]


class Answer(msgspec.Struct, frozen=True):
    """The node's answer to the request `id`; `text` is for the operator."""

    id: str
    status: Literal["refused", "possible", "started", "promoted"]
    text: str


class PromotionFiles:
    """The paths of those files."""

    def __init__(self, data_path: Path) -> None:
        self.request = data_path / "promote.request"
        self.answer = data_path / "promote.answer"
        self.pending = data_path / "promotion.json"
        """Exists while the node takes part in a promotion, which its next start continues."""
