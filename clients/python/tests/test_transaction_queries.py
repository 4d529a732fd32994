"""Queries in transactions against a real node: contention, concurrent and forgotten statements, and the shell."""

from __future__ import annotations

import asyncio
import json
import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from themis import AsyncThemisClient, ConfigurationError, DatabaseTransaction, QueryError, ThemisClient, TooLarge
from themis._core.flow import Flow
from themis._generated.models import TransactionHandle
from themis._transactions import requests as transaction_requests
from themis_cli.shell import batch
from themis_cli.shell.interactive import run_repl
from themis_cli.shell.session import Session

pytestmark = pytest.mark.medium

INSERT = "INSERT {_key: 'a'} INTO things"
KEYS = "FOR t IN things SORT t._key RETURN t._key"
FAIL = "RETURN FAIL('no')"


@pytest.fixture
def db(endpoint: str, namespace: str) -> Any:
    with ThemisClient(endpoint, namespace) as client:
        client.create_collection("things", "document")
        yield client


def run_async(db: ThemisClient, function: Any) -> Any:
    async def main() -> Any:
        async with AsyncThemisClient(db.endpoints, db.namespace) as client:
            return await client.run_transaction(function)

    return asyncio.run(main())


def test_six_clients_book_each_court_once(db: ThemisClient) -> None:
    def book(tx: DatabaseTransaction, court: int) -> None:
        if not tx.query("FOR t IN things FILTER t.court == @c RETURN 1", {"c": court}):
            tx.query("INSERT {court: @c} INTO things", {"c": court})

    with ThreadPoolExecutor(6) as threads:
        list(threads.map(lambda number: db.run_transaction(lambda tx: book(tx, number // 6)), range(24)))
    assert db.query("FOR t IN things SORT t.court RETURN t.court") == [0, 1, 2, 3]


def test_rows_of_several_pages_come_with_one_set_of_writes(db: ThemisClient) -> None:
    with db.with_options(batch_size=2).transaction() as tx:
        assert tx.query("FOR n IN 1..5 INSERT {n} INTO things RETURN n") == [1, 2, 3, 4, 5]
    assert len(db.query(KEYS)) == 5


def test_a_statement_that_passes_a_limit_adds_none_of_its_writes(db: ThemisClient, monkeypatch: Any) -> None:
    monkeypatch.setattr("themis._transactions.buffer.WRITES_MAX", 3)
    with db.transaction() as tx:
        tx.query(INSERT)
        with pytest.raises(TooLarge, match="4 writes"):
            tx.query("FOR n IN 1..3 INSERT {} INTO things")
    assert db.query(KEYS) == ["a"]


def test_statements_send_only_new_writes_until_the_node_loses_the_others(db: ThemisClient, monkeypatch: Any) -> None:
    perform, sent = transaction_requests.perform, []

    def counted(core: Any, call: Any) -> Any:
        sent.append(len(json.loads(call.body)["operations"]))
        return perform(core, call)

    monkeypatch.setattr(transaction_requests, "perform", counted)
    with db.transaction() as tx:
        for n in range(20):
            if n == 15:
                db.set_schema("things", {"required": ["n"]})
            tx.query("INSERT {n: @n} INTO things", {"n": n})
    assert sent == [*range(9), *[1] * 7, 15, *[1] * 4]
    assert db.query("FOR t IN things SORT t.n RETURN t.n") == list(range(20))


@pytest.mark.parametrize("is_async", [False, True])
def test_a_reservation_is_renewed_while_the_function_runs(db: ThemisClient, monkeypatch: Any, is_async: bool) -> None:
    renewed, attempts = threading.Semaphore(0), []

    def reserve(*arguments: Any) -> Flow[TransactionHandle]:
        handle = yield from transaction_requests.reserve(*arguments)
        return TransactionHandle(token=handle.token, renew_every_ms=1, renew_for_ms=60_000)

    def renew(*arguments: Any) -> Flow[bool]:
        if succeeded := (yield from transaction_requests.renew(*arguments)):
            renewed.release()
        return succeeded

    def work(keys: Any) -> None:
        attempts.append(keys)
        if len(attempts) == 1:
            db.query(INSERT)
        else:
            assert all(renewed.acquire(timeout=60) for _ in range(3))

    async def work_async(tx: Any) -> None:
        await asyncio.to_thread(work, await tx.query(KEYS))

    monkeypatch.setattr("themis._transactions.reruns._SLOW_S", 0)
    monkeypatch.setattr("themis._transactions.reruns.reserve", reserve)
    monkeypatch.setattr("themis._transactions.heartbeat.renew", renew)
    if is_async:
        run_async(db, work_async)
    else:
        db.run_transaction(lambda tx: work(tx.query(KEYS)))
    assert attempts == [[], ["a"]]


def test_concurrent_statements_run_in_order(db: ThemisClient) -> None:
    async def append(tx: Any) -> None:
        await asyncio.gather(
            tx.collection("things").insert({"_key": "a", "list": []}),
            *[tx.query("FOR t IN things UPDATE t WITH {list: PUSH(t.list, @n)} IN things", {"n": n}) for n in range(4)],
            tx.collection("things").patch("a", {"done": True}),
        )

    run_async(db, append)
    assert db.get("document", "things", "a") == {"list": [0, 1, 2, 3], "done": True}


@pytest.mark.parametrize(("start", "message"), [(id, "never awaited"), (asyncio.create_task, "still running")])
def test_a_statement_that_is_not_awaited_aborts(db: ThemisClient, start: Any, message: str) -> None:
    async def forget(tx: Any) -> None:
        await tx.query(INSERT)
        start(tx.query("INSERT {} INTO things"))

    with pytest.raises(ConfigurationError, match=message):
        run_async(db, forget)
    assert db.query(KEYS) == []


def test_a_failed_task_aborts_unless_its_error_was_seen(db: ThemisClient) -> None:
    async def ignore(tx: Any) -> None:
        await asyncio.wait([asyncio.create_task(tx.query(text)) for text in (FAIL, INSERT)])

    async def handle(tx: Any) -> None:
        await asyncio.gather(tx.query(FAIL), tx.query(INSERT), return_exceptions=True)

    with pytest.raises(QueryError):
        run_async(db, ignore)
    assert db.query(KEYS) == []
    run_async(db, handle)
    assert db.query(KEYS) == ["a"]


@pytest.mark.parametrize(
    ("script", "status", "said", "keys"),
    [
        (f"BEGIN; {INSERT}; {KEYS}; COMMIT", 0, '"a"', ["a"]),
        (f"begin transaction\n{INSERT};\n{KEYS};\nrollback\n", 0, '"a"', []),
        (f"BEGIN; {INSERT}", 1, "ended without COMMIT", []),
        (f"BEGIN; {INSERT}; {FAIL}; COMMIT", 1, "rolled back", []),
        (f"BEGIN READ ONLY; {INSERT}; COMMIT", 1, "read-only", []),
        (f"BEGIN; {INSERT}; BEGIN; COMMIT", 1, "already open", []),
        (f"begin script\nLET n = 41 // why\n; {INSERT}; RETURN n + 1; COMMIT", 0, "42", ["a"]),
        (f"BEGIN SCRIPT; {INSERT}; ASSERT(false, 'no'); COMMIT", 1, "^ line 2", []),
        (f"BEGIN SCRIPT; {INSERT}; ROLLBACK; RETURN 42", 0, "42", []),
        (f"BEGIN SCRIPT; {INSERT}", 1, "ended without COMMIT", []),
        (f".params n=1\nBEGIN SCRIPT; {INSERT}; LET a = @n;\n.params n=2\nRETURN @n; COMMIT", 1, "@n has changed", []),
        ("BEGIN; .namespace other", 1, "stays in its namespace", []),
        ("COMMIT", 1, "No transaction is open", []),
    ],
)
def test_a_script_writes_only_what_it_commits(
    db: Any, capsys: Any, script: str, status: int, said: str, keys: Any
) -> None:
    assert batch.run(Session(db, "jsonl", {}), script) == status
    assert said in "".join(capsys.readouterr())
    assert db.query(KEYS) == keys


class Typist:
    """Types lines and calls functions between them; `states` has what each prompt showed."""

    def __init__(self, db: ThemisClient, *inputs: Any) -> None:
        self.states: list[str] = []
        self._session, self._inputs = Session(db, "table", {}), iter(inputs)
        run_repl(self._session, self)

    def read(self) -> str:
        self.states.append(self._session.prompt.removeprefix(self._session.client.namespace).strip("()> "))
        for item in self._inputs:
            if isinstance(item, str):
                return item
            item()
        raise EOFError


def test_after_an_error_the_prompt_can_only_roll_back(db: ThemisClient, capsys: Any) -> None:
    typist = Typist(db, "BEGIN", INSERT, FAIL, KEYS, "COMMIT", "BEGIN READ ONLY")

    assert typist.states == ["", "transaction", "transaction", "failed", "failed", "", "read only"]
    assert capsys.readouterr().out.endswith("The open transaction was rolled back.\n")
    assert db.query(KEYS) == []


def test_a_conflict_at_the_prompt_ends_the_transaction(db: ThemisClient, capsys: Any) -> None:
    typist = Typist(db, "BEGIN", KEYS, lambda: db.put("document", "things", "b", {}), INSERT, "COMMIT")

    assert typist.states[-1] == ""
    assert "Run it again from BEGIN" in capsys.readouterr().out
    assert db.query(KEYS) == ["b"]
