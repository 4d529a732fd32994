"""Typed request bodies of the time series operations, so that most of a request is parsed in a single pass."""

from __future__ import annotations

from typing import Annotated, Any, Generic, Literal, TypeAlias, TypeVar

import msgspec
from msgspec import Meta

from themis_server.timeseries.times import Unit

_Name = Annotated[str, Meta(min_length=1, max_length=63, pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]
_Value: TypeAlias = int | float | str | bool | list[Any] | dict[str, Any] | None
"""Any value, but with fractions as doubles. Only times are untyped, and so keep their digits."""

T = TypeVar("T")


class SeriesBody(msgspec.Struct, Generic[T], forbid_unknown_fields=True, gc=False):
    """The spec's `SeriesToAppend`. Tags usually belong to a known series and then need no parsing."""

    time: list[Any]
    values: dict[str, list[_Value]]
    tags: T | msgspec.UnsetType = msgspec.UNSET
    infinite_fields: tuple[str, ...] = ()
    time_fraction: list[Annotated[float, Meta(ge=0, lt=1)]] | None = None


class AppendBody(msgspec.Struct, Generic[T], forbid_unknown_fields=True):
    """The spec's `PointsToAppend`; the type parameter determines how deeply the series are parsed."""

    collection: _Name
    series: T
    unit: Unit = "ms"
    namespace: _Name = "default"


class QueryBody(msgspec.Struct, forbid_unknown_fields=True):
    """`PointsQuery`."""

    collection: _Name
    tags: dict[str, str | list[str]] = {}
    start: Any = msgspec.field(name="from", default=msgspec.UNSET)
    end: Any = msgspec.field(name="to", default=msgspec.UNSET)
    fields: list[str] | msgspec.UnsetType = msgspec.UNSET
    every: Annotated[str, Meta(max_length=100)] | msgspec.UnsetType = msgspec.UNSET
    aggregates: list[str] | msgspec.UnsetType = msgspec.UNSET
    fill: Literal["none", "null", "previous", "linear"] | int | float = "none"
    by: list[str] | msgspec.UnsetType = msgspec.UNSET
    zone: Annotated[str, Meta(max_length=100)] = "UTC"
    unit: Unit = "ms"
    namespace: _Name = "default"


class DownsampleBody(msgspec.Struct, forbid_unknown_fields=True):
    """`PointsDownsampling`."""

    collection: _Name
    into: _Name
    every: Annotated[str, Meta(max_length=100)]
    aggregates: Annotated[tuple[str, ...], Meta(min_length=1, max_length=20)]
    start: Any = msgspec.field(name="from", default=msgspec.UNSET)
    end: Any = msgspec.field(name="to", default=msgspec.UNSET)
    by: Annotated[tuple[str, ...], Meta(max_length=64)] | msgspec.UnsetType = msgspec.UNSET
    zone: Annotated[str, Meta(max_length=100)] = "UTC"
    namespace: _Name = "default"
