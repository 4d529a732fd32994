"""Queries MongoDB: `python mongodb_client.py PORT`, with commands as JSON lines on standard input.

Each response is JSON rows and a terminator line (`database.END`).
"""

from __future__ import annotations

import importlib
import json
import sys
from itertools import islice
from typing import Any

_END = "-- end of the answer --"
_INSERTS = 1_000


def main(port: int) -> None:
    """Execute commands until the end of the input."""
    database = importlib.import_module("pymongo").MongoClient("127.0.0.1", port).bench
    for line in sys.stdin:
        order = json.loads(line)
        collection = database[order["collection"]]
        if "file" in order:
            _fill(collection, order["file"])
        elif "index" in order:
            collection.create_index(order["index"])
        else:
            for row in collection.aggregate(order["pipeline"]):
                print(json.dumps(row))
        print(_END, flush=True)


def _fill(collection: Any, file: str) -> None:
    with open(file, encoding="utf-8") as lines:
        while some := list(islice(lines, _INSERTS)):
            pairs = [line.split("\t", 1) for line in some]
            collection.insert_many([{"_id": uuid, **json.loads(document)} for uuid, document in pairs])


if __name__ == "__main__":
    main(int(sys.argv[1]))
