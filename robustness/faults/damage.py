"""Log corruption faults: a torn record at the tail (a crash) and a flipped bit in the middle (a bad disk)."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import ClassVar, Final

from robustness.cluster import Node, StartFailed
from robustness.faults import FaultContext, Requirement, blocking

_RECORD_HEADER: Final = 7
_BIT: Final = 0x40


def _newest_log(node: Node) -> Path:
    """Return the last write-ahead log of the Raft database."""
    files = [file for file in (node.data / "raft").glob("*.log") if file.stat().st_size > _RECORD_HEADER]
    if not files:
        raise FileNotFoundError(f"{node.id} has no log in {node.data / 'raft'}")
    return max(files, key=lambda file: file.name)


@dataclass
class TornTail:
    """Kills a node and appends a partial record to its log. The node must truncate it and recover."""

    name: ClassVar[str] = "log-torn"
    about: ClassVar[str] = "kill -9 of a follower, leaving a torn record in its log"
    needs: ClassVar[tuple[Requirement, ...]] = ()
    hold_s: float | None = None
    expected_errors: ClassVar[tuple[str, ...]] = ()
    _node: Node | None = None

    async def start(self, context: FaultContext) -> None:
        """Kill it and tear the log."""
        node = self._node = await context.follower()
        await blocking(node.kill)
        log = _newest_log(node)
        header = log.read_bytes()[:_RECORD_HEADER]
        with log.open("ab") as stream:
            stream.write(header + bytes(5))  # less than the header promises
        context.note(f"{node.id} killed, its log torn", node)

    async def stop(self, context: FaultContext) -> None:
        """Start it."""
        if self._node is not None and not self._node.running:
            await blocking(self._node.start)


@dataclass
class FlippedBit:
    """Kills a node and flips a bit in its log. The node must refuse to start until the bit is restored."""

    name: ClassVar[str] = "log-flipped"
    about: ClassVar[str] = "kill -9 of a follower and a flipped bit in its log: it refuses to start"
    needs: ClassVar[tuple[Requirement, ...]] = ()
    hold_s: float | None = None
    expected_errors: ClassVar[tuple[str, ...]] = ()
    _node: Node | None = None
    _place: tuple[Path, int] | None = None

    async def start(self, context: FaultContext) -> None:
        """Kill it, flip a bit, and try to start it."""
        node = self._node = await context.follower()
        await blocking(node.kill)
        log = _newest_log(node)
        self._place = (log, log.stat().st_size // 2)
        _flip(*self._place)
        try:
            await blocking(node.start)
        except StartFailed as refused:
            context.note(f"{node.id} refuses its damaged log: {str(refused).strip().splitlines()[-1][:120]}", node)
        else:
            context.note(f"{node.id} started on a damaged log", node)
            raise UndetectedCorruption(
                f"{node.id} started although bit {_BIT:#x} at {self._place[1]} of {log.name} is flipped"
            )

    async def stop(self, context: FaultContext) -> None:
        """Restore the bit, and start the node."""
        node = self._node
        if node is None or self._place is None:
            return
        if node.running:
            await blocking(node.kill)
        if self._place[0].exists():
            _flip(*self._place)
        self._place = None
        await blocking(node.start)


class UndetectedCorruption(Exception):
    """A node started without detecting its corrupt log."""


def _flip(file: Path, position: int) -> None:
    with file.open("r+b") as stream:
        stream.seek(position)
        byte = stream.read(1)[0]
        stream.seek(position)
        stream.write(bytes([byte ^ _BIT]))
