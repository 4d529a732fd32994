"""Book a court only if it is free: queries in a transaction are serializable, so nothing is booked twice."""

import os
from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

from themis import DatabaseTransaction, connect


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with connect(endpoint, namespace="samples") as db:
        day = f"day-{uuid4().hex[:8]}"
        # With the index, bookings of different courts or days do not conflict.
        db.collection("bookings").create_index(["day", "court"])

        def book(tx: DatabaseTransaction) -> bool:
            if tx.query("FOR b IN bookings FILTER b.court == @c && b.day == @d RETURN 1", {"c": 3, "d": day}):
                return False
            tx.query("INSERT {court: @c, day: @d} INTO bookings", {"c": 3, "d": day})
            return True

        with ThreadPoolExecutor(5) as players:
            assert sum(players.map(db.transaction, [book] * 5)) == 1

        # Both queries read one snapshot, whatever is booked meanwhile.
        def report(tx: DatabaseTransaction) -> str:
            courts = tx.query("FOR b IN bookings FILTER b.day == @day RETURN b.court", {"day": day})
            (total,) = tx.query("RETURN LENGTH(bookings)")
            return f"courts booked on {day}: {courts}; bookings in all: {total}"

        print(db.transaction(report, read_only=True))


if __name__ == "__main__":
    main()
