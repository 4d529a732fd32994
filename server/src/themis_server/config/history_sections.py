"""The `[history]` settings. The conventions of `sections` apply."""

from __future__ import annotations

from typing import Annotated

from msgspec import Meta, Struct


class History(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """What writes have replaced, from which they can be undone."""

    retention_s: Annotated[
        int, Meta(ge=0, le=31_536_000, description="How long the history of a write is kept. 0 turns it off.")
    ] = 21_600
    bytes_max: Annotated[
        int,
        Meta(
            ge=0,
            le=1 << 50,
            description="The most history on this node, before compression; the oldest is deleted first. "
            "0: a tenth of the data directory's disk.",
        ),
    ] = 0
