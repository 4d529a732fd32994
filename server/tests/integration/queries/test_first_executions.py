"""Concurrent first executions of a statement share one preparation, and leave the workers alone."""

from __future__ import annotations

import http.client
import json

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking

pytestmark = pytest.mark.core

CALLERS = 300


@pytest.fixture(scope="module")
def node(fleet):
    # The time slice is long, so that the counts hold however slow the machine is. A tenant gets only part of the queue.
    room = {"limits.connections_per_address_max": 3 * CALLERS, "limits.waiting_requests_max": 2 * CALLERS}
    node = Asking(fleet.start(settings=room | {"query.inline_max_s": 1}))
    node.ask(f"FOR n IN 0..{CALLERS} INSERT {{n, word: CONCAT('w', n), at: [n, 1]}} INTO notes")
    node.client.call("createIndex", {"fields": ["n"]}, at={"namespace": NAMESPACE, "collection": "notes"})
    node.wait_for_intents()
    return node


def send_together(node, text_of):
    """Caller n must get the row n. Return how many did not run inline."""
    before = node.answered_by_node()
    connections = [http.client.HTTPConnection("127.0.0.1", node.node.port, timeout=120) for _ in range(CALLERS)]
    try:
        for n, connection in enumerate(connections):
            body = json.dumps({"namespace": NAMESPACE, "query": text_of(n), "params": {"n": n}})
            connection.request("POST", "/query/aql", body.encode(), {"Content-Type": "application/json"})
        answers = [json.load(connection.getresponse()) for connection in connections]
    finally:
        for connection in connections:
            connection.close()
    assert [answer.get("results", answer) for answer in answers] == [[n] for n in range(CALLERS)]
    return CALLERS - (node.answered_by_node() - before)


@pytest.mark.parametrize(
    "text",
    [
        "FOR d IN notes FILTER d.n == @n RETURN d.n",
        "FOR d IN notes FILTER d.n == @n && d.word != 'no#' RETURN d.n",
        "FOR d IN notes SEARCH ANALYZER(d.word == CONCAT('w', @n), 'text_en') RETURN d.n",
        "FOR d IN notes SORT L2_DISTANCE(d.at, [@n, 1]) LIMIT 1 RETURN d.n",
        "FOR d IN notes FILTER d.n == @n UPDATE d WITH {seen: true} IN notes RETURN NEW.n",
        "INSERT {n: @n} INTO not_yet_created RETURN NEW.n",
    ],
)
def test_at_most_two_first_executions_use_a_worker(node, text):
    assert send_together(node, lambda n: text.replace("#", str(n))) <= 2


def test_each_of_many_new_statements_uses_a_worker_at_most_once(node):
    assert send_together(node, lambda n: f"FOR d IN notes FILTER d.n == @n && !d.a{n % 50} RETURN d.n") <= 50


def test_reads_that_wait_for_nothing_fit_any_quota_of_concurrent_queries(node):
    text = "LET quota = 1 RETURN @n"
    node.rows(text, params={"n": 0})
    node.client.call("setQuota", {"concurrent_queries": 1}, at={"namespace": NAMESPACE}, expect=200)
    try:
        assert send_together(node, lambda _: text) == 0
    finally:
        node.client.call("clearQuota", at={"namespace": NAMESPACE}, expect=200)


def test_without_prefork_new_statements_run_inline_until_one_needs_a_worker(fleet):
    node = Asking(fleet.start(settings={"query.prefork": False, "query.inline_max_s": 60}))

    assert (node.rows("RETURN 1 + 1"), node.rows("FOR n IN 1..2 RETURN -n")) == ([2], [-1, -2])
    assert node.answered_by_node() == 2

    node.work()
    assert node.rows("RETURN [3]") == [[3]]
    assert node.answered_by_node() == 2
