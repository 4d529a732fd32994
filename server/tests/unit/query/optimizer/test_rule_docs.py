"""The documentation of the optimizer rules matches the code: the reference page and the doctests."""

from __future__ import annotations

import doctest
import inspect
import re
from functools import partial
from io import StringIO
from pathlib import Path

import pytest

from server.tests.unit.query.optimizer.rule_examples import print_plan
from themis_server.query.cost.choices import PlanSpace
from themis_server.query.optimizer import CHOOSE_BY_COST, READ_USED_ATTRIBUTES, RULE_NAMES, RULES, RUN_AT_THE_DATA
from themis_server.query.optimizer.fragmentation import split_plan
from themis_server.query.optimizer.join_ordering import LARGEST_FIRST, order_joins
from themis_server.query.optimizer.limit_pushdown import PUSH_DOWN_LIMITS, push_down_limits
from themis_server.query.optimizer.normalization import NORMALIZE, normalize
from themis_server.query.optimizer.path_merging import MERGE_PATHS, merge_paths
from themis_server.query.optimizer.traversal_pushdown import FOLLOW_MATCHING_EDGES, push_into_traversals
from themis_server.query.planner import projection

pytestmark = pytest.mark.medium

PAGE = Path(__file__).parents[5] / "docs/reference/optimizer-rules.md"
IMPLEMENTATIONS = {rule.name: rule.apply for rule in RULES} | {
    LARGEST_FIRST: order_joins,
    CHOOSE_BY_COST: PlanSpace,
    FOLLOW_MATCHING_EDGES: push_into_traversals,
    MERGE_PATHS: merge_paths,
    NORMALIZE: normalize,
    PUSH_DOWN_LIMITS: push_down_limits,
    RUN_AT_THE_DATA: split_plan,
    READ_USED_ATTRIBUTES: projection,
}


def run_examples(rule: str, *switches: str) -> tuple[doctest.TestResults, str]:
    """Run the examples in a rule's docstring, and return the counts and the report of the failures."""
    names = {"explain": partial(print_plan, rules=switches)}
    examples = doctest.DocTestParser().get_doctest(inspect.getdoc(IMPLEMENTATIONS[rule]) or "", names, rule, None, 0)
    report = StringIO()
    return doctest.DocTestRunner(verbose=False).run(examples, out=report.write), report.getvalue()


def test_the_reference_page_lists_exactly_the_rules() -> None:
    listed = re.findall(r"^\| `([a-z-]+)` \|", PAGE.read_text(encoding="utf-8"), re.MULTILINE)

    assert sorted(listed) == sorted(RULE_NAMES)


@pytest.mark.parametrize("rule", sorted(RULE_NAMES))
def test_the_docstring_of_a_rule_shows_a_real_plan_and_its_limits(rule: str) -> None:
    results, report = run_examples(rule)

    assert results.attempted, "add an example that calls `explain`"
    assert not results.failed, report
    assert "Does not apply" in (IMPLEMENTATIONS[rule].__doc__ or "")


@pytest.mark.parametrize("rule", sorted(RULE_NAMES))
def test_the_example_of_a_rule_has_another_plan_without_it(rule: str) -> None:
    results, report = run_examples(rule, f"-{rule}")

    assert results.failed == results.attempted
    assert "Exception raised" not in report
