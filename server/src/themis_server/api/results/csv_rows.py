"""Formats query results as plain CSV (RFC 4180) for spreadsheets. Unlike an export, it does not preserve types."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import Final

import msgspec

from themis_server.coordinator.endpoints.saved_queries import BYTES_MAX, check_size

COLUMNS_MAX: Final = 1000
_CELLS_MAX: Final = 2_000_000
_NULL: Final = msgspec.Raw(b"null")
_FORMULA: Final = re.compile(r"'*(?:[\t\r\n]|\s*[=+\-@＝＋－＠])")
_NEEDS_QUOTES: Final = re.compile(r'[",;\t\r\n]')
_decode_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


def format_csv(rows: Sequence[msgspec.Raw]) -> bytes:
    """Return a header with the attributes of all rows, and the rows. Raises query_limit."""
    columns: dict[str, object] = {}
    for row in rows:
        columns.update(_members(row))
        check_size(len(columns), COLUMNS_MAX, "columns")
    if not columns:
        return b""
    check_size(len(columns) * len(rows), _CELLS_MAX, "cells")
    table = bytearray(_line(map(_as_text, columns)))
    for members in map(_members, rows):
        table += _line([_cell(bytes(members.get(name, _NULL))) for name in columns])
        check_size(len(table), BYTES_MAX, "bytes")
    return bytes(table)


def _members(row: msgspec.Raw) -> dict[str, msgspec.Raw]:
    return _decode_members(row) if bytes(row).startswith(b"{") else {"value": row}


def _cell(value: bytes) -> str:
    if value.startswith(b'"'):
        return _as_text(msgspec.json.decode(value))
    return "" if value == b"null" else msgspec.json.format(value, indent=-1).decode()


def _as_text(text: str) -> str:
    """Keep a spreadsheet from evaluating a string."""
    return f"'{text}" if _FORMULA.match(text) else text


def _line(cells: Iterable[str]) -> bytes:
    quoted = ['"' + cell.replace('"', '""') + '"' if _NEEDS_QUOTES.search(cell) else cell for cell in cells]
    return (",".join(quoted) or '""').encode() + b"\r\n"  # readers skip an empty line
