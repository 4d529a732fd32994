"""The type and the number format of a workbook's cell decide what it becomes."""

from __future__ import annotations

import shutil
import subprocess
from datetime import date, datetime, time, timedelta
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest

from clients.python.tests.files.test_resaved import read, refuse
from themis_cli.files.formats import open_reader
from themis_cli.files.import_options import ImportOptions
from themis_cli.files.source import InputFile

pytestmark = pytest.mark.medium
openpyxl = import_module("openpyxl")

LONG = timedelta(hours=38, minutes=30)
COLUMNS: dict[str, tuple[str, list[Any], list[Any] | None]] = {
    # The format, the cells, and what they become unless they stay as they are.
    "number": ("General", [1.1, 1.234], None),
    "text": ("General", ["1.10", "1.9"], None),
    "digits": ("General", ["12", "1,500"], None),
    "amount": ("General", ["19.90", "1,019.90"], [19.9, 1019.9]),
    "price": ("General", ["$5", "$7.50"], [5, 7.5]),
    "forced text": ("General", [1.9, "1.10"], ["1.9", "1.10"]),
    "stray text": ("General", [7, "12"], [7, 12]),
    "declared": ("@", ["10.11.12", "10.11.13"], None),
    "declared word": ("@", ["true", "false"], None),
    "typed day": ("General", ["31.01.2024", "01.02.2024"], ["2024-01-31", "2024-02-01"]),
    "customer": ('"K-"00000', [7, 123456], ["K-00007", "K-123456"]),
    "escaped": (r"\A\-0", [0, 12], ["A-0", "A-12"]),
    "letter": ('"K"000', [5, 12], ["K005", "K012"]),
    "prefixed": ('"INV "General', [5, 12], ["INV 5", "INV 12"]),
    "zip": ("00000", [53111, 80331], ["53111", "80331"]),
    "ssn": (r"000\-00\-0000", [12345678, 123456789], ["012-34-5678", "123-45-6789"]),
    "cpf": (r"000\.000\.000\-00", [1234567890, 5], ["012.345.678-90", "000.000.000-05"]),
    "phone": (r"[<=9999999]###\-####;\(###\)\ ###\-####", [5550199, 2125550199], ["555-0199", "(212) 555-0199"]),
    "weight": ('00" kg"', [5, 120], None),
    "pieces": ('0" boxes"', [5, 120], None),
    "euros": ("[$€-407] 0", [5, -120], None),
    "francs": ('"CHF "0', [5, 120], None),
    "accounting": (r'_("$"* #,##0_);_("$"* \(#,##0\);_("$"* "-"_);_(@_)', [0, -1200], None),
    "grouped": (r"#\ ###\ ##0", [5, 1200000], None),
    "share": ("0%", [1, 0.05], None),
    "scientific": ("0.00E+00", [1000, 5], None),
    "hours": ("[h]:mm", [LONG, timedelta(minutes=5)], [138_600, 300]),
    "upper": ("[HH]", [LONG, -LONG], [138_600, -138_600]),
    "lap": ("[mm]:ss.000", [timedelta(seconds=61.234), timedelta(0)], [61.234, 0]),
    "clock": ("hh:mm", [time(14, 30), 1], ["14:30:00", "24:00:00"]),
    "stamp": ("hh:mm", [datetime(2024, 1, 31, 14, 30)] * 2, ["2024-01-31T14:30:00"] * 2),
    "day": ('[White]d"th" mmmm yyyy', [date(2024, 1, 4), date(2024, 1, 5)], ["2024-01-04", "2024-01-05"]),
}
EXPECTED = [{name: (stored or cells)[row] for name, (_, cells, stored) in COLUMNS.items()} for row in range(2)]


@pytest.fixture
def path(tmp_path: Path) -> Path:
    book = openpyxl.Workbook()
    for column, (name, (form, cells, _)) in enumerate(COLUMNS.items(), 1):
        book.active.cell(1, column, name)
        for row, value in enumerate(cells, 2):
            book.active.cell(row, column, value).number_format = form
    book.save(tmp_path / "cells.xlsx")
    return tmp_path / "cells.xlsx"


def test_a_cell_keeps_its_meaning(path: Path) -> None:
    assert read(path) == EXPECTED
    notes = {one.name: one.notes for one in open_reader(InputFile(path), ImportOptions(), refuse).columns}
    assert notes["digits"] == ("12 is kept as text; --type digits=number reads it as a number",)
    assert notes["hours"] == ("durations are stored as seconds",)


def test_a_declared_type_converts_text(path: Path) -> None:
    assert [row["text"] for row in read(path, wishes=ImportOptions(types={"text": "number"}))] == [1.1, 1.9]


def test_a_sheet_of_nothing_but_text_has_numbers_that_lose_nothing(tmp_path: Path) -> None:
    book = openpyxl.Workbook()
    for row in (["name", "2.0", "model"], ["a", "12", "1.10"], ["b", "1.5", "1.9"]):
        book.active.append(row)
    book.save(tmp_path / "text.xlsx")
    found = read(tmp_path / "text.xlsx", wishes=ImportOptions(header=1))
    assert [(row["2.0"], row["model"]) for row in found] == [(12, "1.10"), (1.5, "1.9")]


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("soffice"), reason="needs LibreOffice")
def test_libreoffice_saves_the_same_meanings(path: Path) -> None:
    profile, saved = f"-env:UserInstallation={(path.parent / 'profile').as_uri()}", path.parent / "saved"
    subprocess.run(["soffice", profile, "--headless", "--convert-to", "xlsx", "--outdir", saved, path], check=True)
    assert read(saved / path.name) == EXPECTED
