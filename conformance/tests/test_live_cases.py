"""Live cases: failure detection, choice of subject, and server startup."""

from __future__ import annotations

import asyncio
import stat
import sys
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from conformance.tests.suites import Outcome, Suite, case
from conformance.tests.test_scripted_operations import Background
from themis_conformance.live import launcher
from themis_conformance.plan import Action, CannedResponse, FaultMatch, FaultPlan, ServerPlan

PEOPLE = {"documents": {"people": {"alice": {"age": 31}, "bob": {"age": 25}}}}
AGES = {"query": "FOR p IN people SORT p.age RETURN p.age"}
THIRDS = {"query": "FOR i IN 1..2 RETURN i / 3"}
TYPO = {"query": "FOR p IN people\n  FLITER p.age RETURN p"}
PARTS = {"query": "FOR i IN 1..5 RETURN i", "options": {"batch_size": 2}}
INSERT = {"query": "INSERT {n: 1} INTO people"}


@pytest.fixture(scope="module")
def server() -> Iterator[str]:
    """A real server, started by the runner's launcher."""
    program = launcher.installed_server()
    assert program is not None
    loop, over, urls = asyncio.new_event_loop(), asyncio.Event(), list[str]()
    ready = threading.Event()

    async def run() -> None:
        async with launcher.started(program) as url:
            urls.append(url)
            ready.set()
            await over.wait()

    thread = threading.Thread(target=loop.run_until_complete, args=(run(),))
    thread.start()
    assert ready.wait(90)
    yield urls[0]
    loop.call_soon_threadsafe(over.set)
    thread.join(60)
    loop.close()


def run_live(suite: Suite, server: str, one: dict[str, Any], adapter: str = "", *more: str) -> Outcome:
    suite.write(case(**{**PEOPLE, **one}), layer="live")
    return suite.run("--server", server, "--adapters-only", "--mode", "sync", *more, adapter=adapter)


# (passing step, failing step, expected message)
EXPECTATIONS: dict[str, tuple[dict[str, Any], dict[str, Any], str]] = {
    "rows in order": (
        {**AGES, "rows": [25, 31]},
        {**AGES, "rows": [31, 25]},
        "steps[0].value.rows[0] is 25; expected 31",
    ),
    "rows in any order": (
        {**AGES, "rows": {"$$any_order": [31, 25]}},
        {**AGES, "rows": {"$$any_order": [31, 26]}},
        "steps[0].value.rows has no element for 26",
    ),
    "a row too many": (
        {**AGES, "rows": [25, 31]},
        {**AGES, "rows": [25]},
        "steps[0].value.rows has 2 elements; expected 1",
    ),
    "a null in a row": (
        {"query": "RETURN {a: null}", "rows": [{"a": None}]},
        {"query": "RETURN {a: null}", "rows": [{}]},
        "steps[0].value.rows[0].a is null; expected no such member",
    ),
    "an approximate number": (
        {**THIRDS, "rows": [{"$$near": {"value": 0.333, "within": 0.001}}, {"$$near": 0.66666666666}]},
        {**THIRDS, "rows": [{"$$near": 0.333}, {"$$near": 0.66666666666}]},
        "expected a number near 0.333",
    ),
    "an error position": (
        {**TYPO, "error": {"type": "Api", "code": "query_syntax", "error_num": 1501, "line": 2, "column": 3}},
        {**TYPO, "error": {"type": "Api", "code": "query_syntax", "error_num": 1501, "line": 1, "column": 3}},
        "steps[0].error.line is 2; expected 1",
    ),
    "no warnings": (
        {"query": "RETURN 1 / 0", "rows": [None], "warnings": [{"code": 1562, "message": {"$$type": "text"}}]},
        {"query": "RETURN 1 / 0", "rows": [None]},
        "steps[0].value.warnings has 1 elements; expected 0",
    ),
    "statistics": (
        {**INSERT, "rows": [], "stats": {"writes_executed": 1}},
        {**INSERT, "rows": [], "stats": {"writes_executed": 2}},
        "steps[0].value.stats.writes_executed is 1; expected 2",
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("what", EXPECTATIONS)
def test_an_expectation_that_is_broken_fails_the_case(suite: Suite, server: str, what: str) -> None:
    good, bad, message = EXPECTATIONS[what]
    assert run_live(suite, server, {"steps": [good]}).status == 0
    outcome = run_live(suite, server, {"steps": [bad]})
    assert (outcome.status, message in outcome.complaints()) == (1, True), outcome.complaints()


def fault(operation: str, **members: Any) -> dict[str, Any]:
    return {"faults": [{"match": {"operation": operation}, "do": {"close": "after_commit"}, **members}]}


# SDK defect -> (a case that a correct SDK passes, expected message)
DEFECTS: dict[str, tuple[dict[str, Any], str]] = {
    "reorders": ({"steps": [{**AGES, "rows": [25, 31]}]}, "rows[0] is 31; expected 25"),
    "doubles": ({"steps": [{**AGES, "rows": [25, 31]}]}, "rows has 3 elements; expected 2"),
    "repeats-writes": (
        {
            **fault("queryAql"),
            "steps": [{**INSERT, "error": {"kind": "transport"}}],
            "wire": {"count": {"queryAql": 1}},
        },
        "expected the error",
    ),
    "repeats-nothing": (
        {**fault("queryAql"), "steps": [{**AGES, "rows": [25, 31]}], "wire": {"count": {"queryAql": 2}}},
        "expected the value",
    ),
    "skips-a-part": (
        {
            **fault("queryNext"),
            "steps": [{"stream": "it", **PARTS}, {"drain": "it", "value": {"rows": [1, 2, 3, 4, 5]}}],
        },
        "steps[1]",
    ),
}


@pytest.mark.parametrize("defect", DEFECTS)
def test_an_sdk_defect_is_detected(suite: Suite, server: str, defect: str) -> None:
    one, message = DEFECTS[defect]
    correct = run_live(suite, server, one)
    assert correct.status == 0, correct.complaints()
    outcome = run_live(suite, server, one, defect)
    assert (outcome.status, message in outcome.complaints()) == (1, True), outcome.complaints()


def test_a_fault_that_never_happens_fails_the_case(suite: Suite, server: str) -> None:
    outcome = run_live(suite, server, {**fault("queryNext"), "steps": [{**AGES, "rows": [25, 31]}]})
    assert "faults[0] was never triggered" in outcome.complaints()


def test_a_failure_includes_the_wire_log(suite: Suite, server: str) -> None:
    context = run_live(suite, server, {**fault("queryAql"), "steps": [{**AGES, "rows": []}]}).context()
    assert "wire: node 0: POST /query/aql -> 200, but closed without an answer" in context


def test_a_server_runs_only_cases_that_work_over_plain_http(suite: Suite, server: str) -> None:
    rows = {**AGES, "rows": [25, 31]}
    suite.write(
        case(name="of-both", **PEOPLE, steps=[rows]),
        case(name="of-sdks", **PEOPLE, steps=[rows], judges="sdk"),
        case(name="with-a-look-at-the-wire", **PEOPLE, steps=[rows], wire={"count": 1}),
        case(name="with-a-client", **PEOPLE, steps=[rows], client={"max_retries": 0}),
        case(name="of-servers", **PEOPLE, steps=[{**AGES, "rows": [31, 25]}], judges="server"),
        layer="live",
    )
    outcome = suite.run("--server", server, "--mode", "sync", adapter="")
    assert {one["subject"] + " " + one["case"]: one["status"] for one in outcome.results} == {
        "double live/suite/of-both": "passed",
        "double live/suite/of-sdks": "passed",
        "double live/suite/with-a-look-at-the-wire": "passed",
        "double live/suite/with-a-client": "passed",
        "server live/suite/of-both": "passed",
        "server live/suite/of-servers": "failed",
    }
    assert "steps[0].value.rows[0] is 25; expected 31" in outcome.complaints()


def test_a_malformed_response_fails_only_the_case(suite: Suite) -> None:
    suite.write(case(steps=[{"query": "RETURN 1", "rows": [1]}]), layer="live")
    nonsense = FaultPlan(FaultMatch(), Action(answer=CannedResponse(200, json=[], has_json=True)), skip=1, times=None)
    with Background(ServerPlan(faults=(nonsense,))) as cluster:
        outcome = suite.run("--server", cluster.urls[0])
    assert outcome.statuses() == {"live/suite/it": "failed"}
    assert "malformed response" in outcome.complaints()


def test_a_server_case_has_a_time_limit(suite: Suite, server: str) -> None:
    suite.write(case(steps=[{"query": "RETURN SLEEP(20)", "rows": [None]}], limit_ms=500), layer="live")
    assert "timed out after 0.5 s" in suite.run("--server", server).complaints()


def test_a_server_is_started_by_default(suite: Suite) -> None:
    suite.write(case(**PEOPLE, steps=[{**AGES, "rows": [25, 31]}]), layer="live")
    outcome = suite.run("--mode", "sync", adapter="")
    assert outcome.statuses() == {"live/suite/it sync": "passed"}, outcome.complaints()


def test_a_server_starts_although_another_socket_takes_the_port_first(
    suite: Suite, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    program = tmp_path / "themis-server"
    program.write_text(
        f"#!{sys.executable}\n"
        "import os, socket, sys\n"
        "taken = socket.create_server(('127.0.0.1', int(sys.argv[sys.argv.index('--port') + 1])))\n"
        "taken.set_inheritable(True)\n"
        f"os.execv({launcher.installed_server()!r}, sys.argv)\n"
    )
    program.chmod(program.stat().st_mode | stat.S_IXUSR)
    monkeypatch.setattr("themis_conformance.cli.installed_server", lambda: str(program))
    suite.write(case(**PEOPLE, steps=[{**AGES, "rows": [25, 31]}]), layer="live")
    outcome = suite.run("--mode", "sync", adapter="")
    assert outcome.statuses() == {"live/suite/it sync": "passed"}, outcome.complaints()


def test_without_a_server_the_cases_are_skipped_and_counted(suite: Suite, capsys: pytest.CaptureFixture[str]) -> None:
    suite.write(case(**PEOPLE, steps=[{**AGES, "rows": []}]), layer="live")
    assert suite.run("--no-server", adapter="").statuses() == {"live/suite/it": "skipped"}
    assert "double: 0 passed, 0 failed, 1 skipped" in capsys.readouterr().out


def test_no_server_is_started_if_no_case_needs_one(suite: Suite, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("themis_conformance.cli.installed_server", lambda: "/no/such/program")
    suite.write(case(**PEOPLE, steps=[{**AGES, "rows": []}]), layer="live")
    assert suite.run(adapter="few-features").statuses() == {"live/suite/it": "skipped"}


def test_a_server_that_does_not_start_ends_the_run(
    suite: Suite, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    program = tmp_path / "themis-server"
    program.write_text(f"#!{sys.executable}\nraise SystemExit('the disk is full')\n")
    program.chmod(program.stat().st_mode | stat.S_IXUSR)
    monkeypatch.setattr("themis_conformance.cli.installed_server", lambda: str(program))
    suite.write(case(**PEOPLE, steps=[{**AGES, "rows": []}]), layer="live")
    assert suite.run(adapter="").status == 2
    stderr = capsys.readouterr().err
    assert "exited with status 1" in stderr
    assert "the disk is full" in stderr
