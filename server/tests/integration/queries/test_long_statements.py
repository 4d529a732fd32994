"""Write queries that outlast the default limits, and detached queries."""

from __future__ import annotations

from datetime import UTC, datetime
from decimal import Decimal
from typing import Any

import pytest

import themis
from server.tests.integration.queries.asking import ENDLESS, NAMESPACE, Asking
from server.tests.process import Fleet
from themis._core.options import DefaultTimeout
from themis_cli.shell.dot_commands import execute_command
from themis_cli.shell.session import Session
from tools.waiting import wait_for


def _connect(shop: Asking, **options: Any) -> themis.ThemisClient:
    return themis.ThemisClient([f"http://127.0.0.1:{shop.node.port}"], namespace=NAMESPACE, **options)


def _outcome(db: themis.ThemisClient, query_id: str) -> Any:
    wait_for(lambda: db.query_status(query_id).state not in ("waiting", "running"), "the end of the query", 120)
    return db.query_status(query_id)


def test_a_detached_query_keeps_its_rows_and_is_started_once_per_key(shop: Asking) -> None:
    text = "FOR i IN 1..@n INSERT {} INTO once RETURN [i, REPEAT('x', 50)]"
    with _connect(shop) as db:
        (query_id,) = {db.start_query(text, params={"n": 2100}, idempotency_key="a").query_id for _ in range(2)}
        status = _outcome(db, query_id)
        assert (status.state, status.writes_executed, status.rows) == ("succeeded", 2100, 2100)
        assert db.query_rows(query_id) == [[number, "x" * 50] for number in range(1, 2101)]
        assert db.query("RETURN LENGTH(once)") == [2100]
        with pytest.raises(themis.ApiError, match="has started another query"):
            db.start_query("RETURN 1", idempotency_key="a")


def test_a_detached_query_encodes_its_parameters_like_any_query(shop: Asking) -> None:
    params = {"values": [datetime(2026, 1, 1, tzinfo=UTC), Decimal("1.50")]}
    with _connect(shop) as db:
        query_id = db.start_query("RETURN @values", params=params).query_id
        assert _outcome(db, query_id).state == "succeeded"
        assert db.query_rows(query_id) == db.query("RETURN @values", params)
        with pytest.raises(themis.EncodingError):
            db.start_query("RETURN @x", params={"x": float("nan")})


def test_a_detached_query_ends_at_an_explicit_limit_or_when_it_is_stopped(shop: Asking) -> None:
    with _connect(shop) as db:
        assert _outcome(db, db.with_options(max_runtime_ms=1).start_query(ENDLESS).query_id).error.code == "query_limit"
        shell = Session(db, "table", {})
        query_id = str(execute_command(shell, f".detach {ENDLESS};")).split()[1].rstrip(";")
        assert execute_command(shell, f".stop {query_id}") == "Stopped."
        assert _outcome(db, query_id).state == "stopped"
        assert query_id in str(execute_command(shell, ".status"))
        with pytest.raises(themis.ApiError, match="its state is stopped"):
            execute_command(shell, f".result {query_id}")


@pytest.mark.slow
def test_a_shutdown_records_that_it_stopped_a_detached_query(fleet: Fleet) -> None:
    shop = Asking(fleet.start(name="restarted"))
    with _connect(shop) as db:
        query_id = db.start_query("RETURN SLEEP(60)").query_id
    assert shop.node.stop() == 0
    shop.node.start()
    with _connect(shop) as db:
        assert db.query_status(query_id).state == "stopped"


@pytest.mark.slow
def test_only_explicit_limits_end_a_write_that_makes_progress(fleet: Fleet) -> None:
    shop = Asking(fleet.start(name="short", settings={"query.runtime_max_s": 4}))
    shop.fill("mails", 3000)
    text = "FOR m IN mails FILTER SLEEP(0.002) || m.n % 10 == 3 REMOVE m IN mails"
    shop.ask(text, options={"max_runtime_ms": 2000}, expect="query_limit")
    with _connect(shop, timeout=DefaultTimeout(4)) as db:
        with pytest.raises(themis.TimeoutError):
            db.with_options(timeout=1).query(text)
        assert db.query(text).stats.writes_executed == 300
