"""Truncates query results to a size that fits an assistant's context."""

from __future__ import annotations

from collections.abc import AsyncIterable, Iterable, Sequence
from typing import Any, Final, cast

from themis_cli import exact_json

__all__ = ["RESULT_CHARS_MAX", "abridge", "read_rows", "truncate_rows"]

RESULT_CHARS_MAX: Final = 20_000
"""The maximum number of characters of rows in a result: a few thousand tokens."""

_TEXT_CHARS_MAX: Final = 500
_ELEMENTS_MAX: Final = 20


async def read_rows(stream: AsyncIterable[Any]) -> list[Any]:
    """Return the rows that fit into a result, and the first one that does not."""
    rows: list[Any] = []
    budget = RESULT_CHARS_MAX
    async for row in stream:
        rows.append(row)
        if (budget := budget - len(exact_json.encode(row).decode())) < 0:
            break
    return rows


def truncate_rows(
    rows: Iterable[Any],
    budget: int = RESULT_CHARS_MAX,
    *,
    advice: str = "Use LIMIT, FILTER, COLLECT or fewer attributes.",
) -> dict[str, Any]:
    """Return the rows that fit. If some are omitted, `more` explains how to narrow the query."""
    shown: list[Any] = []
    for row in rows:
        text = exact_json.encode(row).decode()
        budget -= len(text)
        if budget >= 0:
            shown.append(row)
        elif shown:
            more = f"Only the first {len(shown)} rows are shown. {advice}"
            return {"rows": shown, "more": more}
        else:
            more = f"The first row has {len(text):,} characters, too many to show. Return fewer attributes."
            return {"rows": [], "first_row_begins": text[: RESULT_CHARS_MAX // 10], "more": more}
    return {"rows": shown}


def abridge(value: Any) -> Any:
    """Return a value with long texts and arrays, such as embeddings, cut short. Each cut says what it leaves out."""
    if isinstance(value, dict):
        return {name: abridge(member) for name, member in cast("dict[str, Any]", value).items()}
    if isinstance(value, list):
        elements = cast("Sequence[Any]", value)
        rest = [f"... ({len(elements):,} elements)"] if len(elements) > _ELEMENTS_MAX else []
        return [*map(abridge, elements[:_ELEMENTS_MAX]), *rest]
    if isinstance(value, str) and len(value) > _TEXT_CHARS_MAX:
        return f"{value[:_TEXT_CHARS_MAX]}... ({len(value):,} characters)"
    return value
