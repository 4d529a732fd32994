"""A schema in a cluster: when it is set, no node lets a document pass that violates it."""

from __future__ import annotations

import signal
import threading
import time

import httpx

from server.tests.cluster.harness import Cluster, client, keyed, until, urn
from tools.cluster import process

SCHEMA = {"schema": {"properties": {"n": {"type": "integer"}}}}
WHERE = "/namespaces/app/collections/ruled/schema"


def test_no_write_that_begins_after_it_was_set_violates_a_schema(cluster: Cluster) -> None:
    cluster.put_all(cluster.nodes[0], {urn(0, "ruled"): {"n": 0}})
    was_set = threading.Event()
    late: list[int] = []
    early: list[int] = []

    def write(number: int) -> None:
        with client(cluster.nodes[number]) as made:
            for _ in range(3000):
                began_late = was_set.is_set()
                answer = made.put(f"/entity/{urn(None, 'ruled')}", json={"n": "text"}, headers=keyed())
                (late if began_late else early).append(answer.status_code)
                if len(late) > 60:
                    return

    threads = [threading.Thread(target=write, args=(number,)) for number in range(len(cluster.nodes))]
    for thread in threads:
        thread.start()
    until(lambda: early.count(201) > 20, "writes before the schema")
    assert cluster.ask(cluster.nodes[1], "PUT", WHERE, json=SCHEMA).status_code == 200
    was_set.set()
    for thread in threads:
        thread.join(60)

    assert set(late) == {422}
    accepted = early.count(201)

    def is_told() -> bool:
        found = cluster.ask(cluster.nodes[2], "GET", WHERE).json()
        return bool(found["state"] == "violated" and found["violations"] == accepted)

    until(is_told, "old documents that violate the schema")


def test_a_node_that_has_slept_through_a_schema_does_not_let_it_be_violated(cluster: Cluster) -> None:
    sleeper, others = cluster.nodes[2], cluster.nodes[:2]
    for number in range(40):
        cluster.put_all(others[0], {urn(number, "slept"): {"n": number}})
    cluster.pause(sleeper)
    answers: list[httpx.Response] = []

    def write(number: int) -> None:
        answers.append(cluster.put(sleeper, urn(number, "slept"), {"n": "text"}))

    threads = [threading.Thread(target=write, args=(number,)) for number in range(20)]
    try:
        where = WHERE.replace("ruled", "slept")

        def is_set() -> bool:
            return cluster.ask(others[0], "PUT", where, json=SCHEMA, timeout_s=30).status_code == 200

        until(is_set, "a schema without the third node", 60)
        for thread in threads:
            thread.start()
        time.sleep(0.3)  # seconds in which the requests reach the sleeper's socket
    finally:
        process.send(sleeper, signal.SIGCONT)
    for thread in threads:
        thread.join(60)

    assert len(answers) == len(threads)
    assert {answer.status_code for answer in answers} <= {422, 503}
    cluster.whole()
    texts = [cluster.get(others[0], urn(number, "slept")).json()["n"] for number in range(20)]
    assert texts == list(range(20))
