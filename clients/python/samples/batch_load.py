"""Load many rows with few requests, read some back, and see what a partial failure looks like."""

import os
import time

from themis import PutManyError, connect

ROWS = 5_000


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with connect(endpoint, namespace="samples") as db:
        squares = db.collection("squares")
        began = time.perf_counter()
        # With keys made from the rows, loading twice changes nothing.
        count = squares.put_many((number, {"square": number**2}) for number in range(ROWS))
        print(f"{count} rows in {time.perf_counter() - began:.2f} s")
        print("on the server:", squares.count())
        print("two that are there, one that is not:", squares.get_many([3, ROWS + 1, 5]))

        try:
            squares.put_many({"1": {"square": 1}, "not/a/key": {"square": 0}})
        except PutManyError as error:
            print(error)


if __name__ == "__main__":
    main()
