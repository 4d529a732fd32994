"""Documents of a type: what is written of dates, times, decimals and uuids, and what is read back."""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from typing import Any, TypedDict
from uuid import UUID

import msgspec
import pytest
from pydantic import BaseModel, Field

from clients.python.tests.conftest import Connect
from clients.python.tests.scripted_server import ScriptedServer
from themis import ConfigurationError, EncodingError, Urn, read_as

VALUES: dict[str, Any] = {
    "id": UUID("550e8400-e29b-41d4-a716-446655440000"),
    "total": Decimal("1234567890.12345678901234567890"),
    "day": date(2026, 2, 28),
    "at": datetime(2026, 2, 28, 23, 59, 59, 250000, tzinfo=UTC),
    "opens": time(8, 30),
    "takes": timedelta(days=1, seconds=5),
}
WRITTEN = {
    "id": "550e8400-e29b-41d4-a716-446655440000",
    "total": Decimal("1234567890.12345678901234567890"),
    "day": "2026-02-28",
    "at": "2026-02-28T23:59:59.250Z",
    "opens": "08:30:00",
    "takes": 86405,
}


@dataclass
class AsDataclass:
    id: UUID
    total: Decimal
    day: date
    at: datetime
    opens: time
    takes: timedelta


class AsStruct(msgspec.Struct):
    id: UUID
    total: Decimal
    day: date
    at: datetime
    opens: time
    takes: timedelta


class AsModel(BaseModel):
    id: UUID
    total: Decimal
    day: date
    at: datetime
    opens: time = Field(alias="opens")
    takes: timedelta


class AsTypedDict(TypedDict):
    id: UUID
    total: Decimal
    day: date
    at: datetime
    opens: time
    takes: timedelta


@pytest.mark.parametrize("form", [AsDataclass, AsStruct, AsModel, AsTypedDict], ids=lambda form: form.__name__)
def test_what_is_written_is_read_back(endpoint: str, namespace: str, connect: Connect, form: type[Any]) -> None:
    client = connect(endpoint, namespace)
    orders, order = client.collection("orders", form), form(**VALUES)
    orders.put("1", order)
    assert client.get("document", "orders", "1") == WRITTEN
    assert orders.get("1") == order
    assert client.get("document", "orders", "1", type=form) == order
    assert client.get_by_urn("orders/1", type=form) == order
    assert orders.get("2") is None
    assert read_as(client.get("document", "orders", "1"), form) == order
    assert orders.put_many([order]) == 1


def test_a_number_is_a_decimal_with_all_its_digits(server: ScriptedServer, connect: Connect) -> None:
    @dataclass
    class Price:
        amount: Decimal

    client = connect(server.urls)
    client.put("document", "prices", "1", msgspec.Raw(b'{"amount":0.5,"more":[]}'))
    assert client.get("document", "prices", "1", type=Price) == Price(Decimal("0.5"))


def test_json_is_sent_as_it_is(server: ScriptedServer, connect: Connect) -> None:
    client, text = connect(server.urls), b'{"a": 0.12345678901234567890123}'
    client.put("document", "numbers", "1", msgspec.Raw(text))
    assert server.entity_requests()[-1].body == text
    with pytest.raises(EncodingError, match="must be a JSON object"):
        client.put("document", "numbers", "1", msgspec.Raw(b"[1]"))


def test_a_document_that_is_none_of_the_type_reports_where(server: ScriptedServer, connect: Connect) -> None:
    client = connect(server.urls)
    client.put("document", "orders", "1", {**WRITTEN, "day": "yesterday"})
    for kind in (AsDataclass, AsModel):
        with pytest.raises(EncodingError, match=rf"is not a valid {kind.__name__}: (.|\n)*day"):
            client.get("document", "orders", "1", type=kind)
    with pytest.raises(ConfigurationError):
        client.get("document", "orders", "1", type=list[int] | set[int])


def test_urns_in_typed_documents_are_strings(server: ScriptedServer, connect: Connect) -> None:
    @dataclass
    class Flight:
        _from: Urn

    class Leg(msgspec.Struct):
        start: Urn = msgspec.field(name="_from")

    airport = Urn("document", "default", "airports", WRITTEN["id"])
    for flight in (Flight(airport), Leg(airport), {"_from": airport}):
        connect(server.urls).put("graph", "flights", "1", flight)
        assert json.loads(server.entity_requests()[-1].body) == {"_from": str(airport)}
