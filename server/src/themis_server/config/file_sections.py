"""The `[files]` settings. The conventions of `sections` apply."""

from __future__ import annotations

from typing import Annotated, Final

from msgspec import Meta, Struct

_MIB: Final = 1 << 20
_GIB: Final = 1 << 30


class Files(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """Resource limits for HTTP exports and imports. Their files are staged in `spool/` in the data directory."""

    exports_max: Annotated[
        int, Meta(ge=1, le=1024, description="Maximum exports pending or being downloaded; further requests get 429.")
    ] = 16
    export_wait_s: Annotated[
        float, Meta(ge=0.05, le=600, description="Time within which the download of an export must begin.")
    ] = 60.0
    imports_max: Annotated[
        int,
        Meta(
            ge=1, le=1024, description="Maximum imports retained by the node; finished ones are evicted for new ones."
        ),
    ] = 32
    imports_running_max: Annotated[
        int, Meta(ge=1, le=1024, description="Maximum imports reading their files concurrently; further ones wait.")
    ] = 4
    import_bytes_max: Annotated[
        int, Meta(ge=1, le=64 * _GIB, description="Maximum size of an import file as uploaded; it may be compressed.")
    ] = _GIB
    import_idle_s: Annotated[
        float,
        Meta(ge=0.05, le=604_800, description="Idle time (no work and no request) after which an import is deleted."),
    ] = 1800.0
    memory_bytes_max: Annotated[
        int,
        Meta(
            ge=128 * _MIB,
            le=1024 * _GIB,
            description="Memory limit of each subprocess that reads a file or writes CSV.",
        ),
    ] = _GIB
    runtime_max_s: Annotated[
        float,
        Meta(ge=0.001, le=86_400, description="Time limit of a preview, an import or an export's query."),
    ] = 3600.0
