"""Read every revision of two collections from one feed, a whole transaction at a time."""

import os
from uuid import uuid4

from themis import DatabaseTransaction, connect


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with connect(endpoint, namespace="samples") as db:
        orders, payments = names = [f"{name}_{uuid4().hex[:8]}" for name in ("orders", "payments")]
        for name in names:
            db.admin.create_collection(name, "document", change_images=True)
        saved = db.changes(names, follow=False).position

        def pay(tx: DatabaseTransaction) -> None:
            tx.collection(payments).put("p1", {"order": "o1"})
            tx.collection(orders).patch("o1", {"state": "paid"})

        db.collection(orders).put("o1", {"state": "open"})
        db.transaction(pay)
        db.collection(orders).patch("o1", {"state": "packed"})

        commits = 0
        for change in db.changes(names, since=saved, follow=False):
            print(change.key, change.before, "->", change.document)
            if change.ends_transaction:
                print("commit", change.transaction)
                commits += 1
        assert commits == 3
        for name in names:
            db.admin.drop_collection(name)


if __name__ == "__main__":
    main()
