"""Reads the output of mongodump: a directory, one of its BSON files, or an archive. Each may be compressed."""

from __future__ import annotations

import re
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, BinaryIO, Final, NamedTuple
from urllib.parse import unquote_plus

from themis_cli.databases.bson_values import BsonConverter
from themis_cli.databases.mongo_collection import MongoCollection
from themis_cli.databases.source import SourceDatabase, SourceOptions
from themis_cli.files.errors import FileError
from themis_cli.files.source import InputFile

__all__ = ["is_mongodump", "open_mongodump"]

_ARCHIVE: Final = b"\x6d\xe2\x99\x81"
_TERMINATOR: Final = b"\xff\xff\xff\xff"
_FILE: Final = re.compile(r"(?P<stem>.+)\.(?P<kind>bson|metadata\.json)(?P<compression>\.gz)?", re.DOTALL)
_SYSTEM_DATABASES: Final = ("admin", "config", "local")
_DOCUMENT_BYTES: Final = range(5, 17 * 1024 * 1024)


class _Dumped(NamedTuple):
    """A collection in a dump. The oplog has no database."""

    database: str
    name: str
    metadata: dict[str, Any]
    data: Path


def is_mongodump(path: Path) -> bool:
    """Whether mongodump wrote a file or directory."""
    if path.is_dir():
        return bool(_files(path))
    if path.name.endswith((".bson", ".bson.gz")):
        return True
    with InputFile(path).open() as stream:
        return stream.read(len(_ARCHIVE)) == _ARCHIVE


@contextmanager
def open_mongodump(path: Path, options: SourceOptions) -> Generator[SourceDatabase]:
    """Open a dump. Raises FileError."""
    path = path.resolve()
    database = SourceDatabase(str(path))
    converter = BsonConverter()
    with TemporaryDirectory(prefix="themis-") as folder:
        try:
            is_archive = path.is_file() and not _FILE.fullmatch(path.name)
            everything = _unpack(path, Path(folder), converter) if is_archive else list(_list(path, converter))
        except (ValueError, KeyError, converter.bson.InvalidBSON) as error:
            raise FileError(f"{path} has invalid metadata: {error!r}. Dump the database again") from None
        dumped = _choose(everything, database, options)
        has_several = len({one.database for one in dumped}) > 1
        names = [f"{one.database}_{one.name}" if has_several else one.name for one in dumped]
        for at, name in database.select(names, options.collections).items():
            _, _, metadata, data = dumped[at]
            if not data.exists():
                raise FileError(f"{data} is missing, so the dump is incomplete. Dump the database again")
            if not metadata:
                database.omissions.append(f"indexes of {name}: the dump has no metadata for it")
            settings, indexes = metadata.get("options", {}), metadata.get("indexes", [])
            collection = MongoCollection(database, name, settings, indexes, partial(_documents, data), converter)
            database.tables.append(collection.table)
        yield database


def _choose(everything: list[_Dumped], database: SourceDatabase, options: SourceOptions) -> list[_Dumped]:
    existing = {one.database for one in everything} - {""}
    if unknown := set(options.schemas) - existing:
        raise FileError(f"{database.label} has no database {min(unknown)}. Available: {', '.join(sorted(existing))}")
    wanted = set(options.schemas) or existing.difference(_SYSTEM_DATABASES) or existing
    chosen: list[_Dumped] = []
    if not options.schemas:
        database.omissions += [f"system database {name}" for name in sorted(existing - wanted)]
    for one in everything:
        settings = one.metadata.get("options", {})
        if not one.database:
            database.omissions.append("oplog: writes during the dump may or may not be included")
        elif one.database not in wanted or one.name.startswith("system.buckets."):
            continue
        elif "timeseries" in settings:
            database.omissions.append(f"time series {one.name}, with its documents: copy it from a running server")
        elif "viewOn" in settings or one.name.startswith("system."):
            database.omissions.append(f"{'view' if 'viewOn' in settings else 'collection'} {one.name}")
        else:
            chosen.append(one)
    return chosen


def _files(folder: Path) -> list[Path]:
    files = [*folder.glob("*"), *folder.glob("*/*")]
    # macOS adds a file ._NAME for each file that it archives.
    return sorted(file for file in files if _FILE.fullmatch(file.name) and not file.name.startswith("._"))


def _list(path: Path, converter: BsonConverter) -> Iterator[_Dumped]:
    files = _files(path) if path.is_dir() else [path]
    stems = {
        (file.parent, found["stem"]): found["compression"] or ""
        for file in files
        if (found := _FILE.fullmatch(file.name))
    }
    for (folder, stem), compression in stems.items():
        data, description = (folder / f"{stem}.{kind}{compression}" for kind in ("bson", "metadata.json"))
        metadata: dict[str, Any] = {}
        if description.exists():
            with _open(description) as stream:
                metadata = converter.json_util.loads(stream.read())
        owner = "" if stem == "oplog" and not metadata else folder.name
        yield _Dumped(owner, metadata.get("collectionName") or unquote_plus(stem), metadata, data)


def _unpack(archive: Path, folder: Path, converter: BsonConverter) -> list[_Dumped]:
    """Write each collection to a file of its own: after the metadata, an archive interleaves blocks of documents."""
    found: dict[tuple[str, str], _Dumped] = {}
    with InputFile(archive).open() as stream:
        stream.read(len(_ARCHIVE))
        for entry in list(map(converter.decode, _block(stream, archive)))[1:]:
            name, metadata = (entry["db"], entry["collection"]), converter.json_util.loads(entry["metadata"] or "{}")
            found[name] = _Dumped(*name, metadata, folder / str(len(found)))
        unfinished = {name for name, one in found.items() if "viewOn" not in one.metadata.get("options", {})}
        while data := next(block := _block(stream, archive), b""):
            header = converter.decode(data)
            name = (header["db"], header["collection"].removeprefix("system.buckets."))
            with found[name].data.open("ab") as file:
                file.writelines(block)
            if header["EOF"]:
                unfinished.discard(name)
    if unfinished:
        raise _damaged(archive)
    return sorted(found.values(), key=lambda one: one[:2])


def _open(path: Path) -> BinaryIO:
    # By the name: the length of a first document may look like the start of a compressed file.
    return InputFile(path).open() if path.suffix == ".gz" else path.open("rb")


def _documents(path: Path) -> Generator[bytes]:
    with _open(path) as stream:
        yield from _block(stream, path)
        if stream.read(1):
            raise _damaged(path)


def _block(stream: BinaryIO, path: Path) -> Iterator[bytes]:
    """Yield documents up to a terminator or the end. Each begins with its length."""
    while (head := stream.read(len(_TERMINATOR))) not in (b"", _TERMINATOR):
        size = int.from_bytes(head, "little")
        if size not in _DOCUMENT_BYTES or len(data := head + stream.read(size - len(head))) != size:
            raise _damaged(path)
        yield data


def _damaged(path: Path) -> FileError:
    return FileError(f"{path} is corrupt or truncated. Dump the database again")
