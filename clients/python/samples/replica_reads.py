"""Read from the nearest replica with session consistency, and pass the session to another client."""

import os
from typing import Any
from uuid import uuid4

from themis import LagExceeded, ThemisClient


def main() -> None:
    endpoints = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080").split(",")
    # By default, reads may lag and go to a replica near dc1; writes always go to the leaders.
    near: dict[str, Any] = {"consistency": "eventual", "datacenter": "dc1"}
    uuid = str(uuid4())
    with ThemisClient(endpoints, namespace="samples", **near) as shop:
        shop.put("document", "orders", uuid, {"state": "paid"})

        # The session records this client's writes, so the replica that serves the read has them.
        order = shop.get_entity("document", "orders", uuid)
        assert order is not None
        print(f"{order.doc} from {order.node}, a {order.role}, at most {order.lag_ms} ms behind")
        assert order.doc == {"state": "paid"}

        # Another process continues the session: the token is a short string that fits in a cookie or a message.
        with ThemisClient(endpoints, namespace="samples", **near) as invoices:
            invoices.merge_session(shop.session_token)
            assert invoices.get("document", "orders", uuid) == {"state": "paid"}

        # Bounded staleness: a replica that cannot guarantee the bound defers to the leader.
        try:
            print(shop.get("document", "orders", uuid, consistency="bounded", max_lag_ms=200))
        except LagExceeded as error:
            print(f"no replica is fresh enough; the best is {error.lag_ms} ms behind")
        shop.delete("document", "orders", uuid)


if __name__ == "__main__":
    main()
