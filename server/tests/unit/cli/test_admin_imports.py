"""`themis-admin` imports only what the chosen command needs."""

from __future__ import annotations

import argparse
import subprocess
import sys
from importlib import import_module

import pytest

from themis_server.cli.admin.parser import _COMMANDS

pytestmark = pytest.mark.medium

STATUS = """
import sys
from themis_server.cli.admin import main
from themis_server.cli.admin.client import AdminError
from themis_server.cli.admin import cluster

def status(client, options):
    raise AdminError("reached")

cluster.status = status
main(["status", "--url", "http://127.0.0.1:1"])
print(*sys.modules)
"""
HEAVY = {
    "cramjam",
    "cryptography.x509",
    "msgspec",
    "themis_server.backup",
    "themis_server.cli.admin.access",
    "themis_server.config",
    "themis_server.jobs",
}


def test_status_does_not_import_the_modules_of_other_commands() -> None:
    result = subprocess.run([sys.executable, "-c", STATUS], capture_output=True, text=True, check=True)

    assert result.stderr == "themis-admin: reached\n"
    assert not HEAVY & set(result.stdout.split())


@pytest.mark.parametrize("module", _COMMANDS)
def test_a_module_declares_exactly_the_commands_that_are_listed_for_it(module: str) -> None:
    commands = argparse.ArgumentParser().add_subparsers()

    import_module(module, "themis_server.cli.admin").add_commands(commands)

    assert tuple(commands.choices) == _COMMANDS[module]
