"""The `themis mcp` command."""

from __future__ import annotations

import argparse
import asyncio
import sys
import warnings
from typing import Final

from themis import AsyncThemisClient, QueryWarning, ThemisError
from themis_cli.assistants.backend import ToolBackend
from themis_cli.exact_json import exact_client
from themis_cli.flags import add_connection_flags, client_arguments

__all__ = ["DESCRIPTION", "add_flags", "run"]

DESCRIPTION: Final = """\
Serve the database to AI assistants over the Model Context Protocol, on standard input and output. Configure this
command in the assistant, which then starts it. The server is read-only unless --write is given."""

_TIMEOUT_S: Final = 60


def add_flags(parser: argparse.ArgumentParser) -> None:
    """Add the command's flags to the parser."""
    parser.add_argument("--write", action="store_true", help="allow queries that modify data")
    add_connection_flags(parser)


def run(options: argparse.Namespace) -> int:
    """Serve until standard input is closed. Returns the exit status."""
    try:
        # Imported lazily: it takes half a second and is an optional dependency.
        from themis_cli.assistants.tools import create_server
    except ImportError as error:
        print(f"themis mcp needs an optional dependency ({error}): pip install 'themis-python[mcp]'", file=sys.stderr)
        return 1
    warnings.simplefilter("ignore", QueryWarning)  # included in the tool results instead

    async def serve() -> None:
        async with AsyncThemisClient(**client_arguments(options)) as client:
            limited = exact_client(client).with_options(timeout=_TIMEOUT_S, max_runtime_ms=_TIMEOUT_S * 1000)
            await create_server(ToolBackend(limited, may_write=options.write)).run_stdio_async()

    try:
        asyncio.run(serve())
    except ThemisError as error:
        print(error, file=sys.stderr)
        return 1
    return 0
