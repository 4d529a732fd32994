"""All forms of a statement agree, and the tester finds those that did not in release 0.6."""

from random import Random

import pytest

from robustness.equivalence.rewrites import SCRIPT, WRITING_SCRIPT
from robustness.equivalence.run import started
from robustness.equivalence.statements import FAMILIES, OWN_FAMILIES
from tools import matrices, previous

(SEED,) = matrices.seeds(1)


def findings(report):
    return {(one.family, one.aspect, *one.form.rewrites) for one in report.differences}


@pytest.mark.slow
@pytest.mark.parametrize("nodes", [pytest.param(1, marks=pytest.mark.core), 3])
def test_the_forms_of_some_lookups_and_writes_agree(nodes):
    with started(nodes) as tester:
        report = tester.run(SEED, Random(SEED).sample(list(OWN_FAMILIES), 10))
    assert report.forms >= 130
    assert not report.differences, str(report)


@pytest.mark.full
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("nodes", [1, 5])
def test_the_forms_of_every_family_agree(nodes):
    with started(nodes) as tester:
        report = tester.run(1, list(FAMILIES))
    assert not report.differences, str(report)


@pytest.mark.full
@pytest.mark.timeout(900)
def test_no_form_needs_the_shard_of_another_tenant():
    with started(5, "colocated") as tester:
        report = tester.run(SEED, ["lookup_by_primary_key", "upsert_by_composite_key"], has_outage=True)
    assert not report.differences, str(report)


@pytest.mark.slow
@pytest.mark.timeout(900)
def test_release_0_6_scans_for_some_forms_and_refuses_others():
    expected = {
        ("upsert_by_primary_key", "documents", "filter"),
        ("upsert_by_index_beside_sparse", "documents", "filter"),
        ("lookup_by_primary_key", "documents", "values of a row"),
        ("neighbor", "documents", "condition on the vertex"),
        ("indexed_word", "documents", WRITING_SCRIPT),
        ("stored_revision", "acceptance", SCRIPT),
        ("audited_write", "acceptance", WRITING_SCRIPT),
    }
    with started(program=previous.prepare("0.6").program) as tester:
        assert findings(tester.run(1, sorted([family for family, _, _ in expected]))) >= expected


@pytest.mark.full
@pytest.mark.timeout(900)
def test_a_read_only_script_of_release_0_6_needs_all_shards():
    with started(5, "colocated", previous.prepare("0.6").program) as tester:
        report = tester.run(1, ["lookup_by_primary_key"], has_outage=True)
    assert {one.form.rewrites[-1] for one in report.differences if one.aspect == "acceptance"} == {SCRIPT}
