"""These tests run on a network of their own, which has no route to anything else."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from robustness.network import Network, missing
from robustness.undo import Undo


@pytest.fixture(scope="module")
def undo() -> Iterator[Undo]:
    with Undo() as made:
        yield made


@pytest.fixture(scope="module")
def downloads() -> None:
    """A module overrides this to fetch what it needs before it leaves the machine's network."""


@pytest.fixture(scope="module")
def network(undo: Undo, request: pytest.FixtureRequest) -> Iterator[Network]:
    if reasons := missing():
        pytest.skip(f"network namespaces need {', '.join(reasons)}")
    request.getfixturevalue("downloads")
    made = Network({f"host{number}": f"127.77.0.{number}" for number in range(1, 7)}, undo)
    try:
        made.create()
        made.enter()
        yield made
    finally:
        made.close()
