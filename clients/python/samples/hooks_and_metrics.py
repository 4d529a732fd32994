"""Count and time the requests a client makes, log its retries, and carry a trace along."""

import os
import socket
import threading
from collections import Counter
from uuid import uuid4

from themis import Hooks, RequestEnd, RequestRetry, RequestStart, RetryPolicy, ThemisError, connect


class RequestMetrics(Hooks):
    """Totals by operation and outcome. One object may serve many clients and threads."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self.calls: Counter[str] = Counter()
        self.retries = 0
        self.seconds = 0.0

    def on_request_start(self, start: RequestStart) -> None:
        """Send the trace of the caller along."""
        start.headers["traceparent"] = f"00-{uuid4().hex}-{uuid4().hex[:16]}-01"

    def on_request_retry(self, retry: RequestRetry) -> None:
        """Log, with the id under which the server logged it, too."""
        with self._lock:
            self.retries += 1
        print(f"  attempt {retry.attempt} of {retry.operation} failed: {retry.reason} [{retry.request_id}]")

    def on_request_end(self, end: RequestEnd) -> None:
        """Count."""
        outcome = str(end.status) if end.error is None else type(end.error).__name__
        with self._lock:
            self.calls[f"{end.operation} {outcome}"] += 1
            self.seconds += end.duration_s


def call_unreachable_node(metrics: RequestMetrics) -> None:
    """Calls that fail are counted like others."""
    patience = RetryPolicy(retries_max=2, backoff_base_s=0.01)
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))  # a port on which nothing listens
        url = f"http://127.0.0.1:{unused.getsockname()[1]}"
    with connect(url, hooks=[metrics], retry=patience) as lonely:
        try:
            lonely.admin.version(timeout=5)
        except ThemisError as error:
            print("as expected:", error)


def main() -> None:
    endpoint = os.environ.get("THEMIS_ENDPOINT", "http://127.0.0.1:8080")
    metrics = RequestMetrics()
    call_unreachable_node(metrics)
    with connect(endpoint, namespace="samples", hooks=[metrics]) as db:
        people = db.collection("people")
        uuid = str(uuid4())
        people.put(uuid, {"name": "Alice"})
        for _ in range(10):
            people.get(uuid)
        people.get(str(uuid4()))
        people.delete(uuid)
        print(
            "the node's own metrics:",
            sum(not line.startswith("#") for line in db.client.metrics().splitlines()),
            "lines",
        )

    for name, count in sorted(metrics.calls.items()):
        print(f"{name}: {count}")
    calls = metrics.calls.total()
    print(f"{metrics.retries} retries, {1000 * metrics.seconds / calls:.2f} ms a call")


if __name__ == "__main__":
    main()
