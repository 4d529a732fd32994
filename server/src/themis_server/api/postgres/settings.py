"""The settings of a session. A value is accepted only if the session then behaves as it says."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Final, NamedTuple

from themis_server import __version__
from themis_server.api.postgres.errors import INVALID_VALUE, UNSUPPORTED, PostgresError

TIME_ZONE: Final = "TimeZone"
_VALUE_MAX: Final = 256
_DURATION: Final = re.compile(r"([0-9]{1,10}) ?(ms|s|min|h|d)?")
_UNITS_S: Final = {None: 0.001, "ms": 0.001, "s": 1, "min": 60, "h": 3600, "d": 86_400}
_TIMEOUT_MAX_S: Final = 86_400
_POSIX_HOURS: Final = re.compile(r"GMT([+-])0?([0-9]{1,2}):00")
"""As JDBC names a fixed offset."""
_OPTION: Final = re.compile(r"\s*(?:-c\s*|--)([\w.-]+)=((?:[^\s\\]|\\.)*)\s*")


class _Setting(NamedTuple):
    default: str
    normalize: Callable[[str], str | None] | None = None
    """Returns None for a value that it refuses. Without it, the setting cannot be changed."""
    allowed: str = ""
    is_reported: bool = False


def _fixed(value: str, *synonyms: str, why: str = "", is_reported: bool = False) -> _Setting:
    accepted = {value.lower(), *synonyms}
    return _Setting(value, lambda given: value if given.lower() in accepted else None, value + why, is_reported)


def _matching(default: str, pattern: str, allowed: str, *, is_reported: bool = False) -> _Setting:
    return _Setting(default, lambda given: given if re.fullmatch(pattern, given, re.I) else None, allowed, is_reported)


def duration_s(text: str) -> float | None:
    """Return a duration such as 500 or 2min in seconds; None if it is not valid."""
    match = _DURATION.fullmatch(text)
    seconds = None if match is None else int(match[1]) * _UNITS_S[match[2]]
    return seconds if seconds is not None and seconds <= _TIMEOUT_MAX_S else None


def _search_path(value: str) -> str | None:
    schemas = {one.strip(' "') for one in value.split(",")}
    return value if "public" in schemas and schemas <= {"public", "pg_catalog", "$user"} else None


def _encoding(value: str) -> str | None:
    """SQL_ASCII asks for no conversion."""
    return {"utf8": "UTF8", "unicode": "UTF8", "sqlascii": "SQL_ASCII"}.get(re.sub(r"[\W_]", "", value.lower()))


def _time_zone(value: str) -> str:
    """Only a SQL process knows which exist."""
    if value.upper() in ("UTC", "ETC/UTC", "GMT"):
        return "UTC"
    return f"Etc/GMT{match[1]}{match[2]}" if (match := _POSIX_HOURS.fullmatch(value)) else value


_ON, _OFF = ("true", "yes", "1"), ("false", "no", "0")
_ISOLATION: Final = _fixed("read committed", "read uncommitted", why=": each statement reads a state of its own")
_READ_ONLY: Final = _fixed("on", *_ON, why=": SQL is read-only; write with AQL")
_DURATIONS: Final = "milliseconds, or a number with ms, s, min or h, up to a day"
_SETTINGS: Final = {
    "application_name": _Setting("", str, is_reported=True),
    "bytea_output": _fixed("hex"),
    "client_encoding": _Setting("UTF8", _encoding, "UTF8", is_reported=True),
    "client_min_messages": _matching("notice", r"debug[1-5]?|log|notice|warning|error", "a level such as warning"),
    "DateStyle": _fixed("ISO, MDY", "iso", "iso,mdy", "iso, ymd", is_reported=True),
    "default_transaction_isolation": _ISOLATION,
    "default_transaction_read_only": _READ_ONLY._replace(is_reported=True),
    "extra_float_digits": _matching("1", "[123]", "1, 2 or 3: floats have their shortest exact form"),
    "idle_in_transaction_session_timeout": _fixed("0"),
    "integer_datetimes": _Setting("on", is_reported=True),
    "IntervalStyle": _fixed("postgres", is_reported=True),
    "is_superuser": _Setting("off", is_reported=True),
    "jit": _fixed("off", *_OFF),
    "lc_collate": _Setting("C"),
    "lock_timeout": _fixed("0"),
    "max_identifier_length": _Setting("255"),
    "max_index_keys": _Setting("32"),
    "search_path": _Setting("public", _search_path, "public, which has all tables"),
    "server_encoding": _Setting("UTF8", is_reported=True),
    "server_version": _Setting(f"15.0 (ThemisDB {__version__})", is_reported=True),
    "server_version_num": _Setting("150000"),
    "session_authorization": _Setting("", is_reported=True),
    "standard_conforming_strings": _fixed("on", *_ON, is_reported=True),
    "statement_timeout": _Setting("0", lambda given: None if duration_s(given) is None else given, _DURATIONS),
    TIME_ZONE: _Setting("UTC", _time_zone, is_reported=True),
    "transaction_isolation": _ISOLATION,
    "transaction_read_only": _READ_ONLY,
}
_NAMES: Final = {name.lower(): name for name in _SETTINGS}
DEFAULTS: Final = {name: setting.default for name, setting in _SETTINGS.items()}
REPORTED: Final = [name for name, setting in _SETTINGS.items() if setting.is_reported]
"""A client is told of their values."""


def name_of(given: str) -> str:
    """Return the spelling of a setting. Raises `PostgresError`."""
    if (name := _NAMES.get(given.lower())) is None:
        raise PostgresError("42704", f'unrecognized configuration parameter "{given[:64]}"; SHOW ALL lists them')
    return name


def checked(name: str, value: str) -> str:
    """Return the usual form of a value. Raises `PostgresError`."""
    setting = _SETTINGS[name]
    if setting.normalize is None:
        raise PostgresError("55P02", f"{name} cannot be changed")
    if len(value) > _VALUE_MAX:
        raise PostgresError(INVALID_VALUE, f"{name} has {len(value)} characters, and the limit is {_VALUE_MAX}")
    if (normal := setting.normalize(value)) is None:
        raise PostgresError(UNSUPPORTED, f'{name} cannot be "{value}"; it takes only {setting.allowed}')
    return normal


def of_startup(parameters: Mapping[str, str]) -> dict[str, str]:
    """Return the settings in a StartupMessage. Raises `PostgresError`."""
    found, options, at = {}, parameters.get("options", "").strip(), 0
    while at < len(options):
        if (match := _OPTION.match(options, at)) is None:
            raise PostgresError(INVALID_VALUE, f'options has "{options[at:][:64]}"; write -c name=value')
        found[match[1].replace("-", "_")], at = re.sub(r"\\(.)", r"\1", match[2]), match.end()
    others = {name: value for name, value in parameters.items() if not name.startswith("_pq_.")}
    return found | {name: value for name, value in others.items() if name not in ("user", "database", "options")}
