"""The chart's tests run on a network of their own, which has no route to anything else."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from robustness.network import Network, missing
from robustness.undo import Undo
from server.tests.cluster.chart.programs import program


@pytest.fixture
def network() -> Iterator[Network]:
    if reasons := missing():
        pytest.skip(f"network namespaces need {', '.join(reasons)}")
    program("helm")  # while it can still be downloaded
    with Undo() as undo:
        made = Network({f"host{number}": f"127.77.0.{number}" for number in range(1, 8)}, undo)
        try:
            made.create()
            made.enter()
            yield made
        finally:
            made.close()
