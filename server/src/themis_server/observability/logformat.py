"""Formats a log record as one line: JSON for machines, key=value for the console."""

from __future__ import annotations

import json
import logging
import re
import time
from typing import Final

import orjson

from themis_server.observability.confidential import format_traceback, is_hiding
from themis_server.observability.redaction import redact_fields, redact_text

__all__ = ["ConsoleFormatter", "JsonFormatter"]

_LEVELS: Final = {
    logging.DEBUG: "debug",
    logging.INFO: "info",
    logging.WARNING: "warning",
    logging.ERROR: "error",
    logging.CRITICAL: "critical",
}
_COLORS: Final = {"debug": "\x1b[2m", "info": "\x1b[32m", "warning": "\x1b[33m", "error": "\x1b[31m"}
_RESET: Final = "\x1b[0m"
_OWN_PREFIX: Final = "themis_server."
_RESERVED: Final = frozenset({"time", "level", "logger", "event", "exception"})
_TRACEBACK_LENGTH_MAX: Final = 65_536
_QUOTATION: Final = re.compile(r"""[\n(<'"].*""", re.DOTALL)
"""Where libraries begin to quote objects in a message."""
_NEEDS_QUOTES: Final = frozenset(' "=\\')


class _EventFormatter(logging.Formatter):
    """The base of both formatters: extracts the parts of a record and redacts secrets."""

    process = ""
    """Names this process in each line, where several share a stream."""

    def _message(self, record: logging.LogRecord) -> str:
        """Return the event name, or the formatted and redacted message of a third-party record."""
        if hasattr(record, "fields"):
            return str(record.msg)
        return redact_text(_QUOTATION.sub("", str(record.msg)) if is_hiding() else record.getMessage())

    def _fields(self, record: logging.LogRecord) -> dict[str, object]:
        fields = redact_fields(getattr(record, "fields", {}))
        return {"process": self.process, **fields} if self.process else fields

    def _exception(self, record: logging.LogRecord) -> str | None:
        if not record.exc_info or record.exc_info[0] is None:  # uvloop passes False
            return None
        error = record.exc_info[1]
        text = format_traceback(error) if is_hiding() and error is not None else self.formatException(record.exc_info)
        return redact_text(text, _TRACEBACK_LENGTH_MAX)

    def _time(self, record: logging.LogRecord, pattern: str) -> str:
        seconds, milliseconds = divmod(round(record.created * 1000), 1000)
        return f"{time.strftime(pattern, time.gmtime(seconds))}.{milliseconds:03d}Z"


class JsonFormatter(_EventFormatter):
    """One JSON object a line: time (RFC 3339, UTC), level, logger, event, the fields, exception."""

    def format(self, record: logging.LogRecord) -> str:
        """Return the line, without a newline."""
        line: dict[str, object] = {
            "time": self._time(record, "%Y-%m-%dT%H:%M:%S"),
            "level": _LEVELS.get(record.levelno, "info"),
            "logger": record.name,
            "event": self._message(record),
        }
        for name, value in self._fields(record).items():
            line[f"{name}_" if name in _RESERVED else name] = value
        exception = self._exception(record)
        if exception is not None:
            line["exception"] = exception
        try:
            return orjson.dumps(line).decode()
        except TypeError:
            # Integers beyond 64 bits and lone surrogates are rare; fall back to the slower encoder that accepts them.
            return json.dumps(line)


class ConsoleFormatter(_EventFormatter):
    """`time level event key=value ... (logger)`, tracebacks below, coloured on a terminal."""

    def __init__(self, *, colours: bool = False) -> None:
        super().__init__()
        self._colours = colours

    def format(self, record: logging.LogRecord) -> str:
        """Return the line, without a final newline; only a traceback spans several lines."""
        level = _LEVELS.get(record.levelno, "info")
        label = f"{level.upper():<7}"
        if self._colours:
            label = f"{_COLORS.get(level, '')}{label}{_RESET}"
        parts = [self._time(record, "%H:%M:%S"), label, _plain(self._message(record))]
        parts += [f"{name}={_quoted(value)}" for name, value in self._fields(record).items()]
        parts.append(f"({record.name.removeprefix(_OWN_PREFIX)})")
        line = " ".join(parts)
        exception = self._exception(record)
        if exception is None:
            return line
        return line + "\n" + "\n".join(f"    {_plain(part)}" for part in exception.split("\n"))


def _plain(text: str) -> str:
    # A line break or an escape sequence in a message could forge a line or drive the reader's terminal.
    return text if text.isprintable() else json.dumps(text)[1:-1]


def _quoted(value: object) -> str:
    if isinstance(value, float):
        return f"{value:.6g}"
    if isinstance(value, bool):
        return "true" if value else "false"
    if value is None:
        return "null"
    text = value if isinstance(value, str) else json.dumps(value) if isinstance(value, dict | list) else str(value)
    if isinstance(value, str) and (not text or not _NEEDS_QUOTES.isdisjoint(text) or not text.isprintable()):
        return json.dumps(text, ensure_ascii=not text.isprintable())
    return text
