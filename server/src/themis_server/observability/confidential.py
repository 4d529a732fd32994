"""Keeps user data out of the log of an encrypted node, because that log is not encrypted.

An error's message may quote a key, a value or a query, so only its type or code is logged. Like the rest of logging,
the switch applies to the whole process.
"""

from __future__ import annotations

import hashlib
import secrets
import sys
import threading
import traceback
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.observability.redaction import HIDDEN

__all__ = ["describe_error", "format_traceback", "hide_user_data", "is_hiding", "keyed_hash", "user_text"]

_HASH_KEY: Final = secrets.token_bytes(32)
_HASH_BYTES: Final = 8
_is_hiding = False


def hide_user_data() -> None:
    """Hide user data from now on, also in what Python prints about uncaught exceptions."""
    global _is_hiding
    _is_hiding = True
    sys.excepthook = lambda _type, error, _traceback: _print_uncaught(error)
    threading.excepthook = lambda uncaught: _print_uncaught(uncaught.exc_value)
    sys.unraisablehook = lambda uncaught: _print_uncaught(uncaught.exc_value)


def is_hiding() -> bool:
    """Whether `hide_user_data` was called."""
    return _is_hiding


def user_text(text: str) -> str:
    """Return a text that may hold user data as it may be logged."""
    return HIDDEN if _is_hiding and text else text


def keyed_hash(text: str) -> str:
    """Return a hash that is equal for equal texts until the node restarts. Its secret key prevents guessing them."""
    return hashlib.blake2b(text.encode(errors="surrogatepass"), digest_size=_HASH_BYTES, key=_HASH_KEY).hexdigest()


def describe_error(error: BaseException) -> str:
    """Return an error that may quote user data as it may be logged."""
    return _without_user_data(error) if _is_hiding else str(error) or type(error).__name__


def format_traceback(error: BaseException) -> str:
    """Return the traceback of an error, its causes and the members of a group, without user data."""
    blocks, seen, pending = [], set[int](), [error]
    while pending:
        current = pending.pop()
        if id(current) in seen:
            continue
        seen.add(id(current))
        blocks.append("".join([*traceback.format_tb(current.__traceback__), _without_user_data(current)]))
        if isinstance(current, BaseExceptionGroup):
            pending += current.exceptions
        if (cause := current.__cause__ or (None if current.__suppress_context__ else current.__context__)) is not None:
            pending.append(cause)
    return "Traceback (most recent call last):\n" + "\nCaused by:\n".join(blocks)


def _without_user_data(error: BaseException) -> str:
    name = type(error).__name__
    if isinstance(error, ThemisServerError):
        return f"{name}: {error.code}"
    if getattr(error, "holds_no_user_data", False) or (isinstance(error, OSError) and error.errno is not None):
        return f"{name}: {error}"
    return name


def _print_uncaught(error: BaseException | None) -> None:
    if error is not None and not isinstance(error, SystemExit):
        print(format_traceback(error), file=sys.stderr)
