"""The `[idempotency]` settings. The conventions of `sections` apply."""

from __future__ import annotations

from typing import Annotated

from msgspec import Meta, Struct


class Idempotency(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """Retention of the outcomes of writes that carried an Idempotency-Key."""

    retention_s: Annotated[
        int, Meta(ge=1, le=31_536_000, description="How long a repeated key returns the original response.")
    ] = 86_400
    records_max: Annotated[
        int,
        Meta(ge=1, le=100_000_000, description="Keys chosen by callers, per namespace and shard; more are refused."),
    ] = 80_000_000
    generated_records_max: Annotated[
        int, Meta(ge=1, le=100_000_000, description="Keys made by SDKs, per namespace and shard; the oldest go first.")
    ] = 800_000

    @property
    def retention_ms(self) -> int:
        """The retention in the unit of records."""
        return self.retention_s * 1000
