"""Every kind of keyed request is replayed whatever else is written, and refused whole when there is no room."""

import secrets
from uuid import uuid4

import httpx
import pytest

from server.tests.process import Fleet
from themis import ThemisClient, ThemisError, connect
from themis.transport import FailureKind, TransportFailure
from themis.transport.sockets import SocketTransport

LIMIT = 4
WRITES = {
    "put": lambda db, key: db.put("document", "rows", "a", {"n": 1}, idempotency_key=key),
    "constrained": lambda db, key: db.put("document", "uniques", "a", {"n": 1}, idempotency_key=key),
    "update": lambda db, key: db.collection("rows").update("a", inc={"n": 1}, idempotency_key=key),
    "update_where": lambda db, key: db.collection("rows").update_where({"is": 1}, inc={"n": 1}, idempotency_key=key),
    "batch": lambda db, key: db.batch_put(
        "document", "rows", {"a": {}, "b": {}}, idempotency_key=key
    ).raise_for_errors(),
    "query": lambda db, key: db.with_options(query_idempotency_key=key).query("INSERT {} INTO rows"),
    "journaled": lambda db, key: db.with_options(query_idempotency_key=key, in_batches=True).query(
        "INSERT {} INTO rows RETURN MD5(NEW)"
    ),
}


@pytest.fixture(scope="module")
def endpoint(tmp_path_factory):
    settings = {"shards.count": 1, "idempotency.records_max": LIMIT, "idempotency.generated_records_max": LIMIT}
    with Fleet(tmp_path_factory.mktemp("idempotency")) as fleet:
        yield fleet.start(settings=settings).endpoint


@pytest.mark.parametrize("kind", WRITES)
def test_a_full_namespace_replays_its_keys_and_refuses_only_new_ones(endpoint, kind):
    write, keys = WRITES[kind], [f"invoice-{kind}", str(uuid4()), uuid4().hex, secrets.token_hex(16)]
    with ThemisClient(endpoint, kind) as db, ThemisClient(endpoint, f"{kind}_neighbor") as neighbor:

        def revisions():
            return [db.query(f"FOR d IN {name} SORT d._key RETURN d._rev") for name in ("rows", "uniques")]

        for client in (db, neighbor):
            for name in ("rows", "uniques"):
                client.put("document", name, "a", {"is": 1, "n": 0})
        db.create_index("uniques", ["n"], unique=True)
        for key in keys:
            write(db, key)
        for _ in range(LIMIT):
            write(neighbor, str(uuid4()))
            for client in (db, db, db, neighbor):
                write(client, None)
        before = revisions()

        for key in keys:
            write(db, key)
        with pytest.raises(ThemisError, match=r"idempotency\.records_max"):
            write(db, str(uuid4()))
        assert revisions() == before


class LossyTransport(SocketTransport):
    """Loses the response to every other query."""

    queries = 0

    def send(self, request, timeout):
        response = super().send(request, timeout)
        if request.target == "/query/aql":
            self.queries += 1
            if self.queries % 2:
                raise TransportFailure(FailureKind.LOST, "the response was lost", sent=True)
        return response


def test_connect_retries_a_query_under_a_key_that_is_never_refused(endpoint):
    with connect(f"{endpoint}/generated", transport=LossyTransport()) as db:
        db.collection("rows").put("a", {"n": 0})
        for count in range(1, 2 * LIMIT):
            assert db.query("FOR r IN rows UPDATE r WITH {n: r.n + 1} IN rows RETURN NEW.n") == [count]


def test_a_browser_keeps_its_own_key_of_32_hex_digits(endpoint):
    headers = {"User-Agent": "Mozilla/5.0", "Accept": "application/json, application/problem+json", "X-Request-Id": "r"}
    path = f"/entity/urn:themis:document:browser:rows:{uuid4()}"
    with httpx.Client(base_url=endpoint, headers=headers, timeout=60) as client:

        def send(key):
            return client.put(path, json={}, headers={"Idempotency-Key": key})

        own = [f"{number:032x}" for number in range(LIMIT)]
        for key in own:
            send(key).raise_for_status()
        for number in range(2 * LIMIT):
            send(f"7e315db0{number:024x}").raise_for_status()
        assert send("f" * 32).json()["code"] == "quota_exceeded"
        assert all(["Idempotency-Replayed" in send(key).headers for key in own])


@pytest.mark.parametrize("kind", ["transaction", "delete", "delete_by_key", "detached"])
def test_a_refusal_names_the_limit(endpoint, kind):
    urn = f"urn:themis:document:{kind}:rows:{uuid4()}"
    by_key = f"/namespaces/{kind}/collections/rows/entities/{urn[-36:]}"
    method, path, body = {
        "transaction": ("POST", "/transactions", {"operations": [{"op": "put", "urn": urn, "doc": {}}]}),
        "delete": ("DELETE", f"/entity/{urn}", None),
        "delete_by_key": ("DELETE", by_key, None),
        "detached": ("POST", "/query/detached", {"query": "RETURN 1", "namespace": kind}),
    }[kind]
    with httpx.Client(base_url=endpoint, timeout=60) as client:

        def send(number):
            client.put(f"/entity/{urn}", json={}).raise_for_status()
            return client.request(method, path, json=body, headers={"Idempotency-Key": f"{kind}-{number}"})

        for number in range(LIMIT):
            send(number).raise_for_status()
        problem = send(LIMIT).json()
        assert (problem["code"], problem["quota"], problem["limit"]) == ("quota_exceeded", "idempotency_keys", LIMIT)
        assert "Idempotency-Replayed" in send(0).headers
