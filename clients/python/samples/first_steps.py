"""Write, read, change and delete one document."""

import os

from themis import ThemisClient


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with ThemisClient(endpoint, namespace="samples") as client:
        people = client.collection("people")
        alice = people.insert({"name": "Alice", "age": 30})
        print("written:", alice)

        print("read:", people.get(alice))

        people.patch(alice, {"age": 31, "city": "Rome"})
        print("changed:", people.get(alice))

        people.delete(alice)
        print("deleted:", people.get(alice))


if __name__ == "__main__":
    main()
