"""A recovery from quorum loss whose survivor has not yet ingested a committed run."""

from contextlib import closing

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.recovery.test_quorum_loss import ALL, by_name, config, copy, survey, topology
from server.tests.unit.replication.test_held_entries import LATER, LOADED, WRITTEN, Node
from themis_server.metadata.recovery.quorum_loss import make_plan
from themis_server.replication import offline
from themis_server.storage.binding import PLAINTEXT
from themis_server.storage.databases import dry_run, open_databases

pytestmark = pytest.mark.medium


@pytest.mark.parametrize("has_run", [True, False])
def test_the_dry_run_of_a_survey_ends_the_log_where_the_recovery_does(tmp_path, has_run):
    with closing(open_databases(tmp_path, PLAINTEXT)) as databases:
        ticket = (node := Node(*databases)).hold()
        node.propose(LOADED, LATER)
        if not has_run:
            node.state.runs.remove(ticket.file_name)

    with dry_run(tmp_path, PLAINTEXT) as databases:
        found, _ = offline.read(*databases, LOADED, 1)

    with closing(open_databases(tmp_path, PLAINTEXT)) as databases:
        offline.end_state(*databases, offline.LogClosure(LOADED, found.term + 1, found.last_index), 1, lambda _: b"")
        node.state = databases.state
        assert node.contents(LOADED) == (node.contents(WRITTEN) if has_run else (0, 0, []))
    assert found.unusable == (0 if has_run else 2)


def test_the_plan_names_the_entries_that_are_lost_with_a_run():
    whole, cut = copy(0, config(*ALL)), replace(copy(1, config(*ALL)), unusable=12)

    plan = make_plan([survey(topology([ALL]), "n001", whole, cut)], ALL[1:])

    assert "the last 12 log entries of n001, which lacks the file of a bulk load" in by_name(plan)["shard_001"].missing
