"""Drives an adapter process over the adapter protocol: sends commands and matches replies in any order.

A protocol violation (a non-JSON line, an unsolicited or duplicate reply, an early exit) marks the adapter as broken:
all pending commands fail and the process is not reused.
"""

from __future__ import annotations

import asyncio
import contextlib
import os
import shlex
import signal
from collections import deque
from dataclasses import dataclass
from typing import Any, Final, Protocol

from themis_conformance import PROTOCOL_VERSION
from themis_conformance.jsonlines import decode_line, encode_line

__all__ = ["FEATURES", "MODES", "Adapter", "AdapterBroken", "Hello", "Subject"]

FEATURES: Final = (
    "vectors",
    "entities",
    "batches",
    "iterate",
    "changes",
    "catalogue",
    "cluster",
    "cancel",
    "hooks",
    "packing",
    "tokens",
    "logins",
    "acting",
    "tls",
    "administration",
    "replicas",
    "sessions",
    "names",
    "queries",
    "indexes",
    "search",
    "points",
    "schemas",
    "graphs",
    "console",
    "files",
    "transactions",
    "documents",
    "placement",
    "detached_queries",
    "jobs",
    "schema_changes",
    "undo",
    "scripts",
    "sql",
    "many_shards",
    "concurrency",
    "draining_close",
    "version_check",
    "change_images",
    "text_search",
    "typed",
)
MODES: Final = ("sync", "async")

_HELLO_S: Final = 60.0
_EXIT_S: Final = 5.0
# A reply may hold a batch of 32 MiB.
_LINE_BYTES_MAX: Final = 128 << 20
_STDERR_LINES_KEPT: Final = 4000
_RESULTS: Final = ("value", "error", "unsupported")


class AdapterBroken(Exception):
    """The adapter exited or violated the protocol."""


@dataclass(frozen=True)
class Hello:
    """An adapter's identity and capabilities."""

    sdk: str
    version: str
    language: str
    modes: tuple[str, ...]
    features: frozenset[str]

    @classmethod
    def read(cls, value: Any) -> Hello:
        """Parse the reply to `hello`. Raise AdapterBroken if it is malformed."""
        if not isinstance(value, dict):
            raise AdapterBroken(f"the value of hello must be an object, got {value!r}")
        if value.get("protocol") != PROTOCOL_VERSION:
            raise AdapterBroken(f"the adapter speaks protocol {value.get('protocol')!r}, not {PROTOCOL_VERSION}")
        unknown = sorted(set(value) - {"protocol", "sdk", "version", "language", "modes", "features"})
        if unknown:
            raise AdapterBroken(f"hello has unknown members: {', '.join(unknown)}")
        texts = [value.get(name) for name in ("sdk", "version", "language")]
        if not all(isinstance(text, str) and text for text in texts):
            raise AdapterBroken("hello must contain sdk, version and language as non-empty strings")
        modes = _known(value.get("modes"), MODES, "modes")
        features = _known(value.get("features"), FEATURES, "features")
        if not modes:
            raise AdapterBroken("hello must list at least one mode")
        return cls(str(texts[0]), str(texts[1]), str(texts[2]), tuple(modes), frozenset(features))


def _known(names: Any, allowed: tuple[str, ...], what: str) -> list[str]:
    if not isinstance(names, list) or any(name not in allowed for name in names):
        raise AdapterBroken(f"hello's {what} must be a list of values from {', '.join(allowed)}, got {names!r}")
    return names


class Subject(Protocol):
    """A receiver of PROTOCOL.md commands: an adapter, or the plain HTTP client that tests a server."""

    def send(self, do: str, **members: Any) -> tuple[int, asyncio.Future[dict[str, Any]]]:
        """Send a command; returns its id and the future of its reply."""
        ...

    async def ask(self, do: str, **members: Any) -> dict[str, Any]:
        """Send a command and wait for its reply."""
        ...

    @property
    def stderr_position(self) -> int:
        """The number of lines written to stderr so far."""
        ...

    def stderr_since(self, position: int) -> list[str]:
        """The lines of stderr since a position."""
        ...


class Adapter:
    """An adapter process. Create it with `start`; stop it with `close` (graceful) or `kill`."""

    def __init__(self, process: asyncio.subprocess.Process) -> None:
        self._process = process
        self._next_id = 1
        self._waiting: dict[int, asyncio.Future[dict[str, Any]]] = {}
        self._abandoned: set[int] = set()
        self._stderr: deque[str] = deque(maxlen=_STDERR_LINES_KEPT)
        self._stderr_lines = 0
        self._closing = False
        self.broken: AdapterBroken | None = None
        self.hello: Hello
        self._readers = (
            asyncio.create_task(self._read_replies()),
            asyncio.create_task(self._read_stderr()),
        )

    @classmethod
    async def start(cls, command: str) -> Adapter:
        """Start a process and send `hello`. Raise AdapterBroken on failure."""
        try:
            process = await asyncio.create_subprocess_exec(
                *shlex.split(command),
                stdin=asyncio.subprocess.PIPE,
                stdout=asyncio.subprocess.PIPE,
                stderr=asyncio.subprocess.PIPE,
                limit=_LINE_BYTES_MAX,
                # Tokens must come from the case, not from the environment.
                env={name: value for name, value in os.environ.items() if name != "THEMIS_TOKEN"},
                # A separate process group lets `kill` reach the children of a wrapper script.
                start_new_session=True,
            )
        except (OSError, ValueError) as error:
            raise AdapterBroken(f"cannot start {command!r}: {error}") from error
        adapter = cls(process)
        try:
            async with asyncio.timeout(_HELLO_S):
                reply = await adapter.ask("hello", protocol=PROTOCOL_VERSION)
            if "value" not in reply:
                raise AdapterBroken(f"hello was answered with {reply}")
            adapter.hello = Hello.read(reply["value"])
        except TimeoutError:
            await adapter.kill()
            raise AdapterBroken(f"{command!r} did not answer hello within {_HELLO_S:.0f} s") from None
        except AdapterBroken as broken:
            await adapter.kill()
            stderr = "\n".join(adapter.stderr_since(0)[-20:])
            raise AdapterBroken(f"{command!r}: {broken}" + (f"\n{stderr}" if stderr else "")) from None
        return adapter

    # Commands

    def send(self, do: str, **members: Any) -> tuple[int, asyncio.Future[dict[str, Any]]]:
        """Send a command; returns its id and the future of its reply, which raises AdapterBroken."""
        if self.broken is not None:
            raise self.broken
        command_id = self._next_id
        self._next_id += 1
        future: asyncio.Future[dict[str, Any]] = asyncio.get_running_loop().create_future()
        self._waiting[command_id] = future
        assert self._process.stdin is not None
        self._process.stdin.write(encode_line({"id": command_id, "do": do, **members}))
        return command_id, future

    async def ask(self, do: str, **members: Any) -> dict[str, Any]:
        """Send a command and wait for its reply: {"value"}, {"error"} or {"unsupported"}."""
        _, future = self.send(do, **members)
        return await future

    # Replies

    async def _read_replies(self) -> None:
        assert self._process.stdout is not None
        try:
            while line := await self._process.stdout.readline():
                self._handle_reply(line)
        except AdapterBroken as broken:
            self._mark_broken(broken)
        except ValueError:
            self._mark_broken(AdapterBroken(f"a line on stdout is longer than {_LINE_BYTES_MAX} bytes"))
        else:
            if not self._closing:
                status = await self._process.wait()
                self._mark_broken(AdapterBroken(f"the adapter exited unexpectedly (status {status})"))

    def _handle_reply(self, line: bytes) -> None:
        shown = line[:200].decode("utf-8", "replace").rstrip()
        try:
            reply = decode_line(line)
        except (ValueError, RecursionError) as error:
            raise AdapterBroken(f"invalid reply on stdout ({error}): {shown}") from None
        reply_id = reply.pop("id", None)
        if isinstance(reply_id, bool) or not isinstance(reply_id, int) or not 0 < reply_id < self._next_id:
            raise AdapterBroken(f"a reply to a command that was never sent (id {reply_id!r}): {shown}")
        if set(reply) not in ({name} for name in _RESULTS):
            raise AdapterBroken(f"a reply must have exactly one of {', '.join(_RESULTS)}: {shown}")
        future = self._waiting.pop(reply_id, None)
        if future is None:
            raise AdapterBroken(f"a second reply to the command {reply_id}: {shown}")
        if not future.done():
            future.set_result(reply)

    def _mark_broken(self, broken: AdapterBroken) -> None:
        self.broken = broken
        for future in self._waiting.values():
            if not future.done():
                future.set_exception(broken)
                # Mark the exception as retrieved, in case nothing awaits this future.
                future.exception()
        self._waiting.clear()

    async def _read_stderr(self) -> None:
        assert self._process.stderr is not None
        rest = b""
        while chunk := await self._process.stderr.read(1 << 16):
            *lines, rest = (rest + chunk).split(b"\n")
            for line in lines:
                self._record_stderr(line)
        if rest:
            self._record_stderr(rest)

    def _record_stderr(self, line: bytes) -> None:
        self._stderr.append(line.decode("utf-8", "replace").rstrip("\r"))
        self._stderr_lines += 1

    @property
    def stderr_position(self) -> int:
        """The number of lines written to stderr so far."""
        return self._stderr_lines

    def stderr_since(self, position: int) -> list[str]:
        """Return the buffered stderr lines after a position."""
        new = min(self._stderr_lines - position, len(self._stderr))
        return list(self._stderr)[len(self._stderr) - new :] if new > 0 else []

    # Shutdown

    async def close(self) -> str | None:
        """Close stdin and wait for the exit. Return an error message, or None after a clean exit."""
        self._closing = True
        assert self._process.stdin is not None
        with contextlib.suppress(ConnectionError):
            self._process.stdin.close()
            await self._process.stdin.wait_closed()
        try:
            async with asyncio.timeout(_EXIT_S):
                status = await self._process.wait()
                await asyncio.gather(*self._readers)
        except TimeoutError:
            await self.kill()
            return f"it did not exit within {_EXIT_S:.0f} s after stdin was closed"
        if self.broken is not None:
            return str(self.broken)
        return None if status == 0 else f"it exited with status {status} after stdin was closed"

    async def kill(self) -> None:
        """Kill the process and its children."""
        self._closing = True
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self._process.pid, signal.SIGKILL)
        await self._process.wait()
        for reader in self._readers:
            reader.cancel()
        await asyncio.gather(*self._readers, return_exceptions=True)
        self._mark_broken(self.broken or AdapterBroken("the adapter was killed"))
