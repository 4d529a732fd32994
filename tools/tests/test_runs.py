"""Sampling, recording and resuming, with a real pytest in a small tree."""

import json
import os
import shutil
import subprocess
import sys
import threading

import pytest

from themis_server import __version__
from tools import matrices, tree
from tools.release import full_run
from tools.runner import changes, costs, programs, record, suite
from tools.runner.record import Record

_ROOT = tree.ROOT
_CLUSTER = "server/tests/cluster/test_nodes.py"
_SAMPLED = """
import pytest
def test_plain(): ...
@pytest.mark.full
def test_full(): ...
@pytest.mark.slow
@pytest.mark.parametrize("n", range(40))
def test_slow(n): ...
"""
_UNRELIABLE = """
import os, pathlib, pytest
def is_first(name):
    with open(".cache/ran", "a") as file:
        file.write(name)
    return pathlib.Path(".cache/ran").read_text().count(name) == 1
@pytest.fixture
def logs():
    yield
    assert not is_first("b")
def test_a():
    is_first("a")
class TestLogs:
    def test_b(self, logs): ...
def test_c():
    if is_first("c") and os.environ.get("KILL"):
        os.kill(os.getpid(), 9)
"""
_PROPERTY = """
from hypothesis import given, strategies
@given(strategies.integers())
def test_it(n):
    print("example", n)
"""


@pytest.fixture
def root(tmp_path, monkeypatch):
    for folder in (".ci", ".cache", "server/tests/cluster"):
        (tmp_path / folder).mkdir(parents=True)
    shutil.copy(_ROOT / "conftest.py", tmp_path)
    (tmp_path / ".gitignore").write_text(".cache\n__pycache__\n.hypothesis\n")

    def execute(part, invocation, _output):
        variables = {record.VARIABLE: invocation.record.variable(part.name)} if invocation.record else {}
        done = _pytest(tmp_path, "--junitxml=.cache/browser.xml", *invocation.passed_on, TEST_ONE_OF="1", **variables)
        return suite.ProcessExit(done.returncode)

    monkeypatch.setattr(tree, "ROOT", tmp_path)
    monkeypatch.setattr(tree, "REPORTS", tmp_path / ".cache")
    monkeypatch.setattr(suite, "_execute", execute)
    monkeypatch.setattr(programs, "find_missing", lambda *_: [])
    monkeypatch.setattr(full_run, "PARTS", [part for part in suite.PARTS if part.name == "browser"])
    return tmp_path


def _pytest(root, *flags, **variables):
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("PYTEST_", "TEST_"))}
    environment = inherited | {"PYTHONPATH": str(_ROOT), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", **variables}
    command = [sys.executable, "-m", "pytest", "--quiet", *flags]
    return subprocess.run(command, cwd=root, env=environment, capture_output=True, text=True, check=False)


def _collected(root, *flags, one_of=4, rotation=matrices.ROTATION):
    done = _pytest(root, "--collect-only", *flags, TEST_ONE_OF=str(one_of), TEST_ROTATION=str(rotation))
    return [line for line in done.stdout.splitlines() if ".py::" in line]


def _commit(root):
    git = ["git", "-C", root, "-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgSign=false"]
    for command in ("init --quiet", "add .", "commit --quiet --message Change"):
        subprocess.run([*git, *command.split()], check=True)


def _set_baseline(root):
    _commit(root)
    changes.set_baseline(root, "HEAD")


@pytest.mark.slow
def test_a_file_is_sampled_unless_it_has_changed(root):
    (root / "test_it.py").write_text(_SAMPLED)
    _set_baseline(root)
    plain, _, *slow = everything = _collected(root, one_of=1)
    assert len(slow) == 40
    samples = [_collected(root, one_of=2, rotation=rotation) for rotation in (0, 1)]
    assert sorted(samples[0] + samples[1]) == sorted([plain, plain, *slow])
    assert min(map(len, samples)) > 5
    assert _collected(root, "-k", "test") == everything
    assert suite.run_suite(["browser"], []) == 0
    assert full_run.check(Record.of_tree()).status == "FAILED"

    (root / "test_it.py").write_text(_SAMPLED.replace("(n): ...", "(n): assert n"))
    _commit(root)
    assert _collected(root, one_of=2) == [plain, *slow]


@pytest.mark.slow
def test_a_fault_in_changed_code_fails_its_medium_test_in_every_sample(root):
    test = "import pytest\n@pytest.mark.medium\ndef test_it(): assert open('{}').read() == 'right'"
    sources = {name: f"server/src/themis_server/{name}/code.py" for name in ("peer", "shard")}
    tests = {f"server/tests/unit/{name}/test_{name}.py": test.format(source) for name, source in sources.items()}
    _plant(root, tests | dict.fromkeys(sources.values(), "right"))
    _set_baseline(root)
    assert _collected(root, "--part=unit", one_of=16, rotation=1) == []

    (root / sources["peer"]).write_text("wrong")
    _commit(root)
    done = _pytest(root, "--part=unit", TEST_ONE_OF="16", TEST_ROTATION="1")
    assert "1 failed, 1 deselected" in done.stdout


@pytest.mark.slow
def test_a_run_names_the_changed_files_that_exceed_its_allowance(root):
    _plant(root, {_CLUSTER: _SAMPLED, costs.FILE: json.dumps({_CLUSTER: 100})})

    done = _pytest(
        root, "-p", "xdist.plugin", "-n1", "--all-slow", "--part=cluster", TEST_ONE_OF="16", TEST_ROTATION="0"
    )
    assert "7 passed" in done.stdout  # one in its turn, and six of 100 s
    assert f"than a sample can hold: pytest {_CLUSTER}\n" in done.stdout


def test_a_release_accepts_a_pass_until_an_input_of_its_part_changes(root, monkeypatch):
    monkeypatch.setattr(suite, "_execute", lambda *_: suite.ProcessExit(0))
    assert suite.run_suite(["browser", "lint"], [], full=True) == 0

    _plant(root, {"docs/internals/index.md": "Reworded."})
    (root / "pytest.ini").unlink()
    assert Record.of_tree().missing(["browser", "lint"]) == ["lint"]
    assert full_run.check(Record.of_tree()).status == "ok"

    (root / "server/product.py").touch()
    assert full_run.check(Record.of_tree()).status == "FAILED"


def test_an_interrupted_part_is_not_recorded(root, monkeypatch):
    threads, started = [], threading.Barrier(2, timeout=60)

    def execute(part, *_):
        threads.append(threading.current_thread())
        started.wait()
        if part.name == "lint":
            raise KeyboardInterrupt
        assert suite._interrupted.wait(60)
        return suite.ProcessExit(-15)

    monkeypatch.setattr(suite, "_execute", execute)
    monkeypatch.setattr(suite, "_interrupted", threading.Event())
    with pytest.raises(KeyboardInterrupt):
        suite.run_suite(["lint", "browser"], [], full=True)
    for thread in threads:
        thread.join(60)
    assert list(Record.of_tree().entries()) == []


def _plant(root, files):
    for name, text in {"pytest.ini": "[pytest]\ntestpaths = server", **files}.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def test_the_first_tier_and_the_rest_share_the_unit_tests(root):
    files = {
        "server/tests/smoke/test_a.py": "def test_smoke(): ...",
        "server/tests/unit/new/test_b.py": "def test_plain(): ...",
        "server/tests/unit/test_c.py": "import pytest\ndef test_cheap(): 1\n@pytest.mark.medium\ndef test_dear(): 1",
        "server/tests/unit/test_d.py": "import pytest\npytestmark = pytest.mark.medium\ndef test_module(): ...",
        "robustness/tests/test_e.py": "def test_tool(): ...",
        _CLUSTER: "raise ImportError",
    }
    _plant(root, files)

    def names(*flags, **variables):
        done = _pytest(root, "--collect-only", *flags, **variables)
        assert done.returncode == 0, done.stdout
        return {line.partition("::test_")[2] for line in done.stdout.splitlines() if "::test_" in line}

    assert names() == {"smoke", "plain", "cheap"}
    assert names("--part=unit", TEST_SKIP_QUICK="1") == {"dear", "module", "tool"}
    assert names("--part=unit", "--ignore=server/tests/unit/new") == {"cheap", "dear", "module", "tool"}
    assert names("server/tests/unit") == {"plain", "cheap", "dear", "module"}


@pytest.mark.slow
@pytest.mark.parametrize(("work", "status"), [("time.sleep(2)", 0), ("sum(n * n % 7 for n in range(3 * 10**7))", 1)])
def test_the_budget_of_the_first_tier_counts_cpu_time(root, work, status):
    _plant(root, {"server/tests/unit/test_it.py": f"import time\ndef test_it(): {work}"})
    with (root / "conftest.py").open("a") as file:
        file.write("first_tier.BUDGET_S = 0.3")

    done = _pytest(root, "-p", "xdist.plugin", "-n1")
    assert (done.returncode, "over its budget" in done.stdout) == (status, bool(status)), done.stdout


@pytest.mark.slow
def test_the_examples_of_a_property_follow_the_rotation(root):
    (root / "test_it.py").write_text(_PROPERTY)

    def examples(rotation):
        done = _pytest(root, "-s", "-p", "_hypothesis_pytestplugin", TEST_ROTATION=rotation, CI="true")
        return [line for line in done.stdout.splitlines() if line.startswith("example")]

    assert examples("1") == examples("1") != examples("2")


@pytest.mark.slow
def test_a_full_run_resumes_after_a_kill_and_lists_its_repeats(root, monkeypatch, capsys):
    (root / "test_it.py").write_text(_UNRELIABLE)
    monkeypatch.setenv("KILL", "1")
    assert suite.run_suite(["browser"], [], full=True) == 1
    assert full_run.check(Record.of_tree()).status == "FAILED"
    (failure,) = [entry for entry in Record.of_tree().entries() if entry.traceback]
    assert failure.test == "test_it.py::TestLogs::test_b"
    assert "AssertionError" in failure.traceback
    with (root / record.FILE).open("a") as file:
        file.write('\n{"revision": "cut sh')

    for _ in range(2):
        assert suite.run_suite(["browser"], [], full=True) == 0
        assert (root / ".cache/ran").read_text() == "abcbc"
        output = capsys.readouterr().out
        assert "Passed only on a repeat:\n  browser: test_it.py::TestLogs::test_b\n" in output
        assert output.endswith("3 passed, 0 failed, 0 skipped\n")
    assert full_run.check(Record.of_tree()).status == "ok"

    (root / "product.py").touch()
    assert full_run.check(Record.of_tree()).status == "FAILED"


@pytest.mark.slow
def test_a_run_without_a_system_program_does_not_allow_a_release(root, monkeypatch, capsys):
    (root / "test_it.py").write_text("def test_a(): ...")
    monkeypatch.delenv("CI", raising=False)
    with monkeypatch.context() as patch:
        patch.setattr(programs, "find_missing", lambda wanted, *_: list(wanted))
        assert suite.run_suite(["browser"], [], full=True) == 0
    assert "Install chromium" in capsys.readouterr().out
    assert full_run.check(Record.of_tree()).status == "FAILED"

    assert suite.run_suite(["browser"], [], full=True) == 0
    assert full_run.check(Record.of_tree()).status == "ok"


@pytest.mark.slow
def test_results_carried_over_from_another_revision_do_not_allow_a_release(root):
    (root / "test_it.py").write_text(_UNRELIABLE)
    assert suite.run_suite(["browser"], [], full=True) == 1
    (root / "product.py").touch()

    assert suite.run_suite(["browser"], [], full=True, carry_over=True) == 0
    assert (root / ".cache/ran").read_text() == "abcb"
    assert Record.of_tree(carry_over=True).repeats() == ["browser: test_it.py::TestLogs::test_b (after a change)"]
    assert full_run.check(Record.of_tree()).status == "FAILED"

    assert suite.run_suite(["browser"], [], full=True) == 0
    assert (root / ".cache/ran").read_text() == "abcbac"
    assert full_run.check(Record.of_tree()).status == "ok"


@pytest.mark.parametrize(
    ("stated", "missing"), [({"version": __version__}, []), ({"version": "0.6.0"}, ["unit"]), ({}, ["unit"])]
)
def test_the_record_of_an_earlier_release_is_not_carried_over(root, stated, missing):
    passed = {"revision": "025da4ad7c2f", "part": "unit", "outcome": "passed", "took_s": 1}
    (root / record.SAVED_FILE).write_text(json.dumps(passed | stated))

    assert Record.of_tree(carry_over=True).missing(["unit"]) == missing


@pytest.mark.slow
@pytest.mark.parametrize(("saved_from_s", "ran"), [(0, "abcb"), (1000, "abcabc")])
def test_another_machine_continues_a_saved_record(root, monkeypatch, saved_from_s, ran):
    monkeypatch.setattr(record, "_SAVED_FROM_S", saved_from_s)
    (root / "test_it.py").write_text(_UNRELIABLE)
    for status, verdict in (1, "FAILED"), (0, "ok"):
        assert suite.run_suite(["browser"], [], full=True) == status
        assert suite.save_record() == 0
        (root / record.FILE).unlink()
        assert full_run.check(Record.of_tree()).status == verdict
    assert (root / ".cache/ran").read_text() == ran
    assert Record.of_tree().repeats() == ["browser: test_it.py::TestLogs::test_b"]
    assert "AssertionError" not in (saved := (root / record.SAVED_FILE).read_text())

    (root / "product.py").touch()
    assert full_run.check(Record.of_tree()).status == "FAILED"
    assert suite.save_record() == 1
    assert (root / record.SAVED_FILE).read_text() == saved


def test_a_hanging_test_ends_although_it_has_cancelled_its_alarm(root):
    (root / "test_it.py").write_text("import signal, time\ndef test_hangs():\n    signal.alarm(0), time.sleep(100)\n")
    done = _pytest(root, "-p", "pytest_timeout", "--timeout=2", "-o", "timeout_func_only=true")
    assert done.returncode == 1
    assert "line 3 in test_hangs" in done.stderr
