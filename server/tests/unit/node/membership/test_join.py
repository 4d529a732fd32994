"""A joining node calls its seeds until one admits it or all reject it."""

from __future__ import annotations

from pathlib import Path
from typing import cast

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.world import node
from themis_server.config import Config
from themis_server.errors import StartRefusedError
from themis_server.metadata.membership.join import JoinResponse
from themis_server.metadata.topology import model as topologies
from themis_server.node.membership import join
from themis_server.peer import PeerAddress, PeerCalls, PeerRefused, PeerUnreachable, Rejection

ITSELF = PeerUnreachable("refused", Rejection("duplicate_node", "node-4 was connected to itself"))
NO_TOKEN = PeerRefused("join_token_invalid", "the join token is not known", {})
ADMITTED = JoinResponse(topologies.encode(topologies.initial(node(1), 1, 1)))


class Seeds:
    """The responses of seeds by port; the last response of each repeats."""

    def __init__(self, **answers: list[Exception | JoinResponse]) -> None:
        self.answers = answers
        self.asked: list[str] = []

    async def call(self, to: PeerAddress, method: str, payload: bytes, *, timeout_s: float) -> bytes:
        name = to.host
        self.asked.append(name)
        answers = self.answers[name]
        answer = answers.pop(0) if len(answers) > 1 else answers[0]
        if isinstance(answer, Exception):
            raise answer
        return answer.encoded()


@pytest.fixture
def config(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Config:
    monkeypatch.setattr(join, "_PAUSE_S", 0.001)
    file = tmp_path / "token"
    file.write_text("themis-join-x")
    cluster = replace(Config().cluster, join=("one:1", "two:1"), join_token_file=str(file))
    return replace(Config(), cluster=cluster)


async def joined(config: Config, seeds: Seeds) -> JoinResponse:
    return await join.join(config, cast(PeerCalls, seeds), node(4))


async def test_a_node_listed_as_its_own_seed_tries_the_others(config: Config) -> None:
    seeds = Seeds(one=[ITSELF], two=[PeerUnreachable("connection refused"), ADMITTED])

    assert await joined(config, seeds) == ADMITTED

    assert seeds.asked == ["one", "two", "one", "two"]


async def test_the_join_fails_at_once_if_all_seeds_reject_it(config: Config) -> None:
    with pytest.raises(StartRefusedError, match=r"one:1.*connected to itself.*two:1.*join_token_invalid"):
        await joined(config, Seeds(one=[ITSELF], two=[NO_TOKEN]))


@pytest.mark.parametrize("code", ["topology_conflict", "disk_full", "shutting_down", "no_leader", "outcome_unknown"])
async def test_a_temporarily_failing_seed_is_retried(config: Config, code: str) -> None:
    seeds = Seeds(one=[PeerRefused(code, "not now", {}), ADMITTED], two=[NO_TOKEN])

    assert await joined(config, seeds) == ADMITTED


async def test_the_waiting_warning_is_rate_limited(config: Config, caplog: pytest.LogCaptureFixture) -> None:
    waits = PeerUnreachable("connection refused")
    seeds = Seeds(one=[waits], two=[*[waits] * 20, ADMITTED])

    assert await joined(config, seeds) == ADMITTED

    assert caplog.messages.count("cluster.join.waits") <= 1
