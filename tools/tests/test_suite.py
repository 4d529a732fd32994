"""The suite's sums: what JUnit reports say, what an exit status adds, and the line that CI reads."""

from __future__ import annotations

import configparser
import subprocess
import threading
import xml.etree.ElementTree as ET
from pathlib import Path
from typing import IO

import pytest

from tools import bootstrap, matrices, steps, tree
from tools.runner import layout, rust_tests, suite
from tools.runner.suite import PARTS, Invocation, ProcessExit, Result, closing_line, judge, read_reports

REPORT = """<?xml version="1.0"?>
<testsuites name="pytest tests">
  <testsuite name="pytest" errors="1" failures="2" skipped="3" tests="10"/>
</testsuites>
"""


def test_reports_of_a_part_are_added_up(tmp_path: Path) -> None:
    for name in ("unit.xml", "unit-raft.xml", "united.xml"):
        (tmp_path / name).write_text(REPORT, encoding="utf-8")

    assert read_reports("unit", tmp_path) == (8, 6, 6)


def test_a_report_of_a_part_with_a_longer_name_is_not_counted_twice(tmp_path: Path) -> None:
    for name in ("conformance.xml", "conformance-server.xml", "conformance-java.xml", "conformance-java-live.xml"):
        (tmp_path / name).write_text(REPORT, encoding="utf-8")

    assert read_reports("conformance", tmp_path) == (8, 6, 6)
    assert read_reports("conformance-java", tmp_path) == (8, 6, 6)


def test_cases_are_counted_where_they_stand(tmp_path: Path) -> None:
    """Node's reporter puts suites into suites and cases beside them; its outer counts leave the inner ones out."""
    (tmp_path / "browser.xml").write_text(
        """<testsuites>
          <testcase name="a"/>
          <testsuite name="outer" tests="2" failures="0" skipped="0">
            <testcase name="b"/>
            <testsuite name="inner" tests="3" failures="1" skipped="1">
              <testcase name="c"><failure message="x"/></testcase>
              <testcase name="d"><skipped/></testcase>
              <testcase name="e"><error/></testcase>
            </testsuite>
          </testsuite>
        </testsuites>""",
        encoding="utf-8",
    )

    assert read_reports("browser", tmp_path) == (2, 2, 1)


def test_what_failed_is_said_at_the_end_with_its_reason(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], tmp_path: Path
) -> None:
    why = '<failure message="{0} is odd&#10;so it is">where</failure>'
    case = f'<testcase classname="a" name="{{0}}">{why}</testcase>'
    cases = "".join(case.format(number) for number in range(1, 25, 2))

    def execute(*_arguments: object) -> ProcessExit:
        (tmp_path / "browser.xml").write_text(
            f'<testsuite><testcase name="well"/>{cases}</testsuite>', encoding="utf-8"
        )
        return ProcessExit(1)

    monkeypatch.setattr(tree, "REPORTS", tmp_path)
    monkeypatch.setattr(suite, "_execute", execute)

    assert suite.run_suite(["browser"], []) == 1
    said = capsys.readouterr().out
    assert "Failures in browser:\na::1\n  1 is odd\n  so it is\na::3\n" in said
    assert "\nand 2 more\n" in said
    assert "\nFAILED browser: a::1 1 is odd so it is\n" in said.partition("Finished in")[2]
    assert said.endswith("\n1 passed, 12 failed, 0 skipped\n")


def test_a_part_that_fails_outside_of_a_test_says_where_to_look(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], tmp_path: Path
) -> None:
    monkeypatch.setattr(tree, "REPORTS", tmp_path)
    monkeypatch.setattr(suite, "_execute", lambda *_arguments: ProcessExit(1))

    assert suite.run_suite(["browser"], []) == 1
    assert "Failures in browser:\nit failed outside of a test; see its output above\n" in capsys.readouterr().out


def test_what_cannot_be_built_fails_its_part_alone(monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(_sdks: object) -> None:
        raise bootstrap.BootstrapError("no Maven")

    monkeypatch.setattr("tools.sdks.ensure", refuse)
    part = next(part for part in PARTS if part.name == "sdk-java")

    assert suite._execute(part, Invocation()).status == 1


def test_the_named_parts_say_what_they_need_of_the_machine() -> None:
    assert suite.needs(["lint", "unit"]) == set()
    assert suite.needs(["lint", "conformance-java"]) == {"for Java tests"}
    assert suite.needs(["docs"]) == {"for Java tests", "for JavaScript tests"}


def test_cargos_counts_are_read(tmp_path: Path) -> None:
    said = "running 3 tests\n...\ntest result: ok. 3 passed; 0 failed; 1 ignored; 0 measured; 0 filtered out\n"
    ET.ElementTree(rust_tests.report(said * 2)).write(tmp_path / "unit-rust.xml")

    assert read_reports("unit", tmp_path) == (6, 0, 2)


@pytest.mark.parametrize(
    ("counts", "status", "expected"),
    [
        ((5, 0, 1), 0, (5, 0, 1)),
        ((5, 2, 0), 1, (5, 2, 0)),
        ((0, 0, 0), 0, (1, 0, 0)),  # a part without tests of its own, such as lint, counts as one
        ((0, 0, 0), 1, (0, 1, 0)),
        ((5, 0, 0), 1, (5, 1, 0)),  # passed, and yet it failed: the status has the last word
    ],
)
def test_the_exit_status_has_the_last_word(
    counts: tuple[int, int, int], status: int, expected: tuple[int, int, int]
) -> None:
    result = judge("unit", counts, status=status, took_s=1.0)

    assert (result.passed, result.failed, result.skipped) == expected
    assert result.verdict == ("FAILED" if status else "ok")


def test_the_closing_line_sums_the_parts() -> None:
    results = [Result("unit", 10, 0, 2, 1.0), Result("lint", 1, 0, 0, 0.5), Result("spec", 3, 1, 0, 2.0)]

    assert closing_line(results) == "14 passed, 1 failed, 2 skipped"


def test_the_table_has_the_times_of_the_build_and_of_each_part() -> None:
    lines = suite.table([Result("unit", 10, 0, 2, 3.0, 4.0)], steps.Usage(1.0, 2.0)).splitlines()

    assert [line.split() for line in lines[1:]] == [
        ["build", "1.0", "s", "2.0", "s"],
        ["unit", "ok", "10", "0", "2", "3.0", "s", "4.0", "s"],
    ]
    assert len(set(map(len, lines))) == 1


def test_every_part_is_an_environment_of_tox() -> None:
    settings = configparser.ConfigParser(interpolation=None)
    settings.read(tree.ROOT / "tox.ini", encoding="utf-8")

    assert settings["tox"]["env_list"] == layout.QUICK
    assert {f"testenv:{part.name}" for part in PARTS} == {name for name in settings if name.startswith("testenv:")}
    assert all(f"--part={name} " in settings[f"testenv:{name}"]["commands"] for name in layout.PATTERNS)


def test_every_test_file_belongs_to_a_part() -> None:
    lines = (tree.ROOT / "tox.ini").read_text(encoding="utf-8").splitlines()
    named = {
        word for line in lines if not line.lstrip().startswith(("--", "#")) for word in line.split() if "/" in word
    }
    named |= {"clients/java/tests", "integrations"}  # by tools.runner.sdk_suites and tools.integrations
    named = named.union(*(layout.files_of(part, tree.ROOT) for part in layout.PATTERNS))
    files = [path.relative_to(tree.ROOT) for path in tree.tracked_files(tree.ROOT) if path.match("test_*.py")]

    assert [file for file in files if named.isdisjoint(map(str, (file, *file.parents)))] == []


def test_a_full_run_ignores_the_variables_of_a_sample(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("TEST_ONE_OF", raising=False)
    assert matrices.one_of(Invocation().environment()) == matrices.ONE_OF
    monkeypatch.setenv("TEST_ONE_OF", "2")
    assert matrices.one_of(Invocation().environment()) == 2
    assert not matrices.is_sampled(Invocation(full=True).environment())


@pytest.mark.slow
def test_arguments_passed_on_leave_each_part_its_commands() -> None:
    def commands(*passed_on: str) -> dict[str, int]:
        tox = [
            str(tree.VENV / "bin" / "tox"),
            "config",
            "-c",
            str(tree.ROOT / "tox.ini"),
            "-e",
            "ALL",
            "-k",
            "commands",
            *passed_on,
        ]
        shown = subprocess.run(tox, capture_output=True, text=True, check=True).stdout
        return {part.partition("]")[0]: part.count(f"{tree.VENV}/bin/") for part in shown.split("[testenv:")[1:]}

    assert commands() == commands("--", "-k", "something")
    assert all(commands().values())


def test_parts_run_side_by_side_and_all_count(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    together = threading.Barrier(2, timeout=10)

    def execute(part: suite.Part, _passed_on: object, output: IO[str] | None = None) -> ProcessExit:
        together.wait()  # each waits until the other runs
        print(f"{part.name} speaks", file=output)
        return ProcessExit(1 if part.name == "gen-check" else 0)

    monkeypatch.setattr(suite, "_execute", execute)

    assert suite.run_suite(["gen-check", "browser"], []) == 1
    said = capsys.readouterr().out
    assert said.index("=== gen-check: FAILED") > said.index("gen-check speaks")
    assert said.endswith("1 passed, 1 failed, 0 skipped\n")
