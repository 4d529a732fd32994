"""Address entities by your own names, by the IDs that queries return, or by UUIDs that the SDK generates."""

import os

from themis import InvalidName, connect


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with connect(endpoint, namespace="samples") as db:
        airports = db.collection("airports")
        airports.put("EWR", {"city": "Newark"})
        print("by its name:", airports.get("EWR"))
        print("by its id:", airports.get("airports/EWR"))

        key = db.collection("notes").insert({"text": "call back"}).key
        print("a new note:", key, db.collection("notes").get(key))

        try:
            airports.get("EWR/LAX")
        except InvalidName as error:
            print(error)
        airports.delete("EWR")


if __name__ == "__main__":
    main()
