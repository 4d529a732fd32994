"""Runs bulk operations on one node with the capacity benchmark's documents, and measures each."""

from __future__ import annotations

import os
import shutil
import tempfile
import time
from collections.abc import Callable, Collection, Iterator
from functools import partial
from pathlib import Path
from typing import Any, Final, NamedTuple

from benchmarks import clusters, process
from benchmarks.budgets.nodes import Build
from benchmarks.bulk.meters import Meter, Usage
from benchmarks.capacity import mails
from benchmarks.capacity.operations import CapacityOperations
from benchmarks.servers import ServerError
from themis import ForeignKeyDefinition
from tools.cluster.process import kill
from tools.cluster.state import NodeState

CALLS_MAX: Final = {
    "load": 6,
    "overwrite": 6,
    "index": 25,
    "backup": 1,
    "move": 3,
    "transfer": 1,
    "remove": 12,
    "delete": 6,
    "increment": 20,
    "restore": 1,
}
"""The goal for each operation in calls per document, in the order in which they run."""
_SETTINGS: Final[dict[str, Any]] = {"raft__tick_ms": "300", "cluster__node_lease_s": "600"}
"""A traced node on a loaded host must not hold elections."""
CONSTRAINTS: Final = ("unique", "global", "foreign-key")
"""What makes each write a transaction: a unique index on `n`, a global one on `kind`, or a foreign key in `kind`."""
_INDEXES: Final[list[tuple[str, str, dict[str, Any]]]] = [
    ("n", "unique", {"unique": True}),
    ("kind", "global", {"scope": "global"}),
]
_PARENTS: Final = "kinds"
_IDLE_S: Final = 4.0
_SCHEMA: Final = {"required": ["n", "body"], "properties": {"n": {"type": "integer"}, "kind": {"default": 0}}}


class Dataset(NamedTuple):
    """The size of the collection, and whether it has two indexes and a schema."""

    documents: int
    is_indexed: bool = False
    has_schema: bool = False
    shards: int = 8
    """A move fills one more."""
    constraints: tuple[str, ...] = ()
    schedule_s: int = 0
    """The interval of scheduled backups, which run beside all operations; 0 for none."""


class Cost(NamedTuple):
    """The cost of an operation per document."""

    parts: Usage
    idle: float
    """How much of it an idle node would have used in the same time."""

    @property
    def total(self) -> float:
        """The sum of the parts."""
        return sum(self.parts.values())

    @property
    def net(self) -> float:
        """The total without `idle`, which grows with the load on the host."""
        return self.total - self.idle


def measure(
    build: Build, create_meter: Callable[[Build, Path], Meter], dataset: Dataset, chosen: Collection[str]
) -> Iterator[tuple[str, Cost]]:
    """Yield the name and the cost of each chosen operation; raises `ServerError` if one leaves wrong data."""
    needed = {"load", *chosen, *(["backup"] if {"increment", "restore"} & {*chosen} else [])}
    if "increment" in chosen:
        needed.add("delete")
    with tempfile.TemporaryDirectory(prefix="bulk-") as folder:
        meter = create_meter(build, Path(folder))
        nodes, program = Path(folder, "nodes"), str(meter.program)
        schedule = {"backup__destination": f"{folder}/scheduled", "backup__interval_s": str(dataset.schedule_s)}
        settings = _SETTINGS | (schedule if dataset.schedule_s else {})
        if build == Build():  # earlier releases never split, and would refuse the setting
            settings["cluster__auto_split"] = "false"
        Path(folder, "scheduled").mkdir()
        with clusters.running(nodes, 1, shards=dataset.shards, replicas=1, program=program, **settings) as cluster:
            run = _Run(cluster, meter, dataset, Path(folder, "backups"), retains_drops=build == Build())
            run.create_collection()
            idle_per_s = run.idle_per_s()
            for name in filter(needed.__contains__, CALLS_MAX):
                cost = run.cost(name, idle_per_s)
                if name in chosen:
                    yield name, cost
            if dataset.schedule_s and not any(Path(folder, "scheduled").iterdir()):
                raise ServerError(f"no scheduled backup was taken; choose an interval below {dataset.schedule_s} s")


class _Run:
    """The operations on one cluster."""

    def __init__(
        self, cluster: clusters.Cluster, meter: Meter, dataset: Dataset, backups: Path, *, retains_drops: bool
    ) -> None:
        self._retains_drops = retains_drops
        """The previous release does not, and would refuse `purge`."""
        self._cluster = cluster
        self._meter = meter
        self._dataset = dataset
        self._backups, self._increments = backups, backups.with_name("increments")
        self._operations = CapacityOperations(cluster.state, dataset.documents, backups, self._kill)

    def create_collection(self) -> None:
        with self._operations.client() as db:
            db.collection(mails.NAME).put(mails.key(0), mails.document(0))
            self._create_indexes()
            keys = []
            if "foreign-key" in self._dataset.constraints:
                db.collection(_PARENTS).put_many({str(kind): {} for kind in range(mails.KINDS)})
                keys = [ForeignKeyDefinition(fields=["kind"], references=_PARENTS)]
            if self._dataset.has_schema:
                db.set_schema(mails.NAME, _SCHEMA, checks={"counted": "NEW.n >= 0"}, foreign_keys=keys or None)
            elif keys:
                db.set_schema(mails.NAME, {}, foreign_keys=keys)

    def _create_indexes(self) -> int:
        dataset = self._dataset
        with self._operations.client() as db:
            for field, constraint, options in _INDEXES:
                if constraint in dataset.constraints:
                    db.create_index(mails.NAME, [field], **options)
                elif dataset.is_indexed:
                    db.create_index(mails.NAME, [field])
        return dataset.documents * mails.DOCUMENT_BYTES

    def _drop_indexes(self) -> None:
        with self._operations.client() as db:
            for index in db.list_indexes(mails.NAME):
                if "foreign-key" not in self._dataset.constraints or index.name == "n":
                    db.drop_index(mails.NAME, index.name)

    def idle_per_s(self) -> Usage:
        began_s, before = time.monotonic(), self._read()
        time.sleep(_IDLE_S)
        used, took_s = self._used_since(before), time.monotonic() - began_s
        return {part: amount / took_s for part, amount in used.items()}

    def cost(self, name: str, idle_per_s: Usage) -> Cost:
        work = self._prepare(name)
        began_s, before = time.monotonic(), self._read()
        documents = work() / mails.DOCUMENT_BYTES
        process.wait_until_quiet(*self._cluster.pids)
        used, took_s = self._used_since(before), time.monotonic() - began_s
        self._operations.verify()
        # By function, so that too high an estimate cannot hide the calls of the operation's own functions.
        idle = sum([min(used[part], rate * took_s) for part, rate in idle_per_s.items()])
        return Cost({part: amount / documents for part, amount in used.items()}, idle / documents)

    def _used_since(self, before: Usage) -> Usage:
        return {part: total - before.get(part, 0) for part, total in self._read().items()}

    def _prepare(self, name: str) -> Callable[[], int]:
        """Do what must precede an operation, and return it."""
        operations = self._operations
        if name == "move":
            operations.add_shard()
        elif name == "index":
            self._drop_indexes()
            process.wait_until_quiet(*self._cluster.pids)
        elif name == "increment":  # in a copy, so that the restore still has all documents
            shutil.copytree(self._backups, self._increments, copy_function=os.link)
        elif name == "restore":
            with operations.client() as db:
                db.drop_collection(mails.NAME, purge=self._retains_drops)
        by_name: dict[str, Callable[[], int]] = {
            "load": operations.load,
            "overwrite": operations.load,
            "index": self._create_indexes,
            "backup": operations.back_up,
            "move": partial(operations.rebalance, "--mode=fast"),
            "transfer": operations.replace_node,
            "remove": operations.remove,
            "delete": operations.delete,
            "increment": partial(operations.back_up_deletes, self._increments),
            "restore": operations.restore,
        }
        return by_name[name]

    def _read(self) -> Usage:
        return self._meter.read(self._cluster.pids)

    def _kill(self, node: NodeState) -> None:
        self._read()  # its CPU time cannot be read afterwards
        kill(node)
