"""The demo as a newcomer runs it: a real node, all of the data, once; then again, interrupted, and beside another."""

from __future__ import annotations

import contextlib
import json
import re
import shlex
import signal
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import httpx
import psycopg
import pytest

from tools import ports, tree
from tools.cluster.process import HOST, request, running_node
from tools.demo import NAMESPACE
from tools.demo.entities import TABLES, uuid5
from tools.demo.tests import aql_page
from tools.waiting import wait_for

_DEADLINE_S = 280.0
pytestmark = pytest.mark.timeout(300)


def command(data: Path, port: int, *flags: str) -> list[str]:
    return [str(tree.PYTHON), "-m", "tools.demo", "--data", str(data), "--port", str(port), *flags]


def run(data: Path, *flags: str, port: int | None = None) -> subprocess.CompletedProcess[str]:
    line = command(data, port if port is not None else ports.single(), *flags)
    return subprocess.run(line, cwd=tree.ROOT, capture_output=True, text=True, timeout=_DEADLINE_S, check=False)


def get(port: int, path: str) -> tuple[int, bytes]:
    return request("GET", f"http://{HOST}:{port}{path}")


@contextlib.contextmanager
def demo_running(data: Path, port: int, output: Path, *flags: str) -> Iterator[subprocess.Popen[bytes]]:
    with output.open("wb") as stream:
        process = subprocess.Popen(command(data, port, *flags), cwd=tree.ROOT, stdout=stream, stderr=subprocess.STDOUT)
    try:
        yield process
    finally:
        if process.poll() is None:
            process.send_signal(signal.SIGINT)
        process.wait(_DEADLINE_S)


@dataclass(frozen=True)
class Demo:
    """A demo that has run once, to its end."""

    data: Path
    output: str


@pytest.fixture(scope="module")
def loaded(tmp_path_factory: pytest.TempPathFactory) -> Demo:
    data = tmp_path_factory.mktemp("demo") / "data"
    answer = run(data, "--once")
    assert answer.returncode == 0, answer.stdout + answer.stderr
    return Demo(data, answer.stdout)


def test_everything_is_loaded_counted_and_read_back(loaded: Demo) -> None:
    for table in TABLES:
        assert re.search(rf"{table.collection} +{table.model} +{table.count:,} +{table.count:,} ", loaded.output)
    assert "BQN (896 flights), PSE (365 flights), SJU (5,819 flights), STT (522 flights)" in loaded.output
    assert "A sample was read back and matches the files" in loaded.output
    assert loaded.output.endswith("The node is stopped.\n")


def test_questions_are_answered(loaded: Demo) -> None:
    assert "Who flies to Los Angeles" in loaded.output
    assert re.search(r"UA +5823\n +AA +3582\n +VX +2580\n +DL +2501\n +B6 +1688\n", loaded.output)
    assert re.search(r"N328AA +1986 +255 +939101\n", loaded.output)
    assert re.search(r"11 +3 +1 +2\n", loaded.output)
    assert re.search(r"EGE +Skiing .*\n +JAC +Skiing .*\n +MTJ +Skiing ", loaded.output)
    for step in ("graph search over 224 edges", "ranked full-text search on about", "vector search on embedding"):
        assert step in loaded.output.partition("Its plan:")[2]
    assert "Warning" not in loaded.output


def test_a_second_run_changes_nothing(loaded: Demo) -> None:
    answer = run(loaded.data, "--once")

    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert "The data is already loaded" in answer.stdout
    assert re.search(r"all +367,687 +0 ", answer.stdout)


def test_what_it_says_to_try_works(loaded: Demo, tmp_path: Path) -> None:
    port, output = ports.single(), tmp_path / "output"
    with demo_running(loaded.data, port, output) as process:
        wait_for(
            lambda: "./themis shell" in output.read_text(encoding="utf-8") or process.poll() is not None,
            "the demo's invitation",
            _DEADLINE_S,
        )
        said = output.read_text(encoding="utf-8")
        assert process.poll() is None, said

        (url,) = [shlex.split(line)[-1] for line in said.splitlines() if line.strip().startswith("curl ")]
        assert request("GET", url)[0] == 200
        (psql,) = [shlex.split(line) for line in said.splitlines() if line.strip().startswith("psql ")]
        with psycopg.connect(host=psql[2], port=psql[4], dbname=psql[5]) as connection:
            assert dict(connection.execute(psql[7]).fetchall()) == {"EWR": 120835, "JFK": 111279, "LGA": 104662}
        (link,) = re.findall(r"^Console: (.*)$", said, re.MULTILINE)
        assert b"<title>ThemisDB</title>" in httpx.get(link, follow_redirects=True).raise_for_status().content
        assert json.loads(get(port, "/api/admin/status")[1])["shards"]["degraded"] == 0
        python = "\n".join(line.partition(">>> ")[2] for line in said.splitlines() if ">>> " in line)
        shown = subprocess.run([str(tree.PYTHON), "-c", _printing_the_last(python)], capture_output=True, text=True)
        assert shown.stdout == "['John F Kennedy Intl']\n", shown.stderr
        assert said.rstrip().endswith("./themis shell")
        readme = (tree.ROOT / "README.md").read_text(encoding="utf-8")
        answers = [
            _shown(shlex.split(line)) for line in re.findall(r"^    (\./themis shell -c .*)$", readme, re.MULTILINE)
        ]
        assert answers == [
            "",
            '{"guest": "Alice", "from": "John F Kennedy Intl"}\n',
            '{"guest": "Alice", "airport": "John F Kennedy Intl"}\n',
        ]

        process.send_signal(signal.SIGINT)
        assert process.wait(_DEADLINE_S) == 0
    assert "The node is stopped." in output.read_text(encoding="utf-8")


@pytest.mark.parametrize("page", aql_page.PAGES, ids=lambda page: str(page.stem))
def test_the_examples_of_pages_about_the_data_are_true(loaded: Demo, tmp_path: Path, page: Path) -> None:
    port, output = ports.single(), tmp_path / "output"
    with demo_running(loaded.data, port, output) as process:
        wait_for(
            lambda: "./themis shell" in output.read_text(encoding="utf-8") or process.poll() is not None,
            "the demo's invitation",
            _DEADLINE_S,
        )
        program = aql_page.program(page).replace("http://127.0.0.1:8080", f"http://{HOST}:{port}")
        shown = subprocess.run([str(tree.PYTHON), "-c", program], capture_output=True, text=True)
        assert shown.stdout.splitlines() == re.findall(r"print\(.*\)  # (.*)", program), shown.stderr
        for example in aql_page.examples(page):
            body = json.dumps({"query": example.query, "namespace": NAMESPACE}).encode()
            _, answer = request("POST", f"http://{HOST}:{port}/query/aql", body, timeout_s=_DEADLINE_S)
            assert json.loads(answer)["results"] == example.rows, example.query


def test_a_second_demo_beside_the_first_is_told_so(loaded: Demo, tmp_path: Path) -> None:
    port = ports.single()
    with running_node(loaded.data, port, tmp_path / "node.log"):
        on_its_port = run(tmp_path / "other", port=port)
        on_its_data = run(loaded.data)

    assert on_its_port.returncode == on_its_data.returncode == 1
    assert f"Port {port} is in use by a ThemisDB node" in on_its_port.stderr
    assert re.search(rf"The node failed to start: .*{re.escape(str(loaded.data))}", on_its_data.stderr, re.DOTALL)
    assert "Traceback" not in on_its_port.stderr + on_its_data.stderr


def test_airports_that_have_names_keep_them(loaded: Demo) -> None:
    answer = run(loaded.data, "--once", "--uuids")

    assert answer.returncode == 1
    assert "The airports have names already" in answer.stderr


def test_it_stops_quietly_when_nobody_reads_on(tmp_path: Path) -> None:
    port = ports.single()
    line = command(tmp_path / "data", port)
    with subprocess.Popen(line, cwd=tree.ROOT, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        assert process.stdout is not None
        assert process.stderr is not None
        process.stdout.readline()
        process.stdout.close()

        assert (process.stderr.read(), process.wait(_DEADLINE_S)) == (b"", 141)
    with pytest.raises(ConnectionError, match="refused"):
        get(port, "/health/ready")


def test_an_interrupted_load_stops_cleanly_and_is_completed_with_the_keys_that_it_began_with(tmp_path: Path) -> None:
    port, output = ports.single(), tmp_path / "output"
    with demo_running(tmp_path / "data", port, output, "--uuids") as process:

        def flights_are_coming() -> bool:
            with contextlib.suppress(ConnectionError):
                return get(port, "/namespaces/flights/collections/flights/count")[0] == 200
            return False

        wait_for(flights_are_coming, "the first flights", _DEADLINE_S, 0.02)
        assert get(port, f"/entity/urn:themis:document:flights:airports:{uuid5('airports/JFK')}")[0] == 200
        process.send_signal(signal.SIGINT)
        assert process.wait(_DEADLINE_S) == 130
    assert "Interrupted" in output.read_text(encoding="utf-8")

    answer = run(tmp_path / "data", "--once")

    assert answer.returncode == 0, answer.stdout + answer.stderr
    new = re.search(r"all +367,687 +([\d,]+) ", answer.stdout)
    assert new is not None
    assert 0 < int(new[1].replace(",", "")) < 367_687
    assert "have uuids and no names" in answer.stdout
    assert "graph search over 224 edges" in answer.stdout


def _shown(command: list[str]) -> str:
    done = subprocess.run(command, cwd=tree.ROOT, capture_output=True, text=True, timeout=_DEADLINE_S, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


def _printing_the_last(lines: str) -> str:
    *before, last = lines.splitlines()
    return "\n".join([*before, f"print({last})"])
