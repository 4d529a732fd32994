"""The contract of unit/jobs for the kinds that need real processes, through `themis-admin jobs`."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import httpx
import pytest

from server.tests.encryption import need_extension
from server.tests.process import Fleet, Node
from server.tests.unit.repair.tables import flip
from server.tests.uploads import sent
from themis import ThemisClient
from themis_server.cli.admin import backup, main
from themis_server.security.master_keys import create_key_file
from tools.waiting import wait_for

pytestmark = pytest.mark.usefixtures("backup_key")

ROWS = 12_000
FILE = b"n\n" + b"\n".join(b"%d" % n for n in range(ROWS))
Jobs = Callable[..., Any]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("jobs")) as fleet:
        yield fleet.start()
        fleet.check_logs()


@pytest.fixture
def db(node: Node) -> Iterator[ThemisClient]:
    with ThemisClient([node.endpoint]) as client:
        yield client


@pytest.fixture
def jobs(node: Node, capsys: pytest.CaptureFixture[str]) -> Jobs:
    def run(*arguments: str, code: int = 0, form: str = "json") -> Any:
        capsys.readouterr()
        status = main(["jobs", *arguments, "--endpoint", node.endpoint, "-o", form])
        out, err = capsys.readouterr()
        assert status == code, err
        return json.loads(out) if out and form == "json" else out or err

    return run


def _newest(db: ThemisClient, kind: str) -> str:
    return next(job.job_id for job in db.list_jobs() if job.kind == kind)


def _count(db: ThemisClient, collection: str) -> int:
    (count,) = db.query(f"RETURN LENGTH({collection})")
    return int(count)


def _paused_import(db: ThemisClient, collection: str) -> tuple[str, str]:
    """Return the ids of an import and its job, which is paused while the child starts, and so after one batch."""
    db.start_import(upload := sent(db, FILE), collection)
    job = db.pause_job(_newest(db, "import")).job_id
    wait_for(lambda: db.get_job(job).done, "the first batch")
    return upload, job


def test_a_paused_conversion_shows_in_the_status_and_the_metrics(node: Node, jobs: Jobs) -> None:
    with ThemisClient([node.endpoint], namespace="frozen") as db:

        def reported() -> tuple[bool, bool]:
            sample = 'themis_paused_jobs_blocking_writes{kind="conversion"} 1'
            return job in " ".join(db.admin_status().findings), sample in httpx.get(f"{node.endpoint}/metrics").text

        db.collection("rows").put_many({f"r{n}": {"n": n} for n in range(500)})
        db.create_index("rows", ["n"], unique=True, wait=True)  # so that the conversion outlasts two requests
        db.set_placement("frozen", "colocated")
        job = db.pause_job(_newest(db, "conversion")).job_id
        wait_for(lambda: reported() == (True, True), "the reports")
        jobs("cancel", job)
        wait_for(lambda: db.get_job(job).state == "canceled" and reported() == (False, False), "their end")


def test_a_restore_that_is_interrupted_by_hand_waits_for_the_next_command(
    node: Node, db: ThemisClient, jobs: Jobs, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def interrupt(client: Any, path: str, body: bytes) -> Any:
        if "/chunks" in path:
            raise KeyboardInterrupt
        return send(client, path, body)

    send, where = backup._send, [str(tmp_path), "--endpoint", node.endpoint]
    db.query("INSERT {} INTO kept")
    assert main(["backup", "create", *where]) == 0
    assert jobs("wait", _newest(db, "backup"))["done"] >= 1
    restore = ["backup", "restore", *where, "--collection", "default/kept", "--as", "copy"]
    with monkeypatch.context() as patch:
        patch.setattr(backup, "_send", interrupt)
        assert main(restore) == 130

    job = _newest(db, "restore")
    assert jobs(form="table").splitlines()[1].split()[:4] == [job, "restore", "-", "paused"]
    assert 'themis_jobs{kind="restore",state="paused"} 1' in httpx.get(f"{node.endpoint}/metrics").text
    assert "timed out" in jobs("wait", job, "--timeout", "0", code=1)
    assert main(restore) == 0
    assert (jobs("wait", job)["state"], _count(db, "copy")) == ("done", 1)


def test_the_command_of_a_canceled_restore_does_not_advise_resuming_it(
    node: Node, db: ThemisClient, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def cancel(client: Any, path: str, body: bytes) -> Any:
        if "/chunks" in path:
            db.cancel_job(_newest(db, "restore"))
        return send(client, path, body)

    send, where = backup._send, [str(tmp_path), "--endpoint", node.endpoint]
    db.query("INSERT {} INTO unwanted")
    assert main(["backup", "create", *where]) == 0
    monkeypatch.setattr(backup, "_send", cancel)

    assert main(["backup", "restore", *where, "--collection", "default/unwanted", "--as", "never"]) == 1
    advice = capsys.readouterr().err
    assert ("was canceled" in advice, "resume" in advice) == (True, False)


@pytest.mark.slow
def test_a_paused_import_waits_and_is_resumed_or_canceled(db: ThemisClient, jobs: Jobs) -> None:
    _, first = _paused_import(db, "resumed")
    jobs("resume", first)
    assert (jobs("wait", first)["done"], _count(db, "resumed")) == (ROWS, ROWS)

    upload, second = _paused_import(db, "canceled")
    assert db.get_import(upload, max_wait_ms=1000).state == "loading"
    jobs("cancel", second)
    job = jobs("wait", second, code=1)
    assert (job["state"], db.get_import(upload).state) == ("canceled", "cancelled")
    assert f"at least {job['done']:,} rows" in job["error"]
    assert job["done"] <= _count(db, "canceled") < ROWS


@pytest.mark.slow
def test_an_import_fails_when_its_collection_is_renamed_or_its_namespace_dropped(node: Node, jobs: Jobs) -> None:
    with ThemisClient([node.endpoint], namespace="brief") as db:
        _, job = _paused_import(db, "before")
        db.rename_collection("before", "after")
        jobs("resume", job)
        assert jobs("wait", job, code=1)["state"] == "failed"

        _, job = _paused_import(db, "rows")
        db.drop_namespace("brief", force=True)
        assert "namespace was dropped" in jobs("wait", job, code=1)["error"]


def test_the_job_of_a_query_has_neither_its_text_nor_its_message(db: ThemisClient, jobs: Jobs) -> None:
    job = db.start_query("RETURN FAIL('s3cret')").query_id

    assert "query_failed without any write" in jobs("wait", job, code=1)["error"]
    assert "s3cret" in str(db.query_status(job).error)
    assert "s3cret" not in str(jobs())
    assert "there is no job" in jobs("wait", "absent", code=1)


@pytest.mark.parametrize(("rows", "in_batches"), [(3, False), (10_100, False), (10_100, True)])
def test_a_failed_query_warns_only_of_writes_that_stay(
    db: ThemisClient, jobs: Jobs, rows: int, in_batches: bool
) -> None:
    name = f"failing{rows}{in_batches}"
    db.put("document", name, "first", {})
    query = f"FOR n IN 1..{rows} INSERT {{_key: n < {rows} ? TO_STRING(n) : 'first'}} INTO {name}"

    error = jobs("wait", db.with_options(in_batches=in_batches).start_query(query).query_id, code=1)["error"]

    assert ("not rolled back" in error) == (db.query(f"RETURN LENGTH({name})") != [1]) == in_batches


@pytest.mark.slow
@pytest.mark.parametrize("end", [Node.kill, Node.stop])
def test_imports_and_queries_fail_with_their_node_and_say_what_they_wrote(
    node: Node, db: ThemisClient, jobs: Jobs, end: Callable[[Node], object]
) -> None:
    _, load = _paused_import(db, end.__name__)
    report = db.start_query("RETURN SLEEP(60)").query_id
    query = db.start_query("INSERT {slept: SLEEP(60)} INTO naps").query_id
    end(node)
    node.start()

    # A node that stops cleanly records that the query had not written yet.
    harmless, unknown = ([report], [load, query]) if end is Node.kill else ([report, query], [load])
    for job in harmless:
        assert "stopped without any write" in jobs("wait", job, code=1)["error"]
        assert "rolled back" not in str(db.query_status(job).error)
    for job in unknown:
        ended = jobs("wait", job, code=1)
        assert ended["state"] == "failed"
        assert f"stopped after at least {ended['done']:,} {ended['unit']}" in ended["error"]


def _state_after(db: ThemisClient, job: str) -> str:
    wait_for(lambda: db.get_job(job).ended_at, "the end of the job")
    return db.get_job(job).state


@pytest.mark.slow
def test_a_paused_key_rotation_stays_paused_after_a_kill(fleet: Fleet, tmp_path: Path) -> None:
    need_extension()
    create_key_file(key := tmp_path / "master.key")
    node = fleet.start(settings={"encryption.key_file": key, "encryption.rotation_bytes_per_s": 1024})
    assert main(["encryption", "rotate", "data-key", "--endpoint", node.endpoint]) == 0
    with ThemisClient([node.endpoint]) as db:
        job = _newest(db, "key_rotation")
        assert db.pause_job(job).actions == ["resume"]
    node.kill()
    del node.settings["encryption.rotation_bytes_per_s"]
    retired = ["encryption", "status", "--wait", "--timeout", "1", "--endpoint", node.start().endpoint]

    with ThemisClient([node.endpoint]) as db:
        assert (main(retired), db.get_job(job).state) == (1, "paused")
        assert main(["jobs", "cancel", job, "--endpoint", node.endpoint]) == 1
        db.resume_job(job)
        assert (_state_after(db, job), main(retired)) == ("done", 0)


@pytest.mark.slow
def test_a_blocked_repair_says_why_survives_a_kill_and_ends_after_a_drop(fleet: Fleet) -> None:
    node = fleet.node(settings={"storage.scrub_interval_s": 1, "shards.count": 1})
    node.expected_errors = {"storage.damaged", "task.failed"}
    with ThemisClient([node.start().endpoint]) as db:
        db.query("FOR n IN 1..900 INSERT {text: CONCAT(SHA512(n), SHA512(-n))} INTO things")
    node.stop()
    table = max((node.data / "data").glob("*.sst"), key=lambda path: path.stat().st_size)
    flip(table, table.stat().st_size // 2)

    for is_last in (False, True):
        with ThemisClient([node.start().endpoint]) as db:
            (job,) = wait_for(lambda: [one for one in db.list_jobs() if one.error], "the obstacle")
            assert (job.kind, job.state, job.actions) == ("repair", "running", ["pause"])
            assert "no other replica" in str(job.error)
            if is_last:
                db.drop_collection("things")
                assert _state_after(db, job.job_id) == "done"
        node.kill()
