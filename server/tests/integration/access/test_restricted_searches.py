"""A restricted caller's searches and traversals equal those of a namespace that never held the hidden data."""

from __future__ import annotations

import httpx
import pytest

from server.tests.twins import SEARCHES, TRAVERSALS, Twins, article, change, check

pytestmark = pytest.mark.core


@pytest.fixture(scope="module")
def twins(node):
    """From 1,000 documents on, a column file tells which are visible."""
    with httpx.Client(base_url=node.endpoint, timeout=60, verify=False) as http:
        yield Twins(http, articles=1100)


@pytest.mark.parametrize("name", [*SEARCHES, *TRAVERSALS])
def test_a_request_gets_the_response_of_the_twin(twins, name):
    check(twins, name)


@pytest.mark.parametrize("name", ["typo", "prefix", "nearest"])
def test_no_mask_outlasts_a_write(twins, name):
    for seed in range(2):
        check(twins, name)
        change(twins, len(name) + 10 * seed)
    check(twins, name)


def test_a_write_of_only_the_tenant_ends_the_masks(twins):
    for tenant in ("t1", "t2", "t1"):
        twins.write("articles", {900: article(900) | {"tenant": tenant}})
        check(twins, "blank")
