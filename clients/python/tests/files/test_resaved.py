"""A table is imported identically whichever program, locale or manual edit produced the file."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from clients.python.tests.files.tables import CHANGES, COLUMNS, PEOPLE, PROGRAMS, cells, documents, saved
from themis_cli.files.errors import AmbiguityResolver, AmbiguousInputError, Choice
from themis_cli.files.formats import open_reader
from themis_cli.files.import_options import ImportOptions
from themis_cli.files.source import InputFile

pytestmark = pytest.mark.medium


def refuse(unclear: AmbiguousInputError) -> Choice:
    raise unclear


def read(path: Path, ask: AmbiguityResolver = refuse, wishes: ImportOptions | None = None) -> list[dict[str, Any]]:
    """The documents of a file."""
    pieces = list(open_reader(InputFile(path), wishes or ImportOptions(), ask).chunks())
    assert not [reject for piece in pieces for reject in piece.rejects]
    return [document for piece in pieces for document in piece.documents]


@pytest.mark.parametrize("program", PROGRAMS)
def test_no_file_is_misread(program: str, tmp_path: Path) -> None:
    """Each rejection names the option that resolves it; with that option, the file is read correctly."""
    habits, asked = PROGRAMS[program], set[str]()

    def answer(unclear: AmbiguousInputError) -> Choice:
        asked.add(unclear.ambiguities[0].choices[0].option)
        right = {"encoding": habits.encoding, "null": habits.empty}
        return next(one for one in unclear.ambiguities[0].choices if one.value == right[one.option])

    for name, change in CHANGES.items():
        rows = change([list(COLUMNS), *(cells(row, habits) for row in PEOPLE)], habits)
        path = tmp_path / "people.csv"
        path.write_bytes(saved(habits, rows))
        expected = documents()[:: -1 if name == "rows in another order" else 1]
        if program == "SQL Server":
            expected = [{**one, "born": f"{one['born']}T00:00:00.000"} for one in expected]
        assert read(path, answer) == expected, name
    assert asked == QUESTIONS.get(program, set())


QUESTIONS = {"SQL Server": {"null"}, "Excel, Mac, of old": {"encoding"}, "Excel, MS-DOS": {"encoding"}, "R": {"null"}}
