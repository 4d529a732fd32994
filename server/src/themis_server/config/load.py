"""Builds a `Config` from a file, the environment and flags.

Flags override the environment, which overrides the file. Each value records its origin. All invalid names and values
are collected and reported together.
"""

from __future__ import annotations

import difflib
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, Final

import msgspec
from msgspec import Struct

from themis_server.config.checks import check
from themis_server.config.errors import ConfigError
from themis_server.config.kubernetes import service_of
from themis_server.config.memory import BUDGET, REFERENCE_MACHINE_BYTES, check_memory, divide
from themis_server.config.sections import Config
from themis_server.config.settings import SECTIONS, SETTINGS, Setting, Value
from themis_server.config.toml_file import LineFinder, read_toml
from themis_server.config.values import InvalidValueError, from_text, validate

__all__ = ["LoadedConfig", "load", "load_with_origins"]

_VARIABLES: Final = {setting.variable: setting for setting in SETTINGS.values()}
_SECTION_NAMES: Final = tuple(section.name for section in SECTIONS)
_REMEDIES: Final = {
    "defaults": "delete it",
    "initial_defaults": "delete it",
    "catalog.primary_key_index": "delete it; a schema can decline the index with primary_key_index = false",
    "cluster.auto_rebalance": "delete it; cluster.auto_split gives new nodes copies or shards",
    "http.allow_insecure": "delete it; other users of the machine need a token",
    "limits.large_cascades": "delete it; a delete is atomic with its cascades",
    "query.remembered_bytes_max": "delete it, and set query.result_cache_bytes_max once the upgrade is finalized",
    "query.words_bytes_max": "delete it, and set query.fulltext_bytes_max once the upgrade is finalized",
    "raft.lease_reads": "delete it; a quorum confirms every strong read",
}
"""For the settings of release 0.7, where the nearest name would mislead."""
_VARIABLE_REMEDIES: Final = {f"THEMIS_{name}".replace(".", "_").upper(): text for name, text in _REMEDIES.items()}


class LoadedConfig(Struct, frozen=True):
    """A configuration and, by setting name, where each value that is not a default came from."""

    config: Config
    origins: dict[str, str]
    notes: tuple[str, ...] = ()
    """Warnings about ignored variables that may have been meant as settings."""


class _Collector:
    """Collects the values and problems of one load; later sources override earlier ones."""

    def __init__(self) -> None:
        self.values: dict[str, Value] = {}
        self.origins: dict[str, str] = {}
        self.problems: list[str] = []
        self.notes: list[str] = []

    def add(self, setting: Setting, raw: object, origin: str, *, text: bool = False) -> None:
        try:
            value = from_text(setting, str(raw)) if text else validate(setting, raw)
        except InvalidValueError as error:
            self.reject(setting.name, origin, str(error))
        else:
            self.values[setting.name] = value
            self.origins[setting.name] = origin

    def reject(self, name: str, origin: str, reason: str) -> None:
        self.problems.append(f"{name} ({origin}): {reason}")


def load(file: Path | None, env: Mapping[str, str], overrides: Mapping[str, str]) -> Config:
    """Load the configuration, with the same result on every machine.

    Args:
        file: a TOML file, or None.
        env: the environment; only `THEMIS_<SECTION>_<KEY>` is read.
        overrides: `section.key` -> text, from flags.

    Raises:
        ConfigError: with every problem that was found.
    """
    return load_with_origins(file, env, overrides).config


def load_with_origins(
    file: Path | None,
    env: Mapping[str, str],
    overrides: Mapping[str, str],
    *,
    machine_bytes: int = REFERENCE_MACHINE_BYTES,
) -> LoadedConfig:
    """Like `load`, but also return the origin of each value.

    The default memory budget follows `machine_bytes`.
    """
    collector = _Collector()
    if file is not None:
        _read_file(file, collector)
    _read_environment(env, collector)
    _read_overrides(overrides, collector)
    if collector.problems:
        raise ConfigError(collector.problems)
    _count_shards(collector)
    _divide_memory(collector, machine_bytes)
    config = _assemble(collector.values)
    if problems := check(config):
        raise ConfigError(problems)
    return LoadedConfig(config, collector.origins, tuple(collector.notes))


def _count_shards(collector: _Collector) -> None:
    """Give each process a shard, unless a source has set their number."""
    if collector.values.get("node.processes", 1) != 1 and "shards.count" not in collector.values:
        collector.values["shards.count"] = collector.values["node.processes"]
        collector.origins["shards.count"] = "node.processes"


def _divide_memory(collector: _Collector, machine_bytes: int) -> None:
    """Give the caches that no source has sized their shares of the memory budget."""
    given = _assemble(collector.values)
    if problems := check_memory(given.memory):
        raise ConfigError(problems)
    for name, size in divide(given.memory, machine_bytes, given.query.memory_bytes_max).items():
        if name not in collector.values and size != SETTINGS[name].default:
            collector.values[name], collector.origins[name] = size, BUDGET


def _assemble(values: Mapping[str, Value]) -> Config:
    sections: dict[str, dict[str, Value]] = {name: {} for name in _SECTION_NAMES}
    for name, value in values.items():
        section, _, key = name.partition(".")
        sections[section][key] = value
    return msgspec.convert(sections, Config)


def _read_file(file: Path, collector: _Collector) -> None:
    tables, lines = read_toml(file)
    for section, table in tables.items():
        if section not in _SECTION_NAMES:
            known = isinstance(table, dict)
            hint = _nearest_section(section) if known else _nearest_setting(section)
            collector.reject(
                section, lines.locate(section), f"there is no such {'section' if known else 'setting'}{hint}"
            )
        elif not isinstance(table, dict):
            collector.reject(section, lines.locate(section), f"is a section, write [{section}] and its settings below")
        else:
            _read_table(section, table, lines, collector)


def _read_table(section: str, table: dict[str, Any], lines: LineFinder, collector: _Collector) -> None:
    for key, raw in table.items():
        name = f"{section}.{key}"
        setting = SETTINGS.get(name)
        if setting is None:
            hint = _nearest_setting(key, section)
            collector.reject(name, lines.locate(section, key), f"there is no such setting{hint}")
        else:
            collector.add(setting, raw, lines.locate(section, key))


def _read_environment(env: Mapping[str, str], collector: _Collector) -> None:
    for variable, text in env.items():
        if not variable.startswith("THEMIS_"):
            continue
        setting, service = _VARIABLES.get(variable), service_of(variable, text)
        if setting is not None and service is not None:
            collector.notes.append(
                f"{variable}: ignored, because {text} was set by Kubernetes for its service {service}; to set "
                f"{setting.name}, define {variable} on the container explicitly"
            )
        elif setting is not None:
            collector.add(setting, text, variable, text=True)
        elif service is None:
            _check_unknown_variable(variable, collector)


def _check_unknown_variable(variable: str, collector: _Collector) -> None:
    """Reject a variable that is clearly a misspelled setting; other programs use THEMIS_ variables too."""
    if variable in _VARIABLE_REMEDIES:
        collector.reject(variable, "environment", f"there is no such setting; {_VARIABLE_REMEDIES[variable]}")
        return
    near = difflib.get_close_matches(variable, _VARIABLES, n=1, cutoff=0.88)
    if near or any(variable.startswith(f"THEMIS_{name.upper()}_") for name in _SECTION_NAMES):
        near = near or difflib.get_close_matches(variable, _VARIABLES, n=1, cutoff=0.5)
        hint = f"; did you mean {near[0]}?" if near else ""
        collector.reject(variable, "environment", f"there is no such setting{hint}")
        return
    key = variable.removeprefix("THEMIS_").lower()
    meant = next((setting for setting in SETTINGS.values() if setting.key == key), None)
    if meant is not None:
        collector.notes.append(f"{variable}: ignored, not a setting; the variable for {meant.name} is {meant.variable}")


def _read_overrides(overrides: Mapping[str, str], collector: _Collector) -> None:
    for name, text in overrides.items():
        setting = SETTINGS.get(name)
        if setting is None:
            section, _, key = name.rpartition(".")
            collector.reject(name, "command line", f"there is no such setting{_nearest_setting(key, section)}")
        else:
            collector.add(setting, text, "command line", text=True)


def _nearest_section(name: str) -> str:
    near = difflib.get_close_matches(name.lower(), _SECTION_NAMES, n=1, cutoff=0.5)
    return f"; did you mean [{near[0]}]?" if near else f"; the sections are {', '.join(_SECTION_NAMES)}"


def _nearest_setting(key: str, section: str = "") -> str:
    """Suggest the nearest name: the same key elsewhere, a similar key here, then a similar name anywhere."""
    if remedy := _REMEDIES.get(f"{section}.{key}") or _REMEDIES.get(key):
        return f"; {remedy}"
    for candidate in _candidates(key, section):
        return f"; did you mean {candidate}?"
    return ""


def _candidates(key: str, section: str) -> Iterator[str]:
    yield from (name for name in SETTINGS if name.endswith(f".{key}"))
    here = [setting.key for setting in SETTINGS.values() if setting.section == section]
    yield from (f"{section}.{near}" for near in difflib.get_close_matches(key, here, n=1, cutoff=0.5))
    keys = {setting.key: name for name, setting in SETTINGS.items()}
    yield from (keys[near] for near in difflib.get_close_matches(key, keys, n=1, cutoff=0.6))
    yield from difflib.get_close_matches(f"{section}.{key}", SETTINGS, n=1, cutoff=0.6)
