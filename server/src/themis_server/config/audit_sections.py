"""The settings of the audit log."""

from __future__ import annotations

from typing import Annotated, Literal

from msgspec import Meta, Struct


class Audit(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """The audit log, in `audit/` of the data directory."""

    log_bytes_max: Annotated[
        int,
        Meta(
            ge=1 << 16,
            le=1 << 30,
            description="The size of each of the four logs: administration, logins, refusals and data. Beyond it, the "
            "log's oldest file is deleted.",
        ),
    ] = 64 << 20
    data_access: Annotated[
        Literal["none", "writes", "all"],
        Meta(description="Which requests for data are recorded. `writes` includes all AQL, since any query may write."),
    ] = "none"
