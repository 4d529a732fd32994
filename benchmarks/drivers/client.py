"""`python client.py URL FOLDER`: runs one round for each collection name on standard input.

It prints the operation, the data and the CPU-ms of each call, then a terminator line (`database.END`).
"""

from __future__ import annotations

import gc
import json
import sys
import time
from collections.abc import Callable
from datetime import datetime
from pathlib import Path
from typing import Any

from pymongo import MongoClient, ReplaceOne

import themis

_END = "-- end of the answer --"

Documents = list[dict[str, Any]]
Operations = dict[str, Callable[[Documents], int]]
"""Each returns the number of documents that it processed."""

_ROUND = (
    ("put_many", "orders"),
    ("batch_put", "orders"),
    ("batch_get", "orders"),
    ("batch_delete", "orders"),
    ("put_many", "events"),
)


def _themisdb(url: str, name: str) -> Operations:
    db = themis.connect(url)
    client = db.client
    return {
        "put_many": db.collection(name).put_many,
        "batch_put": lambda rows: len(client.batch_put("document", name, {row.pop("_key"): row for row in rows}).ok),
        "batch_get": lambda rows: len(client.batch_get("document", name, [row["_key"] for row in rows]).ok),
        "batch_delete": lambda rows: len(client.batch_delete("document", name, [row["_key"] for row in rows]).ok),
    }


def _mongodb(url: str, name: str) -> Operations:
    handle = MongoClient[Any](url).bench[name]

    def by_key(rows: Documents) -> dict[str, Any]:
        return {"_id": {"$in": [row["_id"] for row in rows]}}

    def replace(rows: Documents) -> int:
        return handle.bulk_write([ReplaceOne({"_id": row.pop("_id")}, row, upsert=True) for row in rows]).matched_count

    return {
        "put_many": lambda rows: len(handle.insert_many(rows).inserted_ids),
        "batch_put": replace,
        "batch_get": lambda rows: len(handle.find(by_key(rows)).to_list()),
        "batch_delete": lambda rows: handle.delete_many(by_key(rows)).deleted_count,
    }


def _read(file: Path, key: str) -> Documents:
    rows = json.loads(file.read_text(encoding="utf-8").replace('"_key"', f'"{key}"'))
    return [row | {"at": datetime.fromisoformat(row["at"])} if "at" in row else row for row in rows]


def main(url: str, folder: Path) -> None:
    """Run rounds until the end of the input."""
    connect, key = (_mongodb, "_id") if url.startswith("mongodb:") else (_themisdb, "_key")
    loaded = {data: _read(folder / f"{data}.json", key) for data in ("orders", "events")}
    gc.freeze()  # collections would otherwise charge the input to whichever call they interrupt
    for line in sys.stdin:
        operations = connect(url, line.strip())
        for operation, data in _ROUND:
            rows = [dict(row) for row in loaded[data]]  # a call may change them
            began_s = time.process_time()
            count = operations[operation](rows)
            cpu_ms = 1000 * (time.process_time() - began_s)
            if count != len(rows):
                sys.exit(f"{operation} processed {count} of {len(rows)} documents")
            print(json.dumps([operation, data, cpu_ms]))
        print(_END, flush=True)


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]))
