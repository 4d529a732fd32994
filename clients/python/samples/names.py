"""Address entities by your own names, by the IDs that queries return, or by UUIDs that the SDK generates."""

import os

from themis import InvalidName, ThemisClient


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with ThemisClient([endpoint], namespace="samples") as db:
        db.put("document", "airports", "EWR", {"city": "Newark"})
        print("by its name:", db.get("document", "airports", "EWR"))
        print("by its id:", db.get_by_urn("airports/EWR"))

        # Whatever the name, every program finds the same uuid, and so the same entity.
        entity = db.get_entity("document", "airports", "EWR")
        assert entity is not None
        print("by its uuid:", db.get("document", "airports", entity.urn.uuid))

        key = db.insert("document", "notes", {"text": "call back"})
        print("a new note:", key, db.get("document", "notes", key))

        try:
            db.get("document", "airports", "EWR/LAX")
        except InvalidName as error:
            print(error)
        db.delete("document", "airports", "EWR")


if __name__ == "__main__":
    main()
