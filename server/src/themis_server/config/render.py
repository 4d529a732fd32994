"""Renders the configuration as commented TOML and as the reference page of the manual."""

from __future__ import annotations

import textwrap
from collections.abc import Mapping
from typing import Final

from msgspec import Struct

from themis_server.config.memory import SHARES
from themis_server.config.sections import Config
from themis_server.config.settings import INTERNAL, SECTIONS, Section, Setting, Value

__all__ = ["render_reference", "render_section", "render_toml"]

_WIDTH: Final = 100
_ESSENTIAL: Final = {
    "node.id": "Give each node its own name.",
    "node.cluster": "Use the cluster name that is in the certificates.",
    "node.data_dir": "Put it on a persistent disk.",
    "node.rack": "Name the rack or zone, so that replicas are spread over them.",
    "http.host": "Set the address on which clients connect.",
    "peer.host": "Set the address on which other nodes connect.",
    "peer.tls_cert": "Set it together with `peer.tls_key` and `peer.tls_ca`.",
    "cluster.seeds": "List the peer addresses of three nodes.",
    "cluster.secret_file": "Give all nodes the same secret.",
    "memory.budget_bytes": "Set it if the node shares its machine.",
    "backup.destination": "Without it, the cluster takes no backups by itself.",
    "encryption.key_file": "Set it to encrypt the data at rest. Backups then need `backup.key_file`.",
}
"""The settings that an operator of a production cluster has to decide, each with advice."""
_DERIVED: Final = {name: str(share) for name, share in SHARES.items()} | {"shards.count": "one for each process"}
"""The defaults that follow other settings."""


def render_toml(config: Config, origins: Mapping[str, str] | None = None) -> str:
    """Return `config` as a commented TOML file that loads to the same configuration.

    A setting marked secret is not shown. `origins` (setting name -> where it came from) is noted behind the values.
    """
    known = origins or {}
    return "\n".join([render_section(section, getattr(config, section.name), known) for section in SECTIONS])


def render_section(section: Section, values: Struct, origins: Mapping[str, str]) -> str:
    """Return one section, its settings commented; `values` is the section's Struct."""
    lines = [f"# {section.description}", f"[{section.name}]"]
    for setting in section.settings:
        value = getattr(values, setting.key)
        if setting.name not in INTERNAL or value != setting.default:
            lines += ["", *_setting_lines(setting, value, origins.get(setting.name))]
    return "\n".join(lines) + "\n"


def _setting_lines(setting: Setting, value: Value, origin: str | None) -> list[str]:
    lines = textwrap.wrap(_description(setting), _WIDTH, initial_indent="# ", subsequent_indent="# ")
    if setting.secret:
        return [*lines, f"# {setting.key} = (hidden)"]
    line = f"{setting.key} = {_toml(value)}" + (f"  # from {origin}" if origin else "")
    if setting.name in _DERIVED:
        # A file that starts from the defaults must not pin a value that follows another.
        is_set = origin or value != setting.default
        return [*lines, f"# Default: {_default(setting)}", line if is_set else f"# {line}"]
    return [*lines, line] if value == setting.default else [*lines, f"# Default: {_default(setting)}", line]


def _default(setting: Setting, quote: str = "") -> str:
    return _DERIVED.get(setting.name) or f"{quote}{_toml(setting.default)}{quote}"


def _description(setting: Setting) -> str:
    return f"(Essential) {setting.description}" if setting.name in _ESSENTIAL else setting.description


def _toml(value: Value) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, int | float):
        return repr(value)
    if isinstance(value, str):
        escaped = value.replace("\\", "\\\\").replace('"', '\\"')
        return f'"{escaped}"'
    return "[" + ", ".join(_toml(item) for item in value) + "]"


def render_reference() -> str:
    """Return docs/reference/configuration.md: every setting with its type, bounds, default, variable and meaning."""
    lines = [
        "# Configuration",
        "",
        "<!-- Rendered from themis_server.config; change the descriptions there. -->",
        "",
        "A node reads one TOML file (`themis-server start --config FILE`), then the environment, then its flags; flags",
        "override the environment, which overrides the file. An unknown setting name is an error. Any",
        "setting can be given as a flag (`--set section.key=value`) and as a variable (`THEMIS_<SECTION>_<KEY>`, lists",
        "separated by commas). `themis-server config check FILE` validates a file, and",
        "`themis-server config print` shows the effective values and their sources. Sizes may have a unit (`64KiB`,",
        "`8MiB`, `1GiB`), and so may durations (`500ms`, `30s`, `5min`, `2h`).",
        "",
        "## Essential settings",
        "",
        "A node for development needs no settings. For a production cluster, decide these, and leave the others at",
        "their defaults until a guide or an error message names them.",
        "",
        "| setting | advice |",
        "|---|---|",
        *(f"| [`{name}`](#{name.replace('.', '')}) | {advice} |" for name, advice in _ESSENTIAL.items()),
    ]
    for section in SECTIONS:
        lines += ["", f"## [{section.name}]", "", section.description]
        for setting in section.settings:
            if setting.name not in INTERNAL:
                lines += ["", f"### {setting.name}", "", _description(setting), "", *_facts(setting)]
    return "\n".join(lines) + "\n"


def _facts(setting: Setting) -> list[str]:
    default = "(hidden)" if setting.secret else _default(setting, "`")
    return [f"- Value: {setting.allowed}", f"- Default: {default}", f"- Variable: `{setting.variable}`"]
