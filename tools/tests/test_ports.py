"""Ports are not given twice, though nobody listens on them yet."""

from __future__ import annotations

import socket
import subprocess
import sys
from pathlib import Path

import pytest

from tools import ports, tree
from tools.cluster import etcd, forming


def test_processes_that_ask_at_once_get_different_ports() -> None:
    asking = "from tools import ports; print(ports.block(), *(ports.single() for _ in range(100)))"
    processes = [
        subprocess.Popen([sys.executable, "-c", asking], cwd=tree.ROOT, stdout=subprocess.PIPE, text=True)
        for _ in range(4)
    ]
    given: list[int] = []
    for process in processes:
        base, *singles = map(int, process.communicate()[0].split())
        given += [*singles, *(base + kind + node for kind in ports.KINDS for node in range(ports.BLOCK))]
    assert len(set(given)) == 4 * (100 + len(ports.KINDS) * ports.BLOCK)


def test_a_block_is_passed_over_if_anybody_listens_in_it(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    base = ports.block()
    monkeypatch.setattr(tree, "CACHE", tmp_path)
    monkeypatch.setattr(ports, "_BLOCKS", [base])
    assert ports.block() == base

    with socket.create_server(("127.0.0.1", base + 1000 + ports.BLOCK - 1)), pytest.raises(OSError, match="no free"):
        ports.block()


def test_a_block_has_all_kinds_of_ports_that_a_cluster_uses() -> None:
    assert (0, forming.PEER_OFFSET, etcd.CLIENT_OFFSET, etcd.PEER_OFFSET) == ports.KINDS
