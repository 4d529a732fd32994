"""Typed handles, filters, updates and the web sample, against a real node."""

from __future__ import annotations

import asyncio
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from decimal import Decimal
from typing import Any, TypedDict

import msgspec
import pytest
from fastapi.testclient import TestClient
from pydantic import BaseModel, Field

from clients.python.samples.web.user_directory import app
from clients.python.tests.conftest import Connect, bare
from themis import (
    AsyncThemisClient,
    BadRequest,
    BatchError,
    ConfigurationError,
    DuplicateKey,
    EncodingError,
    EntityNotFound,
    InvalidName,
    PreconditionFailed,
    ThemisClient,
    read_as,
)

EXACT = Decimal("7.000000000000000321")


@dataclass
class Wallet:
    balance: Decimal
    _key: str = ""


class WalletStruct(msgspec.Struct, forbid_unknown_fields=True):
    balance: Decimal
    _key: str | None = None


class WalletDict(TypedDict):
    balance: Decimal
    _key: str


class WalletModel(BaseModel, extra="forbid"):
    balance: Decimal
    key: str = Field(alias="_key")


class Address(BaseModel):
    town: str = ""
    street: str | None = ""


class Person(BaseModel, extra="forbid"):
    _key: str
    name: str = ""
    phone: str | None = "unknown"
    address: Address | None = None
    settings: dict[str, int] = {}


@pytest.fixture
def db(endpoint: str, connect: Connect, namespace: str) -> Any:
    return connect(endpoint, namespace=namespace)


@pytest.mark.parametrize("form", [Wallet, WalletStruct, WalletDict, WalletModel])
def test_every_read_is_typed_and_every_write_takes_its_result(db: Any, form: Any) -> None:
    wallets, wallet = db.collection("wallets", type=form), form(balance=EXACT, _key="w")
    assert wallets.insert(wallet).key == "w"
    urn = db.put("document", "wallets", "w", wallet).urn
    db.batch_put("document", "wallets", {"w": wallet}).raise_for_errors()
    wallets.patch("w", wallet)
    assert list(db.get("document", "wallets", "w")) == ["balance"]
    assert wallets.get("w") == wallets.get(urn.uuid) == db.get("document", "wallets", "w", type=form) == wallet
    assert wallets.get_many(["w", "x"]) == [wallet, None]
    assert list(wallets.iterate()) == wallets.find() == [wallets.find_one({"_key": "w"})] == [wallet]
    assert read_as(db.query("FOR w IN wallets RETURN w")[0], form) == wallet
    assert wallets.update("w", inc={"balance": EXACT}) == form(balance=2 * EXACT, _key="w")


@pytest.mark.parametrize("form", [Wallet, WalletStruct, WalletModel])
def test_a_fetched_object_can_be_stored_under_another_key(endpoint: str, namespace: str, form: Any) -> None:
    with ThemisClient(endpoint, namespace) as db:
        wallets = db.collection("wallets", type=form)
        wallets.put("a", {"balance": EXACT})
        wallet = wallets.get("a")
        wallets.put("b", wallet)
        wallets.patch("b", wallet)
        wallets.put_many({"c": wallet})
        db.batch_put("document", "wallets", {"d": wallet}).raise_for_errors()
        db.put("document", "wallets", "e", wallet)
        with db.transaction() as tx:
            tx.collection("wallets").put("f", wallet)
            tx.collection("wallets").patch("b", wallet)
        assert wallets.find(sort="_key") == [form(balance=EXACT, _key=key) for key in "abcdef"]


async def test_listings_and_feeds_are_typed_and_exact(endpoint: str, namespace: str) -> None:
    old, new = Wallet(EXACT, "w"), Wallet(EXACT + 1, "w")
    async with AsyncThemisClient(endpoint, namespace) as db:
        wallets = db.collection("wallets", type=Wallet)
        await db.create_collection("wallets", "document", change_images=True)
        await wallets.insert(old)
        assert [wallet async for wallet in wallets.iterate()] == [old]
        async with wallets.changes() as feed:
            await wallets.put("w", new)
            await wallets.put("w", {})
            change = await anext(feed)
            assert (change.before, change.document) == (old, new)
            with pytest.raises(EncodingError, match="wallets/w is not a valid Wallet") as raised:
                await anext(feed)
            assert (raised.value.key, raised.value.field, feed.position) == ("w", "balance", change.position)
            await wallets.put("x", new)
            assert (await anext(feed)).key == "x"


@pytest.mark.parametrize(
    ("name", "write"),
    [
        ("put", lambda tx: tx.collection("things").put("b", {})),
        ("delete", lambda tx: tx.collection("things").delete("a")),
        ("update", lambda tx: tx.collection("things").update("a", inc={"n": 1})),
    ],
)
async def test_a_write_that_is_never_awaited_aborts(endpoint: str, namespace: str, name: str, write: Any) -> None:
    async def forget(tx: Any) -> None:
        await tx.collection("things").put("a", {})
        write(tx)

    async with AsyncThemisClient(endpoint, namespace) as db:
        with pytest.raises(ConfigurationError, match=rf"{name}\(\) was never awaited"):
            await db.run_transaction(forget)
        assert await db.collection("things").count() == 0


def test_a_document_of_another_type_is_reported(db: Any) -> None:
    wallets = db.collection("wallets", type=Wallet)
    key = wallets.insert(Wallet(EXACT)).key
    db.collection("wallets").update(key, unset="balance")
    with pytest.raises(BatchError, match=key):
        wallets.get_many([key])


def test_pages_cover_the_matches_in_order(db: Any) -> None:
    users = db.collection("users")
    assert (users.find(), users.find_one(), users.count({"age": 1})) == ([], None, 0)
    users.put_many({n: {"n": n, "age": n % 5} for n in range(30)})
    pages = [users.find({"age": {"$gte": 2}}, sort=["-age", "n"], limit=7)]
    while after := pages[-1].next_cursor:
        pages.append(users.find({"age": {"$gte": 2}}, sort=["-age", "n"], limit=7, after=after))
    assert [len(page) for page in pages] == [7, 7, 4]
    assert [user["n"] for page in pages for user in page] == [n for age in (4, 3, 2) for n in range(age, 30, 5)]
    assert users.find_one(sort="-n", fields="age", consistency="eventual") == {"_key": "29", "age": 4}
    assert users.update_where({"age": 0}, set={"expired": True}) == users.count({"expired": True}) == 6
    assert (users.delete_where({"expired": True}), users.count()) == (6, 24)
    for wrong in ({}, None, {"age": {"$above": 1}}):
        with pytest.raises(BadRequest):
            users.delete_where(wrong)
    with pytest.raises(EncodingError):
        users.delete_where({"age": 1, "n": msgspec.UNSET})
    db.rename_collection("users", "people")
    people = db.collection("people")
    assert (users.count(), people.count()) == (0, 24)
    db.truncate_collection("people")
    assert people.find() == []


def test_updates_and_their_conditions(db: Any) -> None:
    users = db.collection("users")
    with pytest.raises(EntityNotFound):
        users.update("ida", inc={"logins": 1})
    for _ in range(2):
        row = users.update(
            "ida",
            set={"phone": None},
            inc={"logins": 1},
            push={"tags": "new"},
            upsert=True,
            idempotency_key=db.namespace,
        )
    assert bare(users.get("ida")) == {"phone": None, "logins": 1, "tags": ["new"]}
    users.patch("ida", {"logins": 5}, if_match=row["_rev"])
    with pytest.raises(PreconditionFailed):
        users.update("ida", inc={"logins": 1}, if_match=row["_rev"])
    assert isinstance(db.batch_delete("document", "users", [("ida", row["_rev"])]).failed[0].error, PreconditionFailed)
    with pytest.raises(ConfigurationError, match="unknown update operator 'increment'"):
        users.update("ida", increment={"logins": 1})


@pytest.mark.parametrize("way", ["patch", "update", "transaction"])
def test_a_model_changes_only_its_set_fields_and_null_stays(endpoint: str, namespace: str, way: str) -> None:
    with ThemisClient(endpoint, namespace) as db:
        people = db.collection("people", type=Person)
        people.put("ida", {"name": "Ida", "phone": "555", "address": None})
        for change in (
            Person(phone=None, address=Address(town="Ulm"), settings={}),
            Person(address=Address(street=None)),
        ):
            if way == "patch":
                assert people.patch("ida", change).rev == db.collection("people").get("ida")["_rev"]
            elif way == "update":
                people.update("ida", set=change)
            else:
                with db.transaction() as tx:
                    tx.collection("people").patch("ida", change)
        stored = {"name": "Ida", "phone": None, "address": {"town": "Ulm", "street": None}, "settings": {}}
        assert db.get("document", "people", "ida") == stored
        assert people.get("ida")._key == "ida"


def test_any_string_or_integer_is_a_primary_key_value(db: Any, endpoint: str) -> None:
    invoices, numbers = db.collection("invoices"), [41, "2026/42", "", "..", "x" * 300]
    with pytest.raises(InvalidName):
        invoices.get("2026/42")
    db.create_collection("invoices", "relational")
    db.set_schema("invoices", {}, primary_key=["number"])
    invoices.put_many({"number": number} for number in numbers)
    assert list(map(bare, invoices.get_many(numbers))) == [{"number": number} for number in numbers]
    with ThemisClient(endpoint, db.namespace) as other, other.transaction() as tx:
        tx.collection("invoices").insert({"number": "2026/43"})
        assert tx.collection("invoices").get("2026/42")
    for number in (*numbers, "2026/43"):
        with pytest.raises(DuplicateKey):
            invoices.insert({"number": number})
        invoices.update(number, set={"paid": True})
        assert db.get("relational", "invoices", number) == {"number": number, "paid": True}
        assert invoices.delete(number)


def test_a_transaction_finds_its_own_writes(endpoint: str, namespace: str) -> None:
    with ThemisClient(endpoint) as db:
        outside = db.collection("wallets", type=Wallet, namespace=namespace)
        outside.put_many([Wallet(EXACT, "a"), Wallet(Decimal(0), "b")])
        with db.transaction() as tx:
            wallets = tx.collection(outside)
            wallets.put("c", Wallet(EXACT))
            assert wallets.update("c", inc={"balance": 1}) == wallets.get("c") == Wallet(EXACT + 1, "c")
            assert wallets.delete_where({"balance": 0}) == 1
            inside = wallets.find(sort="balance")
            assert (inside, wallets.count()) == (wallets.get_many(["a", "c"]), 2)
            assert outside.get("c") is None
        with db.transaction(read_only=True) as tx:
            wallets = tx.collection(outside)
            assert wallets.find(sort="balance") == inside
            with pytest.raises(ConfigurationError, match="read-only"):
                wallets.update("a", inc={"balance": 1})


async def test_concurrent_updates_within_a_transaction_all_count(endpoint: str, namespace: str) -> None:
    async with AsyncThemisClient(endpoint, namespace) as db:
        await db.collection("counters").put("c", {"n": 0})
        async with db.transaction() as tx:
            await asyncio.gather(*[tx.collection("counters").update("c", inc={"n": 1}) for _ in range(5)])
        assert await db.get("document", "counters", "c") == {"n": 5}


def test_the_web_sample(endpoint: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("THEMIS_URL", endpoint)
    bodies = [{"name": "Ida", "email": f"{age}@example.org", "age": age, "phone": "555"} for age in (30, 12, 40)]
    with TestClient(app) as web:
        created = [web.post("/users", json=body).json() for body in bodies]
        assert [user["number"] for user in created] == [1, 2, 3]
    with TestClient(app) as web, ThreadPoolExecutor(4) as threads:
        assert web.post("/users", json=bodies[0]).status_code == 409
        assert web.patch("/users/2", json={"email": bodies[0]["email"]}).status_code == 409

        first = web.get("/users", params={"min_age": 18, "limit": 1}).json()
        second = web.get("/users", params={"min_age": 18, "limit": 1, "after": first["next"]}).json()
        assert (first["items"], second) == ([created[2]], {"items": [created[0]], "next": None})
        assert web.get("/users", params={"after": "damaged"}).status_code == 400

        assert web.patch("/users/1", json={}).json() == created[0]
        assert web.patch("/users/1", json={"phone": None}).json() == {**created[0], "phone": None}
        logins = threads.map(lambda _: web.post("/users/1/logins").json()["logins"], range(8))
        assert sorted(logins) == list(range(1, 9))

        def transfer(recipient: int) -> int:
            return web.post("/transfers", json={"sender": 1, "recipient": recipient, "amount": 40}).status_code

        assert transfer(99) == 404
        assert sorted(threads.map(transfer, [2, 2, 2])) == [204, 204, 409]
        assert [web.get(f"/users/{number}").json()["credits"] for number in (1, 2)] == [20, 180]

        assert [web.delete("/users/1").status_code for _ in range(2)] == [204, 404]
        assert web.get("/users/1").status_code == web.post("/users/1/logins").status_code == 404
