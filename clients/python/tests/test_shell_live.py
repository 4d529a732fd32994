"""`themis shell` against a real node, in interactive and batch mode."""

from __future__ import annotations

import importlib.util
import json
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from clients.python.tests.terminal import CTRL_C, CTRL_D, ENTER, TAB, Terminal
from themis import ThemisClient
from themis_cli.main import main
from tools import ports

pytestmark = [
    pytest.mark.skipif(importlib.util.find_spec("themis_server") is None, reason="themis-server is not installed"),
]

THEMIS = [sys.executable, "-c", "import sys; from themis_cli.main import main; sys.exit(main())"]
PROMPT = r"shop> ?$"
UP = "\x1b[A"
ENDLESS = "FOR i IN 1..1000000 FOR j IN 1..1000000 FILTER i + j < 0 RETURN i"


@pytest.fixture(scope="module")
def shop(endpoint: str) -> str:
    """A node with some users."""
    with ThemisClient([endpoint], namespace="shop") as client:
        people = [("ann", "Ann", 31), ("bob", "Bob", 24), ("cem", "سلام", 47), ("dot", "\x1b[31m=1+1\x07", 5)]
        for name, shown, age in people:
            client.put("document", "users", name, {"name": shown, "age": age, "address": {"city": "Bonn"}})
    return endpoint


@pytest.fixture
def prompt(shop: str, tmp_path: Path) -> Iterator[Terminal]:
    """A shell waiting at its prompt."""
    with shell(shop, tmp_path) as terminal:
        yield terminal


@contextmanager
def shell(url: str, home: Path, *flags: str, **environment: str) -> Iterator[Terminal]:
    line = [*THEMIS, "shell", "--url", url, "--namespace", "shop", *flags]
    with Terminal(line, environment={"XDG_STATE_HOME": str(home), **environment}) as terminal:
        terminal.wait_for(PROMPT)
        yield terminal


def running(url: str) -> list[str]:
    """The queries that the node still knows."""
    with ThemisClient([url]) as client:
        return [query.query for query in client.running_queries().items]


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, "it did not become so in time"
        time.sleep(0.02)


def run_shell(url: str, *flags: str, text: str = "") -> subprocess.CompletedProcess[str]:
    line = [*THEMIS, "shell", "--url", url, "--namespace", "shop", *flags]
    return subprocess.run(line, input=text, capture_output=True, text=True, timeout=60, check=False)


# Batch mode


def test_it_shows_placement_scope_and_routing(shop: str) -> None:
    with ThemisClient([shop], namespace="tenant") as client:
        shard = client.create_namespace("tenant", placement="colocated").shard
        client.create_collection("tickets", "document")
        client.create_index("tickets", ["owner"])
        script = ".namespace tenant\n.namespace\n.indexes\n.explain FOR t IN tickets RETURN t"
        output = run_shell(shop, text=script).stdout
        client.drop_namespace("tenant", force=True)

    rows = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
    assert {"namespace": "tenant", "in use": True, "placement": "colocated", "shard": shard} in rows
    assert (rows[-1]["index"], rows[-1]["scope"]) == ("owner", "local")
    assert "namespace-local" in output.replace("_", "-")


def test_programs_get_a_json_text_a_row(shop: str) -> None:
    answer = run_shell(shop, "-c", "FOR u IN users SORT u.age LIMIT 2 RETURN {name: u.name, age: u.age}")

    assert [json.loads(line) for line in answer.stdout.splitlines()] == [
        {"name": "\x1b[31m=1+1\x07", "age": 5},
        {"name": "Bob", "age": 24},
    ]
    assert (answer.returncode, answer.stderr) == (0, "")


def test_a_file_has_queries_and_commands_with_their_values(shop: str) -> None:
    text = """
        // Who is older?
        .params age=30
        FOR u IN users
          FILTER u.age > @age

          SORT u.age RETURN u._key;
        RETURN ";"; .quit
        RETURN "never"
    """
    answer = run_shell(shop, text=text)

    assert answer.stdout == '"ann"\n"cem"\n";"\n'
    assert answer.returncode == 0


def test_values_come_from_the_command_line_and_never_into_the_text(shop: str) -> None:
    answer = run_shell(shop, "--param", 'name="x\\" || true"', "--param", "@n=[1]", "-c", "RETURN [@name, @n]")

    assert json.loads(answer.stdout) == ['x" || true', [1]]
    assert run_shell(shop, "--param", "name=x", "-c", "RETURN 1").returncode == 2


def test_the_first_failure_ends_a_file_with_a_status(shop: str) -> None:
    answer = run_shell(shop, text='RETURN 1;\nRETURN\n  "a" +;\nRETURN 3')

    assert answer.stdout == "1\n"
    assert re.search(r'^  +"a" \+\n +\^ line 2$', answer.stderr, re.MULTILINE)
    assert answer.returncode == 1


def test_a_warning_is_no_failure_and_no_row(shop: str) -> None:
    answer = run_shell(shop, "-c", "RETURN 1 / 0")

    assert (answer.stdout, answer.returncode) == ("null\n", 0)
    assert answer.stderr == "Warning: division by zero (AQL 1562)\n"


def test_json_is_one_array_for_each_query(shop: str) -> None:
    answer = run_shell(shop, "--format", "json", "-c", "FOR i IN 1..3 RETURN i")
    assert json.loads(answer.stdout) == [1, 2, 3]
    assert json.loads(run_shell(shop, "--format", "json", "-c", "FOR i IN [] RETURN i").stdout) == []


def test_a_dead_server_is_a_failure_that_names_it() -> None:
    unused_port = ports.single()
    answer = run_shell(f"http://127.0.0.1:{unused_port}", "-c", "RETURN 1")

    assert answer.returncode == 1
    assert answer.stderr.startswith(f"Cannot connect to http://127.0.0.1:{unused_port} (Connection refused).")


def test_what_is_no_utf8_is_rejected_and_a_plain_locale_is_none_of_it(shop: str) -> None:
    plain = {**os.environ, "LC_ALL": "C", "PYTHONUTF8": "0", "PYTHONCOERCECLOCALE": "0", "PYTHONIOENCODING": ""}
    line = [*THEMIS, "shell", "--url", shop, "-c"]
    understood = subprocess.run([*line, 'RETURN "ä👍"'], env=plain, capture_output=True, timeout=60, check=True)
    assert json.loads(understood.stdout.decode("unicode_escape")) == "ä👍"
    refused = subprocess.run([*line, b'RETURN "\xff"'], capture_output=True, timeout=60, check=False)
    assert refused.returncode == 1
    assert refused.stderr.startswith(b"The input is not valid UTF-8")


@pytest.mark.skipif(not Path("/dev/full").exists(), reason="this system has no full device")
def test_a_full_disk_is_a_failure(shop: str) -> None:
    with Path("/dev/full").open("wb") as full:
        line = [*THEMIS, "shell", "--url", shop, "-c", "FOR i IN 1..100000 RETURN i"]
        done = subprocess.run(line, stdout=full, stderr=subprocess.PIPE, text=True, timeout=60, check=False)
    assert done.returncode == 1
    assert done.stderr == "themis: [Errno 28] No space left on device\n"


def test_a_reader_that_goes_away_ends_the_query_quietly(shop: str) -> None:
    line = [*THEMIS, "shell", "--url", shop, "-c", "FOR i IN 1..10000000 RETURN i"]
    with subprocess.Popen(line, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        assert process.stdout is not None
        assert process.stderr is not None
        assert process.stdout.readline() == b"1\n"
        process.stdout.close()
        assert process.stderr.read() == b""
        assert process.wait(60) == 0
    wait_until(lambda: not running(shop))


def test_an_interrupted_program_stops_its_query(shop: str) -> None:
    line = [*THEMIS, "shell", "--url", shop, "-c", ENDLESS]
    with subprocess.Popen(line, stderr=subprocess.PIPE) as process:
        wait_until(lambda: bool(running(shop)))
        process.send_signal(signal.SIGINT)
        assert process.wait(60) == 130
    assert not running(shop)


def test_one_query_for_a_person_is_displayed_as_at_the_prompt(shop: str) -> None:
    line = [*THEMIS, "shell", "--url", shop, "--namespace", "shop", "-c", "FOR i IN 1..2 RETURN {i}"]
    with Terminal(line) as terminal:
        assert "i\n-\n1\n2\n" in terminal.wait_for(r"^2 rows, \d+ ms$")


# Interactive mode


def test_a_query_runs_when_it_is_complete(prompt: Terminal) -> None:
    prompt.type("FOR u IN users" + ENTER)
    prompt.type("SORT u.age DESC LIMIT 2" + ENTER)
    prompt.type("RETURN {who: u._key, age: u.age}" + ENTER)

    shown = prompt.wait_for(r"^2 rows, \d+ ms$")

    assert "who  age\n---  ---\ncem   47\nann   31\n" in shown


def test_a_change_of_data_waits_for_its_return(prompt: Terminal, shop: str) -> None:
    prompt.type('INSERT {_key: "eve"} INTO users' + ENTER)
    prompt.type("RETURN NEW._key" + ENTER)
    prompt.wait_for(r"^eve\n1 row, 1 written")

    prompt.type('REMOVE "eve" IN users' + ENTER + ENTER)
    prompt.wait_for(r"^1 written")


def test_ctrl_c_stops_the_query_at_the_server_and_not_the_shell(prompt: Terminal, shop: str) -> None:
    prompt.type(ENDLESS + ENTER)
    wait_until(lambda: bool(running(shop)))
    prompt.type(CTRL_C)
    prompt.wait_for("^Stopped.$")

    assert not running(shop)
    prompt.wait_for(PROMPT)
    prompt.type("RETURN 6 * 7" + ENTER)
    prompt.wait_for("^42$")


def test_ctrl_c_fails_the_open_transaction(prompt: Terminal, shop: str) -> None:
    prompt.type("BEGIN" + ENTER)
    prompt.wait_for(r"shop \(transaction\)> ?$")
    prompt.type(ENDLESS + ENTER)
    wait_until(lambda: bool(running(shop)))
    prompt.type(CTRL_C)
    prompt.wait_for(r"shop \(failed\)> ?$")

    assert not running(shop)
    prompt.type("ROLLBACK" + ENTER)
    prompt.wait_for("^Rolled back.$")


def test_large_results_come_a_screenful_at_a_time(prompt: Terminal, shop: str) -> None:
    prompt.type("FOR i IN 1..100000000 RETURN i" + ENTER)
    first = prompt.wait_for(r"^20 rows so far, .* Press Enter for more.$")
    assert first.endswith("\n19\n20\n" + first.splitlines()[-1])
    prompt.wait_for(PROMPT)
    prompt.type(ENTER)
    assert "\n21\n22\n" in prompt.wait_for(r"^40 rows so far")

    prompt.wait_for(PROMPT)
    prompt.type("RETURN 0" + ENTER)  # what nobody reads any more is let go
    prompt.wait_for(r"^1 row,")
    assert not running(shop)


def test_an_error_shows_the_position_and_ends_nothing(prompt: Terminal) -> None:
    prompt.type("FOR u IN usres RETURN u" + ENTER)
    shown = prompt.wait_for(r"^ +\^$")
    assert "did you mean users?" in shown
    assert shown.endswith("\n  FOR u IN usres RETURN u\n           ^")

    prompt.wait_for(PROMPT)
    prompt.type(".hlep" + ENTER)
    prompt.wait_for("^Unknown command .hlep; did you mean .help[?]$")


def test_control_characters_of_others_never_reach_the_terminal(prompt: Terminal) -> None:
    for command in ("", ".json", ".table"):
        prompt.type(command + ENTER)
        prompt.wait_for(PROMPT)
        prompt.type('FOR u IN users FILTER u._key == "dot" RETURN u.name' + ENTER)
        assert "\\u001b[31m=1+1\\u0007" in prompt.wait_for(r"^1 row,")
        prompt.wait_for(PROMPT)
    assert "\x1b[31m=" not in prompt.raw
    assert "\x07" not in prompt.raw


def test_tab_completes_collections_and_attributes(prompt: Terminal) -> None:
    prompt.type("FOR u IN us")
    prompt.wait_for("document")
    prompt.type(TAB + " RETURN u.address.ci")
    prompt.wait_for("string")
    prompt.type(TAB + ENTER + ENTER)
    prompt.wait_for(r"^Bonn\nBonn\nBonn\nBonn\n4 rows")


def test_help_explains_the_words_of_the_server(prompt: Terminal) -> None:
    prompt.type(".help SORT" + ENTER)
    prompt.wait_for(r"^SORT expression \[ASC \| DESC\], \.\.\.$")
    prompt.type(".help concat" + ENTER)
    prompt.wait_for(r"^CONCAT\(value, values\.\.\.\)$")


def test_the_commands_of_the_server(prompt: Terminal) -> None:
    prompt.type(".collections" + ENTER)
    prompt.wait_for(r"^users +document +4$")
    prompt.type(".namespace elsewhere" + ENTER)
    prompt.wait_for(r"elsewhere> ?$")
    prompt.type(".stop nothing" + ENTER)
    prompt.wait_for("^No running query has this ID.$")


def test_what_a_command_lists_is_shown_whole(shop: str, tmp_path: Path) -> None:
    params = [f"--param=p{i}={i}" for i in range(40)]
    with shell(shop, tmp_path, *params) as prompt:
        prompt.type(".params" + ENTER)
        shown = prompt.wait_for(r"^@p39 +39$")
    assert "@p0  " in shown


def test_what_was_typed_is_there_the_next_time_but_for_secrets(shop: str, tmp_path: Path) -> None:
    with shell(shop, tmp_path) as prompt:
        prompt.type("RETURN 11 * 11" + ENTER)
        prompt.wait_for("^121$")
        prompt.type('RETURN LENGTH("password: hunter2")' + ENTER)
        prompt.wait_for("^17$")
        prompt.type('.params p="hunter3"' + ENTER)
        prompt.wait_for(PROMPT)
        prompt.type(CTRL_D)
        assert prompt.process.wait(60) == 0
    (kept,) = [path for path in tmp_path.rglob("*") if path.is_file()]
    assert kept.read_text() == '"RETURN 11 * 11"\n'
    assert kept.stat().st_mode & 0o077 == 0

    with shell(shop, tmp_path) as prompt:
        prompt.type(UP + ENTER)
        prompt.wait_for("^121$")


def test_without_prompt_toolkit_there_is_a_plain_prompt(shop: str, tmp_path: Path) -> None:
    hidden = tmp_path / "hidden"
    hidden.mkdir()
    (hidden / "prompt_toolkit.py").write_text("raise ImportError")
    with shell(shop, tmp_path, PYTHONPATH=str(hidden)) as prompt:
        assert "pip install 'themis-python[shell]'" in prompt.raw
        prompt.type("FOR u IN users\nFILTER u.age == 24\nRETURN u._key\n")
        prompt.wait_for(r"^bob$")
        prompt.type("quit\n")
        assert prompt.process.wait(60) == 0


def test_a_wide_document_is_transposed(prompt: Terminal) -> None:
    prompt.type("RETURN MERGE(FOR i IN 10..29 RETURN {[CONCAT('attribute', i)]: i})" + ENTER)
    assert "\nattribute10  10\nattribute11  11\n" in prompt.wait_for(r"^1 row,")


@pytest.mark.parametrize("form", ["table", "json", "jsonl", "csv"])
def test_a_long_number_keeps_its_digits(form: str, shop: str, capsys: pytest.CaptureFixture[str]) -> None:
    long = "0.12345678901234567890123"
    assert (
        main(
            [
                "shell",
                "--url",
                shop,
                "--namespace",
                "shop",
                "--format",
                form,
                "--param",
                f"n={long}",
                "-c",
                "RETURN {n: @n}",
            ]
        )
        == 0
    )
    assert long in capsys.readouterr().out


def test_a_select_runs_as_sql_but_not_in_a_transaction(shop: str) -> None:
    text = "-- who's oldest\nSELECT name FROM users WHERE age < $most ORDER BY age DESC LIMIT 1;"
    done = run_shell(shop, "--param", "most=40", text=f"{text} RETURN 1; BEGIN; FROM users")
    assert (done.returncode, done.stdout) == (1, '{"name": "Ann"}\n1\n')
    assert "SQL cannot run in a transaction" in done.stderr
