"""CI runs the first tier, every other part, and something of every file of cluster tests."""

import ast
import re

import pytest

from tools import bootstrap, command, tree
from tools.runner import layout, suite


@pytest.fixture
def runs(monkeypatch):
    """For each run, its parts and whether `unit` leaves out the first tier."""
    noted = []

    def note(parts, invocation):
        noted.append(([part.name for part in parts], layout.SKIP_QUICK_VARIABLE in invocation.environment()))
        return 0

    monkeypatch.setattr(bootstrap, "ensure", lambda *_: None)
    monkeypatch.setattr(suite, "_run_parts", note)
    return noted


def test_ci_runs_the_first_tier_and_then_the_rest(runs):
    for line in [*re.findall(r"\./themis (test.*)", (tree.ROOT / ".ci/run").read_text()), "test --ci", "test unit"]:
        assert command.main(line.split()) == 0

    names = [part.name for part in suite.PARTS]
    assert runs == [(["quick"], True), (names[1:], True), (names, True), (["unit"], False)]


@pytest.mark.parametrize("flags", ["", "--ci --full", "--ci quick"])
def test_only_the_sample_may_skip_the_first_tier(runs, flags):
    assert command.main(["test", "--skip-quick", *flags.split()]) == 2
    assert not runs


def _runs_in_ci(path):
    text = path.read_text()
    if "mark.full" not in text:
        return True
    body = ast.parse(text).body
    if any(re.match(r"pytestmark = .*mark\.full", ast.unparse(node)) for node in body):
        return False
    tests = [node for node in body if isinstance(node, ast.FunctionDef) and node.name.startswith("test_")]
    return any("pytest.mark.full" not in map(ast.unparse, test.decorator_list) for test in tests)


def test_only_the_helm_chart_and_the_indexes_of_release_0_7_are_left_to_the_full_run():
    left = {path.name for path in (tree.SERVER / "tests/cluster").rglob("test_*.py") if not _runs_in_ci(path)}

    assert left == {"test_manifests.py", "test_index_upgrade.py", "test_time_index_upgrade.py"}
