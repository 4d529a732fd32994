"""Shows the progress of a long command on standard error."""

from __future__ import annotations

import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Final

from themis_server.cli.admin.output import printable

_FIRST_LINE_S: Final = 1.0
_LINE_EVERY_S: Final = 10.0


@contextmanager
def progress() -> Iterator[Callable[[str], None]]:
    """Yield a function that shows a text: in place on a terminal, and otherwise as a line every few seconds."""
    from rich.console import Console  # slow to import
    from rich.text import Text

    console = Console(stderr=True)
    if sys.stderr.isatty() and console.is_interactive:
        with console.status("", spinner="line") as status:
            yield lambda text: status.update(Text(printable(text)))
        return
    next_s = time.monotonic() + _FIRST_LINE_S

    def log(text: str) -> None:
        nonlocal next_s
        if time.monotonic() >= next_s:
            next_s = time.monotonic() + _LINE_EVERY_S
            print(printable(text), file=sys.stderr, flush=True)

    yield log
