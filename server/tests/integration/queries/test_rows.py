"""What is answered: rows, cursors, counts, warnings, errors."""

from __future__ import annotations

from server.tests.integration.queries.asking import ENDLESS, Asking
from server.tests.process import Fleet
from themis_server.cli.admin import main as admin
from tools.waiting import wait_for


def test_rows_come_with_what_the_query_took(shop: Asking) -> None:
    reply = shop.ask("FOR i IN items FILTER i.n < @below SORT i.n RETURN i.n", params={"below": 3})
    answer = reply.json()
    assert answer["results"] == [0, 1, 2]
    assert answer["extra"]["warnings"] == []
    assert answer["extra"]["stats"]["documents_scanned"] == 2500
    assert (reply.header("themis-session") or "").startswith("shard_001:")


def test_cursors_lead_through_all_rows_once(shop: Asking) -> None:
    answer = shop.ask("FOR i IN items SORT i.n RETURN i.n", batch_size=1000).json()
    rows, sizes = list(answer["results"]), [len(answer["results"])]
    while "cursor" in answer:
        answer = shop.next(answer["cursor"]).json()
        rows += answer["results"]
        sizes.append(len(answer["results"]))
    assert rows == list(range(2500))
    assert sizes == [1000, 1000, 500]


def test_as_many_rows_as_fit_one_answer_need_no_cursor(shop: Asking) -> None:
    assert len(shop.rows("FOR i IN 1..1000 RETURN i")) == 1000


def test_rows_are_not_held_back_by_those_that_take_long(shop: Asking) -> None:
    query = "FOR i IN 1..3 FILTER i < 3 || SLEEP(1) == 0 RETURN i"
    first = shop.ask(query, batch_size=2, options={"max_runtime_ms": 5000}).json()
    assert first["results"] == [1, 2]
    assert first["extra"]["stats"]["execution_time_s"] < 1
    last = shop.next(first["cursor"]).json()
    assert (last["results"], "cursor" in last) == ([], False)


def test_what_fails_later_takes_no_rows_away(shop: Asking) -> None:
    first = shop.ask("FOR i IN 1..3 RETURN i < 3 ? i : FAIL('enough')", batch_size=2).json()
    assert first["results"] == [1, 2]
    problem = shop.next(first["cursor"], expect="query_failed").json()
    assert problem["detail"] == shop.next(first["cursor"], expect="query_failed").json()["detail"]


def test_an_answer_that_got_lost_can_be_had_again(shop: Asking) -> None:
    first = shop.ask("FOR i IN 1..25 RETURN i", batch_size=10).json()
    second = shop.next(first["cursor"], after=10).json()
    assert second["results"] == list(range(11, 21))
    assert shop.next(first["cursor"], after=10).json() == second
    assert shop.next(first["cursor"]).json() == second
    last = shop.next(second["cursor"], after=20).json()
    assert last["results"] == [21, 22, 23, 24, 25]
    assert shop.next(second["cursor"], after=20).json() == last, "also when the query has ended"
    shop.next(second["cursor"], after=10, expect="invalid_body")


def test_a_cursor_may_ask_for_another_number_of_rows(shop: Asking) -> None:
    first = shop.ask("FOR i IN 1..25 RETURN i", batch_size=10).json()
    assert shop.next(first["cursor"], batch_size=2).json()["results"] == [11, 12]


def test_a_cursor_that_nobody_asks_ends(shop: Asking) -> None:
    answer = shop.ask("FOR i IN 1..25 RETURN i", batch_size=10, options={"idle_ttl_s": 1}).json()
    assert shop.state_of(answer["query_id"]) == "idle"
    wait_for(lambda: not shop.state_of(answer["query_id"]), "the end of the cursor")
    problem = shop.next(answer["cursor"], expect="cursor_not_found").json()
    assert problem["error_num"] == 1600


def test_a_cursor_that_is_closed_leads_nowhere(shop: Asking) -> None:
    answer = shop.ask("FOR i IN 1..25 RETURN i", batch_size=10).json()
    closed = [shop.client.call("queryClose", cursor=answer["cursor"], expect=200).json() for _ in range(2)]
    assert closed == [{"query_id": answer["query_id"], "stopped": stopped} for stopped in (True, False)]
    shop.next(answer["cursor"], expect="cursor_not_found")
    shop.next("nonsense", expect="cursor_not_found")


def test_rows_are_counted_if_that_is_asked(shop: Asking) -> None:
    answer = shop.ask("FOR i IN items LIMIT 20 RETURN i.n", batch_size=10, options={"count": True, "full_count": True})
    assert answer.json()["count"] == 20
    assert answer.json()["extra"]["stats"]["full_count"] == 2500
    assert len(shop.next(answer.json()["cursor"]).json()["results"]) == 10


def test_a_warning_goes_with_the_rows_or_ends_the_query(shop: Asking) -> None:
    assert shop.ask("RETURN 1 / 0").json()["extra"]["warnings"][0]["code"] == 1562
    problem = shop.ask("RETURN 1 / 0", options={"fail_on_warning": True}, expect="query_failed").json()
    assert problem["error_num"] == 1562


def test_errors_say_where_they_are(shop: Asking) -> None:
    problem = shop.ask("FOR i IN items\n  FILTER i.n = 1 RETURN i", expect="query_syntax").json()
    assert (problem["error_num"], problem["line"], problem["column"]) == (1501, 2, 14)
    problem = shop.ask("FOR i IN nothing RETURN i", expect="query_invalid").json()
    assert (problem["error_num"], problem["line"], problem["column"]) == (1203, 1, 10)
    assert shop.ask("RETURN @x", expect="query_invalid").json()["error_num"] == 1551


def test_a_text_has_a_limit(shop: Asking) -> None:
    problem = shop.ask(f"RETURN '{'x' * 65_536}'", expect="query_limit").json()
    assert problem["limit"] == 65_536


def test_parameters_keep_their_integers(shop: Asking) -> None:
    assert shop.rows("RETURN @n", params={"n": 2**63 - 1}) == [2**63 - 1]
    shop.ask("RETURN @n", params={"n": 2**70}, expect="integer_out_of_range")


def test_an_answer_ends_when_it_is_large(shop: Asking) -> None:
    query = "FOR i IN 1..30 RETURN REPEAT('x', 100000)"
    answer = shop.ask(query).json()
    rows = len(answer["results"])
    assert rows == 11, "the row that brings it to 1 MiB is the last"
    while "cursor" in answer:
        answer = shop.next(answer["cursor"]).json()
        rows += len(answer["results"])
    assert rows == 30


def test_a_plan_says_how_a_query_is_carried_out(shop: Asking) -> None:
    question = {"namespace": "shop", "query": "FOR i IN items FILTER i.n < 3 RETURN i.n"}
    plan = shop.client.call("queryExplain", question, expect=200).json()
    assert plan["collections"] == [{"name": "items", "access": "read"}]
    assert plan["steps"][0]["operation"] == "FOR"
    assert all("rows" not in step for step in plan["steps"])
    measured = shop.client.call("queryExplain", {**question, "options": {"profile": True}}, expect=200).json()
    assert measured["steps"][-1]["rows"] == 3


def test_a_profile_comes_with_the_rows(shop: Asking) -> None:
    extra = shop.ask("FOR i IN items LIMIT 5 RETURN i.n", options={"profile": True}).json()["extra"]
    assert extra["plan"]["steps"][-1]["rows"] == 5


def test_the_language_is_described(shop: Asking) -> None:
    language = shop.client.call("queryLanguage", expect=200).json()
    assert "FOR" in language["keywords"]
    (limit,) = [operation for operation in language["operations"] if operation["word"] == "LIMIT"]
    assert "LIMIT offset, count" in limit["syntax"]
    names = [function["name"] for function in language["functions"]]
    assert names == sorted(set(names))
    assert "ABS" in names


def test_a_slow_query_is_listed_although_it_was_stopped(shop: Asking) -> None:
    def listed(operation: str) -> list[tuple[str, bool]]:
        items = shop.client.call(operation, expect=200).json()["items"]
        return [(item["state"], item["running_s"] > 0.5) for item in items if item["query_id"] == "sleeper"]

    running = shop.in_background("RETURN SLEEP(60)", query_id="sleeper")
    wait_for(lambda: listed("queryRunning") == [("running", True)], "the query to be slow")
    assert shop.stop("sleeper")
    assert running.reply().code == "query_stopped"
    assert [state for state, _ in listed("querySlow")] == ["stopped"]


def test_slow_queries_are_listed_and_logged_without_values(shop: Asking) -> None:
    query = "FOR i IN 1..3 LET s = SLEEP(0.05) RETURN @secret"
    answer = shop.ask(query, params={"secret": "hunter2"}).json()
    slow = shop.client.call("querySlow", expect=200).json()
    (listed,) = [item for item in slow["items"] if item["query_id"] == answer["query_id"]]
    assert (listed["query"], listed["state"], listed["rows"]) == (query, "ended", 3)
    assert listed["running_s"] >= 0.15

    def is_logged() -> bool:
        logged = [event for event in shop.node.events() if event["event"] == "query.slow"]
        return answer["query_id"] in [event["query_id"] for event in logged]

    wait_for(is_logged, "the query in the log")
    assert "hunter2" not in shop.node.output()


def test_a_scan_that_timed_out_is_listed_with_the_command_for_its_index(shop: Asking, capsys) -> None:
    for n in (1, 2):
        query = f"FOR i IN items FILTER i.n == {n} RETURN SLEEP(60)"
        shop.ask(query, options={"max_runtime_ms": 100}, expect="query_limit")

    def lines() -> list[str]:
        assert admin(["slow-queries", "--endpoint", f"http://127.0.0.1:{shop.node.port}"]) == 0
        return capsys.readouterr().out.splitlines()

    wait_for(lambda: "  themis-admin index create shop items n" in lines(), "the suggestion")
    (row,) = [line for line in lines() if line.endswith("FOR i IN items FILTER i.n == ? RETURN SLEEP(?)")]
    assert row.split()[:2] == ["shop", "2"]
    assert "to contact fewer shards:" not in lines()  # one node has them all


def test_many_queries_at_once_are_all_answered(fleet: Fleet) -> None:
    room = {"limits.connections_per_address_max": 300, "limits.waiting_requests_max": 300}
    crowd = Asking(fleet.start(settings=room | {"query.running_max": 2}))
    crowd.fill("items", 100)
    waiting = [
        crowd.in_background("FOR i IN items FILTER i.n < @n RETURN i.n", params={"n": n % 50}) for n in range(200)
    ]
    for number, query in enumerate(waiting):
        reply = query.reply()
        assert reply.status == 200, reply
        assert len(reply.json()["results"]) == number % 50
    assert len(crowd.workers()) <= 4


def test_more_queries_than_may_wait_are_refused(fleet: Fleet) -> None:
    narrow = Asking(fleet.start(settings={"query.running_max": 1, "query.waiting_max": 0}))
    running = narrow.in_background(ENDLESS, query_id="long")
    wait_for(lambda: narrow.state_of("long") == "running", "the query to run")
    assert narrow.ask("RETURN 1", expect="too_many_requests").json()["retry_after_s"] == 1
    assert narrow.stop("long")
    assert running.reply().code == "query_stopped"


def test_more_cursors_than_may_be_open_are_refused(fleet: Fleet) -> None:
    narrow = Asking(fleet.start(settings={"query.cursors_max": 1}))
    cursor = narrow.ask("FOR i IN 1..2 RETURN i", batch_size=1).json()["cursor"]
    narrow.ask("FOR i IN 1..2 RETURN i", batch_size=1, expect="too_many_requests")
    assert narrow.rows("RETURN 1") == [1], "one that needs no cursor is answered"
    narrow.next(cursor)
    narrow.ask("FOR i IN 1..2 RETURN i", batch_size=1)


def test_the_metrics_count_queries(shop: Asking) -> None:
    cursor = shop.ask("FOR i IN 1..2 RETURN i", batch_size=1).json()["cursor"]
    shop.ask("RETURN", expect="query_syntax")
    metrics = shop.client.call("getMetrics", expect=200).body.decode()
    figures = dict(line.rsplit(" ", 1) for line in metrics.splitlines() if line.startswith("themis_quer"))
    assert float(figures['themis_queries{state="idle"}']) >= 1
    assert float(figures['themis_queries_total{end="failed"}']) >= 1
    assert float(figures["themis_query_workers"]) >= 1
    shop.next(cursor)
