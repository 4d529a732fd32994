"""Queries that run away, are stopped, or lose their process; and what is left of them: nothing."""

from __future__ import annotations

import json
import os
import signal
import time
from collections.abc import Iterable

import pytest

from server.tests.conformance import operations
from server.tests.integration.queries.asking import ENDLESS, NAMESPACE, Asking, is_there, wait_until_gone
from server.tests.process import Fleet
from server.tests.rawhttp import RawConnection, request
from tools.waiting import wait_for


def test_a_query_is_stopped_by_the_id_that_its_caller_gave(shop: Asking) -> None:
    running = shop.in_background(ENDLESS, query_id="mine")
    wait_for(lambda: shop.state_of("mine") == "running", "the query to run")
    assert shop.stop("mine")
    reply = running.reply()
    assert reply.code == "query_stopped"
    assert reply.json()["error_num"] == 1500
    assert not shop.stop("mine")


@pytest.mark.parametrize("query", [ENDLESS, "RETURN SLEEP(60)"])
def test_a_query_ends_when_its_time_is_up(shop: Asking, query: str) -> None:
    problem = shop.ask(query, options={"max_runtime_ms": 300}, expect="query_limit").json()
    assert (problem["limit"], problem["error_num"]) == (300, 1500)
    assert "max_runtime_ms" in problem["detail"]


def test_the_pauses_of_a_cursor_do_not_count(shop: Asking) -> None:
    answer = shop.ask("FOR i IN 1..4 RETURN i", batch_size=1, options={"max_runtime_ms": 2500}).json()
    for row in (2, 3, 4):
        time.sleep(0.9)  # longer together than the query may work
        answer = shop.next(answer["cursor"]).json()
        assert answer["results"] == [row]


@pytest.mark.parametrize(
    "query",
    [
        "RETURN LENGTH(FOR i IN 1..100000000 RETURN CONCAT('a long text to fill memory with: ', i))",
        "RETURN LENGTH(REVERSE(1..9000000))",
    ],
)
def test_a_query_ends_when_it_has_taken_its_memory(shop: Asking, query: str) -> None:
    limit = 64 << 20
    problem = shop.ask(query, options={"memory_limit": limit}, expect="query_limit").json()
    assert (problem["limit"], problem["error_num"]) == (limit, 32)
    assert "memory_limit" in problem["detail"]
    shop.work()


@pytest.mark.parametrize("mib", [16, 17, 18])
def test_a_library_that_crashes_when_it_is_refused_memory_ends_the_query_at_its_limit(shop: Asking, mib: int) -> None:
    texts = json.dumps(["x" * 400] * 200)
    query = "RETURN (FOR i IN 1..1000000 RETURN JSON_PARSE(CONCAT('[', i, ',', @texts, ']')))"

    reply = shop.ask(query, params={"texts": texts}, options={"memory_limit": mib << 20}, expect="query_limit")

    assert reply.json()["limit"] == mib << 20
    shop.work()


def test_all_queries_together_have_a_limit_of_memory(fleet: Fleet) -> None:
    small = Asking(fleet.start(settings={"query.memory_total_bytes_max": 48 << 20, "query.memory_bytes_max": 40 << 20}))
    query = "LET kept = (FOR i IN 1..100000000 RETURN i) RETURN LENGTH(kept)"
    problem = small.ask(query, options={"memory_limit": 1 << 32}, expect="query_limit").json()
    assert problem["limit"] == 48 << 20
    assert "memory_total_bytes_max" in problem["detail"]


def test_a_query_whose_client_has_gone_ends(shop: Asking) -> None:
    operation = operations()["queryAql"]
    body = b'{"query": "%s", "query_id": "left", "namespace": "%s"}' % (ENDLESS.encode(), NAMESPACE.encode())
    with RawConnection(shop.node.port) as connection:
        connection.send(request(operation.method, operation.path, body))
        wait_for(lambda: shop.state_of("left") == "running", "the query to run")
    wait_for(lambda: not shop.state_of("left"), "the end of the query")


def test_a_query_says_when_its_process_was_killed(shop: Asking) -> None:
    shop.work()
    other = shop.in_background("RETURN SLEEP(60)", query_id="other")
    running = shop.in_background(ENDLESS, query_id="shot")
    wait_for(lambda: shop.state_of("shot") == shop.state_of("other") == "running", "both queries to run")
    wait_for(lambda: len(shop.workers()) >= 2, "both to have a process")
    busy = _busy(shop.workers())
    os.kill(busy, signal.SIGKILL)
    reply = running.reply()
    assert reply.code == "not_ready", "it had written nothing, so it may be asked again"
    shop.work()
    assert busy not in shop.workers()
    assert shop.stop("other")
    assert other.reply().code == "query_stopped", "it was not disturbed until then"


def _busy(pids: Iterable[int]) -> int:
    """Return the process that works, once it has done so for a fifth of a second: others have their moments, too."""

    def ticks(pid: int) -> int:
        with open(f"/proc/{pid}/stat") as stat:
            return int(stat.read().rsplit(") ", 1)[1].split()[11])

    first = {pid: ticks(pid) for pid in pids}
    return wait_for(lambda: next((pid for pid in first if ticks(pid) - first[pid] >= 20), 0), "a worker to work")


def test_a_fork_server_that_was_killed_is_replaced(shop: Asking) -> None:
    shop.work()
    running = shop.in_background(ENDLESS, query_id="orphan")
    wait_for(lambda: shop.state_of("orphan") == "running", "the query to run")
    fork_server, workers = shop.fork_server(), shop.workers()
    os.kill(fork_server, signal.SIGKILL)
    assert running.reply().code == "not_ready"
    wait_until_gone(workers)
    shop.work()
    assert shop.fork_server() != fork_server


def test_nothing_outlives_a_node_that_was_killed(fleet: Fleet) -> None:
    node = fleet.start()
    asking = Asking(node)
    asking.ask("FOR i IN 1..2 RETURN i", batch_size=1)
    asking.work()
    operation = operations()["queryAql"]
    with RawConnection(node.port) as connection:
        body = b'{"query": "%s", "query_id": "x"}' % ENDLESS.encode()
        connection.send(request(operation.method, operation.path, body))
        wait_for(lambda: asking.state_of("x") == "running", "the query to run")
        processes = [asking.fork_server(), *asking.workers()]
        assert len(processes) >= 3
        os.kill(node.pid, signal.SIGKILL)  # this process alone, not its group
        wait_until_gone(processes)


def test_a_node_stops_with_open_cursors_and_running_queries(fleet: Fleet) -> None:
    node = fleet.start(settings={"limits.drain_timeout_s": 2})
    asking = Asking(node)
    asking.ask("FOR i IN 1..2 RETURN i", batch_size=1)
    running = asking.in_background(ENDLESS, query_id="x")
    wait_for(lambda: asking.state_of("x") == "running", "the query to run")
    processes = [asking.fork_server(), *asking.workers()]
    assert node.stop() == 0
    assert running.reply().code == "query_stopped"
    assert not any(is_there(pid) for pid in processes)


def test_workers_have_none_of_the_files_of_their_node(shop: Asking) -> None:
    shop.work()
    data = f"{shop.node.data}/"
    for pid in [shop.fork_server(), *shop.workers()]:
        files = [os.readlink(f"/proc/{pid}/fd/{name}") for name in os.listdir(f"/proc/{pid}/fd")]
        assert not [file for file in files if file.startswith(data)]
        assert len([file for file in files if file.startswith("socket:")]) <= 3, files
