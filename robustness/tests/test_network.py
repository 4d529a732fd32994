"""Network namespaces support one-way and two-way partitions of nodes and clients, and heal completely."""

from __future__ import annotations

import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TypeVar

import pytest

from robustness import network
from robustness.cluster import Cluster
from robustness.network import CLIENTS, Network, NetworkUnavailable
from robustness.probe import ask
from robustness.undo import Action, Undo
from tools.waiting import wait_for

_T = TypeVar("_T")
HOSTS = {f"node-{number}": f"127.78.0.{number}" for number in (1, 2, 3)}

_ECHO = """
import socket, sys
with socket.socket(type=socket.SOCK_DGRAM) as sock:
    sock.bind((sys.argv[1], 8000))
    while True:
        data, sender = sock.recvfrom(100)
        sock.sendto(data, sender)
"""
_ASK = """
import socket, sys
with socket.socket(type=socket.SOCK_DGRAM) as sock:
    sock.settimeout(0.25)
    for _ in range(8):
        sock.sendto(b"?", (sys.argv[1], 8000))
        try:
            sys.exit(sock.recv(10) != b"?")
        except TimeoutError:
            pass
sys.exit(1)
"""
_LISTEN = """
import socket, sys
with socket.socket(type=socket.SOCK_DGRAM) as sock:
    sock.bind((sys.argv[1], 8001))
    print("ready", flush=True)
    sys.stdin.read()
    sock.settimeout(0.5)
    sock.recv(1)
"""
_SEND = """
import socket, sys
with socket.socket(type=socket.SOCK_DGRAM) as sock:
    sock.sendto(b"?", (sys.argv[1], 8001))
"""


@pytest.fixture(autouse=True)
def _possible() -> None:
    if network.missing():
        pytest.skip(f"NOT TESTED: namespaces need {', '.join(network.missing())}")


@pytest.fixture
def made(undo: Undo) -> Iterator[Network]:
    """A network of three nodes, each of which echoes datagrams."""
    net = Network(HOSTS, undo)
    net.create()
    echoes = []
    for name, host in HOSTS.items():
        echo = subprocess.Popen(net.command(name, [sys.executable, "-c", _ECHO, host]))
        undo.push(Action.kill(echo.pid))
        echoes.append(echo)
    for name in HOSTS:
        wait_for(lambda name=name: _reaches(net, CLIENTS, name), f"{name} to echo", 10)  # type: ignore[misc]
    yield net
    for echo in echoes:
        echo.kill()
        echo.wait()
    net.close()


def _reaches(net: Network, source: str, target: str) -> bool:
    """Whether a datagram makes the round trip."""
    command = net.command(source, [sys.executable, "-c", _ASK, HOSTS[target]])
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


def _open_pairs(net: Network) -> set[tuple[str, str]]:
    pairs = [(source, target) for source in (CLIENTS, *HOSTS) for target in HOSTS if source != target]
    with ThreadPoolExecutor(len(pairs)) as pool:
        reached = pool.map(lambda pair: _reaches(net, *pair), pairs)
    return {pair for pair, answered in zip(pairs, reached, strict=True) if answered}


def test_cuts_and_healing(made: Network) -> None:
    everything = _open_pairs(made)
    assert len(everything) == 9
    made.cut_both("node-1", "node-2")
    assert everything - _open_pairs(made) == {("node-1", "node-2"), ("node-2", "node-1")}
    made.cut(CLIENTS, "node-3")
    assert (CLIENTS, "node-3") not in _open_pairs(made)
    assert _reaches(made, "node-1", "node-3")
    made.heal()
    assert _open_pairs(made) == everything


def _hears(net: Network, source: str, target: str) -> bool:
    """Whether a datagram that one sends arrives at the other, whatever happens to answers."""
    host = HOSTS[target]
    listener = net.command(target, [sys.executable, "-c", _LISTEN, host])
    pipe = subprocess.PIPE
    with subprocess.Popen(listener, stdin=pipe, stdout=pipe, stderr=subprocess.DEVNULL) as heard:
        assert heard.stdout is not None
        assert heard.stdout.readline() == b"ready\n"
        subprocess.run(net.command(source, [sys.executable, "-c", _SEND, host]), check=True)
        heard.communicate()  # by the end of its input it knows that all was sent
        return heard.returncode == 0


def test_one_direction_alone(made: Network) -> None:
    made.cut("node-1", "node-2")
    assert not _hears(made, "node-1", "node-2")
    assert _hears(made, "node-2", "node-1")


def test_nodes_that_share_an_address_are_refused(undo: Undo) -> None:
    with pytest.raises(NetworkUnavailable):
        Network({"node-1": "127.0.0.1", "node-2": "127.0.0.1"}, undo)


@pytest.mark.filterwarnings("ignore:subprocess .* is still running:ResourceWarning")
def test_a_node_moves_into_the_network_and_out_again(cluster: Cluster, undo: Undo) -> None:
    """The node keeps its address and data, is reachable only from the clients' namespace, and can be partitioned."""
    (node,) = cluster.nodes.values()
    net = Network({node.id: node.host}, undo)

    def within() -> None:
        net.create()
        cluster.move_into(net)
        assert node.ready()
        net.cut(CLIENTS, node.id)
        assert ask(node.endpoint, "/health/ready", 0.3) == (0, b"")
        net.heal()
        assert node.ready()
        assert Path(f"/proc/{node.pid}/ns/net").readlink() != Path("/proc/self/ns/net").readlink()

    def all_of_it() -> None:
        within()
        cluster.move_out()
        assert node.ready()

    _in_a_thread(all_of_it)
    assert node.ready()
    assert not list(Path("/run/netns").glob(f"{net.namespace('*')}"))


def _in_a_thread(work: Callable[[], _T]) -> _T:
    """Run a function that changes its thread's network namespace."""
    found: list[_T] = []
    errors: list[BaseException] = []

    def run() -> None:
        try:
            found.append(work())
        except BaseException as error:
            errors.append(error)

    thread = threading.Thread(target=run)
    thread.start()
    thread.join()
    if errors:
        raise errors[0]
    return found[0]
