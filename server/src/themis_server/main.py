"""Runs a node in the foreground: event loop, signal handling and systemd notifications."""

from __future__ import annotations

import asyncio
import gc
import os
import resource
import signal
import sys
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Literal, NoReturn

import uvloop

from themis_server.cli import announcement, systemd
from themis_server.cli.output import print_text
from themis_server.config import Config, warnings
from themis_server.node import Node
from themis_server.node.monitors.memory_guard import guard_memory
from themis_server.node.startup.first_start import instructions
from themis_server.observability import log
from themis_server.observability.confidential import hide_user_data
from themis_server.portability import limit_retained_memory
from themis_server.storage.tuning import lower_compaction_priority

_log = log.get_logger(__name__)

_OWNER_ONLY_UMASK = 0o077


def run(config: Config, notes: Sequence[str] = (), *, reload_config: Callable[[], Config] | None = None) -> int:
    """Serve until SIGTERM or SIGINT, then stop cleanly and return 0; return 1 if the cluster removed the node.

    `notes` come from the configuration loader and are logged as warnings. Raises `StartRefusedError` if the node cannot
    start.
    """
    os.umask(_OWNER_ONLY_UMASK)  # also covers an existing data directory and RocksDB's files
    limit_retained_memory()
    if config.encryption.enabled:
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))  # a core dump would hold keys and plaintext
        hide_user_data()
    process = config.node.id if systemd.SUPERVISOR_FD in os.environ else ""
    handler = log.configure(format=config.log.format, level=config.log.level, process=process)
    for warning in (*notes, *warnings(config)):
        _log.warning("config.warning", warning=warning)
    try:
        with asyncio.Runner(loop_factory=uvloop.new_event_loop) as runner:
            ending = runner.run(_serve(config, handler, reload_config or (lambda: config)))
        log.write_suppressed()
    finally:
        handler.flush()  # before the CLI prints a startup error to the same stream
    if ending == "restart":
        _restart()
    return 1 if ending == "removed" else 0


def _restart() -> NoReturn:
    """Start again under the same process id, so that whatever supervises the node sees no exit."""
    if descriptor := os.environ.get(systemd.SUPERVISOR_FD):
        os.set_inheritable(int(descriptor), True)
    os.execv(sys.executable, [sys.executable, *sys.orig_argv[1:]])


async def _serve(
    config: Config, handler: log.LogHandler, reload_config: Callable[[], Config]
) -> Literal["stopped", "removed", "restart"]:
    """Run the node and return why it ended."""
    stop_requested = asyncio.Event()
    loop = asyncio.get_running_loop()
    for number in (signal.SIGTERM, signal.SIGINT):
        loop.add_signal_handler(number, stop_requested.set)
    systemd.watch_supervisor(stop_requested.set)
    node = Node(config)
    loop.add_signal_handler(signal.SIGHUP, node.reload, reload_config)
    node.watch_log(handler)
    if not await _start_unless_stopped(node, stop_requested):
        return "stopped"
    if text := instructions(node.config, node.endpoint):
        print_text(text)
    lower_compaction_priority()
    gc.collect()
    gc.freeze()
    announcement.publish(config.node.data_path, node.endpoint)
    systemd.notify("READY=1")
    ends = [asyncio.ensure_future(event.wait()) for event in (stop_requested, node.removed, node.site.restart)]
    watchdog = asyncio.ensure_future(systemd.run_watchdog())
    guard = asyncio.ensure_future(guard_memory(config.memory.kill_workers_at))
    await asyncio.wait(ends, return_when=asyncio.FIRST_COMPLETED)
    for end in ends:
        end.cancel()
    if stop_requested.is_set() or node.removed.is_set():
        systemd.notify("STOPPING=1")
    announcement.withdraw(config.node.data_path)
    await node.stop()
    watchdog.cancel()
    guard.cancel()
    return "removed" if node.removed.is_set() else "stopped" if stop_requested.is_set() else "restart"


async def _start_unless_stopped(node: Node, stop_requested: asyncio.Event) -> bool:
    """Start a node; return False if a stop signal came first. Joining blocks while the cluster is unreachable."""
    starting = asyncio.ensure_future(node.start())
    stopping = asyncio.ensure_future(stop_requested.wait())
    await asyncio.wait({starting, stopping}, return_when=asyncio.FIRST_COMPLETED)
    stopping.cancel()
    if not starting.done():
        starting.cancel()
        with suppress(asyncio.CancelledError):
            await starting
        _log.info("node.start.ended", why="the node received a stop signal")
        return False
    await starting
    return True
