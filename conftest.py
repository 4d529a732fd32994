"""What all tests of the repository share."""

from __future__ import annotations

import gc
import os
import signal
import sys
from collections.abc import Generator

import pytest
from hypothesis import HealthCheck, settings

from tools import matrices, node_keys
from tools.runner import first_tier, layout, record
from tools.runner.plugins import FileScheduler, PartSelector, Recorder, Sampler, Watchdog

# A busy machine refutes no property. In CI, Hypothesis would derandomize, and so ignore the rotation.
settings.register_profile("repository", deadline=None, suppress_health_check=[HealthCheck.too_slow], derandomize=False)
settings.load_profile("repository")

# A shell starts what it sends to the background deaf to Ctrl-C, and so would be all that the tests start and interrupt.
if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
    signal.signal(signal.SIGINT, signal.default_int_handler)


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the options that all tests have."""
    group = parser.getgroup("themis")
    group.addoption("--part", choices=layout.PATTERNS, help="without paths, run this part (default: quick)")
    group.addoption("--all-slow", action="store_true", help="treat every test as slow that is not marked core")
    group.addoption("--encrypted", action="store_true", help="encrypt the nodes that tests start")


@pytest.hookimpl(tryfirst=True)  # before xdist reads its options
def pytest_cmdline_main(config: pytest.Config) -> None:
    """Run the first tier unless the command line selects tests."""
    if config.args_source is config.ArgsSource.ARGS:
        config.option.part = None
    elif config.args_source is config.ArgsSource.TESTPATHS and not (config.option.keyword or config.option.markexpr):
        config.option.part = config.option.part or layout.QUICK
    if config.option.part == layout.QUICK and not hasattr(config, "workerinput"):
        first_tier.configure(config)


@pytest.hookimpl(tryfirst=True)  # before Hypothesis reads its seed
def pytest_configure(config: pytest.Config) -> None:
    """Apply the options, and the variables that `./themis test` sets."""
    if not config.option.usepdb:
        config.pluginmanager.register(Watchdog())
    if config.getoption("--encrypted"):
        os.environ[node_keys.VARIABLE] = "1"
    if config.option.part:
        config.pluginmanager.register(PartSelector(config, config.option.part))
    if config.option.part == layout.QUICK and matrices.one_of() >= matrices.ONE_OF and sys.gettrace() is None:
        config.pluginmanager.register(first_tier.CpuBudget())  # a larger sample or a coverage tracer would exceed it
    if matrices.is_sampled() and not config.option.keyword and not config.option.markexpr:
        config.pluginmanager.register(Sampler())
    if matrices.ROTATION_VARIABLE in os.environ and config.getoption("hypothesis_seed", None) is None:
        config.option.hypothesis_seed = str(matrices.SEED)
    # A pytest that a test starts is not part of the run.
    if record.VARIABLE in os.environ and "PYTEST_CURRENT_TEST" not in os.environ:
        config.pluginmanager.register(Recorder(config, os.environ[record.VARIABLE]))


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_make_scheduler(config: pytest.Config, log: object) -> FileScheduler | None:
    """Keep the tests that share a cluster on one worker."""
    return FileScheduler(config, log) if config.getoption("dist") == "loadfile" else None


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Generator[None, object, object]:
    """Keep the garbage collector from traversing all modules and test items again and again."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.freeze()
        gc.enable()
