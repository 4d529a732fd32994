"""An MCP server that takes a call as it was sent. The library's ignores unknown arguments, and rounds numbers."""

from __future__ import annotations

import json
import sys
from collections.abc import AsyncIterator
from contextlib import suppress
from decimal import Decimal
from typing import Any, Final, cast

import anyio
import msgspec
from mcp.server import MCPServer
from mcp.server.mcpserver import Context
from mcp.server.mcpserver.exceptions import ToolError
from mcp.server.stdio import stdio_server
from mcp.types import CallToolResult, InputRequiredResult, Tool

from themis_cli import exact_json

__all__ = ["StrictServer"]

_VALUES: Final = ("params", "filter")
"""The arguments that hold values for the database."""
_decode: Final = msgspec.json.Decoder(float_hook=msgspec.Raw).decode


class StrictServer(MCPServer[Any]):
    """Refuses unknown arguments, and keeps the digits of numbers."""

    async def list_tools(self) -> list[Tool]:
        """List the tools, with schemas that allow no other arguments."""
        tools = await super().list_tools()
        for tool in tools:
            tool.input_schema["additionalProperties"] = False
        return tools

    async def call_tool(
        self, name: str, arguments: dict[str, Any], context: Context[Any, Any] | None = None
    ) -> CallToolResult | InputRequiredResult:
        """Call a tool. Raises ToolError."""
        for tool in await self.list_tools():
            known = tool.input_schema["properties"]
            if tool.name == name and (unknown := [repr(one) for one in arguments if one not in known]):
                raise ToolError(f"{name} has no argument {', '.join(unknown)}, and did not run; use {', '.join(known)}")
        exact = dict(arguments)
        for argument in _VALUES:
            if isinstance(text := arguments.get(argument), str):  # from `_quote_values`, or from the assistant
                try:
                    exact[argument] = json.loads(text, parse_float=exact_json.parse_fraction, parse_int=_parse_integer)
                except ValueError as error:
                    raise ToolError(f"{argument} must be a JSON object: {error}") from error
        return await super().call_tool(name, exact, context)

    async def run_stdio_async(self) -> None:
        """Serve until standard input is closed."""
        async with stdio_server(cast("anyio.AsyncFile[str]", _messages())) as (reads, writes):
            await self._lowlevel_server.run(reads, writes, self._lowlevel_server.create_initialization_options())


def _parse_integer(digits: str) -> int | Decimal:
    number = int(digits)
    return number if number.bit_length() < 64 else Decimal(number)  # the SDK refuses longer integers


async def _messages() -> AsyncIterator[str]:
    async for line in anyio.wrap_file(sys.stdin.buffer):
        yield _quote_values(line).decode(errors="replace")


def _quote_values(line: bytes) -> bytes:
    """Turn the `_VALUES` of a tool call into strings of JSON, in which the library leaves numbers alone."""
    with suppress(ValueError, LookupError, TypeError, RecursionError):  # another message, or one that it will refuse
        message = _decode(line)
        if message["method"] == "tools/call":
            arguments = message["params"]["arguments"]
            for name in [name for name in _VALUES if name in arguments and isinstance(arguments[name], dict)]:
                arguments[name] = exact_json.encode(arguments[name]).decode()
            return exact_json.encode(message)
    return line
