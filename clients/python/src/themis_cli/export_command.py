"""The `themis export` command."""

from __future__ import annotations

import argparse
import gzip
import os
import sys
from collections.abc import Generator, Iterator
from contextlib import closing, contextmanager
from itertools import chain, islice
from pathlib import Path
from typing import Any, BinaryIO, Final, cast

import msgspec

from themis import ThemisClient, ThemisError
from themis_cli import exact_json, sql_export
from themis_cli.files.collection_rows import read_collection_rows
from themis_cli.files.definition import SAMPLE_ROWS, Sidecar, sidecar_path
from themis_cli.files.errors import FileError, import_optional
from themis_cli.files.writers import WRITERS, WriteOptions
from themis_cli.flags import add_connection_flags, create_client
from themis_cli.terminal.errors import format_error
from themis_cli.terminal.progress import Progress
from themis_cli.terminal.text import escape_controls

__all__ = ["DESCRIPTION", "add_flags", "run"]

DESCRIPTION: Final = """\
Export a collection or a query result to a file that `themis import` can read. The file extension selects the format;
a further .gz or .zst compresses the file. Anything that the format cannot represent is reported."""

_COMPRESSED_SUFFIXES: Final = (".gz", ".zst")
_ALIASES: Final = {"ndjson": "jsonl"}
_PAGE: Final = 1000


def add_flags(parser: argparse.ArgumentParser) -> None:
    """Add the command's flags to the parser."""
    parser.add_argument("file", metavar="FILE", nargs="?", default="-", help="output file (default: standard output)")
    source = parser.add_mutually_exclusive_group(required=True)
    source.add_argument(
        "-c",
        "--collection",
        metavar="NAME",
        help="export this collection: its documents with their _key, or its points",
    )
    source.add_argument("-q", "--query", metavar="QUERY", help="export the result of this AQL query")
    source.add_argument("--sql", metavar="QUERY", help="export the result of this SQL query")
    parser.add_argument("--format", choices=tuple(WRITERS), help="output format (default: by extension, or jsonl)")
    parser.add_argument("--separator", metavar="CHARACTER", default=",", help="CSV cell separator (default: ,)")
    parser.add_argument("--decimal", choices=(".", ","), default=".", help="CSV decimal mark (default: .)")
    parser.add_argument("--overwrite", action="store_true", help="replace an existing file")
    add_connection_flags(parser)


def run(options: argparse.Namespace) -> int:
    """Write the file; returns the exit status."""
    try:
        file_format = _format(options)
        with create_client(options) as client:
            losses = _export(client, options, file_format)
        for loss in losses:
            print(escape_controls(f"Not preserved: {loss}"), file=sys.stderr)
    except ThemisError as error:
        print(format_error(error), file=sys.stderr)
        return 1
    except FileError as error:
        print(escape_controls(str(error)), file=sys.stderr)
        return 1
    return 0


def _format(options: argparse.Namespace) -> str:
    if options.format is not None:
        return cast(str, options.format)
    if options.file == "-":
        return "jsonl"
    path = Path(options.file)
    extension = (
        (path.with_suffix("") if path.suffix.lower() in _COMPRESSED_SUFFIXES else path).suffix.lower().removeprefix(".")
    )
    file_format = _ALIASES.get(extension, extension)
    if file_format not in WRITERS:
        raise FileError(f"cannot infer the format of {options.file}: pass --format, one of {', '.join(WRITERS)}")
    return file_format


def _export(client: ThemisClient, options: argparse.Namespace, file_format: str) -> list[str]:
    """Write the rows and the collection definition. Returns what an import will not restore."""
    if options.sql is not None and file_format == "parquet":
        with _open_output(options) as out:
            sql_export.write_parquet(client, os.fsencode(options.sql).decode(), out)
        if options.file != "-":
            sidecar_path(Path(options.file)).unlink(missing_ok=True)
        return []
    losses: list[str] = []
    columns: list[str] = []
    # Spreadsheets need a byte-order mark to detect UTF-8; in a pipe it would corrupt the output.
    encoding = "utf-8" if options.file == "-" else "utf-8-sig"
    null_columns: list[str] = []
    write_options = WriteOptions(
        os.fsencode(options.separator).decode(), options.decimal, encoding, restored_nulls=null_columns, columns=columns
    )
    collection = None if options.collection is None else os.fsencode(options.collection).decode()
    definition = None if collection is None else Sidecar.fetch(client, collection)
    source = (
        _query_rows(client, options, columns) if collection is None else _collection_rows(client, collection, losses)
    )
    rows: Iterator[Any] = source
    if definition is not None and definition.schema is not None and options.file != "-":
        rows = _find_null_columns(rows, null_columns)
    with closing(source), _open_output(options) as out:
        first = list(islice(rows, SAMPLE_ROWS))
        losses += WRITERS[file_format](chain(first, rows), out, write_options)
    non_inferable = "" if definition is None else definition.describe_non_inferable(first)
    if options.file == "-":
        return [*losses, f"the collection's {non_inferable}; export to a file instead"] if non_inferable else losses
    path = sidecar_path(Path(options.file))
    if definition is not None and non_inferable:
        size = None if first else Path(options.file).stat().st_size
        definition = msgspec.structs.replace(definition, null_columns=null_columns, empty_file_bytes=size)
        path.write_bytes(msgspec.json.format(msgspec.json.encode(definition)) + b"\n")
        print(
            escape_controls(f"{path} holds the collection's {non_inferable}: keep it next to the export"),
            file=sys.stderr,
        )
    else:
        path.unlink(missing_ok=True)  # it describes the file that was replaced
    return losses


def _find_null_columns(rows: Iterator[dict[str, Any]], found: list[str]) -> Iterator[dict[str, Any]]:
    """Yield the rows, and then add `Sidecar.null_columns` to `found`."""
    common: set[str] | None = None
    with_nulls: set[str] = set()
    for row in rows:
        common = set(row) if common is None else common & row.keys()
        with_nulls.update([name for name in common if row[name] is None])
        yield row
    found += sorted(with_nulls.intersection(common or ()))


def _query_rows(client: ThemisClient, options: argparse.Namespace, columns: list[str]) -> Generator[Any]:
    if options.sql is not None:
        yield from sql_export.read_rows(client, os.fsencode(options.sql).decode(), columns)
        return
    with exact_json.exact_client(client).stream(os.fsencode(options.query).decode()) as stream:
        yield from stream


def _collection_rows(client: ThemisClient, collection: str, losses: list[str]) -> Generator[Any]:
    """Yield the rows and report progress. The total is unknown for time series."""
    has_points = client.get_collection(collection).model == "timeseries"
    total = 0 if has_points else client.count_collection(collection).count
    done = 0
    with Progress(collection, (lambda: done / total) if total else None) as progress:
        for done, row in enumerate(read_collection_rows(client, collection, losses), start=1):
            yield row
            if not done % _PAGE:
                progress(done)


@contextmanager
def _open_output(options: argparse.Namespace) -> Generator[BinaryIO]:
    """Open the output. A file is renamed into place only once it is complete."""
    if options.file == "-":
        yield sys.stdout.buffer
        return
    path = Path(options.file)
    if path.exists() and not options.overwrite:
        raise FileError(f"{path} already exists; pass --overwrite to replace it")
    part = path.with_name(f"{path.name}.part")
    try:
        with part.open("wb") as file:
            if path.suffix.lower() == ".gz":
                with gzip.GzipFile(fileobj=file, mode="wb", filename="") as compressed:
                    yield cast(BinaryIO, compressed)
            elif path.suffix.lower() == ".zst":
                zstandard = import_optional("zstandard", "zstd", "zstd compression")
                with zstandard.ZstdCompressor().stream_writer(file, closefd=False) as compressed:
                    yield compressed
            else:
                yield file
        part.replace(path)
    finally:
        part.unlink(missing_ok=True)
