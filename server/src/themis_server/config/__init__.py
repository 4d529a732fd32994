"""Node configuration: a TOML file, `THEMIS_<SECTION>_<KEY>` variables and flags, merged into a frozen `Config`.

An unknown name is an error that suggests the nearest one; an invalid value is an error that gives its source and the
allowed values. The result is fully validated, so its users need not check it again. This package imports no other part
of the server.
"""

from themis_server.config.checks import check, warnings
from themis_server.config.errors import ConfigError
from themis_server.config.history_sections import History
from themis_server.config.idempotency_sections import Idempotency
from themis_server.config.load import LoadedConfig, load, load_with_origins
from themis_server.config.render import render_reference, render_toml
from themis_server.config.sections import (
    Audit,
    Backup,
    Catalog,
    Cluster,
    Config,
    Encryption,
    Files,
    Http,
    Limits,
    Log,
    Metadata,
    Node,
    Peer,
    Query,
    Raft,
    Shards,
    Storage,
    is_loopback,
)

__all__ = [
    "Audit",
    "Backup",
    "Catalog",
    "Cluster",
    "Config",
    "ConfigError",
    "Encryption",
    "Files",
    "History",
    "Http",
    "Idempotency",
    "Limits",
    "LoadedConfig",
    "Log",
    "Metadata",
    "Node",
    "Peer",
    "Query",
    "Raft",
    "Shards",
    "Storage",
    "check",
    "is_loopback",
    "load",
    "load_with_origins",
    "render_reference",
    "render_toml",
    "warnings",
]
