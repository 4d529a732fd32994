"""Executes each kind of step against the adapter or the cluster and checks its result."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from themis_conformance.format.faults import read_fault
from themis_conformance.format.fields import Fields
from themis_conformance.format.server import read_label
from themis_conformance.format_error import CaseFormatError
from themis_conformance.judge.environment import CaseEnvironment
from themis_conformance.judge.reply import check_outcome, saved_values, value_of
from themis_conformance.live.cluster import LiveCluster
from themis_conformance.makers import counts_copies
from themis_conformance.matching import mismatches, normalize, subset_mismatches
from themis_conformance.matching.match import any_order_mismatches
from themis_conformance.model import Step
from themis_conformance.outcome import CaseFailed
from themis_conformance.scripted import ScriptedCluster

__all__ = ["StepRunner"]

# The polling interval of `until` steps.
_PAUSE_S: Final = 0.01
_FAILURES_SHOWN: Final = 3


@dataclass
class _PendingCall:
    """A call in progress."""

    step: Step
    command_id: int
    future: asyncio.Future[dict[str, Any]]
    began: float
    ended: float = field(default=0.0)

    def note_end(self, _: asyncio.Future[dict[str, Any]]) -> None:
        self.ended = time.monotonic()


class StepRunner:
    """Runs the steps of a case in order."""

    def __init__(self, env: CaseEnvironment) -> None:
        self._stage = env
        self._started: dict[str, list[_PendingCall]] = {}
        self._acknowledged: dict[str, list[int]] = {}
        self._streams: set[str] = set()
        self._handlers: dict[str, Callable[[Step], Awaitable[None]]] = {
            "call": self._call,
            "start": self._start,
            "wait": self._wait,
            "cancel": self._cancel,
            "iterate": self._iterate,
            "changes": self._iterate,
            "stream": self._stream,
            "next": self._next,
            "drain": self._drain,
            "close_iterator": self._close_iterator,
            "create_client": self._create_client,
            "close_client": self._close_client,
            "events": self._events,
            "server": self._server,
            "cluster": self._inject_fault,
            "until": self._until,
            "wire": self._wire,
        }

    async def take(self, step: Step) -> None:
        """Run one step. Raise CaseFailed or AdapterBroken."""
        await self._handlers[step.kind](step)

    async def finish(self) -> None:
        """Wait for started calls that no step has waited for."""
        for calls in list(self._started.values()):
            await self._wait(calls[0].step)

    # Calls

    async def _resolved(self, template: Any, **more: Any) -> Any:
        """Resolve arguments. Large values are generated in a thread, so that they do not skew other cases' timings."""
        if counts_copies(template):
            return await asyncio.to_thread(self._stage.variables.resolve, template, **more)
        return self._stage.variables.resolve(template, **more)

    async def _send(self, step: Step, index: int | None = None) -> _PendingCall:
        env = self._stage
        more = {} if index is None else {"i": index}
        args = await self._resolved(step.args, **more)
        client = env.client(step.client, step.path)
        if step.subject == "db" and "steps" in args:
            args = args | {"steps": [self._with_owner(inner, step.path) for inner in args["steps"]]}
        began = time.monotonic()
        command_id, future = env.adapter.send("call", client=client, op=step.subject, args=args)
        started = _PendingCall(step, command_id, future, began)
        future.add_done_callback(started.note_end)
        return started

    def _with_owner(self, call: dict[str, Any], path: str) -> dict[str, Any]:
        """Replace the case's name of the client that owns a handle with the adapter's."""
        return call | {"owner": self._stage.client(call["owner"], path)} if "owner" in call else call

    async def _check_pending(self, started: _PendingCall, step: Step, index: int | None = None) -> dict[str, Any]:
        """Wait for a reply and compare it with what `step` expects."""
        reply = await started.future
        self._stage.note(reply)
        path = step.path if index is None else f"{step.path}#{index}"
        op = started.step.subject
        self._check_reply(step, reply, str(op), path, index)
        self._check_duration(started.step, started.ended - started.began, path)
        if step is not started.step:
            self._check_duration(step, started.ended - started.began, path)
        return reply

    def _check_reply(self, step: Step, reply: dict[str, Any], op: str, path: str, index: int | None = None) -> None:
        more = {} if index is None else {"i": index}
        check_outcome(step.outcome, self._stage.variables.resolve(step.expected, **more), reply, op, path)
        self._stage.variables.saved.update(saved_values(step.save, reply, path))

    def _check_duration(self, step: Step, seconds: float, path: str) -> None:
        if step.took_ms is not None:
            failures = mismatches(self._stage.variables.resolve(step.took_ms), round(seconds * 1000), f"{path}.took_ms")
            if failures:
                raise CaseFailed(*failures)

    async def _call(self, step: Step) -> None:
        indexes = _indexes(step) if step.acknowledged is None else self._acknowledged[step.acknowledged]
        if step.parallel:
            started = [await self._send(step, index) for index in indexes]
            for index, one in zip(indexes, started, strict=True):
                await self._check_pending(one, step, index)
            return
        for index in indexes:
            await self._check_pending(await self._send(step, index), step, index)

    async def _start(self, step: Step) -> None:
        self._started[step.ref] = [await self._send(step, index) for index in _indexes(step)]

    async def _wait(self, step: Step) -> None:
        calls = self._started.pop(step.ref)
        failed: list[CaseFailed] = []
        for index, started in zip(_indexes(calls[0].step), calls, strict=True):
            try:
                await self._wait_for(started, step, index)
            except CaseFailed as failure:
                if index is None:
                    raise
                failed.append(failure)
        if failed:
            shown = [line for failure in failed[:_FAILURES_SHOWN] for line in failure.failures]
            raise CaseFailed(f"{step.path}: {len(failed)} of {len(calls)} calls failed", *shown)
        self._acknowledged[step.ref] = [index for index, call in enumerate(calls) if "value" in call.future.result()]

    async def _wait_for(self, started: _PendingCall, step: Step, index: int | None) -> None:
        reply = await started.future
        if started.step.may_fail is not None and reply.get("error", {}).get("kind") == started.step.may_fail:
            self._stage.note(reply)
            return
        checked = step if step.outcome else started.step
        await self._check_pending(started, checked, index)
        if checked is not step:
            self._check_duration(step, started.ended - started.began, step.path)
            self._stage.variables.saved.update(saved_values(step.save, reply, step.path))

    async def _cancel(self, step: Step) -> None:
        sent = [self._stage.adapter.send("cancel", call=call.command_id) for call in self._started[step.ref]]
        for _, future in sent:
            reply = await future
            self._stage.note(reply)
            value_of(reply, step.path)

    # Iterators

    async def _iterate(self, step: Step) -> None:
        await self._open(step.kind, step)

    async def _stream(self, step: Step) -> None:
        self._streams.add(step.ref)
        await self._open("stream", step)

    async def _open(self, do: str, step: Step) -> None:
        env = self._stage
        handle = f"i{env.serial()}"
        client = env.client(step.client, step.path)
        args = env.variables.resolve(step.args)
        reply = await self._timed(step, do, client=client, iterator=handle, args=args)
        if "value" in reply:
            env.iterators[step.ref] = handle

    async def _timed(self, step: Step, do: str, **members: Any) -> dict[str, Any]:
        """Send a command and check its reply and duration. Without an expectation, any value passes."""
        began = time.monotonic()
        reply = await self._stage.adapter.ask(do, **members)
        seconds = time.monotonic() - began
        self._stage.note(reply)
        if step.outcome:
            self._check_reply(step, reply, do, step.path)
        else:
            value_of(reply, step.path)
            self._stage.variables.saved.update(saved_values(step.save, reply, step.path))
        self._check_duration(step, seconds, step.path)
        return reply

    def _iterator(self, step: Step) -> str:
        handle = self._stage.iterators.get(step.ref)
        if handle is None:
            raise CaseFailed(f"{step.path}: the iterator {step.ref!r} was not created")
        return handle

    async def _next(self, step: Step) -> None:
        await self._timed(step, "next", iterator=self._iterator(step))

    async def _drain(self, step: Step) -> None:
        handle = self._iterator(step)
        one, plural = ("row", "rows") if step.ref in self._streams else ("item", "items")
        began = time.monotonic()
        found: list[Any] = []
        while True:
            reply = await self._stage.adapter.ask("next", iterator=handle)
            self._stage.note(reply)
            if "value" not in reply:
                break
            value = normalize(reply["value"])
            if value == {"end": True}:
                reply = {"value": {plural: found}}
                break
            if not isinstance(value, dict) or set(value) != {one}:
                raise CaseFailed(f"{step.path}: the reply to next is neither {{{one}}} nor {{end}}: {value!r}")
            found.append(value[one])
        self._check_reply(step, reply, "drain", step.path)
        self._check_duration(step, time.monotonic() - began, step.path)

    async def _close_iterator(self, step: Step) -> None:
        await self._timed(step, "closeIterator", iterator=self._iterator(step))

    # Clients and hooks

    async def _create_client(self, step: Step) -> None:
        reply = await self._stage.create_client(step.subject, step.args, step.path)
        if step.outcome:
            self._check_reply(step, reply, "createClient", step.path)
        else:
            value_of(reply, step.path)

    async def _close_client(self, step: Step) -> None:
        began = time.monotonic()
        await self._stage.close_client(self._stage.client(step.client, step.path), step.path)
        self._check_duration(step, time.monotonic() - began, step.path)

    async def _events(self, step: Step) -> None:
        env = self._stage
        reply = await env.adapter.ask("events", client=env.client(step.client, step.path))
        value = value_of(reply, step.path)
        env.texts.append(str(value))
        events = value.get("events") if isinstance(value, dict) else None
        expected = env.variables.resolve(step.subject)
        actual = normalize(events)
        path = f"{step.path}.events"
        if isinstance(expected, dict) and set(expected) == {"$$any_order"}:
            failures = any_order_mismatches(expected["$$any_order"], actual, path, subset_mismatches)
        elif isinstance(expected, dict):
            failures = mismatches(expected, actual, path)
        else:
            failures = _in_order(expected, actual, path)
        if failures:
            raise CaseFailed(*failures, f"{path}: the events were {actual}")

    # The cluster

    def _cluster(self, step: Step) -> ScriptedCluster:
        if self._stage.cluster is None:
            raise CaseFailed(f"{step.path}: this step requires a scripted cluster")
        return self._stage.cluster

    async def _server(self, step: Step) -> None:
        cluster = self._cluster(step)
        change = Fields(self._stage.variables.resolve(step.subject), step.path)
        nodes = len(cluster.urls)
        try:
            for verb in list(change.raw):
                await _change(cluster, verb, change.take(verb), nodes, change.at(verb))
        except (CaseFormatError, KeyError, IndexError, TypeError) as error:
            raise CaseFailed(f"{step.path}: invalid cluster change: {error!r}") from error

    async def _inject_fault(self, step: Step) -> None:
        fault_cluster = self._stage.fault_cluster
        if fault_cluster is None:
            raise CaseFailed(f"{step.path}: this step requires a real cluster")
        ((action, value),) = self._stage.variables.resolve(step.subject).items()
        if action == "settle":
            await fault_cluster.settle()
        elif action == "lead":
            await fault_cluster.lead(value["shard"], await self._node(fault_cluster, value["node"]))
        else:
            await fault_cluster.act(action, await self._node(fault_cluster, value))

    @staticmethod
    async def _node(fault_cluster: LiveCluster, named: Any) -> int:
        if isinstance(named, dict):
            return await fault_cluster.leader_of(named["leader_of"])
        number: int = named
        return number

    async def _wire(self, step: Step) -> None:
        assert step.wire is not None
        failures = self._stage.wire_mismatches(step.wire)
        if failures:
            raise CaseFailed(*failures)

    async def _until(self, step: Step) -> None:
        log = self._stage.log()
        deadline = time.monotonic() + step.within_ms / 1000
        while True:
            failures: list[str] = []
            if step.call is not None:
                failures += await self._try(step.call)
            if step.wire is not None:
                failures += self._stage.wire_mismatches(step.wire)
            if not failures:
                return
            left = deadline - time.monotonic()
            if left <= 0:
                raise CaseFailed(f"{step.path}: the condition was not met within {step.within_ms} ms", *failures)
            if step.call is None and log is not None:
                await log.wait_for_request(left)
            else:
                await asyncio.sleep(_PAUSE_S)

    async def _try(self, call: Step) -> list[str]:
        try:
            await self._check_pending(await self._send(call), call)
        except CaseFailed as failed:
            return failed.failures
        return []


def _indexes(step: Step) -> Sequence[int | None]:
    """Return `${i}` for each call of a step."""
    assert isinstance(step.repeat, int)
    return [None] if step.repeat == 1 else range(step.repeat)


def _in_order(expected: Any, actual: Any, path: str) -> list[str]:
    if not isinstance(actual, list):
        return [f"{path} is {actual!r}; expected a list"]
    found: list[str] = []
    if len(expected) != len(actual):
        found.append(f"{path}: there were {len(actual)} events; expected {len(expected)}")
    for index, (wanted, event) in enumerate(zip(expected, actual, strict=False)):
        found += subset_mismatches(normalize(wanted), event, f"{path}[{index}]")
    return found


async def _change(cluster: ScriptedCluster, verb: str, value: Any, nodes: int, path: str) -> None:
    numbers = value if isinstance(value, list) else [value]
    if verb == "stop":
        for number in numbers:
            await cluster.stop_node(number)
    elif verb == "start":
        for number in numbers:
            cluster.start_node(number)
    elif verb == "epoch":
        cluster.set_epoch(value)
    elif verb == "answer_epoch":
        cluster.set_answer_epoch(value)
    elif verb == "add_shard":
        cluster.add_shard(value["shard"], value["node"])
    elif verb == "move":
        cluster.ring.move(value["from"], value["to"])
    elif verb == "packing":
        cluster.set_packing(value)
    elif verb == "lead":
        for lead in numbers:
            cluster.lead(lead["shard"], lead["node"])
    elif verb == "claim":
        for claim in numbers:
            term = cluster.term_of(claim["shard"]) + claim.get("ahead", 0)
            cluster.claim(claim["node"], claim["shard"], claim["leader"], term)
    elif verb == "label":
        for label in numbers:
            number = label["node"]
            labels = {name: value for name, value in label.items() if name != "node"}
            cluster.label(number, read_label(labels, cluster.label_of(number), path))
    elif verb == "hold":
        for number in numbers:
            cluster.hold(number)
    elif verb == "release":
        for number in numbers:
            cluster.release(number)
    elif verb == "drop_connections":
        await cluster.drop_connections()
    elif verb == "tokens":
        cluster.set_tokens(None if value is None else tuple(value))
    elif verb == "fault":
        for fault in numbers:
            cluster.add_fault(read_fault(fault, path, nodes))
    else:
        cluster.clear_faults()
