"""Digits, nulls and keys on a real node, through every way of writing."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal
from typing import Any
from uuid import UUID, uuid5

import pytest
from msgspec import Raw

from server.tests.process import Fleet
from themis import ForeignKeyDefinition, ForeignKeyViolation, SchemaViolation, ThemisClient
from tools.waiting import wait_for

AMOUNT = "7.000000000000000321000"
_NULLABLE = {"type": ["string", "null"]}
_PERSON = {
    "required": ["name", "phone"],
    "properties": {
        "name": {"type": "string"},
        "nick": {"type": "string", "default": "none"},
        "phone": _NULLABLE,
        "note": _NULLABLE,
        "plan": _NULLABLE | {"default": "free"},
        "home": {
            "anyOf": [{"type": "object", "required": ["zip"], "properties": {"zip": _NULLABLE}}, {"type": "null"}]
        },
    },
}
_IDA = {"name": "Ida", "nick": "i", "phone": "5", "note": "n", "plan": "pro", "home": {"zip": "1"}}


@pytest.fixture(scope="module")
def db(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ThemisClient]:
    with Fleet(tmp_path_factory.mktemp("values")) as fleet:
        with ThemisClient(fleet.start().endpoint, timeout=60) as client:
            yield client
        fleet.check_logs()


def _table(db: ThemisClient, name: str, schema: dict[str, Any], **constraints: Any) -> Any:
    db.create_collection(name, "relational")
    db.set_schema(name, schema, **constraints)
    wait_for(lambda: all(index.state == "ready" for index in db.list_indexes(name)), "the indexes")
    return db.collection(name)


def test_parameters_and_defaults_keep_their_digits(db: ThemisClient) -> None:
    fee = {"properties": {"fee": {"default": Raw("0.50"), "minimum": Raw("0.10")}}}
    wallets = _table(db, "wallets", {"anyOf": [fee | {"required": ["fee"]}]})
    db.create_index("wallets", ["x"])
    insert = "INSERT {x: @x} INTO wallets RETURN [DECIMAL_STRING(NEW.x), DECIMAL_STRING(NEW.fee)]"

    for _ in range(3):  # on a worker, and then inline
        assert db.query(insert, x=Decimal(AMOUNT)) == [[AMOUNT, "0.50"]]
    assert db.run_transaction(lambda tx: tx.query(insert, {"x": Decimal(AMOUNT)})) == [[AMOUNT, "0.50"]]
    wallets.put("w", {"x": Decimal(AMOUNT)})
    wallets.patch("w", {"other": 1})

    total = "FOR w IN wallets FILTER w.x > 7 - 1 COLLECT AGGREGATE s = DECIMAL_SUM(w.x) RETURN DECIMAL_STRING(s)"
    assert db.query(total) == [str(5 * Decimal(AMOUNT))]


def test_filters_pages_and_updates_use_all_digits(db: ThemisClient) -> None:
    amounts = [1 + n * Decimal("1e-18") for n in range(-2, 3)]
    db.create_collection("purses", "document")
    purses, above = db.collection("purses"), {"x": {"$gt": amounts[3]}}
    purses.put_many({f"p{9 - n}": {"x": x, "text": "coins", "embedding": [1, n]} for n, x in enumerate(amounts)})

    assert [one["_key"] for one in purses.find(above)] == ["p5"]
    assert purses.count({"x": {"$in": amounts[:2]}}) == 2
    after = None
    for key in ("p9", "p8", "p7", "p6", "p5"):
        page = purses.find({"x": {"$gte": amounts[0]}}, sort="x", limit=1, after=after)
        assert [one["_key"] for one in page] == [key]
        after = page.next_cursor
    found = purses.search("coins", fields=["text"], filter={"x": {"$gte": amounts[3]}}, facets=["x"])
    assert (found.total, len(found.facets["x"])) == (2, 2)
    assert [one.key for one in purses.vector_search([1, 0], filter=above)] == ["p5"]
    assert [change.key for change in purses.changes(since="start", follow=False, filter=above)] == ["p5"]

    purses.update("p5", add_to_set={"seen": {"$each": amounts}})
    purses.update("p5", pull={"seen": amounts[1]})
    assert [Decimal(str(one)) for one in purses.get("p5")["seen"]] == [amounts[0], *amounts[2:]]
    assert purses.delete_where({"x": amounts[1]}) == 1
    assert purses.get("p8") is None

    db.create_index("purses", ["x"], unique=True, wait=True)
    inserted = "FOR x IN @new INSERT {x} INTO purses OPTIONS {ignoreErrors: true} RETURN 1"
    assert len(db.query(inserted, new=amounts)) == 1


def test_constraints_use_all_digits(db: ThemisClient) -> None:
    tiny = Decimal("1e-18")
    _table(db, "owners", {}, primary_key=["id"]).put_many([{"id": 1}, {"id": 2**53 + 1}])
    shape = {"properties": {"share": {"maximum": 1}, "rate": {"minimum": 1 + 2 * tiny}, "cents": {"multipleOf": 0.01}}}
    checks = {"balanced": "NEW.parts == null || SUM(NEW.parts) == 0.3", "low": "NEW.low <= 1"}
    keys = [ForeignKeyDefinition(fields=["owner"], references="owners")]
    funds = _table(db, "funds", shape, checks=checks, foreign_keys=keys)

    valid = {"share": 1 - tiny, "rate": 1 + 2 * tiny, "cents": Decimal("12345678901234567.89"), "parts": [0.1, 0.2]}
    funds.put("a", valid | {"owner": Decimal(f"{2**53 + 1}.0")})
    wrong = {"share": 1 + tiny, "rate": 1 + tiny, "cents": 1 + tiny, "parts": [Decimal("0.3"), tiny], "low": 1 + tiny}
    for name, value in wrong.items():
        with pytest.raises(SchemaViolation):
            funds.put("b", {name: value})
        with pytest.raises(SchemaViolation):
            funds.patch("a", {name: value})
    with pytest.raises(ForeignKeyViolation):
        funds.put("b", {"owner": 1 + tiny})
    with pytest.raises(ForeignKeyViolation):
        db.collection("owners").delete(2**53 + 1)


@pytest.mark.parametrize("way", ["patch", "constrained", "transaction"])
def test_a_patch_stores_the_nulls_that_the_schema_needs(db: ThemisClient, way: str) -> None:
    people = _table(db, way, _PERSON)
    if way == "constrained":
        db.create_index(way, ["name"], unique=True)
    people.put("ida", _IDA)
    cleared = dict.fromkeys(["nick", "phone", "note", "plan"]) | {"home": {"zip": None}}

    def patch_and_read(tx: Any) -> None:
        tx.collection(way).patch("ida", cleared)
        assert tx.query("FOR p IN @@c RETURN HAS(p, 'phone')", {"@c": way}) == [True]

    if way == "transaction":
        db.run_transaction(patch_and_read)
    else:
        people.patch("ida", cleared)

    assert db.get("relational", way, "ida") == {"name": "Ida", "phone": None, "plan": None, "home": {"zip": None}}
    assert db.query("UPDATE 'ida' WITH {n: 1} IN @@c RETURN [NEW._key, NEW.plan]", {"@c": way}) == [["ida", None]]
    with pytest.raises(SchemaViolation, match="required"):
        people.patch("ida", {"name": None})


def test_concurrent_patches_that_store_null_lose_no_change(db: ThemisClient) -> None:
    people = _table(db, "contended", _PERSON)
    people.put("ida", _IDA)

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda n: people.patch("ida", {"phone": None, f"n{n}": n}), range(16)))

    assert db.get("relational", "contended", "ida") == _IDA | {"phone": None} | {f"n{n}": n for n in range(16)}


def test_every_spelling_of_a_reference_joins_its_parent(db: ThemisClient) -> None:
    uuid = "6f1c2a9e-3b4d-4e5f-8a7b-9c0d1e2f3a4b"
    references = [
        (uuid, uuid),
        (uuid, uuid.upper()),
        ("41", 41),
        ("41", "41"),
        ("é", "e\u0301"),
        ("A", "A"),
        ("a", "a"),
    ]
    db.collection("phones").put_many({key: {} for key, _ in references})
    photos = _table(db, "photos", {}, foreign_keys=[ForeignKeyDefinition(fields=["by.id"], references="phones")])
    photos.put_many([{"n": n, "by": {"id": value}} for n, (_, value) in enumerate(references)] + [{}] * 200)
    join, keys = "FILTER d._key == p.by.id", [key for key, _ in references]

    for loops in ("FOR p IN photos FOR d IN phones", "FOR d IN phones FOR p IN photos"):
        assert db.query(f"{loops} {join} SORT p.n RETURN d._key") == keys
        assert db.query(f"{loops} {join} && d._key IN ['41', 'a'] SORT p.n RETURN p.n") == [2, 3, 6]
    counted = db.query(f"FOR d IN phones RETURN [d._key, LENGTH(FOR p IN photos {join} RETURN 1)]")
    assert dict(counted) == {key: keys.count(key) for key in keys}
    assert counted.stats.documents_scanned + counted.stats.documents_looked_up == len(set(keys))


def test_any_string_is_a_primary_key_that_can_be_referred_to(db: ThemisClient) -> None:
    numbers = ["2026/42", "", "..", "a\tb", "x" * 300, "é/1", "e\u0301/1"]
    invoices = _table(db, "invoices", {}, primary_key=["number"])
    of_invoice = ForeignKeyDefinition(fields=["invoice"], references="invoices", on_delete="cascade")
    lines = _table(db, "lines", {}, foreign_keys=[of_invoice])
    for number in numbers:
        invoices.insert({"number": number})
        lines.insert({"invoice": number})
    with pytest.raises(ForeignKeyViolation):
        lines.insert({"invoice": "2026/43"})

    for done, number in enumerate(numbers, 1):
        key = str(uuid5(UUID("e58623f6-ef55-5617-8b3c-41fc1b746e35"), f"row:{number}"))
        assert db.query("FOR i IN invoices FILTER i.number == @n RETURN [i._key, ROW_KEY(@n)]", n=number) == [[key] * 2]
        invoices.delete(key)
        assert sorted(db.query("FOR l IN lines RETURN l.invoice")) == sorted(numbers[done:])
