"""OpenID Connect against a real provider: on a real node, and its parts under a manual clock."""

from __future__ import annotations

import asyncio
import signal
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import httpx
import jwt
import pytest
from cryptography.hazmat.primitives.asymmetric import rsa

from server.tests.access_client import Caller, enforce, outcome, urn
from server.tests.integration.cases import OIDC_LOGIN
from server.tests.oidc.provider import Provider
from server.tests.process import Fleet, Node
from themis import ThemisClient
from themis_server.admin import oidc_logins, oidc_provider
from themis_server.admin.oidc_provider import FETCH_PAUSE_S, OidcProvider
from themis_server.admin.oidc_tokens import OidcTokens
from themis_server.clock import ManualClock
from themis_server.config.oidc_checks import check_oidc
from themis_server.config.oidc_sections import Oidc
from themis_server.security.rights import Grant
from themis_server.security.tokens import TokenRefused
from tools.waiting import wait_for

DOCUMENT = f"/entity/{urn('shop')}"


@pytest.fixture(scope="module")
def provider(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Provider]:
    with Provider(tmp_path_factory.mktemp("provider")) as running:
        yield running


@pytest.fixture(scope="module")
def node(provider: Provider, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("oidc")) as fleet:
        started = fleet.start(settings=provider.node_settings())
        yield started
        fleet.check_logs()
        assert "eyJ" not in started.output()  # how every JWT begins


@pytest.fixture(scope="module")
def root(node: Node) -> Iterator[Caller]:
    with httpx.Client(base_url=node.endpoint, timeout=30) as http:
        yield enforce(http)


def test_a_program_has_the_grants_of_its_groups(provider: Provider, root: Caller) -> None:
    job = Caller(root.http, provider.job_token())
    caller = job.ok("GET", "/access/caller")
    assert (caller["user"], caller["grants"]) == (
        "oidc:job",
        [{"user": "oidc:job", "role": "writer", "namespace": "shop"}],
    )
    assert "expires_at" in caller
    job.ok("PUT", f"/entity/{urn('shop', 2)}", {"of": "shop"})
    assert outcome(job("GET", f"/entity/{urn('bank')}")) == "namespace_not_found"
    assert outcome(job("GET", "/access/users")) == "forbidden"
    assert "oidc:job" in {item.get("user") for item in root.ok("GET", "/access/refusals")["items"]}
    assert outcome(Caller(root.http, provider.sign(groups=["others"]))("GET", DOCUMENT)) == "forbidden"


def test_a_namespace_in_which_groups_have_roles_cannot_be_dropped_for_another_tenant(root: Caller) -> None:
    for namespace in ("shop", "kiosk"):
        root.ok("PUT", f"/entity/{urn(namespace, 3)}", {})
    assert outcome(root("DELETE", "/namespaces/shop?force=true")) == "required_by_constraint"
    root.ok("GET", f"/entity/{urn('shop', 3)}")
    root.ok("DELETE", "/namespaces/kiosk?force=true")


def test_a_person_logs_in_with_a_code_and_its_verifier(provider: Provider, root: Caller) -> None:
    nobody = Caller(root.http)
    client = nobody.ok("GET", "/access/login")["oidc"]
    stolen = provider.authorize("dana", client) | {"code_verifier": "x" * 43}
    assert outcome(nobody("POST", "/access/login/oidc", stolen)) == "login_failed"
    login = provider.authorize("ann", client)
    answer = nobody.ok("POST", "/access/login/oidc", login)
    ann = Caller(root.http, answer["token"])
    assert (answer["user"], ann.ok("GET", DOCUMENT)) == ("oidc:ann", {"of": "shop"})
    assert outcome(ann("PUT", DOCUMENT, {})) == "forbidden"
    assert outcome(nobody("POST", "/access/login/oidc", login)) == "login_failed"


FAULTY: dict[str, tuple[Callable[[Provider], str], str]] = {
    "expired": (lambda p: p.sign(exp=int(time.time()) - 1), "has expired"),
    "endless": (lambda p: p.sign(exp=None), "lacks the claim exp"),
    "infinite": (lambda p: p.sign(exp=float("inf")), "exp or sub"),
    "early": (lambda p: p.sign(nbf=int(time.time()) + 3600), "not valid yet"),
    "audience": (lambda p: p.sign(aud=["other", "themis2"]), "audience is not themis"),
    "no audience": (lambda p: p.sign(aud=None), "lacks the claim aud"),
    "issuer": (lambda p: p.sign(iss=p.issuer + "/"), "issuer is not"),
    "no subject": (lambda p: p.sign(sub=None), "lacks the claim sub"),
    "name": (lambda p: p.sign(preferred_username="ann\x1b[2J"), "printable"),
    "groups": (lambda p: p.sign(groups={"dba": True}), "no list of names"),
    "none": (lambda p: jwt.encode(p.claims(), None, "none", {"kid": p.key_id("RS256")}), "must be signed"),
    "HS256": (lambda p: jwt.encode(p.claims(), "k" * 32, "HS256", {"kid": p.key_id("RS256")}), "must be signed"),
    "another type of key": (lambda p: p.sign("ES256", p.key_id("RS256")), "do not name a key"),
    "unknown key": (lambda p: p.sign(key_id="unknown"), "do not name a key"),
    "forged": (
        lambda p: jwt.encode(p.claims(), rsa.generate_private_key(65537, 2048), "RS256", {"kid": p.key_id("RS256")}),
        "signature",
    ),
    "altered": (lambda p: f"{p.sign(groups=['dba']).rpartition('.')[0]}.{p.sign().rpartition('.')[2]}", "signature"),
    "garbage": (lambda _: "a.b.c", "unknown, expired or revoked"),
}


@pytest.mark.parametrize("fault", FAULTY)
def test_a_faulty_token_is_refused_with_the_reason(provider: Provider, root: Caller, fault: str) -> None:
    make, reason = FAULTY[fault]
    response = Caller(root.http, make(provider))("GET", DOCUMENT)
    assert outcome(response) == "unauthenticated"
    assert reason in response.json()["detail"]


@pytest.mark.parametrize("algorithm", ["RS256", "ES256", "EdDSA"])
def test_asymmetric_algorithms_are_accepted(provider: Provider, root: Caller, algorithm: str) -> None:
    assert Caller(root.http, provider.sign(algorithm)).ok("GET", DOCUMENT) == {"of": "shop"}


def test_a_token_may_list_hundreds_of_groups(provider: Provider, root: Caller) -> None:
    token = provider.sign(groups=[*[f"{number:036}" for number in range(500)], "analysts"])
    assert Caller(root.http, token).ok("GET", DOCUMENT) == {"of": "shop"}


def test_observing_refuses_no_faulty_token(provider: Provider, root: Caller) -> None:
    root.ok("PUT", "/access/mode", {"mode": "observe"})
    status = Caller(root.http, provider.sign(aud="other"))("GET", DOCUMENT).status_code
    root.ok("PUT", "/access/mode", {"mode": "enforced"})
    assert status == 200


def test_a_name_makes_nobody_a_local_user_or_another_subject(provider: Provider, root: Caller) -> None:
    twin = Caller(root.http, provider.sign(sub=root.name, preferred_username=root.name))
    assert outcome(twin("GET", f"/entity/{urn('bank')}")) == "namespace_not_found"
    assert twin.ok("GET", "/access/tokens") == {"items": []}
    assert outcome(twin("POST", "/access/tokens", {})) == "invalid_body"
    assert outcome(twin("POST", "/access/tokens", {"user": root.name})) == "forbidden"
    assert outcome(twin("DELETE", f"/access/tokens/{root.token_id}")) == "token_not_found"
    assert outcome(twin("PUT", f"/access/users/{root.name}/password", {"password": "long enough"})) == "forbidden"
    cursor = "/query/cursor/" + twin.query("FOR d IN docs RETURN d", batch_size=1).json()["cursor"]
    namesake = Caller(root.http, provider.sign(sub="other", preferred_username=root.name))
    assert [outcome(one("POST", cursor, {})) for one in (root, namesake)] == ["cursor_not_found"] * 2
    assert outcome(Caller(root.http, provider.sign(sub=root.name))("POST", cursor, {})) == 200
    demoted = Caller(root.http, provider.sign(sub=root.name, groups=["ops"]))
    assert outcome(demoted("POST", cursor, {})) == "forbidden"


def test_an_open_stream_ends_when_its_token_expires(provider: Provider, root: Caller) -> None:
    feed = "/namespaces/shop/collections/docs/changes/stream?heartbeat_ms=20000"

    def follow() -> tuple[Caller, bytes] | None:
        ann = Caller(root.http, provider.sign(exp=time.time() + 1))
        with root.http.stream("GET", feed, headers=ann.headers) as stream:
            return (ann, stream.read()) if stream.status_code == 200 else None

    ann, events = wait_for(follow, "a stream that opens before its token expires")
    assert b"unauthenticated" in events
    assert outcome(ann("GET", DOCUMENT)) == "unauthenticated"


def test_a_child_process_imports_with_the_rights_of_the_token(provider: Provider, root: Caller) -> None:
    job = Caller(root.http, provider.job_token())
    path = "/imports/" + job.ok("POST", "/imports", {"file_name": "a.csv", "size": 4})["import_id"]
    with ThemisClient(str(root.http.base_url), "shop", token=job.token) as client:
        import_id = path.rpartition("/")[2]
        client.send_import_part(import_id, 0, "YQoxCg==")
        client.start_import(import_id, collection="docs")
        done = wait_for(lambda: (one := client.get_import(import_id)).state != "loading" and one, "the import", 60)
    assert (done.state, done.progress.written) == ("done", 1)


def test_an_sdk_replaces_an_expired_token(provider: Provider, root: Caller) -> None:
    tokens = [provider.job_token(), provider.sign(exp=1)]
    with ThemisClient(str(root.http.base_url), token=tokens.pop) as client:
        assert (client.who_am_i().user, tokens) == ("oidc:job", [])


def test_failed_logins_are_limited(provider: Provider, root: Caller) -> None:
    attempts = range(4 * oidc_logins.FAILURES_MAX)
    before = provider.requests("/token")

    outcomes = [outcome(Caller(root.http)("POST", "/access/login/oidc", OIDC_LOGIN)) for _ in attempts]
    assert set(outcomes) == {"login_failed", "too_many_requests"}
    assert provider.requests("/token") - before == outcomes.count("login_failed")


def test_a_node_works_while_its_provider_is_down(tmp_path: Path) -> None:
    absent = Provider(tmp_path)
    with Fleet(tmp_path) as fleet, httpx.Client(timeout=30) as http:
        http.base_url = fleet.start(settings=absent.node_settings()).endpoint
        root = enforce(http)
        assert "cannot be reached" in Caller(http, absent.sign())("GET", DOCUMENT).json()["detail"]
        assert "cannot be reached" in Caller(http).ok("GET", "/access/login")["oidc"]["problem"]
        assert outcome(Caller(http)("POST", "/access/login/oidc", OIDC_LOGIN)) == "oidc_unavailable"
        assert root.ok("GET", DOCUMENT) == {"of": "shop"}
        fleet.check_logs()


def _parts(provider: Provider, **changes: Any) -> tuple[OidcTokens, OidcProvider, ManualClock]:
    settings, clock = Oidc(**provider.settings() | changes), ManualClock()
    client = OidcProvider(settings, clock)
    return OidcTokens(settings, client, clock, lambda _: True), client, clock


async def _refusal(tokens: OidcTokens, token: str) -> str:
    with pytest.raises(TokenRefused) as refused:
        await tokens.verify(token)
    return str(refused.value)


async def test_unknown_keys_cause_one_fetch_per_pause(provider: Provider) -> None:
    tokens, _, clock = _parts(provider)
    unknown = [provider.sign(key_id=f"k{number}") for number in range(20)]
    before = provider.requests("/jwks")
    for fetches in (1, 2):
        await asyncio.gather(*[_refusal(tokens, token) for token in unknown])
        await _refusal(tokens, unknown[0])
        assert provider.requests("/jwks") - before == fetches
        clock.advance(FETCH_PAUSE_S)


async def test_rotated_keys_replace_the_old_ones_and_an_outage_keeps_them(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    provider = Provider(tmp_path)
    tokens, client, clock = _parts(provider)
    withdrawals: list[None] = []
    client.on_key_withdrawn = lambda: withdrawals.append(None)
    with provider:
        old = provider.job_token()
        assert await tokens.verify(old)
        provider.process.send_signal(signal.SIGSTOP)
        clock.advance(FETCH_PAUSE_S)
        with monkeypatch.context() as patch:
            patch.setattr(oidc_provider, "TIMEOUT_S", 0.2)
            waiting = asyncio.ensure_future(_refusal(tokens, provider.sign(key_id="unknown")))
            await asyncio.sleep(0)
            assert await tokens.verify(old)
            assert not waiting.done()
            assert "did not answer" in await waiting
    assert await tokens.verify(old)
    assert not withdrawals
    provider.rotate()
    with provider:
        clock.advance(FETCH_PAUSE_S)
        assert await tokens.verify(provider.job_token())
        assert "do not name a key" in await _refusal(tokens, old)
    assert len(withdrawals) == 1


async def test_the_provider_must_be_the_one_configured(provider: Provider) -> None:
    assert "oidc.ca_file" in await _refusal(_parts(provider, ca_file="")[0], provider.sign())
    other = provider.issuer + "/"
    assert "calls itself" in await _refusal(_parts(provider, issuer=other)[0], provider.sign(iss=other))


@pytest.mark.parametrize(
    ("name", "claims"),
    [
        ("realm.roles", {"realm": {"roles": ["ops", "clerks"]}}),
        ("https://example.org/groups", {"https://example.org/groups": ["clerks", "ops", "unmapped"]}),
    ],
)
async def test_groups_are_found_by_name_or_path(provider: Provider, name: str, claims: dict[str, Any]) -> None:
    principal = await _parts(provider, groups_claim=name)[0].verify(provider.sign(**claims))
    assert principal is not None
    assert principal.external is not None
    assert principal.external.grants == (Grant("*", "operator"), Grant("shop", "writer"))


@pytest.mark.parametrize(
    ("changes", "setting"),
    [
        ({"issuer": ""}, "issuer"),
        ({"issuer": "http://login.example.org"}, "issuer"),
        ({"issuer": "https://ann:s3cr3t@login.example.org"}, "issuer"),
        ({"audience": ""}, "audience"),
        ({"grants": ("dba=admin",)}, "grants"),
        ({"grants": ("ops=operator:shop",)}, "grants"),
        ({"ca_file": __file__}, "ca_file"),
    ],
)
def test_settings_that_cannot_work_are_refused(changes: dict[str, Any], setting: str) -> None:
    valid: dict[str, Any] = {"issuer": "https://login.example.org", "audience": "themis", "grants": ("a=b c=reader:*",)}
    assert check_oidc(Oidc(**valid)) == []
    (problem,) = check_oidc(Oidc(**valid | changes))
    assert problem.startswith(f"oidc.{setting}: ")
    assert "s3cr3t" not in problem
