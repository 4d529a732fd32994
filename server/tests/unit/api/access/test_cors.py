from __future__ import annotations

import pytest

from server.tests.unit.request import request as asked
from themis_server.api.access.cors import Cors
from themis_server.api.messages.request import Request
from themis_server.errors import ThemisServerError

ORIGIN = "https://console.example"
CORS = Cors([ORIGIN])


def request(method: str = "GET", **headers: str) -> Request:
    return asked(method, {name.replace("_", "-"): value for name, value in headers.items()})


def preflight_request(origin: str) -> Request:
    return request("OPTIONS", Origin=origin, Access_Control_Request_Method="PUT")


def test_without_origins_it_is_off() -> None:
    assert not Cors([]).enabled
    assert not Cors([]).is_preflight(preflight_request(ORIGIN))


def test_a_preflight_is_an_options_request_that_names_a_method() -> None:
    assert CORS.is_preflight(preflight_request(ORIGIN))
    assert not CORS.is_preflight(request("OPTIONS", Origin=ORIGIN))
    assert not CORS.is_preflight(request("GET", Origin=ORIGIN, Access_Control_Request_Method="PUT"))


def test_an_allowed_origin_gets_cors_headers() -> None:
    answer = CORS.preflight(preflight_request(ORIGIN), ["GET", "PUT"])

    assert answer.status == 204
    assert "Access-Control-Allow-Methods: GET, PUT\r\n" in answer.head
    assert "Idempotency-Key" in answer.head
    assert "If-Match" in answer.head
    assert f"Access-Control-Allow-Origin: {ORIGIN}\r\n" in CORS.head(preflight_request(ORIGIN))


@pytest.mark.parametrize(
    "origin", ["https://evil.example", "null", ORIGIN + ".evil.example", ORIGIN.upper(), "http://console.example", "*"]
)
def test_another_origin_gets_no_cors_headers(origin: str) -> None:
    assert CORS.preflight(preflight_request(origin), ["GET"]).head == ""
    assert CORS.head(request(Origin=origin)) == "Vary: Origin\r\n"


@pytest.mark.parametrize("configured", ["https://Console.Example", "HTTPS://console.example:443"])
def test_an_origin_is_allowed_however_it_is_written(configured: str) -> None:
    assert Cors([configured]).head(request(Origin="https://console.example")).startswith("Access-Control-Allow-Origin")


@pytest.mark.parametrize("cors", [CORS, Cors([])])
@pytest.mark.parametrize("origin", ["https://evil.example", "null", "http://127.0.0.1:9", "http://127.0.0.1:8080.evil"])
def test_a_page_of_another_origin_may_not_post(cors: Cors, origin: str) -> None:
    with pytest.raises(ThemisServerError) as raised:
        cors.check_write(request("POST", Origin=origin, Host="127.0.0.1:8080", Sec_Fetch_Site="cross-site"))
    assert raised.value.fields["parameter"] == "Origin"


@pytest.mark.parametrize("method", ["POST", "PUT", "PATCH", "DELETE"])
@pytest.mark.parametrize("site", ["cross-site", "same-site"])
def test_of_other_sites_only_allowed_origins_write(method: str, site: str) -> None:
    headers = {"Sec_Fetch_Site": site, "Content_Type": "application/json"}
    CORS.check_write(request(method, Origin=ORIGIN, **headers))
    with pytest.raises(ThemisServerError, match="cors_origins"):
        CORS.check_write(request(method, Origin="https://a.example", **headers))


def test_media_type_parameters_do_not_make_a_request_json() -> None:
    with pytest.raises(ThemisServerError):
        CORS.check_write(
            request("POST", Host="127.0.0.1:8080", Origin="https://a.example", Content_Type="text/plain;x=json")
        )


def test_programs_and_pages_of_this_server_or_an_allowed_origin_may_post() -> None:
    CORS.check_write(request("POST", Host="127.0.0.1:8080"))
    CORS.check_write(request("POST", Host="127.0.0.1:8080", Origin="http://127.0.0.1:8080"))
    CORS.check_write(request("POST", Host="db.example", Origin="https://db.example"))
    CORS.check_write(request("POST", Host="127.0.0.1:8080", Origin=ORIGIN))
    # Behind a proxy that puts its own Host, and after a preflight:
    CORS.check_write(request("POST", Host="127.0.0.1:8080", Origin="https://db.example", Sec_Fetch_Site="same-origin"))
    CORS.check_write(
        request("POST", Host="127.0.0.1:8080", Origin="https://a.example", Content_Type="application/json")
    )


def test_responses_to_an_allowed_origin_show_it_the_headers_that_clients_need() -> None:
    head = CORS.head(request(Origin=ORIGIN))

    for name in ("ETag", "Themis-Topology-Epoch", "Retry-After", "X-Request-Id", "Idempotency-Replayed"):
        assert name in head
    assert "Vary: Origin\r\n" in head
    assert "Credentials" not in head


def test_caches_keep_responses_to_different_origins_apart() -> None:
    assert CORS.head(request()) == "Vary: Origin\r\n"
