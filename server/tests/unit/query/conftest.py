"""Fixtures of the query engine's tests."""

import pytest

from themis_server.query.planning import Plan


@pytest.fixture(scope="module")
def orders_by_type():
    """Let reads order numeric strings by type, as writes and `find` do, so that plans can be compared by their rows."""
    configure = Plan.configure
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Plan, "configure", lambda plan, run: configure(plan._replace(rejects_mismatch=False), run))
        yield
