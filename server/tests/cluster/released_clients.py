"""A writer and a reader for the Python SDK of the previous release, which the caller puts on the PYTHONPATH.

    python released_clients.py ENDPOINT COLLECTION [RETRIES]

They run until standard input ends. Each line of it is answered with a report in JSON, and so is its end.
"""

from __future__ import annotations

import json
import random
import sys
import threading
from collections.abc import Callable
from itertools import count
from typing import Any

import themis

_PAUSE_S = 0.02
"""Between calls, which leaves the nodes most of a small machine."""


def main(endpoint: str, collection: str, retries: str | None = None) -> None:
    options: dict[str, Any] = {}
    if retries is not None:
        options = {"max_retries": int(retries), "retry_budget": themis.RetryBudget(reserve=int(retries))}
    acknowledged: dict[str, int] = {}
    failures: list[str] = []
    calls = {"write": 0, "read": 0}
    ended, numbers = threading.Event(), count()

    def write(db: themis.ThemisClient) -> None:
        number = next(numbers)
        key = f"k{number}" if number % 3 or not acknowledged else random.choice(list(acknowledged))
        db.put("document", collection, key, {"number": number})
        acknowledged[key] = number

    def read(db: themis.ThemisClient) -> None:
        known = dict(acknowledged)
        for key in random.sample(list(known), min(len(known), 1)):
            found = db.get("document", collection, key)
            if found is None or found["number"] < known[key]:
                failures.append(f"{key} is {found}, but number {known[key]} was acknowledged")
        if calls["read"] % 20 == 0 and known:
            keys = list(db.query(f"FOR d IN {collection} RETURN d._key"))
            if len(keys) != len(set(keys)) or known.keys() - set(keys):
                failures.append(f"a scan has {len(keys)} rows, {len(set(keys))} keys, and lacks {known.keys() - keys}")

    def repeat(name: str, call: Callable[[themis.ThemisClient], None]) -> None:
        with themis.ThemisClient([endpoint], **options) as db:
            while not ended.wait(_PAUSE_S):
                try:
                    call(db)
                    calls[name] += 1
                except Exception as error:  # the test fails on each
                    failures.append(f"{name}: {error!r}")

    def report() -> None:
        state = {"version": themis.__version__, "acknowledged": dict(acknowledged), "failures": failures, **calls}
        print(json.dumps(state), flush=True)

    threads = [threading.Thread(target=repeat, args=each) for each in (("write", write), ("read", read))]
    for thread in threads:
        thread.start()
    for _ in sys.stdin:
        report()
    ended.set()
    for thread in threads:
        thread.join()
    report()


if __name__ == "__main__":
    main(*sys.argv[1:])
