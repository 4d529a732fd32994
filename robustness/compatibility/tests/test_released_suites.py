"""Today's SDKs pass the tests that each release shipped with."""

import pytest

from robustness.compatibility import exceptions, suites
from robustness.compatibility.exceptions import Exceptions, Exemption
from robustness.compatibility.suites import SUITES, Outcome
from tools import matrices, previous, sdks

EXCEPTIONS = exceptions.load()
# Starting a compiler or a test runner costs more than most files, so a sample takes several files of one release.
RUNS = [(sdk, release) for sdk in sdks.SDKS for release in matrices.sample(previous.RELEASES)]


def due(files):
    """Return the sampled files of a release. The sample rotates, so that every file eventually runs."""
    step = max(1, min(len(files), matrices.one_of() // len(previous.RELEASES)))
    return files[matrices.ROTATION // len(previous.RELEASES) % step :: step]


@pytest.mark.timeout(1800)
@pytest.mark.parametrize(("sdk", "release"), RUNS)
def test_released_tests_pass(sdk, release, tmp_path):
    home, suite = suites.stage(release, tmp_path), SUITES[sdk]
    files = due([file for file in suite.files(home) if not EXCEPTIONS.excludes(release, file)])
    assert files
    outcomes = list(suite.run(home, EXCEPTIONS.selection(release, sdk, files)))
    if problems := list(EXCEPTIONS.problems(release, files, outcomes)):
        pytest.fail("\n\n".join(problems), pytrace=False)


@pytest.mark.parametrize("release", previous.RELEASES)
def test_listed_tests_are_in_files_that_run(release, tmp_path):
    home = suites.stage(release, tmp_path)
    paths = {file: home / suite.folder / file for suite in SUITES.values() for file in suite.files(home)}
    for test in EXCEPTIONS.expected_failures(release):
        file = test.partition("::")[0]
        assert file in paths
        assert not EXCEPTIONS.excludes(release, file)
    for test in EXCEPTIONS.selection(release, "python", []).skipped:
        file, _, name = test.partition("::")
        assert name in paths[file].read_text(encoding="utf-8")


@pytest.mark.parametrize(
    ("failures", "problems"),
    [
        ({"old[sync]": "wrong", "older": ""}, []),
        ({"old": "wrong", "older": "broken"}, ["a::older fails:\nbroken"]),
        ({"old[sync]": "wrong", "old[async]": ""}, ["a::old[async] passes: remove it from exceptions.toml"]),
        ({}, ["a::old did not run: remove it from exceptions.toml", "a ran no test"]),
    ],
)
def test_exactly_the_listed_tests_must_fail(failures, problems):
    listed = Exceptions(corrected=[Exemption("", {"a::old": ["0.4"], "a::older": ["0.3"], "b::old": ["0.4"]})])
    outcomes = [Outcome("a", name, failure) for name, failure in failures.items()]
    assert list(listed.problems("0.4", ["a"], outcomes)) == problems
