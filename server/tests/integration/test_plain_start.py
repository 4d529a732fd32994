"""`themis-server start` without any setting protects itself from overload, and its upgrade can be rolled back."""

import http.client
import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from threading import Event

import httpx
import pytest

from server.tests.process import SERVER, Fleet, StartFailed
from themis import ThemisClient
from themis_server.cli.admin import main
from tools import previous

PLAIN = {"shards.count": None}
CALLERS = 195
"""More than may run and wait, and fewer than may connect."""


@pytest.mark.slow
def test_it_refuses_what_exceeds_its_capacity_and_then_serves_again(fleet: Fleet) -> None:
    node, has_ended, refusals = fleet.start(settings=PLAIN), Event(), []
    urns = [f"urn:themis:document:app:things:00000000-0000-4000-8000-{number:012}" for number in range(2000)]
    body = json.dumps({"urns": urns}).encode()

    def call() -> None:
        with closing(http.client.HTTPConnection("127.0.0.1", node.port, timeout=120)) as connection:
            while not has_ended.is_set():
                connection.request("POST", "/batch/get", body, {"Content-Type": "application/json"})
                response = connection.getresponse()
                text = response.read()
                if response.status != 200:
                    refusals.append((response.status, json.loads(text)["detail"]))
                    has_ended.set()

    httpx.put(f"{node.endpoint}/entity/{urns[0]}", json={"n": 1}, verify=False).raise_for_status()
    with ThreadPoolExecutor(CALLERS) as pool:
        callers = [pool.submit(call) for _ in range(CALLERS)]
        has_ended.wait(60)
        has_ended.set()

    assert [caller.exception() for caller in callers] == [None] * CALLERS
    assert {(status, "limits.waiting_requests_max" in detail) for status, detail in refusals} == {(429, True)}
    assert httpx.get(f"{node.endpoint}/entity/{urns[0]}", verify=False).json() == {"n": 1}


@pytest.mark.slow
@pytest.mark.usefixtures("plaintext_nodes")
def test_it_returns_to_the_previous_release_with_all_writes_until_it_is_finalized(fleet: Fleet) -> None:
    released = previous.prepare().program
    node = fleet.node(settings=PLAIN)
    for number, program in enumerate([released, SERVER, released, SERVER]):
        node.program = program
        with ThemisClient([node.start().endpoint]) as db:
            db.put("document", "things", f"k{number}", {"n": number})
            assert db.query("FOR t IN things SORT t.n RETURN t.n") == list(range(number + 1))
        assert len(httpx.get(f"{node.endpoint}/topology", verify=False).json()["shards"]) == 1
        node.stop()
        assert "config.ignored" not in node.output()
    assert not list(node.data.glob("before-*"))

    assert main(["upgrade", "finalize", "--yes", "--endpoint", node.start().endpoint]) == 0

    node.stop()
    node.program = released
    with pytest.raises(StartFailed, match="cannot be downgraded"):
        node.start()
