"""The mixed load: reads at the leaders, reads at followers, and durable writes, at a fixed rate."""

from __future__ import annotations

import contextlib
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

import msgspec

from benchmarks import clusters
from benchmarks.clusters import Cluster
from benchmarks.load import documents, requests
from benchmarks.load.paced import LoadReport, Plan, Stream, WeightedTarget
from benchmarks.servers import ServerError
from tools import tree

READ, WRITE, EVENTUAL, BOUNDED = "read", "write", "eventual", "bounded"
KEYED_WRITE = "write with an idempotency key"
_GRACE_S = 60.0
_COMMAND = [str(tree.PYTHON), "-m", "benchmarks.load.paced"]


def streams(cluster: Cluster, folder: Path, keys: Sequence[str], shares: dict[str, float]) -> list[Stream]:
    """Write the requests of the load into files.

    Args:
        cluster: Whose leaders (and, for reads that may lag, followers) are asked.
        folder: Where the files go.
        keys: What is read and written over.
        shares: How much of it is which kind: strong reads and writes at the leaders, lagging reads at the others.
    """
    led, authorization = clusters.leaders(cluster).by_node(keys), cluster.authorization
    made: list[Stream] = []
    for kind, share in shares.items():
        targets = []
        for node in cluster.nodes:
            own = led.get(node.id, [])
            if kind in (EVENTUAL, BOUNDED):
                own = [index for other, indexes in led.items() if other != node.id for index in indexes]
            if own:
                asked = (request(kind, keys[index], index, authorization) for index in own)
                file = requests.write_file(folder / f"{kind}-{node.id}.requests", asked)
                targets.append(WeightedTarget(node.client_host, node.client_port, str(file), len(own)))
        made.append(Stream(kind, share, targets))
    return made


def request(kind: str, key: str, index: int, authorization: str = "") -> bytes:
    """Encode a request of one kind for a key."""
    path = requests.entity_path(key)
    if kind in (WRITE, KEYED_WRITE):
        put = requests.send("PUT", path, documents.document(index), authorization=authorization)
        return put if kind == WRITE else requests.with_key(put)
    return requests.get(path if kind == READ else f"{path}?consistency={kind}", authorization=authorization)


def run(plan: Plan) -> LoadReport:
    """Send a load; raises `ServerError` if the program fails."""
    with started(plan) as load:
        return load.wait()


def checked(report: LoadReport) -> LoadReport:
    """Return the report; raises `ServerError` if a request failed."""
    if report.failed:
        raise ServerError(f"failures among {report.requests:,} requests: {report.failed}")
    return report


class RunningLoad:
    """A load that is being sent."""

    def __init__(self, process: subprocess.Popen[bytes], plan: Plan) -> None:
        self._process = process
        self._timeout_s = plan.warm_up_s + plan.duration_s + _GRACE_S
        assert process.stdin is not None
        process.stdin.write(msgspec.json.encode(plan))
        process.stdin.close()
        process.stdin = None

    def wait(self) -> LoadReport:
        """Wait for the load to end, and return its report."""
        try:
            output, errors = self._process.communicate(timeout=self._timeout_s)
        except subprocess.TimeoutExpired as error:
            raise ServerError(f"the load did not end within {self._timeout_s:.0f} s") from error
        if self._process.returncode:
            raise ServerError(f"the load failed:\n{errors.decode(errors='replace')[-2000:]}")
        try:
            return msgspec.json.decode(output, type=LoadReport)
        except msgspec.DecodeError as error:
            raise ServerError(
                f"the load generator printed {len(output):,} bytes that cannot be read ({error}); its errors:\n"
                f"{errors.decode(errors='replace')[-2000:]}"
            ) from error


@contextlib.contextmanager
def started(plan: Plan) -> Iterator[RunningLoad]:
    """Start a load in a subprocess, which is killed on exit."""
    pipe = subprocess.PIPE
    with subprocess.Popen(_COMMAND, cwd=tree.ROOT, stdin=pipe, stdout=pipe, stderr=pipe) as process:
        try:
            yield RunningLoad(process, plan)
        finally:
            process.kill()
