"""Which parts of the test suite may run at the same time.

Parts that start real processes mostly wait, for elections and time-outs, so two of them share the cores. A third part
that measures no time takes what they leave.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from dataclasses import dataclass, field, replace
from enum import IntEnum
from typing import Final, TypeVar

from tools.runner.programs import Program
from tools.sdks import Sdk

T = TypeVar("T")

_PARTS_MAX: Final = 3


class Timing(IntEnum):
    """How much a part depends on getting a core when it needs one. The values of running parts add up to `STRICT`."""

    NONE = 0
    """It measures no time and has no short time-outs, so it runs at a low priority."""
    TOLERANT = 1
    """It starts processes and waits for them with generous deadlines."""
    STRICT = 2
    """It asserts durations, so only parts of low priority run beside it."""


@dataclass(frozen=True, slots=True)
class Part:
    """One part of the suite: an environment of tox.ini and what it checks."""

    name: str
    about: str
    sdks: tuple[Sdk, ...] = ()
    """Which SDKs have to be built for it."""
    programs: tuple[Program, ...] = ()
    """The system programs that it uses. Tests are skipped if one is missing."""
    timing: Timing = Timing.TOLERANT
    rebuilds: bool = False
    """Whether it rebuilds its SDKs in place, which excludes other parts that use them."""
    saturates: bool = False
    """Whether its unsampled tests keep all cores busy, so that the processes of another part would time out."""
    subject: str = ""
    """A pattern for the start of the paths that it tests. Without one, every sample runs the part."""
    small_sample: Mapping[str, str] = field(default_factory=dict)
    """The variables that reduce it while its subject is unchanged. Without any, it is then left out."""
    variables: Mapping[str, str] = field(default_factory=dict)
    """The variables that this run gives it."""

    def unsampled(self) -> Part:
        """Return the part as a full run schedules it."""
        return replace(self, timing=Timing.STRICT) if self.saturates else self


def may_start(part: Part, running: Sequence[Part]) -> bool:
    """Whether a part may start alongside the running ones."""
    return (
        len(running) < _PARTS_MAX
        and part.timing + sum(other.timing for other in running) <= Timing.STRICT
        and not any((part.rebuilds or other.rebuilds) and set(part.sdks) & set(other.sdks) for other in running)
    )


def overlapped(parts: Sequence[Part], run: Callable[[Part], T]) -> Iterator[T]:
    """Run parts, each as early as it may and otherwise in the order given; yield their results as they end."""
    pending = list(parts)
    running: dict[Future[T], Part] = {}
    executor = ThreadPoolExecutor(_PARTS_MAX)
    try:
        while pending or running:
            for part in list(pending):
                if may_start(part, list(running.values())):
                    pending.remove(part)
                    running[executor.submit(run, part)] = part
            for ended in wait(running, return_when=FIRST_COMPLETED).done:
                del running[ended]
                yield ended.result()
    finally:
        executor.shutdown(wait=False)  # after Ctrl-C, the caller stops the running parts
