"""The settings of a session. A value is accepted only if the session then behaves as it says."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from functools import cache
from typing import Final, NamedTuple

from themis_server import __version__
from themis_server.api.postgres.errors import INVALID_VALUE, UNSUPPORTED, PostgresError
from themis_server.query.values import zones

TIME_ZONE: Final = "TimeZone"
ISOLATION: Final = "transaction_isolation"
LEVELS_OF_ONE_STATE: Final = ("repeatable read", "serializable")
_VALUE_MAX: Final = 256
_DURATION: Final = re.compile(r"\s*([0-9]{1,10}(?:\.[0-9]{1,9})?)\s*(ms|s|min|h|d)?\s*")
_UNITS_MS: Final = {"d": 86_400_000, "h": 3_600_000, "min": 60_000, "s": 1000, "ms": 1}
_TIMEOUT_MAX_MS: Final = 2**31 - 1
_POSIX_HOURS: Final = re.compile(r"GMT([+-][0-9]{1,2}):00")
"""As JDBC names a fixed offset, which counts westward."""
_HOURS: Final = re.compile(r"[+-]?[0-9]{1,2}")
_SCHEMA: Final = r'\s*(?:"(?:[^"]|"")*"|[^\s,"]+)\s*'
_BOOLEANS: Final = {
    **dict.fromkeys(("on", "true", "t", "yes", "y", "1"), "on"),
    **dict.fromkeys(("off", "false", "f", "no", "n", "0"), "off"),
}
_OPTION: Final = re.compile(r"\s*(?:-c\s*|--)([\w.-]+)=((?:[^\s\\]|\\.)*)\s*")


class _Setting(NamedTuple):
    default: str
    normalize: Callable[[str], str | None] | None = None
    """Returns None for a value that it refuses. Without it, the setting cannot be changed."""
    allowed: str = ""
    is_reported: bool = False


def _one_of(*values: str, why: str = "", is_reported: bool = False) -> _Setting:
    """The first is the default."""
    known = {one.lower(): one for one in values}
    known |= {word: value for word, value in _BOOLEANS.items() if value in known}
    return _Setting(values[0], lambda given: known.get(given.lower()), ", ".join(values) + why, is_reported)


def boolean(text: str) -> str | None:
    """Return on or off; None if the text is neither."""
    return _BOOLEANS.get(text.lower())


def _milliseconds(text: str) -> int | None:
    match = _DURATION.fullmatch(text)
    return None if match is None else round(float(match[1]) * _UNITS_MS[match[2] or "ms"])


def duration_s(value: str) -> float:
    """Return the value of a timeout in seconds."""
    return (_milliseconds(value) or 0) / 1000


def _timeout(milliseconds_max: int, longest: str) -> _Setting:
    def normalize(given: str) -> str | None:
        if (total := _milliseconds(given)) is None or total > milliseconds_max:
            return None
        return next(f"{total // size}{unit}" for unit, size in _UNITS_MS.items() if not total % size) if total else "0"

    return _Setting("0", normalize, f"milliseconds, or a number with ms, s, min, h or d, up to {longest}")


def _search_path(value: str) -> str | None:
    return value if re.fullmatch(rf"\s*|{_SCHEMA}(?:,{_SCHEMA})*", value) else None


def _encoding(value: str) -> str | None:
    """SQL_ASCII asks for no conversion."""
    return {"utf8": "UTF8", "unicode": "UTF8", "sqlascii": "SQL_ASCII"}.get(re.sub(r"[\W_]", "", value.lower()))


def _date_style(value: str) -> str | None:
    """The order of the fields matters only for dates that are not ISO 8601, and those are refused."""
    words = {one.strip() for one in value.upper().split(",")} - {"ISO"} or {"MDY"}
    return f"ISO, {words.pop()}" if words in ({"MDY"}, {"DMY"}, {"YMD"}) else None


@cache
def _zones() -> dict[str, str]:
    return {name.lower(): name for name in zones.names() if name != "Factory"}


def _time_zone(value: str) -> str | None:
    if posix := _POSIX_HOURS.fullmatch(value):
        value = str(-int(posix[1]))
    if _HOURS.fullmatch(value):
        value = f"Etc/GMT{-int(value):+}" if int(value) else "UTC"
    return "UTC" if value.upper() in ("UTC", "ETC/UTC", "GMT") else _zones().get(value.lower())


_ISOLATION: Final = _one_of("read committed", "read uncommitted", *LEVELS_OF_ONE_STATE)
_READ_ONLY: Final = _one_of("on", "off")
"""Off lifts only the transaction's own ban. A write is refused all the same."""
_DEFERRABLE: Final = _one_of("off", "on")
"""A snapshot is safe from the start, so there is nothing to wait for."""
_TIMEOUT: Final = _timeout(_TIMEOUT_MAX_MS, "24 days")
_LOCALE: Final = _one_of("C")
_OTHER_USER: Final = "its user; to act as another, connect with another token"
_SETTINGS: Final = {
    "application_name": _Setting("", str, is_reported=True),
    "bytea_output": _one_of("hex"),
    "client_encoding": _Setting("UTF8", _encoding, "UTF8", is_reported=True),
    "client_min_messages": _one_of("notice", "warning", "error", "log", "debug", *[f"debug{n}" for n in range(1, 6)]),
    "DateStyle": _Setting("ISO, MDY", _date_style, "ISO, with MDY, DMY or YMD", is_reported=True),
    "default_transaction_deferrable": _DEFERRABLE,
    "default_table_access_method": _Setting("heap"),
    "default_transaction_isolation": _ISOLATION,
    "default_transaction_read_only": _READ_ONLY._replace(is_reported=True),
    "extra_float_digits": _one_of("1", "2", "3", why=": floats have their shortest exact form"),
    "idle_in_transaction_session_timeout": _TIMEOUT,
    "idle_session_timeout": _TIMEOUT,
    "in_hot_standby": _Setting("off", is_reported=True),
    "integer_datetimes": _Setting("on", is_reported=True),
    "IntervalStyle": _one_of("postgres", is_reported=True),
    "is_superuser": _Setting("off", is_reported=True),
    "jit": _one_of("off"),
    "lc_collate": _Setting("C"),
    "lc_ctype": _Setting("C"),
    "lc_messages": _LOCALE,
    "lc_monetary": _LOCALE,
    "lc_numeric": _LOCALE,
    "lc_time": _LOCALE,
    "lock_timeout": _TIMEOUT,  # SQL takes no locks, so it never expires
    "max_identifier_length": _Setting("255"),
    "max_index_keys": _Setting("32"),
    "role": _one_of("none", why=f", which is {_OTHER_USER}"),
    "row_security": _one_of("on", why=": the policies of roles always hold"),
    "search_path": _Setting("public", _search_path, "names of schemas, with commas between them"),
    "server_encoding": _Setting("UTF8", is_reported=True),
    "server_version": _Setting(f"15.0 (ThemisDB {__version__})", is_reported=True),
    "server_version_num": _Setting("150000"),
    "session_authorization": _Setting("", lambda _: None, _OTHER_USER, is_reported=True),
    "standard_conforming_strings": _one_of("on", is_reported=True),
    "statement_timeout": _timeout(_UNITS_MS["d"], "a day"),
    TIME_ZONE: _Setting("UTC", _time_zone, "a name such as Europe/Paris, or whole hours", is_reported=True),
    "transaction_deferrable": _DEFERRABLE,
    ISOLATION: _ISOLATION,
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
        state = INVALID_VALUE if name == TIME_ZONE else UNSUPPORTED
        raise PostgresError(state, f'{name} cannot be "{value}"; it takes only {setting.allowed}')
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
