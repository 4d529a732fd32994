"""Every operation of the specification, as every kind of caller, against access_table.txt."""

from __future__ import annotations

import pytest

from server.tests.conformance import operations
from server.tests.integration.access.tenants import Tenants
from server.tests.integration.access.walk import TABLE, Walk


def test_every_operation_has_a_row() -> None:
    assert TABLE.keys() == operations().keys()


@pytest.mark.parametrize("operation_id", TABLE)
def test_row(tenants: Tenants, operation_id: str) -> None:
    Walk(tenants, operation_id, tenants.port).run()
