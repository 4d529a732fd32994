"""Place orders in transactions: an order and its stock change together, so nothing is sold twice."""

import os
from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

from themis import ForeignKeyDefinition, ThemisClient, Transaction


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with ThemisClient([endpoint], namespace="samples") as db:
        item = f"lamp-{uuid4().hex[:8]}"
        db.put("document", "stock", item, {"left": 3})
        db.put("document", "reviews", item, {"item": item, "stars": 5})
        # A review needs its item, and is deleted with it.
        of_item = ForeignKeyDefinition(fields=["item"], references="stock", on_delete="cascade")
        db.set_schema("reviews", {}, foreign_keys=[of_item])

        # No two orders can have the same number: a duplicate would raise UniqueViolation.
        db.create_collection("orders", "document", exist_ok=True)
        db.create_index("orders", ["item", "number"], unique=True, sparse=True)

        # It runs again after a conflict, so it has no effects outside the transaction.
        def order(tx: Transaction) -> str | None:
            stock = tx.get("document", "stock", item)
            if stock is None or stock["left"] == 0:
                return None
            tx.patch("document", "stock", item, {"left": stock["left"] - 1})
            return tx.insert("document", "orders", {"item": item, "number": stock["left"]})

        with ThreadPoolExecutor(5) as customers:
            orders = [key for key in customers.map(db.run_transaction, [order] * 5) if key is not None]
        print(f"5 customers, {len(orders)} orders, stock {db.get('document', 'stock', item)}")
        assert len(orders) == 3

        # One attempt: a conflict would raise TransactionConflict at the end of the block.
        with db.transaction() as tx:
            tx.collection("stock").delete(item)
            for key in orders:
                tx.collection("orders").delete(key)
        assert db.get("document", "reviews", item) is None


if __name__ == "__main__":
    main()
