"""Under random roles, hidden data changes no answer. robustness/noninterference has the tester."""

import pytest

from robustness.noninterference.run import started
from tools import matrices

pytestmark = pytest.mark.timeout(1800)

UNEXERCISED = {
    *("pauseJob", "resumeJob", "cancelJob"),  # the caller's job has ended
    *("logIn", "logInWithOidc", "logOut", "revokeToken", "setPassword"),  # they concern credentials alone
    *("prometheusRead", "prometheusWrite"),  # time series have no hidden rows
    "insertEntity",  # into unnamed collections only: its random key would differ between the namespaces
}
"""Operations whose requests get no further than an error, which is compared like any answer."""


@pytest.mark.slow
@pytest.mark.core
def test_every_operation_on_one_node():
    with started() as tester:
        report = tester.run(13, rounds=2)  # its roles hide rows or fields of every collection
    assert not report.findings, str(report)
    assert report.changes >= 10
    assert report.unexercised() <= UNEXERCISED


@pytest.mark.full
@pytest.mark.parametrize(
    ("nodes", "placement", "low_thresholds"),
    [(1, "hashed", True), (5, "hashed", False), (5, "hashed", True), (5, "colocated", False)],
)
def test_more_roles(nodes, placement, low_thresholds):
    with started(nodes, low_thresholds=low_thresholds) as tester:
        for seed in [6, *matrices.seeds(2)]:
            report = tester.run(seed, rounds=2, placement=placement)
            assert not report.findings, str(report)


@pytest.mark.full
def test_collections_large_enough_for_derived_files():
    with started() as tester:
        report = tester.run(4, size=1200)
    assert not report.findings, str(report)
