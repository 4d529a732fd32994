"""A real node applies each kind of write once under its key: across access modes, and for the whole retention."""

from __future__ import annotations

import time

import httpx
import pytest

from server.tests.access_client import Caller, urn
from server.tests.process import Fleet
from tools.waiting import wait_for

pytestmark = pytest.mark.core

RETENTION_S = 600


@pytest.fixture(scope="module")
def anybody(tmp_path_factory):
    with Fleet(tmp_path_factory.mktemp("keys")) as fleet:
        node = fleet.start(settings={"idempotency.retention_s": RETENTION_S})
        with httpx.Client(base_url=node.endpoint, timeout=120) as http:
            yield Caller(http)


def replays(caller, namespace):
    """Send one write of each kind, and return which were replayed."""
    here, insert = f"/namespaces/{namespace}", {"namespace": namespace, "query": "INSERT {} INTO docs"}
    update = {
        "namespace": namespace,
        "collection": "docs",
        "op": "update",
        "key": "a",
        "changes": {"inc": {"n": 1}},
        "upsert": True,
    }
    requests = [
        ("POST", "/namespaces", {"name": namespace}),
        ("PUT", f"/entity/{urn(namespace)}", {}),
        ("PATCH", f"/entity/{urn(namespace)}", {"n": 1}),
        ("DELETE", f"/entity/{urn(namespace)}", None),
        ("POST", f"{here}/collections/docs/entities", {}),
        ("POST", "/batch/put", {"items": [{"urn": urn(namespace, n), "doc": {}} for n in range(2, 9)]}),
        (
            "POST",
            "/transactions",
            {"operations": [{"op": "put", "urn": urn(namespace, n), "doc": {}} for n in (9, 10)]},
        ),
        ("POST", "/documents/write", update),
        ("POST", f"{here}/sequences/bills/next", None),
        ("POST", "/query/aql", insert),
        ("POST", "/transactions/script", insert),
        ("POST", "/query/detached", insert),
    ]
    responses = [caller(*one, Idempotency_Key=f"{namespace}-{at}") for at, one in enumerate(requests)]
    assert [one.text for one in responses if not one.is_success] == []
    return ["Idempotency-Replayed" in one.headers for one in responses]


def test_a_retry_is_replayed_after_any_change_of_the_access_mode(anybody):
    app = anybody.new_user("admin *")
    assert not any(replays(app, "early"))
    for mode in ("observe", "enforced"):
        app.ok("PUT", "/access/mode", {"mode": mode})
        assert all(replays(app, "early"))
    assert not any(replays(app, "late"))
    app.ok("PUT", "/access/mode", {"mode": "open"})
    assert all(replays(app, "late"))


def test_in_the_mode_open_a_retry_is_replayed_whatever_its_credentials(anybody):
    assert not any(replays(anybody, "adopted"))
    assert all(replays(anybody.new_user(), "adopted"))
    assert not any(replays(anybody.new_user(), "shared"))
    assert all(replays(anybody, "shared"))
    assert all(replays(anybody.new_user(), "shared"))


def test_the_retention_is_in_seconds(anybody):
    assert not any(replays(anybody, "kept"))
    until_s = time.monotonic() + 2 * RETENTION_S / 1000
    wait_for(lambda: time.monotonic() > until_s, "twice as many milliseconds")
    assert all(replays(anybody, "kept"))
