"""An idempotency key belongs to a namespace, not to its name."""

import httpx

from server.tests.process import Fleet


def test_the_next_namespace_of_a_name_gets_no_replays_and_no_repeated_drop(fleet: Fleet) -> None:
    with httpx.Client(base_url=fleet.start().endpoint, timeout=60) as client:

        def once(key: str, method: str, path: str, body: object = None) -> None:
            first, second = [client.request(method, path, json=body, headers={"Idempotency-Key": key}) for _ in "12"]
            assert [one.is_success for one in (first, second)] == [True, True], first.text + second.text
            assert ["Idempotency-Replayed" in one.headers for one in (first, second)] == [False, True]

        def query(text: str) -> dict[str, str]:
            return {"query": text, "namespace": "acme"}

        batches = {"options": {"in_batches": True}}
        requests = [
            ("atomic", "POST", "/query/aql", query("INSERT {} INTO notes RETURN NEW")),
            ("streamed", "POST", "/query/aql", query("INSERT {} INTO notes RETURN MD5(NEW)") | batches),
            ("catalog", "POST", "/namespaces/acme/collections", {"name": "more", "model": "document"}),
        ]
        for tenant in range(4):  # each request creates the namespace in turn
            for request in requests[tenant:] + requests[:tenant]:
                once(*request)
            if tenant:
                client.delete("/namespaces/acme?force=true", headers={"Idempotency-Key": "drop-0"})
            assert client.post("/query/aql", json=query("RETURN LENGTH(notes)")).json()["results"] == [2]
            once(f"drop-{tenant}", "DELETE", "/namespaces/acme?force=true")
