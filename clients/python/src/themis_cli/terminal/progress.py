"""Shows the progress of a long command on standard error."""

from __future__ import annotations

import sys
import time
from collections.abc import Callable
from typing import TYPE_CHECKING, Final, Self

from themis_cli.terminal.text import escape_controls

if TYPE_CHECKING:
    import rich.progress

__all__ = ["Progress"]

_REDRAW_S: Final = 0.2
_PLAIN_LINE_S: Final = 5.0


class Progress:
    """A context that counts rows: with a bar on a terminal, and elsewhere with a line every few seconds.

    Args:
        name: What is being worked on.
        share: Returns the fraction that is done, if that is known.
    """

    def __init__(self, name: str, share: Callable[[], float] | None) -> None:
        self._name, self._share = escape_controls(name), share
        self._is_live = sys.stderr.isatty()
        self._started = self._drawn = time.monotonic()
        self._before: int | None = None
        self._bar: rich.progress.Progress | None = None

    def __call__(self, total: int) -> None:
        """Report `total` rows as done; rate-limited."""
        now = time.monotonic()
        if self._before is None:
            self._before = total  # rows done before an interruption
        if now - self._drawn < (_REDRAW_S if self._is_live else _PLAIN_LINE_S):
            return
        self._drawn, share = now, None if self._share is None else self._share()
        counts = f"{total:,} rows, {(total - self._before) / (now - self._started):,.0f} rows/s"
        if self._is_live:
            bar = self._bar = self._bar or self._start_bar()
            bar.update(bar.task_ids[0], completed=share, counts=counts, refresh=True)
        else:
            print(f"{self._name}: {'' if share is None else f'{share:.0%}, '}{counts}", file=sys.stderr, flush=True)

    def _start_bar(self) -> rich.progress.Progress:
        from rich import progress
        from rich.console import Console

        bar = progress.Progress(
            progress.TextColumn("{task.description}", markup=False),
            progress.BarColumn(),
            progress.TaskProgressColumn(),
            progress.TextColumn("{task.fields[counts]}", markup=False),
            console=Console(stderr=True),
            auto_refresh=False,
            transient=True,
            redirect_stdout=False,  # it may carry an export
        )
        bar.add_task(self._name, total=None if self._share is None else 1.0, counts="")
        bar.start()
        return bar

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        if self._bar is not None:
            self._bar.stop()
