"""A node's data directory: its identity, format version and exclusive lock.

node.json     identity and format (node.json.partial until the databases exist)
keyring.json  the data keys of an encrypted node
lock          held (flock) while a process uses the directory; has the process id and URL of a serving node
attach/       the locks and the log of `themis-server attach`
raft/         the Raft log
data/         the state
*.watermark.json  how far each of the two is durable
dry-run/      a copy of both while a start checks them; disposable
start.ballast space that is held for the next start; disposable
snapshots/    bulk loads: the SST files of incoming snapshots and runs
runs/         sorted runs
queries/      RocksDB's info log of each worker, by process id; disposable
"""

from __future__ import annotations

import fcntl
import os
import secrets
from contextlib import suppress
from pathlib import Path
from typing import Final

import msgspec

from themis_server import ids
from themis_server.security.private_files import sync_directory, write_private
from themis_server.storage import watermark

FORMAT: Final = 2
ENCRYPTED_FORMAT: Final = 3
"""`FORMAT` with encrypted databases; a number of its own, so that releases without encryption refuse it."""
BALLAST: Final = "start.ballast"
DERIVED_FOLDERS: Final = ("columns", "vectors", "words")
"""Their files are rebuilt from the state."""
_IDENTITY = "node.json"
_DATABASES = ("raft", "data")


class Identity(msgspec.Struct, frozen=True, omit_defaults=True):
    """Properties fixed when the directory is created; configuration cannot change them."""

    format: int
    node_id: str
    cluster: str
    shards: int
    virtual_nodes: int
    instance: str = ""
    """32 random hex digits that distinguish this directory from others of a node with the same name."""
    has_own_raft_id: bool = False
    """Whether the Raft id depends on `instance`; so it does if the directory was created with `cluster.seeds`."""

    @property
    def raft_id(self) -> int:
        """The node's Raft id."""
        return ids.raft_id(self.node_id, self.instance if self.has_own_raft_id else "")


class DataDirectoryError(Exception):
    """The directory cannot be used; the message says why and what to do."""


class DamagedDirectoryError(DataDirectoryError):
    """A file of the directory is missing or corrupt."""


class DataDirectory:
    """An opened data directory. Close it after the databases in it."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self._partial = path / f"{_IDENTITY}.partial"
        try:
            _create_durably(path)
            (path / "snapshots").mkdir(exist_ok=True, mode=0o700)  # created now so that it is synced with the identity
            self._lock = os.open(path / "lock", os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
        except OSError as error:
            raise DataDirectoryError(f"cannot use the data directory {path}: {error.strerror}") from error
        try:
            fcntl.flock(self._lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError as error:
            os.close(self._lock)
            raise DataDirectoryError(f"another process has the data directory {path} open; stop it first") from error

    @property
    def is_new(self) -> bool:
        """Whether the creation of its databases is yet to be confirmed."""
        return not (self.path / _IDENTITY).exists()

    def identify(self, wanted: Identity) -> Identity:
        """Return the directory's identity.

        A new directory is given `wanted`, with a random `instance` if it has none. Raises `DataDirectoryError` if an
        existing identity conflicts with `wanted`.
        """
        file = self.path / _IDENTITY
        databases = [name for name in _DATABASES if (self.path / name).exists()]
        if not file.exists():
            self.stored_format()  # raises if there are databases of unknown origin
            created = wanted if wanted.instance else msgspec.structs.replace(wanted, instance=secrets.token_hex(16))
            for name in _DATABASES:  # those of a node that was deleted
                watermark.path_of(self.path / name).unlink(missing_ok=True)
            self._write(self._partial, created)
            return created
        if len(databases) < len(_DATABASES):
            missing = " and ".join(name for name in _DATABASES if name not in databases)
            raise DamagedDirectoryError(f"{self.path} is missing its {missing} database")
        identity = _read(file)
        for name in ("node_id", "cluster"):
            stored, configured = getattr(identity, name), getattr(wanted, name)
            if stored != configured:
                raise DataDirectoryError(f"{self.path} belongs to {name} {stored!r}, not {configured!r}")
        return identity

    def stored_format(self) -> int | None:
        """Return the format of the databases; None if there are none yet. Raises `DataDirectoryError`."""
        if (self.path / _IDENTITY).exists():
            return _read(self.path / _IDENTITY).format
        if not any((self.path / name).exists() for name in _DATABASES):
            return None
        if not self._partial.exists():
            raise DamagedDirectoryError(
                f"{self.path} holds databases but no {_IDENTITY}: it is not a complete data directory"
            )
        with suppress(DataDirectoryError):
            return _read(self._partial).format
        return FORMAT  # only releases without encryption could leave it half written

    def raise_format(self, format_: int) -> None:
        """Record a newer format, atomically; raises `OSError` or `DataDirectoryError`."""
        write_private(self.path / _IDENTITY, _encode(msgspec.structs.replace(self.existing(), format=format_)))

    def existing(self) -> Identity:
        """Return the identity of a previously used directory, whatever its node id.

        Raises `DataDirectoryError` if it is not a complete data directory.
        """
        try:
            known = msgspec.json.decode((self.path / _IDENTITY).read_bytes(), type=Identity)
        except (OSError, UnicodeError, msgspec.MsgspecError) as error:
            raise DataDirectoryError(f"{self.path} is not the data directory of a node: {error}") from error
        return self.identify(known)

    def confirm(self) -> None:
        """Record that the databases have been created; from now on a missing one is an error."""
        if self.is_new:
            self._partial.rename(self.path / _IDENTITY)
            self._sync_directory()

    def _write(self, file: Path, identity: Identity) -> None:
        try:
            write_private(file, _encode(identity))
        except OSError as error:
            raise DataDirectoryError(f"the data directory {self.path} cannot be written: {error.strerror}") from error

    def _sync_directory(self) -> None:
        try:
            sync_directory(self.path)
        except OSError as error:
            raise DataDirectoryError(f"the data directory {self.path} cannot be written: {error.strerror}") from error

    def close(self) -> None:
        """Release the lock."""
        os.close(self._lock)


def check_owner(path: Path) -> None:
    """Raise `DataDirectoryError` unless this is a data directory whose owner can read what this process writes."""
    try:
        owner = (path / _IDENTITY).stat().st_uid
    except (FileNotFoundError, NotADirectoryError) as error:
        raise DataDirectoryError(f"{path} is not the data directory of a node; name it with --data") from error
    except OSError as error:
        raise DataDirectoryError(f"cannot use the data directory {path}: {error.strerror}") from error
    if owner != 0 and os.geteuid() == 0:
        raise DataDirectoryError(
            f"{path} belongs to user {owner}, who could not read files that root writes; "
            f"run the command as that user, such as with `sudo -u '#{owner}'`"
        )


def is_in_use(path: Path) -> bool:
    """Whether a process has a data directory open; raises `DataDirectoryError` if it is none, or cannot be read."""
    try:
        with (path / "lock").open("rb") as lock:
            fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    except FileNotFoundError as error:
        if not (path / _IDENTITY).exists():
            raise DataDirectoryError(f"{path} is not the data directory of a node; name it with --data") from error
    except OSError as error:
        raise DataDirectoryError(f"cannot use the data directory {path}: {error.strerror}") from error
    return False


def read_identity(path: Path) -> Identity:
    """Return the identity of a data directory, which may be in use; raises `DataDirectoryError` if it is none."""
    return _read(path / _IDENTITY)


def is_encrypted(path: Path) -> bool:
    """Whether a data directory, which may be in use, is encrypted; raises `DataDirectoryError` if it is none."""
    return read_identity(path).format == ENCRYPTED_FORMAT


def _read(file: Path) -> Identity:
    try:
        raw = file.read_bytes()
        known_format = msgspec.json.decode(raw, type=dict[str, object]).get("format")
        if isinstance(known_format, int) and known_format > ENCRYPTED_FORMAT:
            raise DataDirectoryError(
                f"{file.parent} has format {known_format}, but this release reads format {FORMAT}: "
                "start the newer release that wrote it"
            )
        return msgspec.json.decode(raw, type=Identity)
    except (OSError, UnicodeError, msgspec.MsgspecError) as error:
        raise DamagedDirectoryError(f"{file} cannot be read: {error}") from error


def _encode(identity: Identity) -> bytes:
    return msgspec.json.format(msgspec.json.encode(identity), indent=2) + b"\n"


def _create_durably(path: Path) -> None:
    """Create a directory and its missing parents durably."""
    missing = [folder for folder in (path, *path.parents) if not folder.exists()]
    path.mkdir(parents=True, exist_ok=True, mode=0o700)
    for folder in missing:
        with suppress(PermissionError):  # a directory that is writable but not readable cannot be synced
            sync_directory(folder.parent)  # the directory entry lives in the parent
