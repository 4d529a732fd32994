"""A node with a collection of 2,500 documents."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from server.tests.integration.queries.asking import Asking
from server.tests.process import Fleet


@pytest.fixture(scope="module")
def fleet(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Fleet]:
    with Fleet(tmp_path_factory.mktemp("queries")) as started:
        yield started
    started.check_logs()


@pytest.fixture(scope="module")
def shop(fleet: Fleet) -> Asking:
    # So that the other budgets decide what runs inline, however slow the machine is.
    shop = Asking(fleet.start(settings={"query.slow_s": 0.05, "query.inline_max_s": 0.25}))
    shop.fill("items", 2500)
    return shop
