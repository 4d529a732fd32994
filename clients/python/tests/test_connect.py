"""`connect` without a server: targets, the size of the facade, the value encoding and the codecs of fields."""

import copy
import inspect
import json
from dataclasses import dataclass, make_dataclass
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Annotated, Any, Literal
from uuid import UUID

import msgspec
import pydantic
import pytest
from pydantic import BaseModel, Field, PlainSerializer, create_model, field_serializer

import themis
from themis import ConfigurationError, EncodingError
from themis._api.target import url_options
from themis._codec.json_codec import decode_document, encode_document
from themis._flows.bulk_writes import items_of
from themis._flows.document_codec import DocumentCodec
from themis.testing import FakeTransport, json_response

pytestmark = pytest.mark.medium

VECTORS = json.loads((Path(__file__).parents[3] / "spec/values/vectors.json").read_text())
TYPES = {
    "instant": (datetime, datetime.fromisoformat),
    "local_datetime": (datetime, datetime.fromisoformat),
    "local_time": (time, time.fromisoformat),
    "date": (date, date.fromisoformat),
    "duration": (timedelta, lambda text: timedelta(microseconds=int(text) // 1000)),
    "decimal": (Decimal, Decimal),
    "integer": (int, int),
    "uuid": (UUID, UUID),
    "bytes": (bytes, bytes.fromhex),
}
FORMS = {
    "dataclass": lambda hint: make_dataclass("Box", [("v", hint)], frozen=True),
    "struct": lambda hint: msgspec.defstruct("Box", [("v", hint)], frozen=True),
    "model": lambda hint: create_model("Box", v=(hint, ...)),
    "strict": lambda hint: create_model("Box", __config__={"strict": True}, v=(hint, ...)),
}


def read(kind: Any, text: str) -> Any:
    return DocumentCodec(kind).decode_entity(decode_document(f'{{"v":{text}}}'.encode(), msgspec.Raw), "k", 1)


def written(document: Any) -> str:
    return encode_document(document).decode().removeprefix('{"v":')[:-1]


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("name", VECTORS)
def test_values_follow_the_vectors(name: str, form: str) -> None:
    hint, parse = TYPES[name]
    box, nested = FORMS[form](hint), FORMS[form](dict[str, list[tuple[int, hint | None]]])
    for vector in VECTORS[name]["values"]:
        value, text = parse(vector["value"]), vector["json"]
        found = read(box, text)
        assert found.v == value
        assert written(copy.deepcopy(found)) == text
        assert written(read(nested, inner := f'{{"a":[[1,{text}],[2,null]]}}')) == inner
        if not hasattr(found.v, "nanosecond"):
            assert written({"v": value}) == written(box(v=value)) == text
    for vector in VECTORS[name]["older"]:
        assert read(box, vector["json"]).v == parse(vector["value"])


@pytest.mark.parametrize("name", ["instant", "local_time", "decimal", "integer"])
def test_values_without_a_stored_form_are_refused(name: str) -> None:
    for text in VECTORS[name]["refused"]:
        if not text.startswith("+"):  # Python has no such year
            for value in (TYPES[name][1](text), [TYPES[name][1](text)] * 20):
                with pytest.raises(EncodingError):
                    written({"v": value})


@pytest.mark.parametrize("library", ["arrow", "polars", "pandas"])
def test_frames_are_encoded_like_documents(library: str) -> None:
    import polars
    import pyarrow

    def stored(column: Any) -> str:
        table = pyarrow.table({"v": column})
        convert = {"arrow": pyarrow.table, "polars": polars.from_arrow, "pandas": pyarrow.Table.to_pandas}[library]
        return written(next(items_of(convert(table))))

    for value, text in [
        (b"text", '"dGV4dA=="'),
        (Decimal("12345678901234567890.10"), "12345678901234567890.10"),
        (datetime.fromisoformat("1969-03-01T12:00:00.000001Z"), '"1969-03-01T12:00:00.000001000Z"'),
        (datetime.fromisoformat("2026-03-01T12:00"), '"2026-03-01T12:00:00.000"'),
        (time(8, 30, 0, 500_000), '"08:30:00.500000"'),
        (date(2026, 3, 1), '"2026-03-01"'),
        (timedelta(days=2), "172800"),
    ]:
        assert stored([value]) == text
        assert stored([[{"a": value}, None]]) == f'[{{"a":{text}}},null]'
    assert stored(pyarrow.array([-1], pyarrow.duration("ns"))) == "-0.000000001"
    assert stored(pyarrow.array([-1], pyarrow.timestamp("ns", "Europe/Berlin"))) == '"1969-12-31T23:59:59.999999999Z"'
    if library != "pandas":  # it has no such type
        assert stored(pyarrow.array([1], pyarrow.time64("ns"))) == '"00:00:00.000000001"'
    for refused in ([float("inf")], pyarrow.array([10**15], pyarrow.timestamp("ms"))):
        with pytest.raises(EncodingError):
            stored(refused)


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("hint", [float, Any])
def test_a_float_keeps_the_digits_that_it_was_read_with(form: str, hint: Any) -> None:
    assert written(read(FORMS[form](hint), "1234567890123456.78")) == "1234567890123456.78"


@pytest.mark.parametrize(
    ("target", "expected"),
    [
        ("http://a/", {"endpoints": ["http://a"]}),
        ("https://a:1,[::1]:2/shop", {"endpoints": ["https://a:1", "https://[::1]:2"], "namespace": "shop"}),
        ("http://a/shop, http://b/shop/", {"endpoints": ["http://a", "http://b"], "namespace": "shop"}),
        (["http://u:p%2F,@a", "http://b"], {"endpoints": ["http://a", "http://b"], "user": "u", "password": "p/,"}),
    ],
)
def test_a_url_gives_nodes_credentials_and_namespace(target: Any, expected: dict[str, Any]) -> None:
    assert url_options(target, {}) == expected


@pytest.mark.parametrize(
    "target",
    [
        *("", [], "data", "localhost:8080", "http://a/b/c", "http://a/x,http://b/y", "http://a:99999"),
        *("ftp://u:secret@a", "http://u:secret/@a", "http://a?password=secret", "http://a?p=x@secret", "u:secret@a"),
    ],
)
def test_another_target_is_refused_without_showing_a_password(target: Any) -> None:
    with pytest.raises(ConfigurationError) as refused:
        themis.connect(target)
    assert "secret" not in str(refused.value)


@pytest.mark.parametrize(
    ("name", "limit"),
    [("Database", 22), ("DocumentCollection", 26), ("DatabaseTransaction", 5), ("TransactionDocumentCollection", 24)],
)
def test_the_facade_is_small_documented_and_has_an_async_twin(name: str, limit: int) -> None:
    ours, twin = getattr(themis, name), getattr(themis, f"Async{name}")
    names = [member for member in dir(ours) if not member.startswith("_")]
    assert len(names) <= limit
    without_io = {
        "collection",
        "stream",
        "sql_stream",
        "iterate",
        "changes",
        "with_options",
        "acting_as",
        "merge_session",
    }
    for member in names:
        assert getattr(ours, member).__doc__
        does_io = inspect.isfunction(getattr(ours, member)) and member not in without_io
        assert inspect.iscoroutinefunction(getattr(twin, member)) is does_io, member


Cents = Annotated[Decimal, PlainSerializer(lambda amount: int(amount * 100))]
DAY, ONE = date(2026, 3, 1), Decimal(1)


@dataclass
class Fee:
    amount: Cents


class Line(BaseModel):
    unit_price: Cents = Field(alias="unitPrice")


class Note(BaseModel, extra="allow"):
    kind: Literal["note"] = "note"


class Invoice(BaseModel):
    total: Cents | None = None
    due: date = DAY
    reminders: list[date] = []
    lines: list[Line] = []
    by_tax: dict[str, set[Cents]] = {}
    last: Line | Note | None = None
    rate: tuple[Cents, Decimal] | None = None
    fee: Fee | None = None
    label: pydantic.Base64Str = ""
    at: datetime | None = None

    @field_serializer("due")
    def _due(self, day: date) -> str:
        return day.strftime("%d.%m.%Y")

    @field_serializer("reminders")
    def _reminders(self, days: list[date]) -> list[str]:
        return [day.strftime("%Y%m%d") for day in days]


@pytest.mark.parametrize(
    ("given", "stored"),
    [
        ({"total": {"$in": [ONE, None], "$not": {"$gt": 2}}}, {"total": {"$in": [100, None], "$not": {"$gt": 200}}}),
        ({"$or": [{"due": DAY}, {"_key": "a"}]}, {"$or": [{"due": "01.03.2026"}, {"_key": "a"}]}),
        ({"reminders": {"$lt": DAY, "$size": 1}}, {"reminders": {"$lt": "20260301", "$size": 1}}),
        ({"reminders": [DAY], "reminders.0": DAY}, {"reminders": ["20260301"], "reminders.0": "20260301"}),
        ({"lines": {"$elemMatch": {"unit_price": ONE}}}, {"lines": {"$elemMatch": {"unitPrice": 100}}}),
        ({"lines": {"$has": Line(unitPrice=ONE)}}, {"lines": {"$has": {"unitPrice": 100}}}),
        ({"lines.unit_price": ONE, "by_tax.low": ONE}, {"lines.unitPrice": 100, "by_tax.low": 100}),
        ({"last.unit_price": ONE, "last.any.thing": ONE}, {"last.unitPrice": 100, "last.any.thing": 1}),
        ({"rate": (ONE, ONE), "rate.1": ONE}, {"rate": [100, 1], "rate.1": 1}),
        ({"fee": Fee(ONE), "fee.amount": ONE}, {"fee": {"amount": 100}, "fee.amount": 100}),
        ({"label": "hi", "at": "2026-03-01T13:00:00+01:00"}, {"label": "aGk=", "at": "2026-03-01T12:00:00.000Z"}),
    ],
)
def test_an_operand_is_encoded_like_its_field(given: Any, stored: Any) -> None:
    assert json.loads(encode_document(DocumentCodec(Invoice).fields.filter(given))) == stored


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda it: it.delete_where({"totl": None}), "unknown field"),
        (lambda it: it.count({"lines": {"$elemMatch": {"price": 1}}}), "unknown field"),
        (lambda it: it.find(sort="-due.year"), "unknown field"),
        (lambda it: it.find(fields={"totl": 0}), "unknown field"),
        (lambda it: it.update("a", unset="totl"), "unknown field"),
        (lambda it: it.patch("a", {"fee": {"amont": 1}}), "unknown field"),
        (lambda it: it.put("a", Fee(ONE)), "unknown field"),
        (lambda it: it.create_index("lines[*].price"), "unknown field"),
        (lambda it: it.changes(filter={"totl": 1}), "unknown field"),
        (lambda it: it.vector_search([1.0], filter={"totl": 1}), "unknown field"),
        (lambda it: it.delete_where({"due": {"$lt": DAY}}), "does not sort"),
        (lambda it: it.find({"due": 12}), "cannot be encoded"),
        (lambda it: it.find({"last.data": {"$gt": b"a"}}), "no order"),
        (lambda it: it.patch("a", {"$set": {"total": 1}}), "call update"),
        (lambda it: it.put("a", {"$inc": {"total": 1}}), "call update"),
        (lambda it: it.delete_many({"total": 1}), "delete_where"),
        (lambda it: it.delete("a", if_match=None), "if_match"),
    ],
)
def test_a_mistake_is_refused_before_anything_is_sent(call: Any, message: str) -> None:
    transport = FakeTransport(lambda _: json_response(200, {}))
    with themis.connect("http://fake", transport=transport) as db, pytest.raises(ConfigurationError, match=message):
        call(db.collection("invoices", Invoice))
    assert transport.requests == []
