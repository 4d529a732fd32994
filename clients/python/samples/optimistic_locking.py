"""Optimistic locking: many threads update one document without lost updates, by writing only if the version matches."""

import os
from concurrent.futures import ThreadPoolExecutor

from themis import DocumentCollection, PreconditionFailed, connect

THREADS, STEPS = 4, 10


def increment(counters: DocumentCollection, counter: str) -> int:
    """Add one to the counter; returns how many tries it took."""
    tries = 0
    while True:
        tries += 1
        current = counters.get(counter)
        assert current is not None
        try:
            counters.put(counter, {"value": current["value"] + 1}, if_match=current["_rev"])
        except PreconditionFailed:
            continue  # a concurrent write won: read again
        return tries


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with connect(endpoint, namespace="samples") as db, ThreadPoolExecutor(THREADS) as threads:
        counters = db.collection("counters")
        counter = counters.insert({"value": 0}).key
        tries = sum(threads.map(lambda _: increment(counters, counter), range(THREADS * STEPS)))
        final = counters.get(counter)
        print(f"{THREADS * STEPS} increments by {THREADS} threads took {tries} tries; the counter says {final}")
        assert final is not None
        assert final["value"] == THREADS * STEPS
        counters.delete(counter)


if __name__ == "__main__":
    main()
