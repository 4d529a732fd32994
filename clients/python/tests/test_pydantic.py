"""pydantic models come back as they were written."""

import json
import re
from collections import deque
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Enum
from fractions import Fraction
from pathlib import Path
from typing import Annotated, Any, Generic, Literal, NamedTuple, TypeVar
from uuid import UUID

import pydantic
import pytest
from pydantic import AliasPath, BaseModel, BeforeValidator, Field, PlainSerializer, PlainValidator, create_model

from themis import EncodingError, ThemisClient, read_as
from themis._codec.json_codec import encode_document
from themis._codec.pydantic_models import dump_model
from themis._codec.typed_decoding import decoder_of
from themis.testing import FakeTransport, json_response, problem_response

T = TypeVar("T")
BINARY, EXACT = b"\xfb\xff\x00", Decimal("2.000000000000000007")
NOON = datetime(2026, 3, 1, 12, tzinfo=UTC)


class Color(Enum):
    RED = 1


class Tree(BaseModel):
    data: bytes
    children: list["Tree"] = []


class Text(BaseModel):
    kind: Literal["text"] = "text"
    body: str


class Blob(BaseModel):
    kind: Literal["blob"] = "blob"
    body: bytes


class Box(BaseModel, Generic[T]):
    item: T


class Pair(NamedTuple):
    text: str
    data: bytes


class Aliased(BaseModel, extra="forbid"):
    a: Decimal = Field(alias="A")
    b: int = Field(0, serialization_alias="B")
    c: int = Field(0, validation_alias="C")
    d: int = Field(0, validation_alias=AliasPath("deep", 1))

    @pydantic.computed_field(alias="Sum")
    def total(self) -> int:
        return self.b + self.c


class Strict(BaseModel, strict=True):
    at: datetime = NOON
    id: UUID = UUID(int=7)
    color: Color = Color.RED
    amount: Decimal = EXACT
    pair: tuple[int, float] = (1, 0.5)
    data: bytes | None = None


@dataclass
class Envelope:
    tree: Tree
    amount: Decimal


class Ticket:
    def __init__(self, code: str) -> None:
        self.code = code

    def __eq__(self, other: Any) -> bool:
        return self.code == other.code


VALUES = [
    (bytes, b"salt"),
    (Decimal | None, EXACT),
    (Decimal, Decimal(10**30 + 1)),
    (int | Decimal, EXACT),
    (str | bytes, "salt"),
    (dict[bytes, list[Decimal]], {BINARY: [EXACT]}),
    (dict[UUID, frozenset[bytes]], {UUID(int=1): [BINARY]}),
    (dict[Color, date], {Color.RED: "2026-03-01"}),
    (dict[str, Any], {"a": [0.1, None]}),
    (tuple[str, bytes, timedelta], ("salt", BINARY, -1.5)),
    (deque[bytes], [BINARY]),
    (Pair, ("salt", BINARY)),
    (pydantic.SecretStr, "hush"),
    (pydantic.SecretBytes, BINARY),
    (list[pydantic.Secret[Decimal]], [EXACT]),
    (pydantic.Base64Bytes, "+/8A"),
    (pydantic.Base64Str, "aGk="),
    (pydantic.Json[list[int]], "[1]"),
    (pydantic.JsonValue, {"a": [0.5]}),
    (pydantic.HttpUrl, "https://example.org/"),
    (set[pydantic.AnyUrl], ["https://example.org/"]),
    (pydantic.IPvAnyNetwork, "192.0.2.0/24"),
    (pydantic.ByteSize, "1KiB"),
    (pydantic.RootModel[list[bytes]], [BINARY]),
    (tuple[Path, re.Pattern, Fraction, complex], ("a/b", "a+", "1/3", "1+2j")),
    (Annotated[bytes, BeforeValidator(bytes.fromhex), PlainSerializer(lambda data: data.hex())], "abcd"),
    (Annotated[Any, PlainValidator(Ticket), PlainSerializer(lambda ticket: ticket.code, when_used="json")], "t"),
    (Tree, {"data": BINARY, "children": [{"data": b""}]}),
    (list[Text | Blob], [Blob(body=BINARY), Text(body="salt")]),
    (list[Annotated[Blob | Text, Field(discriminator="kind")]], [Blob(body=BINARY), Text(body="salt")]),
    (Box[Decimal], {"item": EXACT}),
    (Aliased, {"A": EXACT, "b": 1, "C": 2, "deep": [0, 3]}),
    (Strict, Strict()),
    (Strict, Strict(data=BINARY)),
    (Envelope, Envelope(Tree(data=BINARY), EXACT)),
]


@pytest.mark.parametrize(("annotation", "value"), VALUES, ids=range(len(VALUES)))
def test_a_field_round_trips(annotation: Any, value: Any) -> None:
    model = create_model("Thing", value=(annotation, ...))(value=value)
    assert decoder_of(type(model)).decode(encode_document(model), "it") == model


def test_a_model_round_trips_inside_other_types() -> None:
    envelopes = [Envelope(Tree(data=BINARY), EXACT)]
    assert read_as(envelopes, list[Envelope]) == envelopes


def test_bytes_are_stored_as_standard_base64() -> None:
    for box in (Box[bytes](item=BINARY), Box[pydantic.Base64Bytes](item="+/8A")):
        assert json.loads(encode_document(box)) == {"item": "+/8A"}


@pytest.mark.parametrize("stored", ["+/8A", list(BINARY), {"type": "Buffer", "data": list(BINARY)}])
def test_bytes_are_read_in_the_forms_of_every_sdk(stored: Any) -> None:
    @dataclass
    class File:
        parts: list[bytes] | None

    assert read_as({"data": stored}, Tree).data == BINARY
    assert read_as({"parts": [stored]}, File).parts == [BINARY]


def test_a_strict_field_rejects_another_type() -> None:
    with pytest.raises(EncodingError, match="pair"):
        read_as({"pair": ["1", 0.5]}, Strict)


def test_a_model_that_forbids_extras_reads_a_query_row() -> None:
    assert read_as({"_key": "a", "_id": "c/a", "_rev": "1", "A": 1}, Aliased).a == 1


def test_a_patch_has_the_set_fields_and_whole_list_items() -> None:
    class Change(BaseModel):
        untouched: int = 0
        nested: Aliased
        items: list[Text]

    change = Change(nested=Aliased(A=1), items=[Text(body="b")])
    assert dump_model(change, only_set=True) == {"nested": {"A": 1}, "items": [{"kind": "text", "body": "b"}]}


def test_null_is_stored_by_a_conditional_write_where_no_update_can_express_the_condition() -> None:
    responses = [
        json_response(200, {"item": 1}, etag='"1"'),
        problem_response(412, "precondition_failed"),
        json_response(200, {"item": 1, "concurrent": 2}, etag='"2"'),
        json_response(200, {"version": 3}),
    ]
    transport = FakeTransport(lambda _: responses.pop(0))
    with ThemisClient("http://fake", transport=transport) as db:
        assert db.patch("document", "boxes", "b", Box(item=None), if_match=[1, 2]).version == 3
    last = transport.requests[-1]
    assert (last.headers["If-Match"], last.body) == ('"2"', b'{"item":null,"concurrent":2}')
