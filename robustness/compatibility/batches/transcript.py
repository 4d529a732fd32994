"""Prints the requests, results, errors and warnings of batches, with whichever `themis` is on the path."""

from __future__ import annotations

import enum
import json
import re
import warnings
from collections import OrderedDict, defaultdict, deque
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import Decimal
from fractions import Fraction
from math import inf, nan
from types import MappingProxyType
from typing import Any, NamedTuple
from uuid import UUID

import msgspec
import numpy as np
import pydantic

from themis import PutManyError, PutManyResult, ThemisClient, Urn
from themis.testing import FakeTransport, Request, Response, json_response

_UUID = "0a1b2c3d-1111-1222-8333-444455556666"
_URN = f"urn:themis:document:default:c:{_UUID}"
_RANDOM_UUID = re.compile(r"[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}")
_NOON = datetime(2026, 3, 1, 12, tzinfo=UTC)
_FORMATS: list[dict[str, Any]] = [
    {},
    {"datetimes": "original"},
    {"datetimes": "milliseconds", "decimals": "exact"},
    {"datetimes": "sortable", "decimals": "number"},
]


@dataclass
class _Record:
    value: Any
    _key: str = ""


class _Struct(msgspec.Struct, rename="upper", omit_defaults=True):
    value: Any = None


class _Model(pydantic.BaseModel):
    value: Any


class _Tuple(NamedTuple):
    value: Any


class _Choice(enum.Enum):
    TEXT = "text"
    PAIR = (1, 2.5)
    TIME = _NOON


def _subclass(base: type, *arguments: Any) -> Any:
    return type("Subclass", (base,), {})(*arguments)


def _values() -> Iterator[Any]:
    yield from (None, True, -0.0, 1e308, 5e-324, nan, inf, -inf, 2**63, 2**64, -(10**30))
    yield from ("", "null NaN", "2026-03-01T12:00:00Z", 'é😀"\\\n\0', "\ud800", b"\xff", bytearray(b"a"))
    yield from map(Decimal, ("19.90", "-0", "NaN", "sNaN", "-Infinity", "1E+30"))
    yield from map(Decimal, (2**64 - 1, 2**64, -(2**63), -(2**63) - 1))
    east = timezone(timedelta(hours=5, minutes=30))
    for zone in (None, UTC, east):
        yield from (moment.replace(tzinfo=zone) for moment in (_NOON, datetime.min, datetime.max))
    yield from (date(2026, 3, 1), time(1, 2, 3), timedelta(1.5), UUID(_UUID), Urn.parse(_URN), Fraction(1, 3), *_Choice)
    yield from (_subclass(str, "a"), _subclass(int, 1), _subclass(float, "nan"), _subclass(Decimal, "NaN"))
    yield from (_subclass(datetime, 2026, 3, 1), _subclass(list, [nan]), {nan}, frozenset([_NOON]), range(2))
    yield from ([1e308] * 20, [*[0.5] * 20, nan], [inf, -inf] * 10, [10**400, 0.5] * 10, [*"a" * 20, _NOON])
    yield from (np.array([0.5, nan]), np.arange(3), np.float32(0.1), np.datetime64("2026-03-01T12:00:00.000000001"))
    yield from ({key: 1} for key in (1, 0.5, nan, None, True, (1,), _NOON, UUID(_UUID), _Choice.TEXT, b"a"))
    yield from ({"model": "x"}, {"_key": "inner"}, msgspec.Raw(b"1.10"), msgspec.UNSET, 1j, int, [nan, 1j])


def _documents() -> Iterator[Any]:
    for value in _values():
        yield from ({"v": value}, {"_key": "k", "v": [{"w": (value, _NOON)}], "n": None})
        yield from (_Record(value), _Record(value, "k"), _Struct(value), _Model(value=value))
        yield from ({"v": wrapped} for wrapped in (_Tuple(value), deque([value]), OrderedDict(v=value)))
    cycle: dict[str, Any] = {}
    cycle["self"] = cycle
    yield from (cycle, None, nan, "text", [1], msgspec.Raw(b' {"_key": "k", "v": 1.10} '), msgspec.Raw(b"[]"))
    yield from (MappingProxyType({"_key": "k", "v": _NOON}), defaultdict(str, _id="c/k"))


def _keys() -> list[Any]:
    names = [
        "a",
        "c/a",
        "d/a",
        "",
        "..",
        'q"\\',
        "e\u0301",
        "😀",
        "\ud800",
        "\n",
        "x" * 36,
        "x" * 254,
        "x" * 255,
        "a:b",
    ]
    uuids = [_UUID, _UUID.upper(), _UUID[:-1], f"c/{_UUID}", UUID(_UUID), UUID(int=0), str(UUID(int=0))]
    urns = [_URN, Urn.parse(_URN), _URN.replace(":c:", ":d:"), "URN:THEMIS:x"]
    return [*names, *uuids, *urns, 7, 2**70, np.int64(7), True, 1.5, None, _subclass(str, "sub")]


def _reused() -> Iterator[Any]:
    document: dict[str, Any] = {"inner": [0]}
    for n in range(2001):
        document["_key"], document["inner"][0] = f"n{n}", n
        yield document


def _say(*parts: object) -> None:
    print(_RANDOM_UUID.sub("random", ascii(parts)))


class _Server:
    """Rejects some items of a request for good, and others until they are retried."""

    def __init__(self) -> None:
        self._seen: set[str] = set()

    def answer(self, request: Request) -> Response:
        if request.method == "GET":
            return json_response(404, _problem(404, "schema_not_found"), content_type="application/problem+json")
        key = request.headers.get("Idempotency-Key", "")
        _say(request.target, key if key.startswith("mine") else key.count("."), request.body)
        body = json.loads(request.body)
        urns = body.get("urns") or [item["urn"] for item in body["items"]]
        return json_response(200, {"items": [{"urn": urn} | self._outcome(urn, at) for at, urn in enumerate(urns)]})

    def _outcome(self, urn: str, at: int) -> dict[str, Any]:
        if at == 3:
            return {"error": _problem(404, "entity_not_found")}
        if at == 5 and urn not in self._seen:
            self._seen.add(urn)
            return {"error": _problem(503, "overloaded")}
        return {} if at == 7 else {"version": at + 1, "doc": {"at": at}}


def _problem(status: int, code: str) -> dict[str, Any]:
    return {"type": code, "title": code, "detail": "", "status": status, "code": code, "retryable": status == 503}


def _call(method: Callable[..., Any], items: Any, **options: Any) -> None:
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        try:
            result = method(items, **options)
            failures = getattr(result, "failed", [])
        except PutManyError as error:
            result, failures = error.written, error.failures
    if isinstance(result, PutManyResult):
        _say(result.written, result.keys)
    else:
        _say(result.ok, result.missing, result.missing_keys, result.asked, result.ordered)
    for one in failures:
        _say(one.index, one.key, one.urn, type(one.error).__name__, getattr(one.error, "code", str(one.error)))
    _say([(warning.category.__name__, warning.lineno) for warning in caught])


def _connect(**formats: Any) -> ThemisClient:
    return ThemisClient("http://fake", transport=FakeTransport(_Server().answer), parallel=1, **formats)


def main() -> None:
    """Print the transcript."""
    documents = list(_documents())  # shared, so that a call that changes one shows in the next
    for formats in reversed(_FORMATS):
        with _connect(**formats) as client:
            handle = client.collection("c")
            _call(handle.put_many, documents)
            _call(handle.batch_put, [("k", document) for document in documents])
    with _connect() as client:
        handle = client.collection("c")
        for keys in (_keys(), list("abcdefghij")):
            _call(handle.put_many, [(key, document) for key in keys for document in ({}, {"_key": "a"})])
            for others in ({}, {"_rev": "1"}, {"_id": "c/a"}, {"_id": "d/a"}):
                _call(handle.put_many, [others | {name: key} for key in keys for name in ("_key", "_id")])
            _call(handle.batch_get, keys)
            _call(handle.batch_delete, keys)
        _call(handle.batch_put, [(f"v{version}", {}, version) for version in (0, 1, "2", -1, "x", None, 2**53)])
        _call(handle.batch_put, {f"m{n}": {} for n in range(10_001)}, idempotency_key="mine")
        _call(handle.put_many, _reused())


if __name__ == "__main__":
    main()
