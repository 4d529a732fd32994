"""A sample rotates through all slow tests and cases; any other run has them all."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tools import matrices, tree
from tools.matrices import is_due, sample

_QUARTER = {"TEST_ONE_OF": "4"}
_TESTS = """
import pytest
def test_plain(): ...
@pytest.mark.full
def test_full(): ...
@pytest.mark.slow
@pytest.mark.parametrize("n", range(40))
def test_slow(n): ...
"""


@pytest.mark.parametrize("cases", ["a", "abc", "abcdefghi"])
def test_rotations_reach_every_case_and_none_is_empty(monkeypatch: pytest.MonkeyPatch, cases: str) -> None:
    samples, due = [], []
    for rotation in range(5, 9):
        monkeypatch.setattr(matrices, "ROTATION", rotation)
        samples.append(sample(cases, _QUARTER))
        due += [name for name in cases if is_due(name, _QUARTER)]
        assert sample(cases, {}) == cases

    assert all(1 <= len(one) <= len(cases) // 4 + 1 for one in samples)
    assert sorted(set("".join(samples))) == sorted(due) == list(cases)


@pytest.mark.slow
def test_only_a_sample_without_a_selection_leaves_tests_out(tmp_path: Path) -> None:
    shutil.copy(tree.ROOT / "conftest.py", tmp_path)
    (tmp_path / "test_it.py").write_text(_TESTS, encoding="utf-8")

    def collected(one_of: int, *flags: str) -> list[str]:
        variables = {"TEST_ONE_OF": str(one_of), "PYTHONPATH": str(tree.ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
        command = [sys.executable, "-m", "pytest", "--collect-only", "--quiet", *flags]
        output = subprocess.check_output(command, cwd=tmp_path, env=os.environ | variables, text=True)
        return [line for line in output.splitlines() if line.startswith("test_it.py::")]

    plain, _, *slow = everything = collected(1)
    assert len(slow) == 40
    assert collected(4) == [plain, *[name for name in slow if is_due(name, _QUARTER)]]
    assert collected(4, "-k", "test") == everything
