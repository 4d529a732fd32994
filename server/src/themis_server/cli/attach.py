"""`themis-server attach`: shares one node on a data directory among the programs that use it.

The users are counted with file locks in `attach/`, which the kernel releases however a process ends:

mutex   held while a user arrives or leaves
users   shared by the users. The node waits to lock it exclusively, and then stops
node    held by a node that was started here, until its process has ended
"""

from __future__ import annotations

import argparse
import fcntl
import os
import signal
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import BinaryIO, Final

from themis_server.cli import announcement
from themis_server.cli.output import print_text
from themis_server.errors import StartRefusedError
from themis_server.polling import poll_blocking

__all__ = ["run", "stop_when_unused"]

_FOLDER: Final = "attach"
_NODE_LOCK_FD: Final = "THEMISDB_ATTACH_FD"
_START_S: Final = 300.0
_POLL_S: Final = 0.02
_LOG_SHOWN: Final = 2000
# These are meant for the application, and would make the node depend on who came first.
_NOT_INHERITED: Final = ("THEMIS_", "THEMISDB_", "CONFIGURATION_DIRECTORY", "NOTIFY_SOCKET", "WATCHDOG_")
_SETTINGS: Final = ("--port", "0", "--set", "query.prefork=false")


def run(arguments: argparse.Namespace) -> int:
    """Print the URL of the directory's node, and keep that running until standard input has a line or ends."""
    with suppress(PermissionError):  # started from a shell
        os.setsid()  # an application that handles Ctrl-C still needs its database
    os.umask(0o077)
    data: Path = arguments.data.expanduser().resolve()
    folder = data / _FOLDER
    try:
        _create(folder)
        with (folder / "users").open("ab") as users:
            with _locked(folder / "mutex"):
                fcntl.flock(users, fcntl.LOCK_SH)  # waits for a node that is stopping
                url = _find_or_start(data)
            print_text(f"{url}\n")
            sys.stdin.buffer.readline()
            with suppress(FileNotFoundError), _locked(folder / "mutex"):  # the directory may have been deleted
                _leave(users, folder)
    except (OSError, StartRefusedError) as error:
        print(f"themis-server: cannot attach to {data}: {error}", file=sys.stderr)
        return 1
    return 0


def stop_when_unused(data: Path) -> None:
    """In a node that `attach` has started, arrange for a clean stop after its last user."""
    if not (descriptor := os.environ.pop(_NODE_LOCK_FD, None)):
        return
    os.set_inheritable(int(descriptor), False)
    users = os.open(data / _FOLDER / "users", os.O_RDWR)

    def wait() -> None:
        fcntl.flock(users, fcntl.LOCK_EX)
        os.kill(os.getpid(), signal.SIGTERM)

    threading.Thread(target=wait, name="themis-users", daemon=True).start()


def _create(folder: Path) -> None:
    """Create the missing directories durably, which the node does only for those that it creates itself."""
    if folder.exists():
        return
    from themis_server.security.private_files import sync_directory  # not above: it loads the ciphers

    for path in reversed([each for each in (folder, *folder.parents) if not each.exists()]):
        path.mkdir(mode=0o700, exist_ok=True)
        sync_directory(path.parent)


def _find_or_start(data: Path) -> str:
    log = data / _FOLDER / "node.log"
    node: subprocess.Popen[bytes] | None = None

    def find() -> str | None:
        nonlocal node
        if node is not None and node.poll() is not None:
            raise StartRefusedError(f"its node ended:\n{log.read_text(errors='replace')[-_LOG_SHOWN:]}")
        # In this order, because probing the directory's lock could make a starting node fail to get it.
        if node is None and not _is_locked(data / _FOLDER / "node") and not _is_locked(data / "lock"):
            node = _start(data, log)
        return announcement.read(data)

    if url := poll_blocking(find, _POLL_S, _START_S):
        return url
    raise StartRefusedError(f"the process that has it open was not ready in {_START_S:.0f} s; stop it, or see {log}")


def _start(data: Path, log: Path) -> subprocess.Popen[bytes]:
    announcement.withdraw(data)
    if log.exists():
        log.replace(log.with_suffix(".log.1"))
    environment = {name: value for name, value in os.environ.items() if not name.startswith(_NOT_INHERITED)}
    with _locked(data / _FOLDER / "node") as lock, log.open("wb") as output:
        return subprocess.Popen(
            [sys.executable, "-P", "-m", "themis_server", "start", "--data", str(data), *_SETTINGS],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            env={**environment, _NODE_LOCK_FD: str(lock.fileno())},
            pass_fds=[lock.fileno()],
            start_new_session=True,
        )


def _leave(users: BinaryIO, folder: Path) -> None:
    """The last user waits for the node to end, so that its program may then move or delete the directory."""
    fcntl.flock(users, fcntl.LOCK_UN)
    # If even a shared lock is refused, the node has already taken the exclusive one.
    is_last = _try_lock(users, fcntl.LOCK_EX) or not _try_lock(users, fcntl.LOCK_SH)
    fcntl.flock(users, fcntl.LOCK_UN)
    if is_last:
        with _locked(folder / "node"):
            return


@contextmanager
def _locked(path: Path) -> Iterator[BinaryIO]:
    with path.open("ab") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield file


def _is_locked(path: Path) -> bool:
    with suppress(FileNotFoundError), path.open("rb") as file:
        return not _try_lock(file, fcntl.LOCK_SH)
    return False


def _try_lock(file: BinaryIO, mode: int) -> bool:
    try:
        fcntl.flock(file, mode | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
