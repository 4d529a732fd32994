"""The friends of friends of friends of random people, each counted once.

Few people have many friends, and most have few, as in social networks. Both databases are asked over HTTP, one question
after the other, and keep in memory what they like.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable
from random import Random
from typing import Final

import msgspec

from benchmarks import process, rounds, servers
from benchmarks.bench import Bench
from benchmarks.databases import Cost
from benchmarks.figures import Figure, Series, Threshold, paired_ratio
from benchmarks.load.rows import Rows, fill
from benchmarks.peers.arcadedb import Server, arcadedb
from benchmarks.peers.peer import PeerContext, PeerMissingError
from benchmarks.peers.themisdb import ThemisDb
from tools.demo.entities import uuid5

BAR = Threshold(1 / 3, at_least=False)
_FRIENDS_EACH: Final = 20
_SHAPE: Final = 2.5
_SCRIPT: Final = 2_000
_SAME: Final = 20
_MS: Final = 1000
_NAMESPACE: Final = "social"
_WHAT: Final = "friends of friends of friends"
_AQL: Final = """
FOR p IN 1..3 ANY @who knows OPTIONS {order: "bfs", uniqueVertices: "global"} COLLECT WITH COUNT INTO n RETURN n"""
_SQL: Final = """
SELECT count(*) AS n FROM (
  TRAVERSE both('Knows') FROM (SELECT FROM People WHERE id = :who) MAXDEPTH 3 STRATEGY BREADTH_FIRST)"""

Count = Callable[[int], int]
"""From the number of somebody to how many people are that near."""


def run(bench: Bench) -> list[Figure]:
    """Ask both in turn."""
    random, people = Random(1), bench.stored
    weights = [random.paretovariate(_SHAPE) for _ in range(people)]
    ends = [random.choices(range(people), weights, k=people * _FRIENDS_EACH) for _ in range(2)]
    friends = list(zip(*ends, strict=True))
    with contextlib.ExitStack() as stack:
        bench.say(f"storing {len(friends):,} friendships in ThemisDB")
        node = stack.enter_context(servers.themis(bench.scratch / "node"))
        _fill_ours(bench, node.port, people, friends)
        ours = ThemisDb(node.pid, node.port, _NAMESPACE)
        bench.say("storing them in ArcadeDB")
        try:
            theirs = stack.enter_context(arcadedb(PeerContext(bench.programs, bench.scratch, bench.stored)))
        except PeerMissingError as error:
            return [Figure(f"{_WHAT}, of ArcadeDB", None, "ratio of time", BAR, note=str(error).splitlines()[0])]
        _fill_theirs(theirs, people, friends)

        def by_us(who: int) -> int:
            answer = ours.query(_AQL, params={"who": f"people/{_uuid(who)}"}, options={"cache": True})
            count: int = answer["results"][0]
            return count

        def by_them(who: int) -> int:
            count: int = theirs.query(_SQL, who=who)[0]["n"]
            return count - 1  # who is asked about is among them

        for who in range(_SAME):
            if by_us(who) != by_them(who):
                raise servers.ServerError(f"person {who} has {by_us(who)} such friends, or {by_them(who)}")
        bench.say("ThemisDB, ArcadeDB in turn")
        taken = rounds.alternate(
            bench.effort, [_asking(node.pid, people, by_us), _asking(theirs.running.pid, people, by_them)]
        )
    return [
        _figure("time", "ms", [[cost.wall_s for cost in costs] for costs in taken]),
        _figure("CPU time", "CPU-ms", [[cost.cpu_s for cost in costs] for costs in taken]),
    ]


def _figure(what: str, unit: str, taken: list[list[float]]) -> Figure:
    ours, theirs = [
        Series(f"{name}, {_WHAT}", unit, tuple([_MS * one for one in seconds]))
        for name, seconds in zip(("ThemisDB", "ArcadeDB"), taken, strict=True)
    ]
    ratio = paired_ratio(ours.rounds, theirs.rounds)
    return Figure(f"{_WHAT}, of ArcadeDB", ratio, f"ratio of {what}", BAR, (ours, theirs))


def _asking(pid: int, people: int, count: Count) -> Callable[[float, int], Cost]:
    def measure(duration_s: float, number: int) -> Cost:
        random, times, passed_s = Random(number), 0, 0.0
        before_s, begun_s = process.cpu_s(pid), time.monotonic()
        while passed_s < duration_s:
            count(random.randrange(people))
            times, passed_s = times + 1, time.monotonic() - begun_s
        return Cost((process.cpu_s(pid) - before_s) / times, passed_s / times)

    return measure


def _uuid(person: int) -> str:
    return uuid5(f"people/{person}")


def _fill_ours(bench: Bench, port: int, count: int, friends: list[tuple[int, int]]) -> None:
    people = Rows("people", f"urn:themis:document:{_NAMESPACE}:people:", bench.scratch / "people.rows")
    knows = Rows("knows", f"urn:themis:graph:{_NAMESPACE}:knows:", bench.scratch / "knows.rows")
    with people.file.open("wb") as lines:
        for person in range(count):
            lines.write(b"%b\t%b\n" % (_uuid(person).encode(), msgspec.json.encode({"id": person})))
    with knows.file.open("wb") as lines:
        for at, (one, other) in enumerate(friends):
            edge = {"_from": f"people/{_uuid(one)}", "_to": f"people/{_uuid(other)}"}
            lines.write(b"%b\t%b\n" % (uuid5(f"knows/{at}").encode(), msgspec.json.encode(edge)))
    fill(port, [people, knows])


def _fill_theirs(server: Server, people: int, friends: list[tuple[int, int]]) -> None:
    server.script(
        "CREATE VERTEX TYPE People; CREATE PROPERTY People.id INTEGER; CREATE INDEX ON People (id) UNIQUE; "
        "CREATE EDGE TYPE Knows;"
    )
    for start in range(0, people, _SCRIPT):
        rows = ",".join([f'{{"id":{person}}}' for person in range(start, min(start + _SCRIPT, people))])
        server.script(f"INSERT INTO People CONTENT [{rows}];")
    somebody = "(SELECT FROM People WHERE id={})"
    for start in range(0, len(friends), _SCRIPT):
        edges = [
            f"CREATE EDGE Knows FROM {somebody.format(one)} TO {somebody.format(other)};"
            for one, other in friends[start : start + _SCRIPT]
        ]
        server.script(f"BEGIN;{''.join(edges)}COMMIT;")
