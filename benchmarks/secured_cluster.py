"""Three nodes as in production: TLS, encryption at rest, access control, and writes with idempotency keys."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, Final

from benchmarks import clusters, rounds
from benchmarks.load import mixed, wrk
from benchmarks.load.preload import fill
from tools.cluster import access

POOL: Final = 20_000
"""Generated keys per shard. The default would take ten minutes to fill, and the shards would split meanwhile."""
SMALL_POOL: Final = 200
"""For short runs, and for the previous release with its eight shards."""
QUICK: Final = rounds.Effort(rounds=3, round_s=4, warm_up_s=4)
FULL: Final = rounds.Effort(rounds=5, round_s=8, warm_up_s=8)
"""Long rounds, because wrk begins each with a TLS handshake on every connection."""
_FILL_CONNECTIONS: Final = 24
_FILL_ROUND_S: Final = 4
_FILL_MARGIN: Final = 1.25
"""Shards own unequal shares of the keys."""


class SecuredCluster:
    """A cluster that has a document under each key."""

    def __init__(self, cluster: clusters.Cluster, keys: Sequence[str]) -> None:
        self.cluster = cluster
        self.keys = keys
        self.authorization = cluster.authorization

    def targets(self, kinds: Sequence[str]) -> list[wrk.Target]:
        """Return requests for the present leaders, with the kinds of `mixed` in turn."""
        made = {
            at: mixed.request(kinds[at % len(kinds)], key, at, self.authorization) for at, key in enumerate(self.keys)
        }
        return clusters.spread(self.cluster, Path(self.cluster.state.dir), "load", self.keys, made).targets

    def contender(self, kinds: Sequence[str], connections: int) -> rounds.Contender:
        """Return a contender that finds the leaders before each round, since shards may split."""
        return lambda duration_s, number: clusters.contender(
            self.cluster, clusters.NodeRequests(self.targets(kinds)), connections
        )(duration_s, number)

    def fill_pools(self, records: int) -> None:
        """Write until each new idempotency key evicts an old one, as under a lasting load."""
        written, write = 0, self.contender([mixed.KEYED_WRITE], _FILL_CONNECTIONS)
        while written < _FILL_MARGIN * records * self.shards():
            written += write(_FILL_ROUND_S, written).report.requests

    def shards(self) -> int:
        """Return the present number of shards."""
        return len(clusters.leaders(self.cluster).table.shard_ids())


@contextlib.contextmanager
def running(directory: Path, keys: Sequence[str], pool_records: int, **options: Any) -> Iterator[SecuredCluster]:
    """Form the cluster, and fill its collection and its pools of keys. The options are those of `clusters.running`."""
    options["idempotency__generated_records_max"] = str(pool_records)
    with (
        clusters.running(directory, encrypted=True, has_client_tls=True, **options) as cluster,
        # Before it has data: for five minutes after a later change of the mode, each key costs a second log entry.
        access.enforced(cluster.state),
    ):
        fill(cluster.port, keys, cluster.authorization, cluster.ca)
        secured = SecuredCluster(cluster, keys)
        secured.fill_pools(pool_records)
        yield secured
