"""The tables and the progress of the commands show what users wrote as plain text."""

import subprocess
import sys

import pytest

from themis_cli.terminal import progress
from themis_cli.terminal.table import format_table

HOSTILE = "[red]a[/b] :smile: \x1b[2J"
SHOWN = "[red]a[/b] :smile: \\u001b[2J"


def test_a_cell_is_neither_markup_nor_a_control_sequence():
    assert format_table(["name", "n"], [[HOSTILE, "1\n2"], ["", ""]], 80)[2:] == [f"{SHOWN}  1\\n2", ""]


@pytest.mark.parametrize("is_terminal", [False, True])
def test_progress_goes_to_standard_error_and_is_plain_in_a_pipe(is_terminal, monkeypatch, capsys):
    monkeypatch.setattr(sys.stderr, "isatty", lambda: is_terminal)
    for name, value in {"TERM": "xterm", "COLUMNS": "120"}.items():
        monkeypatch.setenv(name, value)
    for name in ("_REDRAW_S", "_PLAIN_LINE_S"):
        monkeypatch.setattr(progress, name, 0)
    with progress.Progress(HOSTILE, lambda: 0.5) as report:
        report(1000)
        print("a row")
    out, shown = capsys.readouterr()
    assert out == "a row\n"
    assert all(part in shown for part in (SHOWN, "50%", "1,000 rows"))
    assert ("\x1b" in shown) == is_terminal


@pytest.mark.parametrize(
    ("module", "unwanted"),
    [
        ("themis_cli.main", {"chardet", "rich", "sqlglot", "tenacity"}),
        ("themis_cli.import_command", {"chardet", "rich.console", "sqlglot"}),
        ("themis; themis.connect", {"chardet", "rich", "sqlglot", "tenacity"}),
    ],
)
def test_large_libraries_are_imported_when_they_are_needed(module, unwanted):
    program = f"import sys, {module}; print(*sys.modules)"
    assert unwanted.isdisjoint(subprocess.check_output([sys.executable, "-c", program], text=True).split())
