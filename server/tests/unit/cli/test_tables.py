"""Tables show users' text as it is, on one line for each row."""

import subprocess
import sys

import pytest

from themis_server.cli.admin.output import Column, table

COLUMNS = (Column("NAME", lambda row: row["name"]), Column("N", lambda row: 1))


def _lines(*names):
    return table([{"name": name} for name in names], COLUMNS, wide=False).split("\n")


@pytest.mark.parametrize(
    "name", ["[bold]a[/x] :smile:", "word " * 5000 + "end", " a  b"], ids=["markup", "long", "blanks"]
)
def test_text_is_neither_interpreted_nor_wrapped(name, monkeypatch):
    monkeypatch.setenv("COLUMNS", "20")
    monkeypatch.setenv("FORCE_COLOR", "1")
    monkeypatch.setenv("TERM", "dumb")

    assert _lines(name) == [f"{'NAME':{len(name)}}  N", f"{name}  1"]


def test_control_characters_are_escaped():
    assert _lines("a\x1b[2J\n")[1:] == [r"a\x1b[2J\n  1"]


def test_wide_characters_take_two_columns():
    assert _lines("東京都", "Bonn") == ["NAME    N", "東京都  1", "Bonn    1"]


@pytest.mark.medium
def test_a_node_imports_neither_rich_nor_httpx():
    modules = "themis_server.cli.parser, themis_server.cli.start, themis_server.main, themis_server.worker.process"
    program = f"import sys, {modules}; print({{'rich', 'httpx'}} & sys.modules.keys())"

    assert subprocess.check_output([sys.executable, "-c", program], text=True) == "set()\n"
