"""Walk through a collection page by page, stop, and go on later from the cursor."""

import os
from uuid import uuid4

from themis import connect


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with connect(endpoint, namespace="samples") as db:
        numbers = db.collection(f"walk_{uuid4().hex[:8]}")
        numbers.put_many({"n": n} for n in range(250))

        first = numbers.find(limit=100)
        print(f"the first page: {len(first)} documents from {first[0]['_key']} to {first[-1]['_key']}")

        rest = numbers.find(limit=200, after=first.next_cursor)
        print(f"from the cursor on: {len(rest)}")
        assert len(first) + len(rest) == numbers.count() == 250

        # Without pages, for any number of documents.
        print("the sum below 10:", sum(each["n"] for each in numbers.iterate({"n": {"$lt": 10}})))
        db.admin.drop_collection(numbers.name)


if __name__ == "__main__":
    main()
