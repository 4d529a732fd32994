"""Process faults: kills, restarts and pauses."""

from __future__ import annotations

import asyncio
import signal
from dataclasses import dataclass, field
from typing import ClassVar, Literal

from robustness.cluster import Node
from robustness.faults import SHORT_HOLD_S, FaultContext, Requirement, blocking


@dataclass
class Kill:
    """kill -9 of one node; it is started again on its own data."""

    who: Literal["leader", "follower"]
    hold_s: float | None = None
    expected_errors: ClassVar[tuple[str, ...]] = ()
    needs: ClassVar[tuple[Requirement, ...]] = ()
    _node: Node | None = None

    @property
    def name(self) -> str:
        """kill-leader or kill-follower."""
        return f"kill-{self.who}"

    @property
    def about(self) -> str:
        """A one-line description."""
        return f"kill -9 of a {self.who}, started again later"

    async def start(self, context: FaultContext) -> None:
        """Kill it."""
        self._node = node = await (context.leader() if self.who == "leader" else context.follower())
        context.note(f"kill -9 {node.id}", node)
        await blocking(node.kill)

    async def stop(self, context: FaultContext) -> None:
        """Start it again."""
        if self._node is not None and not self._node.running:
            await blocking(self._node.start)


@dataclass
class KillAll:
    """kill -9 of all nodes at once, so that only data on disk survives."""

    name: ClassVar[str] = "kill-all"
    about: ClassVar[str] = "kill -9 of all nodes at once, all started again"
    needs: ClassVar[tuple[Requirement, ...]] = ()
    hold_s: float | None = SHORT_HOLD_S
    expected_errors: ClassVar[tuple[str, ...]] = ()

    async def start(self, context: FaultContext) -> None:
        """Kill them: all signals first, so that none outlives another by more than a moment."""
        nodes = list(context.cluster.nodes.values())
        context.note("kill -9 all", *nodes)
        for node in nodes:
            node.send_stop_signal(signal.SIGKILL)
        for node in nodes:
            await blocking(node.kill)

    async def stop(self, context: FaultContext) -> None:
        """Start them all."""
        await blocking(context.cluster.start_all)


@dataclass
class Restart:
    """A clean stop of the leader, as in an upgrade, and a start."""

    name: ClassVar[str] = "stop-leader"
    about: ClassVar[str] = "a clean stop (SIGTERM) of the leader, started again later"
    needs: ClassVar[tuple[Requirement, ...]] = ()
    hold_s: float | None = None
    expected_errors: ClassVar[tuple[str, ...]] = ()
    _node: Node | None = None

    async def start(self, context: FaultContext) -> None:
        """Ask it to stop."""
        self._node = node = await context.leader()
        in_order = await blocking(node.stop)
        context.note(f"stop {node.id}" + ("" if in_order else ": killed, as it did not stop in time"), node)

    async def stop(self, context: FaultContext) -> None:
        """Start it again."""
        if self._node is not None and not self._node.running:
            await blocking(self._node.start)


@dataclass
class RollingKill:
    """kill -9 of each node in turn, while the previous one is still recovering."""

    name: ClassVar[str] = "kill-in-turn"
    about: ClassVar[str] = "kill -9 of one node after another, while the one before recovers"
    needs: ClassVar[tuple[Requirement, ...]] = (Requirement.REPLICAS,)
    hold_s: float | None = 10.0
    expected_errors: ClassVar[tuple[str, ...]] = ()
    _task: asyncio.Task[None] | None = field(default=None, repr=False)

    async def start(self, context: FaultContext) -> None:
        """Begin to kill."""
        self._task = asyncio.create_task(self._kill(context))

    async def _kill(self, context: FaultContext) -> None:
        while True:
            for node in context.cluster.nodes.values():
                context.note(f"kill -9 {node.id}", node)
                await blocking(node.kill)
                await blocking(node.spawn)
                await asyncio.sleep(context.rng.uniform(1.0, 2.5))

    async def stop(self, context: FaultContext) -> None:
        """Stop killing, and bring all up."""
        if self._task is not None:
            self._task.cancel()
            await asyncio.wait([self._task])
            if not self._task.cancelled() and self._task.exception() is not None:
                raise self._task.exception() or AssertionError
        await blocking(context.cluster.start_all)


@dataclass
class Pause:
    """SIGSTOP, followed later by SIGCONT.

    A resumed leader still believes that it leads. Reads are sent to it during the pause, and it must not serve them
    from its stale state.
    """

    who: Literal["leader", "follower"]
    hold_s: float | None = None
    expected_errors: ClassVar[tuple[str, ...]] = ()
    needs: ClassVar[tuple[Requirement, ...]] = ()
    _node: Node | None = None

    @property
    def name(self) -> str:
        """pause-leader or pause-follower."""
        return f"pause-{self.who}"

    @property
    def about(self) -> str:
        """A one-line description."""
        return f"SIGSTOP of a {self.who}; read from it before SIGCONT"

    async def start(self, context: FaultContext) -> None:
        """Stop it."""
        self._node = node = await (context.leader() if self.who == "leader" else context.follower())
        context.note(f"pause {node.id}", node)
        await blocking(node.pause)

    async def stop(self, context: FaultContext) -> None:
        """Send reads to the node, and resume it."""
        if self._node is not None:
            context.probe(self._node)
            await asyncio.sleep(0.3)  # Until the requests are in its sockets.
            self._node.resume()
