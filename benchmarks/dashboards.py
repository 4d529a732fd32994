"""`python -m benchmarks.dashboards`: the CPU time of a dashboard's SQL statements, relative to the previous release."""

from __future__ import annotations

import argparse
import contextlib
import json
import re
import sys
import tempfile
from collections.abc import Callable, Sequence
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from random import Random
from typing import Any, Final, NamedTuple

from benchmarks import clusters, process, report, rounds, servers
from benchmarks.clusters import Cluster
from benchmarks.paired import Meter, Row, ratio_row
from benchmarks.rounds import Effort
from themis import ThemisClient
from themis.names import uuid_of_name
from tools import previous, tree

_NAMESPACE: Final = "app"
_HOSTS, _DAYS, _EVERY_S = 20, 6, 10
"""Together 1,036,800 points."""
_START: Final = datetime(2026, 1, 1, tzinfo=UTC)
_ORDERS: Final = 100_000
_URNS: Final = f"urn:themis:document:{_NAMESPACE}:orders:"
_POLICY: Final = {"allow": ["read"], "where": "doc.tenant == @auth.tenant"}
_SETTLE_S: Final = 120


class _Statement(NamedTuple):
    text: str
    """A `{}` is drawn anew each time, as a dashboard's range moves."""
    repeats: int
    """In one round."""
    draw: Callable[[Random], list[Any]] = lambda _: []
    is_restricted: bool = False
    """Whether a caller who sees 95% of the orders sends it, after a write."""


def _hour(random: Random) -> list[str]:
    start = _START + timedelta(seconds=random.randrange((_DAYS * 24 - 1) * 3600))
    return [start.isoformat(), (start + timedelta(hours=1)).isoformat(), f"h{random.randrange(_HOSTS)}"]


_STATEMENTS: Final = {
    "points: one host's hour": _Statement(
        "SELECT date_trunc('minute', time), max(load) FROM cpu WHERE time BETWEEN '{}' AND '{}' AND host = '{}'"
        " GROUP BY 1 ORDER BY 1",
        2,
        _hour,
    ),
    "points: all": _Statement("SELECT host, max(load), sum(jobs) FROM cpu GROUP BY 1 ORDER BY 1", 1),
    "restricted, after a write": _Statement(
        "SELECT status, sum(items) FROM orders GROUP BY 1 ORDER BY 1", 3, is_restricted=True
    ),
    "short: a key": _Statement("FROM orders WHERE _key = $1", 30, lambda random: [f"o{random.randrange(_ORDERS)}"]),
    "short: a page": _Statement(
        "SELECT _key, placed, items FROM orders WHERE customer = $1 ORDER BY placed DESC, _key LIMIT 20",
        30,
        lambda random: [random.randrange(5000)],
    ),
    "short: a panel": _Statement("SELECT status, count(*) FROM orders WHERE items > 5 GROUP BY 1 ORDER BY 1", 30),
}


def main(arguments: Sequence[str]) -> int:
    """Print the table."""
    parser = argparse.ArgumentParser(prog="python -m benchmarks.dashboards", description="Compare SQL with a release.")
    parser.add_argument("only", metavar="REGEX", nargs="?", default="", help="only these statements")
    parser.add_argument("--nodes", type=int, default=1, metavar="N", help="default: 1")
    parser.add_argument("--rounds", type=int, default=3, metavar="N", help="default: 3")
    options = parser.parse_args(arguments)
    if not (chosen := {name: one for name, one in _STATEMENTS.items() if re.search(options.only, name)}):
        parser.error(f"no statement matches {options.only!r}; there are: {'; '.join(_STATEMENTS)}")
    release = previous.prepare()
    builds: dict[str, dict[str, Any]] = {"now": {}, release.version: {"program": str(release.program)}}
    with tempfile.TemporaryDirectory(prefix="dashboards-", dir=tree.CACHE) as folder, contextlib.ExitStack() as stack:
        sides = [
            _Side(stack.enter_context(clusters.running(Path(folder, name), options.nodes, **build)), chosen)
            for name, build in builds.items()
        ]
        effort = Effort(options.rounds, round_s=0, warm_up_s=0)
        rows = [_compare(name, statement, sides, effort) for name, statement in chosen.items()]
    print(report.table((f"CPU-ms, nodes: {options.nodes}", "now", release.version, "ratio", "range"), rows))
    return 0


def _compare(name: str, statement: _Statement, sides: Sequence[_Side], effort: Effort) -> Row:
    """The first statement builds the table, and is not measured."""
    for side in sides:
        side.send(statement._replace(repeats=1), -1)
    process.wait_until_quiet(*[pid for side in sides for pid in side.cluster.pids], timeout_s=_SETTLE_S)
    contenders = [Meter(one.cluster).contender(partial(one.send, statement), statement.repeats) for one in sides]
    taken = rounds.alternate(effort, contenders)
    if sides[0].answers != sides[1].answers:
        raise servers.ServerError(f"{name}: the releases answer differently")
    return ratio_row(name, *taken)


class _Side:
    """One release with the data."""

    def __init__(self, cluster: Cluster, statements: dict[str, _Statement]) -> None:
        self.cluster = cluster
        self.answers: list[object] = []
        self._root = ""
        if any(["FROM cpu" in one.text for one in statements.values()]):
            self._append_points()
        count = _ORDERS if any(["FROM orders" in one.text for one in statements.values()]) else 1
        for start in range(0, count, 1000):
            self._put(range(start, min(start + 1000, count)), Random(start))
        self._ask("PUT", f"/namespaces/{_NAMESPACE}/roles/member", {"collections": {"orders": _POLICY}})
        self._member = self._user("ann", f"member?namespace={_NAMESPACE}")
        self._ask("PUT", "/access/users/ann/attributes", {"attributes": {"tenant": "main"}})
        self._root = self._user("root", "admin?namespace=*")
        self._ask("PUT", "/access/mode", {"mode": "enforced"})

    def send(self, statement: _Statement, seed: int) -> None:
        """Send a statement as often as a round has it."""
        random = Random(seed)
        for _ in range(statement.repeats):
            if statement.is_restricted:
                self._put([random.randrange(_ORDERS)], random)
            drawn = statement.draw(random)
            body: dict[str, object] = {"namespace": _NAMESPACE, "query": statement.text.format(*drawn)}
            body |= {"params": drawn} if "$1" in statement.text else {}
            answer = self._ask("POST", "/query/sql", body, self._member if statement.is_restricted else "")
            self.answers.append(answer["results"])

    def _append_points(self) -> None:
        first = int(_START.timestamp())
        times = list(range(first, first + _DAYS * 86_400, _EVERY_S))
        with ThemisClient([self.cluster.nodes[0].endpoint], namespace=_NAMESPACE) as client:
            for host in range(_HOSTS):
                random = Random(host)
                loads, jobs = [random.randrange(10_000) / 100 for _ in times], random.choices(range(50), k=len(times))
                tags = {"host": f"h{host}", "region": f"r{host % 4}"}
                client.append_points("cpu", {"time": times, "load": loads, "jobs": jobs}, tags=tags, unit="s")

    def _put(self, numbers: Sequence[int], random: Random) -> None:
        items = [{"urn": _URNS + uuid_of_name(f"o{n}"), "name": f"o{n}", "doc": _order(n, random)} for n in numbers]
        self._ask("POST", "/batch/put", {"items": items})

    def _user(self, name: str, grant: str) -> str:
        self._ask("POST", "/access/users", {"name": name})
        self._ask("PUT", f"/access/users/{name}/grants/{grant}", {})
        return str(self._ask("POST", "/access/tokens", {"user": name})["token"])

    def _ask(self, method: str, path: str, body: object, token: str = "") -> Any:
        authorization = f"Bearer {token or self._root}" if self._root else ""
        status, answer = servers.ask(
            self.cluster.port, method, path, json.dumps(body).encode(), authorization=authorization
        )
        if status >= 300:
            raise servers.ServerError(f"{method} {path} returned {status}: {answer[:300]!r}")
        return json.loads(answer or b"null")


def _order(number: int, random: Random) -> dict[str, Any]:
    return {
        "tenant": "main" if number % 20 else "other",
        "customer": random.randrange(5000),
        "status": random.choice(["open", "paid", "shipped", "returned"]),
        "placed": f"{_START + timedelta(seconds=random.randrange(365 * 86_400)):%Y-%m-%dT%H:%M:%SZ}",
        "items": random.randrange(1, 10),
        "cents": random.randrange(100_000),
        "note": f"for the attention of {random.randrange(1000)}",
    }


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
