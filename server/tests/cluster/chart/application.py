"""Writes numbered documents until its input ends, then prints the outcomes and what is stored."""

from __future__ import annotations

import json
import select
import sys
import time

from themis import ThemisClient, ThemisError


def main() -> None:
    acknowledged: list[int] = []
    failed: list[float] = []
    with ThemisClient(sys.argv[1:]) as db:
        while not select.select([sys.stdin], [], [], 0.1)[0]:
            number = len(acknowledged) + len(failed)
            try:
                db.put("document", "numbers", f"n{number}", {"n": number})
            except ThemisError:
                failed.append(time.time())
            else:
                acknowledged.append(number)
        stored = list(db.query("FOR d IN numbers RETURN d.n"))
    print(json.dumps({"acknowledged": acknowledged, "failed": failed, "stored": stored}))


if __name__ == "__main__":
    main()
