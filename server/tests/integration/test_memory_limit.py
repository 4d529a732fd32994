"""In a real control group, the node kills a growing query before the kernel kills anything."""

from __future__ import annotations

import re
import uuid
from collections.abc import Iterator
from pathlib import Path

import httpx
import pytest

from robustness.undo import Action, Undo
from server.tests.process import Fleet

pytestmark = pytest.mark.full

LIMIT_BYTES = 1 << 30
GROWING = "RETURN LENGTH(UNIQUE(FOR n IN 1..400000 RETURN CONCAT(REPEAT('x', 10000), n)))"


@pytest.fixture
def group() -> Iterator[Path]:
    """A control group with a memory limit, below this process's own."""
    own = Path("/proc/self/cgroup").read_text()
    v1 = re.search(r"^\d+:memory:(.*)", own, re.MULTILINE)
    parent = f"memory{v1[1]}" if v1 else own.rpartition("::/")[2].strip()
    made = Path("/sys/fs/cgroup", parent, f"themis-{uuid.uuid4().hex}")
    with Undo() as undo:
        undo.push(Action.run("rmdir", str(made)))
        try:
            made.mkdir()
            (made / ("memory.limit_in_bytes" if v1 else "memory.max")).write_text(str(LIMIT_BYTES))
        except OSError as error:
            pytest.skip(f"NOT TESTED: a control group cannot limit memory here ({error})")
        yield made


def kills_by_the_kernel(group: Path) -> int:
    (events,) = [file for name in ("memory.events", "memory.oom_control") if (file := group / name).exists()]
    return int(dict(line.split() for line in events.read_text().splitlines())["oom_kill"])


@pytest.mark.parametrize(("guard", "kills"), [({}, (1, 0)), ({"memory.kill_workers_at": 0}, (0, 1))])
def test_only_the_query_fails(group: Path, fleet: Fleet, guard: dict[str, int], kills: tuple[int, int]) -> None:
    limits = dict.fromkeys(("query.memory_bytes_max", "query.memory_total_bytes_max"), 8 * LIMIT_BYTES)
    wrapper = ["sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', str(group)]
    node = fleet.start(settings=guard | limits, wrapper=wrapper)

    with httpx.Client(base_url=f"http://127.0.0.1:{node.port}", timeout=120) as client:
        failed = client.post("/query/aql", json={"query": GROWING})
        after = client.post("/query/aql", json={"query": "RETURN SUM(FOR n IN 1..100000 RETURN 1)"})

    by_the_node = [event["event"] for event in node.events()].count("memory.worker.killed")
    assert (by_the_node, kills_by_the_kernel(group)) == kills
    assert failed.is_error
    assert after.json()["results"] == [100_000]
    assert node.stop() == 0
