"""Destructive commands ask at a terminal, and send nothing unless the answer is yes."""

from __future__ import annotations

import io

import pytest

from themis_server.cli.admin import main
from themis_server.cli.admin.client import Client


class Terminal(io.StringIO):
    def isatty(self):
        return True


@pytest.mark.parametrize(
    ("arguments", "stdin", "is_sent"),
    [
        (["remove-node", "node-2"], Terminal("y\n"), True),
        (["remove-node", "node-2"], Terminal("\n"), False),
        (["remove-node", "node-2", "--yes"], Terminal(""), True),
        (["remove-node", "node-2"], io.StringIO(), True),  # scripts written for 0.3
        (["user", "remove", "ann"], Terminal("yes\n"), True),
        (["user", "remove", "ann"], Terminal("no\n"), False),
        (["user", "remove", "ann"], io.StringIO("y\n"), False),
    ],
)
def test_a_removal_needs_consent(monkeypatch, arguments, stdin, is_sent):
    sent = []

    def request(_client, method, *_args, **_options):
        sent.append(method)
        return {"removed": "node-2", "epoch": 2}

    monkeypatch.setattr(Client, "request", request)
    monkeypatch.setattr("sys.stdin", stdin)

    status = main(arguments)

    assert (status == 0, sent) == (is_sent, ["DELETE"] * is_sent)
