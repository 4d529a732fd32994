"""Place orders in transactions: an order and its stock change together, so nothing is sold twice."""

import os
from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

from themis import DatabaseTransaction, ForeignKeyDefinition, connect


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with connect(endpoint, namespace="samples") as db:
        item = f"lamp-{uuid4().hex[:8]}"
        db.collection("stock").put(item, {"left": 3})
        db.collection("reviews").put(item, {"item": item, "stars": 5})
        # A review needs its item, and is deleted with it.
        of_item = ForeignKeyDefinition(fields=["item"], references="stock", on_delete="cascade")
        db.admin.set_schema("reviews", {}, foreign_keys=[of_item])

        # No two orders can have the same number: a duplicate would raise UniqueViolation.
        db.collection("orders").create_index(["item", "number"], unique=True, sparse=True)

        # It runs again after a conflict, so it has no effects outside the transaction.
        def order(tx: DatabaseTransaction) -> str | None:
            stock = tx.collection("stock").get(item)
            if stock is None or stock["left"] == 0:
                return None
            tx.collection("stock").patch(item, {"left": stock["left"] - 1})
            return tx.collection("orders").insert({"item": item, "number": stock["left"]}).key

        with ThreadPoolExecutor(5) as customers:
            orders = [key for key in customers.map(db.transaction, [order] * 5) if key is not None]
        print(f"5 customers, {len(orders)} orders, stock {db.collection('stock').get(item)}")
        assert len(orders) == 3

        db.collection("orders").delete_many(orders)
        db.collection("stock").delete(item)
        assert db.collection("reviews").get(item) is None


if __name__ == "__main__":
    main()
