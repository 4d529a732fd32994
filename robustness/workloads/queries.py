"""AQL read-modify-write clients, covering every syntax, and the history of their results.

Each query returns the revision that it has read beside the one that it has made. So it is a compare-and-swap of a
register for the linearizability checker: a write that was computed from an outdated document has no place in any order,
and neither has the successor of a write that was made twice.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import count
from random import Random
from typing import Any, Final

import httpx

from robustness import history
from robustness.history import Operation

_SET: Final = "WITH {value: @value} IN @@c RETURN [d._key, d._rev, NEW._rev]"
UPDATES: Final = (
    f"FOR d IN @@c FILTER d._key == @key UPDATE d {_SET}",
    f"FOR d IN @@c FILTER d.name == @key UPDATE d._key {_SET}",
    f"FOR d IN @@c FILTER d.name >= @key SORT d.name LIMIT 1 UPDATE {{_key: d._key}} {_SET}",
    f"FOR name IN [@key] FOR d IN @@c FILTER d.name == name UPDATE d.name {_SET}",
    f"FOR d IN (FOR e IN @@c FILTER e.name == @key RETURN KEEP(e, '_key', '_rev')) UPDATE d {_SET}",
    f"LET d = DOCUMENT(@@c, @key) FILTER d UPDATE d {_SET}",
    f"FOR row IN (FOR d IN @@c FILTER d.name == @key UPDATE d {_SET}) RETURN row",
    "FOR d IN @@c FILTER d._key == @key REPLACE d WITH {name: d.name, value: @value} IN @@c "
    "RETURN [d._key, d._rev, NEW._rev]",
)
"""Queries that change a document if it exists."""
LASTING: Final = (
    *UPDATES,
    f"FOR d IN @@c FILTER d.name >= @key UPDATE d {_SET}",
    f"FOR d IN (FOR e IN @@c FILTER e.name >= @key RETURN e) UPDATE d {_SET}",
    "UPSERT {_key: @key} INSERT {_key: @key, name: @key, value: @value} UPDATE {value: @value, from: OLD._rev} IN @@c "
    "RETURN [NEW._key, NEW.from, NEW._rev]",
)
"""For documents that are never removed: also several in different shards at once, and the upsert that creates them."""
_READS: Final = ("RETURN DOCUMENT(lasting, @key)", "RETURN FIRST(FOR d IN lasting FILTER d.name == @key RETURN d)")
"""The second asks every shard."""
_REMOVE: Final = "FOR d IN @@c FILTER d.name == @key && @value REMOVE d IN @@c RETURN [d._key, d._rev, null]"
_KEYS: Final = 4
_WAIT_MAX_S: Final = 90.0


class Workload:
    """Writes to a few documents from many clients."""

    def __init__(
        self, endpoints: Sequence[str], namespace: str, seed: int, *, keyed: bool = False, read_share: float = 0.1
    ) -> None:
        """Prepare; with `keyed` each query has an Idempotency-Key, and is repeated until some node answers it."""
        self.operations: list[Operation] = []
        self.errors: list[str] = []
        """Queries that were answered with an error; none of this workload should be."""
        self._endpoints = endpoints
        self._namespace = namespace
        self._seed = seed
        self._keyed = keyed
        self._read_share = read_share
        self._values = count()
        self._doomed = 0
        """The number of the document that is being written and removed."""

    def run(self, clients: int, queries: int, meanwhile: Callable[[], None] = lambda: None) -> None:
        """Send a number of queries from each client, and then read all documents."""
        with httpx.Client(timeout=_WAIT_MAX_S) as http:
            ask = partial(self._ask, http, Random(self._seed), clients)
            ask(LASTING[-1], "lasting", "k0")
            for number in range(clients * queries // 20 + 1):
                ask(LASTING[-1], "doomed", f"d{number:05}")
            with ThreadPoolExecutor(clients) as pool:
                running = [pool.submit(self._client, http, client, queries) for client in range(clients)]
                meanwhile()
                for one in running:
                    one.result()
            for number in range(_KEYS):
                self._read(http, Random(self._seed), clients, f"k{number}")

    def _client(self, http: httpx.Client, client: int, queries: int) -> None:
        random = Random(f"{self._seed} {client}")
        for _ in range(queries):
            draw, key, doomed = random.random(), f"k{random.randrange(_KEYS)}", self._doomed
            if random.random() < self._read_share:
                self._read(http, random, client, key)
            elif draw < 0.05:
                self._ask(http, random, client, _REMOVE, "doomed", f"d{doomed:05}")
                self._doomed = max(self._doomed, doomed + 1)
            elif draw < 0.2:
                self._ask(http, random, client, random.choice(UPDATES), "doomed", f"d{doomed:05}")
            else:
                self._ask(http, random, client, random.choice(LASTING), "lasting", key)

    def _read(self, http: httpx.Client, random: Random, client: int, key: str) -> None:
        invoked = history.now()
        (found,) = self._rows(http, random, random.choice(_READS), {"key": key}, None)
        value, version = (None, None) if found is None else (found["value"], int(found["_rev"]))
        self.operations.append(
            Operation(client, "read", key, invoked, history.now(), "ok", value=value, version=version)
        )

    def _ask(self, http: httpx.Client, random: Random, client: int, query: str, collection: str, key: str) -> None:
        value, invoked = f"{self._namespace}-{next(self._values)}", history.now()
        params = {"@c": collection, "key": key, "value": value}
        rows = self._rows(http, random, query, params, value if self._keyed else None)
        completed = history.now()
        for written, read, made in rows:
            self.operations.append(
                Operation(
                    client,
                    "insert" if read is None else "cas",
                    written,
                    invoked,
                    completed,
                    "ok",
                    argument=value,
                    expected=read and int(read),
                    version=made and int(made),
                )
            )

    def _rows(self, http: httpx.Client, random: Random, query: str, params: dict[str, str], key: str | None) -> Any:
        body = {"namespace": self._namespace, "query": query, "params": params}
        headers = {} if key is None else {"Idempotency-Key": key}
        deadline_s = time.monotonic() + _WAIT_MAX_S
        while True:
            may_repeat = self._keyed and time.monotonic() < deadline_s
            try:
                answer = http.post(f"{random.choice(self._endpoints)}/query/aql", json=body, headers=headers)
            except httpx.TransportError:
                if may_repeat:
                    continue
                raise
            if answer.is_success:
                return answer.json()["results"]
            if answer.status_code not in (421, 502, 503, 504) or not may_repeat:
                self.errors.append(f"{query}: {answer.text}")
                return []
