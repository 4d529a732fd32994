"""Queries that change data, and what others see of it meanwhile."""

from __future__ import annotations

import threading

from server.tests.integration.queries.asking import NAMESPACE, Asking
from server.tests.process import Fleet
from tools.waiting import wait_for


def test_what_a_query_writes_is_there_when_it_answers(shop: Asking) -> None:
    shop.fill("written", 1)
    made = shop.rows("FOR i IN 1..2000 INSERT {i, kind: 'new'} INTO written RETURN NEW._key", batch_size=2000)
    assert len(set(made)) == 2000
    assert shop.rows("FOR w IN written FILTER w.kind == 'new' COLLECT WITH COUNT INTO n RETURN n") == [2000]
    reply = shop.ask("FOR w IN written FILTER w.kind == 'new' REMOVE w IN written")
    assert reply.json()["extra"]["stats"]["writes_executed"] == 2000
    assert shop.rows("RETURN LENGTH(written)") == [1]


def test_a_write_leaves_a_session_that_reads_it(shop: Asking) -> None:
    shop.fill("sessions", 1)
    reply = shop.ask("INSERT {_key: 'alice'} INTO sessions")
    session = reply.header("themis-session")
    assert session
    read = shop.client.call(
        "getByKey",
        namespace=NAMESPACE,
        collection="sessions",
        key="alice",
        query="consistency=eventual",
        headers={"Themis-Session": session},
    )
    assert read.status == 200


def test_a_key_that_exists_is_a_conflict(shop: Asking) -> None:
    shop.fill("unique", 1)
    shop.ask("INSERT {_key: 'a'} INTO unique")
    problem = shop.ask("INSERT {_key: 'a'} INTO unique", expect="query_conflict").json()
    assert problem["error_num"] == 1210


def test_documents_are_checked_as_those_of_clients_are(shop: Asking) -> None:
    shop.fill("checked", 1)
    deep = "[" * 70 + "]" * 70
    shop.ask(f"INSERT {{deep: {deep}}} INTO checked", expect="json_too_deep")
    assert shop.rows("RETURN LENGTH(checked)") == [1]


def test_all_scans_of_a_query_see_one_state(shop: Asking) -> None:
    shop.fill("pairs", 1)
    stop = threading.Event()

    def write() -> None:
        while not stop.is_set():
            shop.ask("FOR p IN pairs UPDATE p WITH {round: (p.round || 0) + 1} IN pairs")

    writer = threading.Thread(target=write)
    writer.start()
    try:
        for _ in range(50):
            rounds = "(FOR p IN pairs RETURN p.round)"
            ((first, second),) = shop.rows(f"LET a = {rounds} LET s = SLEEP(0.01) LET b = {rounds} RETURN [a, b]")
            assert first == second
    finally:
        stop.set()
        writer.join()


def test_a_query_sees_what_was_acknowledged_before_it(fleet: Fleet) -> None:
    """Also while tables are written to files and merged all the time."""
    busy = Asking(fleet.start(settings={"storage.write_buffer_bytes": 1 << 20}))
    busy.fill("steps", 1)
    stop = threading.Event()

    def write() -> None:
        while not stop.is_set():
            busy.ask("FOR i IN 1..500 INSERT {text: REPEAT('x', 500)} INTO noise")

    busy.fill("noise", 1)
    writer = threading.Thread(target=write)
    writer.start()
    try:
        for step in range(1, 101):
            busy.ask("INSERT {step: @step} INTO steps", params={"step": step})
            seen = busy.rows("FOR s IN steps FILTER s.step != null SORT s.step RETURN s.step")
            assert seen == list(range(1, step + 1))
    finally:
        stop.set()
        writer.join()
    wait_for(lambda: not busy.running(), "the last query to end")
