"""The terms of the API and those of `themis import`: options one way; questions, columns and rows the other."""

from __future__ import annotations

import json
import re
from typing import Any, Final

import msgspec

from themis.files.piece import Member, Reject
from themis.files.trouble import Choice, FaultyRows, Question
from themis.files.wishes import Wishes, typed
from themis_server._generated import models
from themis_server.files.messages import given

_EXAMPLE_CHARS: Final = 200
_TEXT_CHARS: Final = 1000
_FLAGS: Final = (
    (re.compile(r"; --type .*=text keeps"), "; the type text keeps"),
    (re.compile(r"\(--type COLUMN=text\)$"), "(the type text)"),
    (re.compile(r"; --(encoding|records)(?: NAME)? "), r"; the option \1 "),
    (re.compile(r"without --table$"), "without the option table"),
    (re.compile(r"; --edge "), "; "),
    (re.compile(r": pip install 'themis-python\[\w+\]'"), " on the node: pip install 'themis-server[files]'"),
)
"""What the reader advises people at a command line, and what it is here."""


def wishes_of(options: models.ImportSettings) -> Wishes:
    """Return how a file is to be read; raises `Unreadable`."""
    nulls = given(options.nulls, None)
    types = msgspec.json.decode(given(options.types, msgspec.Raw(b"{}")))
    return Wishes(
        format=given(options.format, None),
        encoding=given(options.encoding, None),
        separator=given(options.separator, None),
        header=given(options.header, None),
        last_row=given(options.last_row, None),
        decimal=given(options.decimal, None),
        dates=given(options.dates, None),
        null=None if nulls is None else tuple(nulls),
        sheet=given(options.sheet, None),
        records=given(options.records, None),
        types=dict(typed(f"{column}={type_}") for column, type_ in types.items()),
        key=tuple(given(options.key, [])),
        rejecting=given(options.reject_faulty, False),
    )


def question_of(question: Question) -> models.ImportQuestion:
    """Return a question whose choices name options of the API."""
    return models.ImportQuestion(text=said(question.text), choices=[_choice_of(one) for one in question.choices])


def question_about(faulty: FaultyRows) -> models.ImportQuestion:
    """Return the question whether to go on without some rows."""
    choice = _choice("such rows are rejected, and the others stored", "reject_faulty", True)
    return models.ImportQuestion(text=said(faulty.fault), choices=[choice])


def _choice_of(choice: Choice) -> models.ImportChoice:
    wish = "types" if choice.option == "type" else choice.option.replace("-", "_")
    return _choice(choice.meaning, "nulls" if wish == "null" else wish, getattr(Wishes().having(choice), wish))


def _choice(meaning: str, option: str, value: object) -> models.ImportChoice:
    return models.ImportChoice(meaning=said(meaning), option=option, value=msgspec.Raw(msgspec.json.encode(value)))


def column_of(member: Member) -> models.ImportColumn:
    """Return what a column becomes."""
    examples = [
        models.ImportExample(
            written=_cut(text, _EXAMPLE_CHARS),
            stored=_cut(value if isinstance(value, str) else _json(value), _EXAMPLE_CHARS),
        )
        for text, value in member.examples
    ]
    notes = [said(note) for note in member.notes]
    return models.ImportColumn(name=_cut(member.name, _TEXT_CHARS), type=member.type, examples=examples, notes=notes)


def row_of(reject: Reject) -> models.RejectedRow:
    """Return a row that is not stored."""
    record = _cut(_json(reject.record), _TEXT_CHARS)
    return models.RejectedRow(row=reject.row, reason=said(reject.reason), record=record)


def said(text: str) -> str:
    """Return a sentence of the reader for somebody who has no command line."""
    text = _cut(text, _TEXT_CHARS)
    for flag, option in _FLAGS:
        text = flag.sub(option, text)
    return text


def _json(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"), default=str)


def _cut(text: str, chars: int) -> str:
    text = text[: chars + 1].encode(errors="backslashreplace").decode()  # JSON may hold halves of surrogate pairs
    return text if len(text) <= chars else f"{text[: chars - 1]}…"
