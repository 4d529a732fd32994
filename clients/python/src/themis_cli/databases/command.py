"""`themis import` of a whole database: recognizes the source, runs the steps of the copy, and reports."""

from __future__ import annotations

import argparse
import sys
import time
from collections.abc import Callable, Generator
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext
from functools import partial
from pathlib import Path
from typing import Final, NoReturn

from themis import ThemisClient
from themis_cli.databases.arangodump import describe_arangodump
from themis_cli.databases.earlier_copy import EarlierEncoding, find_earlier_encoding
from themis_cli.databases.in_place import InPlaceTarget
from themis_cli.databases.mongodb import open_mongodb
from themis_cli.databases.mongodump import is_mongodump, open_mongodump
from themis_cli.databases.source import SourceDatabase, SourceOptions
from themis_cli.databases.target import Target
from themis_cli.databases.transfer import Transfer
from themis_cli.databases.urls import SourceUrl, is_url
from themis_cli.files import report
from themis_cli.files.errors import FileError
from themis_cli.files.file_import import FileImporter
from themis_cli.files.reader import KEY, RejectedRow, is_object
from themis_cli.flags import create_client
from themis_cli.terminal.text import escape_controls

__all__ = ["copy_database", "is_database"]

_SQLITE: Final = b"SQLite format 3\x00"
_FILE_OPTIONS: Final = (
    *("model", "key", "primary_key", "edge", "table", "defer_foreign_keys", "format", "encoding", "separator"),
    *("header", "last_row", "decimal", "dates", "type", "null", "sheet", "records"),
)


def is_database(source: str) -> bool:
    """Whether an argument names a database or a dump, rather than a file of rows."""
    if is_url(source):
        return True
    path = Path(source)
    return path.is_dir() or (source != "-" and path.is_file() and (_is_sqlite(path) or is_mongodump(path)))


def copy_database(source: str, options: argparse.Namespace, importer: FileImporter) -> None:
    """Copy a database, and count the outcome in `importer`. Raises FileError and ThemisError."""
    if _is_arangodump(source) and not options.replace:
        _import_in_place(source, options, importer)
        return
    _refuse_options(options, _FILE_OPTIONS, "a database, which has its own keys and types")
    if options.on_duplicate != "fail":
        raise FileError("--on-duplicate does not apply to the copy of a database: --replace replaces collections")
    with create_client(options) as client, ExitStack() as on_failure:
        with _open(source, options, importer) as database:
            target = Target(client, database, _say, replaces=options.replace)
            if options.dry_run:
                _preview(database)
                if replaced := importer.ask_server(lambda _: target.replaced()):
                    _print(f"It would replace {', '.join(replaced)}.")
                return
            on_failure.callback(target.abandon)
            target.prepare()
            transfers: dict[str, Transfer] = {}
            while target.remaining:
                target.stage()
                transfers |= _load(client, database, target, importer, may_reject=options.rejects is not None)
                if target.remaining:
                    _publish(client, target, transfers, target.keep_alive)
        _publish(client, target, transfers, target.keep_alive)  # the source is closed, and has released its snapshot
        _print_summary(client, database, transfers)
        on_failure.pop_all()
    importer.has_stored = True


def _open(source: str, options: argparse.Namespace, importer: FileImporter) -> AbstractContextManager[SourceDatabase]:
    chosen, path = (
        SourceOptions(importer.collections, options.schema, options.assume_utc),
        Path(source),
    )
    if is_url(source):
        url = SourceUrl(source)
        if url.scheme.partition("+")[0] in ("postgres", "postgresql"):  # SQLAlchemy appends the driver
            from themis_cli.databases.postgres import open_postgres  # sqlglot is slow to import

            return _open_sql(partial(open_postgres, url), chosen, importer)
        if url.scheme not in ("mongodb", "mongodb+srv"):
            raise FileError(f"{url.scheme}:// is not supported: use postgresql://, mongodb:// or the path of a file")
        _refuse_options(options, ("assume_utc",), "MongoDB, whose times are in UTC")
        _refuse_options(options, ("schema",), "MongoDB, whose URL names the database")
        return open_mongodb(url, chosen)
    if _is_arangodump(source):
        _refuse_options(options, ("schema", "assume_utc"), "an arangodump")
        return nullcontext(describe_arangodump(path, chosen))
    if path.is_file() and _is_sqlite(path):
        from themis_cli.databases.sqlite import open_sqlite

        _refuse_options(options, ("schema",), "SQLite")
        return _open_sql(partial(open_sqlite, path), chosen, importer)
    _refuse_options(options, ("assume_utc",), "a mongodump, whose times are in UTC")
    return open_mongodump(path, chosen)


@contextmanager
def _open_sql(
    open_source: Callable[[SourceOptions], AbstractContextManager[SourceDatabase]],
    chosen: SourceOptions,
    importer: FileImporter,
) -> Generator[SourceDatabase]:
    earlier = importer.ask_server(find_earlier_encoding) or EarlierEncoding()
    with open_source(earlier.applied_to(chosen)) as database:
        database.notes += earlier.notes()
        yield database


def _load(
    client: ThemisClient, database: SourceDatabase, target: Target, importer: FileImporter, *, may_reject: bool
) -> dict[str, Transfer]:
    transfers: dict[str, Transfer] = {}
    for table in target.tables:
        started, transfer = time.monotonic(), Transfer(table)
        with importer.reject_sink(table.name) as sink:
            reject: Callable[[RejectedRow], None] = sink if may_reject else partial(_refuse_row, table.name)
            counts = transfer.load(client, target.collections[table.name], reject)
        _print(report.format_summary(table.name, counts, time.monotonic() - started))
        if counts.rejected:
            importer.rejected += counts.rejected
            database.omissions.append(f"{counts.rejected:,} rejected rows of {table.name}")
        transfers[table.name] = transfer
    return transfers


def _import_in_place(source: str, options: argparse.Namespace, importer: FileImporter) -> None:
    """Import an arangodump's data files like other files: they resume, and add to existing collections."""
    transfers: dict[str, Transfer] = {}
    with _open(source, options, importer) as database, create_client(options) as client:
        target = InPlaceTarget(client, database, _say)
        if options.key or options.primary_key or options.edge or options.table:
            database.omissions.append("the dump's indexes and schemas, because the options change its documents")
        elif not options.dry_run:
            target.create_missing()
        rejected = importer.import_dump(Path(source))
        if options.dry_run:
            _preview(database)
            return
        for table in database.tables:
            is_exact = table.name in target.collections and not rejected[table.name] and options.on_duplicate == "fail"
            if is_exact and (transfer := Transfer(table)).read():
                transfers[table.name] = transfer
            else:
                database.notes.append(f"{table.name} is not compared, because it may have other rows than the dump")
        database.omissions += [f"{count:,} rejected rows of {name}" for name, count in rejected.items() if count]
        _publish(client, target, transfers, lambda: None)
        _print_summary(client, database, transfers)


def _publish(
    client: ThemisClient, target: Target | InPlaceTarget, transfers: dict[str, Transfer], keep_alive: Callable[[], None]
) -> None:
    # The comparison comes first, since a TTL index deletes rows.
    for name, collection in target.collections.items():
        if name in transfers:
            transfers[name].compare(client, collection, keep_alive)
    target.publish()


def _print_summary(client: ThemisClient, database: SourceDatabase, transfers: dict[str, Transfer]) -> None:
    _print_differences(database)
    if transfers:
        rows = _counted(sum(transfer.digest.count for transfer in transfers.values()), "row")
        collections = _counted(len(transfers), "collection")
        _print(f"Copied {rows} in {collections} from {database.label} to {client.namespace}. Counts and digests match.")


def _preview(database: SourceDatabase) -> None:
    for table in database.tables:
        count = sum(1 for _ in table.rows()) if table.is_defined_by_rows else table.count
        definition = table.definition
        parts = {
            "primary key": definition.primary_key,
            "indexes": [index.name for index in definition.indexes],
            "foreign keys": [key.name for key in definition.foreign_keys],
            "checks": list(definition.schema.checks) if definition.schema else [],
        }
        listed = "".join(f"; {part} {', '.join(names)}" for part, names in parts.items() if names)
        _print(f"{table.name}: {definition.model if count is None else _counted(count, 'row')}{listed}")
    for name in database.graphs:
        _print(f"graph {name}")
    for name, value in database.sequences.items():
        _print(f"sequence {name}: continues after {value}")
    _print_differences(database)


def _print_differences(database: SourceDatabase) -> None:
    for note in database.notes:
        _print(f"Note: {note}")
    for omission in database.omissions:
        _print(f"Left out: {omission}")


def _refuse_row(table: str, row: RejectedRow) -> NoReturn:
    key = f" (key {row.record[KEY]})" if is_object(row.record) and KEY in row.record else ""
    raise FileError(
        f"{table}, row {row.row}{key}: {row.reason.removesuffix('.')}. "
        "--rejects FILE skips such rows and writes them to FILE."
    )


def _refuse_options(options: argparse.Namespace, names: tuple[str, ...], source: str) -> None:
    for name in names:
        if (value := getattr(options, name)) not in (None, []) and value is not False:
            raise FileError(f"--{name.replace('_', '-')} does not apply to {source}")


def _is_sqlite(path: Path) -> bool:
    with path.open("rb") as file:
        return file.read(len(_SQLITE)) == _SQLITE


def _is_arangodump(source: str) -> bool:
    return not is_url(source) and Path(source).is_dir() and not is_mongodump(Path(source))


def _counted(count: int, noun: str) -> str:
    return f"{count:,} {noun}{'' if count == 1 else 's'}"


def _print(line: str) -> None:
    print(escape_controls(line), flush=True)


def _say(line: str) -> None:
    print(escape_controls(line), file=sys.stderr)
