"""The predicate suite passes on a real node, and finds a cycle if the node lacks range validation or range locks."""

from __future__ import annotations

import random

import pytest

from robustness import rounds
from robustness.cluster import Cluster
from robustness.faults import FaultContext
from robustness.history import Recorder, now
from robustness.model_based.coverage import PLANTED_RANGE_FAULTS, Coverage
from robustness.suites.predicates import PredicateSuite
from robustness.tests.test_planted import Nothing
from robustness.timeline import Timeline
from tools import ports
from tools.cluster import forming

pytestmark = pytest.mark.filterwarnings("ignore:subprocess .* is still running:ResourceWarning")


async def play(cluster, undo, number):
    cluster.wait_settled()
    context = FaultContext(cluster, undo, random.Random(number))
    pace = rounds.RoundTiming(warm_s=0, recover_s=0, pause_s=0.002, operations=300)
    return await rounds.run(
        Nothing(hold_s=0), context, Recorder(), Timeline(now()), pace, f"round-{number}", suite=PredicateSuite
    )


@pytest.mark.slow
async def test_a_correct_node_passes_and_refuses_nothing(cluster, undo):
    found = await play(cluster, undo, 1)

    assert found.result == "pass", "\n".join(map(str, found.verdicts))
    assert found.codes.keys() <= {"TimeoutError", "lock_timeout"}


@pytest.mark.slow
@pytest.mark.timeout(900)
@pytest.mark.parametrize("plant", PLANTED_RANGE_FAULTS)
async def test_a_planted_fault_causes_a_cycle(plant, undo, tmp_path):
    program = str(Coverage(tmp_path, 1).instrumented_server(plant))
    plan = forming.Plan(directory=tmp_path / "cluster", nodes=1, shards=4, base_port=ports.block(), program=program)
    cluster = Cluster(forming.form(plan, lambda _: None), undo, disposable=True)
    # A fault shows only in a race, which a round may happen to lack.
    for number in range(20):
        verdicts = {verdict.checker: verdict for verdict in (await play(cluster, undo, number)).verdicts}
        if any("a cycle of" in problem for problem in verdicts["predicates"].problems):
            return
    pytest.fail(f"no cycle was found with {plant}")
