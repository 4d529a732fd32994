"""The ways in which a call can fail, what the SDK has already retried, and what is left to the application."""

import os
import socket
from uuid import uuid4

from themis import (
    ApiError,
    Database,
    DuplicateKey,
    EncodingError,
    InvalidUrn,
    RetryPolicy,
    TimeoutError,
    TransportError,
    connect,
)


def rejected_by_the_server(db: Database) -> None:
    """An error response has a stable code to branch on."""
    uuid = str(uuid4())
    db.collection("accounts").put(uuid, {"balance": 10})
    try:
        db.collection("accounts").insert({"_key": uuid, "balance": 0})
    except DuplicateKey as error:
        print("it exists already:", error)
    try:
        db.collection("accounts").update(uuid, push={"balance": 1})
    except ApiError as error:
        print(f"{error.status} {error.code}, retryable: {error.retryable}, request {error.request_id}")
    db.collection("accounts").delete(uuid)


def never_sent(db: Database) -> None:
    """Invalid arguments are rejected before anything is sent."""
    try:
        db.collection("accounts").get("not/a/key")
    except InvalidUrn as error:
        print("no key:", error)
    try:
        db.collection("accounts").put(str(uuid4()), {"balance": float("nan")})
    except EncodingError as error:
        print("no JSON:", error)


def unreachable_node() -> None:
    """Retries end when they are used up, and never later than the timeout of the call."""
    patience = RetryPolicy(retries_max=2, backoff_base_s=0.01)
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))  # a port on which nothing listens
        url = f"http://127.0.0.1:{unused.getsockname()[1]}"
    with connect(url, retry=patience, timeout=5) as lonely:
        try:
            lonely.collection("accounts").put(str(uuid4()), {"balance": 1})
        except TransportError as error:
            print(f"{error.kind} after {error.attempts} attempts; may it have happened? {error.outcome_unknown}")
        except TimeoutError as error:
            print(f"timed out after {error.attempts} attempts")


def the_same_write_twice(db: Database) -> None:
    """A key of your own makes a write harmless to repeat, even by another process."""
    uuid, key = str(uuid4()), f"booking-{uuid4()}"
    first = db.collection("accounts").put(uuid, {"balance": 5}, idempotency_key=key)
    again = db.collection("accounts").put(uuid, {"balance": 5}, idempotency_key=key)
    print(f"the same revision: {again.rev == first.rev}")
    db.collection("accounts").delete(uuid)


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    with connect(endpoint, namespace="samples", timeout=10) as db:
        rejected_by_the_server(db)
        never_sent(db)
        unreachable_node()
        the_same_write_twice(db)


if __name__ == "__main__":
    main()
