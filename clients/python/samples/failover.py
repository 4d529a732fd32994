"""Write through a leader failure: no write fails, none is applied twice, and no acknowledged write is lost.

Start it on a cluster (`./themis cluster up --nodes 3`) and kill a node while it runs (`./themis cluster kill 2`, and
later `./themis cluster start 2`). On a single node it only writes and reads.

    THEMIS_ENDPOINT=http://127.0.0.1:8080,http://127.0.0.1:8081 SECONDS=20 python failover.py
"""

import os
import time
from uuid import uuid4

from themis import Hooks, RequestRetry, connect


class Retries(Hooks):
    """Counts the SDK's retries."""

    count = 0

    def on_request_retry(self, retry: RequestRetry) -> None:
        """Another attempt follows."""
        self.count += 1


def main() -> None:
    endpoints = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    seconds = int(os.environ.get("SECONDS", "2"))
    retries = Retries()
    acknowledged: dict[str, int] = {}
    with connect(endpoints, namespace="samples", hooks=[retries]) as db:
        ledger = db.collection("ledger")
        for second in range(1, seconds + 1):
            writes, slowest_s, retries.count = 0, 0.0, 0
            ends_at = time.monotonic() + 1
            while time.monotonic() < ends_at:
                uuid, number = str(uuid4()), len(acknowledged)
                started = time.monotonic()
                # The SDK gives each write an idempotency key, so a retry after a failover is applied only once.
                written = ledger.put(uuid, {"number": number})
                slowest_s = max(slowest_s, time.monotonic() - started)
                assert written.created, f"{uuid} was there before it was written: it was written twice"
                acknowledged[uuid] = number
                assert ledger.get(uuid) == {"_key": uuid, "_rev": written.rev, "number": number}
                writes += 1
                time.sleep(0.005)
            print(
                f"second {second}: {writes} writes acknowledged, the slowest took {slowest_s * 1000:.0f} ms, "
                f"{retries.count} retries",
                flush=True,
            )
        found = ledger.get_many(list(acknowledged))
        missing = [uuid for uuid, document in zip(acknowledged, found, strict=True) if document is None]
        assert [document and document["number"] for document in found] == list(acknowledged.values()), missing
        print(f"{len(acknowledged)} writes acknowledged, {len(missing)} missing")
        ledger.delete_many(list(acknowledged))


if __name__ == "__main__":
    main()
