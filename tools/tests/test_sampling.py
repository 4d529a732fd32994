"""The samples share the tests and their cost evenly, and a change adds its tests within a limit."""

from collections import Counter
from random import Random

from tools.runner import costs
from tools.runner.sampling import Candidate, Frequency, Sampling


def _tests(frequency, files, each, cost_s=1.0):
    return [Candidate(f"{file}::{frequency.name}{n}", frequency, cost_s) for file in files for n in range(each)]


def _choose(tests, rotation=0, changed=(), affected=(), allowance_s=0.0):
    return Sampling(rotation, 16, 8, allowance_s).choose(tests, changed, {*changed, *affected})


def _uneven():
    random = Random(1)
    files = [(f"{n}.py", random.randint(1, 12), random.choice([1, 5, 40])) for n in range(100)]
    files.append(("matrix.py", 600, 5))
    return [test for file, each, cost_s in files for test in _tests(Frequency.SLOW, [file], each, cost_s)]


def test_every_test_has_its_turns_in_sixteen_rotations():
    tests = [test for frequency in Frequency for test in _tests(frequency, "abcdefghij", 7)]

    turns = Counter(test for rotation in range(5, 21) for test in _choose(tests, rotation).tests)

    expected = {Frequency.ALWAYS: 16, Frequency.MEDIUM: 2, Frequency.SLOW: 1}
    assert turns == {test: expected[test.frequency] for test in tests}


def test_samples_cost_about_the_same_and_have_few_files():
    tests = _uneven()
    samples = [_choose(tests, rotation).tests for rotation in range(16)]

    costs_s = [sum(test.cost_s for test in sample) for sample in samples]
    assert max(costs_s) < 1.1 * sum(costs_s) / 16
    assert max(len({test.file for test in sample}) for sample in samples) < 35


def test_a_new_test_leaves_most_of_a_sample_in_place():
    tests = _uneven()
    before = _choose(tests, 7).tests

    assert len(before & _choose([*tests, Candidate("new.py::test", Frequency.SLOW, 20)], 7).tests) > 0.8 * len(before)


def test_the_medium_tests_of_changed_code_run_in_every_rotation_whatever_they_cost():
    tests = _tests(Frequency.MEDIUM, "abcdefghij", 7)

    for rotation in range(8):
        assert _choose(tests, rotation, "a", "b").tests >= {test for test in tests if test.file in "ab"}


def test_a_small_change_runs_its_test_files_whole_and_a_slow_test_of_each_affected_one():
    tests = _tests(Frequency.SLOW, "abcdefghij", 7)

    for rotation in range(16):
        sample = _choose(tests, rotation, "a", "bc", allowance_s=9)
        counts = Counter(test.file for test in sample.tests)
        assert (counts["a"], sample.incomplete_files) == (7, [])
        assert counts.keys() >= {"b", "c"}


def test_a_large_change_runs_some_of_every_changed_file_and_names_the_rest():
    files = [f"{n}.py" for n in range(50)]
    tests = _tests(Frequency.SLOW, files, 20)
    due = _choose(tests).tests

    for allowance_s, most in (0, 50), (120, 120):
        sample = _choose(tests, changed=files, allowance_s=allowance_s)
        assert {test.file for test in sample.tests} == set(sample.incomplete_files) == set(files)
        assert allowance_s <= len(sample.tests - due) <= most


def test_the_costs_follow_the_reports_and_forget_deleted_files(tmp_path):
    for name in (".ci/run", "a/test_old.py", "a/test_new.py", "a/test_idle.py"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).touch()
    assert (costs.save(tmp_path, tmp_path), (tmp_path / costs.FILE).exists()) == (0, False)
    (tmp_path / costs.FILE).write_text('{"a/test_old.py": 10, "a/test_idle.py": 7, "a/test_gone.py": 3}')
    (tmp_path / "cluster.xml").write_text("""<testsuite>
        <testcase classname="a.test_old" name="test_a" time="20"/>
        <testcase classname="a.test_new" name="test_a[x.y]" time="1"/>
        <testcase classname="a.test_new.TestIt" name="test_b" time="3"/>
        <testcase classname="a.test_idle" name="test_a" time="0"><skipped/></testcase>
    </testsuite>""")

    assert costs.save(tmp_path, tmp_path) == 2
    assert costs.load(tmp_path) == {"a/test_old.py": 15, "a/test_new.py": 2, "a/test_idle.py": 7}
