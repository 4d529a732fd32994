"""What all tests of the repository share."""

from __future__ import annotations

import gc
import os
import signal

import pytest
from hypothesis import HealthCheck, settings

from tools import node_keys
from tools.matrices import is_due, is_sampled

# No property is refuted by a machine that is busy with something else.
settings.register_profile(
    "repository", deadline=None, suppress_health_check=[HealthCheck.too_slow], derandomize=is_sampled()
)
settings.load_profile("repository")

# A shell starts what it sends to the background deaf to Ctrl-C, and so would be all that the tests start and interrupt.
if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
    signal.signal(signal.SIGINT, signal.default_int_handler)


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the options that all tests have."""
    group = parser.getgroup("themis")
    group.addoption("--all-slow", action="store_true", help="treat every test as slow that is not marked core")
    group.addoption("--encrypted", action="store_true", help="encrypt the nodes that tests start")


def pytest_configure(config: pytest.Config) -> None:
    """Apply them."""
    if config.getoption("--encrypted"):
        os.environ[node_keys.VARIABLE] = "1"


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Reduce the tests to the sample, unless `-k` or `-m` selects them."""
    if is_sampled() and not config.option.keyword and not config.option.markexpr:
        config.hook.pytest_deselected(items=[item for item in items if not _is_in_sample(item)])
        items[:] = filter(_is_in_sample, items)


def pytest_collection_finish() -> None:
    """Keep the garbage collector from traversing all modules and test items again and again."""
    gc.freeze()


def _is_in_sample(item: pytest.Item) -> bool:
    if item.get_closest_marker("full"):
        return False
    is_slow = item.get_closest_marker("slow") or item.config.getoption("--all-slow")
    return not is_slow or bool(item.get_closest_marker("core")) or is_due(item.nodeid)
