"""The parts of a multiplexed request are answered, authorized and charged like requests of their own."""

from __future__ import annotations

import io
from typing import Any

import httpx
import pytest

from server.tests.access_client import Caller, outcome, urn
from server.tests.integration.access.tenants import Tenants

_OF_THE_CONNECTION = {"connection", "content-length", "date", "server", "themis-multiplex"}


def part(method: str, name: str, body: str = "", **headers: str) -> dict[str, Any]:
    own = {key.replace("_", "-"): value for key, value in headers.items()}
    own |= {"X-Request-Id": "mine", "Content-Type": "application/json"}
    return {"method": method, "target": f"/entity/{name}", "headers": own, "body": body}


def multiplex(caller: Caller, parts: list[dict[str, Any]], **headers: str) -> list[httpx.Response]:
    stream = io.BytesIO(caller("POST", "/multiplex", {"requests": parts}, **headers).raise_for_status().content)
    responses = {}
    while line := stream.readline():
        index, status, head_bytes, body_bytes = map(int, line.split())
        fields = dict(field.split(": ", 1) for field in stream.read(head_bytes).decode().split("\r\n"))
        responses[index] = httpx.Response(status, headers=fields, content=stream.read(body_bytes))
    return [responses[index] for index in range(len(parts))]


def essence(response: httpx.Response) -> object:
    # Background work advances the versions of shards.
    ignored = _OF_THE_CONNECTION | {"cache-control", "themis-session", "themis-topology-epoch"}
    headers = {name: value for name, value in response.headers.items() if name not in ignored}
    return response.status_code, headers, "themis-session" in response.headers, response.content


@pytest.mark.parametrize("name", ["guest", "reader", "writer", "read_only", "foreigner"])
def test_a_part_gets_the_response_of_a_single_request(tenants: Tenants, name: str) -> None:
    caller = tenants[name]
    parts = [
        part("GET", urn("shop")),
        part("GET", urn("rival")),
        part("HEAD", urn("shop")),
        part("HEAD", urn("shop", 999)),
        part("GET", urn("shop", 999)),
        part("GET", urn("shop") + "?consistency=eventual", Themis_Session="broken"),
        part("GET", "no-urn"),
        part("GET", "a/b"),
        part("PUT", urn("shop"), "{}", If_None_Match="*"),
        part("PUT", urn("shop"), '{"é\n'),
        part("DELETE", urn("shop"), If_Match='"1"'),
    ]

    alone = [caller(one["method"], one["target"], one["body"].encode(), **one["headers"]) for one in parts]

    assert list(map(essence, multiplex(caller, parts))) == list(map(essence, alone))


def test_each_write_has_its_own_idempotency_key(tenants: Tenants) -> None:
    parts = [part("PUT", urn("shop", 100), "{}", Idempotency_Key="own"), part("PUT", urn("shop", 101), "{}")]

    first, again = [multiplex(tenants["writer"], parts, Idempotency_Key="outer") for _ in range(2)]

    assert list(map(outcome, first + again)) == [201, 201, 201, 200]
    assert ["Idempotency-Replayed" in one.headers for one in again] == [True, False]


def test_a_read_does_not_wait_for_the_write_before_it(tenants: Tenants) -> None:
    parts = [part("PUT", urn("shop", 102), "{}"), part("GET", urn("shop"))]

    response = tenants["writer"]("POST", "/multiplex", {"requests": parts})

    assert response.content.startswith(b"1 200 ")
    assert b"0 201 " in response.content


def test_each_part_is_charged_to_the_quota(tenants: Tenants) -> None:
    tenants.root.ok("PUT", "/access/quotas/rival", {"requests_per_s": 1})
    try:
        parts = [part("GET", urn("rival"))] * 63 + [part("GET", urn("shop"))]
        *limited, other = map(outcome, multiplex(tenants["neighbor"], parts))
    finally:
        tenants.root.ok("DELETE", "/access/quotas/rival")

    assert (set(limited), other) == ({200, "rate_limited"}, 200)


@pytest.mark.parametrize(
    "others",
    [
        [part("GET", urn("shop"))] * 64,
        [part("GET", urn("shop"), Authorization="Bearer other")],
        [part("GET", urn("shop"), X_Forwarded_For="192.0.2.1")],
        [{"method": "GET", "target": "/topology"}],
        [{"method": "POST", "target": "/multiplex"}],
    ],
)
def test_an_invalid_request_carries_out_no_part(tenants: Tenants, others: list[dict[str, Any]]) -> None:
    writer = tenants["writer"]

    response = writer("POST", "/multiplex", {"requests": [part("PUT", urn("shop", 200), "{}"), *others]})

    assert outcome(response) == "invalid_body"
    assert outcome(writer("GET", f"/entity/{urn('shop', 200)}")) == "entity_not_found"


@pytest.mark.parametrize("header", ["X-Forwarded-For", "Forwarded", "X-Real-IP", "Via", "Connection", "X-Other"])
def test_it_is_not_announced_through_a_proxy(tenants: Tenants, header: str) -> None:
    response = httpx.get(tenants["reader"]("GET", "/health/live").url, headers={header: "close"})

    assert ("Themis-Multiplex" in response.headers) == (header == "X-Other")
