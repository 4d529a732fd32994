"""Keys, revisions, aliases and patches of typed documents, against a real node."""

import copy
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from ipaddress import IPv4Address
from typing import Annotated, Any, Literal, NotRequired, TypedDict
from uuid import UUID, uuid4

import msgspec
import pytest
from pydantic import AfterValidator, BaseModel, Field, computed_field, create_model
from pydantic.alias_generators import to_camel

import themis
from clients.python.tests.conftest import bare
from themis import ConfigurationError, DuplicateKey, EncodingError, PreconditionFailed, ThemisClient
from themis._codec.field_aliases import FieldTranslator
from themis.errors import Forbidden, PutManyError, SchemaViolation


@dataclass(slots=True)
class Seat:
    row: int
    _key: str | None = None
    _rev: str | None = None


class SeatStruct(msgspec.Struct):
    row: int
    _key: str | None = None
    _rev: int | None = None


class SeatModel(BaseModel):
    row: int
    key: str | None = Field(None, alias="_key")
    _rev: str | None = None


class SeatDict(TypedDict):
    row: int
    _key: NotRequired[str]
    _rev: NotRequired[str]


class Leg(BaseModel, alias_generator=to_camel):
    gate_number: int


class Trip(BaseModel, alias_generator=to_camel):
    paid_at: int | None = None
    first_leg: Annotated[Leg | None, "optional"] = None
    all_legs: list[Leg] = []
    by_name: dict[str, Leg] = {}


class LegStruct(msgspec.Struct, rename="camel"):
    gate_number: int


class TripStruct(msgspec.Struct, rename="camel"):
    paid_at: int | None = None
    first_leg: LegStruct | None = None
    all_legs: list[LegStruct] = []
    by_name: dict[str, LegStruct] = {}


each_seat_type = pytest.mark.parametrize("form", [Seat, SeatStruct, SeatModel, SeatDict])


@pytest.fixture
def db(endpoint: str, namespace: str) -> Any:
    with ThemisClient(endpoint, namespace) as client:
        yield client


def in_row(seat: Any, row: int) -> Any:
    if isinstance(seat, dict):
        return {**seat, "row": row}
    moved = copy.deepcopy(seat)
    moved.row = row
    return moved


def rows(db: Any) -> list[int]:
    return list(db.query("FOR s IN seats SORT s.row RETURN s.row"))


@each_seat_type
def test_an_object_that_was_read_keeps_its_key(db: Any, form: Any) -> None:
    seats = db.collection("seats", type=form)
    seats.put("a", {"row": 0})
    fetched = db.get("document", "seats", "a", type=form)
    seats.put_many([form(row=1, _key="a"), in_row(seats.get("a"), 2), ("a", in_row(fetched, 4))])
    db.put("document", "seats", "a", fetched)
    seats.put_many([in_row(fetched, 3)])
    with pytest.raises(DuplicateKey):
        seats.insert(seats.get("a"))
    assert rows(db) == [3]


@each_seat_type
def test_every_read_fills_the_revision(db: Any, form: Any) -> None:
    seats = db.collection("seats", type=form)
    version = int(seats.put("a", {"row": 0}).rev)
    found = [seats.get("a"), db.get("document", "seats", "a", type=form), seats.find_one(), *seats.get_many(["a"])]
    found += [*seats.iterate(), next(iter(seats.changes(since="start", follow=False))).document]
    for read_only in (False, True):
        with db.transaction(read_only=read_only) as tx:
            found += [tx.collection(seats).get("a"), *tx.collection("seats", form).get_many(["a"])]
    (revision,) = {seat["_rev"] if form is SeatDict else seat._rev for seat in found}
    assert int(revision) == version
    seats.put("a", found[0], if_match=revision)
    with pytest.raises(PreconditionFailed):
        seats.put("a", found[0], if_match=revision)


@pytest.mark.parametrize("form", [Trip, TripStruct])
def test_field_names_address_their_aliases(db: Any, form: Any) -> None:
    trips = db.collection("trips", type=form)
    trips.put_many({"a": {"paidAt": 1}, "b": {"paidAt": 2}, "c": {}})
    leg, stored = {"gate_number": 4}, {"gateNumber": 5}
    trips.update("a", set={"first_leg": leg, "by_name.paid_at.gate_number": 5}, push={"all_legs": {"$each": [leg]}})
    trips.patch("a", {"first_leg": {"gate_number": 5}})
    with db.transaction() as tx:
        condition = {"$or": [{"all_legs": {"$elemMatch": leg}}]}
        assert tx.collection("trips", type=form).update_where(condition, inc={"all_legs.0.gate_number": 1}) == 1
    assert db.get("document", "trips", "a") == {
        "paidAt": 1,
        "firstLeg": stored,
        "allLegs": [stored],
        "byName": {"paid_at": stored},
    }
    assert trips.find_one({"paidAt": {"$gt": 0}}, sort="-paid_at", fields="paid_at") == {"_key": "b", "paidAt": 2}
    assert [change.key for change in trips.changes(since="start", follow=False, filter={"paid_at": 2})] == ["b"]
    assert trips.update("b", unset="paid_at").paid_at is None
    assert (trips.delete_where({"paid_at": None}), trips.count()) == (2, 1)


def test_ambiguous_field_names_are_refused() -> None:
    class Odd(BaseModel):
        gate_number: int = Field(alias="gate.number")

    for kind, condition, reason in (
        (Leg, {"gate_number": 1, "gateNumber": 2}, "both"),
        (Leg | Odd, {"gate_number": 1}, "one of these names"),
        (Odd, {"gate_number": 1}, "no path"),
    ):
        with pytest.raises(ConfigurationError, match=reason):
            FieldTranslator(kind).filter(condition)


def test_a_patch_has_the_defaults_that_were_changed_in_place_and_no_others(db: Any) -> None:
    class Audit(BaseModel):
        id: UUID = Field(default_factory=uuid4)
        notes: set[str] = set()
        is_done: bool = False

    class Job(BaseModel):
        steps: list[str] = ["plan"]
        labels: dict[str, int] = Field(default_factory=dict)
        tokens: list[UUID] = Field(default_factory=lambda: [uuid4()])
        audit: Audit = Field(default_factory=Audit)

    jobs, job = db.collection("jobs"), Job()
    jobs.put_many({key: {} for key in "abcd"})
    jobs.patch("a", job)
    job.steps.clear()
    job.labels["size"] = 2
    job.audit.notes.add("seen")
    job.audit.is_done = False
    jobs.patch("b", job)
    jobs.update("c", set=job)
    db.run_transaction(lambda tx: tx.collection("jobs").patch("d", job))
    changed = {"steps": [], "labels": {"size": 2}, "audit": {"notes": ["seen"], "is_done": False}}
    assert list(map(bare, jobs.get_many(list("abcd")))) == [{}, changed, changed, changed]


def test_a_patch_of_all_fields_refreshes_the_computed_ones(db: Any) -> None:
    class Square(BaseModel):
        side: int

        @computed_field
        def area(self) -> int:
            return self.side**2

    squares = db.collection("squares")
    squares.put("a", Square(side=2))
    squares.patch("a", Square(side=3))
    assert bare(squares.get("a")) == {"side": 3, "area": 9}


@pytest.mark.parametrize("hint", [int, Literal["a"], IPv4Address, Leg, Annotated[str, AfterValidator(float)]])
def test_a_mismatch_quotes_no_value(db: Any, hint: Any) -> None:
    forms: list[Any] = [create_model("Login", word=(hint, ...))]
    if hint in (int, Literal["a"], IPv4Address):
        forms.append(msgspec.defstruct("Login", [("word", hint)]))
    db.collection("logins").put("a", {"word": "open sesame"})
    for logins in [db.collection("logins", form) for form in forms]:
        with pytest.raises(EncodingError, match="word") as read:
            logins.get("a")
        with pytest.raises(EncodingError, match="word") as written:
            logins.update("a", set={"word": "open sesame"})
        for error in (read.value, written.value):
            assert "sesame" not in repr(error)
            assert error.__cause__ is error.__context__ is None


def test_put_many_goes_on_after_a_document_that_does_not_fit(db: Any) -> None:
    seats = db.collection("seats", Seat)
    with pytest.raises(PutManyError, match=r"^1 of 1,200 documents .*: s1100: .*; 1,199 were written") as caught:
        seats.put_many((f"s{at}", {"row": "last" if at == 1100 else at}) for at in range(1200))
    assert [(one.index, type(one.error)) for one in caught.value.failures] == [(1100, EncodingError)]
    assert caught.value.written.written == seats.count() == 1199


class Route(BaseModel):
    name: str
    legs: list[Leg]


@dataclass
class PlainRoute:
    name: str
    legs: list[LegStruct]


@pytest.mark.parametrize("form", [Route, PlainRoute])
def test_a_patch_of_an_instance_keeps_undeclared_attributes_in_lists(db: Any, form: Any) -> None:
    stored = {"name": "", "legs": [{"gateNumber": 1, "meal": True}], "pilot": "ida"}
    db.collection("routes").put_many(dict.fromkeys("abcd", stored))
    routes = db.collection("routes", form)
    route = routes.get("a")
    route.name = "north"
    routes.patch("a", route)
    key = str(uuid4())
    assert routes.patch("b", route, idempotency_key=key).rev == routes.patch("b", route, idempotency_key=key).rev
    routes.update("d", set=route)
    db.run_transaction(lambda tx: tx.collection(routes).patch("c", route))
    assert list(map(bare, db.collection("routes").get_many(list("abcd")))) == [stored | {"name": "north"}] * 4


class Account(BaseModel):
    name: str
    credits: int = 100
    tags: list[str] = Field(default_factory=list)


@dataclass
class PlainAccount:
    name: str
    credits: int = 100
    tags: list[str] = field(default_factory=list)


@pytest.mark.parametrize("form", [Account, PlainAccount])
def test_a_patch_of_an_instance_keeps_hidden_fields(endpoint: str, namespace: str, form: Any) -> None:
    with themis.connect(f"{endpoint}/{namespace}") as db:
        stored = {"name": "", "credits": 7, "tags": ["vip"]}
        db.collection("accounts").put_many(dict.fromkeys("abc", stored))
        db.admin.set_role("clerk", collections={"accounts": {"allow": ["read", "update"], "hide": ["credits", "tags"]}})
        clerk = db.acting_as("clerk", user="ann")
        accounts = clerk.collection("accounts", form)
        account = accounts.get("a")
        account.name = "Ida"
        accounts.patch("a", account)
        accounts.patch("b", form(name="Ida", credits=100, tags=[]))
        clerk.transaction(lambda tx: tx.collection(accounts).patch("c", form(name="Ida", tags=[])))
        with pytest.raises(Forbidden):
            accounts.patch("a", form(name="Max", credits=7))
        assert list(map(bare, db.collection("accounts").get_many(list("abc")))) == [stored | {"name": "Ida"}] * 3


@pytest.mark.parametrize("library", ["pydantic", "msgspec"])
def test_the_schema_of_a_model_refuses_strings_that_it_could_not_read(db: Any, library: str) -> None:
    values = {"naive": datetime(2028, 2, 29, 12), "aware": datetime(2027, 1, 31, 1, 2, 3, 4, UTC), "id": uuid4()}
    values |= {"day": date(2000, 2, 29), "at": time(8, 30), "cost": Decimal("19.90"), "took": timedelta(seconds=90)}
    hints: dict[str, Any] = {name: type(value) | None for name, value in values.items()}
    hints["log"], values["log"] = list[dict[str, datetime]], [{"a": values["naive"]}]
    fields: dict[str, Any] = {name: (hint, ...) for name, hint in hints.items()}
    form = create_model("Job", **fields) if library == "pydantic" else msgspec.defstruct("Job", list(hints.items()))
    jobs, untyped = db.collection("jobs", form), db.collection("jobs")
    jobs.put("before", form(**values))
    db.set_schema("jobs", form)
    jobs.put("a", form(**values))
    assert bare(untyped.get("a")) == bare(untyped.get("before"))
    wrong: list[Any] = [{name: "soon"} for name in values] + [{"log": [{"a": "soon"}]}, {"day": "2027-02-29"}]
    for changes in wrong:
        with pytest.raises(SchemaViolation):
            untyped.patch("a", changes)
    untyped.patch("a", {"cost": "19.90", "took": "PT1M30S"})
    assert jobs.get("a") == form(**values)


def test_a_timeout_must_be_a_number(db: Any) -> None:
    seats = db.collection("seats", Seat)
    for call, arguments in (
        (seats.get, ["a"]),
        (seats.put, ["a", Seat(1)]),
        (seats.count, []),
        (seats.find, []),
    ):
        with pytest.raises(ConfigurationError, match="number of seconds, not '5'"):
            call(*arguments, timeout="5")
