"""CI runs the first tier and every other part, but reduces those whose subject has not changed."""

import ast
import re

import pytest

from tools import bootstrap, cache, command, tree
from tools.runner import changes, layout, suite


@pytest.fixture
def runs(monkeypatch):
    """For each run, its parts and whether `unit` leaves out the first tier."""
    noted = []

    def note(parts, invocation):
        noted.append(([part.name for part in parts], layout.SKIP_QUICK_VARIABLE in invocation.environment()))
        return 0

    monkeypatch.setattr(bootstrap, "ensure", lambda *_: None)
    monkeypatch.setattr(changes, "changed_files", lambda _: {"tox.ini"})
    monkeypatch.setattr(cache, "SNAPSHOTS", ())
    monkeypatch.setattr(suite, "_run_parts", note)
    return noted


def test_ci_runs_what_a_developer_runs(runs):
    (in_ci,) = re.findall(r"\./themis (test.*)", (tree.ROOT / ".ci/run").read_text())
    for line in (in_ci, "test --ci", "test --ci --skip-quick", "test unit"):
        assert command.main(line.split()) == 0

    names = [part.name for part in suite.PARTS]
    assert runs == [(names, True), (names, True), (names[1:], True), (["unit"], False)]


def _reduced(changed, rotation=7):
    kept = suite.reduced(suite.PARTS, changed, rotation)
    return {part.name for part in suite.PARTS if part not in kept}


@pytest.mark.parametrize(
    ("file", "whole"),
    [
        ("server/src/themis_server/ids.py", set()),
        ("admin-ui/src/new.tsx", {"console"}),
        ("clients/java/pom.xml", {"sdk-java", "samples", "package"}),
        ("clients/javascript/src/index.ts", {"sdk-javascript", "console", "samples", "package"}),
        ("server/hatch_build.py", {"package"}),
        ("spec/openapi.yaml", {"sdk-java", "sdk-javascript", "console", "spec"}),
        ("requirements/dev.lock", {"sdk-java", "sdk-javascript", "console", "spec", "samples", "package"}),
    ],
)
def test_a_part_runs_whole_when_its_subject_has_changed(file, whole):
    assert _reduced([]) - _reduced([file]) == whole


def test_unchanged_parts_run_whole_in_turns_and_otherwise_keep_their_small_sample():
    turns = [_reduced([]) - _reduced([], rotation) for rotation in range(8)]
    assert max(map(len, turns)) == 1
    assert set().union(*turns) == {part.name for part in suite.PARTS if part.subject}

    small = {part.name for part in suite.reduced(suite.PARTS, [], 7) if part.variables}
    assert small == {"sdk-javascript", "console", "package"}


def test_a_part_that_is_named_or_in_a_full_run_is_never_reduced(runs, monkeypatch):
    monkeypatch.setattr(changes, "changed_files", lambda _: set())
    monkeypatch.setattr(suite.Record, "of_tree", lambda **_: None)
    monkeypatch.setenv("TEST_CHECKS", "unit")
    for line in ("test --ci samples sdk-java", "test --ci --full", "test --ci"):
        assert command.main(line.split()) == 0

    named, full, sample = (len(names) for names, _ in runs)
    assert (named, full) == (2, len(suite.PARTS))
    assert sample < full
    assert suite.Invocation(full=True).environment()["TEST_CHECKS"] == ""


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
