"""docs/operate/history.md as a newcomer follows it, and the other paths of its commands, on a real node."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path

import pytest

import themis
from server.tests.process import Fleet, Node
from themis_server.cli.admin import parser
from tools import tree
from tools.waiting import wait_for

_BLOCK = re.compile(r"^```(bash|text)\n(.*?)^```$", re.MULTILINE | re.DOTALL)


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("history")) as fleet:
        yield fleet.start()
        fleet.check_logs()


@pytest.fixture
def history(node: Node, capsys: pytest.CaptureFixture[str]):
    def run(*arguments: str) -> tuple[int, str, str]:
        status = parser.main(["history", *arguments, "--url", node.endpoint])
        return status, *capsys.readouterr()

    return run


@pytest.mark.slow
def test_the_page_repairs_a_bad_update_and_keeps_six_edits(node: Node) -> None:
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    environment, output = os.environ | {"PATH": path, "THEMIS_URL": node.endpoint}, ""
    for language, text in _BLOCK.findall((tree.ROOT / "docs/operate/history.md").read_text()):
        if language == "text":
            assert " ".join(text.split()) in " ".join(output.split())
            continue
        ended = subprocess.run(["bash", "-ec", text], env=environment, capture_output=True, text=True, check=False)
        assert ended.returncode == 0, f"{text}\n{ended.stdout}\n{ended.stderr}"
        output = ended.stdout
        if dropped := re.search(r"history undo scratch (\w+)", output):
            environment["DROP"] = dropped[1]
        if "history list" in text and "ID" not in environment:
            (line,) = [line for line in output.splitlines() if "100 updated" in line]
            environment["ID"] = line.split()[0]
    with themis.connect(node.endpoint, namespace="kb") as db:
        found = {one["_key"]: (one["price"], one.get("title")) for one in db.query("FOR a IN articles RETURN a")}
    assert found == {f"a{n}": (65 if n == 6 else 10 * n, "Edited" if n < 6 else None) for n in range(1, 101)}


@pytest.mark.medium
def test_an_undo_asks_stops_at_conflicts_and_says_when_it_is_done_already(node: Node, history) -> None:
    with themis.connect(node.endpoint, namespace="asked") as db:
        db.query("FOR k IN ['a', 'b'] INSERT {_key: k, n: 1} INTO docs")
        bad = db.query("FOR d IN docs UPDATE d WITH {n: 0} IN docs").stats.write_id
        db.query("UPDATE 'b' WITH {n: 5} IN docs")
        for flags, problem in (([], "1 conflict would stop it"), (["--yes"], "it has 1 conflict")):
            status, output, error = history("undo", "asked", bad, *flags)
            assert (status, "docs/b" in output, problem in error) == (1, True, True), (output, error)
        status, _, error = history("undo", "asked", bad, "--skip-conflicts")
        assert (status, "docs/a: n 0 -> 1" in error, "confirm with --yes" in error) == (1, True, True), error
        assert db.query("FOR d IN docs SORT d._key RETURN d.n") == [0, 5]

        status, output, _ = history("undo", "asked", bad, "--skip-conflicts", "--yes")
        assert (status, db.query("FOR d IN docs SORT d._key RETURN d.n")) == (0, [1, 5])
        undo_id = output.split()[-1]
        for flags in ([], ["--yes"]):
            status, output, _ = history("undo", "asked", bad, *flags)
            assert (status, "docs/b" in output) == (1, True), output
        db.query("UPDATE 'b' WITH {n: 1} IN docs")
        for flags in ([], ["--yes"]):
            status, output, _ = history("undo", "asked", bad, *flags)
            assert (status, f"this write has been undone already, by {undo_id}" in output) == (0, True), output
        assert history("undo", "asked", undo_id, "--yes")[0] == 0
        assert db.query("FOR d IN docs SORT d._key RETURN d.n") == [0, 1]


@pytest.mark.medium
def test_a_revert_prints_its_point_and_leaves_other_tenants_alone(node: Node, history) -> None:
    def covering_time() -> str | None:
        status, output, _ = history("revert", "acme", "--to", now := str(datetime.now(UTC)), "--dry-run", "-o", "json")
        return now if status == 0 and not json.loads(output)["collections"] else None

    with themis.connect(node.endpoint, namespace="acme") as db, themis.connect(node.endpoint, namespace="b") as other:
        for one in (other, db):
            one.query("FOR t IN ['x', 'y'] INSERT {_key: t, tenant: t} INTO docs")
        then = wait_for(covering_time, "a restore point")
        for one in (other, db):
            one.query("FOR d IN docs REMOVE d IN docs")
        db.query("INSERT {} INTO younger")

        for flags in ([], ["--yes"]):
            _, output, _ = history("revert", "acme", "--to", then, "--where", "doc.tennant == 'x'", *flags)
            assert ("matched none of the 2 changed documents" in output, "differs" in output) == (True, False), output
        status, output, _ = history("revert", "acme", "--to", then, "--where", "doc.tenant == 'x'", "--yes")

        assert (status, output[:15], "younger did not exist" in output) == (0, "Restore point: ", True), output
        assert [one.query("FOR d IN docs RETURN d._key") for one in (db, other)] == [["x"], []]
        db.admin.truncate_collection("docs", purge=True)
        status, _, error = history("revert", "acme", "--to", then, "--yes")
        assert (status, "truncated" in error, "backup" in error) == (1, True, True), error
