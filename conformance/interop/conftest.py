"""The node and the peers that all tests here share.

JavaScript (`peer.mjs`) and Java (`ValuePeer`, built with the adapter) run as processes that answer each line of JSON
with one line, which has a `result` or an `error`.
"""

from __future__ import annotations

import json
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from tools import bootstrap, scratch_node, tree

_ADAPTER_JAR = tree.CONFORMANCE / "adapters" / "java" / "target" / "adapter.jar"


@contextmanager
def _process(*command: str | Path) -> Iterator[Callable[..., Any]]:
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:

        def execute(op: str, **arguments: Any) -> Any:
            assert process.stdout is not None
            print(json.dumps({"op": op, **arguments}), file=process.stdin, flush=True)
            reply = json.loads(process.stdout.readline() or '{"error": "the process has ended"}')
            if "error" in reply:
                raise RuntimeError(f"{command[0]}, {op}: {reply['error']}")
            return reply["result"]

        try:
            yield execute
        finally:
            process.kill()


@pytest.fixture(scope="session")
def url() -> Iterator[str]:
    with scratch_node.running("interop") as address:
        yield address


@pytest.fixture(scope="session")
def processes(url: str) -> Iterator[dict[str, Callable[..., Any]]]:
    with (
        _process("node", Path(__file__).with_name("peer.mjs"), url) as javascript,
        _process("java", *bootstrap.BRIEF_JVM, "-cp", _ADAPTER_JAR, "dev.themisdb.adapter.ValuePeer", url) as java,
    ):
        yield {"javascript": javascript, "java": java}
