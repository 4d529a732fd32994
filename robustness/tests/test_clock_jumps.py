"""A retry under an SDK's idempotency key writes once, also if the leader's clock has jumped in between."""

import random
import time
from uuid import uuid4

import httpx
import pytest

from robustness.faults import FaultContext, clocks
from themis import connect
from tools.waiting import wait_for

JUMP_S = 72 * 3600  # longer than the retention of keys
URN = "urn:themis:document:shop:{}:{}".format
REQUESTS = {
    "put": ("PUT", f"/entity/{URN('rows', uuid4())}", {}),
    "put under a unique index": ("PUT", f"/entity/{URN('uniques', uuid4())}", {"n": 1}),
    "generated primary key": ("POST", "/namespaces/shop/collections/numbered/entities", {}),
    "batch": ("POST", "/batch/put", {"items": [{"urn": URN("rows", uuid4()), "doc": {}} for _ in range(9)]}),
    "transaction": ("POST", "/transactions", {"operations": [{"op": "put", "urn": URN("rows", uuid4()), "doc": {}}]}),
    "catalog change": ("POST", "/namespaces/shop/collections", {"name": "once", "model": "document"}),
    "query": ("POST", "/query/aql", {"query": "INSERT {} INTO rows", "namespace": "shop"}),
}


@pytest.mark.skipif(clocks.library() is None, reason="needs libfaketime; on Debian: apt-get install -y faketime")
async def test_every_kind_of_write_is_replayed(cluster, undo):
    (endpoint,) = cluster.endpoints
    with connect(f"{endpoint}/shop") as db:
        for name in ("rows", "uniques", "numbered"):
            db.admin.create_collection(name, "document")
        db.admin.create_index("uniques", ["n"], unique=True)
        db.admin.set_schema("numbered", {}, primary_key=["id"], generated={"id": "sequence:ids"})

        def send_all():
            for number, (method, path, body) in enumerate(REQUESTS.values()):
                headers = {"Idempotency-Key": f"7e315db0{number:024x}"}
                httpx.request(method, endpoint + path, json=body, headers=headers, timeout=60).raise_for_status()
            return [db.query(f"FOR d IN {name} SORT d._key RETURN d._rev") for name in ("rows", "uniques", "numbered")]

        revisions = send_all()
        assert [len(each) for each in revisions] == [12, 1, 1]
        await clocks.WrongClock("jump", "", f"+{JUMP_S}").start(FaultContext(cluster, undo, random.Random(1)))
        wait_for(lambda: db.query("RETURN DATE_NOW()")[0] / 1000 > time.time() + JUMP_S / 2, "the clock to jump")

        assert send_all() == revisions
