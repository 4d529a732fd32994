"""Recognizes a copy that release 0.6 made, so that the tables which are added to it or replace it keep its encoding."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any, Final, NamedTuple

from themis import NotFound, ThemisClient
from themis_cli.databases.existing import list_collections
from themis_cli.databases.source import SourceOptions
from themis_cli.files.reader import is_object
from themis_cli.schema.definitions import SQL_TYPE

__all__ = ["EarlierEncoding", "find_earlier_encoding"]

_SAMPLE: Final = "FOR row IN @@table LIMIT 200 RETURN row"
_NINE_DIGITS: Final = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z?")
_FIXED_DURATION: Final = re.compile(r"P(?=.)(-?\d+D)?(T(-?[\d.]+[HMS])+)?")


class EarlierEncoding(NamedTuple):
    """Where the stored values differ from those of a new copy: a column of each kind, if there is one."""

    sortable_times: str | None = None
    text_intervals: str | None = None
    padded_text: str | None = None

    def applied_to(self, options: SourceOptions) -> SourceOptions:
        """Return the options that keep this encoding."""
        return options._replace(
            has_nine_digits=self.sortable_times is not None,
            has_text_intervals=self.text_intervals is not None,
            keeps_padding=self.padded_text is not None,
        )

    def notes(self) -> list[str]:
        """Say what is kept."""
        kinds = ("times with nine digits", "intervals as text", "padded text")
        kept = ", ".join(f"{kind}, like {column}" for kind, column in zip(kinds, self, strict=True) if column)
        remedy = "for the current encoding, copy into an empty namespace"
        return [f"The namespace has an earlier copy, so this one also stores {kept}; {remedy}"] if kept else []


def find_earlier_encoding(client: ThemisClient) -> EarlierEncoding:
    """Sample the collections that may be copied tables. A namespace with SQL types has the current encoding."""
    tables = dict(_tables(client))
    if any(SQL_TYPE in column for columns in tables.values() for column in columns.values()):
        return EarlierEncoding()
    found: dict[str, str] = {}
    for table, columns in tables.items():
        rows = client.query(_SAMPLE, {"@table": table})
        for name, column in columns.items():
            texts = [text for row in rows if isinstance(text := row.get(name), str)]
            if texts and (kind := _kind(texts, column.get("maxLength"))):
                found.setdefault(kind, f"{table}.{name}")
    return EarlierEncoding(**found)


def _tables(client: ThemisClient) -> Iterator[tuple[str, dict[str, dict[str, Any]]]]:
    for name, collection in list_collections(client).items():
        try:
            schema = client.get_schema(name).schema if collection.model == "relational" else {}
        except NotFound:  # it has no schema, or was dropped meanwhile
            continue
        if schema.get("additionalProperties") is False and is_object(columns := schema.get("properties")):
            yield name, {attribute: one for attribute, one in columns.items() if is_object(one)}


def _kind(texts: list[str], length: object) -> str | None:
    if all(map(_NINE_DIGITS.fullmatch, texts)):
        return "sortable_times"
    if all(map(_FIXED_DURATION.fullmatch, texts)):
        return "text_intervals"
    is_padded = all(len(text) == length for text in texts) and any(text.endswith(" ") for text in texts)
    return "padded_text" if is_padded else None
