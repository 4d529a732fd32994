"""What a task is, and what it can do."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from random import Random
from typing import Any, Final, Literal, TypeVar

from benchmarks.features.calls import DB, Call, Handle
from benchmarks.features.data import Fixture

T = TypeVar("T")
Kind = Literal["short", "bulk", "command"]

PYTHON: Final = "Python"
SDKS: Final = (PYTHON, "JavaScript", "Java")
COMMANDS: Final = "command"
_SHORT_CALLS: Final = 40


@dataclass(frozen=True, slots=True)
class Trial:
    """One execution of a task by one client."""

    size: int
    round: int
    number: int
    """Unique in a run."""
    folder: Path
    """For its files."""
    do: Callable[[Call], Any]
    """Makes a call that is not timed, checks it, and returns its answer."""
    time: Callable[[Sequence[Call]], None]
    """Makes the timed calls, and checks them. A task does this once."""
    fixtures: set[str]
    """The names of those that the server has."""

    def pick(self, values: Sequence[T]) -> list[T]:
        """Return the inputs of short calls, which are the same for all clients in a round."""
        return Random(self.round).sample(values, min(_SHORT_CALLS, len(values)))

    def stored(self, fixture: Fixture) -> Handle:
        """Return a shared collection."""
        handle = Handle(fixture.name)
        if fixture.name not in self.fixtures:
            self.fill(handle, fixture.documents(self.size))
            for path, kind in fixture.indexes.items():
                self.do(handle.create_index([path], type=kind))
            self.fixtures.add(fixture.name)
        return handle

    def fill(self, handle: Handle, documents: Iterable[Any]) -> None:
        """Store documents."""
        listed = list(documents)
        self.do(handle.put_many(listed).returns(len(listed)))

    @property
    def scratch(self) -> Handle:
        """A collection of its own, which is dropped afterwards."""
        return Handle(f"scratch{self.number}")

    def create_scratch(self) -> Handle:
        """Create that collection, so that the timed calls do not."""
        self.do(DB.create_collection(self.scratch.name))
        return self.scratch


@dataclass(frozen=True, slots=True)
class Task:
    """One thing that users do."""

    name: str
    kind: Kind
    run: Callable[[Trial], None]
    has_peer: bool = True
    """Whether MongoDB has the feature."""
    sdks: Sequence[str] = SDKS

    @property
    def clients(self) -> Sequence[str]:
        """Those that have the feature. The first is compared with MongoDB."""
        return (COMMANDS,) if self.kind == "command" else self.sdks
