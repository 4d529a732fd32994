"""The systems that are compared: a server, its clients and its commands."""

from __future__ import annotations

import contextlib
import os
import resource
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from itertools import count
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec

from benchmarks import servers
from benchmarks.bench import Bench
from benchmarks.features.calls import COMMAND, DB, Call, WrongAnswerError
from benchmarks.features.trial import PYTHON, Task, Trial
from benchmarks.models import tasks
from benchmarks.peers import conda, mongodb
from benchmarks.peers.database import Client, client
from benchmarks.peers.peer import install
from benchmarks.process import CpuClock
from tools import previous, sdks, tree
from tools.bootstrap import BRIEF_JDK_TOOL, BRIEF_JVM

_CLIENTS: Final = Path(__file__).with_name("clients")
_QUIET_S: Final = 0.005
_QUIET_SHARE: Final = 0.2
_QUIET_POLLS_MAX: Final = 200
_MS: Final = 1000


class Cost(NamedTuple):
    """CPU milliseconds per call."""

    server_ms: float
    client_ms: float


@dataclass(slots=True)
class System:
    """A running server. Its clients start when they are first needed."""

    folder: Path
    pid: int
    programs: Mapping[str, Callable[[], list[str]]]
    """For each SDK, builds its client and returns the command line."""
    command: Callable[[str, Sequence[str]], list[str]]
    """Returns the command line for a namespace and the arguments of a call."""
    stack: contextlib.ExitStack
    translate: Callable[[Call], Call] = lambda call: call
    _clients: dict[str, Client] = field(default_factory=dict)
    _fixtures: dict[int, set[str]] = field(default_factory=dict)
    _trials: Iterator[int] = field(default_factory=count)

    def measure(self, task: Task, sdk: str, size: int, round_number: int) -> Cost:
        """Execute a task once; raises `WrongAnswerError`."""
        number, namespace = next(self._trials), f"size{size}"
        folder, costs = self.folder / str(number), list[Cost]()
        folder.mkdir(parents=True)

        def do(call: Call) -> Any:
            return self._execute(PYTHON, namespace, [call], contextlib.nullcontext)[0]

        def timed(calls: Sequence[Call]) -> None:
            self._execute(sdk, namespace, calls, partial(self._metered, len(calls), costs.append))

        trial = Trial(size, round_number, number, folder, do, timed, self._fixtures.setdefault(size, set()))
        try:
            task.run(trial)
        finally:
            do(DB.drop_collection(trial.scratch.name))
        (cost,) = costs
        return cost

    def _execute(
        self, sdk: str, namespace: str, calls: Sequence[Call], meter: Callable[[Callable[[], float]], Any]
    ) -> list[Any]:
        calls = [self.translate(call) for call in calls]
        if calls[0].method == COMMAND:
            with meter(_children_s):
                answers = [_output(self.command(namespace, call.args)) for call in calls]
        else:
            program = self._client(sdk)
            request = {"namespace": namespace, "calls": [call.encoded() for call in calls]}
            program.ask(msgspec.json.encode(request).decode() + "\n")
            with meter(program.cpu_s):
                program.ask("run\n")
            (report,) = program.ask("report\n")
            if "error" in report:
                raise WrongAnswerError(f"{calls[0].method} failed: {report['error'].strip():.500}")
            answers = report["answers"]
        for call, answer in zip(calls, answers, strict=True):
            call.check(answer)
        return answers

    def _client(self, sdk: str) -> Client:
        if sdk not in self._clients:
            self._clients[sdk] = self.stack.enter_context(client(self.programs[sdk](), self.folder / f"{sdk}.log"))
        return self._clients[sdk]

    @contextlib.contextmanager
    def _metered(self, calls: int, record: Callable[[Cost], None], client_s: Callable[[], float]) -> Iterator[None]:
        _wait_until_idle(CpuClock([self.pid]))
        server, began_s = CpuClock([self.pid]), client_s()
        yield
        spent_s = client_s() - began_s
        _wait_until_idle(server)
        record(Cost(server.elapsed_s() * _MS / calls, spent_s * _MS / calls))


def _wait_until_idle(clock: CpuClock) -> None:
    """Like `process.wait_until_quiet`, but fast enough for thousands of measurements."""
    for _ in range(_QUIET_POLLS_MAX):
        before_s = clock.known_s()
        time.sleep(_QUIET_S)
        if clock.known_s() - before_s < _QUIET_S * _QUIET_SHARE:
            return


def _children_s() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def _output(command: Sequence[str]) -> str:
    ended = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", check=False)
    if ended.returncode:
        raise WrongAnswerError(f"the command exited with {ended.returncode}: {ended.stderr.strip()[-500:]}")
    return ended.stdout


@contextlib.contextmanager
def themisdb(bench: Bench, *, is_previous: bool = False) -> Iterator[System]:
    """Run a node of this tree or of the previous release, with the SDKs and the command of the same."""
    name, root = ("previous", previous.sources()) if is_previous else ("themisdb", tree.ROOT)
    folder, sources = bench.scratch / f"{name}-clients", root / "clients/python/src"
    python = ["env", f"PYTHONPATH={sources}{os.pathsep}{tree.ROOT}", sys.executable]
    with contextlib.ExitStack() as stack:
        node = stack.enter_context(tasks.node(bench, previous.prepare().program if is_previous else None, name))
        url = f"http://{servers.HOST}:{node.port}"
        programs = {
            PYTHON: lambda: [*python, "-m", "benchmarks.features.clients.python_sdk", url],
            "JavaScript": lambda: [*_javascript(root, folder), url],
            "Java": lambda: [*_java(root, folder), url],
        }
        themis = [*python, "-c", "import sys; from themis_cli.main import main; sys.exit(main())"]
        yield System(
            folder,
            node.pid,
            programs,
            lambda namespace, args: [*themis, *args, "--url", url, "--namespace", namespace],
            stack,
        )


def _javascript(root: Path, folder: Path) -> list[str]:
    sdks.ensure(["javascript"])
    return ["node", str(_CLIENTS / "javascript_sdk.mjs"), sdks.bundle_javascript(root, folder / "sdk.mjs").as_uri()]


def _java(root: Path, folder: Path) -> list[str]:
    """Compile the client against this tree's SDK, and run it on that of `root`."""
    sdks.ensure(["java"])
    libraries, classes = os.pathsep.join(map(str, sdks.java_libraries())), tree.JAVA / "target/classes"
    javac = ["javac", *BRIEF_JDK_TOOL, "-encoding", "UTF-8", "-d", str(folder), "-cp"]
    install([*javac, f"{classes}{os.pathsep}{libraries}", str(_CLIENTS / "JavaSdk.java")], folder)
    if root != tree.ROOT:
        install([*javac, libraries, *map(str, (root / "clients/java/src/main/java/dev").rglob("*.java"))], folder)
    path = [folder, classes, libraries] if root == tree.ROOT else [folder, libraries]
    # The optimizing compiler would charge its work to the few calls that are timed.
    return ["java", *BRIEF_JVM, "-cp", os.pathsep.join(map(str, path)), "JavaSdk"]


@contextlib.contextmanager
def peer(bench: Bench) -> Iterator[System]:
    """Run MongoDB, with pymongo and its tools; raises `PeerMissingError`."""
    tools = conda.installed(bench.programs, "mongo-tools", ["mongo-tools=100"])
    with contextlib.ExitStack() as stack:
        server = stack.enter_context(mongodb.running(bench.programs, bench.scratch))
        url = f"mongodb://{servers.HOST}:{server.port}"
        python = ["env", f"PYTHONPATH={tree.ROOT}", sys.executable, "-m", "benchmarks.features.clients.mongodb", url]
        yield System(
            bench.scratch / "mongodb-clients",
            server.pid,
            {PYTHON: lambda: python},
            lambda namespace, args: [str(tools / args[0]), f"--uri={url}/{namespace}", *args[1:]],
            stack,
            Call.for_mongodb,
        )
