"""The benchmark `features` covers the SDKs and the commands, and accepts only right answers."""

from __future__ import annotations

import re

import pytest

import themis
from benchmarks import rounds
from benchmarks.bench import Bench
from benchmarks.features import scenario, systems
from benchmarks.features.calls import COMMAND, Call, WrongAnswerError, matches
from benchmarks.features.data import ORDERS
from benchmarks.features.systems import Cost
from benchmarks.features.tasks import TASKS
from benchmarks.features.trial import COMMANDS, PYTHON, SDKS, Task, Trial
from themis_cli import main
from tools import tree

SIZE = 200
NO_REQUEST = "sends no request"
EXEMPT = {
    **dict.fromkeys(("name", "namespace", "collection", "with_options", "session_token", "merge_session"), NO_REQUEST),
    "acting_as": NO_REQUEST,
    "close": NO_REQUEST,
    "admin": "not a feature of a collection; the scenario `capacity` times its costly operations",
    "client": "the layer below, which all timed calls pass through",
    "get_entity": "the request of `get`",
    "insert_and_get": "the request of `insert`",
    "transaction_without_result": "the requests of `transaction`",
    **dict.fromkeys(("truncate", "rename"), "calls `admin`"),
    "undo": "a job, which the scenario `history` times",
    "sql_stream": "the requests of `sql`",
    "get_entity_if_none_match": "the request of `get`",
    "mcp": "a server for assistants, whose tools make calls that are timed",
}


def public_methods(sdk, class_name):
    if sdk == PYTHON:
        return {name for name in dir(getattr(themis, class_name)) if not name.startswith("_")}
    if sdk == "Java":
        text = (tree.JAVA / f"src/main/java/dev/themisdb/client/{class_name}.java").read_text()
        names = re.findall(r"^  public [^(=]*?(\w+)\(", text, re.MULTILINE)
    else:
        files = ["database"] if class_name == "Database" else ["document_collection", "document_operations"]
        text = "".join((tree.JAVASCRIPT / f"src/api/{file}.ts").read_text() for file in files)
        bodies = "".join(re.findall(r"^export class .*?^}", text, re.MULTILINE | re.DOTALL))
        names = set(re.findall(r"^  (?:async \*?|get )?(\w+)[(<]", bodies, re.MULTILINE)) - {"constructor"}
    return {re.sub("[A-Z]", lambda capital: f"_{capital[0].lower()}", name) for name in names}


@pytest.fixture(scope="module")
def timed(tmp_path_factory):
    """The calls that each client is timed with."""
    calls = {client: [] for client in (*SDKS, COMMANDS)}
    for task in TASKS:
        found = []
        task.run(Trial(SIZE, 1, 1, tmp_path_factory.mktemp("task"), lambda _call: None, found.extend, set()))
        for client in task.clients:
            calls[client] += found
    return calls


@pytest.mark.medium
@pytest.mark.parametrize("class_name", ["Database", "DocumentCollection"])
@pytest.mark.parametrize("sdk", SDKS)
def test_every_public_method_is_timed_or_exempt(timed, sdk, class_name):
    methods = {call.method for call in timed[sdk] if (call.collection is None) == (class_name == "Database")}

    assert public_methods(sdk, class_name) - EXEMPT.keys() == methods, "add a task to benchmarks/features/tasks"


@pytest.mark.medium
def test_every_method_that_only_a_transaction_has_is_timed(timed):
    steps = {step.method for call in timed[PYTHON] for step in call.args if isinstance(step, Call)}

    assert (
        public_methods(PYTHON, "TransactionDocumentCollection") - public_methods(PYTHON, "DocumentCollection") <= steps
    )


@pytest.mark.medium
def test_every_command_is_timed_or_exempt(timed):
    assert main._COMMANDS.keys() - EXEMPT.keys() == {call.args[0] for call in timed[COMMANDS] if call.method == COMMAND}


def test_every_exemption_names_a_method_or_command():
    methods = [public_methods(sdk, name) for sdk in SDKS for name in ("Database", "DocumentCollection")]

    assert EXEMPT.keys() <= set(main._COMMANDS).union(*methods)


@pytest.mark.parametrize(
    "answer",
    [None, [], [{"a": 1}], [{"a": 1, "b": [0.31]}], [{"a": 2, "b": [0.3]}], [{"a": 1, "b": [0.3]}] * 2],
)
def test_an_answer_may_differ_only_by_further_attributes_and_rounding(answer):
    expected = [{"a": 1, "b": [0.3]}]

    assert matches(expected, [{"a": 1, "b": [0.1 + 0.2], "_rev": "7"}])
    assert not matches(expected, answer)


def test_a_gap_counts_the_client_as_well_as_the_server():
    costs = {PYTHON: [Cost(1, 5)], "Java": [Cost(1, 1)], "MongoDB": [Cost(1, 2)]}

    assert scenario.Outcome(TASKS[0], SIZE, costs).gap == 2


@pytest.fixture(scope="module")
def system(tmp_path_factory):
    scratch = tmp_path_factory.mktemp("features")
    with systems.themisdb(Bench(rounds.QUICK, scratch, scratch, 0, 0)) as running:
        yield running


@pytest.mark.slow
@pytest.mark.timeout(600)
@pytest.mark.parametrize("client", [PYTHON, COMMANDS, *(pytest.param(sdk, marks=pytest.mark.full) for sdk in SDKS[1:])])
def test_every_task_gets_its_expected_answers(system, client):
    costs = [system.measure(task, client, SIZE, 1) for task in TASKS if client in task.clients]

    assert all(cost.server_ms > 0 and cost.client_ms > 0 for cost in costs)


@pytest.mark.slow
@pytest.mark.parametrize(("options", "message"), [({}, "answered 200, not 7"), ({"unknown": 1}, "count failed")])
def test_a_wrong_answer_or_an_error_fails_the_task(system, options, message):
    task = Task("wrong", "short", lambda trial: trial.time([trial.stored(ORDERS).count(**options).returns(7)]))

    with pytest.raises(WrongAnswerError, match=message):
        system.measure(task, PYTHON, SIZE, 1)
