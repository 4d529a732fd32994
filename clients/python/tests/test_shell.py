"""Statement splitting and output formatting of `themis shell`, without a server."""

from __future__ import annotations

import csv
import io
import json
from typing import Any

import pytest

from themis_cli.shell.history import HistoryFile
from themis_cli.shell.layout import Screen, as_documents, as_table
from themis_cli.shell.statements import is_complete, is_sql, split
from themis_cli.shell.writers import WRITERS
from themis_cli.terminal.text import escape_controls, truncate, width


@pytest.mark.parametrize(
    "text",
    [
        "RETURN 1",
        "FOR u IN users\nRETURN u",
        "RETURN 1 // one",
        "INSERT {a: 1} INTO users;",
        "INSERT {a: 1} INTO users\n",
        'RETURN "open\n',
        "SELECT * FROM users;",
        "SELECT '\\' -- it's\n;",
        "SELEKT 1",
        ".help",
        ".explain",
        ".explain RETURN 1",
        "",
    ],
)
def test_what_is_complete_runs_at_enter(text: str) -> None:
    assert is_complete(text)


@pytest.mark.parametrize(
    "text",
    [
        "FOR u IN users",
        "FOR u IN users RETURN",
        "FOR u IN users FILTER u.return",
        "RETURN {a: 1,",
        "RETURN 1 +",
        'RETURN "a; b',
        'RETURN "a\\"',
        "RETURN 1 /* ; ",
        "RETURN (FOR u IN users RETURN u",
        "INSERT {a: 1} INTO users",
        ".explain FOR u IN users",
        "SELECT * FROM users",
        "SELECT $a$;",
    ],
)
def test_what_is_not_complete_gets_another_line(text: str) -> None:
    assert not is_complete(text)


def test_semicolons_part_queries_but_not_in_strings_and_comments() -> None:
    text = ".namespace shop\nRETURN ';' /* ; */ ;; // ;\nRETURN\n\n`;`; .quit"
    assert split(text) == [".namespace shop", "RETURN ';' /* ; */", "RETURN\n\n`;`", ".quit"]


def test_sql_has_its_own_strings_and_comments() -> None:
    statements = ["SELECT 'a\\', \"b;\", 7 // 2", "RETURN '\\';'", "from t -- it's ;\nWHERE x = $$;$$", "RETURN 1--1"]
    assert split("-- it's a file\n" + ";\n".join(statements)) == statements


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("/* a */ (select 1) UNION (select 2)", True),
        ("WITH t (n) AS (SELECT 1) FROM t", True),
        ("WITH RECURSIVE t AS (SELECT 1) FROM t", True),
        ("INSERT INTO users VALUES (1)", True),
        ("explain TABLE users", True),
        ("WITH users, recursive FOR u IN users RETURN u", False),
        ("WITH recursive FOR u IN recursive RETURN u", False),
        ("INSERT {} INTO users", False),
        ("UPDATE doc WITH {} IN users", False),
    ],
)
def test_the_start_of_a_statement_tells_its_language(text: str, expected: bool) -> None:
    assert is_sql(text) == expected


def drawn(rows: list[Any], columns: int = 80, lines: int = 20) -> list[str]:
    return as_table(rows, Screen(columns, lines), 1).lines


def test_numbers_stand_on_the_right_and_what_is_missing_is_not_null() -> None:
    assert drawn([{"name": "Ann", "age": 31}, {"name": "Bob", "age": 4.5}, {"age": None}, {"name": "null"}]) == [
        "name     age",
        "------  ----",
        "Ann       31",
        "Bob      4.5",
        "        null",
        '"null"',
    ]


def test_columns_stand_below_each_other_whatever_the_script() -> None:
    lines = drawn([{"t": text, "n": 1} for text in ("👨‍👩‍👧‍👦", "سلام", "中文", "e\u0301", "🇩🇪 ❤️")])
    assert {width(line) for line in lines} == {width(lines[0])}


def test_the_widest_columns_are_cut_first() -> None:
    lines = drawn([{"id": 7, "a": "x" * 50, "b": "y" * 90}], columns=60)
    assert lines[2] == f" 7  {'x' * 26}…  {'y' * 26}…"
    assert drawn([{"id": 7, "a": "x" * 50}], columns=60)[2] == f" 7  {'x' * 50}"


def test_too_many_columns_are_transposed_with_rows_side_by_side() -> None:
    rows = [{f"column_{i}": i * row for i in range(20)} for row in (1, 10, 100)]
    page = as_table(rows, Screen(40, 50), 5)
    assert page.rows == 3
    assert page.lines[0] == "           row 5  row 6  row 7"
    assert page.lines[-1] == "column_19  19     190    1900"


def test_a_page_has_as_many_rows_as_a_screen_has_room_for() -> None:
    assert as_table([{"a": i} for i in range(50)], Screen(80, 12), 1).rows == 10
    assert as_documents([{"a": "x" * 30, "b": "y" * 30}] * 9, Screen(50, 12), 1).rows == 3


def test_long_documents_break_into_lines_that_are_still_json() -> None:
    row = {"vector": [i / 7 for i in range(60)], "place": {"city": "Bonn" * 9, "at": [50.7, 7.1]}, "none": {}}
    lines = as_documents([row], Screen(60, 20), 1).lines
    assert json.loads("\n".join(lines)) == row
    assert max(map(len, lines)) <= 60


def test_no_text_can_command_a_terminal() -> None:
    bad = "".join(map(chr, [*range(0x20), *range(0x7F, 0xA0), 0x2028, 0x202E, 0x2066]))
    assert escape_controls(bad).isprintable()
    assert json.loads(f'"{escape_controls(bad)}"') == bad
    assert escape_controls("Größe سلام 👍") == "Größe سلام 👍"


@pytest.mark.parametrize(("text", "shown"), [("abcdef", "abcd…"), ("中文字", "中文…"), ("abcde", "abcde")])
def test_a_text_is_cut_to_its_columns(text: str, shown: str) -> None:
    assert truncate(text, 5) == shown


def written(form: str, rows: list[Any]) -> str:
    out = io.StringIO(newline="")
    WRITERS[form](rows, out)
    return out.getvalue()


def test_csv_has_the_columns_of_all_rows() -> None:
    rows = [{"a": 1, "b": [1, 2]}, {"c": 'say "x",\nthen y'}, 7]
    assert list(csv.reader(io.StringIO(written("csv", rows)))) == [
        ["a", "b", "c", "value"],
        ["1", "[1, 2]", "", ""],
        ["", "", 'say "x",\nthen y', ""],
        ["", "", "", "7"],
    ]


@pytest.mark.parametrize("formula", ["=1+1", "+1", "-1+cmd", "@SUM(A1)", "\t=1", "\r=1", "＝1"])
def test_no_cell_of_csv_runs_in_a_spreadsheet(formula: str) -> None:
    head, row = csv.reader(io.StringIO(written("csv", [{formula: formula, "n": -1}]), newline=""))
    assert head[0] == row[0] == f"'{formula}"
    assert row[1] == "-1"


def test_a_history_that_cannot_be_kept_reports_it_once(tmp_path: Any) -> None:
    (tmp_path / "file").write_text("")
    history = HistoryFile(tmp_path / "file" / "history")
    assert history.read() == []
    history.add("RETURN 1")
    assert "is not saved" in history.take_warning()
    assert history.take_warning() == ""


def test_a_history_has_a_limit_and_outlives_a_torn_line(tmp_path: Any) -> None:
    path = tmp_path / "history"
    path.write_text("".join(f'"{i}"\n' for i in range(10_001)) + '"to')
    assert HistoryFile(path).read()[-2:] == ["9999", "10000"]
    assert len(path.read_text().splitlines()) == 5_000
