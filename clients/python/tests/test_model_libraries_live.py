"""What typed handles derive from pydantic models, dataclasses and Structs, on a real node."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from typing import Annotated, Any, Literal, NotRequired, TypedDict
from uuid import UUID, uuid4

import msgspec
import pytest
from pydantic import (
    BaseModel,
    ConfigDict,
    Field,
    HttpUrl,
    PlainSerializer,
    RootModel,
    SecretStr,
    ValidationInfo,
    computed_field,
    field_serializer,
    field_validator,
)

import themis
from themis import Database, EncodingError

pytestmark = pytest.mark.medium


@pytest.fixture
def db(endpoint: str, namespace: str) -> Iterator[Database]:
    with themis.connect(endpoint, namespace=namespace) as database:
        yield database


def stored(db: Database, key: str) -> dict[str, Any]:
    return {name: value for name, value in db.collection("items").get(key).items() if name not in ("_key", "_rev")}


class ModelPart(BaseModel):
    part_no: int = Field(serialization_alias="partNo")
    size: int = 1


class ModelItem(BaseModel):
    full_name: str = Field(serialization_alias="fullName")
    note: str | None
    stock: int = Field(10, ge=0)
    price: Decimal = Decimal("1.50")
    main: ModelPart | None = None
    parts: list[ModelPart] = []
    by_site: dict[str, ModelPart] = Field(default_factory=dict, serialization_alias="bySite")
    tags: list[str] = Field(default_factory=lambda: ["new"])
    token: UUID = Field(default_factory=uuid4)


class StructPart(msgspec.Struct, rename="camel"):
    part_no: int
    size: int = 1


class StructItem(msgspec.Struct, rename="camel"):
    full_name: str
    note: str | None
    stock: Annotated[int, msgspec.Meta(ge=0)] = 10
    price: Decimal = Decimal("1.50")
    main: StructPart | None = None
    parts: list[StructPart] = []
    by_site: dict[str, StructPart] = {}
    tags: list[str] = msgspec.field(default_factory=lambda: ["new"])
    token: UUID = msgspec.field(default_factory=uuid4)


@dataclass
class DataPart:
    partNo: int  # noqa: N815
    size: int = 1


@dataclass
class DataItem:
    fullName: str  # noqa: N815
    note: str | None
    stock: Annotated[int, msgspec.Meta(ge=0)] = 10
    price: Decimal = Decimal("1.50")
    main: DataPart | None = None
    parts: list[DataPart] = field(default_factory=list)
    bySite: dict[str, DataPart] = field(default_factory=dict)  # noqa: N815
    tags: list[str] = field(default_factory=lambda: ["new"])
    token: UUID = field(default_factory=uuid4)


each_library = pytest.mark.parametrize("item", [ModelItem, StructItem, DataItem])


@each_library
def test_a_rewrite_keeps_what_nested_and_renamed_records_lack(db: Database, item: Any) -> None:
    part = {"partNo": 1, "size": 2, "maker": "Acme"}
    other = {"partNo": 2, "size": 3, "maker": "Bolt"}
    first = {"fullName": "Nut", "note": "n", "main": part, "parts": [part, other], "bySite": {"a": part, "b": other}}
    db.collection("items").put("nut", {**first, "consent": True})
    items = db.collection("items", item)
    nut = items.get("nut")
    nut.main.size = 5
    del nut.parts[0], (nut.bySite if item is DataItem else nut.by_site)["a"]
    items.put("nut", nut)
    after = stored(db, "nut")
    assert (after["main"], after["parts"], after["bySite"]) == ({**part, "size": 5}, [other], {"b": other})
    assert after["consent"] is True


@each_library
def test_an_upsert_starts_from_the_defaults_also_of_factories(db: Database, item: Any) -> None:
    items = db.collection("items", item)
    changes: Any = {"set": {"fullName": "Nut", "note": None}, "inc": {"price": Decimal("0.25")}, "push": {"tags": "m8"}}
    nut = items.update("nut", upsert=True, **changes)
    assert (nut.stock, nut.price, nut.tags) == (10, Decimal("1.75"), ["new", "m8"])
    assert items.get("nut") == nut


@each_library
def test_what_a_type_could_not_read_is_not_written(db: Database, item: Any) -> None:
    items, before = db.collection("items", item), {"fullName": "Nut", "note": "n", "stock": 1}
    db.collection("items").put("nut", before)
    refused: list[tuple[str, dict[str, Any]]] = [
        ("stock", {"set": {"stock": -1}}),
        ("stock", {"max": {"stock": "many"}}),
        ("stock", {"inc": {"stock": 0.5}}),
        ("stock", {"inc": {"stock": -2}}),
        ("fullName", {"inc": {"fullName": 1}}),
        ("fullName", {"push": {"fullName": "x"}}),
        ("fullName", {"set": {"fullName": None}}),
        ("note", {"unset": "note"}),
        ("tags", {"set": {"tags": "one"}}),
        ("tags", {"add_to_set": {"tags": {"$each": ["a", 1]}}}),
        ("main", {"set": {"main": {"size": 1}}}),
        ("main", {"set": {"main.size": 2}}),
        ("parts", {"push": {"parts": {"partNo": "x"}}}),
    ]
    for name, changes in refused:
        with pytest.raises(EncodingError) as raised:
            items.update("nut", **changes)
        assert (raised.value.key, raised.value.field.split(".")[0], raised.value.applied) == ("nut", name, False)
    for patch in ({"fullName": None}, {"stock": "many"}, {"main": {"partNo": []}}, {"main": {"size": 2}}):
        with pytest.raises(EncodingError):
            items.patch("nut", patch)
    with pytest.raises(EncodingError):
        items.put("nut", {**before, "stock": "many"})
    assert stored(db, "nut") == before
    items.patch("nut", {"note": None, "stock": None})
    assert stored(db, "nut") == {"fullName": "Nut", "note": None}
    items.patch("nut", {"main": {"partNo": 1}})
    receipt = items.patch("nut", {"main": {"size": 2}})
    assert (receipt.rev, receipt.undoable) == (db.collection("items").get("nut")["_rev"], True)
    assert stored(db, "nut")["main"] == {"partNo": 1, "size": 2}


def test_concurrent_decrements_stop_at_the_minimum_of_the_type(db: Database) -> None:
    class Shelf(BaseModel):
        stock: int = Field(ge=0)
        rev: str | None = Field(None, alias="_rev")

    shelves, writes = db.collection("items", Shelf), list[themis.WriteInfo]()
    shelves.put("nut", Shelf(stock=6))

    def take(_: int) -> Shelf | None:
        try:
            return shelves.update("nut", inc={"stock": -1}, on_write=writes.append)
        except EncodingError:
            return None

    with ThreadPoolExecutor(4) as threads:
        taken = sorted(filter(None, threads.map(take, range(9))), key=lambda one: one.stock)
    assert [one.stock for one in taken] == list(range(6))
    assert (shelves.get("nut"), len({one.write_id for one in writes})) == (taken[0], 6)


def test_the_validators_of_pydantic_count_unless_they_need_other_fields(db: Database) -> None:
    class Site(BaseModel):
        url: HttpUrl
        code: str = "a"

        @field_validator("code")
        @classmethod
        def is_lower(cls, value: str) -> str:
            assert value.islower()
            return value

    class Stay(BaseModel):
        first: int
        last: int

        @field_validator("last")
        @classmethod
        def is_later(cls, value: int, info: ValidationInfo) -> int:
            assert value >= info.data.get("first", 100)
            return value

    db.collection("items").put("a", {"url": "https://example.com/", "first": 1, "last": 2})
    for changes in ({"url": "nowhere"}, {"code": "B"}):
        with pytest.raises(EncodingError, match="was not written"):
            db.collection("items", Site).update("a", set=changes)
    assert db.collection("items", Stay).update("a", set={"last": 3}) == Stay(first=1, last=3)


def test_special_fields_of_pydantic_in_a_rewrite(db: Database) -> None:
    class Open(BaseModel):
        model_config = ConfigDict(extra="allow")

    class Node(BaseModel):
        name: str = Field(validation_alias="title")
        secret: str = Field("", exclude=True)
        extras: Open = Open()
        child: "Node | None" = None

    first = {"title": "a", "secret": "s", "extras": {"x": 1}, "child": {"title": "b", "größe": 2}}
    db.collection("items").put("a", first)
    nodes = db.collection("items", Node)
    node = nodes.get("a")
    node.name, node.extras = "c", Open()
    nodes.put("a", node)
    child = {"name": "b", "extras": {}, "child": None, "größe": 2}
    assert stored(db, "a") == {"name": "c", "secret": "s", "extras": {}, "child": child}


class ModelRow(BaseModel):
    model_config = ConfigDict(extra="forbid")
    key: str | None = Field(None, alias="_key")
    total: Decimal = Field(gt=0)
    tax: Annotated[Decimal, Field(max_digits=6, decimal_places=2)] | None = None
    fee: Decimal = Decimal("0.10")
    took: timedelta = timedelta(minutes=1)
    count: int | None = Field(None, serialization_alias="n")
    at: datetime | None = None
    day: date | None = None
    opens: time | None = None

    @computed_field
    def is_free(self) -> bool:
        return False


@dataclass
class DataRow:
    total: Decimal
    tax: Decimal | None = None
    fee: Decimal = Decimal("0.10")
    took: timedelta = timedelta(minutes=1)
    n: int | None = None
    at: datetime | None = None
    day: date | None = None
    opens: time | None = None
    _key: str | None = None


StructRow = msgspec.defstruct(
    "StructRow",
    [
        ("total", Decimal),
        *[(one.name, one.type, one.default) for one in list(DataRow.__dataclass_fields__.values())[1:]],
    ],
    forbid_unknown_fields=True,
)


@pytest.mark.parametrize("row", [ModelRow, DataRow, StructRow])
def test_a_schema_from_a_model_takes_its_documents_and_types_its_columns(db: Database, row: Any) -> None:
    db.admin.create_namespace(db.namespace)
    db.admin.create_collection("items", "document")
    db.admin.set_schema("items", row)
    rows = db.collection("items", row)
    rows.put("a", row(total=Decimal("0.1"), tax=Decimal("0.10")))
    db.collection("items").put("b", {"total": Decimal("0.25")})
    assert stored(db, "b") == {"total": 0.25, "fee": 0.1, "took": 60}
    result = db.sql('SELECT total, tax, took, n, "at", day, opens FROM items')
    tax = "DECIMAL(6,2)" if row is ModelRow else "DECIMAL(38,1)"
    types = ["DECIMAL(38,2)", tax, "DOUBLE", "BIGINT", "TIMESTAMP WITH TIME ZONE", "DATE", "TIME"]
    assert [column.type for column in result.columns] == types
    full = row(total=Decimal(1), at=datetime(2026, 3, 1, tzinfo=UTC), day=date(2026, 3, 1), opens=time(8, 30))
    assert rows.insert(full, return_document=True).document.opens == time(8, 30)
    with pytest.raises(themis.SchemaViolation):
        db.collection("items").put("c", {"total": True})


class Cat(BaseModel):
    kind: Literal["cat"] = "cat"
    lives: int = 9


class Dog(BaseModel):
    kind: Literal["dog"] = "dog"


class Serialized(BaseModel):
    price: Annotated[Decimal, PlainSerializer(str, return_type=str, when_used="json")] = Decimal("1.10")
    at: datetime = datetime(2026, 3, 1, tzinfo=UTC)
    secret: SecretStr = SecretStr("s")
    blob: bytes = b"\xff"
    pet: Annotated[Cat | Dog, Field(discriminator="kind")] = Cat()
    counts: RootModel[list[int]] = RootModel[list[int]]([1])
    noted: list[Annotated[int, {"unit": "kg"}]] = [2]
    pair: tuple[int, Cat] = (1, Cat())

    @field_serializer("at")
    def as_seconds(self, value):
        return int(value.timestamp())


def test_the_serializers_and_unions_of_pydantic_shape_both_schemas(db: Database) -> None:
    db.admin.create_namespace(db.namespace)
    db.admin.create_collection("items", "document")
    db.admin.set_schema("items", Serialized)
    items = db.collection("items", Serialized)
    items.put("a", Serialized())
    db.collection("items").put("b", {})
    assert items.get_many(["a", "b"]) == [Serialized(), Serialized()]
    db.collection("items").patch("a", {"pet": {"chip": 7}})
    items.put("a", Serialized(pet=Dog()))
    assert stored(db, "a")["pet"] == {"kind": "dog", "chip": 7}
    assert items.update("a", push={"noted": 3, "counts": 2}).noted == [2, 3]


def test_an_end_user_makes_a_checked_update_that_changes_nothing(db: Database) -> None:
    class Post(BaseModel):
        tags: list[str] = Field(max_length=1)
        rev: str | None = Field(None, alias="_rev")

    db.collection("items").put("a", {"tags": ["x"], "margin": 1})
    db.admin.set_role("editor", collections={"items": {"allow": ["read", "update"], "hide": ["margin"]}})
    posts = db.acting_as("editor", user="ann").collection("items", Post)
    assert posts.update("a", add_to_set={"tags": "x"}) == posts.get("a")
    with pytest.raises(EncodingError):
        posts.update("a", add_to_set={"tags": "y"})
    with pytest.raises(themis.EntityNotFound):
        posts.update("b", add_to_set={"tags": "y"})
    with pytest.raises(themis.PreconditionFailed):
        posts.update("a", if_match="1", pull={"tags": "x"})
    assert stored(db, "a") == {"tags": ["x"], "margin": 1}


def test_a_generated_key_that_has_its_default_is_unset(db: Database) -> None:
    @dataclass
    class Invoice:
        total: int
        id: int = 0
        token: UUID | None = None

    db.admin.create_namespace(db.namespace)
    db.admin.create_collection("items", "relational")
    db.admin.set_schema("items", Invoice, primary_key=["id"], generated={"id": "sequence:ids", "token": "uuid"})
    invoices = db.collection("items", Invoice)
    assert invoices.put_many(Invoice(total) for total in range(3)) == 3
    pending = db.transaction(lambda tx: tx.collection(invoices).insert(Invoice(3), return_document=True))
    assert (pending.document.token is not None, invoices.get(pending.key)) == (True, pending.document)
    found = invoices.find(sort="total")
    assert [one.total for one in found] == [0, 1, 2, 3]
    assert len({one.id for one in found} - {0}) == 4


class Label(TypedDict):
    name: str
    kind: NotRequired[Literal["a", "b"]]


@pytest.mark.parametrize("cascades", ["immediate", "deferred"])
def test_the_writes_of_two_types_to_one_key_add_up_in_a_transaction(db: Database, cascades: Any) -> None:
    db.collection("items").put_many({key: {"name": "old", "kind": "a", "kept": 1, "gone": 1} for key in "abc"})

    def write(tx: themis.DatabaseTransaction) -> list[Any]:
        plain, labels, parts = (tx.collection("items", kind) for kind in (None, Label, DataPart))
        labels.put("a", {"name": "new"})
        plain.patch("a", {"gone": None})
        parts.put("a", DataPart(7))
        plain.delete("b")
        labels.put("b", {"name": "first"})
        labels.put("b", {"name": "new"})
        plain.put("c", {"own": 1})
        labels.put("c", {"name": "new"})
        return [{name: value for name, value in one.items() if name[0] != "_"} for one in plain.get_many(list("abc"))]

    expected = [{"name": "new", "kept": 1, "partNo": 7, "size": 1}, {"name": "new"}, {"name": "new", "own": 1}]
    assert db.client.run_transaction(write, cascades=cascades) == expected
    assert [stored(db, key) for key in "abc"] == expected


def test_a_callback_that_raises_does_not_run_a_committed_transaction_again(db: Database) -> None:
    db.collection("items").put_many({"a": {"n": 0}, "b": {"n": 0}})

    def count(tx: themis.DatabaseTransaction) -> None:
        first, _ = tx.collection("items").get_many(["a", "b"])
        tx.collection("items").put("a", {"n": first["n"] + 1})

    with pytest.raises(ZeroDivisionError):
        db.transaction(count, on_write=lambda _: 1 / 0)
    assert stored(db, "a") == {"n": 1}


def test_end_users_who_insert_under_one_idempotency_key_get_a_document_each(db: Database) -> None:
    db.collection("items").put("first", {})
    db.admin.set_role("clerk", collections={"items": {"allow": ["read", "insert"]}})
    handles = [db.acting_as("clerk", user=user).collection("items") for user in ("ann", "bob", "ann")]
    ann, bob, again = (one.insert({}, idempotency_key="order-1").key for one in handles)
    assert ann == again != bob
