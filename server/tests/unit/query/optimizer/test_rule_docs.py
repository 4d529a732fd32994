"""The documentation of the optimizer rules matches the code: the reference page and the EXPLAIN examples."""

from __future__ import annotations

import inspect
import re
from pathlib import Path
from random import Random
from textwrap import indent

import pytest

from server.tests.unit.query.helpers import NOW_MS, ClusterStore
from server.tests.unit.query.memory_statistics import MemoryStatistics
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.query.cost.choices import PlanSpace
from themis_server.query.engine import Statement, explain
from themis_server.query.explain import format_plan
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


def example_store(rule: str) -> MemoryStore:
    """Return the collections that the examples use."""
    store = ClusterStore(3) if rule == RUN_AT_THE_DATA else MemoryStore()
    for name, count in (("users", 100), ("orders", 900), ("items", 500), ("shops", 200)):
        store.create(name, [{"_key": f"k{number}"} for number in range(count)])
    store.create("knows", [{"_key": "k", "_from": "users/k0", "_to": "users/k1"}], model="graph")
    store.index("items", "price")
    store.index("shops", "at", is_geo=True)
    store.index("knows", "_from")
    store.create("rated", model="graph")
    store.index("rated", "_from", "stars")
    store.create("members", [{"_key": "k"}])
    store.index("members", "email")
    store.routes["members"] = (IndexRoute(store.indexes["members"][0], is_unique=True),)
    if rule == CHOOSE_BY_COST:
        store.create("agents", [{"_key": f"k{number}", "name": f"a{number}"} for number in range(50)])
        store.create("tickets", [{"_key": f"k{number}", "agent": f"k{number % 50}"} for number in range(250)])
        store.index("agents", "name")
        store.index("tickets", "agent")
        store.statistics = MemoryStatistics(store)
    return store


def example(rule: str, query: str) -> str:
    """Return a query with its plans without and with a rule, as a docstring shows them."""
    before, after = [
        indent(
            format_plan(
                explain(Statement(query, rules=rules), example_store(rule), now_ms=NOW_MS, random=Random(0)).steps, None
            ),
            "    ",
        )
        for rules in ((f"-{rule}",), ())
    ]
    plans = f"Plan:\n{after}" if rule == READ_USED_ATTRIBUTES else f"Before:\n{before}\nAfter:\n{after}"
    return f"Query:\n{indent(query, '    ')}\n\n{plans}"


def test_the_reference_page_lists_exactly_the_rules() -> None:
    listed = re.findall(r"^\| `([a-z-]+)` \|", PAGE.read_text(encoding="utf-8"), re.MULTILINE)

    assert sorted(listed) == sorted(RULE_NAMES)


@pytest.mark.parametrize("rule", sorted(RULE_NAMES))
def test_the_docstring_of_a_rule_shows_real_plans_and_its_limits(rule: str) -> None:
    docstring = inspect.getdoc(IMPLEMENTATIONS[rule]) or ""
    query = inspect.cleandoc(docstring.partition("Query:")[2].partition("\n\n")[0])

    assert example(rule, query) in docstring
    assert "Does not apply" in docstring
