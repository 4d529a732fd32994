"""Writes documents until its input ends, then prints the outcomes and what is stored."""

from __future__ import annotations

import json
import os
import select
import sys
import uuid

from themis import ThemisClient, ThemisError


def main() -> None:
    acknowledged: list[str] = []
    failed: list[str] = []
    with ThemisClient(os.environ["THEMIS_ENDPOINT"].split(",")) as db:

        def write() -> None:
            name = uuid.uuid4().hex
            db.put("document", "writes", f"w{name}", {"name": name})
            acknowledged.append(name)

        write()
        print("writing", flush=True)
        while not select.select([sys.stdin], [], [], 0.25)[0]:
            try:
                write()
            except ThemisError as error:
                failed.append(str(error))
        stored = list(db.query("FOR d IN writes RETURN d.name"))
    print(json.dumps({"acknowledged": acknowledged, "failed": failed, "stored": stored}))


if __name__ == "__main__":
    main()
