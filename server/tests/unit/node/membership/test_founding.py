"""Whatever the order of requests, at most one node founds a cluster, and none does beside an existing one."""

from __future__ import annotations

import asyncio
import random
from pathlib import Path
from typing import cast

import pytest

from themis_server.config import Cluster
from themis_server.errors import ThemisServerError
from themis_server.node.membership.founding import Founding
from themis_server.peer import Identity, PeerAddress, PeerCalls, PeerLost, PeerRefused, PeerUnreachable
from themis_server.peer.hello import connected_to_itself

SECRET = "s" * 32


class Network:
    """Nodes with one-letter names, whose calls are delayed at random."""

    def __init__(self, folder: Path, seed: int = 0, **seeds: str) -> None:
        self.random = random.Random(seed)
        self.members: set[str] = set()
        self.loss = 0.0
        (folder / "secret").write_text(f"{SECRET}\r\n")
        self.nodes = {}
        for name, hosts in seeds.items():
            cluster = Cluster(seeds=tuple(f"{host}:1" for host in hosts), secret_file=str(folder / "secret"))
            caller = Caller(self, name)
            self.nodes[name] = Founding(name, cluster, cast(PeerCalls, caller), caller.is_member)

    async def delay(self) -> None:
        for _ in range(self.random.randrange(6)):
            await asyncio.sleep(0)

    def founders(self) -> list[str]:
        return [name for name, node in self.nodes.items() if node.is_founder]

    async def init_all(self) -> list[object]:
        requests = [node.init(SECRET) for node in self.nodes.values() for _ in range(2)]
        return list(await asyncio.gather(*requests, return_exceptions=True))


class Caller:
    def __init__(self, network: Network, name: str) -> None:
        self._network, self._name = network, name

    async def is_member(self) -> bool:
        await self._network.delay()
        return self._name in self._network.members

    async def call(self, to: PeerAddress, method: str, payload: bytes, *, timeout_s: float) -> bytes:
        network = self._network
        await network.delay()
        if to.host == self._name:
            raise PeerUnreachable("rejected", connected_to_itself(self._name))
        if to.host not in network.nodes:
            raise PeerUnreachable(f"{to.where} cannot be reached")
        try:
            response = await network.nodes[to.host].handlers[method](cast(Identity, None), payload)
        except ThemisServerError as error:
            raise PeerRefused(error.code, error.detail, error.fields) from error
        await network.delay()
        if network.random.random() < network.loss:
            raise PeerLost("no response")
        return response


@pytest.mark.medium
@pytest.mark.parametrize("loss", [0.0, 0.4])
async def test_concurrent_and_repeated_requests_found_one_cluster(tmp_path: Path, loss: float) -> None:
    for seed in range(20):
        network = Network(tmp_path, seed, a="abc", b="bca", c="cab", d="cba")
        network.loss = loss
        outcomes = await network.init_all()
        network.loss = 0
        outcomes += await network.init_all()

        assert network.founders() == ["a"]
        assert outcomes.count("founded") in ((0, 1) if loss else (1,))


@pytest.mark.parametrize("member", "abc")
async def test_one_seed_with_a_cluster_prevents_another(tmp_path: Path, member: str) -> None:
    network = Network(tmp_path, a="abc", b="abc", c="abc")
    network.members.add(member)

    assert set(await network.init_all()) == {"exists"}
    assert network.founders() == []


@pytest.mark.parametrize(
    ("seeds", "secret", "problem"),
    [
        ({"a": "abc", "b": "abc"}, SECRET, "c:1 cannot be reached"),
        ({"a": "ab", "b": "bc", "c": "ac"}, SECRET, "give all nodes the same seeds"),
        ({"a": "ab", "b": "ab"}, "", "the secret differs"),
        ({"a": "a"}, SECRET + "x", "the secret differs"),
    ],
)
async def test_a_silent_seed_other_seeds_or_a_wrong_secret_found_nothing(
    tmp_path: Path, seeds: dict[str, str], secret: str, problem: str
) -> None:
    network = Network(tmp_path, 0, **seeds)

    for node in network.nodes.values():
        with pytest.raises(ThemisServerError, match=problem):
            await node.init(secret)

    assert network.founders() == []
