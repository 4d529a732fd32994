"""The `themis import` command."""

from __future__ import annotations

import argparse
import sys
from collections import deque
from contextlib import ExitStack, nullcontext
from pathlib import Path
from typing import Any, Final, cast

from themis import ThemisError
from themis._base.strict_parser import AppendByName
from themis.urn import MODELS
from themis_cli.databases.command import copy_database, is_database
from themis_cli.databases.urls import is_url
from themis_cli.files.batch_writer import DUPLICATE_POLICIES
from themis_cli.files.dates import ORDERS
from themis_cli.files.definition import SUFFIX
from themis_cli.files.errors import AmbiguousInputError, FileError
from themis_cli.files.file_import import FileImporter, decode_argument, naming_damage
from themis_cli.files.formats import FORMATS
from themis_cli.files.import_options import TYPES, parse_type_option
from themis_cli.flags import add_connection_flags
from themis_cli.terminal.errors import format_error
from themis_cli.terminal.text import escape_controls

__all__ = ["DESCRIPTION", "add_flags", "run"]

DESCRIPTION: Final = """\
Import CSV, spreadsheet, JSON and other data files into a collection. Use --dry-run first to see the inferred type of
each column. An interrupted import resumes where it stopped, and repeating an import changes nothing. Or copy a whole
database, with its keys and indexes, into a namespace."""

_EXIT_AMBIGUOUS: Final = 2


def add_flags(parser: argparse.ArgumentParser) -> None:
    """Add the command's flags to the parser."""
    parser.add_argument(
        "files",
        metavar="SOURCE",
        nargs="+",
        help="file, - for standard input, postgresql:// or mongodb:// URL, SQLite file, mongodump or arangodump",
    )
    parser.add_argument(
        "-c",
        "--collection",
        action="append",
        default=[],
        metavar="NAME",
        help="target collection, created if missing; for a database, one to copy, which may be repeated",
    )
    parser.add_argument(
        "--model",
        choices=MODELS,
        help="model of a new collection (default: as exported; graph for edges, timeseries for points, else document)",
    )
    keys = parser.add_mutually_exclusive_group()
    keys.add_argument(
        "--key",
        metavar="COLUMN",
        nargs="+",
        action="extend",
        default=[],
        help="key columns (default: _key or _id, else a UUID derived from the file and the row)",
    )
    keys.add_argument(
        "--primary-key",
        metavar="COLUMN",
        nargs="+",
        action="extend",
        default=[],
        help="key columns that also become the primary key of a new collection",
    )
    parser.add_argument(
        "--assume-utc",
        action="store_true",
        help="copy the timestamps without a zone of PostgreSQL or SQLite as instants in UTC",
    )
    parser.add_argument(
        "--edge",
        metavar=("FROM", "TO"),
        nargs=2,
        help="edge endpoint columns; airports/origin means that column origin holds keys of airports",
    )
    parser.add_argument(
        "--on-duplicate",
        choices=DUPLICATE_POLICIES,
        default="fail",
        help="if the key exists with other content: reject the row (fail, the default), skip it, replace, or merge",
    )
    parser.add_argument(
        "--table",
        action="store_true",
        help="create a table: a collection whose schema allows only these columns and types",
    )
    parser.add_argument(
        "--defer-foreign-keys",
        action="store_true",
        help="remove the collection's foreign keys during the import, as for collections that refer to each other",
    )
    parser.add_argument("--rejects", metavar="FILE", type=Path, help="write rejected rows and the reasons to FILE")
    parser.add_argument("--dry-run", action="store_true", help="show what would be imported and left out")
    parser.add_argument("-y", "--yes", action="store_true", help="never prompt; fail on ambiguous input")
    parser.add_argument("--restart", action="store_true", help="start over instead of resuming an interrupted import")
    copying = parser.add_argument_group("options for a database")
    copying.add_argument(
        "--replace", action="store_true", help="replace existing collections once the copy is complete"
    )
    copying.add_argument(
        "--schema",
        metavar="NAME",
        action="append",
        default=[],
        help="PostgreSQL schema, or database in a mongodump, to copy; may be repeated (default: all)",
    )
    reading = parser.add_argument_group("parsing options (detected by default)")
    reading.add_argument("--format", choices=FORMATS)
    reading.add_argument("--encoding", metavar="NAME", help="character encoding, such as cp1250 or shift_jis")
    reading.add_argument(
        "--separator", metavar="CHARACTER", help="cell separator; tab for a tab, none for a single column"
    )
    reading.add_argument("--header", metavar="ROW", type=int, help="row number of the header; 0 for no header")
    reading.add_argument("--last-row", metavar="ROW", type=int, help="ignore the rows below this one")
    reading.add_argument("--decimal", choices=(".", ","), help="decimal mark, for numbers such as 1.234 and 1,234")
    reading.add_argument("--dates", choices=tuple(ORDERS), help="field order, for dates such as 1/2/2024")
    reading.add_argument(
        "--type",
        metavar="COLUMN=TYPE",
        type=_type_argument,
        action=AppendByName,
        default=[],
        help=f"type of a column: {', '.join(TYPES)}; may be repeated",
    )
    reading.add_argument(
        "--null",
        metavar="TEXT",
        action="append",
        help="text that denotes a missing value, like an empty cell; may be repeated",
    )
    reading.add_argument("--sheet", metavar="NAME", help="workbook sheet to import")
    reading.add_argument("--records", metavar="NAME", help="member of the top-level JSON object that holds the records")
    add_connection_flags(parser, takes_keys=True)


def _type_argument(text: str) -> tuple[str, str]:
    try:
        return parse_type_option(decode_argument(text))
    except FileError as error:
        raise argparse.ArgumentTypeError(str(error)) from None


def run(options: argparse.Namespace) -> int:
    """Import all sources; returns the exit status."""
    for stream in (sys.stdout, sys.stderr):
        if hasattr(stream, "reconfigure"):  # the terminal's encoding may lack characters
            cast(Any, stream).reconfigure(errors="backslashreplace")
    importer = FileImporter(options)
    try:
        _import_all(importer, options)
    except AmbiguousInputError as error:
        print(escape_controls(f"{error}", keep="\n"), file=sys.stderr)
        return _EXIT_AMBIGUOUS
    except FileError as error:
        print(escape_controls(str(error)), file=sys.stderr)
        return 1
    except ThemisError as error:
        print(format_error(error), file=sys.stderr)
        return 1
    return 1 if importer.rejected else 0


def _import_all(importer: FileImporter, options: argparse.Namespace) -> None:
    # A glob such as backup/* also matches sidecar files, which are read along with their exports.
    names = [name for name in options.files if name.removesuffix(SUFFIX) not in set(options.files) - {name}]
    databases: list[str] = []
    for name in names:
        with naming_damage(name):
            databases += [name] if is_database(name) else []
    files = [name for name in names if name not in databases]
    if files and options.assume_utc:
        raise FileError(f"--assume-utc applies only to PostgreSQL and SQLite, and {files[0]} is neither")
    if files and (options.replace or options.schema):
        raise FileError(f"--replace and --schema apply only to a database or a dump, and {files[0]} is neither")
    with ExitStack() as resources:
        jobs = deque(importer.analyze(files, resources))
        for name in names:
            if name in databases:
                with nullcontext() if is_url(name) else naming_damage(name):  # a URL may have a password
                    copy_database(name, options, importer)
            else:
                importer.run(jobs.popleft())
    if not importer.has_stored and not options.dry_run:
        raise FileError(
            f"Nothing was stored: {'all rows were rejected' if importer.rejected else 'there are no rows'}."
        )
