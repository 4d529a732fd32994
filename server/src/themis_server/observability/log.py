"""Structured logging: an event name and typed fields, as in `log.info("shard.opened", shard="shard_001", entries=12)`.

Event names are constants (`noun.verb`) and all variable data goes into fields, so events can be counted, searched and
rate-limited. It is built on the standard logging module, so third-party logs go to the same stream. Lines are formatted
on the calling thread, so hot paths do not log and noisy events use `limited`; another thread writes them (see
`logwriter`).
"""

from __future__ import annotations

import logging
import os
import sys
import threading
import time
import weakref
from collections.abc import Callable, Mapping
from typing import Final, Literal, TextIO, TypeAlias

from themis_server.observability.logformat import ConsoleFormatter, JsonFormatter
from themis_server.observability.logwriter import LogWriter

__all__ = ["LogHandler", "Logger", "configure", "get_logger", "set_level", "write_final_message", "write_suppressed"]

LogFormat: TypeAlias = Literal["auto", "console", "json"]
LogLevel: TypeAlias = Literal["debug", "info", "warning", "error"]

_ROOT_LOGGER: Final = "themis_server"
_LEVELS: Final[dict[LogLevel, int]] = {
    "debug": logging.DEBUG,
    "info": logging.INFO,
    "warning": logging.WARNING,
    "error": logging.ERROR,
}
_FLUSH_TIMEOUT_S: Final = 1.0
"""How long the process waits at exit for a stalled log reader."""


class _Limiter:
    """Admits `burst` records of each event per interval and counts the suppressed ones."""

    def __init__(self, name: str, burst: int, interval_s: float, monotonic_s: Callable[[], float]) -> None:
        if burst < 1 or interval_s <= 0:
            raise ValueError(f"a rate limit needs a positive burst and interval: {burst} in {interval_s} s")
        self.name = name
        self._burst = burst
        self._interval_s = interval_s
        self._monotonic_s = monotonic_s
        self._lock = threading.Lock()
        # Event -> [end of its interval, records admitted in it, records suppressed since the last admitted one].
        self._windows: dict[str, list[float]] = {}

    def admit(self, event: str) -> int | None:
        """Return the number of records suppressed since the last admitted one, or None to suppress this one."""
        now = self._monotonic_s()
        with self._lock:
            window = self._windows.setdefault(event, [now + self._interval_s, 0, 0])
            if now >= window[0]:
                window[0], window[1] = now + self._interval_s, 0
            if window[1] >= self._burst:
                window[2] += 1
                return None
            window[1] += 1
            suppressed, window[2] = int(window[2]), 0
            return suppressed

    def take_suppressed(self) -> dict[str, int]:
        """Return and reset the suppressed counts, by event."""
        with self._lock:
            suppressed = {event: int(window[2]) for event, window in self._windows.items() if window[2]}
            for window in self._windows.values():
                window[2] = 0
            return suppressed


_limiters: weakref.WeakSet[_Limiter] = weakref.WeakSet()


class Logger:
    """Logs events of one module; `bind` and `limited` return variations of it."""

    __slots__ = ("_bound", "_limiter", "_target")

    def __init__(
        self, target: logging.Logger, bound: Mapping[str, object] | None = None, limiter: _Limiter | None = None
    ) -> None:
        self._target = target
        self._bound = dict(bound or {})
        self._limiter = limiter

    def debug(self, event: str, /, *, exc: BaseException | None = None, **fields: object) -> None:
        """Log details for developers."""
        if self._target.isEnabledFor(logging.DEBUG):
            self._emit(logging.DEBUG, event, exc, fields)

    def info(self, event: str, /, *, exc: BaseException | None = None, **fields: object) -> None:
        """Log a normal event that an operator may look for later."""
        if self._target.isEnabledFor(logging.INFO):
            self._emit(logging.INFO, event, exc, fields)

    def warning(self, event: str, /, *, exc: BaseException | None = None, **fields: object) -> None:
        """Log a problem that needs attention but has caused no failure yet."""
        if self._target.isEnabledFor(logging.WARNING):
            self._emit(logging.WARNING, event, exc, fields)

    def error(self, event: str, /, *, exc: BaseException | None = None, **fields: object) -> None:
        """Log a failure."""
        if self._target.isEnabledFor(logging.ERROR):
            self._emit(logging.ERROR, event, exc, fields)

    def bind(self, **fields: object) -> Logger:
        """Return a logger that adds `fields` to every record."""
        return Logger(self._target, {**self._bound, **fields}, self._limiter)

    def limited(
        self, *, burst: int = 5, interval_s: float = 10.0, monotonic_s: Callable[[], float] = time.monotonic
    ) -> Logger:
        """Return a logger that writes at most `burst` records of each event in `interval_s`.

        The next record written carries the number of skipped ones in `suppressed`.
        """
        limiter = _Limiter(self._target.name, burst, interval_s, monotonic_s)
        _limiters.add(limiter)
        return Logger(self._target, self._bound, limiter)

    def _emit(self, level: int, event: str, exc: BaseException | None, fields: dict[str, object]) -> None:
        if self._bound:
            fields = {**self._bound, **fields}
        if self._limiter is not None:
            suppressed = self._limiter.admit(event)
            if suppressed is None:
                return
            if suppressed:
                fields["suppressed"] = suppressed
        exc_info = None if exc is None else (type(exc), exc, exc.__traceback__)
        # Built directly: logging.Logger.info would walk the stack for a file and line that no format shows.
        record = logging.LogRecord(self._target.name, level, "", 0, event, None, exc_info)
        record.fields = fields
        self._target.handle(record)


class LogHandler(logging.Handler):
    """A non-blocking handler that writes to a stream and counts unwritable lines in `dropped`."""

    def __init__(self, stream: TextIO, formatter: logging.Formatter) -> None:
        super().__init__()
        self.setFormatter(formatter)
        self._writer = LogWriter(stream, self._format_dropped)

    @property
    def dropped(self) -> int:
        """The number of dropped lines."""
        return self._writer.lost

    def emit(self, record: logging.LogRecord) -> None:
        """Format a record and queue the line."""
        try:
            line = self.format(record)
        except Exception as error:  # a third-party record whose arguments do not match its message
            line = self.format(_unformattable(record, error))
        self._writer.put(line)

    def write_text(self, text: str) -> None:
        """Queue plain text after all logged lines."""
        self._writer.put(text, force=True)

    def flush(self) -> None:
        """Wait, with a timeout, until all logged lines are written."""
        self._writer.flush(_FLUSH_TIMEOUT_S)

    def close(self) -> None:
        """Stop accepting records."""
        self._writer.close()
        super().close()

    def _format_dropped(self, lines: int) -> str:
        return self.format(_record("log.dropped", logging.WARNING, __name__, lines=lines))


def _record(event: str, level: int, logger: str, **fields: object) -> logging.LogRecord:
    record = logging.LogRecord(logger, level, "", 0, event, None, None)
    record.fields = fields
    return record


def _unformattable(record: logging.LogRecord, error: Exception) -> logging.LogRecord:
    return _record("log.unformattable", record.levelno, record.name, message=str(record.msg), reason=repr(error))


def get_logger(name: str) -> Logger:
    """Return the logger of a module; `name` is its `__name__`."""
    return Logger(logging.getLogger(name))


def configure(
    *, format: LogFormat = "auto", level: LogLevel = "info", stream: TextIO | None = None, process: str = ""
) -> LogHandler:
    """Send all logs of the process to `stream` (standard error), replacing any earlier configuration.

    Args:
        format: `auto` is `console` on a terminal and `json` elsewhere.
        level: The minimum level of the server's events; third-party libraries never log below info.
        stream: Where to write.
        process: A name to add to each line.
    """
    # If standard error is closed, the next opened file would get its descriptor and receive the log.
    target = stream or sys.stderr or open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115
    terminal = target.isatty()
    formatter: JsonFormatter | ConsoleFormatter = JsonFormatter()
    if format == "console" or (format == "auto" and terminal):
        formatter = ConsoleFormatter(colours=terminal and "NO_COLOR" not in os.environ)
    formatter.process = process
    handler = LogHandler(target, formatter)
    root = logging.getLogger()
    for old in _handlers():
        root.removeHandler(old)
        old.flush()
        old.close()
    root.addHandler(handler)
    set_level(level)
    logging.captureWarnings(True)
    # No format shows process or thread names; skipping them saves a third of a record's cost.
    logging.logThreads = logging.logProcesses = logging.logMultiprocessing = False
    return handler


def set_level(level: LogLevel) -> None:
    """Set the minimum log level."""
    logging.getLogger().setLevel(max(_LEVELS[level], logging.INFO))
    logging.getLogger(_ROOT_LOGGER).setLevel(_LEVELS[level])


def _handlers() -> list[LogHandler]:
    return [handler for handler in logging.getLogger().handlers if isinstance(handler, LogHandler)]


def write_final_message(text: str) -> None:
    """Write plain text after all logged lines and wait for it; for use just before the process exits."""
    for handler in _handlers():
        handler.write_text(text)
        handler.flush()


def write_suppressed() -> None:
    """Log the suppressed counts of all rate-limited loggers; called once at shutdown."""
    for limiter in list(_limiters):
        for event, count in limiter.take_suppressed().items():
            get_logger(limiter.name).warning("log.suppressed", suppressed_event=event, suppressed=count)
