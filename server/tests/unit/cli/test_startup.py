"""The commands import only what they use, and leave the process as they found it."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest

from themis_server.cli import parser


@pytest.mark.medium
def test_every_verb_names_a_function():
    verbs = re.findall(r'verb=\("(.+)", "(.+)"\)', Path(parser.__file__).read_text())

    assert (".start", "run") in verbs
    assert all(callable(getattr(import_module(module, parser.__package__), name)) for module, name in verbs)


@pytest.mark.medium
def test_attach_imports_nothing_of_a_node():
    heavy = {"asyncio", "cryptography", "msgspec", "rocksdict", "themis_server.config"}
    program = f"import sys, themis_server.cli.parser, themis_server.cli.attach; print({heavy} & sys.modules.keys())"

    assert subprocess.check_output([sys.executable, "-c", program], text=True) == "set()\n"


@pytest.mark.medium
@pytest.mark.parametrize("ca_file", [None, "ca.pem"])
def test_a_node_keeps_the_trusted_cas_and_the_garbage_collector(ca_file):
    program = """
import gc, os
from themis_server.cli import start
with start._importing_the_node():
    pass
print(os.environ.get("SSL_CERT_FILE"), gc.isenabled())
"""
    environment = {name: value for name, value in (os.environ | {"SSL_CERT_FILE": ca_file}).items() if value}

    assert subprocess.check_output([sys.executable, "-c", program], text=True, env=environment) == f"{ca_file} True\n"
