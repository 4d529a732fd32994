"""The verb `themis export`."""

from __future__ import annotations

import argparse
import gzip
import os
import sys
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from itertools import chain, islice
from pathlib import Path
from typing import Any, BinaryIO, Final, cast

import msgspec

from themis import ThemisClient, ThemisError
from themis.files.contents import rows_of
from themis.files.definition import SAMPLE_ROWS, Definition, path_beside
from themis.files.report import Progress
from themis.files.trouble import Unreadable, needed
from themis.files.writers import WRITERS, Manner
from themis.flags import add_connection_flags, connected
from themis.shell.complaint import complaint
from themis.shell.text import visible

__all__ = ["DESCRIPTION", "add_flags", "run"]

DESCRIPTION: Final = """\
Write a collection, or the rows of a query, into a file that `themis import` reads back. The file's name says its
format, and .gz or .zst behind it that it is packed. What the format cannot hold is reported."""

_PACKED: Final = (".gz", ".zst")
_ALIASES: Final = {"ndjson": "jsonl"}
_PAGE: Final = 1000


def add_flags(parser: argparse.ArgumentParser) -> None:
    """Add the flags of the verb."""
    parser.add_argument("file", metavar="FILE", nargs="?", default="-", help="where to (default: standard output)")
    what = parser.add_mutually_exclusive_group(required=True)
    what.add_argument(
        "-c", "--collection", metavar="NAME", help="write its documents, each with its _key, or its points"
    )
    what.add_argument("-q", "--query", metavar="QUERY", help="write the rows of a query in AQL")
    parser.add_argument("--format", choices=tuple(WRITERS), help="if the name of the file does not say it (else jsonl)")
    parser.add_argument("--separator", metavar="CHARACTER", default=",", help="between the cells of CSV (default: ,)")
    parser.add_argument("--decimal", choices=(".", ","), default=".", help="the decimal mark in CSV (default: .)")
    parser.add_argument("--overwrite", action="store_true", help="replace a file that is there")
    add_connection_flags(parser)


def run(options: argparse.Namespace) -> int:
    """Write the file; returns the exit status."""
    try:
        form = _format(options)
        with connected(options) as client:
            losses = _export(client, options, form)
        for loss in losses:
            print(visible(f"Not kept: {loss}"), file=sys.stderr)
    except ThemisError as error:
        print(complaint(error), file=sys.stderr)
        return 1
    except Unreadable as error:
        print(visible(str(error)), file=sys.stderr)
        return 1
    return 0


def _format(options: argparse.Namespace) -> str:
    if options.format is not None:
        return cast(str, options.format)
    if options.file == "-":
        return "jsonl"
    path = Path(options.file)
    ending = (path.with_suffix("") if path.suffix.lower() in _PACKED else path).suffix.lower().removeprefix(".")
    form = _ALIASES.get(ending, ending)
    if form not in WRITERS:
        raise Unreadable(f"{options.file} does not say its format. --format is one of {', '.join(WRITERS)}")
    return form


def _export(client: ThemisClient, options: argparse.Namespace, form: str) -> list[str]:
    """Write the rows, and the definition of their collection; returns what an import will not get back."""
    losses: list[str] = []
    # A byte-order mark tells spreadsheets that a file is UTF-8; in a pipe it would be in the way.
    encoding = "utf-8" if options.file == "-" else "utf-8-sig"
    manner = Manner(os.fsencode(options.separator).decode(), options.decimal, encoding)
    collection = None if options.collection is None else os.fsencode(options.collection).decode()
    definition = None if collection is None else Definition.of(client, collection)
    rows = _query_rows(client, options.query) if collection is None else _collection_rows(client, collection, losses)
    with _opened(options) as out:
        first = list(islice(rows, SAMPLE_ROWS))
        losses += WRITERS[form](chain(first, rows), out, manner)
    beyond_rows = "" if definition is None else definition.beyond(first)
    if options.file == "-":
        return [*losses, f"the collection's {beyond_rows}; export to a file to keep all"] if beyond_rows else losses
    path = path_beside(Path(options.file))
    if beyond_rows:
        path.write_bytes(msgspec.json.format(msgspec.json.encode(definition)) + b"\n")
        print(visible(f"{path} has the collection's {beyond_rows}: keep it beside the file"), file=sys.stderr)
    else:
        path.unlink(missing_ok=True)  # it describes the file that was replaced
    return losses


def _query_rows(client: ThemisClient, query: str) -> Iterator[Any]:
    with client.stream(os.fsencode(query).decode()) as stream:
        yield from stream


def _collection_rows(client: ThemisClient, collection: str, losses: list[str]) -> Iterator[Any]:
    """The rows, with a line that tells how far they are; how many points there are is not known."""
    has_points = client.get_collection(collection).model == "timeseries"
    total = 0 if has_points else client.count_collection(collection).count
    done = 0
    progress = Progress(collection, (lambda: done / total) if total else None)
    for done, row in enumerate(rows_of(client, collection, losses), start=1):
        yield row
        if not done % _PAGE:
            progress(done)
    progress.end()


@contextmanager
def _opened(options: argparse.Namespace) -> Generator[BinaryIO]:
    """Where to write. A file appears under its name when it is complete."""
    if options.file == "-":
        yield sys.stdout.buffer
        return
    path = Path(options.file)
    if path.exists() and not options.overwrite:
        raise Unreadable(f"{path} is there already; --overwrite replaces it")
    part = path.with_name(f"{path.name}.part")
    try:
        with part.open("wb") as file:
            if path.suffix.lower() == ".gz":
                with gzip.GzipFile(fileobj=file, mode="wb", filename="") as packed:
                    yield cast(BinaryIO, packed)
            elif path.suffix.lower() == ".zst":
                zstandard = needed("zstandard", "zstd", "Packing with zstd")
                with zstandard.ZstdCompressor().stream_writer(file, closefd=False) as packed:
                    yield packed
            else:
                yield file
        part.replace(path)
    finally:
        part.unlink(missing_ok=True)
