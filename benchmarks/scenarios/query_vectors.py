"""Filtered nearest-neighbor search, compared with pgvector and in-process faiss."""

from __future__ import annotations

import contextlib
import http.client
import time
from collections.abc import Callable, Iterable
from typing import Final

import msgspec
import numpy as np

from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.databases import Ask, Cost
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load import vectors
from benchmarks.load.rows import fill
from benchmarks.load.vectors import LANGUAGES, NAMESPACE, NEAREST, SampleVector, Vectors
from benchmarks.peers.peer import PeerContext, PeerMissingError
from benchmarks.peers.vectors import PgVector, faiss, pgvector
from themis_server.indexes.segments import Part
from themis_server.indexes.vector.ranking import Page
from themis_server.query.store import VectorQuery
from themis_server.worker.columns import PreFilterSpec
from themis_server.worker.neighbor_search import NeighborSearch

RECALL: Final = 0.95
_OURS, _ALONE, _FAISS = "ThemisDB", "ThemisDB's search in process", "faiss in process"
_COMPARED: Final = (
    (_OURS, "pgvector", "", Threshold(1, at_least=False)),
    (_OURS, _FAISS, "", Threshold(2, at_least=False)),
    (_ALONE, _FAISS, ", the search alone", Threshold(2, at_least=False)),
)
_CANDIDATES: Final = (40, 60, 100, 200, 400, 1000)
_PROBES: Final = (1, 2, 4, 8, 16, 32, 64, 128)
_MS: Final = 1000
_HEADERS: Final = {"Content-Type": "application/json"}


class _ThemisSearch:
    """A node, asked over one connection."""

    def __init__(self, node: servers.RunningServer) -> None:
        self.pid = node.pid
        self._connection = http.client.HTTPConnection(servers.HOST, node.port, timeout=60)

    def hang_up(self) -> None:
        """Have the next question make a new connection: a node closes one that rests for long."""
        self._connection.close()

    def ask(self, question: SampleVector) -> list[int]:
        body = {
            "namespace": NAMESPACE,
            "collection": "articles",
            "embedding": question.to,
            "k": NEAREST,
            "filter": {"language": question.language},
            "recall": RECALL,
        }
        self._connection.request("POST", "/vector/search", msgspec.json.encode(body), _HEADERS)
        answer = self._connection.getresponse()
        told = answer.read()
        if answer.status != http.client.OK:
            raise servers.ServerError(f"a search was answered {answer.status}: {told[:300]!r}")
        return [found["doc"]["number"] for found in msgspec.json.decode(told)["results"]]


def run(bench: Bench) -> list[Figure]:
    """Ask all in turn, each as it finds enough."""
    made = vectors.made(bench.stored)
    what = f"the {NEAREST} nearest of {bench.stored:,} vectors, with a filter"
    setting = PeerContext(bench.programs, bench.scratch, bench.stored)
    found: dict[str, tuple[Ask, float]] = {}
    missing: dict[str, str] = {}
    with contextlib.ExitStack() as stack:
        bench.say(f"storing {bench.stored:,} vectors in ThemisDB")
        node = stack.enter_context(servers.themis(bench.scratch / "node"))
        fill(node.port, [made.rows(bench.scratch)])
        ours = _ThemisSearch(node)
        for question in made.questions:  # the first ones have files made
            ours.ask(question)
        found[_OURS] = (_asking(ours, made.questions), _recall(map(ours.ask, made.questions), made.questions))
        ours.hang_up()
        for name, start in (
            ("pgvector", _pgvector),
            (_FAISS, _faiss),
            (_ALONE, _alone),
        ):
            bench.say(f"storing them in {name}")
            try:
                found[name] = start(stack, setting, made)
            except PeerMissingError as error:
                missing[name] = str(error).splitlines()[0]
                bench.say(f"not measured: {error}")
        for name, (_, recall) in found.items():
            if recall < RECALL - 0.02:
                raise servers.ServerError(f"{name} finds {recall:.3f} of the nearest")
        bench.say(f"{', '.join(found)} in turn")
        taken = rounds.alternate(bench.effort, [ask for ask, _ in found.values()])
    costs = {
        name: Series(name, "CPU-ms", tuple([cost.cpu_s * _MS for cost in some]))
        for name, some in zip(found, taken, strict=True)
    }
    figures = []
    for one, other, how, bar in _COMPARED:
        name = f"{what}{how}, of {other}"
        if other in missing:
            figures.append(Figure(name, None, "ratio of CPU time", bar, note=missing[other]))
            continue
        ratio = paired_ratio(costs[one].rounds, costs[other].rounds)
        note = f"found of the nearest: {one} {found[one][1]:.3f}, {other} {found[other][1]:.3f}"
        figures.append(Figure(name, ratio, "ratio of CPU time", bar, (costs[one], costs[other]), note))
    return figures


def _recall(found: Iterable[Iterable[int]], questions: Iterable[SampleVector]) -> float:
    """Return which part of the nearest was found."""
    parts = [
        len(question.nearest.intersection(some)) / NEAREST for some, question in zip(found, questions, strict=True)
    ]
    return sum(parts) / len(parts)


def _asking(database: _ThemisSearch | PgVector, questions: Iterable[SampleVector]) -> Ask:
    def measure(duration_s: float, _number: int) -> Cost:
        before_s, begun_s = process.cpu_s(database.pid), time.monotonic()
        times, passed_s = 0, 0.0
        while passed_s < duration_s:
            for question in questions:
                database.ask(question)
                times += 1
            passed_s = time.monotonic() - begun_s
        process.wait_until_quiet(database.pid)
        return Cost((process.cpu_s(database.pid) - before_s) / times, passed_s / times)

    return measure


def _pgvector(stack: contextlib.ExitStack, setting: PeerContext, made: Vectors) -> tuple[Ask, float]:
    server, questions = stack.enter_context(pgvector(setting, made)), made.questions

    def recall(candidates: int) -> float:
        server.look(candidates)
        return _recall(map(server.ask, questions), questions)

    return _asking(server, questions), _enough(recall, _CANDIDATES)


def _faiss(stack: contextlib.ExitStack, setting: PeerContext, made: Vectors) -> tuple[Ask, float]:
    index, asked = stack.enter_context(faiss(setting, made)), made.questions

    def recall(probes: int) -> float:
        index.probes = probes
        return _recall(index.ask(asked)[0], asked)

    def measure(duration_s: float, _number: int) -> Cost:
        begun_s, times, cpu_s = time.monotonic(), 0, 0.0
        while time.monotonic() - begun_s < duration_s:
            cpu_s += index.ask(asked)[1]
            times += len(asked)
        return Cost(cpu_s / times, cpu_s / times)

    return measure, _enough(recall, _PROBES)


def _alone(_stack: contextlib.ExitStack, _setting: PeerContext, made: Vectors) -> tuple[Ask, float]:
    """Do what faiss does: with the filter ready, and without a request or documents."""
    segment, asked = made.segment(), made.questions
    numbers = np.argsort(segment.rows)  # of each row
    languages = made.languages[numbers].astype(np.uint16)

    def search(passes: bytes) -> NeighborSearch:
        return NeighborSearch([Part(segment)], lambda _: PreFilterSpec([(languages, passes)]))

    searches = [search(passes.tobytes()) for passes in np.eye(LANGUAGES, dtype=np.bool_)]

    def ask(question: SampleVector) -> Page:
        return next(
            searches[question.language].ranked(VectorQuery("embedding", question.to, "cosine", NEAREST, RECALL))
        )

    def measure(duration_s: float, _number: int) -> Cost:
        begun_s, before_s, times = time.monotonic(), time.thread_time(), 0
        while time.monotonic() - begun_s < duration_s:
            times += len(list(map(ask, asked)))
        cpu_s = (time.thread_time() - before_s) / times
        return Cost(cpu_s, cpu_s)

    return measure, _recall([numbers[ask(question)].tolist() for question in asked], asked)


def _enough(recall: Callable[[int], float], settings: Iterable[int]) -> float:
    """Leave the least setting that finds enough; return how much it finds."""
    found = 0.0
    for setting in settings:
        found = recall(setting)
        if found >= RECALL:
            break
    return found
