"""The sample knowledge base, set up and used as its instructions say, on a node that enforces access."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from fastapi.testclient import TestClient

import themis
from clients.python.samples.web.knowledge_base.app import app
from clients.python.samples.web.knowledge_base.set_up import set_up

pytestmark = pytest.mark.medium


@pytest.fixture(scope="module")
def secrets(endpoint: str) -> dict[str, str]:
    with themis.connect(endpoint, namespace="kb") as db:
        db.collection("_migrations").put("1", {"applied": True})
        made = set_up(db)
        db.admin.create_user("root")
        db.admin.grant_role("root", "admin", namespace="*")
        made["ROOT"] = db.admin.create_token(user="root").token
        db.admin.set_access_mode("enforced")
    return made


@pytest.fixture(scope="module")
def web(endpoint: str, secrets: dict[str, str]) -> Iterator[TestClient]:
    with pytest.MonkeyPatch.context() as environment:
        environment.setenv("THEMIS_URL", endpoint)
        environment.setenv("THEMIS_TOKEN", secrets["THEMIS_TOKEN"])
        with TestClient(app) as client:
            yield client


@pytest.fixture(scope="module")
def keys(secrets: dict[str, str]) -> list[dict[str, str]]:
    return [{"Authorization": f"Bearer {secrets[name]}"} for name in ("ANN", "AMY", "GUS", "SAM")]


def test_members_see_their_tenant_and_support_sees_all_but_addresses_and_invoices(
    web: TestClient, keys: list[dict[str, str]]
) -> None:
    ann, _, gus, sam = keys
    assert web.get("/articles", headers={"Authorization": "Bearer guessed"}).status_code == 401
    found = [web.get("/articles?q=printer", headers=one).json() for one in (ann, gus, sam)]
    assert [(one["total"], one["authors"]) for one in found] == [
        (1, {"ann": 1}),
        (1, {"gus": 1}),
        (2, {"ann": 1, "gus": 1}),
    ]
    assert web.get("/articles?q=mergr", headers=ann).json() == {"total": 0, "authors": {}, "items": []}

    merger = f"/articles/{found[1]['items'][0]['_key']}"
    assert web.get(merger, headers=ann).status_code == 404
    assert web.get(merger, headers=gus).json()["author"]["email"] == "gus@globex.example"
    assert web.get(merger, headers=sam).json()["author"]["name"] == "Gus Grant"
    assert "@" not in web.get(merger, headers=sam).text + web.get("/people", headers=sam).text
    assert [len(web.get("/people", headers=one).json()) for one in (ann, gus, sam)] == [2, 1, 3]
    assert [invoice["total"] for invoice in web.get("/invoices", headers=ann).json()] == [120]
    assert web.get("/invoices", headers=sam).json() == []


def test_only_its_author_changes_an_article(web: TestClient, keys: list[dict[str, str]]) -> None:
    ann, amy, gus, sam = keys
    draft = {"title": "Coffee", "body": "Descale it monthly."}
    assert web.post("/articles", json=draft, headers=sam).status_code == 403
    assert web.post("/articles", json=draft | {"tenant": "globex"}, headers=ann).status_code == 422
    path = f"/articles/{web.post('/articles', json=draft, headers=ann).json()['_key']}"
    edited = draft | {"body": "Weekly."}
    assert [web.put(path, json=edited, headers=one).status_code for one in (gus, sam, amy, ann)] == [404, 403, 403, 204]
    assert web.get(path, headers=amy).json()["body"] == "Weekly."
    assert [web.delete(path, headers=one).status_code for one in (gus, sam, amy, ann)] == [404, 403, 403, 204]


def test_the_token_writes_no_migrations_and_creates_no_collection(endpoint: str, secrets: dict[str, str]) -> None:
    with themis.connect(endpoint, namespace="kb", token=secrets["THEMIS_TOKEN"]) as db:
        for caller in (db, db.acting_as("member", user="ann", tenant="acme")):
            for name in ("_migrations", "artciles", "api_keys"):
                with pytest.raises((themis.CollectionNotFound, themis.Forbidden)):
                    caller.collection(name).put("1", {"tenant": "acme", "author": "ann"})
        with pytest.raises(themis.QueryError, match="collection people not found"):
            db.query("FOR p IN people RETURN p")
        with pytest.raises(themis.Forbidden):
            db.acting_as("writer", user="ann").collection("_migrations").delete("1")
    with themis.connect(endpoint, namespace="kb", token=secrets["ROOT"]) as db:
        assert db.query("FOR m IN _migrations RETURN m.applied") == [True]
        assert "artciles" not in [one.name for one in db.admin.list_collections()]
