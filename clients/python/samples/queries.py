"""Run AQL queries: all rows at once, a stream, an execution plan, and an error with its position."""

import os
from uuid import uuid4

from themis import QueryError, connect


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with connect(endpoint, namespace="samples") as db:
        trips = f"trips_{uuid4().hex[:8]}"
        to = ["Rome", "Oslo", "Rome", "Lima", "Rome", "Oslo"]
        db.collection(trips).put_many({f"trip-{n}": {"to": city, "km": n * 100} for n, city in enumerate(to)})

        # Values are parameters, never parts of the text; the name of a collection is one too.
        counted = (
            "FOR t IN @@trips FILTER t.km >= @km COLLECT to = t.to WITH COUNT INTO n SORT n DESC, to RETURN {to, n}"
        )
        for row in db.query(counted, {"@trips": trips, "km": 100}):
            print(f"{row['n']} trips to {row['to']}")

        # One state of all shards, while writes go on.
        snapshot = db.with_options(consistency="snapshot")
        print("in all:", *snapshot.query("RETURN SUM(FOR t IN @@trips RETURN t.km)", {"@trips": trips}), "km")

        with db.stream("FOR t IN @@trips SORT t.km RETURN t", {"@trips": trips}, timeout=120, batch_size=2) as rows:
            far = next(trip for trip in rows if trip["km"] >= 200)
            print("the nearest of 200 km or more goes to", far["to"])

        try:
            db.query("FOR t IN trips\n  FILTER t.km = 100\n  RETURN t")
        except QueryError as error:
            print(error)
        db.admin.drop_collection(trips)


if __name__ == "__main__":
    main()
