"""The models of the feature `typed`, in each library that themis-python supports."""

from __future__ import annotations

import dataclasses
import enum
from datetime import datetime
from decimal import Decimal
from typing import Annotated, Any

import msgspec
import pydantic

JSON = dict[str, Any]
_Instant = Annotated[datetime, msgspec.Meta(tz=True)]


class Status(enum.Enum):
    """The status of a ticket."""

    OPEN = "OPEN"
    CLOSED = "CLOSED"


class _PydanticAddress(pydantic.BaseModel):
    city: str
    floor: int = 1


class _PydanticLine(pydantic.BaseModel):
    sku: str
    n: int = 1


class _PydanticSummary(pydantic.BaseModel):
    title: str
    credits: int
    key: str | None = pydantic.Field(None, alias="_key")


class _PydanticTicket(pydantic.BaseModel):
    title: str
    status: Status = Status.OPEN
    credits: int = 100
    hours: float = 0.0
    note: str = ""
    tags: list[str] = pydantic.Field(default_factory=list)
    lines: list[_PydanticLine] = []
    number: int | None = None
    price: Decimal | None = None
    opened: pydantic.AwareDatetime | None = None
    address: _PydanticAddress | None = None
    key: str | None = pydantic.Field(None, alias="_key")


@dataclasses.dataclass
class _DataAddress:
    city: str
    floor: int = 1


@dataclasses.dataclass
class _DataLine:
    sku: str
    n: int = 1


@dataclasses.dataclass
class _DataSummary:
    title: str
    credits: int
    _key: str | None = None


@dataclasses.dataclass
class _DataTicket:
    title: str
    status: Status = Status.OPEN
    credits: int = 100
    hours: float = 0.0
    note: str = ""
    tags: list[str] = dataclasses.field(default_factory=list)
    lines: list[_DataLine] = dataclasses.field(default_factory=list)
    number: int | None = None
    price: Decimal | None = None
    opened: _Instant | None = None
    address: _DataAddress | None = None
    _key: str | None = None


class _StructAddress(msgspec.Struct):
    city: str
    floor: int = 1


class _StructLine(msgspec.Struct):
    sku: str
    n: int = 1


class _StructSummary(msgspec.Struct):
    title: str
    credits: int
    _key: str | None = None


class _StructTicket(msgspec.Struct):
    title: str
    status: Status = Status.OPEN
    credits: int = 100
    hours: float = 0.0
    note: str = ""
    tags: list[str] = []
    lines: list[_StructLine] = []
    number: int | None = None
    price: Decimal | None = None
    opened: _Instant | None = None
    address: _StructAddress | None = None
    _key: str | None = None


LIBRARIES: dict[str, dict[str, type[Any]]] = {
    "pydantic": {"summary": _PydanticSummary, "ticket": _PydanticTicket},
    "dataclasses": {"summary": _DataSummary, "ticket": _DataTicket},
    "msgspec": {"summary": _StructSummary, "ticket": _StructTicket},
}
_DECLARED: dict[str, type[Any]] = {
    "status": Status,
    "credits": int,
    "hours": float,
    "number": int,
    "price": Decimal,
    "opened": datetime,
}


def build(kind: type[Any] | None, data: JSON) -> Any:
    """Return an object of a model, or the data itself without one."""
    if kind is None:
        return data
    if issubclass(kind, pydantic.BaseModel):
        return kind.model_validate(data)
    built = msgspec.convert(data, kind)
    return built if isinstance(built, msgspec.Struct) else dataclasses.replace(built)  # runs `__init__`


def report(value: Any) -> Any:
    """Convert the objects of models in a result to JSON. Raises TypeError for a field of another type."""
    if isinstance(value, pydantic.BaseModel):
        fields = {"_key" if name == "key" else name: member for name, member in value}
    elif isinstance(value, msgspec.Struct):
        fields = msgspec.structs.asdict(value)
    elif dataclasses.is_dataclass(value):
        fields = {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    elif isinstance(value, list):
        return [report(element) for element in value]
    elif isinstance(value, datetime):
        return value.isoformat(timespec="milliseconds").replace("+00:00", "Z")
    elif isinstance(value, Status | Decimal):
        return msgspec.to_builtins(value)
    else:
        return float(value) if isinstance(value, float) else value  # a subclass holds further digits
    for name, kind in _DECLARED.items():
        if not isinstance(fields.get(name), kind | None):
            raise TypeError(f"{name} is {fields[name]!r}, not of the type {kind.__name__}")
    return {name: report(member) for name, member in fields.items()}
