"""The settings of exports and imports; what `sections.py` says of settings holds for them."""

from __future__ import annotations

from typing import Annotated, Final

from msgspec import Meta, Struct

_MIB: Final = 1 << 20
_GIB: Final = 1 << 30


class Files(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """What exports and imports over HTTP may take of a node. Their files wait in `spool/` of the data directory."""

    exports_max: Annotated[
        int, Meta(ge=1, le=1024, description="Exports that wait or are downloaded; further ones are answered 429.")
    ] = 16
    export_wait_s: Annotated[
        float, Meta(ge=0.05, le=600, description="Time within which the download of an export has to begin.")
    ] = 60.0
    imports_max: Annotated[
        int, Meta(ge=1, le=1024, description="Imports that the node keeps; those that are done make room for new ones.")
    ] = 32
    imports_running_max: Annotated[
        int, Meta(ge=1, le=1024, description="Imports whose files are read at the same time; further ones wait.")
    ] = 4
    import_bytes_max: Annotated[
        int, Meta(ge=1, le=64 * _GIB, description="Largest file of an import, as it is sent: it may be packed.")
    ] = _GIB
    import_idle_s: Annotated[
        float,
        Meta(ge=0.05, le=604_800, description="Time without work or a request after which an import is deleted."),
    ] = 1800.0
    memory_bytes_max: Annotated[
        int, Meta(ge=128 * _MIB, le=1024 * _GIB, description="Memory of each process that reads a file, or writes CSV.")
    ] = _GIB
    runtime_max_s: Annotated[
        float,
        Meta(ge=0.001, le=86_400, description="Time that a preview, an import or the query of an export may work."),
    ] = 3600.0
