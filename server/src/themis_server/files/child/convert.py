"""Converts between the HTTP API's import models and the types of `themis_cli.files`."""

from __future__ import annotations

import json
import re
from typing import Any, Final

import msgspec

from themis_cli.files.errors import Ambiguity, Choice, MalformedRowsError
from themis_cli.files.import_options import ImportOptions, parse_type_option
from themis_cli.files.reader import ColumnPreview, RejectedRow
from themis_server._generated import models
from themis_server.files.messages import or_default

_EXAMPLE_CHARS: Final = 200
_TEXT_CHARS: Final = 1000
_FLAGS: Final = (
    (re.compile(r"; --type .*=text keeps"), "; the type text keeps"),
    (re.compile(r"\(--type COLUMN=text\)$"), "(the type text)"),
    (re.compile(r"; use --(encoding|records)(?: NAME)? "), r"; use the option \1 "),
    (re.compile(r"without --table$"), "without the option table"),
    (re.compile(r"; use --edge "), "; use "),
    (re.compile(r": pip install 'themis-python\[\w+\]'"), " on the node: pip install 'themis-server[files]'"),
)
"""Rewrites of hints that mention command-line flags into their API equivalents."""


def to_reader_options(options: models.ImportSettings) -> ImportOptions:
    """Convert API settings to the reader's options."""
    nulls = or_default(options.nulls, None)
    types = msgspec.json.decode(or_default(options.types, msgspec.Raw(b"{}")))
    return ImportOptions(
        format=or_default(options.format, None),
        encoding=or_default(options.encoding, None),
        separator=or_default(options.separator, None),
        header=or_default(options.header, None),
        last_row=or_default(options.last_row, None),
        decimal=or_default(options.decimal, None),
        dates=or_default(options.dates, None),
        null=None if nulls is None else tuple(nulls),
        sheet=or_default(options.sheet, None),
        records=or_default(options.records, None),
        types=dict(parse_type_option(f"{column}={type_}") for column, type_ in types.items()),
        key=tuple(or_default(options.key, [])),
        rejecting=or_default(options.reject_faulty, False),
    )


def question_of(question: Ambiguity) -> models.ImportQuestion:
    """Return a question whose choices name options of the API."""
    return models.ImportQuestion(
        text=to_api_message(question.text), choices=[_choice_of(choice) for choice in question.choices]
    )


def faulty_rows_question(faulty: MalformedRowsError) -> models.ImportQuestion:
    """Return the question whether to go on without some rows."""
    choice = _choice("such rows are rejected, and the others stored", "reject_faulty", True)
    return models.ImportQuestion(text=to_api_message(faulty.problem), choices=[choice])


def _choice_of(choice: Choice) -> models.ImportChoice:
    option = "types" if choice.option == "type" else choice.option.replace("-", "_")
    return _choice(
        choice.meaning, "nulls" if option == "null" else option, getattr(ImportOptions().with_choice(choice), option)
    )


def _choice(meaning: str, option: str, value: object) -> models.ImportChoice:
    return models.ImportChoice(
        meaning=to_api_message(meaning), option=option, value=msgspec.Raw(msgspec.json.encode(value))
    )


def column_of(member: ColumnPreview) -> models.ImportColumn:
    """Describe a column's inferred type, with examples."""
    examples = [
        models.ImportExample(
            written=_truncate(text, _EXAMPLE_CHARS),
            stored=_truncate(str(value) if isinstance(value, str | float) else _json(value), _EXAMPLE_CHARS),
        )
        for text, value in member.examples
    ]
    notes = [to_api_message(note) for note in member.notes]
    return models.ImportColumn(
        name=_truncate(member.name, _TEXT_CHARS), type=member.type, examples=examples, notes=notes
    )


def row_of(reject: RejectedRow) -> models.RejectedRow:
    """Convert a rejected row."""
    record = _truncate(_json(reject.record), _TEXT_CHARS)
    return models.RejectedRow(row=reject.row, reason=to_api_message(reject.reason), record=record)


def to_api_message(text: str) -> str:
    """Truncate a reader's message and replace its command-line flags with API options."""
    text = _truncate(text, _TEXT_CHARS)
    for flag, option in _FLAGS:
        text = flag.sub(option, text)
    return text


def _json(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"), default=str)


def _truncate(text: str, chars: int) -> str:
    text = text[: chars + 1].encode(errors="backslashreplace").decode()  # JSON may hold halves of surrogate pairs
    return text if len(text) <= chars else f"{text[: chars - 1]}…"
