"""Write, read, change and delete one document."""

import os

from themis import connect


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with connect(endpoint, namespace="samples") as db:
        people = db.collection("people")
        alice = people.insert({"name": "Alice", "age": 30}).key
        print("written:", alice)

        print("read:", people.get(alice))

        people.patch(alice, {"age": 31, "city": "Rome"})
        print("changed:", people.get(alice))

        people.delete(alice)
        print("deleted:", people.get(alice))


if __name__ == "__main__":
    main()
