"""Read from the nearest replica with session consistency, and pass the session to another client."""

import os
from uuid import uuid4

from themis import ConnectOptions, LagExceeded, connect


def main() -> None:
    endpoints = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    # By default, reads may lag and go to a replica near dc1; writes always go to the leaders.
    near: ConnectOptions = {"namespace": "samples", "consistency": "eventual", "datacenter": "dc1"}
    uuid = str(uuid4())
    with connect(endpoints, **near) as shop:
        shop.collection("orders").put(uuid, {"state": "paid"})

        # The session records this client's writes, so the replica that serves the read has them.
        order = shop.collection("orders").get(uuid)
        assert order is not None
        print(order)

        # Another process continues the session: the token is a short string that fits in a cookie or a message.
        with connect(endpoints, **near) as invoices:
            invoices.merge_session(shop.session_token)
            assert invoices.collection("orders").get(uuid) == order

        # Bounded staleness: a replica that cannot guarantee the bound defers to the leader.
        try:
            print(shop.collection("orders").get(uuid, consistency="bounded", max_lag_ms=200))
        except LagExceeded as error:
            print(f"no replica is fresh enough; the best is {error.lag_ms} ms behind")
        shop.collection("orders").delete(uuid)


if __name__ == "__main__":
    main()
